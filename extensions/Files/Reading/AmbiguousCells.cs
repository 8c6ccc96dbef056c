namespace Hhs.Files;

/// <summary>
/// Collects evidence for choosing between two ways to read a column's cells.
/// Examples are decimal point versus decimal comma, and day first versus month first.
/// </summary>
internal sealed class AmbiguousCells
{
    private (int Line, string Text)? _firstOnly, _secondOnly, _either;

    /// <summary>
    /// Tells which of two ways to parse a column is right, such as day first or month first.
    /// True if some cells are valid only in the first way, and false if some are valid only in the second. Null if neither or both is the case.
    /// </summary>
    public bool? IsFirst => (_firstOnly, _secondOnly) switch { (not null, null) => true, (null, not null) => false, _ => null };

    /// <summary>
    /// A cell that has two possible values, such as the date 01/02/2024.
    /// Null if there is no such cell, or if another cell shows which way to parse the column.
    /// </summary>
    public (int Line, string Text)? Ambiguous => _firstOnly is null && _secondOnly is null ? _either : null;

    /// <summary>
    /// Returns a cell that cannot be parsed in the chosen way, or null if all cells can.
    /// <paramref name="first"/> chooses between the two ways, such as decimal point (true) and decimal comma (false).
    /// </summary>
    public (int Line, string Text)? InvalidIn(bool first) => first ? _secondOnly : _firstOnly;

    /// <summary>Records the results of parsing one cell in two alternative ways, such as with a decimal point and with a decimal comma.</summary>
    /// <param name="first">The result of the first way, or null if the cell cannot be parsed that way.</param>
    /// <param name="second">The result of the second way, or null if the cell cannot be parsed that way.</param>
    /// <param name="cell">The cell's line number and text.</param>
    public void Add(object? first, object? second, (int, string) cell)
    {
        if (second is null) _firstOnly ??= cell;
        else if (first is null) _secondOnly ??= cell;
        else if (!first.Equals(second)) _either ??= cell;
    }
}
