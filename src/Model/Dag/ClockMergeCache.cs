using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Hhs.Model;

/// <summary>Caches the results of merging vector clocks, so that repeated merges allocate little.</summary>
/// <remarks>
/// A clock is a trie, and merging two large, different clocks allocates a new trie.
/// The cache stores the result for a pair of subtries, so an entry allocates only for the parts that are new.
/// A full cache is emptied. No result evicts another, because identity hashes would then make the same log cost more in one run than in the next.
/// </remarks>
internal sealed class ClockMergeCache
{
    private Dictionary<Pair, object>? _results;   // It is allocated on first use, because the small clocks of most logs never need it.

    /// <summary>The pairs of nodes that merges with this cache have compared.</summary>
    public long Steps { get; set; }

    public bool TryGet(object a, object b, [NotNullWhen(true)] out object? merged)
    {
        merged = null;
        return _results is not null && _results.TryGetValue(new(a, b), out merged);
    }

    public void Set(object a, object b, object merged)
    {
        _results ??= [];
        if (_results.Count == Capacity) Clear();
        _results[new(a, b)] = merged;
    }

    public void Clear() => _results?.Clear();

    private readonly record struct Pair(object A, object B)
    {
        public bool Equals(Pair other) => ReferenceEquals(A, other.A) && ReferenceEquals(B, other.B);

        public override int GetHashCode() => (RuntimeHelpers.GetHashCode(A) * 31) + RuntimeHelpers.GetHashCode(B);
    }

    internal const int Capacity = 900;   // The table grows to 919 slots for so many, which take 33 KB.
}
