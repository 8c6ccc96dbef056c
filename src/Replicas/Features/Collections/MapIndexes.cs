namespace Hhs.Replicas;

/// <summary>The indexes of one map. The first query that needs an index builds it.</summary>
/// <remarks>An index is dropped when it is the least recently used of too many, when too many items have changed, or with its map's cache.</remarks>
/// <param name="items">The cache that owns these indexes, and reports its changes to them.</param>
internal sealed class MapIndexes(IItemTexts items)
{
    private readonly List<ItemIndex> _indexes = [];   // The most recently used index is last.
    private DagVersion _movedFrom = DagVersion.Empty;

    // Maps each item key to its old JSON text. It covers the items that changed in the item cache's last switch of versions.
    // A null text was never read. The dictionary itself is null if too many items changed, or if there is no index.
    private Dictionary<string, byte[]?>? _oldTexts;

    /// <summary>The number of indexes.</summary>
    public int Count => _indexes.Count;

    /// <summary>The indexes that have their rows, the most recently used first.</summary>
    public IEnumerable<ItemIndex> Built => Enumerable.Reverse(_indexes).Where(index => index.Rows is not null);

    /// <summary>Runs a query, after building or updating the index that it needs.</summary>
    public IndexSearch Search(ItemQuery query)
    {
        var search = new IndexSearch(query);
        search.Run(IndexOfFew(search) ?? Refreshed(search.Columns));
        return search;
    }

    /// <summary>Builds a part of a query's index, so that a UI thread can pause in between. Returns false if at most so many rows are left.</summary>
    public bool BuildStep(ItemQuery query, int rows)
    {
        if (items.KeyCount <= rows) return false;
        var index = Take(new IndexSearch(query).Columns);
        bool hasBuilt = index.BuildStep(rows);
        _indexes.Add(index);
        return hasBuilt;
    }

    /// <summary>
    /// Returns true if the changes since a version may affect a query with these conditions.
    /// That is the case if a changed item may have met the conditions before its change, or may meet them now.
    /// </summary>
    public bool MayAffect(ItemCondition[] conditions, DagVersion since)
    {
        if (_oldTexts is null || !since.Tips.SequenceEqual(_movedFrom.Tips)) return true;
        var scratch = new SortKey();
        foreach (var (key, before) in _oldTexts) if (before is null || MayMeet(before) || MayMeet(items.TextOf(key))) return true;
        return false;

        bool MayMeet(byte[] text) => text.Length > 0 && ItemCondition.AllHold(conditions, text, scratch) != false;
    }

    /// <summary>
    /// Starts to record which items change. The item cache calls this just before it switches from the version <paramref name="from"/> to another version.
    /// </summary>
    public void BeginMove(DagVersion from) => (_movedFrom, _oldTexts) = (from, _indexes.Count > 0 ? new(StringComparer.Ordinal) : null);

    /// <summary>Marks an item as changed in all indexes, given its old <see cref="CachedItem.Text"/>.</summary>
    public void Outdate(string key, byte[]? before)
    {
        _oldTexts?.TryAdd(key, before);
        for (int i = _indexes.Count - 1; i >= 0; i--)
        {
            _indexes[i].Outdate(key, before);
            // Drop an index in which many items have changed.
            // Rebuilding it costs no more than updating it, and dropping it frees the old JSON texts that it holds.
            if (_indexes[i].OutdatedCount > UpdateLimit) _indexes.RemoveAt(i);
        }
        if (_oldTexts?.Count > FewItems || _indexes.Count == 0) _oldTexts = null;
    }

    private int UpdateLimit => FewItems + (items.KeyCount / 4);

    private ItemIndex Refreshed(ItemOrder[] columns)
    {
        var index = Take(columns);
        index.Refresh(items.TextOf);
        _indexes.Add(index);
        return index;
    }

    // A large map needs no further index to sort a few items that an existing one finds, such as the replies to a post.
    private ItemIndex? IndexOfFew(IndexSearch search)
    {
        if (items.KeyCount < LargeMapItems || _indexes.Exists(index => index.HasColumns(search.Columns))) return null;
        if (Built.FirstOrDefault(search.IsNarrowedBy) is not { } other) return null;
        if (search.CandidatesIn(Refreshed(other.Columns), CandidatesMax) is not { } candidates) return null;
        var few = new ItemIndex(search.Columns, candidates);
        few.Refresh(items.TextOf);
        return few;
    }

    // The index leaves the list while the caller works on it. If that work fails halfway, the broken index is then never used again.
    private ItemIndex Take(ItemOrder[] columns)
    {
        if (_indexes.FindLast(candidate => candidate.HasColumns(columns)) is { } index)
        {
            _indexes.Remove(index);
            return index;
        }
        if (_indexes.Count == IndexesMax) _indexes.RemoveAt(0);
        if (items.FindSaved(columns) is { } saved && saved.Unsorted.Count <= UpdateLimit) return new(columns, saved);
        return new(columns, items.AllTexts());
    }

    private const int IndexesMax = 8;
    private const int FewItems = 256;
    private const int LargeMapItems = 1_024, CandidatesMax = 64;
}
