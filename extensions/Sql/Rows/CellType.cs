using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Replicas;

namespace Hhs.Sql;

/// <summary>Type that an app has declared for a property. It is stored with the column, so that a node can validate edits without the app.</summary>
/// <param name="Kind">The kind of the values.</param>
internal sealed record CellType(CellKind Kind)
{
    /// <summary>The minimum of an integer or enum type.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public decimal? Min { get; init; }

    /// <summary>The maximum of an integer or enum type.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public decimal? Max { get; init; }

    /// <summary>The numeric values of an enum's members, by their JSON names.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, long>? Members { get; init; }

    /// <summary>
    /// For a list or map, the names of the nested properties whose type is string.
    /// Their values are never shown as numbers, even if they look like 1.10. See <see cref="TableColumn.NestedTexts"/>.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? NestedTexts { get; init; }

    /// <summary>The types of the elements or properties of a list or map. Parts with a custom JSON converter are omitted.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<CellPart>? Parts { get; init; }

    /// <summary>The kinds of values in a column of this type; <see cref="ColumnValues.Any"/> if they must be inferred from the rows.</summary>
    [JsonIgnore]
    public ColumnValues Holds => Kind switch
    {
        CellKind.Truth => ColumnValues.Truths,
        CellKind.Whole or CellKind.Single or CellKind.Double => ColumnValues.Numbers,
        CellKind.Decimal => ColumnValues.Decimals,
        CellKind.Text or CellKind.Character => ColumnValues.Texts,
        CellKind.List or CellKind.Map => ColumnValues.Json,
        _ => ColumnValues.Any,
    };

    /// <summary>Returns the column type for a .NET type; null if a custom converter determines its JSON.</summary>
    public static CellType? Of(Type? type, JsonSerializerOptions? options = null, params Type[] outer)
    {
        if (type is null) return null;
        if (Simple.TryGetValue(type, out var simple)) return simple;
        if (type.IsEnum) return new(type.IsDefined(typeof(FlagsAttribute), false) ? CellKind.Flags : CellKind.Enum) { Members = MembersOf(type, Json) };
        if (type == typeof(Attachment)) return new(CellKind.Map) { NestedTexts = AttachmentTexts };
        if (InfoOf(type) is not { Kind: not JsonTypeInfoKind.None } info) return null;
        var texts = new SortedSet<string>(StringComparer.OrdinalIgnoreCase);
        if (outer.Length == 0) FindTexts(type, "", texts, []);
        var parts = InfoOf(type, options) is { } own ? CellPart.Of(own, [.. outer, type]) : null;
        return new(info.Kind == JsonTypeInfoKind.Enumerable ? CellKind.List : CellKind.Map) { NestedTexts = [.. texts], Parts = parts };
    }

    /// <summary>Returns the column type for a property in a typed table; null if a custom converter determines its JSON.</summary>
    public static CellType? InTypedTable(JsonPropertyInfo property) =>
        HasConverter(property) ? null : InTypedTable(property.PropertyType, property.Options, []);

    /// <summary>
    /// Returns the column type for a .NET type in a table created with <c>TableChoice.Typed</c>.
    /// Unlike <c>Of</c>, this supports byte arrays, and records the numeric range of an enum. <paramref name="outer"/> lists the enclosing types.
    /// </summary>
    public static CellType? InTypedTable(Type type, JsonSerializerOptions options, Type[] outer)
    {
        type = QueryExpressions.NonNullable(type);
        if (type == typeof(byte[])) return new(CellKind.Bytes);
        if (!type.IsEnum) return Of(type, options, outer);
        var range = Simple[type.GetEnumUnderlyingType()];
        return Of(type)! with { Members = MembersOf(type, options), Min = range.Min, Max = range.Max };
    }

    /// <summary>Returns whether a custom converter determines the property's JSON. The standard converter for enum names does not count.</summary>
    public static bool HasConverter(JsonPropertyInfo property) =>
        property.CustomConverter is not null && !(QueryExpressions.NonNullable(property.PropertyType).IsEnum && IsWrittenByName(property));

    /// <summary>Returns whether two column types are equal, or both are null.</summary>
    public static bool AreSame(CellType? one, CellType? other) => JsonSerializer.Serialize(one) == JsonSerializer.Serialize(other);

    /// <summary>
    /// Converts an enum member's name or number to the JSON value that the object stores; null if no member matches.
    /// Numbers are accepted because EF Core and Dapper write enums as numbers.
    /// </summary>
    public Literal? MemberOf(string text)
    {
        if (ValueOf(text) is not { } number) return null;
        if (Members!.FirstOrDefault(member => member.Value == number).Key is { } name) return name;
        if (Kind != CellKind.Flags) return null;
        var names = new List<string>();
        foreach (var (flag, bits) in Members!.OrderByDescending(member => (ulong)member.Value))
        {
            if (bits == 0 || (number & bits) != bits) continue;
            names.Insert(0, flag);
            number &= ~bits;
        }
        if (number != 0) return null;
        return names.Count == 0 ? (Literal)0L : string.Join(", ", names);
    }

