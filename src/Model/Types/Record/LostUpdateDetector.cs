using Hhs.Model.Types.Record;

namespace Hhs.Model;

/// <summary>
/// Detects lost updates of a number in a map item.
/// For example, two shops each sell one unit and concurrently change the stock from 10 to 9. The writes agree, but the true stock is 8.
/// </summary>
/// <remarks>
/// The result is only displayed and never affects the data, so releases of this library may differ in what they detect. Source: docs/data/conflicts.md.
/// </remarks>
internal static class LostUpdateDetector
{
    /// <summary>
    /// Returns true if concurrent writes changed a number to the same new value, which suggests a lost update.
    /// The result is false if all those writes merely resolved an earlier conflict.
    /// </summary>
    /// <param name="record">The record.</param>
    /// <param name="view">The version of the record to check.</param>
    /// <param name="field">The name of the field.</param>
    /// <param name="candidates">The field's concurrent writes. They must have equal values. If there are several, none may be a counter addition.</param>
    public static bool IsLostUpdate(ReplicatedRecord record, RecordView view, string field, IReadOnlyList<ConflictCandidate> candidates)
    {
        // Report nothing in a partial copy. Such a replica starts from a snapshot, so it cannot tell which value a write replaced.
        if (candidates.Count < 2 || record.Scope.PartialData is not null || !IsNumber(candidates[0].Value)) return false;
        if (ItemLayout.ParseField(field) is not ({ } key, var property) || ValuesOf(view, key, property) is []) return false;
        var log = record.Scope.Log;
        int changes = 0, resolutions = 0;
        foreach (var candidate in candidates.TakeLast(WritesMax))
        {
            log.TryIndex(candidate.Entry, out int entry);
            var writerView = view.AtEarlierVersion(log.VersionBefore(entry));
            // Skip this write if the property was already a counter. A counter is incremented by additions.
            // So this write sets the total on purpose, and is not a lost increment.
            if (record.HasAmounts(field) && writerView.LatestWrites(ItemAddition.AmountFieldOf(field)).Count > 0) continue;
            var replaced = ValuesOf(writerView, key, property);
            if (replaced.Length == 0 || !replaced.All(IsNumber)) continue;
            if (!Enumerable.Contains(replaced, record.CandidateOf(entry, field).Value)) changes++;
            else if (replaced.Length > 1) resolutions++;
            if (changes > 0 && changes + resolutions > 1) return true;
        }
        return false;
    }

    // Returns the concurrent values of a property, or none if the item does not exist. An empty property name means the item itself.
    private static Literal?[] ValuesOf(RecordView view, string key, string property)
    {
        if (ItemLayout.AddedValueOf(view.Candidates(ItemLayout.Field(key, ""))) is not { } added) return [];
        var writes = view.SummedCandidates(ItemLayout.Field(key, property));
        return writes.Count > 0 ? [.. writes.Select(write => write.Value)] : [ItemLayout.ValueOf(added, property, writes)];
    }

    // Returns true if a value is a number. A decimal such as 9.50 is stored as the string "9.50", because a double would drop the zero.
    // Such strings count as numbers. The string "9" does not, because 9 is stored as a JSON number.
    private static bool IsNumber(Literal? value) => value switch
    {
        Literal.Number => true,
        Literal.String { Value: var text } => text.Contains('.', StringComparison.Ordinal)
            && ItemNumber.TryParse(text, out decimal number)
            && new Literal.Number((double)number).ToString() != text,
        _ => false,
    };

    /// <summary>The <see cref="Conflict.Hint"/> that explains a possible lost update to the user.</summary>
    public const string Hint = "Concurrent writes changed this number to the same value. If each added or subtracted, only one of them counts: "
        + "write the right number. With a counter, all additions count (docs/data/counters.md).";

    private const int WritesMax = 64;   // The maximum number of concurrent writes that are checked. Each needs a query of the history.
}
