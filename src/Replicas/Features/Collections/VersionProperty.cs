using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>
/// The <see cref="VersionAttribute"/> property of a type. It is omitted when an item is written, and inserted into the JSON when an item is read.
/// </summary>
internal sealed class VersionProperty(JsonPropertyInfo property)
{
    private readonly byte[] _name = JsonText.Write((Literal)property.Name);

    /// <summary>The JSON name of the property.</summary>
    public string Name => property.Name;

    /// <summary>Returns the version property of a type, or null if the type has none.</summary>
    /// <exception cref="HhsException">
    /// The property is declared in a way that the library cannot fill. Without a version, saving an edit form would silently overwrite other users' changes.
    /// </exception>
    public static VersionProperty? Of(JsonTypeInfo type)
    {
        JsonPropertyInfo[] marked = [.. type.Properties.Where(ItemOptions.Has<VersionAttribute>)];
        if (marked is not [var only, ..])
        {
            var derived = type.PolymorphismOptions?.DerivedTypes.SelectMany(each => type.Options.GetTypeInfo(each.DerivedType).Properties);
            return derived?.FirstOrDefault(ItemOptions.Has<VersionAttribute>) is { } own ? throw Refused(own, $"must be declared in {type.Type.Name}") : null;
        }
        if (marked.Length > 1) throw Refused(marked[1], "a type can have only once");
        if (only.PropertyType != typeof(string)) throw Refused(only, "must be a string");
        if (only is { Get: null } or { Set: null, AssociatedParameter: null }) throw Refused(only, "System.Text.Json must be able to get and set");
        return new(only);
    }

    /// <summary>Modifies the JSON metadata of a type so that its version is never serialized, even in an item nested in another item.</summary>
    public static void OmitFromJson(JsonTypeInfo type)
    {
        foreach (var marked in type.Properties.Where(each => each.PropertyType == typeof(string) && each.Has<VersionAttribute>()))
        {
            marked.ShouldSerialize = static (_, _) => false;
            marked.CustomConverter = new StringOrNullConverter();
        }
    }

    /// <summary>Returns the version in a deserialized item.</summary>
    public string? GetValue(object item) => (string?)property.Get!(item);

    /// <summary>
    /// Appends the version to an item's JSON. It comes last, so it overrides a property that another program has stored under the same name.
    /// </summary>
    public byte[] AppendTo(ReadOnlySpan<byte> item, string? version) =>
        [.. item[..^1], .. item.Length > 2 ? ","u8 : [], .. _name, (byte)':', .. version is null ? "null"u8 : JsonText.Write((Literal)version), (byte)'}'];

    /// <summary>Creates the exception for a collection that cannot fill the property.</summary>
    public HhsException Refused(string why) => Refused(property, why);

    private static HhsException Refused(JsonPropertyInfo marked, string why) =>
        new(new(RejectCode.InvalidOperation, $"{marked.DeclaringType.Name}.{marked.Name} is a [Version], which {why}"));

    /// <summary>
    /// The converter for a version property. It reads any value other than a string as null, because an earlier release of the app may have
    /// stored a number under that property's name.
    /// </summary>
    private sealed class StringOrNullConverter : JsonConverter<string>
    {
        public override string? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            if (reader.TokenType == JsonTokenType.String) return reader.GetString();
            reader.Skip();
            return null;
        }

        public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) => writer.WriteStringValue(value);
    }
}
