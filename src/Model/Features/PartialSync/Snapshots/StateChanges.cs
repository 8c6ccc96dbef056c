using Hhs.Model.Packing;
using Hhs.Model.Types;

namespace Hhs.Model.States;

/// <summary>Answer about the changes of a range since an earlier state: the items that may differ.</summary>
/// <remarks>
/// With the others it comes to the whole range, and to the same proof as a <see cref="StateAnswer"/>. So nothing has to be trusted, and what is sent
/// follows from what was written in the range, not from its size. Source: docs/protocol/states.md#changes.
/// </remarks>
internal static class StateChanges
{
    /// <summary>Writes the changes; false if it has to be answered in full.</summary>
    /// <param name="of">The object, whose log has all of the version.</param>
    /// <param name="state">Its state at the version.</param>
    /// <param name="collection">The name of a collection with keys.</param>
    /// <param name="range">Keys, or all.</param>
    /// <param name="since">The earlier version.</param>
    /// <param name="bytesMax">If they take more they are not written.</param>
    /// <param name="to">Where they are written.</param>
    public static bool TryWrite(ReplicatedObject of, ObjectState state, string collection, StateRange range, DagVersion since, int bytesMax, JsonBuffer to)
    {
        if (!IsFor(range) || !state.TryGet(collection, out var tree) || !tree.IsKeyed) return false;
        // What was touched is found by looking at each entry since.
        if (HistoryClock.Differences(since.Clock, state.Version.Clock).Sum(part => (long)part.Right - part.Left) > EntriesMax) return false;
        if (!TryTouched(of, state, collection, since, out var touched, out var find)) return false;
        var keys = new SortedSet<ReadOnlyMemory<byte>>(StateTree.ByKey);
        foreach (var key in touched)
        {
            if (IsIn(range, key) && keys.Add(key) && keys.Count > bytesMax / KeyBytesMin) return false;
        }
        var (first, last) = StateAnswer.LeavesOf(tree, range);
        var proof = new JsonBuffer();
        StateAnswer.WriteName(state, collection, proof);
        RangeProof.WriteLevels(tree, first, last, proof);
        to.AddCounted(proof.Written);
        WriteEdge(tree.Leaves[first].Items.TakeWhile(item => IsBefore(range, item.Key)), to);
        WriteEdge(tree.Leaves[last].Items.SkipWhile(item => IsBefore(range, item.Key) || IsIn(range, item.Key)), to);
        Varint.Write(keys.Count, to);
        foreach (var key in keys)
        {
            if (to.Length > bytesMax) return false;
            var item = find(key);
            to.Add(item is null ? Gone : There);
            if (item is { } there) ProofItem.Write(TreeItem.Of(there), there.Value, to);
            else ProofItem.Write(TreeItem.Of(new(key, default)), null, to);
        }
        return to.Length <= bytesMax;
    }

    /// <summary>Puts changes that a peer sent and the earlier items together to what would have been answered in full.</summary>
    /// <remarks>Never throws; what comes out is still to be checked.</remarks>
    /// <param name="changes">The changes.</param>
    /// <param name="before">The items of the range in the earlier state.</param>
    /// <param name="to">Where the answer is written.</param>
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
            bool isThere = changes.Span[0] == There;
            changes = changes[1..];
            if (!ProofItem.TryTake(ref changes, out var changed)) return false;
            var key = changed.Item.Key;
            if (last is { } one && StateTree.Compare(one, key) >= 0) return false;
            last = key;
            while (next < before.Count && StateTree.Compare(before[next].Key, key) < 0) Write(before[next++]);
            if (next < before.Count && StateTree.Compare(before[next].Key, key) == 0) next++;
            if (!isThere) continue;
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

    /// <summary>Whether changes can be asked for in such a range: others are of different items each time.</summary>
    public static bool IsFor(StateRange range) => range is StateRange.Keys or StateRange.Places(0, int.MaxValue);

    private static bool TryTouched(
        ReplicatedObject of,
        ObjectState state,
        string collection,
        DagVersion since,
        out IEnumerable<ReadOnlyMemory<byte>> keys,
        out Func<ReadOnlyMemory<byte>, StateItem?> find)
    {
        (keys, find) = ([], static _ => null);
        var changed = of.StateSince(since, state.Version);
        var now = changed is null ? of.CollectionAt(state.Version, collection) : changed.FirstOrDefault(each => each.Name == collection);
        if (now is null) return changed is not null;   // nobody touched it
        if (now is not { TouchedSince: { } touched, Find: { } found }) return false;
        (keys, find) = (touched(since), found);
        return true;
    }

    // The items beside the range that are in a leaf with some of it.
    private static void WriteEdge(IEnumerable<TreeItem> items, JsonBuffer to)
    {
        TreeItem[] edge = [.. items];
        Varint.Write(edge.Length, to);
        foreach (var item in edge) ProofItem.Write(item, item.IsShort ? (ReadOnlyMemory<byte>?)item.Held : null, to);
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
    private const byte Gone = 0, There = 1;
}
