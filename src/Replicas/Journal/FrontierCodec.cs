using System.Buffers.Binary;

namespace Hhs.Replicas;

/// <summary>
/// Encodes an object's heads (its frontier) for the store: a checksum, followed by the hashes. If there are too many heads, only the checksum is written.
/// </summary>
/// <remarks>The checksum also covers the object's id and its number of entries, so a change to either invalidates the stored heads.</remarks>
internal static class FrontierCodec
{
    /// <summary>The maximum number of stored heads. If an object has more, they are known only after its index is read.</summary>
    internal const int HashesMax = 64;

    /// <summary>Returns the heads as a position, or null if there are too many to store.</summary>
    internal static Position? Bounded(IReadOnlyCollection<ContentHash> tips) => tips.Count <= HashesMax ? Position.Of([.. tips]) : null;

    internal static byte[] Write(ContentHash objectId, long entries, Position? frontier)
    {
        byte[] bytes = new byte[ChecksumBytes + ((frontier?.Count ?? 0) * ContentHash.SizeBytes)];
        for (int i = 0; i < (frontier?.Count ?? 0); i++) frontier![i].CopyTo(bytes.AsSpan(ChecksumBytes + (i * ContentHash.SizeBytes)));
        BinaryPrimitives.WriteInt64BigEndian(bytes, RecordCodec.FrontierChecksum(objectId, entries, bytes.AsSpan(ChecksumBytes)));
        return bytes;
    }

    /// <summary>Reads the output of <see cref="Write"/>. Returns false if the bytes are damaged or were never written.</summary>
    internal static bool TryRead(ContentHash objectId, long entries, ReadOnlySpan<byte> bytes, out Position? frontier)
    {
        frontier = null;
        if (bytes.Length < ChecksumBytes || (bytes.Length - ChecksumBytes) % ContentHash.SizeBytes != 0) return false;
        var text = bytes[ChecksumBytes..];
        if (BinaryPrimitives.ReadInt64BigEndian(bytes) != RecordCodec.FrontierChecksum(objectId, entries, text)) return false;
        // A log with entries always has heads. So an empty list means that they were too many to store, and `frontier` stays null.
        if (text.IsEmpty && entries > 0) return true;
        var hashes = new ContentHash[text.Length / ContentHash.SizeBytes];
        for (int i = 0; i < hashes.Length; i++) hashes[i] = ContentHash.FromDigest(text.Slice(i * ContentHash.SizeBytes, ContentHash.SizeBytes));
        frontier = Position.Of(hashes);
        return true;
    }

    private const int ChecksumBytes = 8;
}
