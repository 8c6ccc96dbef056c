using System.Buffers.Binary;
using System.Buffers.Text;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using Hhs.Model.Json;

namespace Hhs.Actors.Collections;

/// <summary>The .NET types by which an index can sort. <see cref="Listed"/> is for those whose values can be listed: truths and enums.</summary>
internal enum ValueKind { Text, Listed, Exact, Double, Single, DateTime, DateTimeOffset, DateOnly, TimeSpan, Guid }

/// <summary>Values of .NET types in a <see cref="SortKey"/>, in the order of their own comparison.</summary>
internal static class TypedValues
{
    /// <summary>The kind of a type that is not nullable; null if indexes do not know it.</summary>
    public static ValueKind? KindOf(Type type) => Type.GetTypeCode(type) switch
    {
        _ when type.IsEnum || type == typeof(bool) => ValueKind.Listed,
        TypeCode.String => ValueKind.Text,
        (>= TypeCode.SByte and <= TypeCode.UInt64) or TypeCode.Decimal => ValueKind.Exact,
        TypeCode.Double => ValueKind.Double,
        TypeCode.Single => ValueKind.Single,
        TypeCode.DateTime => ValueKind.DateTime,
        _ when type == typeof(DateTimeOffset) => ValueKind.DateTimeOffset,
        _ when type == typeof(DateOnly) => ValueKind.DateOnly,
        _ when type == typeof(TimeSpan) || type == typeof(TimeOnly) => ValueKind.TimeSpan,
        _ when type == typeof(Guid) => ValueKind.Guid,
        _ => null,
    };

    /// <summary>The bytes of a value to compare with; null for one that needs C#'s own comparison.</summary>
    public static byte[]? OperandOf(object? value, SortKey scratch)
    {
        if (value is double.NaN or float.NaN || (value is string text && Surrogates.FirstLone(text) >= 0)) return null;
        scratch.Clear();
        Add(value, scratch);
        return scratch.Bytes.ToArray();
    }

    /// <summary>Adds a value of a type that has a kind.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Add(object? value, SortKey key)
    {
        switch (value)
        {
            case null: key.Add(SortKey.Kind.Null); break;
            case string text: key.AddText(SortKey.Kind.Text, Encoding.UTF8.GetBytes(text)); break;
            case bool truth: key.AddTruth(truth); break;
            case double number: key.AddDouble(number); break;
            case float number: key.AddDouble(number); break;
            case DateTime time: AddTicks(time.Ticks, key); break;
            case DateTimeOffset time: AddTicks(time.UtcTicks, key); break;
            case DateOnly day: AddTicks(day.DayNumber * TimeSpan.TicksPerDay, key); break;
            case TimeOnly time: AddTicks(time.Ticks, key); break;
            case TimeSpan span: AddTicks(span.Ticks, key); break;
            case Guid id:
                key.Add(SortKey.Kind.Number);
                id.TryWriteBytes(key.Room(GuidBytes), bigEndian: true, out _);
                break;
            default: AddExact(Convert.ToDecimal(value, CultureInfo.InvariantCulture), key); break;
        }
    }

    /// <summary>The value that System.Text.Json reads from some JSON, if it reads one; null where that is not certain.</summary>
    /// <param name="kind">The kind of the property.</param>
    /// <param name="json">The JSON.</param>
    /// <param name="isSameZone">Whether the app has this machine's time zone, on which the meaning of some times depends.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static object? Read(ValueKind kind, ReadOnlySpan<byte> json, bool isSameZone)
    {
        var bare = json[0] == '"' ? json[1..^1] : json;   // numbers may be stored as texts
        return kind switch
        {
            ValueKind.Exact => Utf8Parser.TryParse(bare, out decimal number, out int used) && used == bare.Length ? number : null,
            ValueKind.Double => Utf8Parser.TryParse(bare, out double number, out int used) && used == bare.Length ? number : null,
            ValueKind.Single => Utf8Parser.TryParse(bare, out float number, out int used) && used == bare.Length ? number : null,
            ValueKind.TimeSpan => Utf8Parser.TryParse(bare, out TimeSpan span, out int used, 'c') && used == bare.Length ? span : null,
            ValueKind.Guid => Utf8Parser.TryParse(bare, out Guid id, out int used) && used == bare.Length ? id : null,
            _ => json[0] == '"' ? ReadTime(kind, json, isSameZone) : null,
        };
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static object? ReadTime(ValueKind kind, ReadOnlySpan<byte> json, bool isSameZone)
    {
        var reader = new Utf8JsonReader(json);
        reader.Read();
        if (kind != ValueKind.DateTimeOffset) return reader.TryGetDateTime(out var time) && (isSameZone || time.Kind != DateTimeKind.Local) ? time : null;
        bool hasZone = json.Length > DayBytes && json[DayBytes..].ContainsAny("Z+-"u8);
        return (hasZone || isSameZone) && reader.TryGetDateTimeOffset(out var moment) ? moment : null;
    }

    private static void AddTicks(long ticks, SortKey key)
    {
        key.Add(SortKey.Kind.Number);
        BinaryPrimitives.WriteInt64BigEndian(key.Room(sizeof(long)), ticks ^ long.MinValue);
    }

    // The sign, the whole part, and the fraction in units of 10^-28: so 1.10 and 1.1 have the same bytes.
    private static void AddExact(decimal number, SortKey key)
    {
        key.Add(SortKey.Kind.Number);
        key.Room(1)[0] = number < 0 ? (byte)0 : (byte)1;
        int start = key.Length;
        decimal size = Math.Abs(number), whole = decimal.Truncate(size);
        AddWhole((UInt128)whole, key);
        AddWhole((UInt128)((size - whole) * 1e28m), key);
        if (number < 0) key.Invert(start);
    }

    // The number of bytes comes first, so a longer number is greater.
    private static void AddWhole(UInt128 number, SortKey key)
    {
        Span<byte> all = stackalloc byte[16];
        BinaryPrimitives.WriteUInt128BigEndian(all, number);
        var bytes = all.TrimStart((byte)0);
        key.Room(1)[0] = (byte)bytes.Length;
        key.Add(bytes);
    }

    private const int GuidBytes = 16;
    private const int DayBytes = 11;   // "2026-12-24, with its quote
}
