namespace Hhs.Model;

/// <summary>The effect of a whole transaction on one item. An item that does not exist is null.</summary>
/// <param name="Map">The name of the item's map.</param>
/// <param name="Rules">The declaration of that map.</param>
/// <param name="Key">The item's key.</param>
/// <param name="Before">The item before the transaction.</param>
/// <param name="After">The item after the transaction.</param>
/// <param name="Changed">The names of the properties that differ, in ordinal order. A text also differs if only its ids do.</param>
internal sealed record GroupItemChange(string Map, MapRules Rules, string Key, Literal.Map? Before, Literal.Map? After, List<string> Changed)
{
    /// <summary>Lists the touched items that differ, in the ordinal order of maps and keys.</summary>
    public static List<GroupItemChange> Between(
        RuleBook book, Func<string, ItemMap> before, Func<string, ItemMap> after, IEnumerable<(string Map, string Key)> touched)
    {
        List<(string Map, string Key)> items = [.. touched];
        items.Sort(static (x, y) => x.Map == y.Map ? string.CompareOrdinal(x.Key, y.Key) : string.CompareOrdinal(x.Map, y.Map));

        var changes = new List<GroupItemChange>(items.Count);
        var (old, present) = (ItemMap.Empty, ItemMap.Empty);
        for (int i = 0; i < items.Count; i++)
        {
            var (map, key) = items[i];
            if (i > 0 && items[i - 1] == (map, key)) continue;
            if (i == 0 || items[i - 1].Map != map) (old, present) = (before(map), after(map));
            var (was, now) = (old[key], present[key]);
            var changed = Differences((was ?? Literal.Map.Empty).Entries, (now ?? Literal.Map.Empty).Entries);
            if (ItemRuns.ChangedFields(old, present, key) is [_, ..] renumbered)
                changed = [.. changed.Union(renumbered).Order(StringComparer.Ordinal)];
            if (changed.Count > 0 || (was is null) != (now is null)) changes.Add(new(map, book.Maps[map], key, was, now, changed));
        }
        return changes;
    }

    /// <summary>Returns the names of the properties that differ.</summary>
    /// <remarks>A property that was not written is the same instance. So only written values are compared, and the payload bounds the work.</remarks>
    public static List<string> Differences(ReadOnlySpan<KeyValuePair<string, Literal>> was, ReadOnlySpan<KeyValuePair<string, Literal>> now)
    {
        List<string> names = [];
        while (!was.IsEmpty || !now.IsEmpty)
        {
            int order = was.IsEmpty ? 1 : now.IsEmpty ? -1 : Literal.Map.CompareKeys(was[0].Key, now[0].Key);
            bool isSame = order == 0 && (ReferenceEquals(was[0].Value, now[0].Value) || was[0].Value.Equals(now[0].Value));
            if (!isSame) names.Add(order < 0 ? was[0].Key : now[0].Key);
            if (order <= 0) was = was[1..];
            if (order >= 0) now = now[1..];
        }
        return names;
    }
}
