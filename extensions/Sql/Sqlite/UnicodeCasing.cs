using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using ADRaffy.ENSNormalize;
using Microsoft.Data.Sqlite;

namespace Hhs.Sql;

/// <summary>Unicode-aware replacements for SQLite's <c>lower</c>, <c>upper</c>, <c>like</c> and <c>nocase</c>, which handle only ASCII letters.</summary>
/// <remarks>
/// .NET's case mapping is one to one. This class adds the cases of Unicode's SpecialCasing.txt: final sigma, ß, ligatures, and the Turkish İ and ı.
/// </remarks>
internal static partial class UnicodeCasing
{
    /// <summary>Registers the functions and the collation on a connection.</summary>
    public static void Register(SqliteConnection database)
    {
        database.CreateFunction("lower", (string? text) => text is null ? null : Lower(text), isDeterministic: true);
        database.CreateFunction("upper", (string? text) => text is null ? null : Upper(text), isDeterministic: true);
        database.CreateFunction("like", (string? pattern, string? text) => IsLike(pattern, text, null), isDeterministic: true);
        database.CreateFunction(
            "like", (string? pattern, string? text, string? escape) => IsLike(pattern, text, escape?.FirstOrDefault()), isDeterministic: true);
        database.CreateCollation("nocase", Compare);
    }

    /// <summary>
    /// Returns whether the text matches the pattern, in which <c>%</c> is any string and <c>_</c> is one character.
    /// Returns null if the text or pattern is null.
    /// </summary>
    private static bool? IsLike(string? pattern, string? text, char? escape)
    {
        if (pattern is null || text is null) return null;
        // One character can take several UTF-16 units after case folding: ß becomes SS, and a character beyond U+FFFF is a surrogate pair.
        // The wildcard _ must match the whole character, so mark all its units except the first.
        bool[] isInner = Ascii.IsValid(text) ? [] : [.. Composed(text).EnumerateRunes().SelectMany(one => Folded($"{one}").Select((_, i) => i > 0))];
        (pattern, text, escape) = (Folded(pattern), Folded(text), escape is { } sign ? Folded($"{sign}")[0] : null);
        // `at` is the index in the pattern, and `read` the index in the text.
        // For backtracking, `retry` is the pattern index after the last %, and `from` is the text index up to which that % matches.
        int at = 0, read = 0, retry = -1, from = 0;
        while (read < text.Length)
        {
            bool isPlain = at < pattern.Length && pattern[at] == escape && at + 1 < pattern.Length;
            if (at < pattern.Length && pattern[at] == '%' && !isPlain) (retry, from) = (++at, read);
            else if (at < pattern.Length && ((pattern[at] == '_' && !isPlain) || pattern[isPlain ? at + 1 : at] == text[read]))
            {
                read++;
                while (pattern[at] == '_' && !isPlain && read < isInner.Length && isInner[read]) read++;
                at += isPlain ? 2 : 1;
            }
            else if (retry >= 0) (at, read) = (retry, ++from);
            else return false;
        }
        return pattern.AsSpan(at).TrimStart('%').IsEmpty;
    }

    // Sorts like a dictionary: accents matter only between words that are otherwise equal.
    private static int Compare(string one, string other)
    {
        int plain = string.CompareOrdinal(WithoutAccents(one), WithoutAccents(other));
        return plain != 0 ? plain : string.CompareOrdinal(Folded(one), Folded(other));
    }

    private static string WithoutAccents(string text) => Ascii.IsValid(text) ? text.ToUpperInvariant()
        : string.Concat(ENSNormalize.NF.NFD(Folded(text)).Where(unit => char.GetUnicodeCategory(unit) != UnicodeCategory.NonSpacingMark));

    // Normalizes to NFC, because a Mac can store an accented letter as two characters.
    private static string Composed(string text) => Ascii.IsValid(text) ? text : ENSNormalize.NF.NFC(text);

    // Returns the text in a form for comparing without case.
    // The capital I stands for i in English but for ı in Turkish, and the text's language is unknown. So I, i, ı and İ all count as one letter.
    private static string Folded(string text) => Ascii.IsValid(text) ? text.ToUpperInvariant() : Upper(Lower(Composed(text)));

    private static string Lower(string text) => FinalSigma().Replace(text, "ς").Replace('İ', 'i').ToLowerInvariant();

    // Converts to uppercase. ToUpperInvariant leaves letters that have no single capital, such as ß and ǰ.
    // These are replaced with several characters: ß with SS, and ǰ with J and a combining accent.
    private static string Upper(string text) => SmallLetter().Replace(text.ToUpperInvariant(), left =>
        Capitals.GetValueOrDefault(left.Value[0]) ?? ENSNormalize.NF.NFD(left.Value).ToUpperInvariant());

    private static readonly Dictionary<char, string> Capitals = new()
    {
        ['ß'] = "SS", ['ı'] = "I", ['ſ'] = "S", ['ŉ'] = "ʼN", ['ẚ'] = "Aʾ", ['ﬀ'] = "FF", ['ﬁ'] = "FI", ['ﬂ'] = "FL", ['ﬃ'] = "FFI", ['ﬄ'] = "FFL",
        ['ﬅ'] = "ST", ['ﬆ'] = "ST", ['և'] = "ԵՒ", ['ﬓ'] = "ՄՆ", ['ﬔ'] = "ՄԵ", ['ﬕ'] = "ՄԻ", ['ﬖ'] = "ՎՆ", ['ﬗ'] = "ՄԽ",
    };

    [GeneratedRegex(@"(?<=[\p{Lu}\p{Ll}\p{Lt}][\p{Mn}'’.:·]*)Σ(?![\p{Mn}'’.:·]*[\p{Lu}\p{Ll}\p{Lt}])")]
    private static partial Regex FinalSigma();

    [GeneratedRegex(@"\p{Ll}")]
    private static partial Regex SmallLetter();
}
