using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Json;

namespace Hhs.Actors.Collections;

/// <summary>The <see cref="VersionAttribute"/> property of a type: left out when an item is written, and put into its JSON when it is read.</summary>
internal sealed class VersionProperty(JsonPropertyInfo property)
{
    private readonly byte[] _name = JsonText.Write((Literal)property.Name);

    /// <summary>Its name in JSON.</summary>
    public string Name => property.Name;

    /// <summary>The property of a type; null if it has none.</summary>
    /// <exception cref="HhsException">It could not be filled, so forms would overwrite one another without a word.</exception>
    public static VersionProperty? Of(JsonTypeInfo type)
    {
        JsonPropertyInfo[] marked = [.. type.Properties.Where(ItemOptions.Has<VersionAttribute>)];
        if (marked is not [var only, ..])
        {
            var derived = type.PolymorphismOptions?.DerivedTypes.SelectMany(each => type.Options.GetTypeInfo(each.DerivedType).Properties);
            return derived?.FirstOrDefault(ItemOptions.Has<VersionAttribute>) is { } own ? throw Refused(own, $"belongs into {type.Type.Name}") : null;
        }
        if (marked.Length > 1) throw Refused(marked[1], "an item has only once");
        if (only.PropertyType != typeof(string)) throw Refused(only, "must be a string");
        if (only is { Get: null } or { Set: null, AssociatedParameter: null }) throw Refused(only, "JSON must be able to get and set");
        return new(only);
    }

    /// <summary>A modifier for System.Text.Json, by which no version is written, also of an item inside another.</summary>
    public static void LeaveOut(JsonTypeInfo type)
    {
        foreach (var marked in type.Properties.Where(each => each.PropertyType == typeof(string) && each.Has<VersionAttribute>()))
        {
            marked.ShouldSerialize = static (_, _) => false;
            marked.CustomConverter = new TextOrNull();
        }
    }

    /// <summary>The version that an item has.</summary>
    public string? In(object item) => (string?)property.Get!(item);

    /// <summary>The JSON of an item with a version. It stands last, and so overrides a property that another program has stored under its name.</summary>
    public byte[] Into(ReadOnlySpan<byte> item, string? version) =>
        [.. item[..^1], .. item.Length > 2 ? ","u8 : [], .. _name, (byte)':', .. version is null ? "null"u8 : JsonText.Write((Literal)version), (byte)'}'];

    /// <summary>The refusal of a place where the property would not be filled.</summary>
    public HhsException Refused(string why) => Refused(property, why);

    private static HhsException Refused(JsonPropertyInfo marked, string why) =>
        new(new(RejectCode.InvalidOperation, $"{marked.DeclaringType.Name}.{marked.Name} is a [Version], which {why}"));

    /// <summary>Skips a value of another kind: an earlier version of the app may have stored a number under the name.</summary>
    private sealed class TextOrNull : JsonConverter<string>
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
