using System.Text.Json;
using System.Text.Json.Serialization;

namespace Hhs.Model.Json.Converters;

/// <summary>A literal in other people's JSON: the value that it is.</summary>
/// <remarks>
/// Reads what <see cref="LiteralReader.TryReadInput"/> does: of equal keys the last wins, a lone surrogate in a string becomes U+FFFD, a number that a double
/// would change is refused.
/// JSON's null is C#'s null, and inside a value it is refused. Errors: <see cref="JsonException"/> says why.
/// </remarks>
/// <typeparam name="T">Any literal, or one kind of them.</typeparam>
[EditorBrowsable(Never)] public sealed class LiteralConverter<T> : JsonConverter<T> where T : Literal
{
    /// <inheritdoc/>
    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        LiteralText.Read(ref reader, isInput: true) as T ?? throw new JsonException($"another value than a literal {typeof(T).Name} was found");

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => LiteralText.Write(writer, value);
}
