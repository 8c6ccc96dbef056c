using System.Globalization;
using System.Text;

namespace Hhs.Actors.Attachments;

/// <summary>File names that others have chosen, made harmless on every system.</summary>
internal static class SafeNames
{
    /// <summary>A name that stays in its folder, is not hidden, is no device or option, and reads as it is spelled.</summary>
    public static string Of(string name)
    {
        string clean = string.Concat(LastPart(name).EnumerateRunes().Select(Cleaned));
        clean = Shortened(clean.TrimStart('.', ' ', '-'), BytesMax, unit => unit.Utf8SequenceLength).TrimEnd('.', ' ');
        if (clean.Length == 0) return "attachment";
        return IsDevice(clean.Split('.')[0].TrimEnd().ToUpperInvariant()) ? "_" + clean : clean;
    }

    /// <summary>The part of a path behind its last separator, of any system.</summary>
    public static string LastPart(string path) => path[(path.AsSpan().LastIndexOfAny('/', '\\') + 1)..];

    /// <summary>A name cut to a length, between two characters. It keeps its ending.</summary>
    public static string Shortened(string name, int lengthMax, Func<Rune, int> lengthOf)
    {
        int dot = name.LastIndexOf('.');
        string ending = dot > 0 && name.Length - dot <= EndingUnitsMax ? name[dot..] : "";
        int room = lengthMax - ending.EnumerateRunes().Sum(lengthOf);
        return string.Concat(name[..^ending.Length].EnumerateRunes().TakeWhile(unit => (room -= lengthOf(unit)) >= 0)) + ending;
    }

    private static string Cleaned(Rune unit) => Rune.GetUnicodeCategory(unit) switch
    {
        _ when unit.Value is 0x200C or 0x200D => unit.ToString(),   // Persian words and emoji need these joiners
        UnicodeCategory.Format => "",                               // invisible, or turns the text around
        UnicodeCategory.Control or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator => "_",
        _ => unit.Value is '<' or '>' or ':' or '"' or '|' or '?' or '*' ? "_" : unit.ToString(),
    };

    // On Windows, with any ending.
    private static bool IsDevice(string stem) =>
        stem is "CON" or "PRN" or "AUX" or "NUL" or "CONIN$" or "CONOUT$"
        || (stem.Length == 4 && stem[..3] is "COM" or "LPT" && stem[3] is (>= '0' and <= '9') or '¹' or '²' or '³');

    private const int BytesMax = 240;   // file systems take 255, and a number may be added
    private const int EndingUnitsMax = 16;
}
