namespace Hhs.Model.Types.Sealed;

/// <summary>Finds out which readers of an encrypted object can really obtain one of its encryption keys.</summary>
/// <remarks>
/// <para>Each key belongs to one period (an epoch), and is sent to each reader in an encrypted envelope (a box).
/// A long box opens with the reader's private key alone. A short box also needs the key of an earlier epoch.
/// So short boxes form a chain back to a long box.</para>
/// <para>One box with false content breaks the chain permanently. A device can then ask for the key again, but a recovery phrase on paper cannot ask.
/// So a chain is trusted only while the authors of all its boxes still have read access.</para>
/// Source: docs/protocol/private.md#whose-key.
/// </remarks>
/// <param name="obj">The encrypted object.</param>
/// <param name="keys">The epoch keys that this device has.</param>
/// <param name="trusted">The key ids of the authors that still have read access.</param>
internal sealed class BoxChains(SealedObject obj, Keyring keys, IReadOnlySet<ContentHash> trusted)
{
    /// <summary>
    /// Returns the readers that can obtain an encryption key from trusted authors alone.
    /// A reader may need an earlier key to decrypt this key. In that case, the earlier key must have come from a trusted author too.
    /// </summary>
    /// <param name="epochs">The id of the key, and the ids of newer keys from which it can be recovered.</param>
    /// <param name="readers">The readers to which trusted authors have sent the key.</param>
    /// <param name="at">The version whose entries are searched.</param>
    public HashSet<ContentHash> ReadersWithIntactChain(IEnumerable<ContentHash> epochs, HashSet<ContentHash> readers, DagVersion at)
    {
        var all = obj.Scope.Log.EntriesBetween(DagVersion.Empty, at, TagFilter.OfKeys(obj.Scope.Tag(SealedTags.Epoch, "").Key));
        int[] trustedEntries = [.. all.Where(entry => trusted.Contains(AuthorOf(entry)))];
        if (trustedEntries.Length == all.Count) return readers;
        var unbroken = new HashSet<ContentHash>();
        // Maps each encryption key (epoch) to the readers that still need a trusted source for it.
        // The search goes from newer keys to the older keys that they depend on.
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
