using Hhs.Model.Json;

namespace Hhs.Sql;

/// <summary>Summary of the values that a column has while its table is filled.</summary>
internal sealed class SeenValues
{
    private readonly SortedSet<string> _nestedTexts = new(StringComparer.OrdinalIgnoreCase);
    private ColumnValues _kinds;
    private bool _hasField;

    /// <summary>Whether some value has a number in it that is stored as a text.</summary>
    public bool HasStoredNumbers { get; private set; }

    /// <summary>Notes a value.</summary>
    /// <param name="value">The value.</param>
    /// <param name="isField">Whether it is that of a record's field.</param>
    public void Add(Literal value, bool isField)
    {
        _kinds |= KindOf(value);
        _hasField |= isField;
        if (value is Literal.String { Value: var own }) HasStoredNumbers = HasStoredNumbers || NumberCells.IsStoredNumber(own);
        if (value is not (Literal.Map or Literal.Array)) return;
        foreach (var (name, text) in CellJson.TextsIn(value))
        {
            if (NumberCells.IsDecimal(text)) HasStoredNumbers = true;
            else if (!_nestedTexts.Contains(name)) _nestedTexts.Add(_nestedTexts.Count < NamesMax && name.Length <= NameUnitsMax ? name : CellJson.AnyName);
        }
    }

    /// <summary>A column with what its values have shown. One without values stays as it is, and an app's type counts more than they do.</summary>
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

    /// <summary>A column that has only one value.</summary>
    public static TableColumn ColumnOf(Literal value)
    {
        var seen = new SeenValues();
        seen.Add(value, isField: false);
        return seen.Describe(new("", ""));
    }

    private static ColumnValues KindOf(Literal value) => value switch
    {
        Literal.Boolean => ColumnValues.Truths,
        Literal.Number => ColumnValues.Numbers,
        Literal.String { Value: var text } => NumberCells.IsDecimal(text) ? ColumnValues.Decimals : TimeCells.KindOf(text),
        _ => ColumnValues.Json,
    };

    // Strangers choose the names, and the note of a table keeps them.
    private const int NamesMax = 64;
    private const int NameUnitsMax = 64;
}
