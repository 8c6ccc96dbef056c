using System.Numerics;
using Hhs.Model.Dag;
using Hhs.Model.Packing;

namespace Hhs.Actors.Journal;

/// <summary>Maps the arrival numbers of a log's intact records to their hashes, and tracks which entries have successors.</summary>
/// <param name="stored">The hashes of the entries that are stored in blocks, block after block.</param>
internal sealed class EntryNames(ContentHash[]? stored = null)
{
    // For each block: the arrival number of its first entry, and that entry's index in the array of hashes.
    private readonly List<int> _firsts = [], _before = [];
    private int _inBlocks;   // One more than the highest arrival number in any block.
    private readonly List<ContentHash?> _names = [];   // The hashes of the records after the blocks. Null marks a damaged or missing record.
    private ulong[] _builtOn = new ulong[16];   // One bit per arrival number, set if the entry has a successor.

    /// <summary>One more than the highest arrival number.</summary>
    internal int Count => _inBlocks + _names.Count;

    /// <summary>The number of entries in blocks.</summary>
    internal int InBlocks { get; private set; }

    internal ContentHash? this[long number]
    {
        get
        {
            if (number >= _inBlocks) return number < Count ? _names[(int)number - _inBlocks] : null;
            int block = _firsts.BinarySearch((int)number);
            if (block < 0) block = ~block - 1;
            if (block < 0) return null;
            int at = _before[block] + (int)number - _firsts[block];
            int end = block + 1 < _before.Count ? _before[block + 1] : InBlocks;
            return at < end ? stored![at] : null;   // A number between two blocks belongs to a missing record.
        }
    }

    /// <summary>Adds the entries of a block. Blocks must be added in order, and before any single record.</summary>
    /// <returns>False if an entry has a missing predecessor, or if the block's list of predecessors is malformed.</returns>
    internal bool TryAdd(int first, LogBlock block)
    {
        if (_names.Count > 0) throw new InvalidOperationException("a block cannot follow single records");
        var prev = block.Prev.Span;
        int at = 0;
        if (first < _inBlocks) return false;
        bool hasGaps = InBlocks < _inBlocks;
        Grow(first + block.Count);
        for (int number = first; number < first + block.Count; number++)
        {
            if (!Varint.TryRead(prev, ref at, out long links)) return false;
            for (; links > 0; links--)
            {
                if (!Varint.TryRead(prev, ref at, out long distance) || distance < 1 || distance > number) return false;
                long before = number - distance;
                bool isInEarlierBlock = before < first;
                if (isInEarlierBlock && (before >= _inBlocks || (hasGaps && this[before] is null))) return false;   // The predecessor is missing.
                Mark(number - (int)distance);
            }
        }
        if (at != prev.Length) return false;
        _firsts.Add(first);
        _before.Add(InBlocks);
        _inBlocks = first + block.Count;
        InBlocks += block.Count;
        return true;
    }

    /// <summary>Adds a single record, whose number must be higher than all earlier numbers.</summary>
    internal void Add(long number, ContentHash name, List<long> prev)
    {
        while (Count < number) _names.Add(null);
        _names.Add(name);
        Grow(Count);
        foreach (long before in prev) Mark((int)before);
    }

    /// <summary>Marks a record as missing. The record must not be in a block.</summary>
    internal void Withdraw(long number) => _names[(int)number - _inBlocks] = null;

    /// <summary>Returns the heads, which are the entries without a successor, in arrival order.</summary>
    internal IEnumerable<ContentHash> Tips()
    {
        for (int word = 0; word * 64 < Count; word++)
        {
            for (ulong free = ~_builtOn[word]; free != 0; free &= free - 1)
            {
                int number = (word * 64) + BitOperations.TrailingZeroCount(free);
                if (number >= Count) yield break;
                if (this[number] is { } name) yield return name;
            }
        }
    }

    private void Mark(int number) => _builtOn[number >> 6] |= 1UL << (number & 63);

    private void Grow(int count)
    {
        if (count > _builtOn.Length * 64) Array.Resize(ref _builtOn, Math.Max(_builtOn.Length * 2, (count / 64) + 1));
    }
}
