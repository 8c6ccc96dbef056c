using System.Text.Json.Serialization.Metadata;

namespace Hhs.Replicas;

/// <summary>Puts the stored form of each value that an app has not changed back into the item that the app writes.</summary>
/// <remarks>
/// Reading an item into a class loses detail: the spelling of a time, an unknown nested property, the absence of a property that has a default.
/// So a value counts as changed only if it differs from the <i>view</i>, which is the stored item as the class reads and writes it.
/// Outside a group, a changed value is written with all its defaults, because a server's check may require them.
/// It keeps only the stored properties that the class does not know.
/// </remarks>
internal sealed class UntouchedValues<T>(ItemSerializer<T> format) where T : notnull
{
    private readonly HashSet<string> _detailed = [.. format.Names.Where(name => Type.GetTypeCode(format.TypeOf(name)) is TypeCode.Object or TypeCode.DateTime)];

    // True if any property can have details. The names of a derived class or a dictionary are not known in advance.
    private readonly bool _checksAll = format.IsExact || format.TypeInfo.PolymorphismOptions is not null
        || (format.TypeInfo.Kind == JsonTypeInfoKind.Dictionary && PartOf(format.TypeInfo, "") is { Kind: not JsonTypeInfoKind.None });

    /// <summary>False if <see cref="Restore"/> never changes an item of this type.</summary>
    public bool CanDiffer => _checksAll || _detailed.Count > 0;

    /// <summary>Returns an item that the class reads like <paramref name="written"/>, and that differs from the stored one as little as possible.</summary>
    /// <param name="stored">The stored item, or null if there is none.</param>
    /// <param name="written">All properties of the new item, or only the edited ones.</param>
    public StoredItem Restore(StoredItem? stored, StoredItem written)
    {
        if (stored is null || !CanDiffer) return written;
        var (old, wanted) = (stored.Properties, written.Properties);
        var differing = wanted.Entries.ToArray().Where(each => (_checksAll || _detailed.Contains(each.Key)) && !each.Value.Equals(old[each.Key])).ToList();
        if (differing.Count == 0 || format.ViewOf(old) is not { } view) return written;

        var restored = wanted;
        foreach (var (name, value) in differing) restored = restored.With(name, RestoreProperty(name, old, view, value));
        if (restored.Equals(wanted)) return written;

        // A stored detail can change the meaning, as a removed dictionary key in another spelling does. The app's own value counts then.
        var others = old.Entries.ToArray().Where(each => format.IsCaseSensitive || InOtherCase(restored, each.Key) is null);
        var result = format.ViewOf(WithoutAbsent([.. format.IsExact ? old.Entries.ToArray() : others, .. restored.Entries]));
        foreach (var (name, value) in differing)
        {
            if (!value.Equals(result?[name] ?? ItemJson.Absent)) restored = restored.With(name, value);
        }
        return written.With(restored);
    }

    /// <summary>Returns a whole item with the defaults that <see cref="Restore"/> has left out, which a rule may need. Null if there are none.</summary>
    public StoredItem? WithDefaults(StoredItem restored)
    {
        if (!format.IsExact) return null;
        var properties = restored.Properties.Entries.ToArray();
        bool mayLackDefaults = properties.Any(each => !StoredItem.IsPresent(each) || HasParts(each.Value));
        if (!mayLackDefaults || format.ViewOf(WithoutAbsent(properties)) is not { } view) return null;
        var (complete, type) = (restored.Properties, ActualType(format.TypeInfo, view));
        foreach (var (name, value) in properties)
        {
            if (view[name] is not { } seen || seen.Equals(ItemJson.Null) || seen.Equals(value)) continue;
            complete = complete.With(name, value.Equals(ItemJson.Absent) ? seen : WithNestedDefaults(value, seen, PartOf(type, name)));
        }
        return complete.Equals(restored.Properties) ? null : restored.With(complete);
    }

    private static Literal WithNestedDefaults(Literal value, Literal view, JsonTypeInfo? declared)
    {
        if (declared is null or { Kind: JsonTypeInfoKind.None } || !HasParts(value) || !HasParts(view)) return value;
        if (value is Literal.Array list && view is Literal.Array seenList && list.Items.Length == seenList.Items.Length)
            return new Literal.Array([.. list.Items.ToArray().Select((element, i) => WithNestedDefaults(element, seenList.Items[i], PartOf(declared, "")))]);
        if (value is not Literal.Map map || view is not Literal.Map seen) return value;

        var type = ActualType(declared, seen);
        List<KeyValuePair<string, Literal>> complete = [.. map.Entries];
        foreach (var (name, part) in seen.Entries)
        {
            // A dictionary has no defaults: a key that only the view has is another spelling of a stored one.
            if (map[name] is { } stored) complete.Add(new(name, WithNestedDefaults(stored, part, PartOf(type, name))));
            else if (type.Kind == JsonTypeInfoKind.Object && !part.Equals(ItemJson.Null)) complete.Add(new(name, part));
        }
        return Literal.Map.FromPairs([.. complete]);
    }

    private static bool HasParts(Literal value) => value is Literal.Map or Literal.Array && !value.Equals(ItemJson.Null);

    private Literal RestoreProperty(string name, Literal.Map stored, Literal.Map view, Literal value)
    {
        bool isUntouched = value.Equals(view[name] ?? ItemJson.Absent);
        if (isUntouched && !format.IsExact) return stored[name] ?? InOtherCase(stored, name) ?? value;
        if (isUntouched && !format.ReplacesAllProperties) return stored[name] ?? ItemJson.Absent;
        if (value.Equals(ItemJson.Absent)) return value;
        var spellings = format.NamesOf(name).Select(each => stored[each] ?? InOtherCase(stored, each));
        var old = format.IsExact ? stored[name] : spellings.OfType<Literal>().FirstOrDefault();
        return Merge(old, view[name], value, PartOf(ActualType(format.TypeInfo, view), name));
    }

