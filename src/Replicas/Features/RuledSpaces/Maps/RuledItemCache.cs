using System.Runtime.CompilerServices;
using Hhs.Model.Dag;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Collections;

/// <summary>The indexes of one map of a ruled space.</summary>
/// <remarks>
/// Only indexed queries use it, and it shares the items' texts with the space. It moves between versions by the keys that differ, so a
/// rollback costs as much as a write. It lives as long as the space is in memory, and only the code that owns the space uses it.
/// </remarks>
internal sealed class RuledItemCache : IItemTexts
{
    private static readonly ConditionalWeakTable<RuledSpace, Dictionary<string, RuledItemCache>> Caches = [];

    private readonly MapIndexes _indexes;
    private ItemMap _items = ItemMap.Empty;
    private Settlement? _at;   // It holds its state, which the space may have dropped by the next query.

    private RuledItemCache() => _indexes = new(this);

    /// <summary>Returns the indexes of a map at a version. They are valid until the next call with another version.</summary>
    public static MapIndexes IndexesAt(RuledSpace space, string map, DagVersion at)
    {
        var caches = Caches.GetValue(space, static _ => new(StringComparer.Ordinal));
        // The cache is put back afterwards, so that one whose move has failed halfway is never used again.
        if (!caches.Remove(map, out var cache)) cache = new();
        cache.MoveTo(space, map, at);
        // The names of empty maps are not kept, because a caller can make up any number of them.
        if (cache._items.Count > 0) caches.Add(map, cache);
        return cache._indexes;
    }

    /// <summary>Returns true if a query has built an index of the map.</summary>
    public static bool HasIndexes(RuledSpace space, string map) =>
        Caches.TryGetValue(space, out var caches) && caches.GetValueOrDefault(map)?._indexes.Count > 0;

    int IItemTexts.KeyCount => _items.Count;

    Queue<(string Key, byte[] Text)> IItemTexts.AllTexts()
    {
        Queue<(string, byte[])> texts = new(_items.Count);
        foreach (var item in _items.ToSorted()) texts.Enqueue((item.Key, item.Text));
        return texts;
    }

    public byte[] TextOf(string key) => _items.Find(key)?.Text ?? [];

    private void MoveTo(RuledSpace space, string map, DagVersion at)
    {
        if (_at is not null && at.Tips.SequenceEqual(_at.Version.Tips)) return;
        var settled = space.Space.Settle(at);
        if (_at is not null)
        {
            _indexes.BeginMove(_at.Version);
            foreach (string key in space.ChangedKeys(map, _at, settled)) _indexes.Outdate(key, TextOf(key));
        }
        (_at, _items) = (settled, space.MapAt(map, at) ?? ItemMap.Empty);
    }
}
