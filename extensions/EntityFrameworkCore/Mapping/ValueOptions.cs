using System.Text.Json;
using System.Text.Json.Serialization;

namespace Hhs.EntityFrameworkCore;

/// <summary>The JSON options for the values of columns.</summary>
/// <remarks>A device's time with an offset becomes UTC, so that the server's time zone never matters. A time without an offset keeps its digits.</remarks>
internal static class ValueOptions
{
    /// <summary>Returns the options for a column type. PostgreSQL's provider accepts only one kind of time for each of its types.</summary>
    public static JsonSerializerOptions For(string storeType)
    {
        if (!storeType.StartsWith("timestamp", StringComparison.OrdinalIgnoreCase)) return AnyKind;
        bool hasZone = storeType.Contains("with time zone", StringComparison.OrdinalIgnoreCase)
            || storeType.StartsWith("timestamptz", StringComparison.OrdinalIgnoreCase);
        return hasZone ? UtcOnly : UnspecifiedOnly;
    }

    public static DateTime WithoutLocalKind(DateTime time) => time.Kind == DateTimeKind.Local ? time.ToUniversalTime() : time;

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

    private sealed class TimeConverter(DateTimeKind? kind) : JsonConverter<DateTime>
    {
        public override DateTime Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var time = reader.GetDateTime();
            if (time.Kind == DateTimeKind.Local) time = reader.GetDateTimeOffset().UtcDateTime;
            return DateTime.SpecifyKind(time, kind ?? time.Kind);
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

    private static readonly JsonSerializerOptions AnyKind = Create(new TimeConverter(null), new OffsetConverter(isUtcOnly: false));
    private static readonly JsonSerializerOptions UtcOnly = Create(new TimeConverter(DateTimeKind.Utc), new OffsetConverter(isUtcOnly: true));
    private static readonly JsonSerializerOptions UnspecifiedOnly = Create(new TimeConverter(DateTimeKind.Unspecified), new OffsetConverter(isUtcOnly: true));
}
