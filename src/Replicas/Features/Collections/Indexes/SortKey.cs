using System.Buffers.Binary;
using System.Buffers.Text;
using System.Runtime.CompilerServices;
using System.Text;

namespace Hhs.Replicas;

/// <summary>A buffer that encodes values as bytes with the same sort order, so that an index only compares bytes.</summary>
/// <remarks>
/// An encoded value is its kind, followed by self-delimiting bytes. So no value is a prefix of another, and several values can be concatenated.
/// </remarks>
internal sealed class SortKey
{
    private byte[] _bytes = new byte[64];
    private int _length;

    /// <summary>The kinds of values, in sort order.</summary>
    public enum Kind : byte
    {
        /// <summary>The property belongs to a nested object that is null. No condition holds for such a property.</summary>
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

    public void Add(Kind kind) => Reserve(1)[0] = (byte)kind;

    public void Add(ReadOnlySpan<byte> bytes) => bytes.CopyTo(Reserve(bytes.Length));

    /// <summary>
    /// Appends a value from its JSON text. No .NET type is involved: the JSON alone decides whether it sorts as a string, number, Boolean or null.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void AddJson(ReadOnlySpan<byte> json)
    {
        switch (json[0])
        {
            case (byte)'"':
                var inner = json[1..^1];
                AddText(Kind.Text, inner.Contains((byte)'\\') ? Encoding.UTF8.GetBytes(JsonMembers.TextOf(json)) : inner);
                break;
            case (byte)'t' or (byte)'f': AddBoolean(json[0] == 't'); break;
            case (byte)'{' when JsonMembers.IsNull(json): Add(Kind.Null); break;
            case (byte)'{' or (byte)'[': AddText(Kind.Other, json); break;
            default: AddDouble(NumberOf(json)); break;
        }
    }

    public void AddBoolean(bool value)
    {
        Add(Kind.Truth);
        Reserve(1)[0] = value ? (byte)1 : (byte)0;
    }

    public void AddDouble(double number)
    {
        Add(double.IsNaN(number) ? Kind.NotANumber : Kind.Number);
        if (double.IsNaN(number)) return;
        long bits = number == 0 ? 0 : BitConverter.DoubleToInt64Bits(number);   // Negative zero is encoded as zero.
        BinaryPrimitives.WriteInt64BigEndian(Reserve(sizeof(long)), bits < 0 ? ~bits : bits | long.MinValue);
    }

    /// <summary>Appends UTF-8 text, encoded so that its bytes sort like an ordinal comparison of .NET (UTF-16) strings.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void AddText(Kind kind, ReadOnlySpan<byte> utf8)
    {
        var buffer = Reserve(utf8.Length + 2);
        buffer[0] = (byte)kind;
        // Add 1 to each byte, so that 0 is free to mark the end of the text. Add 8 to the lead bytes EE and EF (U+E000 to U+FFFF) instead.
        // They then sort after the lead bytes F0 to F4 (surrogate pairs), as those characters do in UTF-16.
        for (int i = 0; i < utf8.Length; i++)
        {
            int unit = utf8[i];
            buffer[i + 1] = (byte)(unit is 0xEE or 0xEF ? unit + 8 : unit + 1);
        }
        buffer[^1] = 0;
    }

    /// <summary>Decodes one value that <see cref="AddText"/> has encoded.</summary>
    public static string TextOf(ReadOnlySpan<byte> encoded)
    {
        byte[] utf8 = encoded[1..^1].ToArray();
        for (int i = 0; i < utf8.Length; i++) utf8[i] = (byte)(utf8[i] >= 0xEE + 8 ? utf8[i] - 8 : utf8[i] - 1);
        return Encoding.UTF8.GetString(utf8);
    }

    /// <summary>Inverts the bytes from an offset onwards, which reverses the sort order of those values.</summary>
    public void Invert(int from)
    {
        for (int i = from; i < _length; i++) _bytes[i] = (byte)~_bytes[i];
    }

    /// <summary>Appends space for some bytes, and returns it for the caller to fill.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public Span<byte> Reserve(int count)
    {
        if (_length + count > _bytes.Length) Array.Resize(ref _bytes, 2 * (_length + count));
        _length += count;
        return new(_bytes, _length - count, count);
    }

    // Parses a JSON number. Small integers are parsed by hand, because they are common and the general parser is slow in the browser's interpreter.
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
