using System.Linq.Expressions;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Replicas;

namespace Hhs.Actors.Collections;

/// <summary>A map that is a member of a space, and whose items have your own type.</summary>
/// <remarks>
/// A condition refers to a property by its name in your class, with the same upper and lower case. Source: docs/reference/spaces.md.
/// </remarks>
public sealed class MapMember<T> where T : notnull
{
    internal MapMember(RecordMember record, ItemSerializer<T> format) => (Record, Format) = (record, Checked(format));

    /// <summary>The untyped record that stores the map.</summary>
    public RecordMember Record { get; }

    internal ItemSerializer<T> Format { get; }

    internal Literal.Map Defaults => field ??= Format.Defaults();

    /// <summary>Returns the condition that the map has an item with the key.</summary>
    public Requirement Has(string key) => Record.IsPresent(StoredItem.Field(ArgumentChecks.NotNull(key), ""));

    /// <summary>Returns the condition that the map has no item with the key.</summary>
    public Requirement Lacks(string key) => Record.IsAbsent(StoredItem.Field(ArgumentChecks.NotNull(key), ""));

    /// <summary>Returns the condition that a property of an item equals a value: <c>Is("12", seat => seat.Row, 3)</c>.</summary>
    /// <remarks>
    /// Decimals and times compare as in C#: 0 equals 0.00, and one instant is equal in all time zones.
    /// But a concurrent write of 0.0 over 0.00 still counts as a change of the property.
    /// </remarks>
    public Requirement Is<TValue>(string key, Expression<Func<T, TValue>> property, TValue value)
    {
        var (names, write) = Format.Property(property);
        var wanted = write(value);
        return EqualValues.Annotate(Record.Is(StoredItem.Field(ArgumentChecks.NotNull(key), names[0]), wanted), Format.PatternOf(names[0], value, wanted));
    }

    /// <summary>
    /// Returns the condition that the item exists and all its properties equal those of <paramref name="item"/>.
    /// Use it to check that an item is unchanged since an edit form loaded it.
    /// </summary>
    /// <remarks>Decimals and times compare as in C#. A property with a <see cref="VersionAttribute"/> is ignored. Source: docs/data/forms.md.</remarks>
    public Requirement Is(string key, T item)
    {
        var form = Format.Write(key, item);
        var pattern = Format.Patterns.Of(item, form.Properties) as Literal.Map;
        var defaults = Format.Defaults();
        var properties = form.Properties.Entries.ToArray().Select(property =>
        {
            var (name, value) = property;
            bool isDefault = value.Equals(ItemJson.Absent) || EqualValues.AreEqual(value, pattern?[name], defaults[name]);
            return UnchangedItemCondition.Property(Format.NamesOf(name), value, pattern?[name], isDefault);
        });
        return UnchangedItemCondition.Of(Record, key, form.Itself!, [.. properties], Format.ReplacesAllProperties);
    }

    /// <summary>
    /// Checks that the item type is allowed in a map of a space, and returns the serializer.
    /// The type must have no counter properties, because a transaction that writes the item would overwrite concurrent increments.
    /// </summary>
    /// <exception cref="HhsException">The items have a <see cref="CounterAttribute"/>.</exception>
    internal static ItemSerializer<T> Checked(ItemSerializer<T> format)
    {
        // A group writes only the changed properties, and has increments of its own.
        if (!format.IsExact) format.Counters.RefuseAny("a map of a space cannot have: take CountersMember");
        return format;
    }
}

/// <summary>A list in a space whose items have your own type. Items cannot be edited in place: delete an item and insert its replacement.</summary>
public sealed class ListMember<T> where T : notnull
{
    internal ListMember(ListMember list, ItemSerializer<T> format) => (List, Format) = (list, format.RequireNoVersion());

    /// <summary>The untyped list that stores the items.</summary>
    public ListMember List { get; }

    internal ItemSerializer<T> Format { get; }

    /// <summary>Returns the condition that the number of items is within the given bounds.</summary>
    public Requirement Length(int min, int max) => List.Length(min, max);

    /// <summary>Returns the condition that the item at an index equals the given item.</summary>
    public Requirement ElementAt(int index, T item)
    {
        var wanted = Format.Write(item);
        return EqualValues.Annotate(List.ElementAt(index, wanted), Format.Patterns.Of(item, wanted));
    }
}

/// <summary>A log in a space whose items have your own type.</summary>
public sealed class LogMember<T> where T : notnull
{
    internal LogMember(LogMember log, ItemSerializer<T> format) => (Log, Format) = (log, format);

    /// <summary>The untyped log that stores the items.</summary>
    public LogMember Log { get; }

    internal ItemSerializer<T> Format { get; }

    /// <summary>Returns the condition that the number of items is within the given bounds.</summary>
    public Requirement Length(int min, int max) => Log.Length(min, max);
}
