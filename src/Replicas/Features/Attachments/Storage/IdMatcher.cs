using System.Text;

namespace Hhs.Actors.Attachments;

/// <summary>Search for attachment ids in a text, in any escaping.</summary>
/// <remarks>
/// JSON, URLs and HTML escape only the characters + / and =, and Base64url replaces them. So an id is matched by the letters and digits between them.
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

    // Returns the search key of an id: four consecutive letters or digits. An id without such a run is extremely unlikely, and is then only found unescaped.
    private static int AnchorOf(ContentHash id) =>
        BitConverter.ToInt32(Encoding.ASCII.GetBytes(PartsOf(id).FirstOrDefault(part => part.Length >= sizeof(int)) ?? id.ToString()));

    private const int EscapedBytesMax = 256;
}
