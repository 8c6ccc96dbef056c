using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Builds the operations that take changes back. They overwrite no later change. Source: docs/peer-to-peer/feed.md#take-a-write-back.</summary>
internal sealed class RevertDraft(TransactionDraft draft, TextIds ids, bool isUndo)
{
    private bool _hasOperations;

    /// <summary>Returns the transaction, or null if there is nothing to write.</summary>
    public Literal.Map? ToPayload() => _hasOperations ? draft.ToPayload() : null;

    /// <summary>Returns false if a later write has replaced a value of the change.</summary>
    public bool TryAdd(FeedChange change)
    {
        var (map, key, before, after, _) = change;
        var present = draft.ItemsOf(map)[key];
        if (before is not null && after is not null) return present is not null && TryRestore(change, present);
        if (Equals(present, before)) return true;
        if (!Equals(present, after)) return false;

        // The draft guards a put and an update by itself, but lets a removal win.
        if (present is not null) draft.RequireUnchanged(map, key);
        Add(map, before is null ? GroupPayloads.Delete(key) : GroupPayloads.Put(key, before));
        return true;
    }

    private bool TryRestore(FeedChange change, Literal.Map present)
    {
        var (before, after) = (change.Before!, change.After!);
        List<KeyValuePair<string, Literal>> restored = [], amounts = [];
        foreach (string name in change.Properties)
        {
            var edited = Array.Find(change.Texts, text => text.Field == name);
            if (ReverseOfIncrements(change, name) is { } amount && ItemMap.Sum(present[name], amount) is not null) amounts.Add(new(name, amount));
            else if (Equals(present[name], before[name])) continue;
            else if (Equals(present[name], after[name]) && !IsRestoredByIds(change, edited)) restored.Add(new(name, before[name] ?? ItemMap.Null));
            else if (edited is null || !TryReverseTyping(change, edited)) return false;
        }
        if (amounts.Count > 0) Increment(change, Literal.Map.FromPairs([.. amounts]));
        if (restored.Count > 0) Add(change.Map, GroupPayloads.Update(change.Key, Literal.Map.FromPairs([.. restored])));
        return true;
    }

    // Two members may revert one write at once. Only the number that both have seen keeps the second from subtracting again.
    private void Increment(FeedChange change, Literal.Map amounts)
    {
        if (!isUndo) draft.RequireSameCounters(change.Map, change.Key, amounts, counters: amounts);
        Add(change.Map, GroupPayloads.Increment(change.Key, amounts));
    }

    // Returns null unless the increments explain the whole change. A writer starts a missing number at 0, which others' increments rely on.
    private static double? ReverseOfIncrements(FeedChange change, string name)
    {
        var amounts = change.Operations.Where(each => each.Text("action") == "increment").Select(each => ((Literal.Map)each["value"]!)[name]);
        double? sum = amounts.OfType<Literal>().Aggregate((double?)0, (some, amount) => some is { } known ? ItemMap.Sum(known, amount) : null);
        if (sum is not { } total || total == 0 || change.After![name] is not Literal.Number after) return null;
        return ItemMap.Sum(change.Before![name] ?? 0, total) == after.Value ? -total : null;
    }

    // Only an update can make a text missing again. A write can also have dropped, moved or taken the ids that its reverse needs.
    private bool IsRestoredByIds(FeedChange change, FeedText? text)
    {
        if (text is not { Before.Text.Length: > 0 } || !draft.IsText(change.Map, text.Field)) return false;
        if (!TextOf(change, text).Runs.SequenceEqual(text.After.Runs)) return false;
        var operation = ReverseOf(text, text.After);
        return operation.Steps <= SharedText.DeletedRunsMax && text.After.Apply(operation, out _)?.Text == text.Before.Text;
    }

    // Any member can write under the ids of a passage's return, so only its letters show that it is back.
    private bool TryReverseTyping(FeedChange change, FeedText text)
    {
        var present = TextOf(change, text);
        var operation = ReverseOf(text, present);
        if (!text.After.HasAny(operation.NewIds) && present.Runs.Any(run => run.IsVisible && run.Within(operation.NewIds).Count > 0))
        {
            if (!operation.Inserts.All(passage => present.Text.Contains(passage.Text, StringComparison.Ordinal))) return false;
            operation = operation with { Inserts = [] };
        }
        if (present.HasAny(operation.NewIds)) operation = ids.Number(operation, present);
        if (!operation.IsEmpty) Add(change.Map, operation.ToPayload(change.Key, text.Field));
        return true;
    }

    // The ids of the characters let later typing stay. All members put a passage back under the same ids, so that it returns only once.
    private static TextOperation ReverseOf(FeedText text, SharedText present)
    {
        var edit = TextChange.Between(text.Before, text.After);
        return edit.Revert(present).WithoutRuns() with { Id = edit.RevertId };
    }

    private SharedText TextOf(FeedChange change, FeedText text) => draft.ItemsOf(change.Map).TextOf(change.Key, text.Field);

    private void Add(string map, Literal.Map operation)
    {
        draft.Add(map, operation, counters: Literal.Map.Empty);
        _hasOperations = true;
    }
}
