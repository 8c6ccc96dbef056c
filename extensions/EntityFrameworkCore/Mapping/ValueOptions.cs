using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.EntityFrameworkCore.Storage.ValueConversion;

namespace Hhs.EntityFrameworkCore;

/// <summary>The JSON options for the values of columns.</summary>
/// <remarks>
/// A device's time with an offset becomes a local time, as it would in one of the app's endpoints. A time without an offset keeps its digits.
/// A date keeps the day that was written, whatever the offset is.
/// </remarks>
internal static class ValueOptions
{
    /// <summary>Returns the options for a column. PostgreSQL's provider accepts only some kinds of time for each of its types.</summary>
    /// <param name="storeType">The column's type in the database.</param>
    /// <param name="converter">The value converter that a value still passes on its way to the database, or null.</param>
    public static JsonSerializerOptions For(string storeType, ValueConverter? converter)
    {
        if (storeType.TrimEnd('[', ']').Equals("date", StringComparison.OrdinalIgnoreCase)) return DayOnly;
        if (!storeType.StartsWith("timestamp", StringComparison.OrdinalIgnoreCase)) return AnyKind;
        bool hasZone = HasZone(storeType);
        if (ChoosesKind(converter, isUtc: hasZone)) return AnyKind;
        return hasZone ? UtcOnly : NeverUtc;
    }

    public static bool HasZone(string storeType) =>
        storeType.Contains("with time zone", StringComparison.OrdinalIgnoreCase) || storeType.StartsWith("timestamptz", StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns the time from a stored value to another. A stored time without a kind is compared by its digits.</summary>
    public static TimeSpan Between(DateTime stored, DateTime other) =>
        stored.Kind == DateTimeKind.Unspecified ? other - stored : WithoutLocalKind(other) - WithoutLocalKind(stored);

    private static DateTime WithoutLocalKind(DateTime time) => time.Kind == DateTimeKind.Local ? time.ToUniversalTime() : time;

    // Such a converter must get the kind that the app's own code would give it.
    private static bool ChoosesKind(ValueConverter? converter, bool isUtc)
    {
        if (converter is null || (Nullable.GetUnderlyingType(converter.ModelClrType) ?? converter.ModelClrType) != typeof(DateTime)) return false;
        try
        {
            var results = Enum.GetValues<DateTimeKind>().Select(kind => converter.ConvertToProvider(new DateTime(2000, 1, 2, 0, 0, 0, kind)));
            return results.All(result => result is DateTime time && (time.Kind == DateTimeKind.Utc) == isUtc);
        }
        // The app's converter can refuse a kind with any exception.
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return false;
        }
    }

    private static JsonSerializerOptions Create(params JsonConverter[] converters)
    {
        // The core stores a number as a string if a double would change its text.
        var options = new JsonSerializerOptions
        {
            NumberHandling = JsonNumberHandling.AllowReadingFromString | JsonNumberHandling.AllowNamedFloatingPointLiterals,
            Converters = { new JsonStringEnumConverter() },
        };
        foreach (var converter in converters) options.Converters.Add(converter);
        return options;
    }

    private enum TimeColumn { Any, Date, WithZone, WithoutZone }

    private sealed class TimeConverter(TimeColumn column) : JsonConverter<DateTime>
    {
        public override DateTime Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var time = reader.GetDateTime();
            return (column, time.Kind) switch
            {
                (TimeColumn.Date, DateTimeKind.Local) => reader.GetDateTimeOffset().DateTime,
                (TimeColumn.WithZone, DateTimeKind.Local) => reader.GetDateTimeOffset().UtcDateTime,
                (TimeColumn.WithZone, DateTimeKind.Unspecified) => DateTime.SpecifyKind(time, DateTimeKind.Utc),
                (TimeColumn.WithoutZone, DateTimeKind.Utc) => DateTime.SpecifyKind(time, DateTimeKind.Unspecified),
                _ => time,
            };
        }

        public override void Write(Utf8JsonWriter writer, DateTime value, JsonSerializerOptions options) => writer.WriteStringValue(WithoutLocalKind(value));
    }

    private sealed class OffsetConverter(bool isUtcOnly) : JsonConverter<DateTimeOffset>
    {
        public override DateTimeOffset Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var time = reader.GetDateTime();
            if (time.Kind == DateTimeKind.Unspecified) return new(time, TimeSpan.Zero);
            return isUtcOnly ? reader.GetDateTimeOffset().ToUniversalTime() : reader.GetDateTimeOffset();
        }

        public override void Write(Utf8JsonWriter writer, DateTimeOffset value, JsonSerializerOptions options) => writer.WriteStringValue(value);
    }

    private static readonly JsonSerializerOptions AnyKind = Create(new TimeConverter(TimeColumn.Any), new OffsetConverter(isUtcOnly: false));
    private static readonly JsonSerializerOptions DayOnly = Create(new TimeConverter(TimeColumn.Date), new OffsetConverter(isUtcOnly: false));
    private static readonly JsonSerializerOptions UtcOnly = Create(new TimeConverter(TimeColumn.WithZone), new OffsetConverter(isUtcOnly: true));
    private static readonly JsonSerializerOptions NeverUtc = Create(new TimeConverter(TimeColumn.WithoutZone), new OffsetConverter(isUtcOnly: true));
}
