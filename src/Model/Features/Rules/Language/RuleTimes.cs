using System.Globalization;

namespace Hhs.Model;

/// <summary>Reads and writes the times and durations of rules. Both count milliseconds, and a time counts them from 1970 in UTC.</summary>
/// <remarks>The accepted texts decide verdicts, so no parser of the runtime reads them. Source: docs/protocol/rules.md#times.</remarks>
internal static class RuleTimes
{
    /// <summary>An example of the stored form, for messages.</summary>
    public const string Example = "2027-03-01T18:00:00.000Z";

    /// <summary>Returns true for a time in the years 1 to 9999.</summary>
    public static bool IsInRange(long time) => time is >= First and <= Last;

    /// <summary>Reads a time in its stored form. Returns null for any other text.</summary>
    public static long? ReadStored(string text) => text.Length == Example.Length && text[^1] == 'Z' ? Read(text) : null;

    public static string ToStored(long time) =>
        DateTimeOffset.FromUnixTimeMilliseconds(time).ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    /// <summary>Reads a time of RFC 3339, such as <c>2027-03-01T19:00:00+01:00</c>, and rounds it down to milliseconds. Returns null otherwise.</summary>
    public static long? Read(ReadOnlySpan<char> text)
    {
        if (!StartsWithShape(text, DateAndClock)) return null;
        var rest = text[DateAndClock.Length..];
        int milliseconds = 0;
        if (rest is ['.', >= '0' and <= '9', ..])
        {
            var fraction = LeadingDigits(rest[1..]);
            for (int i = 0; i < 3; i++) milliseconds = (10 * milliseconds) + (i < fraction.Length ? fraction[i] - '0' : 0);
            rest = rest[(1 + fraction.Length)..];
        }
        long? time = ReadDay(text) + ReadHoursAndMinutes(text[11..]) + ReadSeconds(text[17..19]) + milliseconds - ReadOffset(rest);
        return time is >= First and <= Last ? time : null;
    }

    /// <summary>Reads a duration such as <c>1h30m</c> or <c>-500ms</c>. Returns null for any other text.</summary>
    /// <remarks>The sum cannot overflow, because the length of an expression bounds the number of its parts.</remarks>
    public static long? ReadDuration(ReadOnlySpan<char> text)
    {
        bool isNegative = text is ['-', ..];
        var rest = isNegative ? text[1..] : text;
        long sum = 0;
        do
        {
            var digits = LeadingDigits(rest);
            var (unit, unitLength) = rest[digits.Length..] switch
            {
                ['h', ..] => (Hour, 1),
                ['m', 's', ..] => (1, 2),
                ['m', ..] => (Minute, 1),
                ['s', ..] => (Second, 1),
                _ => (0, 0),
            };
            if (unit == 0 || digits.Length is 0 or > DurationDigitsMax) return null;
            sum += NumberOf(digits) * unit;
            rest = rest[(digits.Length + unitLength)..];
        }
        while (!rest.IsEmpty);
        return isNegative ? -sum : sum;
    }

    /// <summary>Returns the value of <c>now</c>, or an error if the write has no time.</summary>
    public static RuleValue FromSeconds(long? seconds) =>
        seconds is >= First / Second and <= Last / Second ? RuleValue.Of(RuleKind.Time, seconds.Value * Second) : RuleValue.Error("the write has no time");

    /// <summary>Returns the whole seconds of a time, rounded down.</summary>
    public static long ToSeconds(long time) => ((time - First) / Second) + (First / Second);

    private static long? ReadDay(ReadOnlySpan<char> text)
    {
        var (year, month, day) = (NumberOf(text[..4]), NumberOf(text[5..7]), NumberOf(text[8..10]));
        if (year < 1 || month is < 1 or > 12 || day < 1 || day > DateTime.DaysInMonth(year, month)) return null;
        return First + (new DateOnly(year, month, day).DayNumber * 24 * Hour);
    }

    private static long? ReadHoursAndMinutes(ReadOnlySpan<char> text)
    {
        var (hours, minutes) = (NumberOf(text[..2]), NumberOf(text[3..5]));
        return hours < 24 && minutes < 60 ? (hours * Hour) + (minutes * Minute) : null;
    }

    private static long? ReadSeconds(ReadOnlySpan<char> digits) => NumberOf(digits) is < 60 and var seconds ? seconds * Second : null;

    private static long? ReadOffset(ReadOnlySpan<char> zone) => zone switch
    {
        ['Z'] => 0,
        ['+', _, _, _, _, _] when StartsWithShape(zone[1..], "00:00") => ReadHoursAndMinutes(zone[1..]),
        ['-', _, _, _, _, _] when StartsWithShape(zone[1..], "00:00") => -ReadHoursAndMinutes(zone[1..]),
        _ => null,
    };

    // A zero in the shape stands for any digit.
    private static bool StartsWithShape(ReadOnlySpan<char> text, string shape)
    {
        if (text.Length < shape.Length) return false;
        for (int i = 0; i < shape.Length; i++)
        {
            bool fits = shape[i] == '0' ? char.IsAsciiDigit(text[i]) : text[i] == shape[i];
            if (!fits) return false;
        }
        return true;
    }

    private static ReadOnlySpan<char> LeadingDigits(ReadOnlySpan<char> text) => text.IndexOfAnyExceptInRange('0', '9') is >= 0 and var end ? text[..end] : text;

    private static int NumberOf(ReadOnlySpan<char> digits)
    {
        int number = 0;
        foreach (char digit in digits) number = (10 * number) + (digit - '0');
        return number;
    }

    private const string DateAndClock = "0000-00-00T00:00:00";
    private const long Second = 1000, Minute = 60 * Second, Hour = 60 * Minute;
    private const long First = -62_135_596_800_000, Last = 253_402_300_799_999;
    private const int DurationDigitsMax = 9;
}
