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
        var stale = OperationsOn(before, transaction).Where(each => ItemConflicts.QuotesOtherValue(each.Payload, each.Item));
        return stale.Select(each => new SettledReason.RuleFails(each.Map, GroupPayloads.KeyOf(each.Payload), ItemConflicts.Reason)).FirstOrDefault();
    }

    /// <summary>Returns a transaction without the quotes of replaced values that it can count without. An erasure may be about to remove them.</summary>
    public static Literal.Map WithoutStaleQuotes(this Literal.Map transaction, GroupItems before)
    {
        if (transaction.FindStaleQuote(before) is null) return transaction;
        var conditions = MapsOf(transaction["require"]).Select(each => WithoutStaleAlternatives(each, before) ?? each);
        var payloads = OperationsOn(before, transaction).Select(each => ItemConflicts.ExpectingWrittenValues(each.Payload, each.Item));
        var operations = MapsOf(transaction["ops"]).Zip(payloads, (operation, payload) => operation.With("payload", payload));
        return transaction.With("require", new Literal.Array([.. conditions])).With("ops", new Literal.Array([.. operations]));
    }

    // Returns null if a condition cannot hold without a stale quote.
    private static Literal.Map? WithoutStaleAlternatives(Literal.Map condition, GroupItems items)
    {
        if (condition["equals"] is Literal.Map) return QuotesOtherValue(condition, items) ? null : condition;
        if (condition.Entries is not [{ Key: "allOf" or "anyOf", Value: Literal.Array parts } only]) return condition;
        Literal[] kept = [.. MapsOf(parts).Select(part => WithoutStaleAlternatives(part, items)).OfType<Literal>()];
        int needed = only.Key == "allOf" ? parts.Items.Length : 1;
        return kept.Length < needed ? null : condition.With(only.Key, new Literal.Array(kept));
    }

    // Each operation comes with its item, as the earlier ones have left it.
    private static IEnumerable<(string Map, Literal.Map Payload, Literal.Map? Item)> OperationsOn(GroupItems before, Literal.Map transaction)
    {
        Dictionary<string, ItemMap> changed = [];
        foreach (var operation in MapsOf(transaction["ops"]))
        {
            var (map, payload) = (operation.Text("member")!, (Literal.Map)operation["payload"]!);
            var items = changed.GetValueOrDefault(map) ?? before[map] ?? ItemMap.Empty;
            yield return (map, payload, items[GroupPayloads.KeyOf(payload)]);
            changed[map] = items.Apply(payload, out _) ?? items;
        }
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
