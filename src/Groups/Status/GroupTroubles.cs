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
            Format = replica.Roster.Present.Format,
            Requests = condition.Requests,
            RefusedRequests = [.. replica.Parts.Wishes.Refused],
        };
    }

    /// <summary>Returns the sealer and its state, as the text that follows "waiting for".</summary>
    public static string DescribeSealer(GroupReplica replica)
    {
        var (condition, sealer) = (replica.Condition, $"the sealer {replica.Roster.Sealer}");
        if (condition.IsApart || condition.SealerLag == SealerLag.OtherLine) return $"{sealer}, which follows another history of the group";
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
            string deadline = condition.Unsealed > 0 && replica.Roster.Present.HasTime ? "They miss any deadline that passes before it is back. " : "";
            yield return new(GroupTroubleKind.SealerAway, $"The sealer {sealer.Short} is not connected, so your changes are kept, but are not final. "
                + $"{deadline}If an owner has moved the group, this device needs the new sealer's address, or a new invitation.");
        }
        string? lag = condition.SealerLag switch
        {
            _ when condition.IsApart => null,
            SealerLag.Behind when isWaiting && !condition.IsSealerWaiting => "The sealer lacks changes that were final, and is getting them back.",
            SealerLag.LacksChapters => "The sealer lacks older changes that this device cannot supply. The group waits until a manager is online.",
            SealerLag.OtherLine => "The sealer follows another history of the group. If that lasts, an owner must take the group over with another sealer.",
            _ => null,
        };
        if (lag is not null) yield return new(GroupTroubleKind.Behind, $"{lag} Your writes are kept.");
    }

    private static IEnumerable<GroupTrouble> TakeoverTroublesOf(GroupReplica replica, GroupCondition condition)
    {
        if (condition.IsApart)
        {
            string undone = replica.Parts.Apartness.SealsOfSealer is > 0 and var seals ? $", and {seals} entries of the group's history" : "";
            yield return new(GroupTroubleKind.Apart, "The sealer has gone on without changes that were final on this device, as after a restore. "
                + "Your writes are kept. Reload with 'lose' to follow the sealer: the undone items then go to your review. "
                + $"Or an owner takes the group over on this device, which undoes the others' writes since then{undone}.");
        }
        if (condition.AwaitsPin)
            yield return new(GroupTroubleKind.Behind, "No peer has sent the group as your other devices know it. If that lasts, ask for a new invitation.");
        if (condition.IsAdmissionUndone)
            yield return new(GroupTroubleKind.NotAdmitted, $"{EntryJudge.WentBack} this device's admission. If that lasts, ask for a new invitation.");
    }

    private static GroupTrouble OwnWaitOf(RestoreWait wait)
    {
        KeyId[] people = [.. wait.Missing.Where(reader => reader.Kind == ReaderKind.Device).Select(reader => reader.Person).Distinct()];
        string awaited = people.Length > 0 ? $"the devices of {GroupPast.Join(people)}" : "its relay, and guests who may have joined since";
        return About(people, GroupTroubleKind.Waiting, $"This device seals the group, and may have lost final changes by a restore. It waits for {awaited}, "
            + "at most three days. Your changes are kept, but are not final. If nothing was lost, resume the group.");
    }

    private static GroupTrouble About(IEnumerable<KeyId> people, GroupTroubleKind kind, string text) =>
        new(kind, text) { People = people.Distinct().Select(person => $"{person}").ToArray() };

    private static IEnumerable<GroupTrouble> TroublesOf(GroupCondition condition)
    {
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
        if (condition.IsClockOff)
        {
            yield return new(GroupTroubleKind.Clock, "The clocks of this device and of the sealer differed by more than five minutes at the latest write. "
                + "The sealer's decides deadlines. Check this device's clock, and if it is right, tell the sealer's operator. "
                + "Afterwards, retry the writes in your review.");
        }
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
        + "That takes at most three days, and its operator can end it. Your changes are kept, but are not final, and guests come in only afterwards.";

    // The cause is a restore of the relay, or a takeover. A member need not have heard of either.
    private const string WentBack = "The group has gone back to an earlier state, which has undone";
}
