using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Model.Json;

namespace Hhs.Sql;

/// <summary>Type that an app has for a property. It is noted with the column, so a node checks edits without the app.</summary>
/// <param name="Kind">The kind of its values.</param>
internal sealed record CellType(CellKind Kind)
{
    /// <summary>The smallest whole number.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public decimal? Min { get; init; }

    /// <summary>The largest whole number.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public decimal? Max { get; init; }

    /// <summary>The members of an enum by their names in JSON, with their numbers.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, long>? Members { get; init; }

    /// <summary>Of a list or map, as <see cref="TableColumn.NestedTexts"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? NestedTexts { get; init; }

    /// <summary>The types of the elements or properties of a list or map. Those that a converter spells are left out.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<CellPart>? Parts { get; init; }

    /// <summary>The values of a column of this type; <see cref="ColumnValues.Any"/> where its rows tell more.</summary>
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

    /// <summary>The type of a column for a .NET type; null where a converter decides what its JSON is.</summary>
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

    /// <summary>The same for a typed table, which also needs the range of an enum.</summary>
    public static CellType? InTypedTable(JsonPropertyInfo property) =>
        HasConverter(property) ? null : InTypedTable(property.PropertyType, property.Options, []);

    /// <summary>The same for a type within others.</summary>
    public static CellType? InTypedTable(Type type, JsonSerializerOptions options, Type[] outer)
    {
        type = QueryExpressions.Bare(type);
        if (type == typeof(byte[])) return new(CellKind.Bytes);
        if (!type.IsEnum) return Of(type, options, outer);
        var range = Simple[type.GetEnumUnderlyingType()];
        return Of(type)! with { Members = MembersOf(type, options), Min = range.Min, Max = range.Max };
    }

    /// <summary>Whether a converter decides what the JSON of a property is.</summary>
    public static bool HasConverter(JsonPropertyInfo property) =>
        property.CustomConverter is not null && !(QueryExpressions.Bare(property.PropertyType).IsEnum && IsWrittenByName(property));

    /// <summary>Whether two columns have the same type, or both none.</summary>
    public static bool AreSame(CellType? one, CellType? other) => JsonSerializer.Serialize(one) == JsonSerializer.Serialize(other);

    /// <summary>The member of an enum as JSON has it, by its name or by its number, which EF Core and Dapper write; null for none.</summary>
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

    /// <summary>The number of an enum's value; null for a name that it lacks.</summary>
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

    // An app's own options can have a converter for a type that reflection refuses.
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

    /// <summary>The options by which items are written.</summary>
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
