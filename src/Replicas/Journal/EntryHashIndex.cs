using System.Numerics;

namespace Hhs.Replicas;

/// <summary>
/// Maps the arrival number (the position in the order of storing) of each undamaged entry of a log to its hash. It also tracks which entries have successors.
/// </summary>
/// <param name="stored">The hashes of the older entries, which the store has packed into blocks, in order.</param>
internal sealed class EntryHashIndex(ContentHash[]? stored = null)
{
    // For each block: the arrival number of its first entry, and that entry's index in the array of hashes.
    private readonly List<int> _blockStarts = [], _blockOffsets = [];
    private int _blocksEnd;   // One more than the highest arrival number in any block.
    // The hashes of the entries that are stored as single records, which follow the entries that are packed into blocks.
    // Null marks a damaged or missing record.
    private readonly List<ContentHash?> _hashes = [];
    private ulong[] _hasSuccessor = new ulong[16];   // One bit per arrival number, set if the entry has a successor.

    /// <summary>One more than the highest arrival number.</summary>
    internal int Count => _blocksEnd + _hashes.Count;

    /// <summary>The number of entries in blocks.</summary>
    internal int EntriesInBlocks { get; private set; }

    internal ContentHash? this[long number]
    {
        get
        {
            if (number >= _blocksEnd) return number < Count ? _hashes[(int)number - _blocksEnd] : null;
            int block = _blockStarts.BinarySearch((int)number);
            if (block < 0) block = ~block - 1;
            if (block < 0) return null;
            int at = _blockOffsets[block] + (int)number - _blockStarts[block];
            int end = block + 1 < _blockOffsets.Count ? _blockOffsets[block + 1] : EntriesInBlocks;
            return at < end ? stored![at] : null;   // If the number lies in a gap between two blocks, its record is missing.
        }
    }

    /// <summary>Adds the entries of a block. Blocks must be added in order, and before any single record.</summary>
    /// <returns>False if an entry has a missing predecessor, or if the block's list of predecessors is malformed.</returns>
    internal bool TryAdd(int first, LogBlock block)
    {
        if (_hashes.Count > 0) throw new InvalidOperationException("a block cannot follow single records");
        var prev = block.Prev.Span;
        int at = 0;
        if (first < _blocksEnd) return false;
        bool hasGaps = EntriesInBlocks < _blocksEnd;
        Grow(first + block.Count);
        for (int number = first; number < first + block.Count; number++)
        {
            if (!Varint.TryRead(prev, ref at, out long links)) return false;
            for (; links > 0; links--)
            {
                if (!Varint.TryRead(prev, ref at, out long distance) || distance < 1 || distance > number) return false;
                long predecessor = number - distance;
                bool isInEarlierBlock = predecessor < first;
                if (isInEarlierBlock && (predecessor >= _blocksEnd || (hasGaps && this[predecessor] is null))) return false;   // The predecessor is missing.
                MarkHasSuccessor(number - (int)distance);
            }
        }
        if (at != prev.Length) return false;
        _blockStarts.Add(first);
        _blockOffsets.Add(EntriesInBlocks);
        _blocksEnd = first + block.Count;
        EntriesInBlocks += block.Count;
        return true;
    }

    /// <summary>Adds a single record, whose number must be higher than all earlier numbers.</summary>
    internal void Add(long number, ContentHash hash, List<long> prev)
    {
        while (Count < number) _hashes.Add(null);
        _hashes.Add(hash);
        Grow(Count);
        foreach (long predecessor in prev) MarkHasSuccessor((int)predecessor);
    }

    /// <summary>Marks a record as missing. The record must not be in a block.</summary>
    internal void Withdraw(long number) => _hashes[(int)number - _blocksEnd] = null;

    /// <summary>Returns the heads, which are the entries without a successor, in arrival order.</summary>
    internal IEnumerable<ContentHash> Tips()
    {
        for (int word = 0; word * 64 < Count; word++)
        {
            for (ulong free = ~_hasSuccessor[word]; free != 0; free &= free - 1)
            {
                int number = (word * 64) + BitOperations.TrailingZeroCount(free);
                if (number >= Count) yield break;
                if (this[number] is { } hash) yield return hash;
            }
        }
    }

    private void MarkHasSuccessor(int number) => _hasSuccessor[number >> 6] |= 1UL << (number & 63);

    private void Grow(int count)
    {
        if (count > _hasSuccessor.Length * 64) Array.Resize(ref _hasSuccessor, Math.Max(_hasSuccessor.Length * 2, (count / 64) + 1));
    }
}
