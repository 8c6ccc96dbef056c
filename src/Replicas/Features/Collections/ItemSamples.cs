using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Hhs.Replicas;

/// <summary>
/// Made-up items for testing whether an app's type changes stored values when it deserializes them.
/// The samples are numbered from 0 to <see cref="Last"/>, and sample 0 is empty.
/// </summary>
internal static class ItemSamples
{
    /// <summary>Returns the values of an enum. They are boxed, because a NativeAOT app may lack the code for an array of the enum.</summary>
    public static object[] ValuesOf(Type type) => [.. Enum.GetValuesAsUnderlyingType(type).Cast<object>().Select(number => Enum.ToObject(type, number))];

    /// <summary>
    /// Returns sample number <paramref name="sample"/> of an object type, as it would be stored. The property named <paramref name="without"/> is left out.
    /// </summary>
    public static Literal.Map RecordOf(JsonTypeInfo type, int sample, string? without, int depth = 0)
    {
        var map = Literal.Map.Empty;
        foreach (var property in type.Properties)
        {
            if (sample == 0 || property.Name == without || property.Get is null || property.IsExtensionData) continue;
            var stored = ValueOf(property.PropertyType, sample) is { } value ? Serialize(property, value)
                : property.CustomConverter is null ? NestedOf(property.PropertyType, type.Options, sample, depth + 1) : null;
            if (stored is not null) map = map.With(property.Name, stored);
        }
        return map;
    }

    /// <summary>Returns a made-up value of a type, or null if query indexes do not support the type.</summary>
    /// <remarks>
    /// Sample 1 is an ordinary value. The others are values that an app's constructor might trim, round or clamp, so that such changes are detected.
    /// </remarks>
    public static object? ValueOf(Type type, int sample)
    {
        type = QueryExpressions.NonNullable(type);
        var time = new DateTime(2001, 2, 3, 4, 5, 6, 789, DateTimeKind.Utc).AddDays(sample * 10_000);
        bool isSigned = Type.GetTypeCode(type) is not (TypeCode.Byte or TypeCode.UInt16 or TypeCode.UInt32 or TypeCode.UInt64);
        return TypedValues.KindOf(type) switch
        {
            ValueKind.Text => sample switch { 1 => "a", 2 => " Bc ", _ => "" },
            ValueKind.Listed when type.IsEnum => ValuesOf(type) is { Length: > 0 } all ? all[sample % all.Length] : null,
            ValueKind.Listed => sample == 1,
            ValueKind.Exact or ValueKind.Double or ValueKind.Single =>
                Convert.ChangeType(sample switch { 1 => 1m, 2 => 123.0625m, _ => isSigned ? -7m : 0m }, type, CultureInfo.InvariantCulture),
            ValueKind.DateTime => time,
            ValueKind.DateTimeOffset => new DateTimeOffset(time),
            ValueKind.DateOnly => DateOnly.FromDateTime(time),
            ValueKind.TimeSpan => type == typeof(TimeOnly) ? new TimeOnly(sample, 2, 3) : new TimeSpan(sample, 2, 3),
            ValueKind.Guid => new Guid(sample, 2, 3, new byte[8]),
            _ => null,
        };
    }

    /// <summary>Returns the stored form of a property's value, or null if the app's converter rejects the value.</summary>
    public static Literal? Serialize(JsonPropertyInfo property, object value) => Serialize(() => ItemOptions.ForValueOf(property), value);

    /// <summary>Returns the stored form of a value, or null if the app's converter rejects the value.</summary>
    public static Literal? Serialize(Type type, JsonSerializerOptions options, object value) => Serialize(() => options.GetTypeInfo(type), value);

    private static Literal? Serialize(Func<JsonTypeInfo> type, object value)
    {
        try
        {
            return ItemJson.Read(JsonSerializer.SerializeToElement(value, type()), "sample");
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return null;
        }
    }

    private static Literal? NestedOf(Type type, JsonSerializerOptions options, int sample, int depth)
    {
        if (ValueOf(type, sample) is { } value) return Serialize(type, options, value);
        if (depth > DepthMax || !options.TryGetTypeInfo(QueryExpressions.NonNullable(type), out var typeInfo)) return null;
        if (typeInfo is { Kind: JsonTypeInfoKind.Object, PolymorphismOptions: null }) return RecordOf(typeInfo, sample, null, depth);
        if (typeInfo.ElementType is null || NestedOf(typeInfo.ElementType, options, sample, depth + 1) is not { } element) return null;
        return typeInfo.Kind == JsonTypeInfoKind.Enumerable ? new Literal.Array(element) : null;
    }

    public const int Last = 3;
    private const int DepthMax = 2;
}
