namespace Hhs.Login;

/// <summary>A saved write that a restored server has lost, for the report of its recovery.</summary>
/// <param name="Entry">The write's entry.</param>
/// <param name="Key">The key of the item, or the id of the transaction. It is empty for a log or text.</param>
/// <param name="Json">The written values, or an empty text for a removal. A long text continues in further instances with the same entry and key.</param>
internal sealed record ListedWrite(ContentHash Entry, string Key, string Json)
{
    /// <summary>Splits writes into groups that each fit a message, even if every character takes three bytes.</summary>
    public static IEnumerable<List<ListedWrite>> InGroups(IEnumerable<ListedWrite> writes)
    {
        var (group, units) = (new List<ListedWrite>(), 0);
        foreach (var part in writes.SelectMany(write => write.Split()))
        {
            int size = OverheadUnits + part.Key.Length + part.Json.Length;
            if (group.Count > 0 && units + size > GroupUnitsMax)
            {
                yield return group;
                (group, units) = ([], 0);
            }
            group.Add(part);
            units += size;
        }
        if (group.Count > 0) yield return group;
    }

    private IEnumerable<ListedWrite> Split()
    {
        int start = 0;
        do
        {
            int end = Math.Min(start + PartUnitsMax, Json.Length);
            if (end < Json.Length && char.IsHighSurrogate(Json[end - 1])) end--;
            yield return this with { Json = Json[start..end] };
            start = end;
        }
        while (start < Json.Length);
    }

    private const int GroupUnitsMax = 16_000, PartUnitsMax = 15_000, OverheadUnits = 20;
}
