using Hhs.Model.Dag;

namespace Hhs.Actors.Collections;

// Indexes for queries. The first query of a kind makes one, and it lives as long as the items are kept.
internal sealed partial class MapItems
{
    private readonly List<ItemIndex> _indexes = [];   // the one that was used last is last
    private DagVersion _movedFrom = DagVersion.Empty;
    // The texts that the last move has replaced, by their keys; null for one that was not read. Null as a whole after a large move.
    private Dictionary<string, byte[]?>? _replaced;

    /// <summary>Number of indexes.</summary>
    public int IndexCount => _indexes.Count;

    /// <summary>Answers a query.</summary>
    public IndexSearch Search(ItemQuery query)
    {
        var search = new IndexSearch(query);
        var index = _indexes.FindLast(known => known.IsBy(search.Columns));
        if (index is null)
        {
            ReadAll();
            if (_indexes.Count == IndexesMax) _indexes.RemoveAt(0);
            index = new(search.Columns, _items);
        }
        _indexes.Remove(index);   // first: an index that fails half way is not used again
        index.Refresh(TextOf);
        _indexes.Add(index);
        search.Run(index);
        return search;
    }

    /// <summary>Whether an item that has changed since a version may meet some conditions, or may have met them then.</summary>
    public bool MayConcern(ItemCondition[] conditions, DagVersion since)
    {
        if (_replaced is null || !since.Tips.SequenceEqual(_movedFrom.Tips)) return true;
        var scratch = new SortKey();
        foreach (var (key, before) in _replaced) if (before is null || MayMeet(before) || MayMeet(TextOf(key))) return true;
        return false;

        bool MayMeet(byte[] text) => text.Length > 0 && ItemCondition.AllHold(conditions, text, scratch) != false;
    }

    private byte[] TextOf(string key) => _items[key] ??= Read(key);

    private void BeginMove() => (_movedFrom, _replaced) = (_at, _indexes.Count > 0 ? new(StringComparer.Ordinal) : null);

    // Has an item read again when it is next asked for.
    private void Outdate(string key)
    {
        if (_indexes.Count > 0) OutdateInIndexes(key, _items.TryGetValue(key, out byte[]? text) ? text : []);
        _items[key] = null;
    }

    private void OutdateInIndexes(string key, byte[]? before)
    {
        _replaced?.TryAdd(key, before);
        for (int i = _indexes.Count - 1; i >= 0; i--)
        {
            _indexes[i].Outdate(key, before);
            // By now a new index costs no more, and this one keeps old texts alive.
            if (_indexes[i].OutdatedCount > FewItems + (_items.Count / 4)) _indexes.RemoveAt(i);
        }
        if (_replaced?.Count > FewItems || _indexes.Count == 0) _replaced = null;
    }

    /// <summary>Most indexes of a map. The one that was unused for longest goes.</summary>
    public const int IndexesMax = 8;

    private const int FewItems = 256;
}
