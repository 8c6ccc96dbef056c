using System.Globalization;
using System.Text.RegularExpressions;

namespace Hhs.Files;

/// <summary>Converts dates as people and spreadsheets write them to ISO 8601, such as 2024-12-31 or 2024-12-31T14:30:00.</summary>
/// <remarks>A time keeps its UTC offset.</remarks>
internal static partial class DateSpelling
{
    /// <summary>Returns a cell's date in ISO format, or null if the text is not a date in the given order of day and month.</summary>
    public static string? Read(string text, bool dayFirst)
    {
        if (text.Length is < 6 or > LengthMax) return null;
        text = Digits.ToAscii(text);
        if (!text.AsSpan().ContainsAnyInRange('0', '9')) return null;
        bool looksLikeIso = text is [_, _, _, _, '-', _, _, '-', _, _];   // This is a fast path for the most common format.
        if (looksLikeIso && DateOnly.TryParseExact(text, "yyyy-MM-dd", CultureInfo.InvariantCulture, DateTimeStyles.None, out _)) return text;
        int year, month, day;
        Match match;
        if (char.IsAsciiDigit(text[0]) && (match = Numeric().Match(text)).Success)
        {
            int first = Number(match, "a"), second = Number(match, "b"), third = Number(match, "c");
            if (match.Groups["a"].Length == 4) (year, month, day) = (first, second, match.Groups["c"].Length <= 2 ? third : 0);
            // Reject a date if its year is unclear. For example, the year of 24-01-31 could be 2024 or 2031.
            // The last branch reads a date with dots as day first, whatever `dayFirst` says.
            else if (match.Groups["a"].Length > 2 || match.Groups["c"].Length == 3) return null;
            else if (match.Groups["c"].Length < 3 && match.Groups["s"].Value == "-") return null;
            else (year, month, day) = dayFirst || match.Groups["s"].Value == "." ? (Year(third), second, first) : (Year(third), first, second);
        }
        else if (char.IsAsciiDigit(text[0]) && (match = Spaced().Match(text)).Success)
        {
            (year, month, day) = (Number(match, "y"), Number(match, "m"), Number(match, "d"));
        }
        else if ((match = Named().Match(text)).Success)
        {
            (year, month, day) = (Year(Number(match, "y")), MonthNames.Find(match.Groups["m"].Value), Number(match, "d"));
        }
        else return null;
        if (year is < 1000 or > 2999 || month is < 1 or > 12 || day < 1 || day > DateTime.DaysInMonth(year, month)) return null;
        string date = string.Create(CultureInfo.InvariantCulture, $"{year:0000}-{month:00}-{day:00}");
        if (match.Groups["time"] is not { Success: true, Value: var time }) return date;
        return Time(time) is { } written ? $"{date}T{written}" : null;
    }

    /// <summary>Returns true if a date could also be a version number, such as 1.2.10.</summary>
    public static bool CanBeVersion(string text) => Version().IsMatch(text);

    /// <summary>Returns true if the UTC offset could also be the end of a time range, as in 2024-12-31 10:00-11:00.</summary>
    public static bool CanBePeriod(string text) => Period().IsMatch(text);

    /// <summary>Returns true if a date's two-digit year could be its first or its last number, as in 24/12/25.</summary>
    public static bool CanBeginWithYear(string text) => ShortYear().IsMatch(text);

    /// <summary>Formats a workbook's date in ISO format. The time is omitted at midnight.</summary>
    public static string Write(DateTime date) =>
        date.ToString(date.TimeOfDay == TimeSpan.Zero ? "yyyy-MM-dd" : "yyyy-MM-dd'T'HH:mm:ss.FFF", CultureInfo.InvariantCulture);

    private static string? Time(string text)
    {
        if (Clock().Match(text) is not { Success: true } match) return null;
        int hour = Number(match, "h"), minute = Number(match, "m"), second = match.Groups["s"].Success ? Number(match, "s") : 0;
        if (match.Groups["half"] is { Success: true, Value: var half })
        {
            if (hour is < 1 or > 12) return null;
            hour = (hour % 12) + (half[0] is 'p' or 'P' ? 12 : 0);
        }
        string part = match.Groups["part"].Value.Replace(',', '.');
        return hour > 23 || minute > 59 || second > 59 ? null
            : string.Create(CultureInfo.InvariantCulture, $"{hour:00}:{minute:00}:{second:00}{part}{Offset(match.Groups["offset"].Value.TrimStart())}");
    }

