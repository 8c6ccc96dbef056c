using Hhs.Actors.Collections;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>A page's query across maps. Each map answers from its own index, and this class merges the answers.</summary>
/// <remarks>Ties are ordered by the map's name, and then by key. The argument <c>afterName</c> names the map of the query's <c>after</c>.</remarks>
internal sealed class PageFamilyQuery(CallArguments call, bool isLive)
{
    private readonly QueryMessages.Find _find = MapCalls.ParseFind(call, isLive);
    private readonly string? _afterName = call.TextOrNull("afterName");
    private readonly Dictionary<string, Match[]> _matches = new(StringComparer.Ordinal);

    /// <summary>Returns the query for one map. It skips nothing, because any map may supply all the skipped and taken items.</summary>
    public QueryMessages.Find For(string name)
    {
        var query = new ItemQuery(Query.Where, Query.OrderBy, 0, (int)Math.Min((long)Query.Skip + Query.Take, int.MaxValue));
        if (Query.After is not { } after) return _find with { Query = query };
        string key = string.CompareOrdinal(name, _afterName) switch { < 0 => AfterAllKeys, 0 => after.Key, > 0 => "" };
        return _find with { Query = new NextItems(query, new(after.Sort, key, [])) };
    }

    /// <summary>Replaces the answer of one map.</summary>
    public void Set(string name, IReadOnlyList<StoredItem> items)
    {
        if (items.Count == 0) _matches.Remove(name);
        else _matches[name] = [.. items.Select(item => new Match(PlaceOf(name, item), item))];
    }

    /// <summary>Returns the merged result, as an array of <c>{ name, key, item }</c>.</summary>
    public Literal ToJson()
    {
        var items = new PageItems(call);
        // The sort is stable, so the ties within one map stay ordered by key.
        var sorted = _matches.Values.SelectMany(matches => matches).OrderBy(match => match.Place, Comparer<IndexRow>.Create(IndexRow.Compare));
        return CallResults.List(sorted.Skip(Query.Skip).Take(Query.Take)
            .Select(match => (Literal)Literal.Map.Of(("name", match.Place.Key), ("key", match.Item.Key), ("item", items.ToJson(match.Item)))));
    }

    private ItemQuery Query => _find.Query;

    private IndexRow PlaceOf(string name, StoredItem item) => Query.RowOf(name, (i, sort) => Query.OrderBy[i].Field.TryAdd(item.ToText(), sort));

    private sealed record Match(IndexRow Place, StoredItem Item);

    private static readonly string AfterAllKeys = new(char.MaxValue, RecordPayloads.NameUnitsMax);
}
