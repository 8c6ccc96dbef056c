using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Hhs.Files;

/// <summary>Number format of a workbook cell. It determines whether the cell's number is a date, a time, a duration or a code such as a postcode.</summary>
/// <param name="format">The workbook's format string, such as <c>d/m/yyyy</c>, <c>[h]:mm</c> or <c>000\-00</c>. Null if the cell has no format.</param>
internal sealed partial class NumberFormat(string? format)
{
    private enum Kind { Number, Date, DateAndTime, Time, Duration, Code }

    private readonly string[] _sections = [.. Sections().Matches(OrEmptyIfTooLong(format)).Select(m => m.Value)];
    private readonly string _plain = Literals().Replace(OrEmptyIfTooLong(format), "").Split(';')[0].ToLowerInvariant();
    private Kind? _kind;

    /// <summary>True for a built-in format that the workbook identifies only by number, and whose meaning depends on the spreadsheet's language.</summary>
    public bool IsLocal { get; init; }

    /// <summary>Converts a workbook's number to the cell that a user sees.</summary>
    /// <param name="value">The number stored in the workbook.</param>
    /// <param name="from1904">True if the workbook counts days from 1904, as old Macs did.</param>
    public Cell Show(double value, bool from1904 = false) =>
        IsLocal ? FormatNumber(value, from1904) with { Serial = value.ToString(CultureInfo.InvariantCulture) } : FormatNumber(value, from1904);

    private Cell FormatNumber(double value, bool from1904) => (_kind ??= DetectKind()) switch
    {
        // Some built-in Excel formats mean a date in Japan but a time in China. A value below 1 has no day part, so show it as a time.
        Kind.DateAndTime when IsLocal && value is >= 0 and < 1 => new(Time(Milliseconds(value))),
        Kind.Date or Kind.DateAndTime when value is >= 0 and < DaysMax => Date(value + (from1904 ? DaysTo1904 : 0)),
        Kind.Time when value >= 0 => new(Time(Milliseconds(value) % Milliseconds(1))),
        Kind.Duration when Math.Abs(value) < DaysMax => new((value < 0 ? "-" : "") + Time(Milliseconds(Math.Abs(value)))),
        Kind.Code when value is >= 0 and < CodeMax && value == Math.Floor(value) => new(Code(value)),
        _ => new(value.ToString(CultureInfo.InvariantCulture), double.IsFinite(value) ? (Literal)value : null),
    };

    /// <summary>Converts a workbook's date to the cell that a user sees. If the format shows only a time of day, the day is ignored.</summary>
    public Cell Show(DateTime date)
    {
        if ((_kind ??= DetectKind()) is Kind.Number or Kind.Code)
        {
            string text = DateSpelling.Write(date);
            return new(text, text);
        }
        double days = (date - Origin).TotalDays;
        return Show(days < 61 ? days - 1 : days);
    }

