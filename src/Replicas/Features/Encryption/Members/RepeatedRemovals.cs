namespace Hhs.Replicas;

/// <summary>Finds the removals of writers that an owner's device must repeat, because only a manager has written them.</summary>
/// <remarks>
/// <para>
/// A removed writer can revoke her own device on an old version, which voids all that this device has written.
/// The rules ignore such a revocation only if an owner has taken a right from her beside it.
/// </para>
/// <para>
/// The owner takes the right to manage, which the writer does not have. So the entry changes nothing else: a manager can still add her again,
/// and an owner can undo the removal. Source: docs/protocol/private.md#automatic-decisions.
/// </para>
/// </remarks>
internal static class RepeatedRemovals
{
    /// <summary>Returns the changes that this device must write. Only an owner's device has any.</summary>
    public static IReadOnlyList<AccessChange.Takes> DueAt(MemberView members, DagVersion at)
    {
        var (obj, judge) = (members.Outer, members.Outer.JudgeFrom(at));
        if (judge.Of(members.WritingKey.Id, at) < Right.Own) return [];
        var persons = obj.Scope.TagsWithKey(PrivateTags.TakenOf(Right.Write)).Select(tag => tag.Value).Distinct();
        return [.. persons.Where(IsDue).Select(person => new AccessChange.Takes(person, Right.Manage))];

        bool IsDue(string person)
        {
            if (judge.OfPerson(person, at) >= Right.Write || !obj.GrantsTo(person, Right.Write, at).Any(judge.Counts)) return false;
            // An undone entry counts too. Otherwise it would be repeated at once.
            var byOwners = obj.Scope.Log.MinimalVersionOf(obj.EntriesTagged(at, PrivateTags.TakenOf(Right.Manage), person).Where(judge.IsByOwner));
            return RemovalsOf(obj, person, at).Any(removal => !obj.Scope.Log.Includes(byOwners, removal));
        }
    }

    /// <summary>
    /// Returns the due changes about writers who have revoked a device already. Each comes with the version of the removal,
    /// because an entry that follows the revocation would leave it in effect.
    /// </summary>
    public static IReadOnlyList<(AccessChange Change, DagVersion On)> BesideRevocations(MemberView members)
    {
        var (obj, log) = (members.Outer, members.Outer.Scope.Log);
        var latest = log.FrontierVersion;
        if (members.IsUpkeepFinished(latest)) return [];
        var ownCard = obj.EntriesTagged(latest, PrivateTags.Device, members.WritingKey.Id);
        List<(AccessChange, DagVersion)> found = [];
        foreach (var change in DueAt(members, latest))
        {
            var removed = log.MinimalVersionOf([.. RemovalsOf(obj, change.Person, latest), .. ownCard]);
            var byPhrase = obj.EntriesTagged(latest, PrivateTags.Author, change.Person);
            if (byPhrase.Any(entry => obj.IsRevocation(entry) && !log.Includes(removed, entry))) found.Add((change, removed));
        }
        return found;
    }

    private static IEnumerable<int> RemovalsOf(PrivateObject obj, string person, DagVersion at) =>
        obj.EntriesTagged(at, PrivateTags.TakenOf(Right.Write), person).Where(obj.JudgeFrom(at).Counts);
}
