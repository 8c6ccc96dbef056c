namespace Hhs.Model.Types.Sealed;

/// <summary>A recipient of epoch keys: a device, an owner's own key, or an open invitation link.</summary>
/// <param name="Id">The reader's key id.</param>
/// <param name="Boxes">The public keys with which epoch seeds are encrypted for the reader.</param>
internal sealed record KeyRecipient(ContentHash Id, BoxKeys Boxes)
{
    /// <summary>Returns the readers at a version, judged from that same version.</summary>
    public static IReadOnlyList<KeyRecipient> At(SealedObject obj, DagVersion at)
    {
        var judge = obj.JudgeFrom(at);
        var readers = obj.Owners.Select(owner => new KeyRecipient(ContentHash.Parse(owner.Key), owner.Value.Boxes)).ToList();
        foreach (string device in TagValues(SealedTags.Device).Concat(TagValues(SealedTags.Guest)).Distinct())
            if (OfDevice(obj, device, at) is { } reader) readers.Add(reader);
        foreach (string link in TagValues(SealedTags.Link).Distinct())
            if (judge.OpenLinkAt(link, at) is { } open
                && obj.EntriesTagged(at, SealedTags.Joined, link).Count < open.Uses) readers.Add(new(ContentHash.Parse(link), open.Boxes));
        return readers;

        IEnumerable<string> TagValues(string key) => obj.Scope.TagsWithKey(key).Select(tag => tag.Value);
    }

    /// <summary>Returns a device as a reader, or null if the device must not receive keys.</summary>
    public static KeyRecipient? OfDevice(SealedObject obj, string device, DagVersion at)
    {
        var judge = obj.JudgeFrom(at);
        if (judge.DeviceOf(device, at) is not var (person, _)) return null;
        if (judge.OfPerson(person, at) < Right.Read || IsRemovalVoid(obj, person, at)) return null;
        return new(ContentHash.Parse(device), obj.CardOf(device, at)!.Boxes);
    }

    /// <summary>Returns true if a removed person has read access again only because the remover has lost the right to remove people.</summary>
    /// <remarks>
    /// Nobody has decided that such a person may read new contents, so the person gets no new keys. One later grant ends this state,
    /// even if further removals are backdated. Otherwise a removed manager could exclude others again and again. An owner's undo of the removal also ends it.
    /// </remarks>
    public static bool IsRemovalVoid(SealedObject obj, string person, DagVersion at)
    {
        var log = obj.Scope.Log;
        var judge = obj.JudgeFrom(at);
        var removals = log.Cover(at, TagFilter.Of(obj.Scope.Tag(SealedTags.TakenOf(Right.Read), person)), entry => !judge.IsUndone(entry));
        if (removals.Count == 0 || obj.Owners.ContainsKey(person)) return false;
        int[] grants = [.. obj.EntriesTagged(at, SealedTags.RightOf(Right.Read), person)
            .Where(entry => !obj.Scope.TagsOf(entry, SealedTags.TakenOf(Right.Read)).Any(tag => tag.Value == person) && judge.Counts(entry))];
        return removals.Any(entry => grants.All(each => log.Precedes(each, entry)));
    }
}
