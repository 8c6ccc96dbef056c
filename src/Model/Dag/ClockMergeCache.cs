using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Hhs.Model.Dag;

/// <summary>Caches the results of merging vector clocks, so that repeated merges allocate little.</summary>
/// <remarks>
/// A clock is a trie, and merging two large, different clocks allocates a new trie.
/// The cache stores the result for a pair of subtries, so an entry allocates only for the parts that are new.
/// Each pair maps to one slot, and a newer result can evict an older one.
/// </remarks>
internal sealed class ClockMergeCache
{
    private Slot[]? _slots;   // The cache's table. It is allocated on first use, because the small clocks of most logs never need it.

    /// <summary>The pairs of nodes that merges with this cache have compared.</summary>
    public long Steps { get; set; }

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

    public void Clear() => _slots.AsSpan().Clear();

    private static int IndexOf(object a, object b) =>
        ((RuntimeHelpers.GetHashCode(a) * 31) + RuntimeHelpers.GetHashCode(b)) & (Slots - 1);

    private struct Slot
    {
        public object? A, B, Merged;
    }

    private const int Slots = 1024;
}
