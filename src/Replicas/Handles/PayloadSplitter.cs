using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Model.Types.Text;

namespace Hhs.Actors.Node;

/// <summary>Splitting of texts and lists into parts that each fit into one operation.</summary>
internal static class PayloadSplitter
{
    /// <summary>Parts of a text; none ends within a character.</summary>
    public static IEnumerable<string> Of(string text) => TextPayloads.PartsOf(text);

    /// <summary>Parts of a list, of so many items at most, and together of no more bytes than a payload has room for.</summary>
    public static IEnumerable<Literal[]> Of(IReadOnlyList<Literal> items, int itemsMax)
    {
        var part = new List<Literal>();
        int bytes = 0;
        foreach (var item in items)
        {
            int more = JsonText.Write(item).Length + 1;
            if (part.Count == itemsMax || (part.Count > 0 && bytes + more > BytesMax))
            {
                yield return [.. part];
                part.Clear();
                bytes = 0;
            }
            part.Add(item);
            bytes += more;
        }
        yield return [.. part];
    }

    internal const int BytesMax = Limits.PayloadBytesMax - (32 << 10);   // the rest is for the names around it, and a signature
}
