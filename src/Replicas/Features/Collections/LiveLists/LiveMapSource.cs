using Hhs.Actors.Collections;

namespace Hhs.Replicas;

/// <summary>Keeps the items of a map sorted by a value, and then by their keys. A change costs two binary searches.</summary>
internal sealed class LiveMapSource<T, TValue>(IReplicatedMap<T> map, Func<T, TValue> orderBy, IComparer<TValue> comparer)
    : LiveBatchSource<T, ItemChange<T>>(
        (map as ReplicatedMap<T>)?.Stored, new MapMessages.Changes { Table = (map as ReplicatedMap<T>)?.Table }, map as IChangeBatches<ItemChange<T>>),
        IComparer<LiveEntry<T>> where T : notnull
{
    private readonly Dictionary<string, SortedEntry> _byKey = new(StringComparer.Ordinal);

    public int Compare(LiveEntry<T>? x, LiveEntry<T>? y)
    {
        int byValue = comparer.Compare(((SortedEntry)x!).Value, ((SortedEntry)y!).Value);
        return byValue != 0 ? byValue : string.CompareOrdinal(x.Key, y.Key);
    }

    protected override Task<int> CountAsync(CancellationToken cancel) => map.CountAsync(cancel);

    protected override IAsyncEnumerable<ChangeBatch<ItemChange<T>>> ChangesSinceAsync(string? version, CancellationToken cancel) =>
        map.ChangesSinceAsync(version, cancel);

    protected override void Clear() => _byKey.Clear();

    protected override async ValueTask ApplyAsync(IReadOnlyList<ItemChange<T>> changes, LiveOrder<T> order, bool isFirst, CancellationToken cancel)
    {
        bool sortsAll = isFirst || changes.Count > Math.Max(LiveRows<T>.SingleEventsMax, order.Count / SortAllDivisor);
        foreach (var change in changes)
        {
            _byKey.Remove(change.Key, out var old);
            var entry = change is { IsRemoved: false, Problem: null } ? new SortedEntry(change.Key, change.Item!, orderBy(change.Item!)) : null;
            if (entry is not null) _byKey.Add(change.Key, entry);
            if (!sortsAll) Replace(order, old, entry);
        }
        if (sortsAll) order.ReplaceAll(await Scope.SortAsync<LiveEntry<T>>(_byKey.Values, this).ConfigureAwait(false));
    }

    private void Replace(LiveOrder<T> order, SortedEntry? old, SortedEntry? entry)
    {
        int from = old is null ? -1 : IndexOf(order, old);
        if (entry is null)
        {
            if (from >= 0) order.RemoveAt(from);
            return;
        }
        int found = order.BinarySearch(entry, this);
        int to = found >= 0 ? found : ~found;
        order.Place(from, from >= 0 && from < to ? to - 1 : to, entry);
    }

    private int IndexOf(LiveOrder<T> order, SortedEntry entry)
    {
        int found = order.BinarySearch(entry, this);
        return found >= 0 ? found : order.IndexOf(entry);   // The binary search can miss if the app has modified a sort value in place.
    }

    // Stores the sort value as it was read, because the app may modify the item in place.
    private sealed class SortedEntry(string key, T item, TValue value) : LiveEntry<T>(key, item)
    {
        public TValue Value => value;
    }

    private const int SortAllDivisor = 8;   // If more than an eighth of the items change, one sort is cheaper than single edits.
}
