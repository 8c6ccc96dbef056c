namespace Hhs.Model.Types.GrowSet;

/// <summary>A grow-only set at a version.</summary>
public sealed class GrowSetView
{
    private readonly ReplicatedGrowSet _set;
    private readonly DagVersion _at;
    private readonly Func<int, bool>? _counts;

    internal GrowSetView(ReplicatedGrowSet set, DagVersion at, DagVersion from) => (_set, _at, _counts) = (set, at, set.Counts(from));

    /// <summary>Whether an element is in the set.</summary>
    public bool Has(Literal element) => HasByHash(CanonicalJson.Hash(element));

    /// <summary>Whether the element with a hash is in the set.</summary>
    public bool HasByHash(ContentHash element) => AddsOf(element).Count > 0;

    /// <summary>The hashes of the elements, in ordinal order.</summary>
    public IReadOnlyList<ContentHash> ElementHashes() =>
        [.. _set.Scope.TagsWithKey(ReplicatedGrowSet.ElementsKey).Select(tag => tag.ValueAsHash!.Value).Where(HasByHash).Order()];

    /// <summary>The elements, in ordinal order of their hashes.</summary>
    public IEnumerable<Literal> Elements()
    {
        var hashes = ElementHashes();
        var elements = new Dictionary<ContentHash, Literal>(hashes.Count);
        // An add has up to a thousand elements. Each add is read once, in the order in which they were stored.
        foreach (int entry in hashes.Select(hash => AddsOf(hash)[0]).Distinct().Order())
        {
            foreach (var element in _set.ElementsIn(entry)) elements.TryAdd(CanonicalJson.Hash(element), element);
        }
        return hashes.Select(hash => elements[hash]);
    }

    internal IReadOnlyList<int> AddsOf(ContentHash element)
    {
        var tag = _set.Scope.Tag(ReplicatedGrowSet.ElementsKey, element);
        _set.Scope.Held?.Require(tag);
        return _set.Scope.Log.Cover(_at, TagFilter.Of(tag), _counts);
    }
}

/// <summary>Difference of a grow-only set between two versions.</summary>
/// <param name="Added">Hashes that the end has and the start has not, in ordinal order.</param>
/// <param name="Removed">The reverse: when the end is not later, or authority has made adds void.</param>
/// <param name="RevisionBound">A version below which nothing differs.</param>
public sealed record GrowSetDelta(IReadOnlyList<ContentHash> Added, IReadOnlyList<ContentHash> Removed, DagVersion RevisionBound) : ObjectDelta(RevisionBound)
{
    /// <inheritdoc/>
    public override bool IsEmpty => Added.Count + Removed.Count == 0;
}
