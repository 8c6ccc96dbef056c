using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;

namespace Hhs.Actors.Collections;

/// <summary>Properties of a type that are marked with <see cref="CounterAttribute"/>.</summary>
internal sealed partial class ItemSerializer<T>
{
    /// <summary>The JSON names of the counter properties.</summary>
    /// <exception cref="HhsException">A marked property cannot be a counter. The message names the property.</exception>
    public IReadOnlySet<string> Counters => field ??= FindCounters();

    /// <summary>Validates the counters and returns this serializer, so that a map with an invalid counter is refused when it is opened.</summary>
    /// <exception cref="HhsException">A marked property cannot be a counter.</exception>
    public ItemSerializer<T> WithUsableCounters()
    {
        _ = Counters;
        return this;
    }

    /// <summary>Throws if the type has counters. Collections that cannot sum additions call this.</summary>
    /// <param name="instead">The end of the error message "Product.Stock is a [Counter], which".</param>
    public void RefuseCounters(string instead)
    {
        if (Counters.FirstOrDefault() is { } name) throw NoCounter(typeof(T), name, instead);
    }

    /// <summary>Returns an item's change with the changed counters turned into additions. A change from or to null still sets the value.</summary>
    /// <param name="seen">The stored item.</param>
    /// <param name="before">The stored item after a round trip through the type.</param>
    /// <param name="written">The properties that have changed.</param>
    public StoredItem WithAdditions(StoredItem seen, StoredItem before, StoredItem written)
    {
        foreach (string name in Counters)
        {
            if (!ItemNumber.TryRead(written.Properties[name], out decimal now) || !ItemNumber.TryRead(before.Properties[name], out decimal was)) continue;
            var had = seen.Properties;
            string[] stored = StoredNamesOf(name, had);
            string? shown = stored.FirstOrDefault(each => ItemNumber.TryRead(had[each], out decimal number) && number == was);
            // If the type has turned the stored value into a different number, the change sets the number instead of adding.
            if (shown is null && stored.Length > 0) continue;
            written = written.With(written.Properties.Without(name)).Adding(shown ?? name, now - was, start: was);
        }
        return UnderStoredNames(seen, written);
    }

    /// <summary>True if an item can have a counter that is stored under a former name.</summary>
    public bool HasRenamedCounters => Counters.Any(name => _formerNames.GetValueOrDefault(name) is [_, ..]);

    /// <summary>Returns an item's change in which each counter that is set has the name under which it is already stored.</summary>
    /// <param name="seen">The stored item, or null if there is none.</param>
    /// <param name="written">The properties to write.</param>
    public StoredItem UnderStoredNames(StoredItem? seen, StoredItem written)
    {
        foreach (string name in Counters)
        {
            if (seen is null || written.Properties[name] is not { } count || StoredNamesOf(name, seen.Properties) is not [var stored, ..]) continue;
            if (!stored.Equals(name, StringComparison.OrdinalIgnoreCase)) written = written.With(written.Properties.Without(name).With(stored, count));
        }
        return written;
    }

    /// <summary>Checks that an item's counters are within the limits, and returns the item.</summary>
    /// <exception cref="HhsException">A counter has too many digits, or its key and name are too long.</exception>
    public StoredItem WithCheckedCounters(StoredItem item)
    {
        foreach (string name in Counters)
        {
            if (item.Properties[name] is not { } value) continue;
            string path = $"{typeof(T).Name}.{name} of '{item.Key}'";
            if (item.Key.Length + name.Length > ItemAddition.NameUnitsMax) throw ItemJson.Refused(path, AdditionMessages.NameTooLong);
            if (value is not Literal.Map && !ItemNumber.TryRead(value, out _)) throw ItemJson.Refused(path, AdditionMessages.TooManyDigits);
        }
        return item;
    }

    // A renamed counter stays under its former name, or else the writes from before and after the renaming would not add up.
    // A former name is skipped if another property has it now.
    private string[] StoredNamesOf(string name, Literal.Map had) =>
        [.. _formerNames.GetValueOrDefault(name, []).Except(Names).Prepend(name).SelectMany(each => SpellingsOf(each, had))];

    private IEnumerable<string> SpellingsOf(string name, Literal.Map had) => had.Entries.ToArray()
        .Select(property => property.Key)
        .Where(other => other == name || (other.Equals(name, StringComparison.OrdinalIgnoreCase) && !Names.Contains(other)));

    private HashSet<string> FindCounters()
    {
        var names = _type.Properties.Where(ItemOptions.Has<CounterAttribute>).Select(property => property.Name).ToHashSet(StringComparer.Ordinal);
        foreach (string name in names)
        {
            // A sum of doubles depends on the order of the additions. A negative sum would make an item with an unsigned number unreadable.
            if (TypeOf(name) is var type && type != typeof(int) && type != typeof(long) && type != typeof(decimal))
                throw NoCounter(typeof(T), name, "must be an int, long or decimal without a converter");
            if (_derived.Contains(name)) throw NoCounter(typeof(T), name, "must be a property that can be set");
            if (names.Count > ItemAddition.PerOperationMax) throw NoCounter(typeof(T), name, $"is one of too many: a type has {ItemAddition.PerOperationMax}");
        }
        var kinds = _type.PolymorphismOptions?.DerivedTypes.Select(derived => _type.Options.GetTypeInfo(derived.DerivedType)).ToList() ?? [];
        foreach (var kind in kinds)
        {
            if (kind.Properties.FirstOrDefault(property => property.Has<CounterAttribute>() && !names.Contains(property.Name)) is { } own)
                throw NoCounter(kind.Type, own.Name, $"must be a property of {typeof(T).Name} itself");
        }
        var values = kinds.Append(_type).SelectMany(ItemOptions.ValuesIn);
        RefuseNestedCounters(values, []);
        return names;
    }

    private void RefuseNestedCounters(IEnumerable<Type> types, HashSet<Type> seen)
    {
        foreach (var type in types.Select(type => Nullable.GetUnderlyingType(type) ?? type))
        {
            if (!seen.Add(type) || !_type.Options.TryGetTypeInfo(type, out var inner)) continue;
            if (inner.Properties.FirstOrDefault(ItemOptions.Has<CounterAttribute>) is { } nested)
                throw NoCounter(type, nested.Name, $"does not add up inside a property of {typeof(T).Name}: make it a property of the item itself");
            RefuseNestedCounters(ItemOptions.TypesIn(inner), seen);
        }
    }

    private static HhsException NoCounter(Type type, string name, string why) =>
        new(new(RejectCode.InvalidOperation, $"{type.Name}.{name} is a [Counter], which {why}"));
}
