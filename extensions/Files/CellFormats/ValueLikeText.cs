using System.Text.RegularExpressions;

namespace Hhs.Files;

/// <summary>
/// Detects text that looks like an amount or a date but is imported as a string.
/// The import warns about such text, because strings cannot be summed and do not sort like numbers or dates.
/// </summary>
internal static partial class ValueLikeText
{
    /// <summary>Returns true if a text looks like an amount or a date, such as R$ 1.234,56, 1 234 or 令和6年12月31日.</summary>
    public static bool Is(string text)
    {
        if (text.Length > LengthMax) return false;
        string plain = Digits.ToAscii(text);
        return plain.AsSpan().ContainsAnyInRange('0', '9') && (NumberSpelling.HasUnit(plain) || Shape().IsMatch(plain));
    }

    private const int LengthMax = 48;

    private const string Number = @"[0-9][0-9.,'’\s]*";
    private const string Money = $@"^\D{{0,5}}(?:\p{{Sc}}|\b(?:Rs|Rp|RM|S?Fr|kr|TL|R\b|zł|Kč)(?!\p{{L}})\.?|[▲△])\D{{0,3}}{Number}\D{{0,9}}$";
    private const string WithWords = $@"^[-+(]?{Number}\)?\s?[\p{{L}}\p{{M}}\p{{Sc}}.]{{1,7}}(?:\s[\p{{L}}\p{{Sc}}]{{1,3}}\.?)?$"
        + @"(?<=[.,\s][0-9].*|[0-9]{4}.*)";   // The lookbehind excludes house numbers such as 12a.
    private const string Grouped = @"^[-+]?(?:[1-9][0-9]{0,2}(?: [0-9]{3})+|0[0-9]+[.,][0-9]+-?|[0-9]+[万億亿][0-9万千]+\D?|[0-9]+(?: [0-9]+)?/[0-9]+)$";
    private const string Date = @"^(?=.{8})\D{0,12}[0-9]{1,4}[-/.年]\s?[0-9]{1,2}[-/.月]\s?[0-9]{1,4}(?![0-9]|[-/.][0-9])";
    private const string NamedDate = @"^(?:\p{L}+\.?,?\s)?(?:[0-9]{1,2}\.?\s[\p{L}\p{M}.\s]{3,20}|\p{L}{3,9}\s[0-9]{1,2},)\s[12][0-9]{3}\b";

    [GeneratedRegex($"{Money}|{WithWords}|{Grouped}|{Date}|{NamedDate}", RegexOptions.CultureInvariant)]
    private static partial Regex Shape();
}
