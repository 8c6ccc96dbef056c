using System.Text.Json;
using System.Text.Json.Serialization;

namespace Hhs.Model.Json.Converters;

/// <summary>Lets System.Text.Json read and write a literal as a plain JSON value.</summary>
/// <remarks>
/// Reading follows <see cref="LiteralReader.TryReadInput"/>. The last of duplicate keys wins, a lone surrogate in a string becomes U+FFFD,
/// and a number that a double cannot hold is refused. A top-level JSON null becomes null, and a nested null is refused.
/// Invalid input causes a <see cref="JsonException"/> with the reason.
/// </remarks>
/// <typeparam name="T"><see cref="Literal"/> or one of its subclasses.</typeparam>
public sealed class LiteralConverter<T> : JsonConverter<T> where T : Literal
{
    /// <inheritdoc/>
    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        LiteralJsonAdapter.Read(ref reader, isInput: true) as T ?? throw new JsonException($"a literal {typeof(T).Name} was expected");

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => LiteralJsonAdapter.Write(writer, value);
}
