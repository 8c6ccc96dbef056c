namespace Hhs.Replicas;

/// <summary>The indexes of all maps of a group. Only the code that owns the space uses them.</summary>
internal sealed class GroupIndexes(GroupSpace space) : IMapIndexSource
{
    private readonly Dictionary<string, GroupIndexCache> _caches = new(StringComparer.Ordinal);
    private GroupSpace _space = space;

    public static GroupIndexes Of(GroupSpace space) => (GroupIndexes)(space.Indexes ??= new GroupIndexes(space));

    /// <summary>Hands the indexes over to a space that continues this one, as the next log of a group's view does.</summary>
    public void MoveTo(GroupSpace next)
    {
        _space.Indexes = null;
        (_space, next.Indexes) = (next, this);
    }

    public IndexSearch Search(string map, DagVersion at, ItemQuery query)
    {
        var cache = CacheAt(map, at);
        ItemIndex[] known = [.. cache.Indexes.Built];
        var search = cache.Indexes.Search(query);
        var index = cache.Indexes.Built.First();
        if (!known.Contains(index) && IsRecent(at) && cache.IsWorthSaving(index)) _space.OnIndexSorted?.Invoke(index.PlacedCount);
        return search;
    }

    IEnumerable<SortedItems> IMapIndexSource.Take(string map) => _caches.Remove(map, out var cache) ? cache.Orders : [];

    private GroupIndexCache CacheAt(string map, DagVersion at)
    {
        // The cache is put back afterwards, so that one whose move has failed halfway is never used again.
        if (!_caches.Remove(map, out var cache)) cache = new();
        cache.MoveTo(_space, map, at);
        // The names of empty maps are not kept, because a caller can make up any number of them.
        if (cache.KeyCount > 0) _caches.Add(map, cache);
        return cache;
    }

    // A snapshot keeps only the order of the latest items, so it would not help a query of an old version.
    private bool IsRecent(DagVersion at) => _space.Space.Scope.Log.Count - _space.Space.Scope.Log.HistorySizeOf(at) <= RecentEntries;

    private const int RecentEntries = 16;
}
