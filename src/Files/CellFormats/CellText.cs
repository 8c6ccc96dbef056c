using System.Text;
using System.Text.RegularExpressions;
using Hhs.Model.Json;

namespace Hhs.Files.Spelling;

/// <summary>Types of cells by their text, and texts written so that they stay texts.</summary>
/// <remarks>
/// An apostrophe in front says "this is text", to spreadsheets and here. It is put before what would otherwise be read as something else, a formula above all,
/// and is taken away only before such a text: 't Hooft keeps his.
/// </remarks>
internal static partial class CellText
{
    /// <summary>What a cell can be; a text that is none of the others is a <see cref="Word"/>.</summary>
    public enum Kind { Nothing, Marked, Number, Boolean, Date, Json, Word }

    /// <summary>What a cell is taken for.</summary>
    /// <param name="text">Its text, without blanks around it.</param>
    public static Kind Of(string text)
    {
        if (IsNothing(text)) return Kind.Nothing;
        if (text[0] == Mark && NeedsMark(text[1..])) return Kind.Marked;
        if (NumberSpelling.IsNumber(text)) return Kind.Number;
        if (Truth(text) is not null) return Kind.Boolean;
        if (Json(text) is not null) return Kind.Json;
        return DateSpelling.Read(text, dayFirst: true) is not null || DateSpelling.Read(text, dayFirst: false) is not null ? Kind.Date : Kind.Word;
    }

    /// <summary>Whether a text says that there is no value, such as n/a.</summary>
    public static bool IsNothing(string text) => text.Length == 0 || NoValue.Contains(text);

    /// <summary>Whether a text has to be marked, or somebody would take it for something else.</summary>
    public static bool NeedsMark(string text)
    {
        text = text.TrimStart(Mark);   // one that has some already needs another just where the rest needs one
        if (text.Length == 0) return true;
        bool looksLikeFormula = text[0] is '=' or '+' or '-' or '@' or '＝' or '＋' or '－' or '＠';
        if (looksLikeFormula || text.Trim(Blanks) != text || text.StartsWith("```", StringComparison.Ordinal)) return true;
        return Of(text) switch
        {
            Kind.Word => Guessed().IsMatch(text),
            // One that stands as it is read is as good to a spreadsheet.
            Kind.Date => DateSpelling.Read(text, dayFirst: true) != text || DateSpelling.Read(text, dayFirst: false) != text,
            _ => true,
        };
    }

    /// <summary>A text as a cell.</summary>
    public static string Write(string text) => NeedsMark(text) ? Mark + text : text;

    /// <summary>The text of a cell that is one.</summary>
    public static string Read(string cell) => cell switch
    {
        [Mark, .. var rest] when NeedsMark(rest) => rest,
        // Shops and banks write ="007", so that a spreadsheet keeps the zeros.
        ['=', '"', .. var inner, '"'] when !inner.Contains('"') => inner,
        _ => cell.Trim(Blanks),
    };

    /// <summary>True or false, as spreadsheets in several languages say it; null for anything else.</summary>
    public static bool? Truth(string text)
    {
        if (text.Equals("true", StringComparison.OrdinalIgnoreCase) || True.Contains(text)) return true;
        if (text.Equals("false", StringComparison.OrdinalIgnoreCase) || False.Contains(text)) return false;
        return null;
    }

    /// <summary>An array or a map; null for anything else.</summary>
    public static Literal? Json(string text)
    {
        if (text is not ['[' or '{', ..] || !LiteralReader.TryReadInput(Encoding.UTF8.GetBytes(text), out var literal, out _)) return null;
        return literal is Literal.Array or Literal.Map ? literal : null;
    }

    /// <summary>What may stand around the text of a cell. Exports of fixed width fill up with NUL.</summary>
    public static readonly char[] Blanks = [' ', '\t', '\r', '\n', '\u00a0', '\ufeff', '\0'];

    /// <summary>Says that what follows is text.</summary>
    public const char Mark = '\'';

    private static readonly HashSet<string> NoValue = new(StringComparer.OrdinalIgnoreCase)
    {
        "n/a", "na", "nan", "null", "-", "–", "—", "#n/a", "#div/0!", "#ref!", "#value!", "#name?", "#num!", "#null!", "#spill!", "#calc!",
        "\\N", "#nv", "#wert!", "#valeur!", "#valor!", "#n/d", "#н/д", "#дел/0!", "#знач!",
    };

    // In capitals, as spreadsheets have them: Vero is also a name.
    private static readonly HashSet<string> True = new(StringComparer.Ordinal)
    {
        "WAHR", "VRAI", "VERDADERO", "VERDADEIRO", "VERO", "WAAR", "SANT", "PRAWDA", "DOĞRU", "ИСТИНА",
    };

    private static readonly HashSet<string> False = new(StringComparer.Ordinal) { "FALSCH", "FAUX", "FALSO", "ONWAAR", "FALSKT", "FAŁSZ", "YANLIŞ", "ЛОЖЬ" };

    // 007 would lose its zeros, and 3-4, 10:12, 12 a or SEPT2 become dates and times.
    private const string Month = "(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*";

    [GeneratedRegex(
        "^([0-9]+([.,:/-][0-9]+){0,2}( [ap]m?)?|" + Month + "[ -]?[0-9]{1,4}|[0-9]{1,4}[ -]?" + Month + ")$",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Guessed();
}
