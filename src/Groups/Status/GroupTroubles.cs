using Hhs.Actors.Node;

namespace Hhs.Groups;

/// <summary>Describes a group's status and its troubles for users.</summary>
internal static class GroupTroubles
{
    public static GroupStatus StatusOf(GroupReplica replica, DateTimeOffset now)
    {
        var (own, condition) = (replica.Own, replica.Condition);
        List<GroupTrouble> troubles = [.. TroublesOf(condition), .. SealerTroublesOf(replica, condition), .. TakeoverTroublesOf(replica, condition)];
        if (own.Right >= Right.Manage && LinksClosedByRemovals(replica.Roster, now) is [_, ..] links)
            troubles.Add(new(GroupTroubleKind.LinksClosed, $"A removal has closed invitations ({GroupPast.Join(links)}). Waiting guests need a new one."));
        var access = own.WasRemoved ? MemberAccess.Ended : (MemberAccess)own.Right;
        return new(access, $"{replica.Roster.Sealer}", own.IsSealer, condition.IsReady, condition.Unsent, condition.Unsealed, troubles.ToArray())
        {
            Requests = condition.Requests,
            RefusedRequests = [.. replica.Parts.Wishes.Refused],
        };
    }

    /// <summary>Returns the sealer and its state, as the text that follows "waiting for".</summary>
    public static string DescribeSealer(GroupReplica replica)
    {
        var (condition, sealer) = (replica.Condition, $"the sealer {replica.Roster.Sealer}");
        if (condition.HasFork) return $"{sealer}, which has contradicted itself and pauses until an owner's device is online";
        if (condition.SealerLag == SealerLag.OtherLine) return $"{sealer}, which follows another history of the group";
        if (condition is { IsSealerWaiting: true, IsSealerConnected: true }) return $"{sealer}, which waits for the members' devices after a restore or crash";
        return condition.IsSealerConnected ? sealer : $"{sealer}, which is not connected";
    }

    private static IEnumerable<GroupTrouble> SealerTroublesOf(GroupReplica replica, GroupCondition condition)
    {
        var (own, sealer) = (replica.Own, replica.Roster.Sealer);
        if (own.WasRemoved) yield break;
        if (own.Right == Right.Own && replica.Roster.FindReader(sealer) is { IsIn: false } removed)
        {
            string text = $"The sealer is a removed device of {removed.Person.Short}, and can stop the group. Take the group over with another sealer.";
            yield return About([removed.Person], GroupTroubleKind.SealerLeft, text);
        }
        if (condition.IsSealerWaiting) yield return own.IsSealer ? OwnWaitOf(replica.Parts.Wait) : new(GroupTroubleKind.Waiting, SealerWaits);
        bool isWaiting = condition.Unsealed + condition.Requests > 0;
        if (isWaiting && !condition.IsSealerConnected)
        {
            yield return new(GroupTroubleKind.SealerAway, $"The sealer {sealer.Short} is not connected, so your changes are kept, but are not final. "
                + "If an owner has moved the group, this device needs the new sealer's address, or a new invitation.");
        }
        string? lag = condition.SealerLag switch
        {
            _ when condition.HasFork || condition.IsAhead => null,
            SealerLag.Behind when isWaiting && !condition.IsSealerWaiting => "The sealer lacks changes that were final, and is getting them back.",
            SealerLag.LacksChapters => "The sealer lacks older changes that this device cannot supply. The group waits until a manager is online.",
            SealerLag.OtherLine => "The sealer follows another history of the group. If that lasts, an owner must take the group over with another sealer.",
            _ => null,
        };
        if (lag is not null) yield return new(GroupTroubleKind.Behind, $"{lag} Your writes are kept.");
    }

