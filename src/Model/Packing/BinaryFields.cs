namespace Hhs.Model;

/// <summary>Reads and writes field encodings that several binary formats share.</summary>
internal static class BinaryFields
{
    public static void AddHash(this JsonBuffer to, ContentHash hash)
    {
        hash.CopyTo(to.Room(ContentHash.SizeBytes));
        to.Advance(ContentHash.SizeBytes);
    }

    /// <summary>Appends the length as a varint, followed by the bytes.</summary>
    public static void AddLengthPrefixed(this JsonBuffer to, ReadOnlySpan<byte> bytes)
    {
        Varint.Write(bytes.Length, to);
        to.Add(bytes);
    }

    /// <summary>
    /// Reads a field that <see cref="AddLengthPrefixed"/> wrote, and advances the input. Returns false if the field is truncated or too long.
    /// </summary>
    public static bool TryReadLengthPrefixed(ref ReadOnlyMemory<byte> from, out ReadOnlyMemory<byte> bytes, int lengthMax = int.MaxValue)
    {
        bytes = default;
        var rest = from.Span;
        if (!Varint.TryTake(ref rest, out int length) || length > Math.Min(rest.Length, lengthMax)) return false;
        bytes = from.Slice(from.Length - rest.Length, length);
        from = from[^(rest.Length - length)..];
        return true;
    }
}
