using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Serializes a single value of an item again, and compares the result with the stored JSON. It is thread-safe.</summary>
/// <remarks>
/// The two may differ in spelling. For a type that System.Text.Json converts by itself, every text that it reads as the same value is a spelling.
/// A converter of the app can drop or change anything, so <see cref="ConvertedJson"/> decides for it.
/// </remarks>
/// <param name="options">The options with which items are serialized.</param>
/// <param name="readOptions">The options with which items are deserialized.</param>
/// <param name="allowUnknownProperties">True to let properties pass that a converter drops.</param>
internal sealed class ScalarComparer(JsonSerializerOptions options, JsonSerializerOptions readOptions, bool allowUnknownProperties)
{
    private readonly ConcurrentDictionary<PropertyShape, JsonTypeInfo<StrongBox<object?>>> _boxTypes = new();

    // With these options, a converter that passes NaN on to the serializer throws.
    private JsonSerializerOptions FiniteOptions => field ??= CreateFiniteOptions();

    /// <summary>Returns true for the usual values that need no serializing to be found equal.</summary>
    public static bool IsPlainlyEqual(ReadValue node) => (node.Stored, node.Value) switch
    {
        (Literal.String stored, string value) => stored.Value == value,
        (Literal.Boolean stored, bool value) => stored.Value == value,
        (Literal.Number stored, int value) => stored.Value == value,
        (Literal.Number stored, double value) => stored.Value == value,
        (_, null) => node.IsNull,
        _ => false,
    };

    /// <summary>Adds the differences of one value. It throws if the app's converter does.</summary>
    public void Compare(ReadValue node, JsonTypeInfo type, List<ValueDifference> differences)
    {
        if (FindForbidden(node.Value, node.AllowsNonFinite) is { } problem)
        {
            differences.Add(new(node, problem));
            return;
        }
        bool isBuiltIn = !node.HasOwnConverter && type.Kind == JsonTypeInfoKind.None && type.Converter.GetType().Assembly == typeof(JsonSerializer).Assembly;
        if (node.Value is JsonNode json) ReadAllProperties(json);
        var written = isBuiltIn ? Write(node.Value, node.Type, options) : WriteWithConverter(node);
        if (written.Equals(node.Stored)) return;

        bool? isSpelling = node.Value switch
        {
            Enum value => IsSpellingOf(value, node.Stored, written) || (isBuiltIn && IsFlags(value) && ReadsAlike(node, written)),
            string when node.Stored is Literal.String => false,
            _ when isBuiltIn => ReadsAlike(node, written) || IsRounded(node, written),
            _ => null,
        };
        if (isSpelling is null) ConvertedJson.Compare(node, written, allowUnknownProperties, differences);
        else if (!isSpelling.Value) differences.Add(new(node, Written: written));
        else if (!Holds(node.Value, ConvertedJson.TextOf(node.Stored))) differences.Add(new(node, NumberRounding.Problem, written));
    }

    /// <summary>Returns false if a value is a number that has lost too much of the text from which it was read.</summary>
    public static bool Holds(object? value, string stored) =>
        !NumberRounding.IsRounding(value) || NumberRounding.IsAllowed(stored, Convert.ToString(value, CultureInfo.InvariantCulture)!);

    /// <summary>Deserializes a value by itself, so that no setter or constructor of the item changes it.</summary>
    public object? Read(Literal stored, Type type) => JsonSerializer.Deserialize(ItemJson.Write(JsonText.Write(stored)), readOptions.GetTypeInfo(type));

    /// <summary>Returns the problem of an undefined enum value, or of a number that is not finite. Returns null for any other value.</summary>
    /// <remarks>NaN passes a rule such as "below 0 or above 24", and no JSON response of the app can hold it.</remarks>
    public static string? FindForbidden(object? value, bool allowsNonFinite) => value switch
    {
        Enum member when !IsFlags(member) && !Enum.IsDefined(member.GetType(), member) => $"is not a valid {member.GetType().Name}",
        _ when !IsFinite(value) && !allowsNonFinite => "is not a finite number",
        _ => null,
    };

