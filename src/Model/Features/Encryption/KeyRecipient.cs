namespace Hhs.Model.Types.Sealed;

/// <summary>A reader that receives the encryption keys of a private object: a device, an owner's personal key, or an open invitation link.</summary>
/// <param name="Id">The reader's key id.</param>
/// <param name="Boxes">The reader's public keys, with which others encrypt the object's keys for this reader.</param>
internal sealed record KeyRecipient(ContentHash Id, BoxKeys Boxes)
{
    /// <summary>Returns all who are entitled to the encryption key at a version. Entries outside that version are not considered.</summary>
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

    /// <summary>Returns true if a person can read again only because their removal is ignored.</summary>
    /// <remarks>
    /// For example, the manager Ann removes Bob, while an owner concurrently removes Ann.
    /// Ann's entry is then ignored, so Bob has read access again.
    /// But nobody has decided that Bob may read new contents, so he gets no new keys.
    /// A key cannot be taken back, and the log does not show whether Ann was honest. Her entry even counts again if the owner undoes her removal.
    /// That ends when an owner undoes Ann's entry, or when a manager grants Bob access again.
    /// Such a grant also overrides concurrent removals. Otherwise Ann could exclude Bob again and again, by basing new removals on an old version.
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
