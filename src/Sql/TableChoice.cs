using System.Linq.Expressions;
using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Collections;

namespace Hhs.Sql;

/// <summary>Choice of an object that is to be a table, by its name here. A text is one, too.</summary>
/// <remarks>An object's id as a text stands for its name. A space that this node has created can be chosen by its seed, too.</remarks>
public sealed class TableChoice
{
    private TableChoice(string name) => Name = name;

    /// <summary>The object's name.</summary>
    public string Name { get; }

    /// <summary>The columns that it has in any case, by the names of the properties.</summary>
    internal IReadOnlyList<(string Property, CellType? Type)> Columns { get; private init; } = [];

    /// <summary>The columns of a typed table; null for another.</summary>
    internal IReadOnlyList<TableColumn>? TypedColumns { get; private init; }

    /// <summary>What columns refer to. The table is null for this one; of a space there are several.</summary>
    internal IReadOnlyList<(string? Table, string Column, string Target)> References { get; private init; } = [];

    /// <summary>A map or list whose table has a column for each property of a type, also before there are items.</summary>
    /// <remarks>
    /// An edit is taken as the type of its property, or refused. A table that is there gets columns for new properties.
    /// Cells are as they are stored, so EF Core and Dapper do not find an enum, a Guid or a time by them: use <see cref="Typed{T}"/> there.
    /// </remarks>
    /// <typeparam name="T">The type of the items.</typeparam>
    /// <param name="name">The object's name.</param>
    public static TableChoice Of<T>(string name) where T : notnull => new(name) { Columns = ColumnsOf(new ItemSerializer<T>()) };

    /// <summary>A map, list or log as a typed table: its columns hold what EF Core and Dapper read and write without converters.</summary>
    /// <remarks>
    /// A column holds values of its property's type only, and others are in <c>more</c>. An edit of a <see cref="CounterAttribute"/> is an addition.
    /// A table that is there gets the columns and types, and is filled anew. Source: docs/efcore.md.
    /// </remarks>
    /// <typeparam name="T">The type of the items.</typeparam>
    /// <param name="name">The object's name; for the member <c>seats</c> of the space <c>theatre</c>, <c>theatre_seats</c>.</param>
    /// <param name="type">The source-generated metadata that the collection was opened with; null for reflection.</param>
    /// <exception cref="ArgumentException">The type has no properties that are stored.</exception>
    public static TableChoice Typed<T>(string name, JsonTypeInfo<T>? type = null) where T : notnull =>
        TypedProperty.ColumnsOf(new ItemSerializer<T>(type)) is [_, ..] columns ? new(name) { TypedColumns = columns }
            : throw new ArgumentException($"{typeof(T).Name} has no properties that could be columns: use TableChoice.Of(name)", nameof(type));

    /// <summary>The columns of a type's items.</summary>
    internal static IReadOnlyList<(string Property, CellType? Type)> ColumnsOf<T>(ItemSerializer<T> format) where T : notnull =>
        [.. format.Names.Select(property => (property, CellType.Of(format.TypeOf(property))))];

    /// <summary>An object whose table has the columns that its contents have.</summary>
    /// <param name="name">The object's name.</param>
    public static TableChoice Of(string name) => new(name);

    /// <summary>The same, with a property that has the key of a row of another table: <c>Refers((Order order) => order.Person, "people")</c>.</summary>
    /// <remarks><c>hhs_dangling</c> lists those that lead nowhere. Within a space nobody can write one there.</remarks>
    /// <param name="property">The property.</param>
    /// <param name="table">The other object's name.</param>
    public TableChoice Refers<T, TValue>(Expression<Func<T, TValue>> property, string table) where T : notnull =>
        Refers(null, new ItemSerializer<T>().Property(property).Names[0], table);

    /// <inheritdoc cref="Refers{T, TValue}"/>
    public TableChoice Refers(string property, string table) => Refers(null, property, table);

    internal TableChoice Refers(string? of, string column, string target) =>
        new(Name) { Columns = Columns, TypedColumns = TypedColumns, References = [.. References, (of, column, target)] };

    /// <summary>The same choice by another name.</summary>
    internal TableChoice Called(string name) => new(name) { Columns = Columns, TypedColumns = TypedColumns, References = References };

    /// <summary>The choice of a member of the space that is chosen.</summary>
    internal TableChoice For(string member) => new(member) { References = References };

    /// <inheritdoc cref="Of(string)"/>
    public static implicit operator TableChoice(string name) => Of(name);
}
