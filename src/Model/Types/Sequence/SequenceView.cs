namespace Hhs.Model.Types.Sequence;

/// <summary>The items of a list at one version.</summary>
public sealed class SequenceView : RunView
{
    private readonly ReplicatedSequence _sequence;

    internal SequenceView(ReplicatedSequence sequence, DagVersion at, DagVersion from)
        : base(sequence, at, from) => _sequence = sequence;

    /// <summary>The item at an index.</summary>
    /// <exception cref="ArgumentOutOfRangeException">There is no such index.</exception>
    public Literal this[int index] => ItemOf(PlaceAt(index));

    /// <summary>Returns the items in order.</summary>
    public IEnumerable<Literal> Items()
    {
        foreach (var (first, length) in VisibleRanges())
        {
            for (int place = first; place < first + length; place++) yield return ItemOf(place);
        }
    }

    /// <summary>
    /// Returns the splices that turn the list of <paramref name="start"/> into this list, in ascending order of their indices in <paramref name="start"/>.
    /// </summary>
    internal SequenceDelta DeltaFrom(SequenceView start)
    {
        var bound = _sequence.BoundOf(start.At, At);
        return new(RunDelta.Between(start, this, bound).Select(s => new SequenceSplice(s.Index, s.Removed, s.Places.Select(ItemOf).ToArray())).ToArray(),
            bound);
    }

    private Literal ItemOf(int place) => _sequence.ItemAt(State.ElementAt(place));
}

/// <summary>The difference of a list between two versions.</summary>
/// <param name="Splices">The changes, in ascending order of index. Apply them from last to first, because the indices refer to the old list.</param>
/// <param name="RevisionBound">The point in the history where the comparison began. Entries up to this point have the same effect in both versions.</param>
public sealed record SequenceDelta(IReadOnlyList<SequenceSplice> Splices, DagVersion RevisionBound) : ObjectDelta(RevisionBound)
{
    /// <inheritdoc/>
    public override bool IsEmpty => Splices.Count == 0;
}

/// <summary>One change to a list, which replaces a range of items.</summary>
/// <param name="Index">The start of the range in the old list.</param>
/// <param name="Removed">The number of items removed at that index.</param>
/// <param name="Inserted">The items inserted at that index.</param>
public sealed record SequenceSplice(int Index, int Removed, IReadOnlyList<Literal> Inserted);
