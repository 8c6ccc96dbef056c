using Hhs.Model.Types.Sequence;

namespace Hhs.Model.Types.Text;

/// <summary>A text at a version.</summary>
public sealed class TextView : RunView
{
    private readonly ReplicatedText _text;

    internal TextView(ReplicatedText text, DagVersion at, DagVersion from)
        : base(text, at, from) => _text = text;

    /// <summary>The whole text.</summary>
    public string Text => string.Create(Count, this, static (units, view) =>
    {
        foreach (var (first, length) in view.Stretches())
        {
            view._text.Units(first, length).CopyTo(units);
            units = units[length..];
        }
    });

    /// <summary>The UTF-16 unit at an index.</summary>
    /// <exception cref="ArgumentOutOfRangeException">There is no such index.</exception>
    public char this[int index] => UnitAt(PlaceAt(index));

    /// <summary>A part of the text.</summary>
    /// <exception cref="ArgumentOutOfRangeException">There is no such part.</exception>
    public string Substring(int index, int length)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(length);
        return string.Create(length, (View: this, Index: index), static (units, from) =>
        {
            for (int i = 0; i < units.Length; i++) units[i] = from.View[from.Index + i];
        });
    }

    /// <summary>What turns the text of another version into this one.</summary>
    public TextDelta DeltaFrom(TextView start)
    {
        var bound = _text.BoundOf(start.At, At);
        return new([.. RunDelta.Between(start, this, bound).Select(s => new TextSplice(s.Index, s.Removed, string.Concat(s.Places.Select(UnitAt))))],
            bound);
    }

    private char UnitAt(int place) => _text.Units(place, 1)[0];
}

/// <summary>Difference of a text between two versions.</summary>
/// <param name="Splices">By ascending index; apply from the last to the first, as indices are those of the old text.</param>
/// <param name="RevisionBound">A version below which nothing differs.</param>
public sealed record TextDelta(IReadOnlyList<TextSplice> Splices, DagVersion RevisionBound) : ObjectDelta(RevisionBound)
{
    /// <inheritdoc/>
    public override bool IsEmpty => Splices.Count == 0;
}

/// <summary>One change of a text, in UTF-16 units.</summary>
/// <param name="Index">Index in the old text.</param>
/// <param name="Removed">How many units leave there.</param>
/// <param name="Inserted">The text that comes in their place.</param>
public sealed record TextSplice(int Index, int Removed, string Inserted);
