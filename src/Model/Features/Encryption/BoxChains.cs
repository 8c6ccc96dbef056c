namespace Hhs.Model.Types.Sealed;

/// <summary>Chains of short boxes: each opens only with the epoch before, back to a long box that rests on nothing.</summary>
/// <remarks>
/// One false box breaks the chain for good. A device then asks for the key, but a recovery phrase on paper cannot.
/// So a chain counts only while the authors of all its boxes still read. Source: docs/protocol/private.md#whose-key.
/// </remarks>
/// <param name="obj">The object.</param>
/// <param name="keys">The keys that are here.</param>
/// <param name="trusted">The authors who still read.</param>
internal sealed class BoxChains(SealedObject obj, Keyring keys, IReadOnlySet<ContentHash> trusted)
{
    /// <summary>Those of some readers whose chain to one of some epochs counts.</summary>
    /// <param name="epochs">An epoch, and those that carry it.</param>
    /// <param name="readers">Readers who were given it by trusted authors.</param>
    /// <param name="at">The version.</param>
    public HashSet<ContentHash> Unbroken(IEnumerable<ContentHash> epochs, HashSet<ContentHash> readers, DagVersion at)
    {
        var all = obj.Scope.Log.EntriesBetween(DagVersion.Empty, at, TagFilter.OfKeys(obj.Scope.Tag(SealedTags.Epoch, "").Key));
        int[] givings = [.. all.Where(entry => trusted.Contains(AuthorOf(entry)))];
        if (givings.Length == all.Count) return readers;
        var unbroken = new HashSet<ContentHash>();
        var sought = epochs.Distinct().ToDictionary(epoch => epoch, _ => readers.ToHashSet());   // by epoch: the readers whose chains lead there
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