    private static Literal? InOtherCase(Literal.Map stored, string name) =>
        stored.Entries.ToArray().FirstOrDefault(each => each.Key.Equals(name, StringComparison.OrdinalIgnoreCase)).Value;

    // A value with a converter, such as an attachment, has no parts, and is replaced whole.
    private Literal Merge(Literal? stored, Literal? view, Literal written, JsonTypeInfo? type)
    {
        if (stored is null) return written;
        if (format.IsExact && written.Equals(view)) return stored;
        if (type is null or { Kind: JsonTypeInfoKind.None } || stored.Equals(ItemJson.Null) || written.Equals(ItemJson.Null)) return written;
        return (stored, view, written) switch
        {
            (Literal.Map old, Literal.Map seen, Literal.Map wanted) => MergeObject(old, seen, wanted, type),
            (Literal.Array old, Literal.Array seen, Literal.Array wanted) when old.Items.Length == seen.Items.Length =>
                MergeList(old, seen.Items.ToArray(), wanted.Items.ToArray(), PartOf(type, "")),
            _ => written,
        };
    }

    private Literal.Map MergeObject(Literal.Map stored, Literal.Map view, Literal.Map written, JsonTypeInfo declared)
    {
        var type = ActualType(declared, written);
        if (type != ActualType(declared, view)) return written;
        if (!format.IsExact) return WithUnknown(stored, view, written, type);
        List<KeyValuePair<string, Literal>> merged = [.. stored.Entries.ToArray().Where(each => written.Has(each.Key) || !view.Has(each.Key))];
        foreach (var (name, value) in written.Entries)
        {
            if (!value.Equals(view[name])) merged.Add(new(name, Merge(stored[name], view[name], value, PartOf(type, name))));
        }
        return Literal.Map.FromPairs([.. merged]);
    }

    // Returns all written properties, and the stored ones that the class does not declare. A dictionary knows all its keys.
    private Literal.Map WithUnknown(Literal.Map stored, Literal.Map view, Literal.Map written, JsonTypeInfo type)
    {
        var comparer = type.Options.PropertyNameCaseInsensitive ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal;
        var declared = type.Properties.Where(property => property.Get is not null).Select(property => property.Name);
        var known = declared.Concat(view.Entries.ToArray().Select(each => each.Key)).ToHashSet(comparer);
        bool isClass = type.Kind == JsonTypeInfoKind.Object;
        List<KeyValuePair<string, Literal>> merged = [.. stored.Entries.ToArray().Where(each => isClass && !known.Contains(each.Key))];
        foreach (var (name, value) in written.Entries)
        {
            var old = stored[name] ?? (isClass ? InOtherCase(stored, name) : null);
            merged.Add(new(name, Merge(old, view[name], value, PartOf(type, name))));
        }
        return Literal.Map.FromPairs([.. merged]);
    }

    // Elements have no identity. An unchanged one is found by its value, and an edited one by its place and its other properties.
    private Literal.Array MergeList(Literal.Array stored, Literal[] view, Literal[] written, JsonTypeInfo? element)
    {
        var places = Enumerable.Range(0, view.Length).GroupBy(i => view[i]).ToDictionary(same => same.Key, same => new Queue<int>(same));
        int[] sources = [.. written.Select(value => places.TryGetValue(value, out var left) && left.TryDequeue(out int place) ? place : -1)];
        HashSet<int> used = [.. sources];
        var merged = new Literal[written.Length];
        for (int i = 0, next = 0; i < written.Length; i++)
        {
            int source = sources[i];
            if (source < 0 && next < view.Length && AreSimilar(view[next], written[i]) && used.Add(next)) source = next;
            merged[i] = source < 0 ? written[i] : Merge(stored.Items[source], view[source], written[i], element);
            if (source >= 0) next = source + 1;
        }
        return new(merged);
    }

    private static bool AreSimilar(Literal view, Literal written) => (view, written) is (Literal.Map seen, Literal.Map wanted)
        && wanted.Entries.ToArray().Count(each => !each.Value.Equals(seen[each.Key])) <= Math.Max(1, wanted.Count / 2);

    private static JsonTypeInfo ActualType(JsonTypeInfo declared, Literal.Map value)
    {
        if (declared.PolymorphismOptions is not { } options || value[options.TypeDiscriminatorPropertyName] is not { } tag) return declared;
        string name = tag is Literal.String text ? text.Value : tag.ToString();
        var derived = options.DerivedTypes.FirstOrDefault(each => each.TypeDiscriminator?.ToString() == name).DerivedType;
        return derived is null ? declared : declared.Options.GetTypeInfo(derived);
    }

    private static JsonTypeInfo? PartOf(JsonTypeInfo type, string name)
    {
        var part = type.Kind == JsonTypeInfoKind.Object
            ? type.Properties.FirstOrDefault(property => property.Name == name && property.CustomConverter is null)?.PropertyType
            : type.ElementType;
        return part is not null && type.Options.TryGetTypeInfo(QueryExpressions.NonNullable(part), out var known) ? known : null;
    }

    private static Literal.Map WithoutAbsent(KeyValuePair<string, Literal>[] properties) =>
        Literal.Map.FromPairs([.. Literal.Map.FromPairs(properties).Entries.ToArray().Where(StoredItem.IsPresent)]);
}
