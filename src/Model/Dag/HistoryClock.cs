using System.Runtime.CompilerServices;

namespace Hhs.Model.Dag;

/// <summary>
/// The vector clock of a history (a set of log entries with all their ancestors).
/// The log is split into chains, in which each entry is an ancestor of the next.
/// The clock counts how many entries of each chain the history contains.
/// </summary>
/// <remarks>
/// A history that contains an entry also contains all earlier entries of that chain, so one count per chain describes the history fully.
/// The clock is an immutable radix trie with 16 slots per node, and clocks share equal subtries.
/// <see cref="Get"/> and <see cref="With"/> take time proportional to the trie's height.
/// <see cref="Max(HistoryClock, HistoryClock)"/> and <see cref="Differences"/> take time proportional to the unshared nodes.
/// </remarks>
public sealed class HistoryClock
{
    // The root of the trie that holds the clock's counts. A leaf is an int[] of counts, and an inner node is an object?[] of children.
    // Each array ends after its last used slot, so the usual clock with few counts takes only a few bytes.
    private readonly object _root;
    private readonly int _height;

    private HistoryClock(object root, int height) => (_root, _height) = (root, height);

    /// <summary>The clock of the empty history.</summary>
    public static readonly HistoryClock Empty = new(Array.Empty<int>(), 0);

    /// <summary>Returns how many entries of the chain the history contains, or 0 if it contains none.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int Get(int chain)
    {
        int shift = _height * SlotBits;
        if (chain >> shift >= Slots) return 0;
        object? node = _root;
        for (; shift > 0; shift -= SlotBits)
        {
            var children = (object?[])node;
            int child = (chain >> shift) & SlotMask;
            if (child >= children.Length || (node = children[child]) is null) return 0;
        }
        var counts = (int[])node;
        int slot = chain & SlotMask;
        return slot < counts.Length ? counts[slot] : 0;
    }

    /// <summary>Returns a clock whose count for the chain is at least <paramref name="count"/>. Returns this instance if nothing changes.</summary>
    public HistoryClock With(int chain, int count)
    {
        if (Get(chain) >= count) return this;
        object root = _root;
        int height = _height;
        while (chain >> (height * SlotBits) >= Slots) (root, height) = (Lift(root), height + 1);
        return new(Set(root, height, chain, count), height);
    }

    /// <summary>Returns the clock of the union of two histories. If one history contains the other, returns that clock without copying.</summary>
    public static HistoryClock Max(HistoryClock a, HistoryClock b) => Max(a, b, null);

    /// <summary>
    /// Returns the vector clock of the union of two histories.
    /// Parts of the result are taken from the cache <paramref name="memo"/> if an earlier merge has computed them.
    /// </summary>
    internal static HistoryClock Max(HistoryClock a, HistoryClock b, ClockMergeCache? memo)
    {
        if (a._height < b._height) (a, b) = (b, a);
        object lower = b._root;
        for (int height = b._height; height < a._height; height++) lower = Lift(lower);
        object root = Merge(a._root, lower, a._height, memo);
        if (ReferenceEquals(root, a._root)) return a;
        return ReferenceEquals(root, b._root) ? b : new(root, a._height);
    }

    /// <summary>Returns the chains for which the two clocks have different counts, in ascending order.</summary>
    internal static IReadOnlyList<ClockDifference> Differences(HistoryClock left, HistoryClock right)
    {
        var found = new List<ClockDifference>();
        object a = left._root, b = right._root;
        int height = Math.Max(left._height, right._height);
        for (int i = left._height; i < height; i++) a = Lift(a);
        for (int i = right._height; i < height; i++) b = Lift(b);
        Compare(a, b, height, 0, found);
        return found;
    }

    /// <summary>Returns true if this history contains the whole of another.</summary>
    internal bool Contains(HistoryClock other)
    {
        object a = _root, b = other._root;
        for (int i = _height; i < other._height; i++) a = Lift(a);
        for (int i = other._height; i < _height; i++) b = Lift(b);
        return Contains(a, b);
    }

    /// <summary>Returns the clock with the given count for each chain.</summary>
    internal static HistoryClock Of(ReadOnlySpan<int> counts)
    {
        int height = 0;
        while (counts.Length > Slots << (height * SlotBits)) height++;
        return new(Build(counts, height), height);
    }

    /// <summary>Returns the clock with these counts, and takes ownership of the array. Its length must not exceed <see cref="Slots"/>.</summary>
    internal static HistoryClock OfLeaf(int[] counts) => new(counts, 0);

    /// <summary>Raises each count to that of this clock. The span needs an item for each chain.</summary>
    internal void Raise(Span<int> counts) => Raise(_root, _height, counts);

    /// <summary>Returns the number of entries in the history.</summary>
    internal long Sum() => Sum(_root);

