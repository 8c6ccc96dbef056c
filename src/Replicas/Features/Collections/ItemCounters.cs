using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>
/// Handles the properties of an item type that have a <see cref="CounterAttribute"/>.
/// It validates them, and turns a change such as 10 to 9 into "add -1", so that concurrent changes add up.
/// </summary>
internal sealed class ItemCounters<T> where T : notnull
{
    private readonly ItemSerializer<T> _format;
    private readonly JsonTypeInfo<T> _type;
    private readonly HashSet<string> _names;   // The JSON names of the counters.

    /// <param name="format">The serializer of the items.</param>
    /// <param name="type">The JSON metadata of the item type.</param>
    /// <param name="notStored">The JSON names of the properties that are not stored, which cannot be counters.</param>
    /// <exception cref="HhsException">A marked property cannot be a counter. The message names the property.</exception>
    public ItemCounters(ItemSerializer<T> format, JsonTypeInfo<T> type, HashSet<string> notStored)
    {
        (_format, _type) = (format, type);
        _names = FindCounters(notStored);
    }

    /// <summary>Returns true if the property with a JSON name is a counter.</summary>
    public bool Contains(string name) => _names.Contains(name);

    /// <summary>Throws if the type has counter properties. It is called by collections that do not support counters.</summary>
    /// <param name="reason">The text that completes the error message, after a start such as "Product.Stock is a [Counter], which".</param>
    public void RefuseAny(string reason)
    {
        if (_names.FirstOrDefault() is { } name) throw InvalidCounter(typeof(T), name, reason);
    }

    /// <summary>
    /// Returns <paramref name="written"/> with each new counter value replaced by an addition of the difference.
    /// A change from or to null still sets the value, except that a group counts from null as from 0.
    /// </summary>
    /// <param name="seen">The stored item.</param>
    /// <param name="before">The stored item after deserializing and serializing it, which is the value that the app saw.</param>
    /// <param name="written">The properties that have changed.</param>
    public StoredItem WithAdditions(StoredItem seen, StoredItem before, StoredItem written)
    {
        foreach (string name in _names)
        {
            if (!ItemNumber.TryRead(written.Properties[name], out decimal newValue)) continue;
            bool countsFromNull = _format.IsExact && newValue != 0 && decimal.IsInteger(newValue);
            if (!ItemNumber.TryRead(before.Properties[name], out decimal oldValue) && !countsFromNull) continue;
            var storedProperties = seen.Properties;
            string[] stored = StoredNamesOf(name, storedProperties);
            string? matchingName = stored.FirstOrDefault(each => ItemNumber.TryRead(storedProperties[each], out decimal number) && number == oldValue);
            // The app may have seen a different number than the stored one, for example because its type clamps the value.
            // Adding the difference would then give a wrong result, so set the counter instead.
            if (matchingName is null && stored.Length > 0) continue;
            written = written.With(written.Properties.Without(name)).Adding(matchingName ?? name, newValue - oldValue, start: oldValue);
        }
        return UnderStoredNames(seen, written);
    }

    /// <summary>Refuses a form in a group that edits a counter which has changed. That change may be the form's own first save.</summary>
    /// <param name="opened">The item as the form first showed it.</param>
    /// <param name="now">The item as the app would read it now.</param>
    /// <param name="edits">The properties that the user has edited.</param>
    public void RequireUnchangedSince(Literal.Map opened, Literal.Map now, StoredItem edits)
    {
        foreach (string name in _names.Where(edits.Properties.Has))
        {
            if (Equals(opened[name] ?? ItemJson.Null, now[name] ?? ItemJson.Null)) continue;
            throw new HhsException(new(RejectCode.Declined, $"the counter {typeof(T).Name}.{name} has changed since the form was opened: read the item again"));
        }
    }

    /// <summary>Returns an item that names its counters to a group, by adding 0 to each.</summary>
    public StoredItem Marked(StoredItem item) => _format.IsExact && _names.Count > 0
        ? new(item.Key, item.Itself, item.Properties) { Additions = _names.Select(name => new AdditionMessages.Addition(name, 0)).ToArray() }
        : item;

    /// <summary>Returns the warning for a put that replaces the value of a counter in a group, or null.</summary>
    public string? WarningFor(StoredItem stored, StoredItem written)
    {
        string? replaced = _format.IsExact ? _names.FirstOrDefault(name => !stored.Has(name, written.Properties[name] ?? ItemJson.Absent)) : null;
        return replaced is null ? null : ItemWarnings.CounterIsSet(typeof(T), replaced);
    }

    /// <summary>True if an item can have a counter that is stored under a former name.</summary>
    public bool HasRenamed => _names.Any(name => _format.FormerNamesOf(name) is [_, ..]);

