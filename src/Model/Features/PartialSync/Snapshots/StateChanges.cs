namespace Hhs.Model;

/// <summary>
/// Writes and applies an incremental response for a snapshot range, which contains only the items that may have changed since an earlier snapshot.
/// </summary>
/// <remarks>
/// The receiver merges the changes with its unchanged items, and obtains the same proof as from a full <see cref="StateAnswer"/>.
/// So the sender need not be trusted, and the response's size depends on the changes, not on the size of the range.
/// Source: docs/protocol/states.md#changes.
/// </remarks>
internal static class StateChanges
{
    /// <summary>
    /// Writes the items of a range that may have changed since an earlier version. Returns false if the caller must send all items of the range instead.
    /// </summary>
    /// <param name="obj">The object. Its log must contain all entries of the snapshot's version.</param>
    /// <param name="state">The object's snapshot.</param>
    /// <param name="collection">The name of a keyed collection.</param>
    /// <param name="range">A range of keys, or all items.</param>
    /// <param name="since">The earlier version.</param>
    /// <param name="bytesMax">The maximum size of the changes. The method returns false if they are larger.</param>
    /// <param name="to">The output buffer.</param>
    public static bool TryWrite(ReplicatedObject obj, ObjectState state, string collection, StateRange range, DagVersion since, int bytesMax, JsonBuffer to)
    {
        if (!SupportsRange(range) || !state.TryGet(collection, out var tree) || !tree.IsKeyed) return false;
        // Limit the number of new entries, because finding the changed keys reads each of them.
        if (HistoryClock.Differences(since.Clock, state.Version.Clock).Sum(part => (long)part.Right - part.Left) > EntriesMax) return false;
        if (!TryGetChangedKeys(obj, state, collection, since, out var touched, out var find)) return false;
        var keys = new SortedSet<ReadOnlyMemory<byte>>(StateTree.ByKey);
        foreach (var key in touched)
        {
            if (IsIn(range, key) && keys.Add(key) && keys.Count > bytesMax / KeyBytesMin) return false;
        }
        var (first, last) = StateAnswer.LeavesOf(tree, range);
        var proof = new JsonBuffer();
        StateAnswer.WriteCollectionProof(state, collection, proof);
        RangeProof.WriteLevels(tree, first, last, proof);
        to.AddLengthPrefixed(proof.Written);
        WriteEdge(tree.Leaves[first].Items.TakeWhile(item => IsBefore(range, item.Key)), to);
        WriteEdge(tree.Leaves[last].Items.SkipWhile(item => IsBefore(range, item.Key) || IsIn(range, item.Key)), to);
        Varint.Write(keys.Count, to);
        foreach (var key in keys)
        {
            if (to.Length > bytesMax) return false;
            var item = find(key);
            to.Add(item is null ? Removed : Present);
            if (item is { } present) ProofItem.Write(TreeItem.Of(present), present.Value, to);
            else ProofItem.Write(TreeItem.Of(new(key, default)), null, to);
        }
        return to.Length <= bytesMax;
    }

    /// <summary>Merges the changes that a peer sent with the earlier items, and writes the equivalent full response.</summary>
    /// <remarks>Returns false if the changes are malformed, and never throws. The caller must still verify the resulting response.</remarks>
    /// <param name="changes">The received changes.</param>
    /// <param name="before">The items of the range in the earlier snapshot.</param>
    /// <param name="to">The output buffer for the full response.</param>
    public static bool TryApply(ReadOnlyMemory<byte> changes, IReadOnlyList<StateItem> before, JsonBuffer to)
    {
        if (!RangeProof.TryTakeCount(ref changes, out int length) || length > changes.Length) return false;
        to.Add(changes.Span[..length]);
        changes = changes[length..];
        if (!TryTakeEdge(ref changes, out int left, out var leftItems) || !TryTakeEdge(ref changes, out int right, out var rightItems)) return false;
        if (!RangeProof.TryTakeCount(ref changes, out int count) || count > changes.Length) return false;
        var items = new JsonBuffer();
        int written = 0, next = 0;
        ReadOnlyMemory<byte>? last = null;
        for (; count > 0; count--)
        {
            if (changes.Length == 0) return false;
            bool isPresent = changes.Span[0] == Present;
            changes = changes[1..];
            if (!ProofItem.TryTake(ref changes, out var changed)) return false;
            var key = changed.Item.Key;
            if (last is { } one && StateTree.Compare(one, key) >= 0) return false;
            last = key;
            while (next < before.Count && StateTree.Compare(before[next].Key, key) < 0) Write(before[next++]);
            if (next < before.Count && StateTree.Compare(before[next].Key, key) == 0) next++;
            if (!isPresent) continue;
            ProofItem.Write(changed.Item, changed.Value, items);
            written++;
        }
        while (next < before.Count) Write(before[next++]);
        if (changes.Length > 0) return false;
        Varint.Write(left + written + right, to);
        to.Add(leftItems.Span);
        to.Add(items.Written);
        to.Add(rightItems.Span);
        return true;

        void Write(in StateItem item)
        {
            ProofItem.Write(TreeItem.Of(item), item.Value, items);
            written++;
        }
    }

    /// <summary>
    /// Returns true if changes can be requested for the range. Ranges by position do not qualify, because they cover different items at each version.
    /// </summary>
    public static bool SupportsRange(StateRange range) => range is StateRange.Keys or StateRange.Places(0, int.MaxValue);

    private static bool TryGetChangedKeys(
        ReplicatedObject obj,
        ObjectState state,
        string collection,
        DagVersion since,
        out IEnumerable<ReadOnlyMemory<byte>> keys,
        out Func<ReadOnlyMemory<byte>, StateItem?> find)
    {
        (keys, find) = ([], static _ => null);
        var changed = obj.StateSince(since, state.Version);
        var now = changed is null ? obj.CollectionAt(state.Version, collection) : changed.FirstOrDefault(each => each.Name == collection);
        // A collection that is missing from the list of changed collections is unchanged, so succeed with no keys.
        // If there is no such list, the collection does not exist, so fail.
        if (now is null) return changed is not null;
        if (now is not { ChangedKeysSince: { } touched, Find: { } found }) return false;
        (keys, find) = (touched(since), found);
        return true;
    }

    // Writes the items that are outside the range but share a leaf with it. The receiver needs them to rebuild that leaf.
    private static void WriteEdge(IEnumerable<TreeItem> items, JsonBuffer to)
    {
        TreeItem[] edge = [.. items];
        Varint.Write(edge.Length, to);
        foreach (var item in edge) ProofItem.Write(item, item.IsShort ? (ReadOnlyMemory<byte>?)item.ValueOrDigest : null, to);
    }

    private static bool TryTakeEdge(ref ReadOnlyMemory<byte> from, out int count, out ReadOnlyMemory<byte> items)
    {
        items = from;
        if (!RangeProof.TryTakeCount(ref from, out count) || count > StateLimits.NodeRecordsMax) return false;
        var start = from;
        for (int i = 0; i < count; i++) if (!ProofItem.TryTake(ref from, out _)) return false;
        items = start[..^from.Length];
        return true;
    }

    private static bool IsBefore(StateRange range, ReadOnlyMemory<byte> key) => range is StateRange.Keys(var from, _) && StateTree.Compare(key, from) < 0;

    private static bool IsIn(StateRange range, ReadOnlyMemory<byte> key) =>
        !IsBefore(range, key) && (range is not StateRange.Keys(_, var upTo) || StateTree.Compare(key, upTo) <= 0);

    private const int EntriesMax = 1 << 17;
    private const int KeyBytesMin = 8;
    private const byte Removed = 0, Present = 1;
}
