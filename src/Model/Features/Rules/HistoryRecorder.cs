using Hhs.Model.Settling;
using Hhs.Model.Types.Space;

namespace Hhs.Model;

/// <summary>Keeps the history of the maps that have <c>"history": true</c>. Source: docs/protocol/groups.md#kept-history.</summary>
internal static class HistoryRecorder
{
    /// <summary>The action of the operation that erases an item's history.</summary>
    public const string EraseAction = "erase";

    public static bool IsErasure(Literal.Map operation) => operation.Text("action") == EraseAction;

    /// <summary>Returns the reason why an author may not write an operation, or null. No rule judges an erasure.</summary>
    public static SettledReason? CheckRight(Literal.Map operation, RuleAuthor author) => IsErasure(operation) && author.Right != "own" ? OnlyOwners : null;

    /// <summary>Adds an entry for each item that an otherwise live transaction has changed. Returns the reason if too few steps are left.</summary>
    public static SettledReason? Record(SpaceEntry.Transact transaction, RuleAuthor author, GroupSpaceState before, ref GroupSpaceState state, int steps)
    {
        var kept = transaction.Ops.Where(operation => before.Rules.Maps[operation.Target.Name].KeepsHistory);
        foreach (var operations in kept.GroupBy(operation => (operation.Target, GroupPayloads.KeyOf(operation.Payload)), operation => operation.Payload))
        {
            var (map, key) = operations.Key;
            var (old, now) = (before.ItemsOf(map), state.ItemsOf(map));
            KeptHistory? history;
            if (operations.Any(IsErasure)) history = now[key] is null ? null : KeptHistory.None.With(HistoryEntry.Of(HistoryEntry.Erase, author));
            else if (EntryFor(old[key], now[key], before.Rules.Maps[map.Name], author) is { } entry) history = KeptHistory.Of(old, key).With(entry);
            else continue;
            if (++steps > RuleEvaluator.StepsMax) return new SettledReason.RuleFails(map.Name, key, RuleJudge.TooManySteps);
            state = state.WithItems(map, now.WithHidden(HiddenMaps.History, key, history));
        }
        return null;
    }

    /// <summary>Deletes the history of each map for which the state's rules keep none.</summary>
    public static GroupSpaceState DropUnwanted(GroupSpaceState state, MapNames maps)
    {
        foreach (var map in maps.All.Where(map => state.Members.ContainsKey(map.Entry) && state.Rules.Maps.GetValueOrDefault(map.Name)?.KeepsHistory != true))
            state = state.WithItems(map, state.ItemsOf(map).WithHidden(HiddenMaps.History, ItemMap.Empty));
        return state;
    }

    private static HistoryEntry? EntryFor(Literal.Map? before, Literal.Map? after, MapRules rules, RuleAuthor author)
    {
        if (before is null) return after is null ? null : HistoryEntry.Of(HistoryEntry.Add, author);
        if (after is null) return HistoryEntry.Of(HistoryEntry.Remove, author, before);

        // A copy of a text for each typed word would be far larger than the writes.
        var replaced = GroupItemChange.Differences(before.Entries, after.Entries).Where(name => !rules.IsText(name));
        var was = Literal.Map.FromPairs([.. replaced.Select(name => KeyValuePair.Create(name, before[name] ?? ItemMap.Null))]);
        return was.Count == 0 ? null : HistoryEntry.Of(HistoryEntry.Edit, author, was);
    }

    private static readonly SettledReason OnlyOwners = EntryJudge.Refusal("Only an owner may erase a history.");
}
