using System.Runtime.Serialization;
using System.Text.Json;

namespace Hhs.Actors.Collections;

/// <summary>A property that a device's write has set. Source: docs/protocol/check-items.md#one-call-for-each-write.</summary>
/// <param name="Name">The property's name in the stored JSON.</param>
/// <param name="Value">The written value, or JSON null if the write removes the property. For a counter, it is <paramref name="Seen"/> plus the amount.</param>
/// <param name="Seen">The value that the author saw before her write, or JSON null if the property was missing.</param>
[Serializable]
public sealed record WrittenProperty(string Name, JsonElement Value, JsonElement Seen) : ISerializable
{
    private WrittenProperty(SerializationInfo info, StreamingContext context) : this("", default, default)
    {
        string?[] texts = TextTuple.Read(info);
        (Name, Value, Seen, IsSeenErased) = (texts[0]!, ElementOf(texts[1]), ElementOf(texts[2]), info.GetBoolean(nameof(IsSeenErased)));
    }

    /// <summary>
    /// True if the server cannot tell which value the author saw, for example because it has changed the item and then forgotten the history.
    /// <see cref="Seen"/> is then JSON null. Treat the write as a conflict, unless your data already has <see cref="Value"/>.
    /// </summary>
    public bool IsSeenErased { get; init; }

    void ISerializable.GetObjectData(SerializationInfo info, StreamingContext context)
    {
        TextTuple.Write(info, Name, TextOf(Value), TextOf(Seen));
        info.AddValue(nameof(IsSeenErased), IsSeenErased);
    }

    private static string? TextOf(JsonElement value) => value.ValueKind == JsonValueKind.Undefined ? null : value.GetRawText();

    private static JsonElement ElementOf(string? text) => text is null ? default : JsonElement.Parse(text);
}
