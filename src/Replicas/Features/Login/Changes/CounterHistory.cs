using System.Runtime.CompilerServices;
using Hhs.Model.Types.Record;

namespace Hhs.Replicas;

/// <summary>Sums up the writes of one counter, continuing from earlier results.</summary>
/// <remarks>
/// A device may return with 1,000 additions that are concurrent with 1,000 on the server.
/// Without this cache, the preview of each would read all the others. Use it on the thread that owns the record.
/// </remarks>
internal sealed class CounterHistory
{
    // A feed reads earlier versions while checks read the latest, so each has its own history.
    private static readonly ConditionalWeakTable<ReplicatedRecord, Dictionary<(string Field, bool IsLatest), CounterHistory>> Caches = [];

    private readonly ReplicatedRecord _record;
    private readonly string _field;
    private readonly TagFilter _writes;
    // Recent results of Since, the latest last. TryCatchUp adds new writes to all of them.
    private readonly List<(DagVersion Version, CounterTally Tally)> _tallies = [];
    private IReadOnlyList<int>? _latestSets;
    private DagVersion _heads;
    private Func<int, bool>? _isEffective;

    private CounterHistory(ReplicatedRecord record, string field, DagVersion heads)
    {
        (_record, _field) = (record, field);
        _writes = TagFilter.Of(record.FieldTag(field));
        _heads = heads;
        _isEffective = record.Counts(_heads);
    }

    private DagLog Log => _record.Scope.Log;

    /// <summary>Returns the history of a counter's field, up to a version.</summary>
    public static CounterHistory Of(ReplicatedRecord record, string field, DagVersion heads)
    {
        var histories = Caches.GetValue(record, static _ => []);
        var key = (field, IsLatest: record.Scope.Log.Includes(heads, record.Scope.Log.FrontierVersion));
        if (histories.TryGetValue(key, out var history) && history.TryCatchUp(heads)) return history;
        if (histories.Count >= CountersMax) histories.Clear();
        return histories[key] = new(record, field, heads);
    }

    /// <summary>Returns the latest writes that store an exact total, sorted by hash.</summary>
    public IReadOnlyList<int> LatestExactWrites() => Log.Cover(_heads, _writes, write => IsEffective(write) && AdditionIn(write)?.IsExact != false);

    /// <summary>Returns the latest writes that set the counter instead of adding to it, sorted by hash.</summary>
    public IReadOnlyList<int> LatestSets() => _latestSets ??= Log.Cover(_heads, _writes, write => IsEffective(write) && AdditionIn(write) is null);

    /// <summary>Sums up the writes that are not in the history of a version.</summary>
    public CounterTally Since(DagVersion version)
    {
        int nearest = FindNearestTally(version);
        var tally = nearest < 0 ? Sum(version, _heads) : _tallies[nearest].Tally.Minus(Sum(_tallies[nearest].Version, version));
        if (nearest >= 0) _tallies.RemoveAt(nearest);
        else if (_tallies.Count == TalliesMax) _tallies.RemoveAt(0);
        _tallies.Add((version, tally));
        return tally;
    }

    // Returns the index of the cached tally that is fewest entries behind a version, or -1 if the heads are nearer.
    private int FindNearestTally(DagVersion version)
    {
        long size = Log.HistorySizeOf(version);
        long shortest = Log.HistorySizeOf(_heads) - size;
        int nearest = -1;
        for (int i = 0; i < _tallies.Count; i++)
        {
            long distance = size - Log.HistorySizeOf(_tallies[i].Version);
            if (distance <= shortest && Log.Includes(version, _tallies[i].Version)) (nearest, shortest) = (i, distance);
        }
        return nearest;
    }

    // Returns false for an earlier version, and after a change of permissions, which can decide anew whether earlier writes count.
    private bool TryCatchUp(DagVersion heads)
    {
        var before = _heads;
        if (!Log.Includes(heads, before)) return false;
        if (Log.Includes(before, heads)) return true;
        if (_record.Authority?.RevisingAdvances(before, heads).Count > 0) return false;
        (_heads, _isEffective) = (heads, _record.Counts(heads));
        var added = Sum(before, heads);
        for (int i = 0; i < _tallies.Count; i++) _tallies[i] = (_tallies[i].Version, _tallies[i].Tally.Plus(added));
        if (added.Sets > 0 && _latestSets is not null)
        {
            var newSets = WritesBetween(before, heads).Where(write => AdditionIn(write) is null);
            _latestSets = Log.SortByHash([.. Log.MinimalVersionOf(_latestSets.Concat(newSets)).Tips]);
        }
        return true;
    }

    private CounterTally Sum(DagVersion after, DagVersion upTo) =>
        WritesBetween(after, upTo).Aggregate(default(CounterTally), (tally, write) => tally.Plus(CounterTally.Of(AdditionIn(write))));

    private IEnumerable<int> WritesBetween(DagVersion after, DagVersion upTo) => Log.EntriesBetween(after, upTo, _writes).Where(IsEffective);

    private ItemAddition? AdditionIn(int write) => _record.AdditionIn(write, _field);

    private bool IsEffective(int write) => _isEffective?.Invoke(write) != false;

    private const int CountersMax = 1024;
    private const int TalliesMax = 16;
}

/// <summary>A summary of some writes of a counter: how many set it, how many add to it, and the sum of their amounts.</summary>
/// <remarks>Whole parts and fractions are summed separately to avoid rounding, as in <see cref="ItemCounterReader.Sum"/>.</remarks>
internal readonly record struct CounterTally(int Sets, int Additions, decimal Whole, decimal Fraction)
{
    /// <summary>Returns the tally of one write. A write without an addition sets the counter.</summary>
    public static CounterTally Of(ItemAddition? addition) => addition is { Amount: var amount }
        ? new(Sets: 0, Additions: 1, decimal.Truncate(amount), amount - decimal.Truncate(amount))
        : new(Sets: 1, Additions: 0, 0, 0);

    public CounterTally Plus(CounterTally other) => new(Sets + other.Sets, Additions + other.Additions, Whole + other.Whole, Fraction + other.Fraction);

    public CounterTally Minus(CounterTally other) => new(Sets - other.Sets, Additions - other.Additions, Whole - other.Whole, Fraction - other.Fraction);
}
