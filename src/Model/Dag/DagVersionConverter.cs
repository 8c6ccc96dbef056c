using System.Text.Json;
using System.Text.Json.Serialization;

namespace Hhs.Model.Json.Converters;

/// <summary>
/// A JSON converter that always throws, to prevent serializing a <see cref="DagVersion"/>.
/// A version's entry numbers are valid for only one local log. Serialize a <see cref="Position"/> instead.
/// </summary>
public sealed class DagVersionConverter : JsonConverter<DagVersion>
{
    /// <summary>Always throws, because a version cannot be read from JSON.</summary>
    /// <exception cref="NotSupportedException">Always.</exception>
    public override DagVersion Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        throw new NotSupportedException(ErrorMessage);

    /// <summary>Always throws, because a version cannot be written to JSON.</summary>
    /// <exception cref="NotSupportedException">Always.</exception>
    public override void Write(Utf8JsonWriter writer, DagVersion value, JsonSerializerOptions options) => throw new NotSupportedException(ErrorMessage);

    private const string ErrorMessage = "a DagVersion is valid only for the log that created it: serialize its Position instead";
}
