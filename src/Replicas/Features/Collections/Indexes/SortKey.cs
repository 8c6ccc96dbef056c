using System.Buffers.Binary;
using System.Buffers.Text;
using System.Runtime.CompilerServices;
using System.Text;

namespace Hhs.Actors.Collections;

/// <summary>Buffer for values as bytes whose order is that of the values, so that an index compares nothing but bytes.</summary>
/// <remarks>A value is its kind, and then bytes that say where they end. So no value begins with another, and several can follow each other.</remarks>
internal sealed class SortKey
{
    private byte[] _bytes = new byte[64];
    private int _length;

    /// <summary>Kinds of values, in their order.</summary>
    public enum Kind : byte
    {
        /// <summary>A property of a nested record that is null: no condition holds for it.</summary>
        Unreachable,
        Null,
        Truth,
        NotANumber,
        Number,
        Text,
        Other,
    }

    public ReadOnlySpan<byte> Bytes => new(_bytes, 0, _length);

    public int Length => _length;

    public void Clear() => _length = 0;

    public void Add(Kind kind) => Room(1)[0] = (byte)kind;

    public void Add(ReadOnlySpan<byte> bytes) => bytes.CopyTo(Room(bytes.Length));

    /// <summary>Adds a value by its JSON text, as a web page sees it.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void AddJson(ReadOnlySpan<byte> json)
    {
        switch (json[0])
        {
            case (byte)'"':
                var inner = json[1..^1];
                AddText(Kind.Text, inner.Contains((byte)'\\') ? Encoding.UTF8.GetBytes(JsonMembers.TextOf(json)) : inner);
                break;
            case (byte)'t' or (byte)'f': AddTruth(json[0] == 't'); break;
            case (byte)'{' when JsonMembers.IsNull(json): Add(Kind.Null); break;
            case (byte)'{' or (byte)'[': AddText(Kind.Other, json); break;
            default: AddDouble(NumberOf(json)); break;
        }
    }

    public void AddTruth(bool truth)
    {
        Add(Kind.Truth);
        Room(1)[0] = truth ? (byte)1 : (byte)0;
    }

    public void AddDouble(double number)
    {
        Add(double.IsNaN(number) ? Kind.NotANumber : Kind.Number);
        if (double.IsNaN(number)) return;
        long bits = number == 0 ? 0 : BitConverter.DoubleToInt64Bits(number);   // -0 is 0
        BinaryPrimitives.WriteInt64BigEndian(Room(sizeof(long)), bits < 0 ? ~bits : bits | long.MinValue);
    }

    /// <summary>Adds UTF-8, in the order of its UTF-16 units.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void AddText(Kind kind, ReadOnlySpan<byte> utf8)
    {
        var room = Room(utf8.Length + 2);
        room[0] = (byte)kind;
        // Each byte is one more, since 0 is the end. In UTF-16, U+E000 to U+FFFF come after the surrogate pairs, whose first bytes are F0 to F4.
        for (int i = 0; i < utf8.Length; i++)
        {
            int unit = utf8[i];
            room[i + 1] = (byte)(unit is 0xEE or 0xEF ? unit + 8 : unit + 1);
        }
        room[^1] = 0;
    }

    /// <summary>Reverses the order of the values from an offset on.</summary>
    public void Invert(int from)
    {
        for (int i = from; i < _length; i++) _bytes[i] = (byte)~_bytes[i];
    }

    /// <summary>Adds bytes that the caller fills.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public Span<byte> Room(int count)
    {
        if (_length + count > _bytes.Length) Array.Resize(ref _bytes, 2 * (_length + count));
        _length += count;
        return new(_bytes, _length - count, count);
    }

    // Most numbers are small and whole, and the general parser is slow where code is interpreted.
    private static double NumberOf(ReadOnlySpan<byte> json)
    {
        long whole = 0;
        foreach (byte digit in json)
        {
            if (digit is < (byte)'0' or > (byte)'9' || json.Length > ExactDigitsMax) return Utf8Parser.TryParse(json, out double any, out _) ? any : double.NaN;
            whole = (whole * 10) + (digit - '0');
        }
        return whole;
    }

    private const int ExactDigitsMax = 15;
}
