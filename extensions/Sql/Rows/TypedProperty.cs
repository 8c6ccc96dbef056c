using System.Text.Json;
using System.Text.Json.Serialization;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Sql;

/// <summary>
/// Details of one property in a typed table, such as its default value. They come from the app's .NET type, and are stored in the database.
/// So even without the app's code, a node shows items as the app would read them.
/// </summary>
internal sealed class TypedProperty
{
    /// <summary>The JSON value that is shown if an item lacks the property; null to show NULL.</summary>
    public string? Default { get; init; }

    /// <summary>Whether the property can be null.</summary>
    public bool IsNullable { get; init; }

    /// <summary>Whether the property is a counter, so that an edit is applied as an increment.</summary>
    public bool IsCounter { get; init; }

    /// <summary>The property's names in earlier versions of the app.</summary>
    public IReadOnlyList<string> FormerNames { get; init; } = [];

    /// <summary>The parsed value of <see cref="Default"/>.</summary>
    [JsonIgnore]
    public Literal? Missing => Default is null ? null : field ??= ItemJson.Read(JsonElement.Parse(Default), "a default");

    /// <summary>Returns the columns for an item type. They have no SQL names yet.</summary>
    public static IReadOnlyList<TableColumn> ColumnsOf<T>(ItemSerializer<T> format) where T : notnull
    {
        // Find each property's default by deserializing an empty item. Do it twice to detect defaults such as Guid.NewGuid().
        // These differ each time, so the table cannot show them.
        var (blank, secondBlank) = (BlankOf(format), BlankOf(format));
        return [.. format.StoredProperties.Select(property =>
        {
            var type = CellType.InTypedTable(property);
            var missing = Equals(blank[property.Name], secondBlank[property.Name]) ? blank[property.Name] : null;
            if (missing is null || missing.Equals(ItemJson.Null)) missing = property.IsGetNullable ? null : ZeroOf(type?.Kind);
            var typed = new TypedProperty
            {
                Default = missing is null ? null : TableColumns.Json(missing), IsNullable = property.IsGetNullable,
                IsCounter = format.Counters.Contains(property.Name), FormerNames = format.FormerNamesOf(property.Name),
            };
            return new TableColumn(property.Name, "") { Type = type, Typed = typed };
        })];
    }

    /// <summary>
    /// Finds a column's property in an item. Returns its index in <paramref name="names"/>, or -1 if the item lacks it.
    /// A name also matches if it differs in case, or is a former name of the property.
    /// </summary>
    /// <param name="column">The column.</param>
    /// <param name="names">The names of the item's properties.</param>
    /// <param name="all">All columns of the table. If a name matches one of them exactly, its case is not ignored.</param>
    public static int Find(TableColumn column, string?[] names, IReadOnlyList<TableColumn> all)
    {
        int found = Array.IndexOf(names, column.Property);
        return found >= 0 ? found : FindByOtherName(column, names, all);
    }

    private static int FindByOtherName(TableColumn column, string?[] names, IReadOnlyList<TableColumn> all)
    {
        foreach (string wanted in (column.Typed?.FormerNames ?? []).Prepend(column.Property))
        {
            bool IsSpelling(string? name) => wanted.Equals(name, StringComparison.OrdinalIgnoreCase) && all.All(other => other.Property != name);
            int found = Array.IndexOf(names, wanted);
            if (found < 0) found = Array.FindLastIndex(names, IsSpelling);
            if (found >= 0) return found;
        }
        return -1;
    }

    // Returns an item with default values. The result is empty if the type's constructor rejects an item without properties.
    private static Literal.Map BlankOf<T>(ItemSerializer<T> format) where T : notnull
    {
        try
        {
            return format.ToLiteral(format.Read(new StoredItem("", true, Literal.Map.Empty))) as Literal.Map ?? Literal.Map.Empty;
        }
        // A computed property's getter can also throw, because the item's other properties are unset.
        catch (Exception refused) when (refused is HhsException or NullReferenceException or ArgumentException)
        {
            return Literal.Map.Empty;
        }
    }

    // Returns the value that a non-nullable column shows if an item lacks the property. Showing NULL there would make EF Core fail the whole query.
    private static Literal? ZeroOf(CellKind? kind) => kind switch
    {
        CellKind.Text or CellKind.Bytes => "",
        CellKind.Character => "\0",
        CellKind.Truth => Literal.Boolean.False,
        CellKind.Whole or CellKind.Decimal or CellKind.Single or CellKind.Double or CellKind.Enum or CellKind.Flags => 0,
        CellKind.Date => "0001-01-01",
        CellKind.Time or CellKind.ZonedTime => "0001-01-01T00:00:00Z",
        CellKind.TimeOfDay or CellKind.Duration => "00:00:00",
        CellKind.Guid => Guid.Empty.ToString(),
        CellKind.List => new Literal.Array([]),
        _ => (Literal?)null,
    };
}
