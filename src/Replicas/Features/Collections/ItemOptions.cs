using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Hhs.Replicas;

/// <summary>The System.Text.Json options for items. Source-generated metadata and reflection produce the same JSON.</summary>
internal static class ItemOptions
{
    private static JsonSerializerOptions ByReflection => field ??= MakeLenient(new() { TypeInfoResolver = new ReflectionResolver() });

    private static JsonSerializerOptions ByReflectionIgnoringCase => field ??= new(ByReflection) { PropertyNameCaseInsensitive = true };

    private static JsonSerializerOptions ByReflectionForWeb => field ??= new(JsonSerializerDefaults.Web) { TypeInfoResolver = new ReflectionResolver() };

    /// <summary>Returns the JSON metadata of an item type, based on the app's own options if given, and otherwise on reflection.</summary>
    /// <remarks>Property names are case-insensitive, unless the type or a type inside it has two properties that differ only in case.</remarks>
    public static JsonTypeInfo<T> Of<T>(JsonTypeInfo<T>? generated)
    {
        var exact = generated is null
            ? ByReflection
            : MakeLenient(new(generated.Options) { TypeInfoResolver = generated.Options.TypeInfoResolver ?? generated.OriginatingResolver });
        var type = exact.GetTypeInfo(typeof(T));
        if (!HasCaseVariants(type, []))
            type = (generated is null ? ByReflectionIgnoringCase : new(exact) { PropertyNameCaseInsensitive = true }).GetTypeInfo(typeof(T));
        return (JsonTypeInfo<T>)type;
    }

    /// <summary>Returns the JSON metadata of a type with camelCase property names, unless the app's options have their own naming policy.</summary>
    public static JsonTypeInfo<T> ForWeb<T>(JsonTypeInfo<T>? generated)
    {
        if (generated is null) return (JsonTypeInfo<T>)ByReflectionForWeb.GetTypeInfo(typeof(T));
        var web = new JsonSerializerOptions(generated.Options) { TypeInfoResolver = generated.Options.TypeInfoResolver ?? generated.OriginatingResolver };
        web.PropertyNamingPolicy ??= JsonNamingPolicy.CamelCase;
        return (JsonTypeInfo<T>)web.GetTypeInfo(typeof(T));
    }

    /// <summary>Returns the JSON metadata for a group, in which the app must read exactly the values that the rules have judged.</summary>
    /// <remarks>
    /// Names are in camelCase, and are case-sensitive at every depth. Otherwise an unchecked <c>By</c> could override a checked <c>by</c>.
    /// For the same reason, a string never reads as a number, and an enum's value has only one spelling.
    /// </remarks>
    public static JsonTypeInfo<T> Exact<T>(JsonTypeInfo<T>? generated)
    {
        var lenient = MakeLenient(new(ForWeb(generated).Options));
        var exact = new JsonSerializerOptions(lenient)
        {
            NumberHandling = JsonNumberHandling.Strict,
            TypeInfoResolver = lenient.TypeInfoResolver!.WithAddedModifier(IgnoreNumberHandling),
        };
        exact.Converters.Insert(0, new ExactEnumConverter(lenient));
        return (JsonTypeInfo<T>)exact.GetTypeInfo(typeof(T));
    }

    /// <summary>Returns true if a property has an attribute. In a positional record, the attribute is on the constructor's parameter.</summary>
    public static bool Has<TAttribute>(this JsonPropertyInfo property) where TAttribute : Attribute =>
        property.AttributeProvider?.IsDefined(typeof(TAttribute), true) == true
        || property.AssociatedParameter?.AttributeProvider?.IsDefined(typeof(TAttribute), true) == true;

    /// <summary>Returns the JSON metadata that serializes a property's value, with the property's own converter if it has one.</summary>
    public static JsonTypeInfo ForValueOf(JsonPropertyInfo property)
    {
        if (property.CustomConverter is not { } converter) return property.Options.GetTypeInfo(property.PropertyType);
        var options = new JsonSerializerOptions(property.Options);
        options.Converters.Insert(0, converter);
        var type = options.TypeInfoResolver!.GetTypeInfo(property.PropertyType, options)!;
        // If the options kept the converter, it would call itself without end when it passes its value on to the serializer.
        options.Converters.RemoveAt(0);
        return type;
    }

