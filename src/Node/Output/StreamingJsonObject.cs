using System.Text.Json;
using System.Text.Json.Nodes;

namespace Hhs.Node;

/// <summary>A JSON object that is streamed to the output, because its arrays can have a million items.</summary>
internal sealed class StreamingJsonObject
{
    private readonly List<(string Name, object? Value)> _properties = [];

    /// <summary>Adds a property. The value is a JSON node, a string, a number, or a lazy sequence of nodes that is written as an array.</summary>
    public object? this[string name]
    {
        set => _properties.Add((name, value));
    }

    /// <summary>Adds all properties of another object.</summary>
    public void Add(StreamingJsonObject others) => _properties.AddRange(others._properties);

    /// <summary>Writes the object as one line of JSON.</summary>
    public void WriteTo(TextWriter to)
    {
        string separator = "{";
        foreach (var (name, value) in _properties)
        {
            to.Write($"{separator}{JsonSerializer.Serialize(name, JsonLine.Options)}:");
            if (value is IEnumerable<JsonNode?> items and not JsonNode) WriteTo(to, items);
            else to.Write(JsonSerializer.Serialize(value, JsonLine.Options));
            separator = ",";
        }
        to.WriteLine("}");
    }

    private static void WriteTo(TextWriter to, IEnumerable<JsonNode?> items)
    {
        string separator = "[";
        foreach (var item in items)
        {
            to.Write(separator);
            to.Write(item is null ? "null" : JsonLine.Of(item));
            separator = ",";
        }
        to.Write(separator == "[" ? "[]" : "]");
    }
}
