using System.Globalization;
using System.Text.RegularExpressions;
using Hhs.Model.Json;

namespace Hhs.Sql;

/// <summary>Dates and times in cells. SQL writes a blank between date and time; objects store the 'T' of ISO 8601, as JSON does.</summary>
/// <remarks>Other orders of day and month are refused: nothing tells which one the writer meant.</remarks>
internal static partial class TimeCells
{
    /// <summary>The kind of a text: a date, a time as JSON writes it, or any other text.</summary>
    public static ColumnValues KindOf(string text)
    {
        if (text is not [_, _, _, _, '-', _, _, '-', _, _, ..] || !Stored().IsMatch(text) || !Exists(text)) return ColumnValues.Texts;
        if (text.Length == DateLength) return ColumnValues.Dates;
        return text.AsSpan(DateLength).ContainsAny('Z', '+', '-') ? ColumnValues.ZonedTimes : ColumnValues.Times;
    }

    /// <summary>A date, also from its midnight, as a <see cref="DateTime"/> is written; null for none.</summary>
    public static Literal? AsDate(string text) =>
        Written().Match(text) is { Success: true } time && time.Groups["date"].Value is var date && Exists(date)
            && !(time.Groups["minute"].Value + time.Groups["second"].Value + time.Groups["part"].Value).AsSpan().ContainsAnyExcept("0:") ? (Literal)date : null;

    /// <summary>A date with a time; null for none.</summary>
    /// <param name="text">The cell.</param>
    /// <param name="zone">The zone for a time without one, which SQL takes for UTC; empty to leave it without.</param>
    /// <param name="keepsDates">Whether a date alone stays one. Else it is its midnight.</param>
    public static Literal? AsTime(string text, string zone, bool keepsDates)
    {
        if (Written().Match(text) is not { Success: true } time) return null;
        string Part(string name, string missing) => time.Groups[name] is { Success: true, Value: var part } ? part : missing;

        if (keepsDates && text.Length == DateLength) return AsDate(text);
        string part = Part("part", "");
        if (text.Length <= DateLength || text[DateLength] != 'T') part = part.TrimEnd('0');   // a time that is spelled as in JSON stays as it is
        if (time.Groups["hours"].Success) zone = $"{Part("hours", "")}:{Part("minutes", "00")}";
        else if (time.Groups["utc"].Success) zone = "Z";
        string stored = $"{Part("date", "")}T{Part("minute", "00:00")}:{Part("second", "00")}{(part.Length > 0 ? "." : "")}{part}{zone}";
        return Exists(stored) ? (Literal)stored : null;
    }

    /// <summary>A stored time in UTC, as SQLite writes it; null for none. One without a zone stays as it is.</summary>
    public static string? InUtc(string stored)
    {
        if (!Stored().IsMatch(stored) || !TryRead(stored, out var time)) return null;
        // The round-trip format is several times as fast as a custom one.
        Span<char> text = stackalloc char[FullLength];
        DateTime.SpecifyKind(time.UtcDateTime, DateTimeKind.Unspecified).TryFormat(text, out _, "O", CultureInfo.InvariantCulture);
        text[DateLength] = ' ';
        return new(text.TrimEnd('0').TrimEnd('.'));
    }

    /// <summary>A time that was written in UTC, in the zone of the time before it. One that names another zone stays as it is.</summary>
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

    /// <summary>A <see cref="TimeOnly"/>; null for none.</summary>
    public static Literal? AsTimeOfDay(string text) =>
        TimeOnly.TryParseExact(text, ["H:mm", "H:mm:ss.FFFFFFF"], CultureInfo.InvariantCulture, DateTimeStyles.None, out var time)
            ? (Literal)time.ToTimeSpan().ToString("c") : null;

    /// <summary>A <see cref="TimeSpan"/>; null for none.</summary>
    /// <remarks>The formats are exact, since .NET otherwise reads '5' and '24:00:00' as days. In JSON, EF Core has ':' or ' ' behind the days.</remarks>
    public static Literal? AsDuration(string text) =>
        text.Contains(':', StringComparison.Ordinal) && TimeSpan.TryParseExact(Days().Replace(text, "$1.$2"), "c", CultureInfo.InvariantCulture, out var span)
            ? (Literal)span.ToString("c") : null;

    /// <summary>Reads a stored time. One without a zone is taken for UTC.</summary>
    public static bool TryRead(string stored, out DateTimeOffset time) =>
        DateTimeOffset.TryParse(stored, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out time);

    private static bool Exists(string stored) => TryRead(stored, out _);

    private const int DateLength = 10, FullLength = 27;
    private const string Json = "yyyy-MM-dd'T'HH:mm:ss.FFFFFFF";

    [GeneratedRegex(@"^[0-9]{4}-[0-9]{2}-[0-9]{2}(T[0-9]{2}:[0-9]{2}(:[0-9]{2}(\.[0-9]{1,9})?)?(Z|[+-][0-9]{2}:[0-9]{2})?)?\z", RegexOptions.ExplicitCapture)]
    private static partial Regex Stored();

    [GeneratedRegex(@"^(?<date>[0-9]{4}-[0-9]{2}-[0-9]{2})([ Tt](?<minute>[0-9]{2}:[0-9]{2})(:(?<second>[0-9]{2})(\.(?<part>[0-9]{1,9}))?)?"
        + @" ?((?<utc>[Zz]|UTC)|(?<hours>[+-][0-9]{2})(:?(?<minutes>[0-9]{2}))?)?)?\z", RegexOptions.ExplicitCapture)]
    private static partial Regex Written();

    [GeneratedRegex("^(-?[0-9]+)[: ]([0-9]+:[0-9]+:)")]
    private static partial Regex Days();
}
