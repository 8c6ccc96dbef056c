using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Hhs.Replicas;

/// <summary>A property of an app's item type that an index can use, because its deserialized value equals its stored value.</summary>
/// <remarks>
/// A constructor or initializer could change the value, and its code cannot be inspected. So this class deserializes a few sample items.
/// The results show the default of a missing property, whether that default depends on other properties, and whether deserialization changes a stored value.
/// </remarks>
internal sealed class QueryProperty
{
    private readonly JsonTypeInfo _type;
    private readonly JsonPropertyInfo[] _path;
    private readonly Func<Literal.Map, object?> _read;

    private QueryProperty(JsonTypeInfo type, JsonPropertyInfo[] path, Func<Literal.Map, object?> read) => (_type, _path, _read) = (type, path, read);

    /// <summary>The description of the property that is sent to the map in a query.</summary>
    public TypedField Field { get; private set; } = null!;

    /// <summary>
    /// Returns the property at the end of a member path such as <c>todo.Owner.Name</c>.
    /// Returns null if an index cannot use the property, so that its values can be compared only after deserializing the items.
    /// </summary>
    /// <param name="type">The JSON metadata of the item type.</param>
    /// <param name="members">The member path, starting at the item.</param>
    /// <param name="formerNames">Returns the former names of a property of the item.</param>
    /// <param name="read">Deserializes an item, or returns null if that fails.</param>
    /// <param name="isExact">True for the items of a group, whose names are case-sensitive.</param>
    public static QueryProperty? Of(
        JsonTypeInfo type,
        IReadOnlyList<MemberInfo> members,
        Func<string, IReadOnlyList<string>> formerNames,
        Func<Literal.Map, object?> read,
        bool isExact)
    {
        if (!(isExact || type.Options.PropertyNameCaseInsensitive) || PathOf(type, members) is not { } path) return null;
        if (TypedValues.KindOf(NonNullableTypeOf(path[^1])) is not { } kind || (kind != ValueKind.Listed && HasConverter(path[^1]))) return null;
        var former = formerNames(path[0].Name);
        if (type.Properties.Any(other => former.Contains(other.Name, StringComparer.OrdinalIgnoreCase))) return null;

        var property = new QueryProperty(type, path, read);
        if (!property.KeepsStoredValues()) return null;
        var steps = path.Select((step, depth) => new FieldStep(
            depth == 0
                ? [step.Name, .. former]
                : [step.Name], property.ConstantSortKey(depth, null, kind), property.ConstantSortKey(depth, ItemJson.Null, kind)));
        var (listed, zone) = (kind == ValueKind.Listed ? property.ListValues() : [], TimeZoneInfo.Local.Id);
        property.Field = isExact ? new ExactField([.. steps], kind, listed, zone) : new TypedField([.. steps], kind, listed, zone);
        return property;
    }

    /// <summary>Appends this property's value in a deserialized item to a sort key.</summary>
    public void AppendValue(object item, SortKey key)
    {
        object? value = item;
        foreach (var step in _path)
        {
            if (value is null)
            {
                key.Add(SortKey.Kind.Unreachable);
                return;
            }
            value = step.Get!(value);
        }
        TypedValues.Add(value, key);
    }

    /// <summary>Returns true if a converter from outside this library decides how values of a type are stored.</summary>
    public static bool HasConverter(Type type, JsonSerializerOptions options) => options.Converters
        .Where(converter => converter.GetType().Assembly != typeof(QueryProperty).Assembly)
        .Any(converter => converter.CanConvert(type) || converter.CanConvert(QueryExpressions.NonNullable(type)));

