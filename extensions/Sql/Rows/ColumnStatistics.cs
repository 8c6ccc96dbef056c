namespace Hhs.Sql;

/// <summary>Statistics about the values of one column, collected while its table is filled.</summary>
internal sealed class ColumnStatistics
{
    private readonly SortedSet<string> _nestedTexts = new(StringComparer.OrdinalIgnoreCase);
    private ColumnValues _kinds;
    private bool _hasField;

    /// <summary>Whether any value is or contains a number that is stored as a string.</summary>
    public bool HasStoredNumbers { get; private set; }

    /// <summary>Adds a value to the statistics.</summary>
    /// <param name="value">The value.</param>
    /// <param name="isField">Whether the value belongs to a record's field.</param>
    public void Add(Literal value, bool isField)
    {
        _kinds |= KindOf(value);
        _hasField |= isField;
        if (value is Literal.String { Value: var own }) HasStoredNumbers = HasStoredNumbers || NumberCells.IsStoredNumber(own);
        if (value is not (Literal.Map or Literal.Array)) return;
        foreach (var (name, text) in CellJson.TextsIn(value))
        {
            if (NumberCells.IsDecimal(text)) HasStoredNumbers = true;
            else if (!_nestedTexts.Contains(name)) _nestedTexts.Add(_nestedTexts.Count < NamesMax && name.Length <= NameLengthMax ? name : CellJson.AnyName);
        }
    }

    /// <summary>
    /// Returns a copy of the column that records which kinds of values were observed in it.
    /// A type that an app has declared takes precedence. If no values were observed, the column is returned unchanged.
    /// </summary>
    public TableColumn Describe(TableColumn column)
    {
        if (column.Role is ColumnRole.Key or ColumnRole.Author) return column with { Holds = ColumnValues.Texts };
        var holds = column.Type is { Holds: not ColumnValues.Any } type ? type.Holds : _kinds;
        if (holds == ColumnValues.Any) return column;
        if (holds == (ColumnValues.Decimals | ColumnValues.Numbers)) holds = ColumnValues.Decimals;
        return column with
        {
            Holds = holds,
            IsUniform = column.Role == ColumnRole.Item && !_hasField,
            NestedTexts = holds == ColumnValues.Json && column.Type is null ? [.. _nestedTexts] : null,
        };
    }

    /// <summary>Returns the column that would be inferred from a single value.</summary>
    public static TableColumn ColumnOf(Literal value)
    {
        var statistics = new ColumnStatistics();
        statistics.Add(value, isField: false);
        return statistics.Describe(new("", ""));
    }

    private static ColumnValues KindOf(Literal value) => value switch
    {
        Literal.Boolean => ColumnValues.Truths,
        Literal.Number => ColumnValues.Numbers,
        Literal.String { Value: var text } => NumberCells.IsDecimal(text) ? ColumnValues.Decimals : TimeCells.KindOf(text),
        _ => ColumnValues.Json,
    };

    // These limit the number and length of the nested property names that are collected.
    // The names are stored in the table's definition, and an untrusted peer could otherwise make it huge.
    private const int NamesMax = 64;
    private const int NameLengthMax = 64;
}
