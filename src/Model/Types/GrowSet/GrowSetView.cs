namespace Hhs.Model.Types.GrowSet;

/// <summary>The contents of a grow-only set at one version.</summary>
public sealed class GrowSetView
{
    private readonly ReplicatedGrowSet _set;
    private readonly DagVersion _at;
    private readonly Func<int, bool>? _isEffective;

    internal GrowSetView(ReplicatedGrowSet set, DagVersion at, DagVersion from) => (_set, _at, _isEffective) = (set, at, set.Counts(from));

    /// <summary>Returns true if the set contains the element.</summary>
    public bool Has(Literal element) => HasByHash(CanonicalJson.Hash(element));

    /// <summary>Returns true if the set contains the element with the given hash.</summary>
    internal bool HasByHash(ContentHash element) => AddsOf(element).Count > 0;

    /// <summary>Returns the hashes of the elements, in ordinal order.</summary>
    internal IReadOnlyList<ContentHash> ElementHashes() =>
        [.. _set.Scope.TagsWithKey(ReplicatedGrowSet.ElementsKey).Select(tag => tag.ValueAsHash!.Value).Where(HasByHash).Order()];

    /// <summary>Returns the elements, in ordinal order of their hashes.</summary>
    public IEnumerable<Literal> Elements()
    {
        var hashes = ElementHashes();
        var elements = new Dictionary<ContentHash, Literal>(hashes.Count);
        // An add operation has up to 1024 elements, so read each operation only once, in storage order.
        foreach (int entry in hashes.Select(hash => AddsOf(hash)[0]).Distinct().Order())
        {
            foreach (var element in _set.ElementsIn(entry)) elements.TryAdd(CanonicalJson.Hash(element), element);
        }
        return hashes.Select(hash => elements[hash]);
    }

    internal IReadOnlyList<int> AddsOf(ContentHash element)
    {
        var tag = _set.Scope.Tag(ReplicatedGrowSet.ElementsKey, element);
        _set.Scope.PartialData?.Require(tag);
        return _set.Scope.Log.Cover(_at, TagFilter.Of(tag), _isEffective);
    }
}

/// <summary>The difference of a grow-only set between two versions.</summary>
/// <param name="Added">The hashes of the elements that only the end version contains, in ordinal order.</param>
/// <param name="Removed">
/// The hashes of the elements that only the start version contains.
/// This happens if the end version does not include the start version, or if a permission change causes an add to be ignored.
/// </param>
/// <param name="RevisionBound">A version whose entries have the same effect at the start and at the end. Only later entries were compared.</param>
public sealed record GrowSetDelta(IReadOnlyList<ContentHash> Added, IReadOnlyList<ContentHash> Removed, DagVersion RevisionBound) : ObjectDelta(RevisionBound)
{
    /// <inheritdoc/>
    public override bool IsEmpty => Added.Count + Removed.Count == 0;
}
