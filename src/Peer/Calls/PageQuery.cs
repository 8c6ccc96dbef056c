using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>Parses a page's query, such as <c>{ where: { owner: 'ann', due: { $lt: '2027' } }, orderBy: { due: 'desc' }, skip: 20, take: 20 }</c>.</summary>
/// <remarks>
/// Any unknown part throws an <see cref="HhsException"/>, because a mistyped query would otherwise find the wrong items.
/// Create it on the event loop, where it reads the server's schema.
/// </remarks>
internal sealed class PageQuery(CallArguments call)
{
    private readonly string? _versionProperty = new PageItems(call).VersionProperty;
    private readonly PageSchema _schema = new(call);

    /// <summary>
    /// Parses the call's <c>query</c> argument. Stricter limits apply if <paramref name="isLive"/> is true, which means that the results
    /// are kept up to date as the data changes.
    /// </summary>
    public ItemQuery Parse(bool isLive = false)
    {
        var queryJson = call.Map("query");
        foreach (var (name, _) in queryJson.Entries)
        {
            if (name is "where" or "orderBy" or "after" or "skip" or "take") continue;
            throw CallArguments.InvalidArgument(Reject.Excerpt(name),
                "is not part of a query, which has where, orderBy, after, skip and take. Conditions go into where");
        }
        var parts = new CallArguments(call.Peer, queryJson);
        var conditions = parts.Has("where") ? ParseConditions(parts.Map("where")) : [];
        var orders = parts.Has("orderBy") ? Array.ConvertAll(ParseOrders(parts.Value("orderBy")), order => Align(order, conditions)) : [];
        var query = new ItemQuery(conditions, orders, ParseCount(parts, "skip", 0), ParseCount(parts, "take", int.MaxValue));
        if (parts.Has("after")) query = new NextItems(query, ParseAfter(parts.Value("after"), query));
        if (isLive && query.Take > ItemQuery.LiveItemsMax)
            throw CallArguments.InvalidArgument("take",
                $"is to be at most {ItemQuery.LiveItemsMax} in a query that is watched. For all items there is watch() without a query");
        return query.WhyNot(isLive) is { } error ? throw new HhsException(error) : query;
    }

    // A range of texts is sorted as texts, so that one index serves both the condition and the order.
    private static ItemOrder Align(ItemOrder order, ItemCondition[] conditions) =>
        order.Field is UntypedField { AsStored: var stored } && Array.Exists(conditions, condition => condition.IsRange && condition.Field.Id == stored.Id)
            ? order with { Field = stored }
            : order;

    private static IndexRow ParseAfter(Literal last, ItemQuery query) => last is Literal.Array { Items: [Literal.String key, var item] }
        ? query.RowOf(key.Value, (i, sort) => query.OrderBy[i].Field.TryAdd(JsonText.Write(item), sort))
        : throw CallArguments.InvalidArgument("after", "is to be the key and the item that came last, such as [...page].at(-1)");

    private ItemCondition[] ParseConditions(Literal.Map where)
    {
        var conditions = new List<ItemCondition>();
        foreach (var (name, expected) in where.Entries)
        {
            string argument = $"where.{Reject.Excerpt(name)}";
            if (name is "$and" or "$nor" or "$not" or "$or")
                throw CallArguments.InvalidArgument(argument, $"is not known: all conditions have to hold. {UseInHint}");
            var field = ParseField(argument, name);
            if (expected is not Literal.Map comparisons || expected.Equals(ItemJson.Null))
                conditions.Add(ConditionOf(field, ItemTest.Equal, ParseScalar(argument, expected)));
            else if (comparisons.Count == 0) throw CallArguments.InvalidArgument(argument, $"is an empty object: give it a value, or some of {Comparisons}");
            else foreach (var (test, value) in comparisons.Entries) conditions.Add(ParseComparison($"{argument}.{Reject.Excerpt(test)}", field, test, value));
        }
        return [.. conditions];
    }

