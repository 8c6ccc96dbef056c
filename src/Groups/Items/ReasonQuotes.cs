using Hhs.Model.Settling;

namespace Hhs.Groups;

/// <summary>Takes the values of items out of a refusal's reason and out of the refused write, because those items may be erased.</summary>
internal static class ReasonQuotes
{
    public static SettledReason WithoutQuotes(this SettledReason reason) => reason switch
    {
        SettledReason.ConditionFails => ConditionFails,
        SettledReason.RuleFails rule => rule with { Error = null },
        _ => reason,
    };

    /// <summary>Returns a write whose <c>was</c> and conditions quote no value. It keeps its id, so it must not be sent.</summary>
    public static OpenedWrite WithoutQuotes(this OpenedWrite write)
    {
        if (!write.HasQuotes()) return write;
        var operations = OperationsOf(write).Select(each => each.With("payload", ItemConflicts.WithoutQuotes((Literal.Map)each["payload"]!)));
        var transaction = write.Transaction.With("ops", new Literal.Array([.. operations]));
        if (FindEquals(transaction["require"]) is { } condition) transaction = transaction.With("require", new Literal.Array(Unmet(condition)));
        return write with { Transaction = transaction, Plain = write.Plain with { Json = JsonText.Write(transaction) } };
    }

    /// <summary>Returns true if a write has values that it expects of an item, in a <c>was</c> or a condition.</summary>
    public static bool HasQuotes(this OpenedWrite write) => OperationsOf(write).Any(HasQuotes) || FindEquals(write.Transaction["require"]) is not null;

    /// <summary>Returns a reason if a transaction quotes a value that is gone.</summary>
    /// <remarks>It can still be live, because somebody else has written its new value, or because another alternative of its condition holds.</remarks>
    public static SettledReason? FindStaleQuote(this Literal.Map transaction, GroupItems before)
    {
        if (EqualsIn(transaction["require"]).Any(condition => QuotesOtherValue(condition, before))) return ConditionFails;
        Dictionary<string, ItemMap> changed = [];
        foreach (var operation in MapsOf(transaction["ops"]))
        {
            var (map, payload) = (operation.Text("member")!, (Literal.Map)operation["payload"]!);
            var (items, key) = (changed.GetValueOrDefault(map) ?? before[map] ?? ItemMap.Empty, GroupPayloads.KeyOf(payload));
            if (ItemConflicts.QuotesOtherValue(payload, items[key])) return new SettledReason.RuleFails(map, key, ItemConflicts.Reason);
            changed[map] = items.Apply(payload, out _) ?? items;
        }
        return null;
    }

    private static IEnumerable<Literal.Map> OperationsOf(OpenedWrite write) => MapsOf(write.Transaction["ops"]);

    private static IEnumerable<Literal.Map> MapsOf(Literal? list) => (list as Literal.Array)?.Items.ToArray().Cast<Literal.Map>() ?? [];

    private static bool HasQuotes(Literal.Map operation) => ((Literal.Map)operation["payload"]!)["was"] is Literal.Map { Count: > 0 };

    private static Literal.Map? FindEquals(Literal? conditions) => EqualsIn(conditions).FirstOrDefault();

    private static IEnumerable<Literal.Map> EqualsIn(Literal? conditions) => MapsOf(conditions)
        .SelectMany(each => each["equals"] is Literal.Map { Count: > 0 } ? [each] : EqualsIn(each["allOf"] ?? each["anyOf"]));

    private static bool QuotesOtherValue(Literal.Map condition, GroupItems items)
    {
        var map = items[condition.Text("member") ?? ""];
        foreach (var (field, quote) in ((Literal.Map)condition["equals"]!).Entries)
        {
            if (ItemLayout.ParseField(field) is not ({ } key, { Length: > 0 } property) || quote.Equals(ItemMap.Null)) continue;
            if (!quote.Equals(map?[key]?[property])) return true;
        }
        return false;
    }

    // Without any condition, a retry would overwrite a value that the user has not seen. So one stays, which expects an empty object.
    private static Literal.Map Unmet(Literal.Map condition) =>
        condition.With("equals", Literal.Map.Of((((Literal.Map)condition["equals"]!).Entries[0].Key, Literal.Map.Empty)));

    public static readonly SettledReason ConditionFails = EntryJudge.Refusal("A condition does not hold.");
}
