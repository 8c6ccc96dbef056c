using Hhs.Model.Json;

namespace Hhs.Sql;

/// <summary>Row of an object's table.</summary>
/// <param name="Key">What it is known by for as long as it is there.</param>
/// <param name="Cells">What it has, made when it is read; null for one that is gone.</param>
internal sealed record Row(string Key, IEnumerable<Cell>? Cells);

/// <summary>Cell of a row.</summary>
/// <param name="Name">The name that the object has for it.</param>
/// <param name="Value">Its value; null for none.</param>
/// <param name="Role">The part of the item that it shows.</param>
/// <param name="IsField">Whether it is the value of a record's field, which need not be like those of other rows.</param>
internal readonly record struct Cell(string Name, Literal? Value, ColumnRole Role = ColumnRole.Property, bool IsField = false);
