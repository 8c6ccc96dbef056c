using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Hhs.Node;

/// <summary>Helpers for the <c>--json</c> output, which has one JSON object on each line.</summary>
internal static class JsonLine
{
    // The default encoder would escape the '+' of Base64. Relaxed escaping is safe, because the output is not HTML.
    public static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web)
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        MaxDepth = DepthMax,
    };

    public static string Of(JsonNode node) => node.ToJsonString(Options);

    public static JsonNode From(Literal literal) => JsonNode.Parse(JsonText.Write(literal), null, new() { MaxDepth = DepthMax })!;

    /// <summary>Converts items lazily, for an array that <see cref="StreamingJsonObject"/> writes item by item.</summary>
    public static IEnumerable<JsonNode?> Each<T>(IEnumerable<T> items, Func<T, JsonNode?> each) => items.Select(each);

    public static JsonArray Array<T>(IEnumerable<T> items, Func<T, JsonNode?> each) => new([.. items.Select(each)]);

    private const int DepthMax = 256;   // Enough for the most deeply nested payload, plus the output's own JSON around it.
}
