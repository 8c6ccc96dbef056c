namespace Hhs.Replicas;

/// <summary>A query over the items of a map. It is plain data, because the map can live on another node.</summary>
/// <param name="Where">The conditions, all of which must hold.</param>
/// <param name="OrderBy">The sort keys. Ties are ordered by item key.</param>
/// <param name="Skip">The number of items to skip.</param>
/// <param name="Take">The maximum number of items in the result.</param>
internal record ItemQuery(ItemCondition[] Where, ItemOrder[] OrderBy, int Skip = 0, int Take = int.MaxValue)
{
    /// <summary>The sort position after which the result starts (see <see cref="RowOf"/>), or null to start with the first item.</summary>
    public virtual IndexRow? After => null;

    /// <summary>
    /// Builds a row that represents an item's place in the sort order.
    /// <paramref name="add"/> is called with each index into <see cref="OrderBy"/>. It must append the item's value for that sort property.
    /// </summary>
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

    /// <summary>Returns true if a sort position comes after <see cref="After"/>, or if that is null.</summary>
    public bool Follows(IndexRow row) => After is null || IndexRow.Compare(row, After) > 0;

    /// <summary>Returns the reason to refuse the query, or null if it is valid.</summary>
    /// <param name="isLive">True if the query will run again after each change.</param>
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

/// <summary>A query for the items that follow a given item.</summary>
internal sealed record NextItems(ItemQuery Query, IndexRow Last) : ItemQuery(Query.Where, Query.OrderBy, Query.Skip, Query.Take)
{
    public override IndexRow? After => Last;
}

/// <summary>A property by which a query or an index is sorted, with the direction.</summary>
internal sealed record ItemOrder(ItemField Field, bool IsDescending = false);