    private static bool HasCaseVariants(JsonTypeInfo type, HashSet<Type> seen) => seen.Add(type.Type)
        && (type.Properties.DistinctBy(property => property.Name, StringComparer.OrdinalIgnoreCase).Count() < type.Properties.Count
            || TypesIn(type).Any(inner => type.Options.TryGetTypeInfo(inner, out var innerInfo) && HasCaseVariants(innerInfo, seen)));

    /// <summary>Returns the types that can occur directly inside a value of this type (elements and properties), plus its polymorphic subtypes.</summary>
    public static IEnumerable<Type> TypesIn(JsonTypeInfo type) =>
        [.. ValuesIn(type), .. type.PolymorphismOptions?.DerivedTypes.Select(derived => derived.DerivedType) ?? []];

    /// <summary>Returns the element type of a collection, or the property types of an object. Properties with their own converter are left out.</summary>
    public static IEnumerable<Type> ValuesIn(JsonTypeInfo type) =>
    [
        .. type.ElementType is { } element ? [element] : Type.EmptyTypes,
        .. type.Properties
            .Where(property => property.CustomConverter is null && (property.Get is not null || property.Set is not null))
            .Select(property => property.PropertyType),
    ];

    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "The source generator has made the converter of each enum in an item.")]
    private static JsonSerializerOptions MakeLenient(JsonSerializerOptions options)
    {
        options.Converters.Add(new JsonStringEnumConverter());
        options.Converters.Add(new StrictStringConverter());
        // Stored JSON has its keys sorted, so the type discriminator ("$type") may not be the first property.
        options.AllowOutOfOrderMetadataProperties = true;
        options.AllowDuplicateProperties = true;            // A stored item can have one property twice, in different letter case. The last one wins.
        options.PropertyNameCaseInsensitive = false;
        options.IncludeFields = true;
        options.NumberHandling = JsonNumberHandling.AllowReadingFromString | JsonNumberHandling.AllowNamedFloatingPointLiterals;
        options.PreferredObjectCreationHandling = JsonObjectCreationHandling.Populate;
        options.RespectRequiredConstructorParameters = false;
        options.TypeInfoResolver = options.TypeInfoResolver!.WithAddedModifier(TolerateOtherVersions).WithAddedModifier(VersionProperty.OmitFromJson);
        return options;
    }

    // Ignores missing and unknown properties, because another version of the app may have written the item.
    private static void TolerateOtherVersions(JsonTypeInfo type)
    {
        if (type.Kind != JsonTypeInfoKind.Object) return;
        type.UnmappedMemberHandling = JsonUnmappedMemberHandling.Skip;
        foreach (var property in type.Properties)
        {
            property.IsRequired = false;
            // A collection without a setter is populated. A collection with a setter is replaced.
            if (property.Set is not null) property.ObjectCreationHandling = JsonObjectCreationHandling.Replace;
        }
    }

    private static void IgnoreNumberHandling(JsonTypeInfo type)
    {
        type.NumberHandling = null;
        foreach (var property in type.Properties) property.NumberHandling = null;
    }

    /// <summary>Refuses a string with a lone surrogate, which System.Text.Json would silently replace.</summary>
    private sealed class StrictStringConverter : JsonConverter<string>
    {
        public override string? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => reader.GetString();

        public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) => writer.WriteStringValue(RequireWellFormed(value));

        public override string ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => reader.GetString()!;

        public override void WriteAsPropertyName(Utf8JsonWriter writer, string value, JsonSerializerOptions options) =>
            writer.WritePropertyName(RequireWellFormed(value));

        private static string RequireWellFormed(string text) =>
            Surrogates.FirstLone(text) < 0 ? text : throw new JsonException("it has half a character, a surrogate without its partner");
    }
}
