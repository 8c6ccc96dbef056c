using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Handles the commands of <see cref="GroupTakeover"/>, and tells how they have fared.</summary>
/// <remarks>A command gets a ticket at once, as <see cref="GroupMessages"/> describes. Unknown tickets are left to <see cref="MemberCommands"/>.</remarks>
internal sealed class TakeoverRequests(GroupContext context) : IGroupRequests
{
    private readonly RecentCache<ContentHash, Func<object>> _outcomes = new(TicketsMax);

    public bool TryHandle(object request, object caller)
    {
        object? response = request switch
        {
            ObjectProtocol.Ask { Query: GroupMessages.GetOutcome(var ticket) } when _outcomes.Find(ticket) is { } outcome =>
                new ObjectProtocol.Answered(outcome()),
            ObjectProtocol.Apply { Command: GroupMessages.TakeOver command } => IfWritable(() => TakeOver(command)),
            ObjectProtocol.Apply { Command: GroupMessages.EndDoubts(var seen) } => IfWritable(() => Respond(Replica.Actions.EndDoubts(seen).Error, Done)),
            ObjectProtocol.Apply { Command: GroupMessages.LoadNewestBase(var lose) } => IfWritable(() => LoadNewestBase(lose)),
            _ => null,
        };
        if (response is not null) context.Answer(caller, response);
        return response is not null;
    }

    public void OnChanged() { }

    public void RemoveCaller(object caller) { }

    public void End(Reject why) { }

    private GroupReplica Replica => context.Replica;

    private Roster Roster => Replica.Roster;

    private bool HasNewBase => Roster.Bases is [.., var newest] && newest.Number > Roster.Reigns[^1].Number;

    private object IfWritable(Func<object> run) => context.Host.WhyReadOnly is { } why ? new ObjectProtocol.Refused(why) : run();

    private object TakeOver(GroupMessages.TakeOver command)
    {
        var sealer = command.Sealer is null ? Replica.Own.Node.KeyId : KeyId.Parse(command.Sealer);
        if ((command.By?.Signing ?? new DeviceUser(context.Host.Journal, Replica.Own.Node).Secret) is not { } phrase) return Respond(NoPhrase, Done);
        if (Roster.RightOf(phrase.KeyId) < Right.Own) return Respond(NoOwner, Done);
        if (command.OnlyChecks) return Respond(null, Done);
        return Respond(IsRepeated(phrase.KeyId, sealer) ? null : Replica.Actions.TakeOver(phrase, sealer).Error, () => OutcomeOfTakeover(sealer));
    }

    // A second takeover would undo the seals that the new sealer has given to others while this device could not reach it.
    private bool IsRepeated(KeyId owner, KeyId sealer)
    {
        var condition = Replica.Condition;
        bool isSame = Roster.Reigns[^1] is { Number: > 0 } reign && reign.Author == owner && Roster.Sealer == sealer;
        bool isStuck = condition.IsApart || !condition.IsCurrent || Replica.Sync.HighestTerm > Roster.Term.Number;
        return isSame && !isStuck && (!HasNewBase || !condition.IsSealerConnected);
    }

    private object OutcomeOfTakeover(KeyId sealer)
    {
        if (Roster.Sealer != sealer) return Ruling.No($"another takeover has won, and has made {Roster.Sealer} the sealer");
        if (HasNewBase && (Replica.Sync.IsLevelWithSealer || !Replica.Condition.IsSealerConnected)) return Done();
        if (Replica.Condition.Doubted.Count > 0) return Awaiting("you to remove or accept the members whom this device doubts");
        string author = Replica.Own.Right >= Right.Manage ? "the" : "a manager's device to bring the";
        return Awaiting($"{author} group's rules and items to reach {GroupTroubles.DescribeSealer(Replica)}");
    }

    // Loading gives up a state that this device may have verified itself.
    private object LoadNewestBase(bool lose) => Replica.Condition switch
    {
        { IsApart: true } when !lose => Respond(WouldLoseWrites, Done),
        { IsApart: true } => Respond(Replica.Actions.FollowSealer().Error, OutcomeOfLoading),
        { ContestedAuthor: not null } => Respond(Replica.Actions.LoadNewestBase().Error, OutcomeOfLoading),
        _ => Respond(null, Done),
    };

    private object OutcomeOfLoading() => Replica.Parts.Loader.MustSkip || Replica.Condition is { IsCurrent: false } or { IsApart: true }
        ? Awaiting("the group's newest rules and items, from the sealer or from a member's device")
        : Done();

    private object Done() => new GroupMessages.Outcome(Roster.Head.Id, null);

    private static GroupMessages.Outcome Awaiting(string awaited) => new(null, awaited);

    private object Respond(Reject? refusal, Func<object> outcome)
    {
        if (refusal is { } why) return new ObjectProtocol.Refused(why);
        Span<byte> random = stackalloc byte[ContentHash.SizeBytes];
        context.Host.Setup.Random.Fill(random);
        var ticket = ContentHash.FromDigest(random);
        _outcomes.Set(ticket, outcome);
        return new ObjectProtocol.Applied(ticket);
    }

    private static readonly Reject NoPhrase = Ruling.No("a takeover needs an owner's recovery phrase, and this device stores none: pass it");

    private static readonly Reject NoOwner = Ruling.No("a takeover needs an owner's recovery phrase, and this one is not an owner's");

    private static readonly Reject WouldLoseWrites =
        Ruling.No("this device has final changes that the sealer lacks: take the group over here to keep them, or reload with 'lose' to give them up");

    private const int TicketsMax = 16;
}