    private static bool IsFinite(object? value) => value switch
    {
        double number => double.IsFinite(number),
        float number => float.IsFinite(number),
        Half number => Half.IsFinite(number),
        _ => true,
    };

    private static bool IsFlags(Enum value) => value.GetType().IsDefined(typeof(FlagsAttribute), inherit: false);

    private static bool IsSpellingOf(Enum value, Literal stored, Literal written)
    {
        string text = ConvertedJson.TextOf(stored);
        if (text.Equals(ConvertedJson.TextOf(written), StringComparison.OrdinalIgnoreCase)) return true;
        // Parsing also combines names, as in "Open, Closed", which a page would show as neither.
        bool isOneName = !text.Contains(',', StringComparison.Ordinal) && text == text.Trim();
        return (isOneName || IsFlags(value)) && Enum.TryParse(value.GetType(), text, ignoreCase: true, out object? parsed) && value.Equals(parsed);
    }

    private bool ReadsAlike(ReadValue node, Literal written)
    {
        object? alone = Read(node.Stored, node.Type);
        if (alone is DateTime time && node.Value is DateTime other && time.ToUniversalTime() == other.ToUniversalTime()) return true;
        return Equals(alone, node.Value) || written.Equals(Write(alone, node.Type, options));
    }

    // A page computes with doubles where the class has decimals, and the last digit of a double can depend on the processor.
    private static bool IsRounded(ReadValue node, Literal written)
    {
        if (node is not { Property.IsComputed: true, Value: double or decimal, Stored: Literal.Number stored }) return false;
        double computed = double.Parse(ConvertedJson.TextOf(written), CultureInfo.InvariantCulture);
        return Math.Abs(stored.Value - computed) <= Math.Abs(stored.Value) * RelativeRoundingError;
    }

    // A JsonObject reads its properties on first use. It throws then if two names differ only in case.
    private static void ReadAllProperties(JsonNode? json)
    {
        var children = json is JsonObject properties ? properties.Select(property => property.Value) : json as JsonArray;
        foreach (var child in children ?? []) ReadAllProperties(child);
    }

    private Literal WriteWithConverter(ReadValue node)
    {
        if (!node.HasOwnConverter) return Write(node.Value, node.Type, node.AllowsNonFinite ? options : FiniteOptions);
        var box = JsonSerializer.SerializeToElement(new(node.Value), _boxTypes.GetOrAdd(node.Property!, CreateBoxType));
        return ItemJson.Read(box.GetProperty(BoxedName), BoxedName);
    }

    private static Literal Write(object? value, Type type, JsonSerializerOptions with) =>
        ItemJson.Read(JsonSerializer.SerializeToElement(value, with.GetTypeInfo(type)), type.Name);

    // A property's converter must not be added to the options, because it would then call itself if it delegates to the serializer.
    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Only servers check items, and they are never trimmed.")]
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "Only servers check items, and they are never compiled ahead of time.")]
    private JsonTypeInfo<StrongBox<object?>> CreateBoxType(PropertyShape property)
    {
        var type = JsonTypeInfo.CreateJsonTypeInfo<StrongBox<object?>>(property.AllowsNonFinite ? options : FiniteOptions);
        var boxed = type.CreateJsonPropertyInfo(property.Json.PropertyType, BoxedName);
        boxed.CustomConverter = property.Json.CustomConverter;
        boxed.Get = box => ((StrongBox<object?>)box).Value;
        boxed.ShouldSerialize = static (_, _) => true;
        type.Properties.Add(boxed);
        type.MakeReadOnly();
        return type;
    }

    private JsonSerializerOptions CreateFiniteOptions()
    {
        var finite = new JsonSerializerOptions(options) { NumberHandling = JsonNumberHandling.Strict };
        finite.MakeReadOnly();
        return finite;
    }

    private const string BoxedName = "value";
    private const double RelativeRoundingError = 1e-14;
}
