using System.Globalization;
using System.Text.RegularExpressions;

namespace Hhs.Files;

/// <summary>A number with a currency or another unit around it, such as -$12.50 or 60,00 €.</summary>
/// <param name="Before">The text before the number.</param>
/// <param name="Number">The number, without a sign.</param>
/// <param name="After">The text behind the number.</param>
internal readonly partial record struct Amount(string Before, string Number, string After)
{
    /// <summary>Splits a text into its number and the text around it. Returns null unless the text has exactly one number.</summary>
    public static Amount? Parse(string text)
    {
        text = Digits.ToAscii(text);
        int first = text.AsSpan().IndexOfAnyInRange('0', '9'), last = text.AsSpan().LastIndexOfAnyInRange('0', '9');
        if (first < 0) return null;
        bool followsMark = first > 0 && text[first - 1] is '.' or ',';
        // A point or comma before the first digit is part of the number in ".5 kg". After a letter, as in "Fr.5", it is not.
        if (followsMark && (first == 1 || !char.IsLetter(text[first - 2]))) first--;
        string number = text[first..(last + 1)];
        // Accept plain spaces as thousands separators, as in "1 234 €", by making them non-breaking.
        // The number parser refuses plain spaces to avoid telephone numbers, but an amount is not a telephone number.
        if (!NumberSpelling.IsNumber(number)) number = number.Replace(' ', '\u00a0');
        return NumberSpelling.IsNumber(number) ? new(text[..first], number, text[(last + 1)..]) : null;
    }

    /// <summary>
    /// The number with its sign. Null if the text around the number changes its meaning, as in 1.5k (thousands), 12.50 DR (a debit) or &lt;5.
    /// </summary>
    public string? Signed => ValueModifier().IsMatch($"{Before} {After}") || IsMillions || CanBeCents ? null : IsNegative ? $"-{Number}" : Number;

    /// <summary>The letters and symbols of the unit. Empty if there is no unit.</summary>
    public string Unit => string.Concat((Before + After).Where(unit => char.IsLetter(unit) || IsCurrency(unit) || unit is '%' or '‰'));

    // In "12,-", "12:-" and "500/-", the dash means zero cents and is not a minus sign.
    private bool IsNegative => Before.AsSpan().ContainsAny("-(") || After is ['-', ..] or [.., not ('.' or ',' or ':' or '/' or '-'), '-'];

    // "5 m" means metres, but "£5m" means millions.
    private bool IsMillions => After.Trim() is "m" or "b" && Before.Any(IsCurrency);

    // True if a dash before the decimals may mean "zero units" instead of minus. For example, the Swiss price "Fr. -.50" is half a franc.
    private bool CanBeCents => Before.EndsWith('-') && Number[0] is '.' or ',' && Before.Any(char.IsLetter);

    private static bool IsCurrency(char unit) => char.GetUnicodeCategory(unit) == UnicodeCategory.CurrencySymbol;

    // Matches words and letters for debit and credit.
    // An amount with such a word has an unknown sign, because a bank and its customer use opposite signs.
    // The sign is also unknown with a triangle such as ▲, which means a loss in Japan but a gain in stock listings.
    private const string DebitCredit = "[SHDC]|(?i:dr|cr|db|debit|credit|soll|haben|af|bij)";

    private const string Multipliers = "[kKMB]|[kKMT](?:EUR|CHF|USD|SEK)|T(?=€)|(?i:mn|bn|mio|mrd|mln|mld|mds?|mil|tsd|tkr|mkr|bin|rb|jt|lakhs?|lacs?|crores?"
        + "|thousands?|[mb]illi[oa]\\p{L}+|milh\\p{L}+|mill[oó]n\\p{L}*|mily\\p{L}+|тыс|млн|млрд|ألف|مليون|هزار|میلیون|लाख|करोड़)";

    [GeneratedRegex($@"[<>≤≥▲△▼▽千万萬億亿兆만억천]|ล้าน|(?<![\p{{L}}°/])(?:{DebitCredit}|{Multipliers})(?![\p{{L}}$/])", RegexOptions.CultureInvariant)]
    private static partial Regex ValueModifier();
}
