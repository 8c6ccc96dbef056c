using Hhs.Model.Json;

namespace Hhs.Sql;

/// <summary>Row of an object's table.</summary>
/// <param name="Key">What it is known by for as long as it is there.</param>
/// <param name="Cells">What it has, made when it is read; null for one that is gone.</param>
internal sealed record Row(string Key, IEnumerable<Cell>? Cells)
{
    /// <summary>The row of an object that is one value: its name, and that value.</summary>
    [System.Runtime.CompilerServices.OverloadResolutionPriority(-1)]
    public Row(string key, (string Name, Literal? Value)[] cells) : this(key, RowOf.Single(key, cells[1].Value).Cells)
    {
    }
}

/// <summary>Cell of a row.</summary>
/// <param name="Name">The name that the object has for it.</param>
/// <param name="Value">Its value; null for none.</param>
/// <param name="Role">The part of the item that it shows.</param>
internal readonly record struct Cell(string Name, Literal? Value, ColumnRole Role = ColumnRole.Property);
