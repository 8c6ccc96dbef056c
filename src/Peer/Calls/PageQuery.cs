using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Json;

namespace Hhs.Peer.Calls;

/// <summary>Parses a page's query, such as <c>{ where: { owner: 'ann', due: { $lt: '2027' } }, orderBy: { due: 'desc' }, skip: 20, take: 20 }</c>.</summary>
/// <remarks>Any unknown part throws an <see cref="HhsException"/>, because a mistyped query would otherwise find the wrong items.</remarks>
internal sealed class PageQuery(Call call)
{
    private readonly string? _versionIn = new PageItems(call).VersionIn;

    /// <summary>Parses the call's <c>query</c> argument. A live query has stricter limits.</summary>
    public ItemQuery Read(bool isLive = false)
    {
        var given = call.Map("query");
        foreach (var (name, _) in given.Entries)
        {
            if (name is "where" or "orderBy" or "after" or "skip" or "take") continue;
            throw Call.Wrong(Reject.Excerpt(name), "is not part of a query, which has where, orderBy, after, skip and take. Conditions go into where");
        }
        var parts = new Call(call.Peer, given);
        var query = new ItemQuery(
            parts.Has("where") ? Conditions(parts.Map("where")) : [],
            parts.Has("orderBy") ? Orders(parts.Value("orderBy")) : [],
            Count(parts, "skip", 0),
            Count(parts, "take", int.MaxValue));
        if (parts.Has("after")) query = new NextItems(query, PlaceOf(parts.Value("after"), query));
        if (isLive && query.Take > ItemQuery.LiveItemsMax)
            throw Call.Wrong("take", $"is to be at most {ItemQuery.LiveItemsMax} in a query that is watched. For all items there is watch() without a query");
        return query.WhyNot(isLive) is { } why ? throw new HhsException(why) : query;
    }

    private static IndexRow PlaceOf(Literal last, ItemQuery query) => last is Literal.Array { Items: [Literal.String key, var item] }
        ? query.RowOf(key.Value, (i, sort) => query.OrderBy[i].Field.TryAdd(JsonText.Write(item), sort))
        : throw Call.Wrong("after", "is to be the key and the item that came last, such as [...page].at(-1)");

    private ItemCondition[] Conditions(Literal.Map where)
    {
        var conditions = new List<ItemCondition>();
        foreach (var (name, wanted) in where.Entries)
        {
            string place = $"where.{Reject.Excerpt(name)}";
            if (name is "$and" or "$nor" or "$not" or "$or") throw Call.Wrong(place, $"is not known: all conditions have to hold. {UseIn}");
            var field = Field(place, name);
            if (wanted is not Literal.Map comparisons || wanted.Equals(ItemJson.Null))
                conditions.Add(ItemCondition.Of(field, ItemTest.Equal, Scalar(place, wanted)));
            else if (comparisons.Count == 0) throw Call.Wrong(place, $"is an empty object: give it a value, or some of {Comparisons}");
            else foreach (var (test, value) in comparisons.Entries) conditions.Add(Comparison($"{place}.{Reject.Excerpt(test)}", field, test, value));
        }
        return [.. conditions];
    }

    private static ItemCondition Comparison(string place, ItemField field, string test, Literal value) => test switch
    {
        "$ne" => ItemCondition.Of(field, ItemTest.NotEqual, Scalar(place, value)),
        "$gt" => ItemCondition.Of(field, ItemTest.Greater, Bound(place, value)),
        "$gte" => ItemCondition.Of(field, ItemTest.AtLeast, Bound(place, value)),
        "$lt" => ItemCondition.Of(field, ItemTest.Less, Bound(place, value)),
        "$lte" => ItemCondition.Of(field, ItemTest.AtMost, Bound(place, value)),
        "$in" => ItemCondition.Of(field, ItemTest.In, Scalars(place, value)),
        "$startsWith" => ItemCondition.Of(field, ItemTest.StartsWith, value as Literal.String ?? throw Call.Wrong(place, "is to be a text")),
        _ => throw Call.Wrong(place, $"is not a comparison: use one of {Comparisons}. A nested property is written as 'address.city'"),
    };

    private static Literal Scalar(string place, Literal value) =>
        IsScalar(value) ? value : throw Call.Wrong(place, $"is to be a text, a number, a boolean or null. {UseIn}");

    private static Literal[] Scalars(string place, Literal values) => values is Literal.Array list && list.Items.ToArray() is var all && all.All(IsScalar)
        ? all
        : throw Call.Wrong(place, "is to be an array of texts, numbers, booleans or nulls");

    private static bool IsScalar(Literal value) => value is not (Literal.Array or Literal.Map) || value.Equals(ItemJson.Null);

    private static Literal Bound(string place, Literal value) =>
        value is Literal.Array or Literal.Map ? throw Call.Wrong(place, "is to be a text, a number or a boolean") : value;

    private ItemOrder[] Orders(Literal orderBy) => orderBy is Literal.Array several ? [.. several.Items.ToArray().Select(Order)] : [Order(orderBy)];

    private ItemOrder Order(Literal order) => order switch
    {
        Literal.String name => new(Field("orderBy", name.Value)),
        Literal.Map { Entries: [(var name, Literal.String { Value: "asc" or "desc" } way)] } => new(Field("orderBy", name), way.Value == "desc"),
        _ => throw Call.Wrong("orderBy", "is to be the name of a property, or such as { due: 'desc' } with 'asc' or 'desc', or an array of these"),
    };

    private ItemField Field(string place, string name)
    {
        string[] path = name.Split('.');
        if (Array.IndexOf(path, "") >= 0) throw Call.Wrong(place, "is to name a property, such as 'due' or 'address.city'");
        return path[0] == _versionIn ? throw Call.Wrong(place, "names the version, which is not stored") : new(path);
    }

    private static int Count(Call parts, string name, int otherwise) =>
        parts.Number(name, otherwise) is >= 0 and var count ? count : throw Call.Wrong(name, "is to be 0 or more");

    private const string UseIn = "For one of several values there is $in";
    private const string Comparisons = "$ne, $gt, $gte, $lt, $lte, $in and $startsWith";
}
