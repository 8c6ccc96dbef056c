using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Text;
using Hhs.Replicas;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>Draws the steps of a private object: forged entries, and the product's real commands.</summary>
internal sealed class PrivateSteps : IStepSource
{
    private readonly Dice _dice;
    private readonly Literal.Map _inner, _create;
    private readonly Cast.User[] _users;
    private readonly Right[] _rights;
    private readonly Func<Situation, Step?>[] _hostileSteps;
    private readonly int _mixPercent;

    public PrivateSteps(Dice dice, bool isOwnerHonest)
    {
        (_dice, IsOwnerHonest) = (dice, isOwnerHonest);
        _inner = dice.OneIn(3) ? TextPayloads.Create("text") : RecordPayloads.Create("record");
        _create = PrivateWriter.Create(_inner, Cast.Ann.Device, [Owner.Create(Cast.Ann.Person)], Cast.Ann.Card, dice.Hash().ToBytes());
        _users = Cast.Hostile[..dice.Next(2, 4)];
        _rights = dice.Next(4) < (isOwnerHonest ? 1 : 3) ? [Right.Manage] : dice.Weighted(Right.Read, Right.Write, Right.Manage);
        _mixPercent = dice.Pick(0, 15, 40);
        Func<Situation, Step?>[] changes =
        [
            ForgedChanges.Give, ForgedChanges.Take, ForgedChanges.AddCard, ForgedChanges.Strike,
            ForgedChanges.Undo, ForgedChanges.Open, ForgedChanges.Close, ForgedChanges.Join,
        ];
        Func<Situation, Step?>[] parts = [ForgedParts.Keys, ForgedParts.Keys, ForgedParts.Content, ForgedParts.Content, ForgedParts.Need];
        _hostileSteps = dice.Next(isOwnerHonest ? 6 : 3) switch
        {
            0 => [.. changes, .. dice.Weighted(changes)],
            1 => [.. dice.Shuffled(changes).Take(4)],
            2 => dice.Weighted([.. parts, ForgedChanges.StrikeUnknown]),
            _ => dice.Weighted([.. changes, .. parts.Distinct(), ForgedChanges.StrikeUnknown, ForgedChanges.Copy, AskToWrite, AnyCommand]),
        };
    }

    public bool IsOwnerHonest { get; }

    public History NewHistory()
    {
        Cast.User[] users = IsOwnerHonest ? _users : [Cast.Ann, .. _users];
        var keys = users.SelectMany(user => new[] { user.Person, user.Device });
        return new PrivateHistory(_create, [.. keys, Cast.Tablet.Device, Cast.Twin, Cast.HostileLink]);
    }

    public IEnumerable<Step> DrawAdmissions(History history)
    {
        var members = _users.Where(_ => !_dice.OneIn(4)).Concat(new[] { Cast.Bob, Cast.Tablet }.Where(_ => _dice.OneIn(2)));
        var invitations = Cast.Links.Take(_dice.Pick(1, 1, 2)).Select(link => AppSteps.Invite(Cast.Ann.Device, link, history, _dice));
        return _dice.Shuffled(members.Select(user => Add(Cast.Ann.Device, user)).Concat(invitations));
    }

    public Step DrawHonest(History history)
    {
        if (_dice.OneIn(4)) return Command(Cast.Bob.Device, history);
        var ann = Cast.Ann.Device;
        return _dice.Next(10) switch
        {
            0 => AppSteps.Run(ann, "revokes the tablet", PrivateEnding.RevokeTablet),
            _ => Command(ann, history),
        };
    }

    public Step? DrawHostile(History history, DagVersion at)
    {
        var now = new Situation((PrivateHistory)history, at, _dice, _users, _mixPercent);
        return _dice.Pick(_hostileSteps)(now);
    }

    public override string ToString() => $"a private {_inner.Text("type")}, whose owner Ann is {(IsOwnerHonest ? "honest" : "hostile")}";

    private Step Add(MemberSecret by, Cast.User user) => AppSteps.Add(by, user, _dice.Pick(_rights));

    private Step Command(MemberSecret by, History history)
    {
        var (person, right) = (_dice.Pick(_users).Person, _dice.Pick(Right.Write, Right.Manage));
        return _dice.Next(8) switch
        {
            0 => Add(by, _dice.Pick([Cast.Bob, .. _users])),
            1 or 2 => AppSteps.Remove(by, person),
            3 => AppSteps.Lower(by, person, right),
            4 => AppSteps.Run(by, "does its upkeep", new LinkMessages.Tend()),
            6 when by == Cast.Bob.Device => AppSteps.Invite(by, Cast.Links[^1], history, _dice),
            _ => AppSteps.Run(by, "edits", new HonestEdit()),
        };
    }

    private Step? AnyCommand(Situation now) => now.Author(Right.Read) is { } author ? Command(author, now.History) : null;

    private static Step? AskToWrite(Situation now)
    {
        if (now.Author(Right.Read) is not { } author || now.OpenedLink() is not { } link) return null;
        return Step.Of<PrivateHistory>($"the app on {author.Name()} asks to write by {link.Name()}", (history, on, _) =>
            history.Forger.UseLink(author, link, () => history.Run(history.DeviceAt(author, on), new LinkMessages.AskToWrite(link.Seed()))));
    }
}
