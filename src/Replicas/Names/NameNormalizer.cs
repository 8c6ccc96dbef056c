using System.Text;
using ADRaffy.ENSNormalize;

namespace Hhs.Replicas;

/// <summary>
/// Unicode normalization of names. Names can look equal and still differ, because an accented letter has several encodings, and some
/// characters are invisible.
/// </summary>
internal static class NameNormalizer
{
    /// <summary>The browser's own normalization, which takes a text and the name of a form. A Blazor app sets it, to download no Unicode tables.</summary>
    public static Func<string, string, string>? BrowserNormalize { get; set; }

    /// <summary>
    /// Returns a name's Unicode spellings: unchanged, composed (NFC, as typed on Linux and Windows), and decomposed (NFD, as in macOS file
    /// names). The last spelling is the normalized one, so use it to compare two names.
    /// </summary>
    public static IReadOnlyList<string> Spellings(string name)
    {
        if (Clean(name) is var cleaned && cleaned != name) return [name, .. Spellings(cleaned)];
        if (Ascii.IsValid(name)) return [name];
        string wellFormed = string.Concat(name.EnumerateRunes());
        // hhs.js sets no function, because it normalizes each name before .NET gets it.
        if (OperatingSystem.IsBrowser()) return BrowserNormalize is { } normalize ? [name, normalize(wellFormed, "NFC"), normalize(wellFormed, "NFD")] : [name];
        // Avoid string.Normalize, because it does nothing on a system without culture data.
        return [name, ENSNormalize.NF.NFC(wellFormed), ENSNormalize.NF.NFD(wellFormed)];
    }

    /// <summary>Returns true if two names are equal after normalization.</summary>
    public static bool AreSame(string name, string other) => Spellings(name)[^1] == Spellings(other)[^1];

    /// <summary>
    /// Returns a name without invisible characters and in composed Unicode form (NFC). Web pages that use this library send names in that form.
    /// </summary>
    public static string Composed(string name) => Spellings(Clean(name)) is [_, var composed, _] ? composed : Clean(name);

    /// <summary>Returns a name without the invisible characters that come with text copied from a web page.</summary>
    /// <remarks>It trims and collapses white space, and removes direction marks, zero-width spaces and soft hyphens.</remarks>
    public static string Clean(string name)
    {
        // A server cleans each name several times for each request, and most names have nothing to remove.
        if (!name.AsSpan().ContainsAnyExceptInRange('!', '~')) return name;
        return string.Join(' ', string.Concat(name.Where(unit => !InvisibleChars.Contains(unit))).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
    }

    // The invisible characters that are removed from names. The zero-width joiner and non-joiner are kept, because emoji and Persian words need them.
    private const string InvisibleChars = "\u00ad\u200b\u200e\u200f\u202a\u202b\u202c\u202d\u202e\u2060\u2066\u2067\u2068\u2069\ufeff";
}