    /// <summary>Returns the numeric value for an enum's name or number; null if the name is unknown.</summary>
    public long? ValueOf(string text) => Kind != CellKind.Flags ? NumberOf(text)
        : text.Split(',', StringSplitOptions.TrimEntries).Select(NumberOf).Aggregate((all, one) => all | one);

    private static bool IsWrittenByName(JsonPropertyInfo property) =>
        property.AttributeProvider?.GetCustomAttributes(typeof(JsonConverterAttribute), true) is [JsonConverterAttribute { ConverterType: { } converter }]
            && converter.Name.StartsWith(nameof(JsonStringEnumConverter), StringComparison.Ordinal);

    private long? NumberOf(string name)
    {
        if (Members!.TryGetValue(name, out long number) || long.TryParse(name, CultureInfo.InvariantCulture, out number)) return number;
        return Members.Where(member => member.Key.Equals(name, StringComparison.OrdinalIgnoreCase)).Select(member => (long?)member.Value).FirstOrDefault();
    }

    private static Dictionary<string, long> MembersOf(Type type, JsonSerializerOptions options)
    {
        var members = new Dictionary<string, long>(StringComparer.Ordinal);
        foreach (Enum member in Enum.GetValues(type))
        {
            long number = member.GetTypeCode() == TypeCode.UInt64
                ? (long)Convert.ToUInt64(member, CultureInfo.InvariantCulture) : Convert.ToInt64(member, CultureInfo.InvariantCulture);
            members[JsonSerializer.SerializeToElement(member, type, options).ToString()] = number;
        }
        return members;
    }

    private static void FindTexts(Type type, string name, SortedSet<string> texts, HashSet<(Type, string)> seen)
    {
        if (type == typeof(string) || type == typeof(object)) texts.Add(name);
        if (type == typeof(Attachment)) texts.UnionWith(AttachmentTexts);
        if (!seen.Add((type, name)) || InfoOf(Nullable.GetUnderlyingType(type) ?? type) is not { } info) return;
        if (info.ElementType is { } element) FindTexts(element, info.Kind == JsonTypeInfoKind.Dictionary ? CellJson.AnyName : name, texts, seen);
        foreach (var property in info.Properties) FindTexts(property.PropertyType, property.Name, texts, seen);
    }

    // Returns the JSON metadata for a type; null if the serializer options do not support the type.
    // That happens if the type needs a converter that only the app's own options have.
    private static JsonTypeInfo? InfoOf(Type type, JsonSerializerOptions? options = null)
    {
        try
        {
            return (options ?? Json).GetTypeInfo(type);
        }
        catch (Exception refused) when (refused is NotSupportedException or InvalidOperationException or ArgumentException)
        {
            return null;
        }
    }

    private static CellType Whole(decimal min, decimal max) => new(CellKind.Whole) { Min = min, Max = max };

    /// <summary>The serializer options with which items are written.</summary>
    public static readonly JsonSerializerOptions Json = ItemOptions.Of<object>(null).Options;

    private static readonly string[] AttachmentTexts = ["attachment", "key", "name", "type"];

    private static readonly Dictionary<Type, CellType> Simple = new()
    {
        [typeof(string)] = new(CellKind.Text), [typeof(char)] = new(CellKind.Character), [typeof(bool)] = new(CellKind.Truth),
        [typeof(sbyte)] = Whole(sbyte.MinValue, sbyte.MaxValue), [typeof(byte)] = Whole(0, byte.MaxValue),
        [typeof(short)] = Whole(short.MinValue, short.MaxValue), [typeof(ushort)] = Whole(0, ushort.MaxValue),
        [typeof(int)] = Whole(int.MinValue, int.MaxValue), [typeof(uint)] = Whole(0, uint.MaxValue),
        [typeof(long)] = Whole(long.MinValue, long.MaxValue), [typeof(ulong)] = Whole(0, ulong.MaxValue),
        [typeof(decimal)] = new(CellKind.Decimal), [typeof(float)] = new(CellKind.Single), [typeof(double)] = new(CellKind.Double),
        [typeof(DateOnly)] = new(CellKind.Date), [typeof(DateTime)] = new(CellKind.Time), [typeof(DateTimeOffset)] = new(CellKind.ZonedTime),
        [typeof(TimeOnly)] = new(CellKind.TimeOfDay), [typeof(TimeSpan)] = new(CellKind.Duration), [typeof(Guid)] = new(CellKind.Guid),
    };
}
