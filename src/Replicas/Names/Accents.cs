using System.Text;
using ADRaffy.ENSNormalize;

namespace Hhs.Actors.Node;

/// <summary>Names that look the same: letters with accents are one character or several, and some characters nobody sees.</summary>
internal static class Accents
{
    /// <summary>A name as it is, composed (as Linux and Windows type it) and decomposed (as it comes from a Mac's files).</summary>
    public static IReadOnlyList<string> Spellings(string name)
    {
        if (Seen(name) is var seen && seen != name) return [name, .. Spellings(seen)];
        // There the page composes names itself, and every visitor would download the tables for it.
        if (OperatingSystem.IsBrowser() || Ascii.IsValid(name)) return [name];
        // Not string.Normalize: without the system's culture data, which not every system has, that changes nothing.
        string wellFormed = string.Concat(name.EnumerateRunes());
        return [name, ENSNormalize.NF.NFC(wellFormed), ENSNormalize.NF.NFD(wellFormed)];
    }

    /// <summary>Whether two names look the same.</summary>
    public static bool AreSame(string name, string other) => Spellings(name)[^1] == Spellings(other)[^1];

    /// <summary>The one spelling of a name that pages send.</summary>
    public static string Composed(string name) => Spellings(Seen(name)) is [_, var composed, _] ? composed : Seen(name);

    /// <summary>A name without what comes along when it is copied from a page.</summary>
    /// <remarks>That is blanks around it or of another kind, marks of the writing direction, and invisible hyphens.</remarks>
    public static string Seen(string name) =>
        string.Join(' ', string.Concat(name.Where(unit => !Unseen.Contains(unit))).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));

    // Not the joiners, of which emoji and Persian words are made.
    private const string Unseen = "\u00ad\u200b\u200e\u200f\u202a\u202b\u202c\u202d\u202e\u2060\u2066\u2067\u2068\u2069\ufeff";
}
