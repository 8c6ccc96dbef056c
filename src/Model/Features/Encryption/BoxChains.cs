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
    public HashSet<ContentHash> ReadersWithIntactChain(IEnumerable<ContentHash> epochs, HashSet<ContentHash> readers, DagVersion at)
    {
        var all = obj.Scope.Log.EntriesBetween(DagVersion.Empty, at, TagFilter.OfKeys(obj.Scope.Tag(SealedTags.Epoch, "").Key));
        int[] trustedEntries = [.. all.Where(entry => trusted.Contains(AuthorOf(entry)))];
        if (trustedEntries.Length == all.Count) return readers;
        var unbroken = new HashSet<ContentHash>();
        // Maps each epoch to the readers whose chains lead to it.
        var pendingByEpoch = epochs.Distinct().ToDictionary(epoch => epoch, _ => readers.ToHashSet());
        for (int i = trustedEntries.Length - 1; i >= 0 && unbroken.Count < readers.Count; i--) FollowEntry(trustedEntries[i], pendingByEpoch, unbroken);
        return unbroken;
    }

    private void FollowEntry(int entry, Dictionary<ContentHash, HashSet<ContentHash>> pendingByEpoch, HashSet<ContentHash> unbroken)
    {
        var epochKeys = obj.EntryAt(entry).Keys!;
        if (!pendingByEpoch.TryGetValue(epochKeys.Epoch, out var readers)) return;
        var byBoxKind = epochKeys.Boxes.SelectMany(box => obj.KeyIdsWithHint(box.Hint).Where(readers.Contains), (box, reader) => (box.IsShort, Reader: reader))
            .ToLookup(box => box.IsShort, box => box.Reader);
        unbroken.UnionWith(byBoxKind[false]);
        if (epochKeys.After is { } after && !pendingByEpoch.TryAdd(after, [.. byBoxKind[true]])) pendingByEpoch[after].UnionWith(byBoxKind[true]);
        if (keys.CreationEntryOf(epochKeys.Epoch) != entry) return;
        if (readers.Contains(AuthorOf(entry))) unbroken.Add(AuthorOf(entry));
        pendingByEpoch.Remove(epochKeys.Epoch);
    }

    private ContentHash AuthorOf(int entry) => ContentHash.Parse(obj.AuthorOf(entry));
}
