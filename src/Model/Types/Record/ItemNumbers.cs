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
/// <param name="isLive">Returns false for an ignored entry. Null if no entry is ignored.</param>
internal sealed class ItemNumbers(ReplicatedRecord record, DagVersion at, Func<int, bool>? isLive)
{
    private DagLog Log => record.Scope.Log;

    private bool IsPart => record.Scope.Held is not null;

    /// <summary>Returns the values that compete for a field, given its latest writes. Returns null if those writes apply unchanged.</summary>
    /// <remarks>For a counter, the candidates are the conflicting absolute writes, each plus the later and concurrent additions.</remarks>
    public IReadOnlyList<ConflictCandidate>? Candidates(string field, IReadOnlyList<int> last)
    {
        if (last.Count == 0 || field[^1] == '/' || !field.Contains('/', StringComparison.Ordinal)) return null;
        if (ItemAddition.PropertyFieldOf(field) is { } of) return record.IsAmount(field) ? [] : BesideAmounts(field, of);
        if (last.Count == 1 ? IsPart || IsExact(last[0], field) : !record.HasAmounts(field)) return null;
        if (IsPart && Log.IsOfBase(last[0])) return InSnapshot(field, last);
        var sums = SumsOf(field, last);
        int shown = sums[ConflictWinner.Index].Start;
        // As for any property, a write that has seen two conflicting writes resolves their conflict.
        var open = sums.Where(sum => sum.Start == shown || !last.Any(write => Log.Precedes(sum.Start, write) && Log.Precedes(shown, write)));
        return [.. open.Select(sum => sum.AddedTo(record.CandidateOf(sum.Start, field)))];
    }

    /// <summary>Returns the field writes that add <paramref name="amount"/> at this version, given the resulting number.</summary>
    public (string Field, Literal Value)[] Adding(string field, decimal amount, decimal number)
    {
        // A snapshot contains only the latest writes. So a partial copy knows the true sum only if there is no such write, or a single exact one.
        bool isExact = !IsPart || Latest(field, null) switch { [] => true, [var only] => IsExact(only, field), _ => false };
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
    private Sum[] SumsOf(string field, IReadOnlyList<int> last)
    {
        var read = new Dictionary<int, ItemAddition?>();
        if (Continued(field, AdditionOf) is { } continued) return continued;
        var exact = IsPart ? last : Latest(field, entry => AdditionOf(entry)?.IsExact != false);
        int start = (exact.Count > 0 ? exact : last)[ConflictWinner.Index];
        bool hasSeenAllCounts = Since(Log.VersionOf(start), field).All(entry => AdditionOf(entry) is not null);
        var starts = hasSeenAllCounts ? [start] : Latest(field, entry => AdditionOf(entry) is null).TakeLast(RivalsMax);
        Sum[] sums = [.. starts.Select(write => Since(Log.VersionOf(write), field).Aggregate(new Sum(write), Add))];
        if (isLive is null && !IsPart && exact.Count > 0 && read.Count > RememberedFrom) Remember(field, sums);
        return sums;

        Sum Add(Sum sum, int entry) => AdditionOf(entry) is { } addition ? sum.Plus(addition.Amount) : sum;

        ItemAddition? AdditionOf(int entry) => read.TryGetValue(entry, out var known) ? known : read[entry] = record.AdditionIn(entry, field);
    }

    // Continues a cached sum, or returns null if that is impossible. While only partial copies add, no write stores the sum.
    // Without the cache, each change would read all earlier additions again.
    private Sum[]? Continued(string field, Func<int, ItemAddition?> additionOf)
    {
        if (isLive is not null || !record.LongSums.TryGetValue(field, out var known) || !Log.Includes(at, known.At)) return null;
        record.LongSums.Remove(field);   // The sum is cached again below, unless a newer write stores the exact number.
        var sums = known.Sums;
        foreach (int entry in Since(known.At, field))
        {
            if (additionOf(entry) is not { IsExact: false } addition) return null;
            sums = Array.ConvertAll(sums, sum => sum.Plus(addition.Amount));
        }
        Remember(field, sums);
        return sums;
    }

    private void Remember(string field, Sum[] sums)
    {
        if (record.LongSums.Count >= RememberedMax && !record.LongSums.ContainsKey(field)) record.LongSums.Clear();
        record.LongSums[field] = (at, sums);
    }

    // A snapshot has no history, so one of the written totals is shown. Additions do not appear as conflicts.
    private ConflictCandidate[] InSnapshot(string field, IReadOnlyList<int> last)
    {
        int shown = last[ConflictWinner.Index];
        return Read(field, record.AdditionIn(shown, field) is null ? last.Where(entry => record.AdditionIn(entry, field) is null) : [shown]);
    }

    // Keys can contain slashes, so "pen/Stock/+" may also be the property "+" of an item "pen/Stock".
    // Returns the writes of that property, without the amounts.
    private ConflictCandidate[]? BesideAmounts(string field, string of) =>
        record.WasWritten(of) ? Read(field, Latest(field, entry => record.AdditionIn(entry, of) is null)) : null;

    private ConflictCandidate[] Read(string field, IEnumerable<int> entries) => ObjectScope.ReadEach(entries, entry => record.CandidateOf(entry, field));

    private bool IsExact(int entry, string field) => record.AdditionIn(entry, field)?.IsExact != false;

    private IReadOnlyList<int> Latest(string field, Func<int, bool>? passes) =>
        Log.Cover(at, TagFilter.Of(record.FieldTag(field)), entry => isLive?.Invoke(entry) != false && passes?.Invoke(entry) != false);

    private IEnumerable<int> Since(DagVersion before, string field)
    {
        var entries = Log.EntriesBetween(before, at, TagFilter.Of(record.FieldTag(field)));
        return isLive is null ? entries : entries.Where(isLive);
    }

    private const int RivalsMax = 64;   // Limits the conflicting writes, because each one costs a pass over the additions.
    private const int RememberedFrom = 16;
    private const int RememberedMax = 1024;
}
