using System.Numerics;
using Hhs.Model.Dag;
using Hhs.Model.Packing;

namespace Hhs.Actors.Journal;

/// <summary>The names of a log's intact records by arrival number, and which of them others build on.</summary>
/// <param name="stored">The names of the entries that come in blocks, one block's behind the other's.</param>
internal sealed class EntryNames(ContentHash[]? stored = null)
{
    private readonly List<int> _firsts = [], _before = [];   // the number of each block's first entry, and how many names are before that entry's
    private int _inBlocks;   // one more than the highest number in them
    private readonly List<ContentHash?> _names = [];   // of what came after the blocks; null where nothing intact is
    private ulong[] _builtOn = new ulong[16];   // a bit a number

    /// <summary>One more than the highest number.</summary>
    internal int Count => _inBlocks + _names.Count;

    /// <summary>How many entries came in blocks.</summary>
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
            return at < end ? stored![at] : null;   // null between two blocks, where records are gone
        }
    }

    /// <summary>Takes the entries of a block, which come after those of the block before.</summary>
    /// <returns>False if they build on a missing entry, or their list of predecessors is malformed.</returns>
    internal bool TryAdd(int first, LogBlock block)
    {
        if (_names.Count > 0) throw new InvalidOperationException("a block after single records");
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
                if (isInEarlierBlock && (before >= _inBlocks || (hasGaps && this[before] is null))) return false;   // it builds on what is gone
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

    /// <summary>Takes an entry of a number above all others.</summary>
    internal void Add(long number, ContentHash name, List<long> prev)
    {
        while (Count < number) _names.Add(null);
        _names.Add(name);
        Grow(Count);
        foreach (long before in prev) Mark((int)before);
    }

    /// <summary>Forgets a record that came after the blocks.</summary>
    internal void Withdraw(long number) => _names[(int)number - _inBlocks] = null;

    /// <summary>The entries that no other builds on, in the order of their numbers.</summary>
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
