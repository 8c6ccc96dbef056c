using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Hhs.Sql;

/// <summary>Column types and value formats of typed tables in PostgreSQL. They match the default mappings of Npgsql.</summary>
internal static partial class PostgresTypes
{
    /// <summary>Returns the column type, spelled as <c>format_type</c> returns it.</summary>
    public static string Of(CellType type) => type.Kind switch
    {
        CellKind.Truth => "boolean",
        CellKind.Whole or CellKind.Enum or CellKind.Flags => type.Max <= int.MaxValue ? "integer" : type.Max <= long.MaxValue ? "bigint" : "numeric",
        CellKind.Decimal => "numeric",
        CellKind.Single => "real",
        CellKind.Double => "double precision",
        CellKind.Date => "date",
        CellKind.Time or CellKind.ZonedTime => "timestamp with time zone",
        CellKind.TimeOfDay => "time without time zone",
        CellKind.Duration => "interval",
        CellKind.Guid => "uuid",
        CellKind.Bytes => "bytea",
        CellKind.List or CellKind.Map => "jsonb",
        _ => "text",
    };

    /// <summary>Converts a cell from <see cref="TypedCells"/> to PostgreSQL's input format; null if the cell needs no conversion.</summary>
    /// <remarks>
    /// The result matches what Npgsql sends. Times are truncated to microseconds, because the server would otherwise round them.
    /// The minimum and maximum times become -infinity and infinity.
    /// </remarks>
    public static JsonNode? Write(CellKind kind, Literal cell) => cell is not Literal.String { Value: var text } ? null : kind switch
    {
        CellKind.Date => text == FirstDay ? "-infinity" : text == LastDay ? "infinity" : text,
        CellKind.Time or CellKind.ZonedTime => TimeOf(text.Replace("+00:00", "", StringComparison.Ordinal)),
        CellKind.TimeOfDay => text[..Math.Min(text.Length, TimeOfDayLength)],
        CellKind.Duration => IntervalOf(TimeSpan.Parse(text, CultureInfo.InvariantCulture)),
        CellKind.Bytes => $@"\x{Convert.ToHexString(Convert.FromBase64String(text))}",
        _ => null,
    };

    /// <summary>
    /// Converts a value inside a JSON cell to the format that Npgsql reads and <c>to_jsonb</c> writes; null if the value needs no conversion.
    /// </summary>
    public static string? InJson(CellKind kind, string cell) => kind switch
    {
        CellKind.Time or CellKind.ZonedTime => $"{cell.Replace(' ', 'T').Replace("+00:00", "", StringComparison.Ordinal)}+00:00",
        CellKind.Duration when cell.Split(':')[0].Split('.') is [var days, _] => $"{days} {cell[(days.Length + 1)..]}",
        CellKind.Guid => cell.ToLowerInvariant(),
        _ => null,
    };

    /// <summary>
    /// Converts a cell that a PostgreSQL trigger has recorded to the format used in SQLite.
    /// The code that processes the cell afterwards is shared, and expects that format.
    /// </summary>
    public static Literal Read(CellKind kind, Literal cell) => cell is not Literal.String { Value: var text } ? cell : (kind, text) switch
    {
        (CellKind.Date or CellKind.Time or CellKind.ZonedTime, "-infinity") => FirstDay,
        (CellKind.Date, "infinity") => LastDay,
        (CellKind.Time or CellKind.ZonedTime, "infinity") => LastTime,
        // Convert to UTC. PostgreSQL stores no offset, and prints a time in the zone of the writer's session, so the offset means nothing.
        (CellKind.Time or CellKind.ZonedTime, _) => TimeCells.InUtc(text) ?? text,
        (CellKind.Duration, _) => DurationOf(text) ?? text,
        (CellKind.Bytes, _) when Hex().IsMatch(text) => Convert.ToBase64String(Convert.FromHexString(text.AsSpan(2))),
        _ => text,
    };

    private static string TimeOf(string utc) =>
        utc == $"{FirstDay} 00:00:00" ? "-infinity" : utc == LastTime ? "infinity" : $"{utc[..Math.Min(utc.Length, TimeLength)]}+00";

    private static string IntervalOf(TimeSpan span) => FormattableString.Invariant(
        $@"{(span.Ticks < 0 ? "-" : "")}{Math.Abs(span.Ticks / TimeSpan.TicksPerHour)}:{span:mm\:ss\.ffffff}");

    // Returns null for an interval with months, because months have no fixed length.
    private static string? DurationOf(string text)
    {
        if (Interval().Match(text) is not { Success: true } interval) return null;
        decimal Part(string name) => interval.Groups[name] is { Success: true, Value: var part } ? decimal.Parse(part, CultureInfo.InvariantCulture) : 0;

        decimal clock = (((Part("hours") * 60) + Part("minutes")) * 60) + Part("seconds");
        decimal ticks = (Part("days") * TimeSpan.TicksPerDay) + ((interval.Groups["minus"].Success ? -clock : clock) * TimeSpan.TicksPerSecond);
        return Math.Abs(ticks) <= long.MaxValue ? new TimeSpan((long)ticks).ToString("c") : null;
    }

    private const string FirstDay = "0001-01-01", LastDay = "9999-12-31", LastTime = $"{LastDay} 23:59:59.9999999";
    // The number of characters in a timestamp and in a time of day, each with six fractional digits (microseconds).
    private const int TimeLength = 26, TimeOfDayLength = 15;

    [GeneratedRegex(@"^((?<days>[+-]?[0-9]{1,10}) days? ?)?"
        + @"((\+|(?<minus>-))?(?<hours>[0-9]{2,10}):(?<minutes>[0-9]{2}):(?<seconds>[0-9]{2}(\.[0-9]{1,6})?))?\z", RegexOptions.ExplicitCapture)]
    private static partial Regex Interval();

    [GeneratedRegex(@"^\\x([0-9a-f]{2})*\z", RegexOptions.ExplicitCapture)]
    private static partial Regex Hex();
}