    /// <summary>Combines a chain and a count into one number, which sorts by the chain and then by the count.</summary>
    internal static long Pack(int chain, int count) => ((long)chain << 32) | (uint)count;

    /// <summary>Does the same as <see cref="With"/> for each of the ascending results of <see cref="Pack"/>, but copies each node only once.</summary>
    internal HistoryClock WithAll(ReadOnlySpan<long> counts)
    {
        if (counts.IsEmpty) return this;
        object root = _root;
        int height = _height;
        while (ChainOf(counts[^1]) >> (height * SlotBits) >= Slots) (root, height) = (Lift(root), height + 1);
        return new(SetAll(root, height, counts), height);
    }

    /// <summary>Estimates the bytes of the nodes that this clock shares with none of the clocks from which it was merged.</summary>
    internal int UnsharedBytes(List<HistoryClock> sources)
    {
        var roots = new object[sources.Count];
        for (int i = 0; i < roots.Length; i++)
        {
            roots[i] = sources[i]._root;
            for (int height = sources[i]._height; height < _height; height++) roots[i] = Lift(roots[i]);
        }
        return UnsharedBytes(_root, roots);
    }

    // The others are the sources' nodes at the same place of the trie.
    private static int UnsharedBytes(object node, ReadOnlySpan<object> others)
    {
        foreach (object other in others)
        {
            if (ReferenceEquals(other, node)) return 0;
        }
        if (node is int[] counts) return ArrayHeaderBytes + (counts.Length * sizeof(int));
        var children = (object?[])node;
        int bytes = ArrayHeaderBytes + (children.Length * sizeof(long));
        Span<object> below = new object[others.Length];
        for (int i = 0; i < children.Length; i++)
        {
            if (children[i] is { } child) bytes += UnsharedBytes(child, below[..CopyChildren(others, i, child, below)]);
        }
        return bytes;
    }

    // Copies the nodes' children in one slot until it has found the wanted one, and returns their number.
    private static int CopyChildren(ReadOnlySpan<object> nodes, int slot, object wanted, Span<object> target)
    {
        int count = 0;
        foreach (object node in nodes)
        {
            if (node is not object?[] children || slot >= children.Length || children[slot] is not { } child) continue;
            if (count == 0 || !ReferenceEquals(target[count - 1], child)) target[count++] = child;
            if (ReferenceEquals(child, wanted)) break;
        }
        return count;
    }

    private static bool Contains(object? node, object? other)
    {
        if (other is null || ReferenceEquals(node, other)) return true;
        if (other is int[] counts) return ContainsCounts((int[]?)node ?? [], counts);
        object?[] own = (object?[]?)node ?? [], children = (object?[])other;
        for (int i = 0; i < children.Length; i++)
        {
            if (!Contains(i < own.Length ? own[i] : null, children[i])) return false;
        }
        return true;
    }

    private static bool ContainsCounts(int[] own, int[] counts)
    {
        for (int i = 0; i < counts.Length; i++)
        {
            if (counts[i] > (i < own.Length ? own[i] : 0)) return false;
        }
        return true;
    }

    private static long Sum(object? node)
    {
        long sum = 0;
        if (node is int[] counts) foreach (int count in counts) sum += count;
        else if (node is not null) foreach (object? child in (object?[])node) sum += Sum(child);
        return sum;
    }

    private static int ChainOf(long packed) => (int)(packed >> 32);

    private static int SlotOf(long packed, int height) => (ChainOf(packed) >> (height * SlotBits)) & SlotMask;

    private static object SetAll(object? node, int height, ReadOnlySpan<long> counts)
    {
        if (height == 0)
        {
            var leaf = CopyWithSlot((int[]?)node, SlotOf(counts[^1], 0));
            foreach (long packed in counts) leaf[SlotOf(packed, 0)] = Math.Max(leaf[SlotOf(packed, 0)], (int)(packed & int.MaxValue));
            return leaf;
        }
        var children = CopyWithSlot((object?[]?)node, SlotOf(counts[^1], height));
        while (!counts.IsEmpty)
        {
            int slot = SlotOf(counts[0], height), length = 1;
            while (length < counts.Length && SlotOf(counts[length], height) == slot) length++;
            children[slot] = SetAll(children[slot], height - 1, counts[..length]);
            counts = counts[length..];
        }
        return children;
    }

    private static object Build(ReadOnlySpan<int> counts, int height)
    {
        if (height == 0) return counts.ToArray();
        int width = 1 << (height * SlotBits);
        var children = new object?[(counts.Length + width - 1) / width];
        for (int i = 0; i < children.Length; i++) children[i] = Build(counts[(i * width)..Math.Min((i + 1) * width, counts.Length)], height - 1);
        return children;
    }