    private static string Offset(string text) => text switch
    {
        "UTC" or "GMT" => "Z",
        { Length: 3 } => $"{text}:00",
        { Length: 5 } => text.Insert(3, ":"),
        _ => text,
    };

    private static int Number(Match match, string group) => int.Parse(match.Groups[group].ValueSpan, CultureInfo.InvariantCulture);

    // Expands a two-digit year as spreadsheets do.
    private static int Year(int year) => year switch
    {
        < 30 => 2000 + year,
        < 100 => 1900 + year,
        _ => year,
    };

    private const int LengthMax = 48;
    private const RegexOptions Plain = RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;

    // Russian and Bulgarian dates end with an abbreviation of "year".
    private const string End = @"(?:\s?г\.)?(?:,? +(?<time>[0-9].*))?$";

    [GeneratedRegex(@"^(?:[1-9][0-9]?\.[1-9][0-9]?\.[0-9][0-9]|[0-9]{1,2}[./][0-9]{1,2}[./][0-9])$", Plain)]
    private static partial Regex Version();

    [GeneratedRegex(" [0-9]{1,2}:[0-9][0-9]-[0-9][0-9]:[0-9][0-9]$", Plain)]
    private static partial Regex Period();

    [GeneratedRegex("^[0-9][0-9][./](?:0?[1-9]|1[0-2])[./](?:0[1-9]|[12][0-9]|3[01])(?![0-9])", Plain)]
    private static partial Regex ShortYear();

    [GeneratedRegex(
        @"^(?<a>[0-9]{1,4})(?<s>[-/.])(?<b>[0-9]{1,2})\k<s>(?<c>[0-9]{1,4})(?:(?:T|,? +)(?<time>[0-9].*))?$",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Numeric();

    // Matches 2024年12月31日, 2024. 12. 31. and 31. 12. 2024.
    [GeneratedRegex(@"^(?:(?<y>[0-9]{4})[.年년] ?(?<m>[0-9]{1,2})[.月월] ?(?<d>[0-9]{1,2})[.日일]?"
        + @"|(?<d>[0-9]{1,2})\. ?(?<m>[0-9]{1,2})\. ?(?<y>[0-9]{4})\.?)" + End, Plain)]
    private static partial Regex Spaced();

    // Matches 31 Dec 2024, 31. Dezember 2024, 31 de dezembro de 2024, 31DEC2024 and December 31st, 2024.
    [GeneratedRegex(@"^(?:(?<d>[0-9]{1,2})(?:\.|st|nd|rd|th|er)?[ /-](?:de )?(?<m>\p{L}{3,10})\.?[ /-](?:de )?"
        + @"|(?<d>[0-9]{2})(?<m>[A-Za-z]{3})(?=[0-9]{4})"
        + @"|(?<m>\p{L}{3,10})\.? (?<d>[0-9]{1,2})(?:st|nd|rd|th)?(?:, ?| (?=[0-9]{4})))(?<y>[0-9]{4}|[0-9]{2})" + End, Plain)]
    private static partial Regex Named();

    // Matches a time of day with an optional UTC offset. An offset without a colon, such as -11, is accepted only if the time has seconds.
    // Otherwise the time range 10:00-11 would be read as a time with an offset.
    [GeneratedRegex(@"^(?<h>[0-9]{1,2}):(?<m>[0-9][0-9])(?::(?<s>[0-9][0-9])(?<part>[.,][0-9]{1,7})?)?(?:\s?(?<half>[AaPp])\.?[Mm]\.?)?"
        + @"(?<offset>Z| UTC| GMT|[+-][0-9][0-9]:[0-9][0-9]|(?(s) ?[+-](?:0[0-9]|1[0-4])(?::?[0-9][0-9])?|(?!)))?$", Plain)]
    private static partial Regex Clock();
}
