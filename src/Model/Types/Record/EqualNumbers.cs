namespace Hhs.Model.Types.Record;

/// <summary>Lost updates of a number in an item: two shops each change 10 to 9, and the equal values hide that 8 are left.</summary>
/// <remarks>Only readers ask, so releases need not agree on it. Source: docs/conflicts.md.</remarks>
internal static class EqualNumbers
{
    /// <summary>Whether concurrent writes have each replaced a number by the same one, and at least one did more than resolve a conflict.</summary>
    /// <param name="record">The record.</param>
    /// <param name="view">The record now.</param>
    /// <param name="field">A field.</param>
    /// <param name="candidates">Its candidates there, whose values are equal. Additions are never among several candidates.</param>
    public static bool HideAChange(ReplicatedRecord record, RecordView view, string field, IReadOnlyList<ConflictCandidate> candidates)
    {
        // A part has no history, which tells what a write has replaced.
        if (candidates.Count < 2 || record.Scope.Held is not null || !IsNumber(candidates[0].Value)) return false;
        if (ItemLayout.Of(field) is not ({ } key, var property) || ValuesOf(view, key, property) is []) return false;
        var log = record.Scope.Log;
        int changes = 0, choices = 0;
        foreach (var candidate in candidates.TakeLast(WritesMax))
        {
            log.TryIndex(candidate.Entry, out int entry);
            var seen = view.Earlier(log.VersionOf(log.PrevOf(entry)));
            // Sales from a counter are additions, so equal counts of it agree.
            if (record.HasAmounts(field) && seen.Entries(ItemAddition.FieldOf(field)).Count > 0) continue;
            var replaced = ValuesOf(seen, key, property);
            if (replaced.Length == 0 || !replaced.All(IsNumber)) continue;
            if (!Enumerable.Contains(replaced, record.CandidateOf(entry, field).Value)) changes++;
            else if (replaced.Length > 1) choices++;
            if (changes > 0 && changes + choices > 1) return true;
        }
        return false;
    }

    // None where the item is not there. An empty property is the item itself.
    private static Literal?[] ValuesOf(RecordView view, string key, string property)
    {
        if (ItemLayout.AddedAs(view.Candidates(ItemLayout.Field(key, ""))) is not { } added) return [];
        var writes = view.Summed(ItemLayout.Field(key, property));
        return writes.Count > 0 ? [.. writes.Select(write => write.Value)] : [ItemLayout.ValueOf(added, property, writes)];
    }

    // An app's number is stored as a text only if a double would write other digits, as of 9.50. So "9" is a text.
    private static bool IsNumber(Literal? value) => value switch
    {
        Literal.Number => true,
        Literal.String { Value: var text } => text.Contains('.', StringComparison.Ordinal)
            && ItemNumber.TryParse(text, out decimal number)
            && new Literal.Number((double)number).ToString() != text,
        _ => false,
    };

    /// <summary>The <see cref="Conflict.Hint"/> of such a conflict.</summary>
    public const string Hint = "Concurrent writes changed this number to the same value. If each added or subtracted, only one of them counts: "
        + "write the right number. With a counter, all additions count (docs/counters.md).";

    private const int WritesMax = 64;   // each costs a look at the history
}
