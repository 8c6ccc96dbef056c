namespace Hhs.Sql;

/// <summary>Row of an object's table.</summary>
/// <param name="Key">The key that identifies the row.</param>
/// <param name="Cells">The cells, which may be computed lazily; null if the row was deleted.</param>
internal sealed record Row(string Key, IEnumerable<Cell>? Cells);

/// <summary>Cell of a row.</summary>
/// <param name="Name">The property's name in the object.</param>
/// <param name="Value">The value; null if there is none.</param>
/// <param name="Role">The part of the item that the cell shows.</param>
/// <param name="IsField">Whether the cell is the value of a record's field, whose type may differ from that in other rows.</param>
internal readonly record struct Cell(string Name, Literal? Value, ColumnRole Role = ColumnRole.Property, bool IsField = false);