    private static IEnumerable<GroupTrouble> TakeoverTroublesOf(GroupReplica replica, GroupCondition condition)
    {
        if (condition.IsAhead)
        {
            yield return new(GroupTroubleKind.Ahead, "An owner has gone on from a device that lacks final writes, which only an owner can bring back. "
                + "Take the group over on this device to keep them, or reload with 'lose' to give them up.");
        }
        if (condition.AwaitsPin)
            yield return new(GroupTroubleKind.Behind, "No peer has sent the group as your other devices know it. If that lasts, ask for a new invitation.");
        if (condition.IsAdmissionUndone)
            yield return new(GroupTroubleKind.NotAdmitted, $"{EntryJudge.WentBack} this device's admission. If that lasts, ask for a new invitation.");
    }

    private static GroupTrouble OwnWaitOf(RestoreWait wait)
    {
        KeyId[] people = [.. wait.Missing.Where(reader => reader.Kind == ReaderKind.Device).Select(reader => reader.Person).Distinct()];
        string awaited = people.Length > 0 ? $"the devices of {GroupPast.Join(people)}" : "guests who may have used an open invitation";
        return About(people, GroupTroubleKind.Waiting, $"This device seals the group, and may have lost final changes by a restore. It waits for {awaited}, "
            + "at most three days. Your changes are kept, but are not final. If nothing was lost, resume the group.");
    }

    private static GroupTrouble About(IEnumerable<KeyId> people, GroupTroubleKind kind, string text) =>
        new(kind, text) { People = people.Distinct().Select(person => $"{person}").ToArray() };

    private static IEnumerable<GroupTrouble> TroublesOf(GroupCondition condition)
    {
        if (condition.WithholdsRepair)
        {
            yield return new(GroupTroubleKind.Paused, "The sealer has contradicted itself. This device was away for thirty days, so its repair could lose "
                + "others' writes for good. Wait for another owner, or take the group over on a device that has stayed up to date.");
        }
        if (condition is { HasFork: true, WithholdsRepair: false, IsAhead: false })
            yield return new(GroupTroubleKind.Paused, "The sealer has contradicted itself. The group pauses until an owner is online. Your writes are kept.");
        if (condition.Doubted.Count > 0)
        {
            string text = $"A removal was undone or overtaken, so this device distrusts {GroupPast.Join(condition.Doubted)}.";
            yield return About(condition.Doubted, GroupTroubleKind.Doubts, text) with { Doubts = condition.Doubts };
        }
        if (condition.IsHoldingBack)
            yield return new(GroupTroubleKind.HoldingBack, "This device shares no writes until a removal is sealed. Your writes are kept.");
        if (condition.ContestedAuthor is { } author)
        {
            yield return About([author, .. condition.ContestedBy], GroupTroubleKind.Contested,
                $"This device began with the items that {author.Short} has published, and those are contested by {GroupPast.Join(condition.ContestedBy)}.");
        }
        if (condition.IsPeerFull) yield return new(GroupTroubleKind.Full, "The relay or the sealer has no room for further writes. Your writes are kept.");
        if (condition.IsDiskFull) yield return new(GroupTroubleKind.Full, "This device could not store the last change, because its disk was full.");
        if (condition.HasUnknownFormat) yield return new(GroupTroubleKind.UnknownFormat, "The group has a newer format: update this app.");
    }

    private static List<KeyId> LinksClosedByRemovals(Roster roster, DateTimeOffset now)
    {
        var newestFirst = Enumerable.Range(0, roster.Line.Count).Select(back => roster.Line[roster.Head.Number - back]);
        var sinceLastOpening = newestFirst.TakeWhile(decision => decision.Kind != EntryKind.Open);
        var closed = sinceLastOpening.SelectMany(seal => seal.Removed.Where(key => seal.Kind != EntryKind.Close || roster.FindReader(key)!.IsExposed));
        return [.. closed.Where(key => roster.FindReader(key) is { UsesLeft: > 0, Terms.Ends: var ends } && ends > now.ToUnixTimeSeconds())];
    }

    private const int WritesMax = 1_000;

    private const string SealerWaits = "The sealer may have lost final changes by a restore or crash, and waits for the members' devices to bring them back. "
        + "That takes at most three days, and its operator can end it. Your changes are kept, but are not final, and nobody can join.";

    // The cause is a restore of the relay, or a takeover. A member need not have heard of either.
    private const string WentBack = "The group has gone back to an earlier state, which has undone";
}
