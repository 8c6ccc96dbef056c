using System.Globalization;
using System.Text.RegularExpressions;

namespace Hhs.Sql;

/// <summary>Parses and formats the dates and times in cells. SQL separates date and time with a space, while objects store the 'T' of ISO 8601.</summary>
/// <remarks>Only the order year, month, day is accepted, because other formats are ambiguous.</remarks>
internal static partial class TimeCells
{
    /// <summary>Classifies a string as a date, an ISO 8601 time with or without a zone, or ordinary text.</summary>
    public static ColumnValues KindOf(string text)
    {
        if (text is not [_, _, _, _, '-', _, _, '-', _, _, ..] || !StoredPattern().IsMatch(text) || !IsValid(text)) return ColumnValues.Texts;
        if (text.Length == DateLength) return ColumnValues.Dates;
        return text.AsSpan(DateLength).ContainsAny('Z', '+', '-') ? ColumnValues.ZonedTimes : ColumnValues.Times;
    }

    /// <summary>Parses a date; null if the text is invalid. A time of midnight is allowed, because a <see cref="DateTime"/> is written that way.</summary>
    public static Literal? AsDate(string text) =>
        InputPattern().Match(text) is { Success: true } time && time.Groups["date"].Value is var date && IsValid(date)
            && !(time.Groups["minute"].Value + time.Groups["second"].Value + time.Groups["part"].Value).AsSpan().ContainsAnyExcept("0:") ? (Literal)date : null;

    /// <summary>Parses a date and time; null if the text is invalid.</summary>
    /// <param name="text">The cell.</param>
    /// <param name="zone">The suffix for a time without a zone, which SQL treats as UTC; empty to add no zone.</param>
    /// <param name="keepsDates">Whether a date without a time stays a date. Otherwise it becomes midnight of that day.</param>
    public static Literal? AsTime(string text, string zone, bool keepsDates)
    {
        if (InputPattern().Match(text) is not { Success: true } time) return null;
        string Part(string name, string missing) => time.Groups[name] is { Success: true, Value: var part } ? part : missing;

        if (keepsDates && text.Length == DateLength) return AsDate(text);
        string part = Part("part", "");
        // Remove trailing zeros from the fraction of a second, unless the text has the 'T' separator.
        // Such text is already in the format that objects store, so its digits are kept.
        if (text.Length <= DateLength || text[DateLength] != 'T') part = part.TrimEnd('0');
        if (time.Groups["hours"].Success) zone = $"{Part("hours", "")}:{Part("minutes", "00")}";
        else if (time.Groups["utc"].Success) zone = "Z";
        string stored = $"{Part("date", "")}T{Part("minute", "00:00")}:{Part("second", "00")}{(part.Length > 0 ? "." : "")}{part}{zone}";
        return IsValid(stored) ? (Literal)stored : null;
    }

    /// <summary>Converts a stored time to UTC in SQLite's format; null if the text is not a time. A time without a zone is treated as UTC.</summary>
    public static string? InUtc(string stored)
    {
        if (!StoredPattern().IsMatch(stored) || !TryRead(stored, out var time)) return null;
        // The round-trip format is several times as fast as a custom one.
        Span<char> text = stackalloc char[FullLength];
        DateTime.SpecifyKind(time.UtcDateTime, DateTimeKind.Unspecified).TryFormat(text, out _, "O", CultureInfo.InvariantCulture);
        text[DateLength] = ' ';
        return new(text.TrimEnd('0').TrimEnd('.'));
    }

    /// <summary>Converts a time that was written in UTC to the zone of the previous value. A time with another offset is returned unchanged.</summary>
    public static string InZoneOf(string before, string written)
    {
        var kind = KindOf(before);
        if (kind == ColumnValues.Texts || !TryRead(written, out var time) || time.Offset != TimeSpan.Zero) return written;
        if (kind != ColumnValues.ZonedTimes) return time.ToString(Json, CultureInfo.InvariantCulture);
        if (before.EndsWith('Z')) return time.ToString($"{Json}Z", CultureInfo.InvariantCulture);
        var zone = DateTimeOffset.Parse(before, CultureInfo.InvariantCulture).Offset;
        bool exists = time.Ticks + zone.Ticks >= 0 && time.Ticks + zone.Ticks <= DateTime.MaxValue.Ticks;
        return exists ? time.ToOffset(zone).ToString($"{Json}zzz", CultureInfo.InvariantCulture) : written;
    }

    /// <summary>Parses a <see cref="TimeOnly"/>; null if the text is invalid.</summary>
    public static Literal? AsTimeOfDay(string text) =>
        TimeOnly.TryParseExact(text, ["H:mm", "H:mm:ss.FFFFFFF"], CultureInfo.InvariantCulture, DateTimeStyles.None, out var time)
            ? (Literal)time.ToTimeSpan().ToString("c") : null;

    /// <summary>Parses a <see cref="TimeSpan"/>; null if the text is invalid.</summary>
    /// <remarks>
    /// The text must have the form [d.]hh:mm:ss, because .NET's lenient parser would read '5' as 5 days and '24:00:00' as 24 days.
    /// A ':' or a blank after the days is accepted too, because EF Core writes durations that way inside JSON.
    /// </remarks>
    public static Literal? AsDuration(string text) =>
        text.Contains(':', StringComparison.Ordinal)
            && TimeSpan.TryParseExact(DaysPattern().Replace(text, "$1.$2"), "c", CultureInfo.InvariantCulture, out var span)
            ? (Literal)span.ToString("c") : null;

    /// <summary>Parses a stored time. A time without a zone is treated as UTC.</summary>
    public static bool TryRead(string stored, out DateTimeOffset time) =>
        DateTimeOffset.TryParse(stored, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out time);

    private static bool IsValid(string stored) => TryRead(stored, out _);

    private const int DateLength = 10, FullLength = 27;
    private const string Json = "yyyy-MM-dd'T'HH:mm:ss.FFFFFFF";

    [GeneratedRegex(@"^[0-9]{4}-[0-9]{2}-[0-9]{2}(T[0-9]{2}:[0-9]{2}(:[0-9]{2}(\.[0-9]{1,9})?)?(Z|[+-][0-9]{2}:[0-9]{2})?)?\z", RegexOptions.ExplicitCapture)]
    private static partial Regex StoredPattern();

    [GeneratedRegex(@"^(?<date>[0-9]{4}-[0-9]{2}-[0-9]{2})([ Tt](?<minute>[0-9]{2}:[0-9]{2})(:(?<second>[0-9]{2})(\.(?<part>[0-9]{1,9}))?)?"
        + @" ?((?<utc>[Zz]|UTC)|(?<hours>[+-][0-9]{2})(:?(?<minutes>[0-9]{2}))?)?)?\z", RegexOptions.ExplicitCapture)]
    private static partial Regex InputPattern();

    [GeneratedRegex("^(-?[0-9]+)[: ]([0-9]+:[0-9]+:)")]
    private static partial Regex DaysPattern();
}
