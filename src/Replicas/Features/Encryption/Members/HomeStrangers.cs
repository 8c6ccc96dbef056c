namespace Hhs.Replicas;

/// <summary>Finds the members and invitations that a stolen device has left in a home object, which is only for the devices of its owner.</summary>
/// <remarks>They are removed once a device is revoked. Until then, the thief could add them again. Source: docs/protocol/private.md#home.</remarks>
internal static class HomeStrangers
{
    /// <summary>Returns the changes of each entry that this device must write before it hands out a key. Other objects need none.</summary>
    public static IReadOnlyList<AccessChange[]> RemovalsFor(MemberView members)
    {
        var obj = members.Outer;
        if (!HomeFirstEntries.IsHome(members) || !Named(PrivateTags.RevokedDevice).Any()) return [];
        var latest = obj.Scope.Log.FrontierVersion;
        var judge = obj.JudgeFrom(latest);
        if (judge.Of(members.WritingKey.Id, latest) < Right.Own) return [];

        var persons = Named(PrivateTags.RightOf(Right.Read)).Where(person => judge.OfPerson(person, latest) is > Right.None and < Right.Own);
        // An invitation that was opened twice is not open, but still admits a back-dated guest.
        var links = Named(PrivateTags.Link).Where(link => Counts(PrivateTags.Link, link) && !Counts(PrivateTags.Closed, link));
        return
        [
            .. persons.Select(AccessChange (person) => new AccessChange.Takes(person, Right.Read)).Chunk(PrivateEntry.ChangesMax),
            .. links.Select(AccessChange (link) => new AccessChange.Closes(link)).Chunk(PrivateEntry.ChangesMax),
        ];

        IEnumerable<string> Named(string key) => obj.Scope.TagsWithKey(key).Select(tag => tag.Value).Distinct();

        bool Counts(string key, string link) => obj.EntriesTagged(latest, key, link).Any(judge.Counts);
    }
}
