using System.Globalization;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Log;
using Hhs.Replicas;

namespace Hhs.Sql;

/// <summary>Creates table rows from the items, fields, log records and elements of objects.</summary>
internal static class RowOf
{
    /// <summary>Returns the row for an item of a map or list.</summary>
    /// <param name="item">The item.</param>
    /// <param name="place">The item's position in a list, counted from 1; null in a map.</param>
    public static Row Item(StoredItem item, int? place = null) => new(item.Key, item.Itself is null ? null : CellsOf(item, place));

    public static Row Field(RecordField field) =>
        new(field.Name, [Key(field.Name), ValueCell(field.Value ?? field.Child!.Value.ToString()) with { IsField = true }]);

    public static Row Record(LogRecord record)
    {
        string key = record.Entry.ToString();
        return new(key, [Key(key), new("author", record.Author is { } author ? (Literal)author : null, ColumnRole.Author), .. CellsOf(record.Value)]);
    }

    public static Row Element(Literal element) => Value(element, ("key", CanonicalJson.Hash(element).ToString()));

    /// <summary>Returns the row for an item of a sequence, with the item's position as its key.</summary>
    /// <param name="item">The item.</param>
    /// <param name="index">The item's index, counted from 0.</param>
    public static Row ByPosition(Literal item, int index) => ByKey((index + 1).ToString(CultureInfo.InvariantCulture), item, index);

    /// <summary>Returns the row for an item of a sequence, with the given key.</summary>
    /// <param name="key">The row's key.</param>
    /// <param name="item">The item.</param>
    /// <param name="index">The item's index, counted from 0.</param>
    public static Row ByKey(string key, Literal item, int index) => new(key, [Key(key), Place(index + 1), .. CellsOf(item)]);

    /// <summary>Returns the row for any value. A map gets one cell for each property.</summary>
    /// <param name="value">The value.</param>
    /// <param name="key">The name of the key column, and the row's key.</param>
    public static Row Value(Literal value, (string Name, string Value) key) => new(key.Value, [new(key.Name, key.Value, ColumnRole.Key), .. CellsOf(value)]);

    /// <summary>Returns the row for an object that is a single value.</summary>
    public static Row Single(string name, Literal? value) => new(name, [new("name", name, ColumnRole.Key), ValueCell(value)]);

    private static IEnumerable<Cell> CellsOf(StoredItem item, int? place)
    {
        yield return Key(item.Key);
        if (place is { } number) yield return Place(number);
        if (!item.Itself!.Equals(Literal.Boolean.True)) yield return ValueCell(item.Itself);
        foreach (var property in item.Properties.Entries.ToArray()) yield return new(property.Key, property.Value);
    }

    private static IEnumerable<Cell> CellsOf(Literal value) =>
        value is Literal.Map { Count: > 0 } map ? map.Entries.ToArray().Select(property => new Cell(property.Key, property.Value)) : [ValueCell(value)];

    private static Cell Key(string key) => new("key", key, ColumnRole.Key);

    private static Cell Place(int place) => new("place", place, ColumnRole.Place);

    private static Cell ValueCell(Literal? value) => new(TableColumns.Value, value, ColumnRole.Item);
}
