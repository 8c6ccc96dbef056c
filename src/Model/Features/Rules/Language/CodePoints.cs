namespace Hhs.Model;

/// <summary>Counts, sorts and searches well-formed strings by code point, in linear time and without Unicode tables.</summary>
internal static class CodePoints
{
    public static int Count(ReadOnlySpan<char> text)
    {
        int count = text.Length;
        foreach (char unit in text)
        {
            if (char.IsLowSurrogate(unit)) count--;
        }
        return count;
    }

    public static int Compare(string left, string right)
    {
        int at = left.AsSpan().CommonPrefixLength(right);
        return at == left.Length || at == right.Length ? left.Length - right.Length : Rank(left[at]) - Rank(right[at]);
    }

    /// <summary>Searches by Knuth, Morris and Pratt. The library's search can take the product of both lengths, and steps pay only for their sum.</summary>
    public static bool Contains(string text, string part)
    {
        if (part.Length <= ShortPart || part.Length > text.Length) return text.Contains(part, StringComparison.Ordinal);

        int[] borders = new int[part.Length];
        for (int i = 1; i < part.Length; i++) borders[i] = Extend(part, borders, borders[i - 1], part[i]);

        int matched = 0;
        foreach (char unit in text)
        {
            matched = Extend(part, borders, matched, unit);
            if (matched == part.Length) return true;
        }
        return false;
    }

    private static int Extend(string part, int[] borders, int matched, char unit)
    {
        while (matched > 0 && part[matched] != unit) matched = borders[matched - 1];
        return part[matched] == unit ? matched + 1 : 0;
    }

    // A surrogate is part of a code point above U+FFFF, so it sorts after every other unit.
    private static int Rank(char unit) => char.IsSurrogate(unit) ? unit + 0x10000 : unit;

    private const int ShortPart = 8;
}
