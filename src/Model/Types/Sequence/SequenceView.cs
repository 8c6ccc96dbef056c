namespace Hhs.Model.Types.Sequence;

/// <summary>A list at a version.</summary>
public sealed class SequenceView : RunView
{
    private readonly ReplicatedSequence _sequence;

    internal SequenceView(ReplicatedSequence sequence, DagVersion at, DagVersion from)
        : base(sequence, at, from) => _sequence = sequence;

    /// <summary>The item at an index.</summary>
    /// <exception cref="ArgumentOutOfRangeException">There is no such index.</exception>
    public Literal this[int index] => ItemOf(PlaceAt(index));

    /// <summary>The items in order.</summary>
    public IEnumerable<Literal> Items()
    {
        foreach (var (first, length) in Stretches())
        {
            for (int place = first; place < first + length; place++) yield return ItemOf(place);
        }
    }

    /// <summary>What turns the list of another version into this one: splices by ascending index of the other list.</summary>
    public SequenceDelta DeltaFrom(SequenceView start)
    {
        var bound = _sequence.BoundOf(start.At, At);
        return new([.. RunDelta.Between(start, this, bound).Select(s => new SequenceSplice(s.Index, s.Removed, [.. s.Places.Select(ItemOf)]))],
            bound);
    }

    private Literal ItemOf(int place) => _sequence.ItemAt(State.ElementAt(place));
}

/// <summary>Difference of a list between two versions.</summary>
/// <param name="Splices">By ascending index; apply from the last to the first, as indices are those of the old list.</param>
/// <param name="RevisionBound">A version below which nothing differs.</param>
public sealed record SequenceDelta(IReadOnlyList<SequenceSplice> Splices, DagVersion RevisionBound) : ObjectDelta(RevisionBound)
{
    /// <inheritdoc/>
    public override bool IsEmpty => Splices.Count == 0;
}

/// <summary>One change of a list.</summary>
/// <param name="Index">Index in the old list.</param>
/// <param name="Removed">How many items leave there.</param>
/// <param name="Inserted">The items that come in their place.</param>
public sealed record SequenceSplice(int Index, int Removed, IReadOnlyList<Literal> Inserted);
