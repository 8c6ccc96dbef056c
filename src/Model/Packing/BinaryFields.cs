namespace Hhs.Model.Packing;

/// <summary>Fields that several binary formats have.</summary>
internal static class BinaryFields
{
    public static void AddHash(this JsonBuffer to, ContentHash hash)
    {
        hash.CopyTo(to.Room(ContentHash.SizeBytes));
        to.Advance(ContentHash.SizeBytes);
    }

    /// <summary>Adds bytes with their length in front.</summary>
    public static void AddCounted(this JsonBuffer to, ReadOnlySpan<byte> bytes)
    {
        Varint.Write(bytes.Length, to);
        to.Add(bytes);
    }

    /// <summary>Takes from the front what <see cref="AddCounted"/> wrote; false if it is cut off or too long.</summary>
    public static bool TryTake(ref ReadOnlyMemory<byte> from, out ReadOnlyMemory<byte> bytes, int lengthMax = int.MaxValue)
    {
        bytes = default;
        var rest = from.Span;
        if (!Varint.TryTake(ref rest, out int length) || length > Math.Min(rest.Length, lengthMax)) return false;
        bytes = from.Slice(from.Length - rest.Length, length);
        from = from[^(rest.Length - length)..];
        return true;
    }
}
