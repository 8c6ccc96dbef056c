using System.Runtime.CompilerServices;

namespace Hhs.Model;

/// <summary>The vector clock of each entry's ancestors, in memory that is proportional to the size of the log.</summary>
/// <remarks>
/// <para>Most entries share the previous entry's clock, so the clocks are kept in a list and each entry stores only an index into it.</para>
/// <para>
/// A fork or merge has a clock of its own, of up to 5.5 bytes for each chain. Keeping them all could take memory that grows with the square of
/// the log. So a wide log keeps clocks only within an allowance. Each other one is a <see cref="LazyClock"/>, of which a few are cached.
/// That affects only speed, never a result.
/// </para>
/// Source: docs/protocol/security.md#memory.
/// </remarks>
internal sealed class EntryClocks(DagLog log)
{
    private readonly List<object> _distinct = [];   // Each item is a HistoryClock, which is kept for good, or a LazyClock.
    private RunLengthList _indexOfEntry;
    private IntList _indexOfMerge;
    private ClockAllowance _bytes = new(perEntry: 256, perPredecessor: 8, capacity: 4 << 20);
    private ClockAllowance _steps = new(perEntry: 512, perPredecessor: 32, capacity: 1 << 20);
    private int _lastJunction;   // The last fork or merge that got a clock of its own while the log was wide.

    /// <summary>True if the log has so few chains that each clock is small.</summary>
    public bool AreSmall => log.Chains.Count <= SmallChainsMax;

    /// <summary>Returns the clock of an entry or shared merge, which may have to be computed. Its count for an entry's own chain can be too low.</summary>
    public HistoryClock this[int entry] => Stored(entry) as HistoryClock ?? ((LazyClock)Stored(entry)).Value;

    /// <summary>Returns null if the entry's clock is kept for good.</summary>
    public LazyClock? LazyOf(int entry) => Stored(entry) as LazyClock;

    /// <summary>Returns true if <paramref name="entry"/> is an ancestor of <paramref name="later"/>, which must be in another chain.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool Precedes(int entry, int later)
    {
        object stored = Stored(later);
        return stored is HistoryClock clock ? log.Includes(clock, entry) : Includes((LazyClock)stored, entry);
    }

    /// <summary>Returns true if the history contains the entry.</summary>
    public bool Includes(LazyClock history, int entry)
    {
        if (history.Cached is { } clock) return log.Includes(clock, entry);
        if (history.Recall(entry) is { } answer) return answer;
        // Once the searches in one history have cost about as much as its clock, the clock is the cheaper way.
        return history.SearchSteps > log.Chains.Count ? log.Includes(history.Value, entry) : Search.Includes(history, entry);
    }

    /// <summary>Returns the clock of the union of a history and the histories of some entries.</summary>
    public HistoryClock Unite(HistoryClock clock, params ReadOnlySpan<int> entries) => Walk.Unite(clock, entries);

    /// <summary>Computes and caches a clock that is not cached.</summary>
    public HistoryClock Compute(LazyClock history) => Cache(history, log.UnionClock(history.Tips));

    public int[] HeadsOf(LazyClock history) => log.Merges.HeadsOf(history.Tips);

    /// <summary>Adds a small clock for the next entry.</summary>
    public HistoryClock Add(HistoryClock clock)
    {
        Store(clock);
        return clock;
    }

    /// <summary>Adds the clock of the next entry, which is a fork or merge. Returns null if there was no time to compute it.</summary>
    public HistoryClock? Add(ReadOnlySpan<int> prev)
    {
        if (AreSmall || prev.IsEmpty) return Add(Unite(HistoryClock.Empty, prev));
        if (prev.SequenceEqual(log.LinksOf(_lastJunction)))
        {
            AddShared(_lastJunction);
        }
        else
        {
            _lastJunction = _indexOfEntry.Count;
            Store(Create(prev));
        }
        return Stored(_lastJunction) as HistoryClock ?? LazyOf(_lastJunction)!.Cached;
    }

    /// <summary>Adds the clock of the next of the <see cref="SharedMerges"/>.</summary>
    public void AddMerge(ReadOnlySpan<int> links)
    {
        _distinct.Add(Create(links));
        _indexOfMerge.Add(_distinct.Count - 1);
    }

    /// <summary>Makes the next entry share the clock of the given earlier entry.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void AddShared(int entry) => _indexOfEntry.Add(_indexOfEntry[entry]);

    /// <summary>Makes the next <paramref name="count"/> entries share the clock of the given earlier entry.</summary>
    public void AddShared(int entry, int count) => _indexOfEntry.AddRun(_indexOfEntry[entry], 0, count);

    /// <summary>Estimates the bytes that an entry's clock adds to those of its predecessors, whether or not these clocks are kept.</summary>
    public int AddedBytesOf(int entry)
    {
        int[] prev = log.PrevOf(entry).ToArray();
        List<HistoryClock> sources = [.. prev.Select(Stored).OfType<HistoryClock>()];
        // Computing all lazy clocks would be slow. The latest merge usually has the largest history, and so shares the most.
        var latest = prev.Select(LazyOf).OfType<LazyClock>().MaxBy(lazy => (lazy.Tips.Length > 1, lazy.Tips[^1]));
        var start = latest?.Value ?? HistoryClock.Empty;
        sources.Add(start);
        return Unite(start, prev).UnsharedBytes(sources);
    }

    private ClockWalk Walk => field ??= new(log, this);

    private AncestorSearch Search => field ??= new(log, this);

    private Queue<LazyClock> Cached => field ??= new();

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private object Stored(int entry) => _distinct[entry < 0 ? _indexOfMerge[~entry] : _indexOfEntry[entry]];

    private void Store(object clock)
    {
        _indexOfEntry.Add(_distinct.Count);
        _distinct.Add(clock);
    }

    // Returns a clock to keep for good if the allowances have room, and otherwise a lazy one.
    private object Create(ReadOnlySpan<int> prev)
    {
        _bytes.Refill(_indexOfEntry.Count + _indexOfMerge.Count, prev.Length);
        _steps.Refill(_indexOfEntry.Count + _indexOfMerge.Count, prev.Length);
        if (!_steps.HasRoom) return CreateLazy(prev);
        var sources = _bytes.HasRoom ? new List<HistoryClock>(prev.Length) : null;
        var clock = Walk.Unite(HistoryClock.Empty, prev, sources);
        _steps.Spend(Walk.Steps);
        if (sources is null)
        {
            var lazy = CreateLazy(prev);
            Cache(lazy, clock);
            return lazy;
        }
        _bytes.Spend(clock.UnsharedBytes(sources));
        return clock;
    }

    private LazyClock CreateLazy(ReadOnlySpan<int> prev)
    {
        var lazy = new LazyClock(this, prev.ToArray());
        Array.Sort(lazy.Tips);
        return lazy;
    }

    private HistoryClock Cache(LazyClock history, HistoryClock clock)
    {
        if (Cached.Count == CachedMax) Cached.Dequeue().Cached = null;
        Cached.Enqueue(history);
        history.SearchSteps = 0;
        return history.Cached = clock;
    }

    private const int CachedMax = 16;
    private const int SmallChainsMax = 64;   // A whole clock of so many chains takes 440 bytes.
}
