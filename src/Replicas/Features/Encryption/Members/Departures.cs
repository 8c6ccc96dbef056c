namespace Hhs.Replicas;

/// <summary>Requests of members to leave a private object. Only managers can take rights, so a manager's device carries each request out.</summary>
/// <remarks>
/// A request asks for the key of an epoch that cannot exist, because that is an entry which every reader may write, and which earlier releases accept.
/// Source: docs/protocol/private.md#leaving.
/// </remarks>
internal static class Departures
{
    /// <summary>Returns the payload of this device's request, or none if its person has asked already.</summary>
    public static IEnumerable<Literal.Map> Request(MemberView members, string person, DagVersion at) =>
        PendingAt(members.Outer, at).Contains(person) ? [] : [members.RequestKeys([Name], at)];

    /// <summary>Returns the people who have asked to leave, and whom this device may remove.</summary>
    public static IReadOnlyList<string> DueAt(MemberView members, DagVersion at)
    {
        var judge = members.Outer.JudgeFrom(at);
        return [.. PendingAt(members.Outer, at).Where(MayRemove)];

        bool MayRemove(string person) => judge.Of(members.WritingKey.Id, at) is >= Right.Manage and var own && own > judge.OfPerson(person, at);
    }

    // A request ends with any later decision about the person, so that a member who is added again stays.
    // The request of a revoked device never counts, because a thief could base it on an old version.
    private static IEnumerable<string> PendingAt(PrivateObject obj, DagVersion at)
    {
        var judge = obj.JudgeFrom(at);
        var latest = obj.EntriesTagged(at, PrivateTags.RequestedEpoch, Name.ToString()).Reverse().DistinctBy(obj.AuthorOf);
        return latest.Select(PersonIfPending).OfType<string>().Distinct();

        string? PersonIfPending(int request)
        {
            if (judge.DeviceOf(obj.AuthorOf(request), at) is not var (person, _)) return null;
            if (judge.OfPerson(person, at) == Right.None) return null;
            var later = obj.EntriesTagged(at, PrivateTags.RightOf(Right.Read), person).Where(entry => obj.Scope.Log.Precedes(request, entry));
            return later.Any(entry => judge.Counts(entry) || judge.IsUndone(entry)) ? null : person;
        }
    }

    private static readonly ContentHash Name = ContentHash.Of("hhs-actors/leave/v1"u8);
}
