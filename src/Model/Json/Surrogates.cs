namespace Hhs.Model;

/// <summary>Finds and replaces lone surrogates, which make a UTF-16 string invalid.</summary>
/// <remarks>
/// In JSON string values, a lone surrogate is replaced by U+FFFD.
/// Refusing it would let a single entry make the two implementations diverge.
/// The TypeScript implementation hashes it as U+FFFD, and values with equal hashes must be stored identically.
/// In map keys, lone surrogates are preserved, because replacing them could merge two keys and change the map's hash (decision 003).
/// </remarks>
internal static class Surrogates
{
    /// <summary>Returns the text with every lone surrogate replaced by U+FFFD. Returns the same instance if there is none.</summary>
    public static string Replace(string text)
    {
        int at = FirstLone(text);
        if (at < 0) return text;
        var chars = text.ToCharArray();
        for (int i = at; i < chars.Length; i++)
        {
            if (!char.IsSurrogate(chars[i])) continue;
            if (char.IsHighSurrogate(chars[i]) && i + 1 < chars.Length && char.IsLowSurrogate(chars[i + 1])) i++;
            else chars[i] = '\ufffd';
        }
        return new string(chars);
    }

    /// <summary>Returns the index of the first lone surrogate, or -1 if there is none.</summary>
    public static int FirstLone(ReadOnlySpan<char> text)
    {
        int first = text.Length < JsonText.LongString ? 0 : text.IndexOfAnyInRange('\ud800', '\udfff');
        if (first < 0) return -1;
        for (int i = first; i < text.Length; i++)
        {
            if (!char.IsSurrogate(text[i])) continue;
            if (!char.IsHighSurrogate(text[i]) || i + 1 >= text.Length || !char.IsLowSurrogate(text[i + 1])) return i;
            i++;
        }
        return -1;
    }
}
