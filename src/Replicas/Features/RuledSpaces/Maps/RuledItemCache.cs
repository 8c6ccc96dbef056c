using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Hhs.Model.Dag;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Collections;

/// <summary>The indexes of one map of a ruled space, and the JSON texts that they are built from.</summary>
/// <remarks>
/// Only indexed queries use it, and it shares the texts with the space. It moves between versions by the keys that differ, so a
/// rollback costs as much as a write. It lives as long as the space is in memory, and only the code that owns the space uses it.
/// </remarks>
internal sealed class RuledItemCache : IItemTexts
{
    private static readonly ConditionalWeakTable<RuledSpace, Dictionary<string, RuledItemCache>> Caches = [];

    private readonly Dictionary<string, CachedItem> _items = new(StringComparer.Ordinal);   // Every key that the cache has seen.
    private readonly MapIndexes _indexes;
    private Settlement? _at;   // It holds its state, which the space may have dropped by the next query.

    private RuledItemCache() => _indexes = new(this, _items);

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

    // A move reads each changed item at once, so none is ever unread.
    void IItemTexts.ReadAll()
    {
    }

    byte[] IItemTexts.TextOf(string key) => _items[key].Text!;

    private void MoveTo(RuledSpace space, string map, DagVersion at)
    {
        if (_at is null) Fill(space.MapAt(map, at) ?? ItemMap.Empty);
        else if (at.Tips.SequenceEqual(_at.Version.Tips)) return;
        else Update(space, map, _at, at);
        _at = space.Space.Settle(at);
    }

    private void Fill(ItemMap items)
    {
        _items.EnsureCapacity(items.Count);
        foreach (var item in items.ToSorted()) _items.Add(item.Key, new(item.Key) { Text = item.Text });
    }

    private void Update(RuledSpace space, string map, Settlement from, DagVersion to)
    {
        _indexes.BeginMove(from.Version);
        var now = space.MapAt(map, to) ?? ItemMap.Empty;
        foreach (string key in space.ChangedKeys(map, from, space.Space.Settle(to)))
        {
            var cached = CollectionsMarshal.GetValueRefOrAddDefault(_items, key, out _) ??= new(key);
            if (_indexes.Count > 0) _indexes.Outdate(key, cached.Text);
            cached.Text = now.Find(key)?.Text ?? [];
        }
    }
}
