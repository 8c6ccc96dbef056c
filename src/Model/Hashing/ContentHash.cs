using System.Buffers.Binary;
using System.Buffers.Text;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Serialization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;

namespace Hhs.Model.Hashing;

/// <summary>A SHA-256 hash that identifies content, such as an entry, a payload, a set element, an object or a key.</summary>
/// <remarks>
/// The 32 bytes are written as exactly 44 characters of padded standard Base64. Only one text is accepted for each hash, so equal
/// hashes have equal texts. Hashes sort by the ordinal order of that text, which differs from the order of their bytes.
/// Messages, canonical JSON and query results all use this order. Source: docs/protocol/hashes.md.
/// </remarks>
[JsonConverter(typeof(ContentHashConverter)), Serializable]
public readonly struct ContentHash : IEquatable<ContentHash>, IComparable<ContentHash>, ISerializable
{
    /// <summary>Length of a digest in bytes.</summary>
    public const int SizeBytes = 32;

    /// <summary>Length of the Base64 text in characters.</summary>
    public const int TextLength = 44;

    // The hash is held as four big-endian words, because comparing and hashing are frequent and the text is rarely needed.
    private readonly ulong _a, _b, _c, _d;

    private ContentHash(ulong a, ulong b, ulong c, ulong d) => (_a, _b, _c, _d) = (a, b, c, d);

    private ContentHash(SerializationInfo info, StreamingContext context) => this = Parse(info.GetString(nameof(ContentHash)));

    /// <summary>Wraps an existing 32-byte digest without hashing it again.</summary>
    /// <exception cref="ArgumentException">The digest is not 32 bytes long.</exception>
    public static ContentHash FromDigest(ReadOnlySpan<byte> digest)
    {
        if (digest.Length != SizeBytes) throw new ArgumentException("a digest has 32 bytes", nameof(digest));
        return new(
            BinaryPrimitives.ReadUInt64BigEndian(digest), BinaryPrimitives.ReadUInt64BigEndian(digest[8..]),
            BinaryPrimitives.ReadUInt64BigEndian(digest[16..]), BinaryPrimitives.ReadUInt64BigEndian(digest[24..]));
    }

    /// <summary>Returns the result of <see cref="FromDigest"/> for each of some consecutive digests.</summary>
    internal static ContentHash[] FromDigests(ReadOnlySpan<byte> digests)
    {
        var hashes = MemoryMarshal.Cast<byte, ContentHash>(digests).ToArray();
        var words = MemoryMarshal.Cast<ContentHash, ulong>(hashes.AsSpan());
        if (BitConverter.IsLittleEndian) BinaryPrimitives.ReverseEndianness(words, words);
        return hashes;
    }

    /// <summary>Computes the SHA-256 hash of the bytes.</summary>
    public static ContentHash Of(ReadOnlySpan<byte> bytes)
    {
        Span<byte> digest = stackalloc byte[SizeBytes];
        if (HostCrypto.Installed is { } host) host.Hash(bytes, digest);
        else SHA256.HashData(bytes, digest);
        return FromDigest(digest);
    }

    /// <summary>Parses untrusted text. Returns false unless the text is the canonical Base64 of 32 bytes. Never throws.</summary>
    public static bool TryParse(ReadOnlySpan<char> text, out ContentHash hash)
    {
        hash = default;
        if (text.Length != TextLength) return false;
        Span<byte> ascii = stackalloc byte[TextLength];
        return Encoding.ASCII.TryGetBytes(text, ascii, out _) && TryParse(ascii, out hash);
    }

    /// <summary>Parses untrusted ASCII text. Returns false unless the text is the canonical Base64 of 32 bytes. Never throws.</summary>
    public static bool TryParse(ReadOnlySpan<byte> ascii, out ContentHash hash)
    {
        hash = default;
        if (ascii.Length != TextLength || ascii[43] != (byte)'=') return false;
        Span<byte> digest = stackalloc byte[SizeBytes + 1];
        for (int i = 0, o = 0; i < 44; i += 4, o += 3)
        {
            int w = DecodeDigit(ascii[i]), x = DecodeDigit(ascii[i + 1]), y = DecodeDigit(ascii[i + 2]);
            // The last group of Base64 digits encodes only two bytes, which leaves two unused bits.
            // They must be zero, or four different texts would decode to the same hash.
            int z = i == 40 ? 0 : DecodeDigit(ascii[i + 3]);
            if ((w | x | y | z) < 0 || (i == 40 && (y & 3) != 0)) return false;
            int bits = (w << 18) | (x << 12) | (y << 6) | z;
            digest[o] = (byte)(bits >> 16);
            digest[o + 1] = (byte)(bits >> 8);
            digest[o + 2] = (byte)bits;
        }
        hash = FromDigest(digest[..SizeBytes]);
        return true;
    }

    /// <summary>Parses trusted text, such as a constant or a value from the local store.</summary>
    /// <exception cref="FormatException">The text is not the canonical Base64 of 32 bytes.</exception>
    public static ContentHash Parse(ReadOnlySpan<char> text) =>
        TryParse(text, out var hash) ? hash : throw new FormatException("not a content hash: 44 characters of padded Base64 expected");

    /// <summary>Same as <see cref="Parse"/>. Newtonsoft.Json, the default serializer of Akka.NET, reads a dictionary's keys with it.</summary>
    public static explicit operator ContentHash(string text) => Parse(text);

    /// <summary>Writes the 32 bytes of the digest.</summary>
    public void CopyTo(Span<byte> digest)
    {
        BinaryPrimitives.WriteUInt64BigEndian(digest, _a);
        BinaryPrimitives.WriteUInt64BigEndian(digest[8..], _b);
        BinaryPrimitives.WriteUInt64BigEndian(digest[16..], _c);
        BinaryPrimitives.WriteUInt64BigEndian(digest[24..], _d);
    }

    /// <summary>Returns the 32 bytes of the digest in a new array.</summary>
    public byte[] ToBytes()
    {
        var digest = new byte[SizeBytes];
        CopyTo(digest);
        return digest;
    }

    /// <summary>Writes the hash as 44 ASCII characters of Base64.</summary>
    public void FormatTo(Span<byte> ascii)
    {
        Span<byte> digest = stackalloc byte[SizeBytes];
        CopyTo(digest);
        Base64.EncodeToUtf8(digest, ascii[..TextLength], out _, out _);
    }

    /// <inheritdoc/>
    public override string ToString() => string.Create(TextLength, this, static (chars, hash) =>
    {
        Span<byte> ascii = stackalloc byte[TextLength];
        hash.FormatTo(ascii);
        Encoding.ASCII.GetChars(ascii, chars);
    });

    /// <summary>The first eight characters of the Base64 text, for log messages.</summary>
    public string Short => ToString()[..8];

    /// <inheritdoc/>
    public bool Equals(ContentHash other) => _a == other._a && _b == other._b && _c == other._c && _d == other._d;

    /// <inheritdoc/>
    public override bool Equals(object? obj) => obj is ContentHash other && Equals(other);

    // Real digests are uniform, but a hostile peer can send made-up hashes that collide in a hash table. So all 32 bytes go through
    // a universal hash with secret keys (Thorup's pair-multiply-shift). System.HashCode would first fold each word to 32 bits,
    // which makes collisions easy to construct. The string hash is several times slower, above all in a browser.
    /// <inheritdoc/>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public override int GetHashCode()
    {
        ulong[] keys = HashKeys;
        ulong sum = keys[8]
            + ((keys[0] + (_a >> 32)) * (keys[1] + (uint)_a)) + ((keys[2] + (_b >> 32)) * (keys[3] + (uint)_b))
            + ((keys[4] + (_c >> 32)) * (keys[5] + (uint)_c)) + ((keys[6] + (_d >> 32)) * (keys[7] + (uint)_d));
        // Mix once more, because evenly spaced sums would form clusters in a table with linear probing.
        return (int)(((sum ^ (sum >> 32)) * 0x9E3779B97F4A7C15) >> 32);
    }

    /// <summary>Compares by the ordinal order of the Base64 texts.</summary>
    public int CompareTo(ContentHash other)
    {
        // Compare ten Base64 digits (60 bits) at a time, shifted so that each group starts at a digit boundary.
        if (_a >> 4 != other._a >> 4) return CompareDigits(_a, other._a);
        var (ours, theirs) = ((_a << 60) | (_b >> 4), (other._a << 60) | (other._b >> 4));
        if (ours >> 4 != theirs >> 4) return CompareDigits(ours, theirs);
        (ours, theirs) = ((_b << 56) | (_c >> 8), (other._b << 56) | (other._c >> 8));
        if (ours >> 4 != theirs >> 4) return CompareDigits(ours, theirs);
        (ours, theirs) = ((_c << 52) | (_d >> 12), (other._c << 52) | (other._d >> 12));
        if (ours >> 4 != theirs >> 4) return CompareDigits(ours, theirs);
        return _d == other._d ? 0 : CompareDigits(_d << 48, other._d << 48);
    }

    void ISerializable.GetObjectData(SerializationInfo info, StreamingContext context) => info.AddValue(nameof(ContentHash), ToString());

    // The first differing bit locates the first differing Base64 digit. The two digits are then compared by their ASCII codes.
    private static int CompareDigits(ulong ours, ulong theirs)
    {
        int before = BitOperations.LeadingZeroCount(ours ^ theirs) / 6 * 6;
        return Alphabet[(int)(ours << before >> 58)] - Alphabet[(int)(theirs << before >> 58)];
    }

    /// <summary>Returns true if the hashes are equal.</summary>
    public static bool operator ==(ContentHash left, ContentHash right) => left.Equals(right);

    /// <summary>Returns true if the hashes differ.</summary>
    public static bool operator !=(ContentHash left, ContentHash right) => !left.Equals(right);

    /// <summary>Compares the hashes by the ordinal order of their Base64 texts.</summary>
    public static bool operator <(ContentHash left, ContentHash right) => left.CompareTo(right) < 0;

    /// <summary>Compares the hashes by the ordinal order of their Base64 texts.</summary>
    public static bool operator >(ContentHash left, ContentHash right) => left.CompareTo(right) > 0;

    /// <summary>Compares the hashes by the ordinal order of their Base64 texts.</summary>
    public static bool operator <=(ContentHash left, ContentHash right) => left.CompareTo(right) <= 0;

    /// <summary>Compares the hashes by the ordinal order of their Base64 texts.</summary>
    public static bool operator >=(ContentHash left, ContentHash right) => left.CompareTo(right) >= 0;

    private static int DecodeDigit(byte ascii) => ascii < 128 ? Digits[ascii] : -1;

    private static ReadOnlySpan<byte> Alphabet => "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"u8;

    private static readonly sbyte[] Digits = MakeDigits();

    // .NET seeds the hashes of strings randomly in each process.
    private static readonly ulong[] HashKeys = [KeyOf('0'), KeyOf('1'), KeyOf('2'), KeyOf('3'), KeyOf('4'), KeyOf('5'), KeyOf('6'), KeyOf('7'), KeyOf('8')];

    private static ulong KeyOf(char name) => ((ulong)string.GetHashCode(['h', name]) << 32) | (uint)string.GetHashCode(['l', name]);

    private static sbyte[] MakeDigits()
    {
        var digits = new sbyte[128];
        for (int i = 0; i < digits.Length; i++) digits[i] = (sbyte)Alphabet.IndexOf((byte)i);
        return digits;
    }
}
