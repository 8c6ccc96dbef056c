using Hhs.Model;

namespace Hhs.Actors.Collections;

/// <summary>A query over the items of a map. It is data, since the map can be at another node.</summary>
/// <param name="Where">Conditions, all of which must hold.</param>
/// <param name="OrderBy">The order. Items that it cannot tell apart are ordered by their keys.</param>
/// <param name="Skip">Number of items to leave out.</param>
/// <param name="Take">Most items in the answer.</param>
internal record ItemQuery(ItemCondition[] Where, ItemOrder[] OrderBy, int Skip = 0, int Take = int.MaxValue)
{
    /// <summary>The place in the order after which the answer begins, see <see cref="RowOf"/>; null to begin with the first item.</summary>
    public virtual IndexRow? After => null;

    /// <summary>The place of an item in the order, given how to add its value for each part of <see cref="OrderBy"/>.</summary>
    public IndexRow RowOf(string key, Action<int, SortKey> add)
    {
        var sort = new SortKey();
        for (int i = 0; i < OrderBy.Length; i++)
        {
            int start = sort.Length;
            add(i, sort);
            if (OrderBy[i].IsDescending) sort.Invert(start);
        }
        return new(sort.Bytes.ToArray(), key, []);
    }

    /// <summary>Whether a place in the order comes after <see cref="After"/>.</summary>
    public bool Follows(IndexRow row) => After is null || IndexRow.Compare(row, After) > 0;

    /// <summary>The reason to refuse it; null if there is none.</summary>
    /// <param name="isLive">Whether it is to be asked again after each change.</param>
    public Reject? WhyNot(bool isLive = false)
    {
        if (Skip < 0 || Take < 0) return new(RejectCode.InvalidOperation, "a query cannot skip or take fewer than 0 items");
        if (Where.Length + OrderBy.Length > TermsMax) return TooManyTerms;
        foreach (var condition in Where)
            if (condition.Values.Length > ValuesMax) return new(RejectCode.OverLimit, $"a condition lists at most {ValuesMax} values");
        return isLive && Take > LiveItemsMax ? TooManyLive : null;
    }

    public static Reject TooManyTerms => new(RejectCode.OverLimit, $"a query has at most {TermsMax} conditions and orders");

    public static Reject TooManyLive => new(RejectCode.OverLimit, $"a live query must take at most {LiveItemsMax} items. For all items listen to the changes");

    public const int TermsMax = 64;
    public const int ValuesMax = 10_000;
    public const int LiveItemsMax = 1_000;
}

/// <summary>A query that continues after an item. It is a type of its own, so that other queries keep their bytes in a cluster of two releases.</summary>
internal sealed record NextItems(ItemQuery Query, IndexRow Last) : ItemQuery(Query.Where, Query.OrderBy, Query.Skip, Query.Take)
{
    public override IndexRow? After => Last;
}

/// <summary>A property by which a query or an index is ordered.</summary>
internal sealed record ItemOrder(ItemField Field, bool IsDescending = false);
