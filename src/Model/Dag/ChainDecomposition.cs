using System.Runtime.CompilerServices;

namespace Hhs.Model;

/// <summary>Splits a growing graph into chains, in which each entry is an ancestor of the next. Every entry is in exactly one chain.</summary>
/// <remarks>
/// A new entry extends the chain of a predecessor, if that predecessor is still the last entry of its chain. Otherwise the entry reuses
/// a chain whose last entry is an ancestor. Only if no such chain is found does the entry start a new chain.
/// Reuse keeps the number of chains close to the number of simultaneous writers, instead of growing with every fork.
/// The choice is greedy. It affects only performance, never a result.
/// </remarks>
internal sealed class ChainDecomposition
{
    private Chain[] _chains = new Chain[4];
    // The chains that are free for reuse by a new entry. A chain becomes free when its last entry gets a successor in another chain, for example in a merge.
    private readonly List<int> _idle = [];

    private struct Chain
    {
        public RunLengthList Entries;
        public IntList Junctions;
        public bool Idle;
    }

    public int Count { get; private set; }

    /// <summary>Returns the number of entries in the chain.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int LengthOf(int chain) => _chains[chain].Entries.Count;

    /// <summary>Returns the number of the entry at a position in the chain.</summary>
    public int EntryAt(int chain, int position) => _chains[chain].Entries[position];

    /// <summary>
    /// Returns the positions of the chain's junctions. An ordinary entry has one predecessor, the previous entry of its chain.
    /// Every other entry is a junction.
    /// </summary>
    public ref readonly IntList JunctionsOf(int chain) => ref _chains[chain].Junctions;

    /// <summary>
    /// Chooses a chain for a new entry that cannot extend a predecessor's chain.
    /// <paramref name="history"/> holds the new entry's ancestors. An idle chain can be reused if all its entries are among them.
    /// If no such chain is found, or the ancestors are unknown, a new chain starts.
    /// </summary>
    public int ChooseChain(HistoryClock? history)
    {
        int last = Math.Max(0, _idle.Count - IdleProbesMax);
        for (int i = _idle.Count - 1; history is not null && i >= last; i--)
        {
            int chain = _idle[i];
            if (history.Get(chain) != LengthOf(chain)) continue;
            _idle.RemoveAt(i);
            _chains[chain].Idle = false;
            return chain;
        }
        if (Count == _chains.Length) Array.Resize(ref _chains, Count * 2);
        return Count++;
    }

    /// <summary>Appends an entry to a chain, and returns the entry's position in the chain.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int Append(int chain, int entry, bool isJunction)
    {
        ref var target = ref _chains[chain];
        if (isJunction) target.Junctions.Add(target.Entries.Count);
        target.Entries.Add(entry);
        return target.Entries.Count - 1;
    }

    /// <summary>Appends consecutively numbered entries, each of which has the previous entry as its only predecessor.</summary>
    public void AppendRun(int chain, int first, int count) => _chains[chain].Entries.AddRun(first, 1, count);

    /// <summary>
    /// Marks a chain (a linear sequence of entries) as available for reuse.
    /// Call it when an entry of another chain has this chain's last entry as a predecessor.
    /// </summary>
    public void MarkIdle(int chain)
    {
        if (_chains[chain].Idle) return;
        if (_idle.Count == IdleCapacity)
        {
            // The list of reusable chains is full. Forget its older half, which is the least likely to be reused.
            for (int i = 0; i < IdleCapacity / 2; i++) _chains[_idle[i]].Idle = false;
            _idle.RemoveRange(0, IdleCapacity / 2);
        }
        _chains[chain].Idle = true;
        _idle.Add(chain);
    }

    private const int IdleCapacity = 1024;
    private const int IdleProbesMax = 64;
}
