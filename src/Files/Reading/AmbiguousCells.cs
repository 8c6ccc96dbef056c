namespace Hhs.Files.Reading;

/// <summary>Evidence for choosing between two readings of a column, such as decimal point or comma, and day or month first.</summary>
internal sealed class AmbiguousCells
{
    private (int Line, string Text)? _firstOnly, _secondOnly, _either;

    /// <summary>True if some cells need the first reading, and false if some need the second. Null if no cell decides, or if the cells disagree.</summary>
    public bool? IsFirst => (_firstOnly, _secondOnly) switch { (not null, null) => true, (null, not null) => false, _ => null };

    /// <summary>A cell whose value differs between the readings, if no other cell decides the reading. Otherwise null.</summary>
    public (int Line, string Text)? Ambiguous => _firstOnly is null && _secondOnly is null ? _either : null;

    /// <summary>Returns a cell that is invalid in the given reading, or null if all cells are valid.</summary>
    public (int Line, string Text)? InvalidIn(bool first) => first ? _secondOnly : _firstOnly;

    /// <summary>Records the readings of one cell.</summary>
    /// <param name="first">The value in the first reading, or null if the cell is invalid in that reading.</param>
    /// <param name="second">The value in the second reading, or null if the cell is invalid in that reading.</param>
    /// <param name="cell">The cell's line number and text.</param>
    public void Add(object? first, object? second, (int, string) cell)
    {
        if (second is null) _firstOnly ??= cell;
        else if (first is null) _secondOnly ??= cell;
        else if (!first.Equals(second)) _either ??= cell;
    }
}
