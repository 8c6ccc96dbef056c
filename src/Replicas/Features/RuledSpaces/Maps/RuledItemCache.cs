using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types.Ruled;

namespace Hhs.Actors.Collections;

/// <summary>The indexes of one map of a ruled space, and the JSON texts that they are built from.</summary>
/// <remarks>
/// Only indexed queries use it, because the space itself holds the whole items. It moves between versions by the keys that differ, so a
/// rollback costs as much as a write. It lives as long as the space is in memory, and only the code that owns the space uses it.
/// </remarks>
internal sealed class RuledItemCache : IItemTexts
{
    private static readonly ConditionalWeakTable<RuledSpace, Dictionary<string, RuledItemCache>> Caches = [];

    private readonly Dictionary<string, CachedItem> _items = new(StringComparer.Ordinal);   // Every key that the cache has seen.
    private readonly MapIndexes _indexes;
    private DagVersion _at = DagVersion.Empty;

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
        if (at.Tips.SequenceEqual(_at.Tips)) return;
        _indexes.BeginMove(_at);
        var now = space.MapAt(map, at) ?? ItemMap.Empty;
        foreach (string key in space.ChangedKeys(map, _at, at))
        {
            var cached = CollectionsMarshal.GetValueRefOrAddDefault(_items, key, out _) ??= new(key);
            if (_indexes.Count > 0) _indexes.Outdate(key, cached.Text);
            cached.Text = now[key] is { } item ? JsonText.Write(item) : [];
        }
        _at = at;
    }
}
