namespace Hhs.Model.Types.Record;

/// <summary>Fields of a record at a version as readers see them: numbers of items are added up, and the fields of their amounts are hidden.</summary>
/// <remarks>
/// A number is the last count, plus every addition that the count had not seen. Each exact addition carries that sum for its own history.
/// So a reader begins at the latest one and adds what was written beside it: that costs the concurrent writes, however long the history is.
/// Snapshots and conditions use the fields as they were written, since earlier releases must come to the same. Source: docs/protocol/counters.md.
/// </remarks>
/// <param name="record">The record.</param>
/// <param name="at">The version.</param>
/// <param name="isLive">Which entries are not void; null where none is.</param>
internal sealed class ItemNumbers(ReplicatedRecord record, DagVersion at, Func<int, bool>? isLive)
{
    private DagLog Log => record.Scope.Log;

    private bool IsPart => record.Scope.Held is not null;

    /// <summary>The candidates of a field, given its last writes; null where they are those writes.</summary>
    /// <remarks>Of a number they are the counts that stand against one another, each with what was added after or beside it.</remarks>
    public IReadOnlyList<ConflictCandidate>? Candidates(string field, IReadOnlyList<int> last)
    {
        if (last.Count == 0 || field[^1] == '/' || !field.Contains('/', StringComparison.Ordinal)) return null;
        if (ItemAddition.PropertyFieldOf(field) is { } of) return record.IsAmount(field) ? [] : BesideAmounts(field, of);
        if (last.Count == 1 ? IsPart || IsExact(last[0], field) : !record.HasAmounts(field)) return null;
        if (IsPart && Log.IsOfBase(last[0])) return InSnapshot(field, last);
        var sums = SumsOf(field, last);
        int shown = sums[ConflictWinner.Index].Start;
        // As for every property, a write that has seen two rivals settles their conflict.
        var open = sums.Where(sum => sum.Start == shown || !last.Any(write => Log.Precedes(sum.Start, write) && Log.Precedes(shown, write)));
        return [.. open.Select(sum => sum.AddedTo(record.CandidateOf(sum.Start, field)))];
    }

    /// <summary>The fields that add an amount here, given the number that comes of it.</summary>
    public (string Field, Literal Value)[] Adding(string field, decimal amount, decimal number)
    {
        // A snapshot has the last writes alone. Only one that is exact tells the sum.
        bool isExact = !IsPart || Latest(field, null) switch { [] => true, [var only] => IsExact(only, field), _ => false };
        return new ItemAddition(amount, isExact).FieldsFor(field, number);
    }

    /// <summary>A write, and the amounts that it had not seen.</summary>
    /// <remarks>Whole parts and fractions are kept apart: a decimal would round a long sum, and otherwise in each order of arrival.</remarks>
    internal readonly record struct Sum(int Start, int Terms = 0, decimal Whole = 0, decimal Fraction = 0)
    {
        public Sum Plus(decimal amount) => new(Start, Terms + 1, Whole + decimal.Truncate(amount), Fraction + (amount - decimal.Truncate(amount)));

        // A missing property begins at 0. To anything else that is no number, nothing is added.
        public ConflictCandidate AddedTo(ConflictCandidate write)
        {
            bool isMissing = write.Child is null && (write.Value ?? ItemLayout.Absent).Equals(ItemLayout.Absent);
            if (Terms == 0 || !(ItemNumber.TryRead(write.Value, out decimal number) || isMissing)) return write;
            return write with { Value = ItemNumber.ToLiteral(number + Whole + Fraction) };
        }
    }

    // In ascending order of the hashes of the writes that they begin with.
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

    // While only partial copies add, no write has the sum. Each change would cost all those before it.
    private Sum[]? Continued(string field, Func<int, ItemAddition?> additionOf)
    {
        if (isLive is not null || !record.LongSums.TryGetValue(field, out var known) || !Log.Includes(at, known.At)) return null;
        record.LongSums.Remove(field);   // for good, once a write has the sum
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

    // Without the history, one of the totals is shown. Additions are no rivals.
    private ConflictCandidate[] InSnapshot(string field, IReadOnlyList<int> last)
    {
        int shown = last[ConflictWinner.Index];
        return Read(field, record.AdditionIn(shown, field) is null ? last.Where(entry => record.AdditionIn(entry, field) is null) : [shown]);
    }

    // Keys can have slashes. So the field is also the property "+" of the item "pen/Stock", if there is one.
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

    private const int RivalsMax = 64;   // each costs a pass over the additions
    private const int RememberedFrom = 16;
    private const int RememberedMax = 1024;
}
