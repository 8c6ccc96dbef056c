using Hhs.Model.Types.Sequence;

namespace Hhs.Model.Types.Text;

/// <summary>The contents of a replicated text at one version.</summary>
public sealed class TextView : RunView
{
    private readonly ReplicatedText _text;

    internal TextView(ReplicatedText text, DagVersion at, DagVersion from)
        : base(text, at, from) => _text = text;

    /// <summary>The whole text.</summary>
    public string Text => string.Create(Count, this, static (units, view) =>
    {
        foreach (var (first, length) in view.VisibleRanges())
        {
            view._text.Units(first, length).CopyTo(units);
            units = units[length..];
        }
    });

    /// <summary>The UTF-16 unit at an index.</summary>
    /// <exception cref="ArgumentOutOfRangeException">There is no such index.</exception>
    public char this[int index] => UnitAt(PlaceAt(index));

    /// <summary>Returns <paramref name="length"/> UTF-16 code units, starting at <paramref name="index"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The range is outside the text.</exception>
    internal string Substring(int index, int length)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(length);
        return string.Create(length, (View: this, Index: index), static (units, from) =>
        {
            for (int i = 0; i < units.Length; i++) units[i] = from.View[from.Index + i];
        });
    }

    /// <summary>Returns the splices that turn the text of <paramref name="start"/> into this text.</summary>
    internal TextDelta DeltaFrom(TextView start)
    {
        var bound = _text.BoundOf(start.At, At);
        return new(RunDelta.Between(start, this, bound).Select(s => new TextSplice(s.Index, s.Removed, string.Concat(s.Places.Select(UnitAt)))).ToArray(),
            bound);
    }

    private char UnitAt(int place) => _text.Units(place, 1)[0];
}

/// <summary>The difference between two versions of a text.</summary>
/// <param name="Splices">The changes, in ascending order of index. Apply them from last to first, because the indices refer to the old text.</param>
/// <param name="RevisionBound">The point in the history where the comparison began. Entries up to this point have the same effect in both versions.</param>
public sealed record TextDelta(IReadOnlyList<TextSplice> Splices, DagVersion RevisionBound) : ObjectDelta(RevisionBound)
{
    /// <inheritdoc/>
    public override bool IsEmpty => Splices.Count == 0;
}

/// <summary>One change to a text, which replaces a range of UTF-16 code units.</summary>
/// <param name="Index">The start of the range in the old text.</param>
/// <param name="Removed">The number of code units removed at that index.</param>
/// <param name="Inserted">The text inserted at that index.</param>
public sealed record TextSplice(int Index, int Removed, string Inserted);
