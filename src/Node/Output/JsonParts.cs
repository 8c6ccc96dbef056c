using System.Text.Json;
using System.Text.Json.Nodes;

namespace Hhs.Node.Output;

/// <summary>A JSON object that is streamed to the output, because its arrays can have a million items.</summary>
internal sealed class JsonParts
{
    private readonly List<(string Name, object? Value)> _parts = [];

    /// <summary>Adds a property. The value is a JSON node, a string, a number, or a lazy sequence of nodes that is written as an array.</summary>
    public object? this[string name]
    {
        set => _parts.Add((name, value));
    }

    /// <summary>Adds all properties of another object.</summary>
    public void Add(JsonParts others) => _parts.AddRange(others._parts);

    /// <summary>Writes the object as one line of JSON.</summary>
    public void WriteTo(TextWriter to)
    {
        string before = "{";
        foreach (var (name, value) in _parts)
        {
            to.Write($"{before}{JsonSerializer.Serialize(name, JsonLine.Options)}:");
            if (value is IEnumerable<JsonNode?> items and not JsonNode) WriteTo(to, items);
            else to.Write(JsonSerializer.Serialize(value, JsonLine.Options));
            before = ",";
        }
        to.WriteLine("}");
    }

    private static void WriteTo(TextWriter to, IEnumerable<JsonNode?> items)
    {
        string before = "[";
        foreach (var item in items)
        {
            to.Write(before);
            to.Write(item is null ? "null" : JsonLine.Of(item));
            before = ",";
        }
        to.Write(before == "[" ? "[]" : "]");
    }
}
