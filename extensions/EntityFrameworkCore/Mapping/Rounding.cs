using System.Collections;
using System.Globalization;
using System.Text.Json;
using Microsoft.EntityFrameworkCore.Storage;

namespace Hhs.EntityFrameworkCore;

/// <summary>Tells a value that the app or the database has rounded, trimmed or padded from one that it has dropped.</summary>
/// <param name="StoreType">The column's type in the database.</param>
/// <param name="Scale">The column's number of decimal places, or null if the model does not say.</param>
internal sealed record Rounding(string StoreType, int? Scale)
{
    /// <summary>True for MySQL's <c>FLOAT</c>, whose values are read with only six digits. In SQL Server, that name means a double.</summary>
    public bool HasSixDigits { get; init; }

    public static Rounding Of(RelationalTypeMapping mapping)
    {
        bool isWhole = mapping.Precision is not null && mapping.ClrType == typeof(decimal);
        bool isSingle = (mapping.Converter?.ProviderClrType ?? mapping.ClrType) == typeof(float);
        string storeType = mapping.StoreTypeNameBase.ToUpperInvariant();
        return new(storeType, mapping.Scale ?? (isWhole ? 0 : null)) { HasSixDigits = isSingle && storeType == "FLOAT" };
    }

    /// <summary>Returns true if the stored value is only another form of the written one. Both are plain values, as they travel.</summary>
    public bool Explains(object? written, object? stored) => (written, stored) switch
    {
        (string text, string other) when StoreType is "JSON" or "JSONB" => AreSameJson(text, other),
        (string or null, string or null) => TrimmedText(written).Equals(TrimmedText(stored), StringComparison.OrdinalIgnoreCase),
        (decimal number, decimal other) => RoundsTo(number, other),
        (double number, double other) => LosesDigits((float)number, (float)other) || RoundsTo(number, other),
        (float number, float other) => LosesDigits(number, other) || (FitsDecimal(number, other) && RoundsTo(ToDecimal(number), ToDecimal(other))),
        (DateTime time, DateTime other) when StoreType == "DATE" => time.Date == other.Date,
        (DateTime time, DateTime other) => IsBelowResolution(ValueOptions.Between(other, time)),
        (DateTimeOffset time, DateTimeOffset other) => IsBelowResolution(time - other),
        (TimeOnly time, TimeOnly other) => IsBelowResolution(time - other) || IsBelowResolution(other - time),
        (TimeSpan time, TimeSpan other) => Math.Abs((decimal)time.Ticks - other.Ticks) < TimeSpan.TicksPerSecond,
        // A column of a fixed length is padded with zeros.
        (byte[] bytes, byte[] other) => StoreType == "BINARY" && bytes.AsSpan().TrimEnd((byte)0).SequenceEqual(other.AsSpan().TrimEnd((byte)0)),
        (IEnumerable list, IEnumerable other) => list.Cast<object?>().SequenceEqual(other.Cast<object?>(), EqualityComparer<object?>.Create(Explains)),
        _ => Equals(written, stored),
    };

    private bool LosesDigits(float written, float stored) =>
        HasSixDigits && written.ToString("G6", CultureInfo.InvariantCulture) == stored.ToString("G6", CultureInfo.InvariantCulture);

    private bool RoundsTo(double written, double stored) =>
        (float)written == (float)stored || (FitsDecimal(written, stored) && RoundsTo(ToDecimal(written), ToDecimal(stored)));

    // If the model has no scale, 10.40 does not count as rounded to 10, because it is more likely a dropped change.
    private bool RoundsTo(decimal written, decimal stored)
    {
        int places = Math.Clamp(Scale ?? Math.Max((int)stored.Scale, 2), 0, DecimalPlacesMax);
        return Math.Round(written, places, MidpointRounding.ToZero) == stored || Math.Round(written, places, MidpointRounding.AwayFromZero) == stored;
    }

    private bool IsBelowResolution(TimeSpan difference) => difference.Duration() < TimeSpan.FromSeconds(StoreType == "SMALLDATETIME" ? 60 : 1);

    // A cast would keep the binary error, and make 1.2299999999999999822 of 1.23. These are the digits that each type holds reliably.
    private static decimal ToDecimal(double number) => ParseDecimal(number.ToString("G15", CultureInfo.InvariantCulture));

    private static decimal ToDecimal(float number) => ParseDecimal(number.ToString("G7", CultureInfo.InvariantCulture));

    private static decimal ParseDecimal(string text) => decimal.Parse(text, NumberStyles.Float, CultureInfo.InvariantCulture);

    private static bool FitsDecimal(double first, double second) => Math.Max(Math.Abs(first), Math.Abs(second)) < 1e28;

    private static string TrimmedText(object? text) => ((string?)text ?? "").Trim();

    private static bool AreSameJson(string first, string second)
    {
        try
        {
            return JsonElement.DeepEquals(JsonElement.Parse(first), JsonElement.Parse(second));
        }
        catch (Exception error) when (error is JsonException or ArgumentException or InvalidOperationException)
        {
            return false;
        }
    }

    private const int DecimalPlacesMax = 28;
}
