using System.Linq.Expressions;
using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Collections;

namespace Hhs.Sql;

/// <summary>Selects an object to show as a table, by its local name. A string converts to a choice implicitly.</summary>
/// <remarks>You can also pass the id of a named object as a string, or the seed of a space that this node has created.</remarks>
public sealed class TableChoice
{
    private TableChoice(string name) => Name = name;

    /// <summary>The object's name.</summary>
    public string Name { get; }

    /// <summary>The columns that the table has even without items, by property name.</summary>
    internal IReadOnlyList<(string Property, CellType? Type)> Columns { get; private init; } = [];

    /// <summary>The columns of a typed table; null for other tables.</summary>
    internal IReadOnlyList<TableColumn>? TypedColumns { get; private init; }

    /// <summary>
    /// The references from columns to other tables. A null table means the chosen table. A name is needed for a space, which has several tables.
    /// </summary>
    internal IReadOnlyList<(string? Table, string Column, string Target)> References { get; private init; } = [];

    /// <summary>Selects a map or list whose table has a column for each property of a type, even before there are items.</summary>
    /// <remarks>
    /// An edit is converted to the type of its property, or refused. An existing table gets columns for new properties.
    /// Cells have the stored format, so EF Core and Dapper cannot search them for an enum, a Guid or a time. Use <see cref="Typed{T}"/> for those libraries.
    /// </remarks>
    /// <typeparam name="T">The type of the items.</typeparam>
    /// <param name="name">The object's name.</param>
    public static TableChoice Of<T>(string name) where T : notnull => new(name) { Columns = ColumnsOf(new ItemSerializer<T>()) };

    /// <summary>Selects a map, list or log as a typed table, which EF Core and Dapper can read and write without converters.</summary>
    /// <remarks>
    /// Each column contains only values of its property's type. Other values appear in the column <c>more</c>.
    /// An edit of a property with <see cref="CounterAttribute"/> is applied as an increment.
    /// An existing table gets the new columns and types, and is refilled. Source: docs/efcore.md.
    /// </remarks>
    /// <typeparam name="T">The type of the items.</typeparam>
    /// <param name="name">The object's name. For the object <c>seats</c> in the space <c>theatre</c>, use <c>theatre_seats</c>.</param>
    /// <param name="type">The source-generated metadata with which the collection was opened; null to use reflection.</param>
    /// <exception cref="ArgumentException">The type has no stored properties.</exception>
    public static TableChoice Typed<T>(string name, JsonTypeInfo<T>? type = null) where T : notnull =>
        TypedProperty.ColumnsOf(new ItemSerializer<T>(type)) is [_, ..] columns ? new(name) { TypedColumns = columns }
            : throw new ArgumentException($"{typeof(T).Name} has no properties that could be columns: use TableChoice.Of(name)", nameof(type));

    /// <summary>Returns the name and column type of each property of an item type.</summary>
    internal static IReadOnlyList<(string Property, CellType? Type)> ColumnsOf<T>(ItemSerializer<T> format) where T : notnull =>
        [.. format.Names.Select(property => (property, CellType.Of(format.TypeOf(property))))];

    /// <summary>Selects an object whose table gets its columns from the object's contents.</summary>
    /// <param name="name">The object's name.</param>
    public static TableChoice Of(string name) => new(name);

    /// <summary>
    /// Returns a copy of this choice in which a property contains the key of a row in another table: <c>Refers((Order order) => order.Person, "people")</c>.
    /// </summary>
    /// <remarks>The view <c>hhs_dangling</c> lists references to missing rows. Within a space, an SQL edit that refers to a missing row is refused.</remarks>
    /// <param name="property">The property.</param>
    /// <param name="table">The other object's name.</param>
    public TableChoice Refers<T, TValue>(Expression<Func<T, TValue>> property, string table) where T : notnull =>
        Refers(null, new ItemSerializer<T>().Property(property).Names[0], table);

    /// <inheritdoc cref="Refers{T, TValue}"/>
    public TableChoice Refers(string property, string table) => Refers(null, property, table);

    internal TableChoice Refers(string? sourceTable, string column, string target) =>
        new(Name) { Columns = Columns, TypedColumns = TypedColumns, References = [.. References, (sourceTable, column, target)] };

    /// <summary>Returns a copy of this choice with another name.</summary>
    internal TableChoice WithName(string name) => new(name) { Columns = Columns, TypedColumns = TypedColumns, References = References };

    /// <summary>Returns the choice for one object in the chosen space.</summary>
    internal TableChoice ForMember(string member) => new(member) { References = References };

    /// <inheritdoc cref="Of(string)"/>
    public static implicit operator TableChoice(string name) => Of(name);
}
