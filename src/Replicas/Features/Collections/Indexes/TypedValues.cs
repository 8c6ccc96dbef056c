using System.Buffers.Binary;
using System.Buffers.Text;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;

namespace Hhs.Replicas;

/// <summary>The kinds of .NET types that an index can sort by. <see cref="Listed"/> means Booleans and enums, whose values can be enumerated.</summary>
internal enum ValueKind { Text, Listed, Exact, Double, Single, DateTime, DateTimeOffset, DateOnly, TimeSpan, Guid }

/// <summary>Encodes .NET values into a <see cref="SortKey"/>, so that the bytes sort as the values do.</summary>
internal static class TypedValues
{
    /// <summary>Returns the kind of a non-nullable type, or null if indexes do not support the type.</summary>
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

    /// <summary>
    /// Encodes the operand of a comparison as a sort key.
    /// Returns null for NaN and for a string with a lone surrogate, because an index cannot compare those as C# does.
    /// </summary>
    public static byte[]? OperandOf(object? value, SortKey scratch)
    {
        if (value is double.NaN or float.NaN || (value is string text && Surrogates.FirstLone(text) >= 0)) return null;
        scratch.Clear();
        Add(value, scratch);
        return scratch.Bytes.ToArray();
    }

    /// <summary>Appends a value to a sort key. Its type must have a <see cref="ValueKind"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Add(object? value, SortKey key)
    {
        switch (value)
        {
            case null: key.Add(SortKey.Kind.Null); break;
            case string text: key.AddText(SortKey.Kind.Text, Encoding.UTF8.GetBytes(text)); break;
            case bool flag: key.AddBoolean(flag); break;
            case double number: key.AddDouble(number); break;
            case float number: key.AddDouble(number); break;
            case DateTime time: AddTicks(time.Ticks, key); break;
            case DateTimeOffset time: AddTicks(time.UtcTicks, key); break;
            case DateOnly day: AddTicks(day.DayNumber * TimeSpan.TicksPerDay, key); break;
            case TimeOnly time: AddTicks(time.Ticks, key); break;
            case TimeSpan span: AddTicks(span.Ticks, key); break;
            case Guid id:
                key.Add(SortKey.Kind.Number);
                id.TryWriteBytes(key.Reserve(GuidBytes), bigEndian: true, out _);
                break;
            default: AddExact(Convert.ToDecimal(value, CultureInfo.InvariantCulture), key); break;
        }
    }

    /// <summary>
    /// Parses a JSON value as System.Text.Json would for a property of the given kind.
    /// Returns null if this method cannot be sure what System.Text.Json would read.
    /// </summary>
    /// <param name="kind">The kind of the property.</param>
    /// <param name="json">The JSON text.</param>
    /// <param name="isSameZone">True if the app has this machine's time zone, on which the meaning of some times depends.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static object? Read(ValueKind kind, ReadOnlySpan<byte> json, bool isSameZone)
    {
        var unquoted = json[0] == '"' ? json[1..^1] : json;   // Numbers may be stored as strings.
        return kind switch
        {
            ValueKind.Exact => Utf8Parser.TryParse(unquoted, out decimal number, out int used) && used == unquoted.Length ? number : null,
            ValueKind.Double => Utf8Parser.TryParse(unquoted, out double number, out int used) && used == unquoted.Length ? number : null,
            ValueKind.Single => Utf8Parser.TryParse(unquoted, out float number, out int used) && used == unquoted.Length ? number : null,
            ValueKind.TimeSpan => Utf8Parser.TryParse(unquoted, out TimeSpan span, out int used, 'c') && used == unquoted.Length ? span : null,
            ValueKind.Guid => Utf8Parser.TryParse(unquoted, out Guid id, out int used) && used == unquoted.Length ? id : null,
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
        return (hasZone || isSameZone) && reader.TryGetDateTimeOffset(out var timestamp) ? timestamp : null;
    }

    private static void AddTicks(long ticks, SortKey key)
    {
        key.Add(SortKey.Kind.Number);
        BinaryPrimitives.WriteInt64BigEndian(key.Reserve(sizeof(long)), ticks ^ long.MinValue);
    }

    // Encodes the sign, the integer part, and the fraction in units of 10^-28, so that 1.10 and 1.1 have the same bytes.
    private static void AddExact(decimal number, SortKey key)
    {
        key.Add(SortKey.Kind.Number);
        key.Reserve(1)[0] = number < 0 ? (byte)0 : (byte)1;
        int start = key.Length;
        decimal size = Math.Abs(number), whole = decimal.Truncate(size);
        AddWhole((UInt128)whole, key);
        AddWhole((UInt128)((size - whole) * 1e28m), key);
        if (number < 0) key.Invert(start);
    }

    // Appends an unsigned integer as its byte count, followed by its big-endian bytes. The count comes first so that a number with more bytes sorts higher.
    private static void AddWhole(UInt128 number, SortKey key)
    {
        Span<byte> all = stackalloc byte[16];
        BinaryPrimitives.WriteUInt128BigEndian(all, number);
        var bytes = all.TrimStart((byte)0);
        key.Reserve(1)[0] = (byte)bytes.Length;
        key.Add(bytes);
    }

    private const int GuidBytes = 16;
    private const int DayBytes = 11;   // The length of the opening quote and a date such as 2026-12-24.
}
