using System.Collections.Immutable;
using System.Linq.Expressions;

namespace Hhs.Replicas;

/// <summary>The parts of a query, in the order in which they apply.</summary>
internal sealed record QueryTerms<T>(ImmutableArray<Expression<Func<T, bool>>> Where, ImmutableArray<QueryOrder> OrderBy, int Skip, int Take) where T : notnull
{
    public static QueryTerms<T> None { get; } = new([], [], 0, int.MaxValue);

    /// <summary>True if only the number of items is needed.</summary>
    public bool IsCounted { get; init; }

    /// <summary>The item after which the result starts, or null to start with the first item.</summary>
    public QueryMatch<T>? After { get; init; }

    /// <summary>The order in which the input items arrive, if they are the result of another query.</summary>
    public ImmutableArray<QueryOrder> InputOrder { get; init; } = [];

    /// <summary>True if the query has a Skip or a Take.</summary>
    public bool IsPaged => Skip > 0 || Take < int.MaxValue;

    /// <summary>Sorts and pages items that meet the conditions. The sort is stable.</summary>
    public List<QueryMatch<T>> SortAndPage(IEnumerable<QueryMatch<T>> matches)
    {
        if (After is { } last) matches = matches.Where(Following(last));
        IOrderedEnumerable<QueryMatch<T>>? sorted = null;
        foreach (var order in OrderBy)
            sorted = (sorted ?? matches.OrderBy(_ => 0)).CreateOrderedEnumerable(ValueBy(order), order.Comparer, order.IsDescending);
        return [.. (sorted ?? matches).Skip(Skip).Take(Take)];
    }

    private Func<QueryMatch<T>, bool> Following(QueryMatch<T> last)
    {
        var orders = OrderBy.Concat(InputOrder).Select(order => (order.Comparer, Sign: order.IsDescending ? -1 : 1, ValueOf: ValueBy(order))).ToList();
        return match => orders.Select(order => order.Sign * Math.Sign(order.Comparer.Compare(order.ValueOf(match), order.ValueOf(last))))
            .FirstOrDefault(sign => sign != 0, string.CompareOrdinal(match.Key, last.Key)) > 0;
    }

    private static Func<QueryMatch<T>, object?> ValueBy(QueryOrder order)
    {
        var valueOf = QueryExpressions.Compile<Func<T, object?>>(Expression.Convert(order.Value.Body, typeof(object)), order.Value.Parameters[0]);
        return match => valueOf(match.Item);
    }
}

/// <summary>A sort key of a query.</summary>
internal sealed record QueryOrder(LambdaExpression Value, IComparer<object?> Comparer, bool IsDescending)
{
    public static QueryOrder By<TValue>(LambdaExpression value, bool isDescending) => new(value, ValueComparer<TValue>.Instance, isDescending);

    // Compares strings ordinally, so that all devices get the same order.
    private sealed class ValueComparer<TValue> : IComparer<object?>
    {
        public static readonly ValueComparer<TValue> Instance = new();

        public int Compare(object? x, object? y) =>
            x is string a && y is string b ? string.CompareOrdinal(a, b) : Comparer<TValue>.Default.Compare((TValue)x!, (TValue)y!);
    }
}

/// <summary>An item in the result of a query.</summary>
/// <param name="Key">The item's key.</param>
/// <param name="Item">The deserialized item.</param>
/// <param name="Stored">The item's stored form, or null if the map is the app's own implementation.</param>
internal sealed record QueryMatch<T>(string Key, T Item, StoredItem? Stored);
