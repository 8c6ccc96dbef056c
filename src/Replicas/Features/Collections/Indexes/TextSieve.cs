namespace Hhs.Replicas;

/// <summary>Rules out the items that cannot contain a text, in one pass over their JSON. It uses the bitap algorithm, and ignores case.</summary>
/// <remarks>A browser compiles a loop without calls to WebAssembly, but interprets the decoding and comparing of strings.</remarks>
internal sealed class TextSieve
{
    private readonly string _start;
    private readonly uint[] _masks = new uint[char.MaxValue + 1];   // For each character that has occurred: its places in the start, and Known.

    private TextSieve(string start) => _start = start;

    /// <summary>Returns the sieve for the start of a searched text, or null if the conditions have none.</summary>
    public static TextSieve? For(ItemCondition[] conditions)
    {
        foreach (var condition in conditions)
        {
            // An app's type can give an item a text that its JSON lacks.
            if (condition.Test != ItemTest.ContainsIgnoringCase || condition.Field.GetType() != typeof(ItemField)) continue;
            char[] start = [.. SortKey.TextOf(condition.Values[0]).TakeWhile(IsVerbatim).Take(LengthMax)];
            if (start.Length > 0) return new(new(start));
        }
        return null;
    }

    /// <summary>Returns false only if no string in the JSON contains the text.</summary>
    public bool MayBeIn(byte[] json)
    {
        uint[] masks = _masks;
        uint matched = 0, whole = 1u << (_start.Length - 1);
        for (int at = 0; at < json.Length;)
        {
            int unit = json[at++];
            if (unit >= 0xE0) unit = ((unit & 0x0F) << 12) | ((json[at++] & 0x3F) << 6) | (json[at++] & 0x3F);
            else if (unit >= 0xC0) unit = ((unit & 0x1F) << 6) | (json[at++] & 0x3F);
            uint mask = masks[unit];
            if (mask == 0) mask = masks[unit] = MaskOf((char)unit);
            matched = ((matched << 1) | 1) & mask;
            if ((matched & whole) != 0) return true;
        }
        return false;
    }

    private uint MaskOf(char unit)
    {
        uint mask = Known;
        for (int i = 0; i < _start.Length; i++)
            if (_start.AsSpan(i, 1).Equals([unit], StringComparison.OrdinalIgnoreCase)) mask |= 1u << i;
        return mask;
    }

    // JSON escapes some characters, and the loop does not decode those of four bytes.
    private static bool IsVerbatim(char unit) => unit is >= ' ' and not ('"' or '\\') && !char.IsSurrogate(unit);

    private const int LengthMax = 31;
    private const uint Known = 1u << LengthMax;
}