    private static void Raise(object node, int height, Span<int> counts)
    {
        if (height == 0)
        {
            int[] leaf = (int[])node;
            for (int i = 0; i < leaf.Length; i++) if (counts[i] < leaf[i]) counts[i] = leaf[i];
            return;
        }
        var children = (object?[])node;
        for (int i = 0; i < children.Length; i++)
        {
            if (children[i] is { } child) Raise(child, height - 1, counts[(i << (height * SlotBits))..]);
        }
    }

    // Wraps the node in a new root, which makes the trie one level higher.
    private static object Lift(object node) => new object?[] { node };

    private static object Set(object? node, int height, int chain, int count)
    {
        int slot = (chain >> (height * SlotBits)) & SlotMask;
        if (height == 0)
        {
            var counts = CopyWithSlot((int[]?)node, slot);
            counts[slot] = count;
            return counts;
        }
        var children = CopyWithSlot((object?[]?)node, slot);
        children[slot] = Set(children[slot], height - 1, chain, count);
        return children;
    }

    private static T[] CopyWithSlot<T>(T[]? slots, int slot)
    {
        var grown = new T[Math.Max(slots?.Length ?? 0, slot + 1)];
        slots?.CopyTo(grown, 0);
        return grown;
    }

    private static object Merge(object a, object b, int height, ClockMergeCache? memo)
    {
        if (ReferenceEquals(a, b)) return a;
        if (memo is not null) memo.Steps++;
        if (height == 0) return MergeCounts((int[])a, (int[])b);
        if (memo is not null && memo.TryGet(a, b, out var known)) return known;
        object merged = MergeChildren((object?[])a, (object?[])b, height, memo);
        memo?.Set(a, b, merged);
        return merged;
    }

    private static int[] MergeCounts(int[] a, int[] b)
    {
        int shared = Math.Min(a.Length, b.Length);
        bool aHasAll = a.Length >= b.Length, bHasAll = b.Length >= a.Length;
        for (int i = 0; i < shared; i++)
        {
            if (a[i] < b[i]) aHasAll = false;
            else if (a[i] > b[i]) bHasAll = false;
        }
        if (aHasAll) return a;
        if (bHasAll) return b;
        int[] merged = (int[])(a.Length > b.Length ? a : b).Clone();
        for (int i = 0; i < shared; i++) merged[i] = Math.Max(a[i], b[i]);
        return merged;
    }

    private static object?[] MergeChildren(object?[] a, object?[] b, int height, ClockMergeCache? memo)
    {
        // Collect the merged child nodes in a stack buffer. The result usually equals one of the two input nodes, and then no array has to be allocated.
        var merged = default(SlotBuffer);
        int length = Math.Max(a.Length, b.Length);
        bool aHasAll = true, bHasAll = true;
        for (int i = 0; i < length; i++)
        {
            object? x = i < a.Length ? a[i] : null;
            object? y = i < b.Length ? b[i] : null;
            object? both = x is not null && y is not null ? Merge(x, y, height - 1, memo) : x ?? y;
            aHasAll &= ReferenceEquals(both, x);
            bHasAll &= ReferenceEquals(both, y);
            merged[i] = both;
        }
        if (aHasAll) return a;
        return bHasAll ? b : ((Span<object?>)merged)[..length].ToArray();
    }

    private static void Compare(object? a, object? b, int height, int firstChain, List<ClockDifference> found)
    {
        if (ReferenceEquals(a, b)) return;
        if (height == 0)
        {
            int[] x = (int[]?)a ?? [], y = (int[]?)b ?? [];
            for (int i = 0; i < Slots; i++)
            {
                int left = i < x.Length ? x[i] : 0;
                int right = i < y.Length ? y[i] : 0;
                if (left != right) found.Add(new(firstChain + i, left, right));
            }
            return;
        }
        object?[] p = (object?[]?)a ?? [], q = (object?[]?)b ?? [];
        for (int i = 0; i < Math.Max(p.Length, q.Length); i++)
        {
            int first = firstChain + (i << (height * SlotBits));
            object? leftChild = i < p.Length ? p[i] : null;
            object? rightChild = i < q.Length ? q[i] : null;
            Compare(leftChild, rightChild, height - 1, first, found);
        }
    }

    [InlineArray(Slots)]
    private struct SlotBuffer
    {
        private object? _first;
    }

    private const int ArrayHeaderBytes = 24;
    private const int SlotBits = 4;
    internal const int Slots = 1 << SlotBits;
    private const int SlotMask = Slots - 1;
}

/// <summary>A chain for which two clocks have different counts.</summary>
/// <param name="Chain">The chain's number.</param>
/// <param name="Left">The number of the chain's entries in the left history.</param>
/// <param name="Right">The number of the chain's entries in the right history.</param>
internal readonly record struct ClockDifference(int Chain, int Left, int Right);
