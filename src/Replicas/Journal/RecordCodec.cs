using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Hhs.Replicas;

/// <summary>
/// Encodes the records of the store's tables: keys, predecessor lists and checksums.
/// A record's key, called its place, combines the object's number with the entry's arrival number within that object.
/// </summary>
internal static class RecordCodec
{
    /// <summary>The maximum number of entries of one object. All arrival numbers are below it.</summary>
    internal const long NumbersMax = 1L << 32;

    internal static long Place(long objectNumber, long number) => (objectNumber << 32) | number;

    internal static long Number(long place) => place & (NumbersMax - 1);

    /// <summary>
    /// Returns the first 8 bytes of a hash, which are the key of the lookup index.
    /// An attacker can make them collide, so a lookup must compare the whole hash.
    /// </summary>
    internal static long Prefix(ContentHash hash)
    {
        Span<byte> digest = stackalloc byte[ContentHash.SizeBytes];
        hash.CopyTo(digest);
        return BinaryPrimitives.ReadInt64BigEndian(digest);
    }

    /// <summary>
    /// Encodes each predecessor as the difference between its arrival number and the entry's <paramref name="number"/>.
    /// That usually takes one or two bytes, instead of 32 for a hash. Returns the number of bytes written.
    /// </summary>
    internal static int WritePrev(long number, ReadOnlySpan<long> prev, Span<byte> to)
    {
        int at = 0;
        foreach (long p in prev) at += Varint.Write(number - p, to[at..]);
        return at;
    }

    /// <summary>Reads the output of <see cref="WritePrev"/>. Returns false if the bytes are malformed.</summary>
    internal static bool TryReadPrev(long number, ReadOnlySpan<byte> from, List<long> prev)
    {
        prev.Clear();
        for (int at = 0; at < from.Length;)
        {
            if (!Varint.TryRead(from, ref at, out long distance) || distance < 1 || distance > number) return false;
            prev.Add(number - distance);
        }
        return true;
    }

    /// <summary>Returns the checksum of an index record. It also covers the object's id and the record's key.</summary>
    internal static long Checksum(
        ContentHash objectId,
        long place,
        ReadOnlySpan<byte> hash,
        ReadOnlySpan<byte> payloadHash,
        ReadOnlySpan<byte> prev,
        ReadOnlySpan<byte> tags)
    {
        var text = new ChecksumBuffer(8 + ContentHash.SizeBytes + hash.Length + payloadHash.Length + 8 + prev.Length + tags.Length);
        text.Add(place);
        text.Add(objectId);
        text.Add(hash);
        text.Add(payloadHash);
        text.Add((long)prev.Length << 32 | (uint)tags.Length);
        text.Add(prev);
        text.Add(tags);
        return text.Checksum();
    }

    /// <summary>Returns the checksum of a payload. It also covers the record's key and the entry's hash.</summary>
    internal static long PayloadChecksum(long place, ReadOnlySpan<byte> hash, ReadOnlySpan<byte> body)
    {
        var text = new ChecksumBuffer(8 + hash.Length + body.Length);
        text.Add(place);
        text.Add(hash);
        text.Add(body);
        return text.Checksum();
    }

    /// <summary>Returns the checksum of one part of a block. It also covers the object's id, the block's key, the part's number and the size.</summary>
    internal static long BlockChecksum(ContentHash objectId, long place, long part, long bytes, ReadOnlySpan<byte> text)
    {
        var all = new ChecksumBuffer(24 + ContentHash.SizeBytes + text.Length);
        all.Add(objectId);
        all.Add(place);
        all.Add(part);
        all.Add(bytes);
        all.Add(text);
        return all.Checksum();
    }

    /// <summary>Returns the checksum of an object's heads. It also covers the object's id and its number of entries.</summary>
    internal static long FrontierChecksum(ContentHash objectId, long entries, ReadOnlySpan<byte> hashes)
    {
        var text = new ChecksumBuffer(8 + ContentHash.SizeBytes + hashes.Length);
        text.Add(entries);
        text.Add(objectId);
        text.Add(hashes);
        return text.Checksum();
    }

    // Concatenates the input of a checksum. For small records, one call of the hash function is faster than several incremental calls.
    private ref struct ChecksumBuffer
    {
        private readonly byte[] _bytes;
        private int _length;

        internal ChecksumBuffer(int size)
        {
            if (_reused is null || _reused.Length < size) _reused = new byte[Math.Max(4096, size)];
            _bytes = _reused;
        }

        internal void Add(ReadOnlySpan<byte> part)
        {
            part.CopyTo(_bytes.AsSpan(_length));
            _length += part.Length;
        }

        internal void Add(long number)
        {
            BinaryPrimitives.WriteInt64BigEndian(_bytes.AsSpan(_length), number);
            _length += 8;
        }

        internal void Add(ContentHash hash)
        {
            hash.CopyTo(_bytes.AsSpan(_length));
            _length += ContentHash.SizeBytes;
        }

        internal readonly long Checksum()
        {
            Span<byte> digest = stackalloc byte[ContentHash.SizeBytes];
            SHA256.HashData(_bytes.AsSpan(0, _length), digest);
            return BinaryPrimitives.ReadInt64BigEndian(digest);
        }

        [ThreadStatic] private static byte[]? _reused;
    }
}