    private static ItemCondition ParseComparison(string argument, ItemField field, string test, Literal value) => test switch
    {
        "$ne" => ConditionOf(field, ItemTest.NotEqual, ParseScalar(argument, value)),
        "$gt" => ConditionOf(field, ItemTest.Greater, ParseBound(argument, value)),
        "$gte" => ConditionOf(field, ItemTest.AtLeast, ParseBound(argument, value)),
        "$lt" => ConditionOf(field, ItemTest.Less, ParseBound(argument, value)),
        "$lte" => ConditionOf(field, ItemTest.AtMost, ParseBound(argument, value)),
        "$in" => ConditionOf(field, ItemTest.In, ParseScalars(argument, value)),
        "$startsWith" => ConditionOf(field, ItemTest.StartsWith, ParseText(argument, value)),
        "$contains" => ConditionOf(field, ItemTest.ContainsIgnoringCase, ParseText(argument, value)),
        _ => throw CallArguments.InvalidArgument(argument, $"is not a comparison: use one of {Comparisons}. A nested property is written as 'address.city'"),
    };

    private static ItemCondition ConditionOf(ItemField field, ItemTest test, params Literal[] operands)
    {
        if (field is not PageField known) return ((UntypedField)field).ConditionOf(test, operands);
        bool comparesStoredJson = test switch
        {
            ItemTest.Equal or ItemTest.NotEqual or ItemTest.In => false,
            ItemTest.StartsWith or ItemTest.ContainsIgnoringCase => true,
            // A bound can be a mere prefix, such as '2027' for a date.
            _ => known.Kind?.Accepts(operands[0]) == false,
        };
        if (comparesStoredJson) known = known.As(null);
        return new(known, test, Array.ConvertAll(operands, known.KeyOf));
    }

    private static Literal.String ParseText(string argument, Literal value) =>
        value as Literal.String ?? throw CallArguments.InvalidArgument(argument, "is to be a text");

    private static Literal ParseScalar(string argument, Literal value) =>
        IsScalar(value) ? value : throw CallArguments.InvalidArgument(argument, $"is to be a text, a number, a boolean or null. {UseInHint}");

    private static Literal[] ParseScalars(string argument, Literal values) =>
        values is Literal.Array list && list.Items.ToArray() is var all && all.All(IsScalar)
        ? all
        : throw CallArguments.InvalidArgument(argument, "is to be an array of texts, numbers, booleans or nulls");

    private static bool IsScalar(Literal value) => value is not (Literal.Array or Literal.Map) || value.Equals(ItemJson.Null);

    private static Literal ParseBound(string argument, Literal value) =>
        value is Literal.Array or Literal.Map ? throw CallArguments.InvalidArgument(argument, "is to be a text, a number or a boolean") : value;

    private ItemOrder[] ParseOrders(Literal orderBy) =>
        orderBy is Literal.Array several ? [.. several.Items.ToArray().Select(ParseOrder)] : [ParseOrder(orderBy)];

    private ItemOrder ParseOrder(Literal order) => order switch
    {
        Literal.String name => new(ParseField("orderBy", name.Value)),
        Literal.Map { Entries: [(var name, Literal.String { Value: "asc" or "desc" } direction)] } =>
            new(ParseField("orderBy", name), direction.Value == "desc"),
        _ => throw CallArguments.InvalidArgument("orderBy",
            "is to be the name of a property, or such as { due: 'desc' } with 'asc' or 'desc', or an array of these"),
    };

    private ItemField ParseField(string argument, string name)
    {
        string[] path = name.Split('.');
        if (Array.IndexOf(path, "") >= 0) throw CallArguments.InvalidArgument(argument, "is to name a property, such as 'due' or 'address.city'");
        if (path[0] == _versionProperty) throw CallArguments.InvalidArgument(argument, "names the version, which is not stored");
        return _schema.FieldOf(path);
    }

    private static int ParseCount(CallArguments parts, string name, int defaultValue) =>
        parts.Number(name, defaultValue) is >= 0 and var count ? count : throw CallArguments.InvalidArgument(name, "is to be 0 or more");

    private const string UseInHint = "For one of several values there is $in";
    private const string Comparisons = "$ne, $gt, $gte, $lt, $lte, $in, $startsWith and $contains";
}
