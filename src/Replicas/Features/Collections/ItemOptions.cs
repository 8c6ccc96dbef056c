using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Hhs.Model.Json;

namespace Hhs.Actors.Collections;

/// <summary>Options by which System.Text.Json writes and reads items. A source generator and reflection give the same JSON.</summary>
internal static class ItemOptions
{
    private static JsonSerializerOptions ByReflection => field ??= Lenient(new() { TypeInfoResolver = Reflected });

    private static JsonSerializerOptions ByReflectionInAnyCase => field ??= new(ByReflection) { PropertyNameCaseInsensitive = true };

    private static JsonSerializerOptions ByReflectionForWeb => field ??= new(JsonSerializerDefaults.Web) { TypeInfoResolver = Reflected };

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Only nodes take a type without its metadata, and they are never trimmed.")]
    private static DefaultJsonTypeInfoResolver Reflected =>
        RuntimeFeature.IsDynamicCodeSupported ? new() : throw new NotSupportedException("an app that is compiled ahead needs a JsonSerializerContext");

    /// <summary>What is known of a type, by its app's own options with what items need, or by reflection.</summary>
    /// <remarks>Names that differ in case alone are one property, unless there are types that have two such properties themselves.</remarks>
    public static JsonTypeInfo<T> Of<T>(JsonTypeInfo<T>? known)
    {
        var exact = known is null
            ? ByReflection
            : Lenient(new(known.Options) { TypeInfoResolver = known.Options.TypeInfoResolver ?? known.OriginatingResolver });
        var type = exact.GetTypeInfo(typeof(T));
        if (!HasTwins(type, [])) type = (known is null ? ByReflectionInAnyCase : new(exact) { PropertyNameCaseInsensitive = true }).GetTypeInfo(typeof(T));
        return (JsonTypeInfo<T>)type;
    }

    /// <summary>The same type with the names that JavaScript gives to properties, unless the app's options have a naming policy.</summary>
    public static JsonTypeInfo<T> ForWeb<T>(JsonTypeInfo<T>? known)
    {
        if (known is null) return (JsonTypeInfo<T>)ByReflectionForWeb.GetTypeInfo(typeof(T));
        var web = new JsonSerializerOptions(known.Options) { TypeInfoResolver = known.Options.TypeInfoResolver ?? known.OriginatingResolver };
        web.PropertyNamingPolicy ??= JsonNamingPolicy.CamelCase;
        return (JsonTypeInfo<T>)web.GetTypeInfo(typeof(T));
    }

    /// <summary>Whether a property has an attribute. In the parentheses of a record an attribute is the parameter's.</summary>
    public static bool Has<TAttribute>(this JsonPropertyInfo property) where TAttribute : Attribute =>
        property.AttributeProvider?.IsDefined(typeof(TAttribute), true) == true
        || property.AssociatedParameter?.AttributeProvider?.IsDefined(typeof(TAttribute), true) == true;

    /// <summary>The options that write a property's value: with its own converter first, if it has one.</summary>
    public static JsonSerializerOptions ForValueOf(JsonPropertyInfo property)
    {
        if (property.CustomConverter is not { } its) return property.Options;
        var options = new JsonSerializerOptions(property.Options);
        options.Converters.Insert(0, its);
        return options;
    }

    private static bool HasTwins(JsonTypeInfo type, HashSet<Type> seen) => seen.Add(type.Type)
        && (type.Properties.DistinctBy(property => property.Name, StringComparer.OrdinalIgnoreCase).Count() < type.Properties.Count
            || TypesIn(type).Any(inner => type.Options.TryGetTypeInfo(inner, out var its) && HasTwins(its, seen)));

    /// <summary>The types of a type's elements and properties, and those that are derived from it.</summary>
    public static IEnumerable<Type> TypesIn(JsonTypeInfo type) =>
        [.. ValuesIn(type), .. type.PolymorphismOptions?.DerivedTypes.Select(derived => derived.DerivedType) ?? []];

    /// <summary>The types of a type's elements and properties.</summary>
    public static IEnumerable<Type> ValuesIn(JsonTypeInfo type) =>
    [
        .. type.ElementType is { } element ? [element] : Type.EmptyTypes,
        .. type.Properties
            .Where(property => property.CustomConverter is null && (property.Get is not null || property.Set is not null))
            .Select(property => property.PropertyType),
    ];

    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "The source generator has made the converter of each enum in an item.")]
    private static JsonSerializerOptions Lenient(JsonSerializerOptions options)
    {
        options.Converters.Add(new JsonStringEnumConverter());
        options.Converters.Add(new WholeText());
        options.AllowOutOfOrderMetadataProperties = true;   // literals have their keys in ordinal order
        options.AllowDuplicateProperties = true;            // in two spellings, of which the last one counts
        options.PropertyNameCaseInsensitive = false;
        options.IncludeFields = true;
        options.NumberHandling = JsonNumberHandling.AllowReadingFromString | JsonNumberHandling.AllowNamedFloatingPointLiterals;
        options.PreferredObjectCreationHandling = JsonObjectCreationHandling.Populate;
        options.RespectRequiredConstructorParameters = false;
        options.TypeInfoResolver = options.TypeInfoResolver!.WithAddedModifier(TakeWhatIsThere).WithAddedModifier(VersionProperty.LeaveOut);
        return options;
    }

    // Another version of the app may have written less or more.
    private static void TakeWhatIsThere(JsonTypeInfo type)
    {
        if (type.Kind != JsonTypeInfoKind.Object) return;
        type.UnmappedMemberHandling = JsonUnmappedMemberHandling.Skip;
        foreach (var property in type.Properties)
        {
            property.IsRequired = false;
            // A list that cannot be set is filled; one that can begins anew.
            if (property.Set is not null) property.ObjectCreationHandling = JsonObjectCreationHandling.Replace;
        }
    }

    /// <summary>Refuses half a character, for which System.Text.Json writes a replacement without a word.</summary>
    private sealed class WholeText : JsonConverter<string>
    {
        public override string? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => reader.GetString();

        public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) => writer.WriteStringValue(Whole(value));

        public override string ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => reader.GetString()!;

        public override void WriteAsPropertyName(Utf8JsonWriter writer, string value, JsonSerializerOptions options) => writer.WritePropertyName(Whole(value));

        private static string Whole(string text) =>
            Surrogates.FirstLone(text) < 0 ? text : throw new JsonException("it has half a character, a surrogate without its partner");
    }
}
