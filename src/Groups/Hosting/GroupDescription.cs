using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Model.Settling;
using Hhs.Model.Types.Sealed;

namespace Hhs.Groups;

/// <summary>Describes a group's status and its past for users.</summary>
internal static class GroupDescription
{
    public static GroupStatus StatusOf(GroupReplica replica, DateTimeOffset now)
    {
        var (own, condition) = (replica.Own, replica.Condition);
        List<GroupTrouble> troubles = [.. TroublesOf(condition)];
        if (own.Right >= Right.Manage && LinksClosedByRemovals(replica.Roster, now) is [_, ..] links)
            troubles.Add(new(GroupTroubleKind.LinksClosed, $"A removal has closed invitations ({Join(links)}). Their other guests need a new one."));
        var access = own.WasRemoved ? MemberAccess.Ended : (MemberAccess)own.Right;
        return new(access, $"{replica.Roster.Sealer}", own.IsSealer, condition.IsReady, condition.Unsent, condition.Unsealed, troubles.ToArray())
        {
            Requests = condition.Requests,
        };
    }

    public static GroupEvents EventsOf(GroupReplica replica, int most)
    {
        var roster = replica.Roster;
        var writes = replica.Condition.IsReady ? replica.History().TakeLast(most) : [];
        return new([.. roster.Line.TakeLast(most).Select(decision => Describe(decision, roster))], [.. writes.Select(Describe)]);
    }

    /// <summary>Returns the person of a present or former device, and any other key as it is.</summary>
    public static KeyId PersonOf(KeyId key, Roster roster) => roster.FindReader(key) is { Kind: ReaderKind.Device } device ? device.Person : key;

    private static IEnumerable<GroupTrouble> TroublesOf(GroupCondition condition)
    {
        if (condition.HasFork)
            yield return new(GroupTroubleKind.Paused, "The sealer has contradicted itself. The group pauses until an owner is online. Your writes are kept.");
        if (condition.Doubted.Count > 0)
            yield return new(GroupTroubleKind.Doubts, $"A removal was undone or overtaken, so this device distrusts {Join(condition.Doubted)}.");
        if (condition.IsHoldingBack)
            yield return new(GroupTroubleKind.HoldingBack, "This device shares no writes until a removal is sealed. Your writes are kept.");
        if (condition.ContestedAuthor is { } author)
        {
            yield return new(GroupTroubleKind.Contested,
                $"This device began with the items that {author.Short} has published, and those are contested by {Join(condition.ContestedBy)}.");
        }
        if (condition.IsPeerFull) yield return new(GroupTroubleKind.Full, "The relay or the sealer has no room for further writes. Your writes are kept.");
        if (condition.IsDiskFull) yield return new(GroupTroubleKind.Full, "This device could not store the last change, because its disk was full.");
        if (condition.TooOldPeers.Count > 0)
            yield return new(GroupTroubleKind.OldPeer, $"A peer needs an update to a release with groups: {Join(condition.TooOldPeers)}.");
        if (condition.HasUnknownFormat) yield return new(GroupTroubleKind.UnknownFormat, "The group has a newer format: update this app.");
    }

    private static List<KeyId> LinksClosedByRemovals(Roster roster, DateTimeOffset now)
    {
        var sinceLastOpening = roster.Line.Reverse().TakeWhile(decision => decision.Kind != EntryKind.Open);
        var removed = sinceLastOpening.Where(decision => decision.Kind is EntryKind.Take or EntryKind.Strike).SelectMany(removal => removal.Removed);
        return [.. removed.Where(key => roster.FindReader(key) is { UsesLeft: > 0, Terms.Ends: var ends } && ends > now.ToUnixTimeSeconds())];
    }

    private static GroupEvents.Seal Describe(Decision decision, Roster roster) =>
        new(decision.Number, decision.Id, $"{decision.Kind}".ToLowerInvariant(), $"{PersonOf(decision.Author, roster)}", decision.Time, EffectOf(decision));

    private static string EffectOf(Decision decision) => (decision.Kind, decision.Detail) switch
    {
        (EntryKind.Create, DecisionDetail.Reign reign) => $"founded the group, with the sealer {reign.Sealer.Short}",
        (_, DecisionDetail.Reign { IsRepair: true }) => "repaired a contradiction of the sealer",
        (_, DecisionDetail.Reign reign) => $"took the group over, with the sealer {reign.Sealer.Short}",
        (_, DecisionDetail.Opened(var terms)) => $"opened the invitation {decision.Admitted[0].Key.Short} to {Rights.NameOf(terms.Right)}, for {terms.Uses}",
        (_, DecisionDetail.Struck(var person, var device)) => $"removed the device {device.Short} of {person.Short}",
        (_, DecisionDetail.Based) => "published the rules and items for newcomers",
        (_, DecisionDetail.Contested contest) => $"contested the rules and items of seal {contest.BaseNumber}",
        (EntryKind.Join, _) => $"joined to {Rights.NameOf(decision.Rights[0].After)}, by the invitation {decision.Links[0].Short}",
        (EntryKind.Card, _) => $"added {string.Join(", ", decision.Admitted.Select(Describe))}",
        (EntryKind.Close, _) => $"closed the invitation {Join(decision.Removed)}",
        (EntryKind.End, _) => "began a chapter with a new key",
        _ => string.Join(", ", decision.Rights.Select(Describe)),
    };

    private static string Describe(NewReader reader) =>
        reader.Kind == ReaderKind.Phrase ? $"the recovery phrase of {reader.Person.Short}" : $"the device {reader.Key.Short} of {reader.Person.Short}";

    private static string Describe(RightChange change) =>
        change.After == Right.None ? $"removed {change.Person.Short}" : $"let {change.Person.Short} {Rights.NameOf(change.After)}";

    private static GroupEvents.Write Describe((GroupWrite Write, SettledVerdict Verdict) final)
    {
        var (write, verdict) = final;
        string text = write.Transaction["ops"] is Literal.Array operations
            ? string.Join("; ", operations.Items.ToArray().Cast<Literal.Map>().Select(TextOf))
            : "new rules";
        return new(write.Id, write.Person, write.Number, write.Transaction, verdict.IsLive, text);

        static string TextOf(Literal.Map operation) => SpaceText.Operation(operation.Text("member")!, (Literal.Map)operation["payload"]!);
    }

    private static string Join(IEnumerable<KeyId> keys) => string.Join(", ", keys.Select(key => key.Short));
}