    /// <summary>
    /// Returns <paramref name="written"/> with each counter moved to the name under which the stored item has it.
    /// The two names differ if the app has renamed the property.
    /// </summary>
    /// <param name="seen">The stored item, or null if there is none.</param>
    /// <param name="written">The properties to write.</param>
    public StoredItem UnderStoredNames(StoredItem? seen, StoredItem written)
    {
        foreach (string name in _names)
        {
            if (seen is null || written.Properties[name] is not { } count || StoredNamesOf(name, seen.Properties) is not [var stored, ..]) continue;
            if (!stored.Equals(name, StringComparison.OrdinalIgnoreCase)) written = written.With(written.Properties.Without(name).With(stored, count));
        }
        return written;
    }

    /// <summary>Checks that an item's counters are within the limits, and returns the item.</summary>
    /// <exception cref="HhsException">A counter has too many digits, or its key and name are too long.</exception>
    public StoredItem RequireWithinLimits(StoredItem item)
    {
        foreach (string name in _names)
        {
            if (item.Properties[name] is not { } value) continue;
            string path = $"{typeof(T).Name}.{name} of '{item.Key}'";
            if (item.Key.Length + name.Length > ItemAddition.NameUnitsMax) throw ItemJson.CannotStore(path, AdditionMessages.NameTooLong);
            if (value is not Literal.Map && !ItemNumber.TryRead(value, out _)) throw ItemJson.CannotStore(path, AdditionMessages.TooManyDigits);
        }
        return item;
    }

    // Returns the names under which the item stores a counter.
    // Additions from before and after a renaming must add up, so a renamed counter keeps its stored name.
    // Both the current name and former names match, in any letter case. A former name is skipped if another property has it now.
    private string[] StoredNamesOf(string name, Literal.Map storedProperties) =>
        [.. _format.FormerNamesOf(name).Except(_format.Names).Prepend(name).SelectMany(each => SpellingsOf(each, storedProperties))];

    private IEnumerable<string> SpellingsOf(string name, Literal.Map storedProperties) => storedProperties.Entries.ToArray()
        .Select(property => property.Key)
        .Where(other => other == name || (other.Equals(name, StringComparison.OrdinalIgnoreCase) && !_format.Names.Contains(other)));

    private HashSet<string> FindCounters(HashSet<string> notStored)
    {
        var names = _type.Properties.Where(ItemOptions.Has<CounterAttribute>).Select(property => property.Name).ToHashSet(StringComparer.Ordinal);
        foreach (string name in names)
        {
            // Allow only int, long and decimal. With doubles, replicas could disagree, because the sum depends on the order of the
            // additions. With unsigned types, concurrent subtractions could give a negative sum that cannot be deserialized.
            if (_format.TypeOf(name) is var type && type != typeof(int) && type != typeof(long) && type != typeof(decimal))
                throw InvalidCounter(typeof(T), name, "must be an int, long or decimal without a converter");
            if (notStored.Contains(name)) throw InvalidCounter(typeof(T), name, "must be a property that can be set");
            if (names.Count > ItemAddition.PerOperationMax)
                throw InvalidCounter(typeof(T), name, $"exceeds the limit of {ItemAddition.PerOperationMax} counters per type");
        }
        var derivedTypes = _type.PolymorphismOptions?.DerivedTypes.Select(derived => _type.Options.GetTypeInfo(derived.DerivedType)).ToList() ?? [];
        foreach (var derivedType in derivedTypes)
        {
            if (derivedType.Properties.FirstOrDefault(property => property.Has<CounterAttribute>() && !names.Contains(property.Name)) is { } own)
                throw InvalidCounter(derivedType.Type, own.Name, $"must be a property of {typeof(T).Name} itself");
        }
        var values = derivedTypes.Append(_type).SelectMany(ItemOptions.ValuesIn);
        RefuseNestedCounters(values, []);
        return names;
    }

    private void RefuseNestedCounters(IEnumerable<Type> types, HashSet<Type> seen)
    {
        foreach (var type in types.Select(type => Nullable.GetUnderlyingType(type) ?? type))
        {
            if (!seen.Add(type) || !_type.Options.TryGetTypeInfo(type, out var inner)) continue;
            if (inner.Properties.FirstOrDefault(ItemOptions.Has<CounterAttribute>) is { } nested)
                throw InvalidCounter(type, nested.Name, $"does not add up inside a property of {typeof(T).Name}: make it a property of the item itself");
            RefuseNestedCounters(ItemOptions.TypesIn(inner), seen);
        }
    }

    private static HhsException InvalidCounter(Type type, string name, string why) =>
        new(new(RejectCode.InvalidOperation, $"{type.Name}.{name} is a [Counter], which {why}"));
}
