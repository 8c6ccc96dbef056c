using Hhs.Model.Settling;

namespace Hhs.Model;

/// <summary>The field <c>was</c> of an operation, which keeps it from overwriting a value that its author has not seen.</summary>
/// <remarks>Source: docs/protocol/groups.md#conflicts.</remarks>
internal static class ItemConflicts
{
    public const string Reason = "Somebody else has changed this item meanwhile.";

    public static bool IsConflict(SettledReason? reason) => reason is SettledReason.RuleFails { Reason: Reason };

    /// <summary>Returns the reason why the <c>was</c> of an otherwise well-formed operation is malformed, or null.</summary>
    public static Reject? Check(Literal.Map operation)
    {
        if (operation["was"] is not Literal.Map was) return null;
        bool fits = IsPut(operation) ? was.Count == 0 : NamesOf(was).All(ValueOf(operation).Has);
        return fits ? null : new(RejectCode.InvalidOperation, "'was' is empty in a put, and has only properties that an update sets");
    }

    /// <summary>Returns the refusal of an operation that would overwrite another value of these items, or null.</summary>
    public static SettledReason? Judge(string map, Literal.Map operation, ItemMap items)
    {
        string key = GroupPayloads.KeyOf(operation);
        return operation.Has("was") && Find(operation, items[key]).Any() ? new SettledReason.RuleFails(map, key, Reason) : null;
    }

    /// <summary>Returns the properties of an item that have neither the value that an operation expects, nor the one that it writes.</summary>
    public static IEnumerable<string> Find(Literal.Map operation, Literal.Map? item)
    {
        if (item is null || operation["was"] is not Literal.Map was) return [];
        var written = ValueOf(operation);
        var unexpected = IsPut(operation) ? NamesOf(item).Union(NamesOf(written)) : NamesOf(was).Where(name => !AreSame(item[name], was[name]));
        return unexpected.Where(name => !AreSame(item[name], written[name]));
    }

    /// <summary>Returns true if the <c>was</c> of an operation has a value that an item lacks.</summary>
    public static bool QuotesOtherValue(Literal.Map operation, Literal.Map? item) =>
        operation["was"] is Literal.Map was && NamesOf(was).Any(name => !AreSame(null, was[name]) && !AreSame(item?[name], was[name]));

    /// <summary>Returns an operation whose <c>was</c> expects its own new value wherever an item has that already.</summary>
    public static Literal.Map ExpectingWrittenValues(Literal.Map operation, Literal.Map? item)
    {
        if (operation["was"] is not Literal.Map was) return operation;
        var present = NamesOf(was).Where(name => AreSame(item?[name], ValueOf(operation)[name]));
        return operation.With("was", present.Aggregate(was, (all, name) => all.With(name, item?[name] ?? ItemMap.Null)));
    }

    /// <summary>Returns an operation whose <c>was</c> names the same properties, but quotes no value.</summary>
    public static Literal.Map WithoutQuotes(Literal.Map operation) => operation["was"] is Literal.Map was
        ? operation.With("was", Literal.Map.FromPairs([.. NamesOf(was).Select(name => KeyValuePair.Create(name, ItemMap.Null))]))
        : operation;

    private static bool IsPut(Literal.Map operation) => operation.Text("action") == "put";

    private static Literal.Map ValueOf(Literal.Map operation) => (Literal.Map)operation["value"]!;

    private static IEnumerable<string> NamesOf(Literal.Map properties) => properties.Entries.ToArray().Select(property => property.Key);

    private static bool AreSame(Literal? stored, Literal? named) =>
        named is null || named.Equals(ItemMap.Null) || named.Equals(ItemLayout.Absent) ? stored is null : named.Equals(stored);
}
