using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;

namespace Hhs.Actors.Collections;

/// <summary>Properties of a type that are marked with <see cref="CounterAttribute"/>.</summary>
internal sealed partial class ItemSerializer<T>
{
    /// <summary>The names that the counters have in JSON.</summary>
    /// <exception cref="HhsException">A marked property cannot add up; the message names it.</exception>
    public IReadOnlySet<string> Counters => field ??= FindCounters();

    /// <summary>Answers itself, so that a map is refused when it is opened.</summary>
    /// <exception cref="HhsException">As for <see cref="Counters"/>.</exception>
    public ItemSerializer<T> WithUsableCounters()
    {
        _ = Counters;
        return this;
    }

    /// <summary>Refuses a type with counters, where nothing adds up.</summary>
    /// <param name="instead">The end of the sentence "Product.Stock is a [Counter], which".</param>
    public void RefuseCounters(string instead)
    {
        if (Counters.FirstOrDefault() is { } name) throw NoCounter(typeof(T), name, instead);
    }

    /// <summary>A change of an item in which those of its counters are additions. From null and to null they stay counts.</summary>
    /// <param name="seen">The item as it is stored.</param>
    /// <param name="before">The same as the type reads it.</param>
    /// <param name="written">The properties that have changed.</param>
    public StoredItem WithAdditions(StoredItem seen, StoredItem before, StoredItem written)
    {
        foreach (string name in Counters)
        {
            if (!ItemNumber.TryRead(written.Properties[name], out decimal now) || !ItemNumber.TryRead(before.Properties[name], out decimal was)) continue;
            var had = seen.Properties;
            string[] stored = StoredNamesOf(name, had);
            string? shown = stored.FirstOrDefault(each => ItemNumber.TryRead(had[each], out decimal number) && number == was);
            if (shown is null && stored.Length > 0) continue;   // the type has made another number of what is stored
            written = written.With(written.Properties.Without(name)).Adding(shown ?? name, now - was, start: was);
        }
        return UnderStoredNames(seen, written);
    }

    /// <summary>Whether an item can have a counter under a former name.</summary>
    public bool HasRenamedCounters => Counters.Any(name => _formerNames.GetValueOrDefault(name) is [_, ..]);

    /// <summary>A change of an item in which each count has the name that its counter is stored under.</summary>
    /// <param name="seen">The item as it is stored; null if there is none.</param>
    /// <param name="written">The properties to be written.</param>
    public StoredItem UnderStoredNames(StoredItem? seen, StoredItem written)
    {
        foreach (string name in Counters)
        {
            if (seen is null || written.Properties[name] is not { } count || StoredNamesOf(name, seen.Properties) is not [var stored, ..]) continue;
            if (!stored.Equals(name, StringComparison.OrdinalIgnoreCase)) written = written.With(written.Properties.Without(name).With(stored, count));
        }
        return written;
    }

    /// <summary>Answers an item whose counters are within the limits.</summary>
    /// <exception cref="HhsException">One is not.</exception>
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

    // A counter keeps its former name, or counts and additions from before and after the renaming would not meet. Another property may have that name now.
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
            // A sum of doubles depends on their order. A sum below 0 would make an item with an unsigned number unreadable.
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
