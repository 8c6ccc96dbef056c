using Hhs.Model.Types.Text;

namespace Hhs.Replicas;

/// <summary>Splits texts and lists into parts that each fit into one operation.</summary>
internal static class PayloadSplitter
{
    /// <summary>Splits a text, never in the middle of a character.</summary>
    public static IEnumerable<string> Split(string text) => TextPayloads.SplitIntoInserts(text);

    /// <summary>Splits a list into parts that have at most <paramref name="itemsMax"/> items and fit into one payload.</summary>
    public static IEnumerable<Literal[]> Split(IReadOnlyList<Literal> items, int itemsMax)
    {
        var part = new List<Literal>();
        int bytes = 0;
        foreach (var item in items)
        {
            int itemBytes = JsonText.Write(item).Length + 1;
            if (part.Count == itemsMax || (part.Count > 0 && bytes + itemBytes > BytesMax))
            {
                yield return [.. part];
                part.Clear();
                bytes = 0;
            }
            part.Add(item);
            bytes += itemBytes;
        }
        yield return [.. part];
    }

    internal const int BytesMax = Limits.PayloadBytesMax - (32 << 10);   // The limit leaves 32 KiB of a payload free for field names and a signature.
}
