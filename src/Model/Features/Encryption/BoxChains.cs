namespace Hhs.Model.Types.Sealed;

/// <summary>Follows chains of key boxes, to find the readers that can really derive an epoch's key.</summary>
/// <remarks>
/// A short box opens only with the key of an earlier epoch, so short boxes form a chain back to a long box, which needs no earlier key.
/// One false box breaks the chain permanently. A device can then request the key, but a recovery phrase on paper cannot.
/// So a chain counts only while the authors of all its boxes still have read access. Source: docs/protocol/private.md#whose-key.
/// </remarks>
/// <param name="obj">The private object.</param>
/// <param name="keys">The epoch keys that this device has.</param>
/// <param name="trusted">The key ids of the authors that still have read access.</param>
internal sealed class BoxChains(SealedObject obj, Keyring keys, IReadOnlySet<ContentHash> trusted)
{
    /// <summary>Returns the readers that have an unbroken chain of boxes to one of the given epochs.</summary>
    /// <param name="epochs">An epoch, and the newer epochs that carry its seed.</param>
    /// <param name="readers">The readers to which trusted authors have sent the key.</param>
    /// <param name="at">The version whose entries are searched.</param>
    public HashSet<ContentHash> Unbroken(IEnumerable<ContentHash> epochs, HashSet<ContentHash> readers, DagVersion at)
    {
        var all = obj.Scope.Log.EntriesBetween(DagVersion.Empty, at, TagFilter.OfKeys(obj.Scope.Tag(SealedTags.Epoch, "").Key));
        int[] givings = [.. all.Where(entry => trusted.Contains(AuthorOf(entry)))];
        if (givings.Length == all.Count) return readers;
        var unbroken = new HashSet<ContentHash>();
        // Maps each epoch to the readers whose chains lead to it.
        var sought = epochs.Distinct().ToDictionary(epoch => epoch, _ => readers.ToHashSet());
        for (int i = givings.Length - 1; i >= 0 && unbroken.Count < readers.Count; i--) Follow(givings[i], sought, unbroken);
        return unbroken;
    }

    private void Follow(int entry, Dictionary<ContentHash, HashSet<ContentHash>> sought, HashSet<ContentHash> unbroken)
    {
        var given = obj.EntryAt(entry).Keys!;
        if (!sought.TryGetValue(given.Epoch, out var readers)) return;
        var byLength = given.Boxes.SelectMany(box => obj.NamedBy(box.Hint).Where(readers.Contains), (box, reader) => (box.IsShort, Reader: reader))
            .ToLookup(box => box.IsShort, box => box.Reader);
        unbroken.UnionWith(byLength[false]);
        if (given.After is { } after && !sought.TryAdd(after, [.. byLength[true]])) sought[after].UnionWith(byLength[true]);
        if (keys.MakerOf(given.Epoch) != entry) return;
        if (readers.Contains(AuthorOf(entry))) unbroken.Add(AuthorOf(entry));
        sought.Remove(given.Epoch);
    }

    private ContentHash AuthorOf(int entry) => ContentHash.Parse(obj.AuthorOf(entry));
}
