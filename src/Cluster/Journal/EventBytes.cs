using System.Buffers;
using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Hhs.Cluster;

/// <summary>Writer of an event's fields. Integers are big-endian, and byte arrays and strings have a four-byte length prefix.</summary>
internal sealed class EventWriter
{
    private readonly ArrayBufferWriter<byte> _bytes = new();

    internal EventWriter Put(long number)
    {
        BinaryPrimitives.WriteInt64BigEndian(_bytes.GetSpan(8), number);
        _bytes.Advance(8);
        return this;
    }

    internal EventWriter Put(ReadOnlySpan<byte> bytes)
    {
        BinaryPrimitives.WriteInt32BigEndian(_bytes.GetSpan(4), bytes.Length);
        _bytes.Advance(4);
        _bytes.Write(bytes);
        return this;
    }

    internal EventWriter Put(string text) => Put(Encoding.UTF8.GetBytes(text));

    /// <summary>Appends a checksum. It covers all bytes written so far, and the event's stream, sequence number and manifest.</summary>
    internal EventWriter PutChecksum(in EventAddress place) => Put(place.Checksum(_bytes.WrittenSpan));

    internal bool IsEmpty => _bytes.WrittenCount == 0;

    internal byte[] ToArray() => _bytes.WrittenSpan.ToArray();
}

/// <summary>Reader for the format of <see cref="EventWriter"/>. Reading past the end returns empty values and sets <see cref="Failed"/>.</summary>
internal ref struct EventReader(ReadOnlySpan<byte> bytes)
{
    private readonly ReadOnlySpan<byte> _bytes = bytes;
    private int _position;

    internal bool Failed { get; private set; }

    internal readonly bool IsAtEnd => _position == _bytes.Length;

    /// <summary>The number of bytes read so far.</summary>
    internal readonly int Position => _position;

    internal void Skip(int count) => Take(count);

    internal long Number() => Take(8) is { Length: 8 } number ? BinaryPrimitives.ReadInt64BigEndian(number) : 0;

    internal ReadOnlySpan<byte> Bytes() => Take(4) is { Length: 4 } length ? Take(BinaryPrimitives.ReadInt32BigEndian(length)) : default;

    internal string Text() => Encoding.UTF8.GetString(Bytes());

    /// <summary>
    /// Reads a checksum, and returns whether it is correct. It covers all preceding bytes, and the event's stream, sequence number and manifest.
    /// </summary>
    internal bool ReadChecksumMatches(in EventAddress place)
    {
        long expected = place.Checksum(_bytes[.._position]);
        return Number() == expected && !Failed;
    }

    private ReadOnlySpan<byte> Take(int count)
    {
        if (Failed || count < 0 || count > _bytes.Length - _position)
        {
            Failed = true;
            return default;
        }
        var part = _bytes.Slice(_position, count);
        _position += count;
        return part;
    }
}

/// <summary>
/// Identifies an event by its stream, sequence number and manifest.
/// Checksums cover these values, so an event that is stored at the wrong position is detected.
/// </summary>
internal readonly record struct EventAddress(string Stream, long Sequence, string Manifest)
{
    internal long Checksum(ReadOnlySpan<byte> bytes)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(Encoding.UTF8.GetBytes(FormattableString.Invariant($"{Stream}\n{Sequence}\n{Manifest}\n")));
        hash.AppendData(bytes);
        Span<byte> digest = stackalloc byte[32];
        hash.GetHashAndReset(digest);
        return BinaryPrimitives.ReadInt64BigEndian(digest);
    }
}
