using System.Linq.Expressions;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Model.Json;

namespace Hhs.Actors.Collections;

/// <summary>A map of items of an app's own type in a space.</summary>
/// <remarks>Conditions name a property as your class spells it. Source: docs/transactions.md.</remarks>
public sealed class MapMember<T> where T : notnull
{
    internal MapMember(RecordMember record, ItemSerializer<T> format) => (Record, Format) = (record, Checked(format));

    /// <summary>The record under it.</summary>
    public RecordMember Record { get; }

    internal ItemSerializer<T> Format { get; }

    /// <summary>There is an item with the key.</summary>
    public Requirement Has(string key) => Record.IsPresent(StoredItem.Field(Given.NotNull(key), ""));

    /// <summary>There is no item with the key.</summary>
    public Requirement Lacks(string key) => Record.IsAbsent(StoredItem.Field(Given.NotNull(key), ""));

    /// <summary>A property of an item has a value: <c>Is("12", seat => seat.Row, 3)</c>.</summary>
    /// <remarks>Decimals and moments compare as in C#: 0 is 0.00, and the time zone does not count. Writing 0.0 over 0.00 is still a change.</remarks>
    public Requirement Is<TValue>(string key, Expression<Func<T, TValue>> property, TValue value)
    {
        var (names, write) = Format.Property(property);
        var wanted = write(value);
        return EqualValues.Note(Record.Is(StoredItem.Field(Given.NotNull(key), names[0]), wanted), Format.PatternOf(names[0], value, wanted));
    }

    /// <summary>The item is there, and all its properties are as in a form. Its <see cref="VersionAttribute"/> does not count.</summary>
    /// <remarks>Values compare as for one property. Source: docs/forms.md.</remarks>
    public Requirement Is(string key, T item)
    {
        var form = Format.Write(key, item);
        var pattern = Format.Patterns.Of(item, form.Properties) as Literal.Map;
        var defaults = Format.Defaults();
        var properties = form.Properties.Entries.ToArray().Select(property =>
        {
            var (name, value) = property;
            bool isDefault = value.Equals(ItemJson.Absent) || EqualValues.Are(value, pattern?[name], defaults[name]);
            return SameItem.Property(Format.NamesOf(name), value, pattern?[name], isDefault);
        });
        return SameItem.Of(Record, key, form.Itself!, [.. properties], Format.IsWhole);
    }

    /// <summary>The format, if a map of a space can have such items. A transaction overwrites a number, so additions would be lost.</summary>
    /// <exception cref="HhsException">The items have a <see cref="CounterAttribute"/>.</exception>
    internal static ItemSerializer<T> Checked(ItemSerializer<T> format)
    {
        format.RefuseCounters("a map of a space cannot have: take CountersMember");
        return format;
    }
}

/// <summary>A list of items of an app's own type in a space. They are whole: to change one, delete it and insert another.</summary>
public sealed class ListMember<T> where T : notnull
{
    internal ListMember(ListMember list, ItemSerializer<T> format) => (List, Format) = (list, format.ForListOfSpace());

    /// <summary>The list under it.</summary>
    public ListMember List { get; }

    internal ItemSerializer<T> Format { get; }

    /// <summary>The number of items is within bounds.</summary>
    public Requirement Length(int min, int max) => List.Length(min, max);

    /// <summary>The item at an index.</summary>
    public Requirement ElementAt(int index, T item)
    {
        var wanted = Format.Write(item);
        return EqualValues.Note(List.ElementAt(index, wanted), Format.Patterns.Of(item, wanted));
    }
}

/// <summary>A log of items of an app's own type in a space.</summary>
public sealed class LogMember<T> where T : notnull
{
    internal LogMember(LogMember log, ItemSerializer<T> format) => (Log, Format) = (log, format);

    /// <summary>The log under it.</summary>
    public LogMember Log { get; }

    internal ItemSerializer<T> Format { get; }

    /// <summary>The number of items is within bounds.</summary>
    public Requirement Length(int min, int max) => Log.Length(min, max);
}