    private static JsonPropertyInfo[]? PathOf(JsonTypeInfo? type, IReadOnlyList<MemberInfo> members)
    {
        var path = new List<JsonPropertyInfo>();
        foreach (var member in members)
        {
            if (path is [.., var outer]) type = outer.CustomConverter is null ? outer.Options.GetTypeInfo(outer.PropertyType) : null;
            if (type is not { Kind: JsonTypeInfoKind.Object, PolymorphismOptions: null }) return null;
            var found = type.Properties.FirstOrDefault(candidate => candidate.AttributeProvider is MemberInfo own && own.HasSameMetadataDefinitionAs(member));
            if (found is not { Get: not null } || found is { Set: null, AssociatedParameter: null } || !IsFieldOrAutoProperty(member)) return null;
            path.Add(found);
        }
        return [.. path];
    }

    private static bool IsFieldOrAutoProperty(MemberInfo member) =>
        member is not PropertyInfo property || property.GetAccessors(nonPublic: true).All(accessor => accessor.IsDefined(typeof(CompilerGeneratedAttribute)));

    private static bool HasConverter(JsonPropertyInfo property) =>
        property.CustomConverter is not null || HasConverter(property.PropertyType, property.Options);

    private static Type NonNullableTypeOf(JsonPropertyInfo property) => QueryExpressions.NonNullable(property.PropertyType);

    private bool KeepsStoredValues()
    {
        for (int sample = 1; sample <= ItemSamples.Last; sample++)
        {
            if (ItemSamples.ValueOf(NonNullableTypeOf(_path[^1]), sample) is not { } value || ItemSamples.Serialize(_path[^1], value) is not { } stored)
                continue;
            byte[] expected = TypedValues.OperandOf(value, new())!;
            if (SampleSortKeys(_path.Length - 1, stored).Exists(candidate => !candidate.SequenceEqual(expected))) return false;
        }
        return true;
    }

    private byte[]? ConstantSortKey(int depth, Literal? stored, ValueKind kind)
    {
        var values = SampleSortKeys(depth, stored);
        if (values.Count < 2 || values.Exists(value => !value.SequenceEqual(values[0]))) return null;
        // A property may be initialized with DateTime.Now or DateTime.Today. All samples can then agree, although the value changes later.
        // So the only time that counts as a constant is default(DateTime).
        bool isTime = kind is ValueKind.DateTime or ValueKind.DateTimeOffset or ValueKind.DateOnly && values[0][0] == (byte)SortKey.Kind.Number;
        return isTime && !values[0].SequenceEqual(TypedValues.OperandOf(default(DateTime), new())!) ? null : values[0];
    }

    // Returns the JSON and the sort key of each possible value of an enum or Boolean property, alternating in one array.
    // The sort keys come from deserializing sample items, so custom converters are respected.
    private byte[][] ListValues()
    {
        var type = NonNullableTypeOf(_path[^1]);
        var listed = new List<byte[]>();
        foreach (object value in type.IsEnum ? ItemSamples.ValuesOf(type) : [false, true])
        {
            if (ItemSamples.Serialize(_path[^1], value) is { } stored && ConstantSortKey(_path.Length - 1, stored, ValueKind.Listed) is { } key)
                listed.AddRange(JsonText.Write(stored), key);
        }
        return [.. listed];
    }

    // Deserializes sample items, and returns this property's sort key in each readable sample.
    // All samples have the value `stored` at step `depth` of the property's path. For the path Owner.Name, step 0 is Owner.
    // If `stored` is null, the samples omit that member.
    private List<byte[]> SampleSortKeys(int depth, Literal? stored)
    {
        var values = new List<byte[]>();
        for (int sample = 0; sample <= ItemSamples.Last; sample++)
        {
            var value = stored;
            for (int at = depth; at >= 0; at--) value = SampleAround(at, value, sample);
            if (_read((Literal.Map)value!) is not { } item) continue;
            var key = new SortKey();
            AppendValue(item, key);
            values.Add(key.Bytes.ToArray());
        }
        return values;
    }

    private Literal.Map SampleAround(int depth, Literal? value, int sample)
    {
        var map = ItemSamples.RecordOf(depth == 0 ? _type : _type.Options.GetTypeInfo(_path[depth - 1].PropertyType), sample, _path[depth].Name);
        return value is null ? map : map.With(_path[depth].Name, value);
    }
}
