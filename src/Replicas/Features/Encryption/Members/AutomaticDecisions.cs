namespace Hhs.Replicas;

/// <summary>
/// The decisions that a manager's device makes by itself: it removes members who leave, grants requests to write, and closes spent invitations.
/// An owner's device also repeats the removals of managers.
/// </summary>
/// <remarks>
/// A removal or closing voids the entries that its author has not received, such as the join and the items of an honest guest.
/// So a device decides only when its log has caught up with the peers. Source: docs/protocol/private.md#automatic-decisions.
/// </remarks>
internal static class AutomaticDecisions
{
    /// <summary>Returns true if this device has a decision to write.</summary>
    public static bool ArePending(MemberView members, DagVersion at)
    {
        if (members.IsUpkeepFinished(at)) return false;
        if (Departures.DueAt(members, at).Count > 0 || WriteRequests.AreDue(members, at)) return true;
        return members.HasLinksToClose(at) || RepeatedRemovals.DueAt(members, at).Count > 0;
    }

    /// <summary>Yields the payloads of each decision about a member. Append each payload before requesting the next.</summary>
    public static IEnumerable<IEnumerable<Literal.Map>> AboutMembers(MemberView members, Func<DagVersion> on)
    {
        foreach (string person in Departures.DueAt(members, on())) yield return new LinkMessages.SendAway(person).Entries(members, on, out _) ?? [];
        foreach (var grant in WriteRequests.Grants(members, on)) yield return grant;
        if (RepeatedRemovals.DueAt(members, on()) is [_, ..] removals) yield return members.Entries(null, removals, on);
    }
}
