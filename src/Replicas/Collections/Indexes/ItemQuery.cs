using Hhs.Model;

namespace Hhs.Actors.Collections;

/// <summary>A query over the items of a map. It is data, since the map can be at another node.</summary>
/// <param name="Where">Conditions, all of which must hold.</param>
/// <param name="OrderBy">The order. Items that it cannot tell apart are ordered by their keys.</param>
/// <param name="Skip">Number of items to leave out.</param>
/// <param name="Take">Most items in the answer.</param>
internal sealed record ItemQuery(ItemCondition[] Where, ItemOrder[] OrderBy, int Skip = 0, int Take = int.MaxValue)
{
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

/// <summary>A property by which a query or an index is ordered.</summary>
internal sealed record ItemOrder(ItemField Field, bool IsDescending = false);
