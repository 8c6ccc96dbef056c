using System.Globalization;
using System.Text;

namespace Hhs.Replicas;

/// <summary>Sanitizer for untrusted file names, which makes them safe on every operating system.</summary>
internal static class SafeNames
{
    /// <summary>
    /// Returns a file name that cannot leave its folder, is not hidden, is not a device name or command-line option, and has no misleading
    /// invisible characters.
    /// </summary>
    public static string Sanitize(string name)
    {
        string clean = string.Concat(LastPart(name).EnumerateRunes().Select(SanitizeRune));
        clean = Truncate(clean.TrimStart('.', ' ', '-'), BytesMax, unit => unit.Utf8SequenceLength).TrimEnd('.', ' ');
        if (clean.Length == 0) return "attachment";
        return IsDevice(clean.Split('.')[0].TrimEnd().ToUpperInvariant()) ? "_" + clean : clean;
    }

    /// <summary>Returns the part of a path after its last slash or backslash.</summary>
    public static string LastPart(string path) => path[(path.AsSpan().LastIndexOfAny('/', '\\') + 1)..];

    /// <summary>Truncates a file name to a maximum length, without splitting a character. The extension is preserved.</summary>
    public static string Truncate(string name, int lengthMax, Func<Rune, int> lengthOf)
    {
        int dot = name.LastIndexOf('.');
        string extension = dot > 0 && name.Length - dot <= ExtensionLengthMax ? name[dot..] : "";
        int remaining = lengthMax - extension.EnumerateRunes().Sum(lengthOf);
        return string.Concat(name[..^extension.Length].EnumerateRunes().TakeWhile(unit => (remaining -= lengthOf(unit)) >= 0)) + extension;
    }

    private static string SanitizeRune(Rune unit) => Rune.GetUnicodeCategory(unit) switch
    {
        _ when unit.Value is 0x200C or 0x200D => unit.ToString(),   // Persian words and emoji need these zero-width joiners.
        UnicodeCategory.Format => "",                               // Format characters are invisible, or reverse the text direction.
        UnicodeCategory.Control or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator => "_",
        _ => unit.Value is '<' or '>' or ':' or '"' or '|' or '?' or '*' ? "_" : unit.ToString(),
    };

    // Windows reserves these device names, with any extension.
    private static bool IsDevice(string stem) =>
        stem is "CON" or "PRN" or "AUX" or "NUL" or "CONIN$" or "CONOUT$"
        || (stem.Length == 4 && stem[..3] is "COM" or "LPT" && stem[3] is (>= '0' and <= '9') or '¹' or '²' or '³');

    private const int BytesMax = 240;   // File systems allow 255 bytes, and a number may be appended to the name.
    private const int ExtensionLengthMax = 16;
}
