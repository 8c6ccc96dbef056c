using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Hhs.Model.Json;

namespace Hhs.Node.Output;

/// <summary>JSON for scripts: one object a line.</summary>
internal static class JsonLine
{
    // Base64 has '+', which the default encoder would write as an escape. The output is no HTML.
    public static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web)
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        MaxDepth = DepthMax,
    };

    public static string Of(JsonNode node) => node.ToJsonString(Options);

    public static JsonNode From(Literal literal) => JsonNode.Parse(JsonText.Write(literal), null, new() { MaxDepth = DepthMax })!;

    /// <summary>The items of an array that is written piece by piece: see <see cref="JsonParts"/>.</summary>
    public static IEnumerable<JsonNode?> Each<T>(IEnumerable<T> items, Func<T, JsonNode?> each) => items.Select(each);

    public static JsonArray Array<T>(IEnumerable<T> items, Func<T, JsonNode?> each) => new([.. items.Select(each)]);

    private const int DepthMax = 256;   // the deepest payload, and what is around it
}
