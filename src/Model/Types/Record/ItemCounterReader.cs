namespace Hhs.Model.Types.Record;

/// <summary>Computes the counters in map items at one version: sums the additions to a property, and hides the fields that store their amounts.</summary>
/// <remarks>
/// <para>A "count" is a write of an absolute value. A number is the last count plus every addition that the count had not seen.
/// Each exact addition stores that sum for its own history.
/// A reader therefore starts at the latest exact write and adds the concurrent additions.
/// The cost depends on the number of concurrent writes, not on the length of the history.</para>
/// <para>Snapshots and conditions use the fields as they were written, because earlier releases must compute the same results.
/// Source: docs/protocol/counters.md.</para>
/// </remarks>
/// <param name="record">The record.</param>
/// <param name="at">The version to read.</param>
/// <param name="isEffective">Returns false for an ignored entry. Null if no entry is ignored.</param>
internal sealed class ItemCounterReader(ReplicatedRecord record, DagVersion at, Func<int, bool>? isEffective)
{
    private DagLog Log => record.Scope.Log;

    private bool IsPartialCopy => record.Scope.PartialData is not null;

    /// <summary>Returns the values that compete for a field, given its latest writes. Returns null if those writes apply unchanged.</summary>
    /// <remarks>For a counter, the candidates are the conflicting absolute writes, each plus the later and concurrent additions.</remarks>
    public IReadOnlyList<ConflictCandidate>? Candidates(string field, IReadOnlyList<int> latestWrites)
    {
        if (latestWrites.Count == 0 || field[^1] == '/' || !field.Contains('/', StringComparison.Ordinal)) return null;
        if (ItemAddition.PropertyFieldOf(field) is { } propertyField) return record.IsAmountField(field) ? [] : CandidatesWithoutAmounts(field, propertyField);
        if (latestWrites.Count == 1 ? IsPartialCopy || IsExact(latestWrites[0], field) : !record.HasAmounts(field)) return null;
        if (IsPartialCopy && Log.IsOfBase(latestWrites[0])) return CandidatesInSnapshot(field, latestWrites);
        var sums = SumsOf(field, latestWrites);
        int winner = sums[ConflictWinner.Index].Start;
        // As for any property, a write that has seen two conflicting writes resolves their conflict.
        var unresolved = sums.Where(sum => sum.Start == winner || !latestWrites.Any(write => Log.Precedes(sum.Start, write) && Log.Precedes(winner, write)));
        return [.. unresolved.Select(sum => sum.AddedTo(record.CandidateOf(sum.Start, field)))];
    }

    /// <summary>Returns the field writes that add <paramref name="amount"/> at this version, given the resulting number.</summary>
    public (string Field, Literal Value)[] FieldsForAddition(string field, decimal amount, decimal number)
    {
        // A snapshot contains only the latest writes. So a partial copy knows the true sum only if there is no such write, or a single exact one.
        bool isExact = !IsPartialCopy || LatestWrites(field, null) switch { [] => true, [var only] => IsExact(only, field), _ => false };
        return new ItemAddition(amount, isExact).FieldsFor(field, number);
    }

    /// <summary>A write of a number, and the sum of the additions that the write had not seen.</summary>
    /// <remarks>
    /// Whole parts and fractions are summed separately. A single decimal would round a long sum, and the result would depend on the order of arrival.
    /// </remarks>
    internal readonly record struct Sum(int Start, int Terms = 0, decimal Whole = 0, decimal Fraction = 0)
    {
        public Sum Plus(decimal amount) => new(Start, Terms + 1, Whole + decimal.Truncate(amount), Fraction + (amount - decimal.Truncate(amount)));

        // A missing property starts at 0. Any other value that is not a number stays unchanged.
        public ConflictCandidate AddedTo(ConflictCandidate write)
        {
            bool isMissing = write.Child is null && (write.Value ?? ItemLayout.Absent).Equals(ItemLayout.Absent);
            if (Terms == 0 || !(ItemNumber.TryRead(write.Value, out decimal number) || isMissing)) return write;
            return write with { Value = ItemNumber.ToLiteral(number + Whole + Fraction) };
        }
    }

    // Returns one sum for each competing write, in ascending order of the writes' hashes.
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

    // Continues a cached sum, or returns null if that is impossible. While only partial copies add, no write stores the sum.
    // Without the cache, each change would read all earlier additions again.
    private Sum[]? TryContinueCachedSums(string field, Func<int, ItemAddition?> additionOf)
    {
        if (isEffective is not null || !record.CachedSums.TryGetValue(field, out var known) || !Log.Includes(at, known.At)) return null;
        record.CachedSums.Remove(field);   // The sum is cached again below, unless a newer write stores the exact number.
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

    // A snapshot has no history, so one of the written totals is shown. Additions do not appear as conflicts.
    private ConflictCandidate[] CandidatesInSnapshot(string field, IReadOnlyList<int> latestWrites)
    {
        int winner = latestWrites[ConflictWinner.Index];
        return ReadCandidates(field, record.AdditionIn(winner, field) is null
            ? latestWrites.Where(entry => record.AdditionIn(entry, field) is null)
            : [winner]);
    }

    // Keys can contain slashes, so "pen/Stock/+" may also be the property "+" of an item "pen/Stock".
    // Returns the writes of that property, without the amounts.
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

    private const int RivalsMax = 64;   // Limits the conflicting writes, because each one costs a pass over the additions.
    private const int CacheThreshold = 16;
    private const int RememberedMax = 1024;
}
