using System.Numerics;
using System.Runtime.InteropServices;

namespace Hhs.Model;

/// <summary>Computes the vector clock of a history, by walking back from its heads to entries whose clocks are in memory.</summary>
/// <remarks>The walk visits each entry at most once. It visits newer entries first, because their clocks often cover the older ones.</remarks>
internal sealed class ClockWalk(DagLog log, EntryClocks clocks)
{
    private readonly ClockMergeCache _merges = new();
    private Buffers? _buffers;
    private long _number, _stepsSinceClear;

    /// <summary>The entries and trie nodes that the last walk has visited.</summary>
    public long Steps { get; private set; }

    /// <summary>Returns the clock of the union of a history and the histories of some entries.</summary>
    /// <param name="clock">The first history.</param>
    /// <param name="tips">The entries and <see cref="SharedMerges"/>.</param>
    /// <param name="kept">Receives the permanent clocks with which the result may share nodes.</param>
    public HistoryClock Unite(HistoryClock clock, ReadOnlySpan<int> tips, List<HistoryClock>? kept = null)
    {
        // The buffers are put back only at the end, so that an exception leaves nothing behind for the next walk.
        var buffers = _buffers ?? new();
        _buffers = null;
        _number++;
        (Steps, _merges.Steps) = (0, 0);
        buffers.Start(log.Count);
        AddPending(buffers, tips);
        HistoryClock? previous = null;
        while (buffers.TryTakeNewest(out int entry))
        {
            if (entry >= 0)
            {
                if (log.Includes(clock, entry)) continue;
                buffers.Counts.Add(HistoryClock.Pack(log.ChainOf(entry), log.PositionInChain(entry) + 1));
            }
            var lazy = clocks.LazyOf(entry);
            if (lazy is { Cached: null })
            {
                if (lazy.LastWalk != _number) AddPending(buffers, lazy.Tips);
                lazy.LastWalk = _number;
                continue;
            }
            var ancestors = clocks[entry];
            if (ancestors == previous) continue;
            previous = ancestors;
            if (lazy is null) kept?.Add(ancestors);
            clock = HistoryClock.Max(clock, ancestors, _merges);
        }

        // The visited entries are added last. Before, a clock that counts one of them would wrongly cover its unvisited ancestors.
        buffers.Counts.Sort();
        clock = clock.WithAll(CollectionsMarshal.AsSpan(buffers.Counts));
        buffers.Counts.Clear();
        _buffers = buffers;
        Steps += _merges.Steps;
        TrimMergeCache();
        return clock;
    }

    // The cache keeps the nodes of discarded clocks alive. Each step can have allocated such a node.
    private void TrimMergeCache()
    {
        _stepsSinceClear += Steps;
        if (_stepsSinceClear <= log.Count) return;
        _merges.Clear();
        _stepsSinceClear = 0;
    }

    private void AddPending(Buffers buffers, ReadOnlySpan<int> entries)
    {
        Steps += entries.Length;
        foreach (int entry in entries) buffers.Add(entry);
    }

    private sealed class Buffers
    {
        private readonly Stack<int> _pendingMerges = [];
        private ulong[] _pending = [];   // One bit for each entry of the log.
        private int _pendingCount, _wordsInUse;

        public List<long> Counts { get; } = [];

        public void Start(int entries)
        {
            int words = (entries / WordBits) + 1;
            if (_pending.Length < words) _pending = new ulong[words * 2];
            _wordsInUse = 0;
        }

        public void Add(int entry)
        {
            if (entry < 0)
            {
                _pendingMerges.Push(entry);
                return;
            }
            var (word, bit) = (entry / WordBits, 1UL << (entry % WordBits));
            if ((_pending[word] & bit) != 0) return;
            _pending[word] |= bit;
            _pendingCount++;
            _wordsInUse = Math.Max(_wordsInUse, word + 1);
        }

        public bool TryTakeNewest(out int entry)
        {
            if (_pendingMerges.TryPop(out entry)) return true;
            if (_pendingCount == 0) return false;
            if (_pending[_wordsInUse - 1] == 0) _wordsInUse = _pending.AsSpan(0, _wordsInUse).LastIndexOfAnyExcept(0UL) + 1;
            int word = _wordsInUse - 1, bit = BitOperations.Log2(_pending[word]);
            _pending[word] ^= 1UL << bit;
            _pendingCount--;
            entry = (word * WordBits) + bit;
            return true;
        }

        private const int WordBits = 64;
    }
}
