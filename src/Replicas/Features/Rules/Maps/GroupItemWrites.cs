using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>Turns the commands of an ordinary map into the operations of a group.</summary>
/// <remarks>
/// A new item becomes a <c>put</c>. A change becomes an <c>update</c> of the properties that differ, so that concurrent changes of others stay.
/// A change of a counter becomes an <c>increment</c>. A null property and a missing one are the same.
/// </remarks>
internal static class GroupItemWrites
{
    /// <summary>Returns the operations of a command, or null and the reason why nothing is written.</summary>
    public static IReadOnlyList<Literal.Map>? OperationsOf(IObjectCommand command, ItemMap items, out Reject why)
    {
        var operations = new List<Literal.Map>();
        var refusal = command switch
        {
            AdditionMessages.Add(var key, var amounts) => Increment(key, amounts, items, operations),
            GroupMapMessages.Update(var item) => items[item.Key] is null ? AdditionMessages.NoSuchItem : Write(item, items, operations),
            MapMessages.Change(var seen, var written) => IsUnchanged(seen, written, items) ? Write(written, items, operations) : MapMessages.ChangedMeanwhile,
            MapMessages.Put { Items: [var item] } => Write(item, items, operations),
            MapMessages.Remove(var key) => Remove(key, items, operations),
            MapMessages.RemoveIfThere(var key) => Remove(key, items, operations),
            _ => GroupMapMessages.Unsupported(command),
        };
        if (operations.Count == 0) refusal ??= MapMessages.NothingToDo;
        why = refusal ?? default;
        return refusal is null ? operations : null;
    }

    /// <summary>Returns the counters of a command's item. See <see cref="TransactionDraft.Add"/>.</summary>
    public static Literal.Map CountersOf(IObjectCommand command) => command switch
    {
        MapMessages.Change change => change.Written.StartValues(),
        MapMessages.Put { Items: [var item] } => item.StartValues(),
        _ => Literal.Map.Empty,
    };

    /// <summary>Answers <see cref="MapMessages.New"/>: returns the wanted items that are new or differ, ready to be written.</summary>
    public static StoredItem[] Changed(MapMessages.New wanted, ItemMap items)
    {
        var changed = new List<StoredItem>();
        foreach (var item in wanted.Items)
        {
            // An item that is no object is passed on as it is, so that its write is refused.
            var old = IsObject(item) ? items[item.Key] : null;
            var written = old is not null && wanted.AreWhole ? item.WithoutOthers(old.Entries.ToArray().Select(property => property.Key)) : item;
            if (old is null || Differences(old, written).Count > 0) changed.Add(written);
        }
        return [.. changed];
    }

    /// <summary>Returns true if an item is a JSON object, as all items of a group must be.</summary>
    public static bool IsObject(StoredItem item) => item.Itself is Literal.Boolean { Value: true } && !item.Properties.Equals(ItemJson.Null);

    /// <summary>The refusal of an item that is a plain value, a list or null.</summary>
    public static readonly Reject NoObject = new(RejectCode.InvalidOperation, "an item of a map with rules must be an object with properties");

    private static Reject? Write(StoredItem item, ItemMap items, List<Literal.Map> operations)
    {
        if (!IsObject(item)) return NoObject;
        if (items[item.Key] is not { } old) operations.Add(GroupPayloads.Put(item.Key, Differences(Literal.Map.Empty, item)));
        else if (Differences(old, item) is { Count: > 0 } changed) operations.Add(GroupPayloads.Update(item.Key, changed));
        if (item.Additions.All(addition => addition.Amount == 0)) return null;
        return Increment(item.Key, [.. item.Additions.Select(addition => (addition.Property, addition.Amount))], items, operations);
    }

    private static Reject? Increment(string key, IReadOnlyList<(string Property, decimal Amount)> amounts, ItemMap items, List<Literal.Map> operations)
    {
        if (items[key] is null) return AdditionMessages.NoSuchItem;
        if (amounts.Any(each => StoredAmountOf(each.Amount) is null)) return NoAmount;
        KeyValuePair<string, Literal>[] added =
            [.. amounts.Where(each => each.Amount != 0).Select(each => KeyValuePair.Create(each.Property, (Literal)StoredAmountOf(each.Amount)!.Value))];
        if (added.Length > 0) operations.Add(GroupPayloads.Increment(key, Literal.Map.FromPairs(added)));
        return null;
    }

    private static double? StoredAmountOf(decimal amount) =>
        decimal.IsInteger(amount) && ItemNumber.Fits(amount) ? (double)amount : RuleDecimals.StoredOf(amount);

    private static Reject? Remove(string key, ItemMap items, List<Literal.Map> operations)
    {
        if (items[key] is not null) operations.Add(GroupPayloads.Delete(key));
        return null;
    }

    // Counters are not compared, because an increment does not depend on the value that the caller has seen.
    private static bool IsUnchanged(StoredItem seen, StoredItem written, ItemMap items)
    {
        var before = seen.Properties;
        if (items[seen.Key] is not { } now) return false;
        // A counter that was just started still has the value that the caller has seen.
        foreach (var (name, start) in written.StartValues().Entries)
        {
            if (!before.Has(name) && start.Equals(now[name])) now = now.Without(name);
        }
        // A caller that has seen the item's version may depend on all properties.
        if (seen.Version is not null) return before.Equals(now);
        return written.Properties.Entries.ToArray().All(property => Equals(before[property.Key], now[property.Key]));
    }

    private static Literal.Map Differences(Literal.Map old, StoredItem written) => TransactionDraft.Differences(old, written.Properties);

    private static readonly Reject NoAmount =
        new(RejectCode.InvalidOperation, $"a map with rules adds only whole numbers of at most 15 digits, and decimals with {RuleDecimals.LimitsText}");
}
