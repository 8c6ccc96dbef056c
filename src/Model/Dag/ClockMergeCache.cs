using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Hhs.Model.Dag;

/// <summary>Caches the results of merging vector clocks. A clock is a trie, and merging the same two subtries again then allocates nothing.</summary>
/// <remarks>
/// Without the cache, each log entry that merges two large, different histories would allocate a new trie.
/// A hostile peer could then consume kilobytes of memory with each small entry.
/// With the cache, an entry allocates only the trie nodes that its own predecessors changed.
/// Each pair of subtries maps to one slot, so a newer result can evict an older one.
/// One attack remains. A peer can write two groups of entries with large, different histories, and merge each pair from the two groups.
/// Each pair costs a new trie, but the attack needs thousands of valid entries.
/// </remarks>
internal sealed class ClockMergeCache
{
    private Slot[]? _slots;   // The cache's table. It is allocated on first use, because the small clocks of most logs never need it.

    public bool TryGet(object a, object b, [NotNullWhen(true)] out object? merged)
    {
        merged = null;
        if (_slots is null) return false;
        ref var slot = ref _slots[IndexOf(a, b)];
        if (!ReferenceEquals(slot.A, a) || !ReferenceEquals(slot.B, b)) return false;
        merged = slot.Merged!;
        return true;
    }

    public void Set(object a, object b, object merged)
    {
        _slots ??= new Slot[Slots];
        _slots[IndexOf(a, b)] = new() { A = a, B = b, Merged = merged };
    }

    private static int IndexOf(object a, object b) =>
        ((RuntimeHelpers.GetHashCode(a) * 31) + RuntimeHelpers.GetHashCode(b)) & (Slots - 1);

    private struct Slot
    {
        public object? A, B, Merged;
    }

    private const int Slots = 1024;
}
