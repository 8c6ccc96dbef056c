using System.Text.Json;
using System.Text.Json.Serialization;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Model.Json;

namespace Hhs.Sql;

/// <summary>Property in a typed table. It is noted with the column, so a node without the app shows items as the app reads them.</summary>
internal sealed class TypedProperty
{
    /// <summary>The JSON that is shown where an item lacks the property; null for NULL.</summary>
    public string? Default { get; init; }

    /// <summary>Whether it can be null.</summary>
    public bool IsNullable { get; init; }

    /// <summary>Whether an edit is an addition.</summary>
    public bool IsCounter { get; init; }

    /// <summary>The names that earlier versions of the app had for it.</summary>
    public IReadOnlyList<string> FormerNames { get; init; } = [];

    /// <summary><see cref="Default"/> as a value.</summary>
    [JsonIgnore]
    public Literal? Missing => Default is null ? null : field ??= ItemJson.Read(JsonElement.Parse(Default), "a default");

    /// <summary>The columns of a type, which have no names in SQL yet.</summary>
    public static IReadOnlyList<TableColumn> ColumnsOf<T>(ItemSerializer<T> format) where T : notnull
    {
        // A default such as Guid.NewGuid() is none that a table could show.
        var (blank, again) = (BlankOf(format), BlankOf(format));
        return [.. format.StoredProperties.Select(property =>
        {
            var type = CellType.InTypedTable(property);
            var missing = Equals(blank[property.Name], again[property.Name]) ? blank[property.Name] : null;
            if (missing is null || missing.Equals(ItemJson.Null)) missing = property.IsGetNullable ? null : ZeroOf(type?.Kind);
            var typed = new TypedProperty
            {
                Default = missing is null ? null : TableColumns.Json(missing), IsNullable = property.IsGetNullable,
                IsCounter = format.Counters.Contains(property.Name), FormerNames = format.FormerNamesOf(property.Name),
            };
            return new TableColumn(property.Name, "") { Type = type, Typed = typed };
        })];
    }

    /// <summary>The index of the name under which an item has a column's property; -1 for none.</summary>
    /// <param name="column">The column.</param>
    /// <param name="names">The names of the item's properties.</param>
    /// <param name="all">The columns of the table: another's own name is not this one's in another case.</param>
    public static int Find(TableColumn column, string?[] names, IReadOnlyList<TableColumn> all)
    {
        int found = Array.IndexOf(names, column.Property);
        return found >= 0 ? found : FindOtherwise(column, names, all);
    }

    private static int FindOtherwise(TableColumn column, string?[] names, IReadOnlyList<TableColumn> all)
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

    // A constructor can refuse an item without properties.
    private static Literal.Map BlankOf<T>(ItemSerializer<T> format) where T : notnull
    {
        try
        {
            return format.ToLiteral(format.Read(new StoredItem("", true, Literal.Map.Empty))) as Literal.Map ?? Literal.Map.Empty;
        }
        catch (Exception refused) when (refused is HhsException or NullReferenceException or ArgumentException)   // by a getter that computes
        {
            return Literal.Map.Empty;
        }
    }

    // One NULL in a required column fails EF Core's whole query.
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
