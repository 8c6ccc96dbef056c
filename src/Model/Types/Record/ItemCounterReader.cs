using Hhs.Model.Types.Record;

namespace Hhs.Model;

/// <summary>
/// Computes the values of counter properties in a map's items at one version. It also hides the helper fields that store the added amounts.
/// </summary>
/// <remarks>
/// <para>A write either sets a counter or adds to it. Suppose that Ann sets the stock to 10, while Bob concurrently adds 2.
/// The value is 12: the number that was set, plus all later and concurrent additions.</para>
/// <para>Each addition also stores the new total. The addition is "exact" if that total includes all earlier additions.
/// A read starts from the latest exact total, and adds only the missing amounts.
/// So its cost depends on the number of concurrent writes, not on the length of the history.</para>
/// <para>Snapshots and transaction conditions use the stored fields without summing, because earlier releases of this library must compute
/// the same results. Source: docs/protocol/counters.md.</para>
/// </remarks>
/// <param name="record">The record that stores the map.</param>
/// <param name="at">The version to read.</param>
/// <param name="isEffective">Returns false for an ignored entry. Null if no entry is ignored.</param>
internal sealed class ItemCounterReader(ReplicatedRecord record, DagVersion at, Func<int, bool>? isEffective)
{
    private DagLog Log => record.Scope.Log;

    private bool IsPartialCopy => record.Scope.PartialData is not null;

    /// <summary>
    /// Returns a field's concurrent values, including the amounts that were added to them. Returns null if nothing needs summing.
    /// The caller then uses <paramref name="latestWrites"/> directly.
    /// </summary>
    /// <remarks>For example, Ann sets a counter to 10 and Bob concurrently sets it to 20. If Carl also adds 1, the values are 11 and 21.</remarks>
    public IReadOnlyList<ConflictCandidate>? Candidates(string field, IReadOnlyList<int> latestWrites)
    {
        if (latestWrites.Count == 0 || field[^1] == '/' || !field.Contains('/', StringComparison.Ordinal)) return null;
        if (ItemAddition.PropertyFieldOf(field) is { } propertyField) return record.IsAmountField(field) ? [] : CandidatesWithoutAmounts(field, propertyField);
        if (latestWrites.Count == 1 ? IsPartialCopy || IsExact(latestWrites[0], field) : !record.HasAmounts(field)) return null;
        if (IsPartialCopy && Log.IsOfBase(latestWrites[0])) return CandidatesInSnapshot(field, latestWrites);
        var sums = SumsOf(field, latestWrites);
        int winner = sums[ConflictWinner.Index].Start;
        // Two concurrent writes may have set the counter to different values. A write that comes after both resolves that conflict, so drop the losing value.
        var unresolved = sums.Where(sum => sum.Start == winner || !latestWrites.Any(write => Log.Precedes(sum.Start, write) && Log.Precedes(winner, write)));
        return unresolved.Select(sum => sum.AddedTo(record.CandidateOf(sum.Start, field))).ToArray();
    }

    /// <summary>
    /// Returns the field writes that add <paramref name="amount"/> to a counter property. <paramref name="number"/> is the counter's new total.
    /// </summary>
    public (string Field, Literal Value)[] FieldsForAddition(string field, decimal amount, decimal number)
    {
        // Record whether the new total includes all earlier additions, which makes it "exact". A full replica always knows them all.
        // A partial copy lacks the older history. So its total is exact only for the field's first write, or on top of a single exact write.
        bool isExact = !IsPartialCopy || LatestWrites(field, null) switch { [] => true, [var only] => IsExact(only, field), _ => false };
        return new ItemAddition(amount, isExact).FieldsFor(field, number);
    }

    /// <summary>A counter's value, as a stored total plus further additions. <c>Start</c> is the entry that stored the total.</summary>
    /// <remarks>
    /// The whole parts and the fractions of the additions are summed separately, to avoid rounding.
    /// With rounding, the result would depend on the order of the additions.
    /// </remarks>
    internal readonly record struct Sum(int Start, int Terms = 0, decimal Whole = 0, decimal Fraction = 0)
    {
        public Sum Plus(decimal amount) => new(Start, Terms + 1, Whole + decimal.Truncate(amount), Fraction + (amount - decimal.Truncate(amount)));

        // Returns the write with the summed additions added to its value. A missing value counts as 0.
        // Any other value that is not a number is returned unchanged.
        public ConflictCandidate AddedTo(ConflictCandidate write)
        {
            bool isMissing = write.Child is null && (write.Value ?? ItemLayout.Absent).Equals(ItemLayout.Absent);
            if (Terms == 0 || !(ItemNumber.TryRead(write.Value, out decimal number) || isMissing)) return write;
            return write with { Value = ItemNumber.ToLiteral(number + Whole + Fraction) };
        }
    }