    /// <summary>
    /// Converts a date or time that a workbook stores as ISO 8601 text to a cell.
    /// Workbooks in the Strict Open XML format store such text, for example 2024-12-31, 2024-12-31T08:30:00 or 08:29:59.99999999999.
    /// </summary>
    public Cell Show(string iso)
    {
        int point = iso.IndexOf('.', StringComparison.Ordinal);
        string text = point < 0 ? iso : iso[..Math.Min(iso.Length, point + 8)];   // .NET parses at most seven decimals of a second.
        if (!DateTime.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.NoCurrentDateDefault, out var date)) return new(iso);
        return date.Year > 1 ? Show(date) : Show(date.TimeOfDay.TotalDays);
    }

    // Ignores formats over 255 characters. No spreadsheet writes them, and the cost of formatting each cell grows with the length.
    private static string OrEmptyIfTooLong(string? format) => format is { Length: <= 255 } ? format : "";

    private Kind DetectKind()
    {
        if (_plain.Contains("general", StringComparison.Ordinal)) return Kind.Number;
        if (_plain.AsSpan().ContainsAny("#?")) return _sections.Any(IsCode) ? Kind.Code : Kind.Number;
        bool hasTime = _plain.AsSpan().ContainsAny("hs");
        if (_plain.AsSpan().ContainsAny("yd") || _plain.Contains("mmm", StringComparison.Ordinal) || (_plain.Contains('m') && !hasTime))
            return hasTime ? Kind.DateAndTime : Kind.Date;
        if (_plain.Contains('[')) return Kind.Duration;
        if (hasTime) return Kind.Time;
        return _sections.Any(IsCode) ? Kind.Code : Kind.Number;
    }

    private Cell Date(double days)
    {
        // Reproduce two quirks of spreadsheets. They show day number zero as 1900-01-00.
        // They also count 29 February 1900, which did not exist, so earlier day numbers are off by one.
        if (days < 1) return new("1900-01-00");
        var date = DateTime.FromOADate(days < 60 ? days + 1 : days);
        string text = DateSpelling.Write(_kind == Kind.Date ? date.Date : date);
        return new(text, text);
    }

    // Formats hours and minutes, and also seconds if the format shows them.
    private string Time(long milliseconds)
    {
        long hours = milliseconds / Milliseconds(1d / 24);
        string rest = string.Create(CultureInfo.InvariantCulture, $"{milliseconds / 60_000 % 60:00}");
        if (_plain.Contains('s')) rest += string.Create(CultureInfo.InvariantCulture, $":{milliseconds / 1000 % 60:00}");
        if (_plain.Contains('.') && milliseconds % 1000 is > 0 and var part) rest += string.Create(CultureInfo.InvariantCulture, $".{part:000}").TrimEnd('0');
        if (hours == 0 && !_plain.Contains('h')) return rest;
        return hours.ToString(_plain.Contains("hh", StringComparison.Ordinal) ? "00" : "0", CultureInfo.InvariantCulture) + ":" + rest;
    }

    // Returns true if a number format displays an identifier, such as a postcode, instead of a quantity.
    // Examples are 00000, which adds leading zeros, and 000-00, which puts characters between the digits.
    // Thousands separators do not make a format an identifier.
    private static bool IsCode(string section)
    {
        var parts = Parts().Matches(section).ToArray();
        int first = Array.FindIndex(parts, p => p.Groups["digit"].Success), last = Array.FindLastIndex(parts, p => p.Groups["digit"].Success);
        if (first >= last || Array.Exists(parts, p => p.Groups["other"].Success)) return false;
        return parts[first].Value == "0" || parts[first..last].Any(p => p.Groups["literal"].Value.AsSpan().ContainsAnyExcept(Thousands));
    }

    private string Code(double value)
    {
        // A format can have two sections, separated by a semicolon, and a condition that chooses between them.
        // An example is this format for telephone numbers: [<=9999999]000-0000;(000) 000-0000
        bool isBeyondFirst = _sections.Length > 1
            && UpTo().Match(_sections[0]) is { Success: true } limit
            && value > double.Parse(limit.Groups["most"].ValueSpan, CultureInfo.InvariantCulture);
        string section = _sections[isBeyondFirst ? 1 : 0];
        string digits = value.ToString("0", CultureInfo.InvariantCulture);
        var text = new StringBuilder();
        int remaining = digits.Length;
        var parts = Parts().Matches(section).ToArray();
        int first = Array.FindIndex(parts, p => p.Groups["digit"].Success);
        for (int i = parts.Length - 1; i >= 0; i--)
        {
            if (!parts[i].Groups["digit"].Success) text.Insert(0, parts[i].Groups["literal"].Value);
            else if (i == first && remaining > 0) text.Insert(0, digits[..remaining]);
            else if (i == first) text.Insert(0, parts[i].Value == "0" ? "0" : "");
            else if (remaining > 0) text.Insert(0, digits[--remaining]);
            else if (parts[i].Value == "0") text.Insert(0, '0');
        }
        return text.ToString();
    }

    private static long Milliseconds(double days) => (long)Math.Round(days * 86_400_000);

    private static readonly DateTime Origin = new(1899, 12, 30);
    private const double DaysMax = 2_958_466, CodeMax = 1e15;   // DaysMax is the day number that a spreadsheet gives to 1 January 10000.
    private const int DaysTo1904 = 1462;
    private const string Thousands = " .,'’\u00a0\u202f";

    [GeneratedRegex("(?:\"[^\"]*\"|\\\\.|[^;])+", RegexOptions.ExplicitCapture)]
    private static partial Regex Sections();

    // Matches the parts of a format that are only decoration: quoted text, colours, currencies, padding and AM/PM.
    [GeneratedRegex("\"[^\"]*\"|\\\\.|_.|\\*.|\\[(?![hHmMsS]+\\])[^\\]]*\\]|[aA][mM]?/[pP][mM]?", RegexOptions.ExplicitCapture)]
    private static partial Regex Literals();

    [GeneratedRegex(
        "\"(?<literal>[^\"]*)\"|\\\\(?<literal>.)|_.|\\*.|\\[[^\\]]*\\]|(?<digit>[0#?])|(?<literal>[-+(): ])|(?<other>.)",
        RegexOptions.ExplicitCapture)]
    private static partial Regex Parts();

    [GeneratedRegex(@"\[<=?(?<most>[0-9]{1,15})\]", RegexOptions.ExplicitCapture)]
    private static partial Regex UpTo();
}
