using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Hhs.Model.Dag;

/// <summary>A cache of merged clock subtries, so that merging the same two subtries again allocates nothing.</summary>
/// <remarks>
/// Without the cache, each entry that merges two large, different histories would allocate a new trie. A hostile peer could then
/// consume kilobytes of memory with each small entry. With the cache, an entry costs only the nodes that its own predecessors changed.
/// The cache is direct-mapped, so a newer merge evicts an older merge.
/// One attack remains: merging m and n entries with large, different histories in all m*n ways costs a trie each. It needs thousands of valid entries.
/// </remarks>
internal sealed class ClockMergeCache
{
    private Slot[]? _slots;   // The table is allocated only when a clock has more than one node.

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