    // Returns a counter's possible values, one for each conflicting write, sorted by the writes' hashes.
    // Each value is the written number plus all later and concurrent additions.
    private Sum[] SumsOf(string field, IReadOnlyList<int> latestWrites)
    {
        var additionsByEntry = new Dictionary<int, ItemAddition?>();
        if (TryContinueCachedSums(field, AdditionOf) is { } continued) return continued;
        var exact = IsPartialCopy ? latestWrites : LatestWrites(field, entry => AdditionOf(entry)?.IsExact != false);
        int start = (exact.Count > 0 ? exact : latestWrites)[ConflictWinner.Index];
        bool hasSeenAllAbsoluteWrites = WritesSince(Log.VersionOf(start), field).All(entry => AdditionOf(entry) is not null);
        var starts = hasSeenAllAbsoluteWrites ? [start] : LatestWrites(field, entry => AdditionOf(entry) is null).TakeLast(RivalsMax);
        Sum[] sums = [.. starts.Select(write => WritesSince(Log.VersionOf(write), field).Aggregate(new Sum(write), Add))];
        if (isEffective is null && !IsPartialCopy && exact.Count > 0 && additionsByEntry.Count > CacheThreshold) CacheSums(field, sums);
        return sums;

        Sum Add(Sum sum, int entry) => AdditionOf(entry) is { } addition ? sum.Plus(addition.Amount) : sum;

        ItemAddition? AdditionOf(int entry) =>
            additionsByEntry.TryGetValue(entry, out var known) ? known : additionsByEntry[entry] = record.AdditionIn(entry, field);
    }

    // Adds the newest additions to a counter's cached sums. Returns null if the cache cannot be used.
    // A replica without the full history may not know the counter's exact total. If only such replicas write, no entry stores that total.
    // Without the cache, each read would then sum all additions again.
    private Sum[]? TryContinueCachedSums(string field, Func<int, ItemAddition?> additionOf)
    {
        if (isEffective is not null || !record.CachedSums.TryGetValue(field, out var known) || !Log.Includes(at, known.At)) return null;
        // Take the counter's sums out of the cache. The loop may find a newer write with the exact total, and the sums are then no longer
        // needed. Otherwise they are put back after the loop.
        record.CachedSums.Remove(field);
        var sums = known.Sums;
        foreach (int entry in WritesSince(known.At, field))
        {
            if (additionOf(entry) is not { IsExact: false } addition) return null;
            sums = Array.ConvertAll(sums, sum => sum.Plus(addition.Amount));
        }
        CacheSums(field, sums);
        return sums;
    }

    private void CacheSums(string field, Sum[] sums)
    {
        if (record.CachedSums.Count >= RememberedMax && !record.CachedSums.ContainsKey(field)) record.CachedSums.Clear();
        record.CachedSums[field] = (at, sums);
    }

    // Returns a counter's values when its latest writes come from a snapshot.
    // A snapshot has no history, so concurrent additions cannot be summed. The result is the stored total of the winning write.
    // Concurrent additions are not reported as a conflict.
    private ConflictCandidate[] CandidatesInSnapshot(string field, IReadOnlyList<int> latestWrites)
    {
        int winner = latestWrites[ConflictWinner.Index];
        return ReadCandidates(field, record.AdditionIn(winner, field) is null
            ? latestWrites.Where(entry => record.AdditionIn(entry, field) is null)
            : [winner]);
    }

    // Returns a field's writes, without those that store a counter's added amounts.
    // The name "pen/Stock/+" is ambiguous, because item keys can contain slashes.
    // Normally it holds the amounts added to "Stock" of the item "pen". But it can also be the property "+" of an item "pen/Stock".
    private ConflictCandidate[]? CandidatesWithoutAmounts(string field, string propertyField) =>
        record.WasWritten(propertyField) ? ReadCandidates(field, LatestWrites(field, entry => record.AdditionIn(entry, propertyField) is null)) : null;

    private ConflictCandidate[] ReadCandidates(string field, IEnumerable<int> entries) =>
        ObjectScope.ReadEach(entries, entry => record.CandidateOf(entry, field));

    private bool IsExact(int entry, string field) => record.AdditionIn(entry, field)?.IsExact != false;

    private IReadOnlyList<int> LatestWrites(string field, Func<int, bool>? filter) =>
        Log.Cover(at, TagFilter.Of(record.FieldTag(field)), entry => isEffective?.Invoke(entry) != false && filter?.Invoke(entry) != false);

    private IEnumerable<int> WritesSince(DagVersion before, string field)
    {
        var entries = Log.EntriesBetween(before, at, TagFilter.Of(record.FieldTag(field)));
        return isEffective is null ? entries : entries.Where(isEffective);
    }

    // The maximum number of conflicting writes of one counter that are evaluated. Each costs a pass over the additions.
    private const int RivalsMax = 64;
    private const int CacheThreshold = 16;
    private const int RememberedMax = 1024;
}
