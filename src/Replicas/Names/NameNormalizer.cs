using System.Text;
using ADRaffy.ENSNormalize;

namespace Hhs.Actors.Node;

/// <summary>
/// Unicode normalization of names. Names can look equal and still differ, because an accented letter has several encodings, and some
/// characters are invisible.
/// </summary>
internal static class NameNormalizer
{
    /// <summary>
    /// Returns a name's spellings: unchanged, composed (NFC, as typed on Linux and Windows), and decomposed (NFD, as in macOS file names).
    /// Compare names by the last.
    /// </summary>
    public static IReadOnlyList<string> Spellings(string name)
    {
        if (Clean(name) is var cleaned && cleaned != name) return [name, .. Spellings(cleaned)];
        // In a browser, JavaScript normalizes the names, which spares every visitor the download of the Unicode tables.
        if (OperatingSystem.IsBrowser() || Ascii.IsValid(name)) return [name];
        // Avoid string.Normalize, because it does nothing on a system without culture data.
        string wellFormed = string.Concat(name.EnumerateRunes());
        return [name, ENSNormalize.NF.NFC(wellFormed), ENSNormalize.NF.NFD(wellFormed)];
    }

    /// <summary>Returns true if two names are equal after normalization.</summary>
    public static bool AreSame(string name, string other) => Spellings(name)[^1] == Spellings(other)[^1];

    /// <summary>Returns the cleaned and composed (NFC) spelling of a name, which is the spelling that pages send.</summary>
    public static string Composed(string name) => Spellings(Clean(name)) is [_, var composed, _] ? composed : Clean(name);

    /// <summary>Returns a name without the invisible characters that come with text copied from a web page.</summary>
    /// <remarks>It trims and collapses white space, and removes direction marks, zero-width spaces and soft hyphens.</remarks>
    public static string Clean(string name) =>
        string.Join(' ', string.Concat(name.Where(unit => !InvisibleChars.Contains(unit))).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));

    // The zero-width joiner and non-joiner are not listed, because emoji and Persian words need them.
    private const string InvisibleChars = "\u00ad\u200b\u200e\u200f\u202a\u202b\u202c\u202d\u202e\u2060\u2066\u2067\u2068\u2069\ufeff";
}
