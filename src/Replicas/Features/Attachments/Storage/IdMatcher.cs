using System.Text;

namespace Hhs.Replicas;

/// <summary>Finds attachment ids in a text, even if they are escaped for JSON, a URL or HTML.</summary>
/// <remarks>
/// An id is Base64. Escaping and Base64url change only its characters +, / and =.
/// So the search looks for the runs of letters and digits between those characters.
/// </remarks>
internal sealed class IdMatcher(IEnumerable<ContentHash> ids)
{
    private readonly ILookup<int, ContentHash> _byAnchor = ids.ToLookup(AnchorOf);

    public bool IsEmpty => _byAnchor.Count == 0;

    /// <summary>Returns the ids that occur in a text, or null if there are none.</summary>
    public List<ContentHash>? FindIn(ReadOnlySpan<byte> text)
    {
        List<ContentHash>? found = null;
        for (int at = 0; !IsEmpty && at + sizeof(int) <= text.Length; at++)
        {
            int anchor = BitConverter.ToInt32(text[at..]);
            if (!_byAnchor.Contains(anchor)) continue;
            string near = Encoding.Latin1.GetString(text[Math.Max(0, at - EscapedBytesMax)..Math.Min(text.Length, at + EscapedBytesMax)]);
            foreach (var id in _byAnchor[anchor].Where(id => PartsOf(id).All(near.Contains))) (found ??= []).Add(id);
        }
        return found;
    }

    private static string[] PartsOf(ContentHash id) => id.ToString().Split('+', '/', '=');

    // Returns four consecutive letters or digits of the id, packed into an int, as the key for a fast search.
    // An id without four such characters in a row is extremely unlikely, and would be found only where it is not escaped.
    private static int AnchorOf(ContentHash id) =>
        BitConverter.ToInt32(Encoding.ASCII.GetBytes(PartsOf(id).FirstOrDefault(part => part.Length >= sizeof(int)) ?? id.ToString()));

    private const int EscapedBytesMax = 256;
}
