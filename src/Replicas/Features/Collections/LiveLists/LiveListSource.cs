using Hhs.Actors.Collections;

namespace Hhs.Replicas;

/// <summary>Keeps the items of a list in the list's order.</summary>
internal sealed class LiveListSource<T>(IReplicatedList<T> list)
    : LiveBatchSource<T, ListChange<T>>((list.Items as ReplicatedMap<T>)?.Stored, new ListMessages.Changes(), list as IChangeBatches<ListChange<T>>)
    where T : notnull
{
    // The keys of all items in list order. Items that cannot be deserialized are included, because the positions in change notifications count them too.
    private readonly List<string> _keys = [];
    // The live list's entry for each key. It is null for an item that cannot be deserialized.
    private readonly Dictionary<string, LiveEntry<T>?> _byKey = new(StringComparer.Ordinal);

    protected override Task<int> CountAsync(CancellationToken cancel) => list.Items.CountAsync(cancel);

    protected override IAsyncEnumerable<ChangeBatch<ListChange<T>>> ChangesSinceAsync(string? version, CancellationToken cancel) =>
        list.ChangesSinceAsync(version, cancel);

    protected override void Clear()
    {
        _keys.Clear();
        _byKey.Clear();
    }

    protected override ValueTask ApplyAsync(IReadOnlyList<ListChange<T>> changes, LiveOrder<T> order, bool isFirst, CancellationToken cancel)
    {
        bool hasSameIndexes = !isFirst && order.Count == _keys.Count;
        if (hasSameIndexes && changes is [{ Problem: null } single]) ApplyOne(single, order);
        else ApplyAll(changes, order);
        return ValueTask.CompletedTask;
    }

    private void ApplyOne(ListChange<T> change, LiveOrder<T> order)
    {
        _byKey.Remove(change.Key, out var old);
        bool staysInPlace = _keys.ElementAtOrDefault(change.Index) == change.Key;
        int from = old is null ? -1 : staysInPlace ? change.Index : order.IndexOf(old);
        if (from >= 0) _keys.RemoveAt(from);
        if (!change.IsRemoved) order.Place(from, Insert(change), _byKey[change.Key]!);
        else if (from >= 0) order.RemoveAt(from);
    }

    private void ApplyAll(IReadOnlyList<ListChange<T>> changes, LiveOrder<T> order)
    {
        foreach (var change in changes) _byKey.Remove(change.Key);
        _keys.RemoveAll(key => !_byKey.ContainsKey(key));
        foreach (var change in changes.Where(change => !change.IsRemoved)) Insert(change);
        order.ReplaceAll([.. _keys.Select(key => _byKey[key]).OfType<LiveEntry<T>>()]);
    }

    // Inserts a changed item, and returns its index.
    private int Insert(ListChange<T> change)
    {
        int index = Math.Min(change.Index, _keys.Count);
        _keys.Insert(index, change.Key);
        _byKey[change.Key] = change.Problem is null ? new(change.Key, change.Item!) : null;
        return index;
    }
}
