using System.Security.Cryptography;

namespace Hhs.Model;

/// <summary>An item as a Merkle tree leaf stores it. A long value is replaced by its SHA-256 digest.</summary>
/// <remarks>Source: docs/protocol/states.md#the-tree.</remarks>
internal readonly struct TreeItem
{
    private TreeItem(ReadOnlyMemory<byte> key, int size, int length, ReadOnlyMemory<byte> valueOrDigest, ReadOnlyMemory<byte> value = default) =>
        (Key, Size, Length, ValueOrDigest, Value) = (key, size, length, valueOrDigest, value);

    public ReadOnlyMemory<byte> Key { get; }

    public int Size { get; }

    /// <summary>The length of the value, in bytes.</summary>
    public int Length { get; }

    /// <summary>The bytes that the leaf stores: a short value itself, or the digest of a long value.</summary>
    public ReadOnlyMemory<byte> ValueOrDigest { get; }

    /// <summary>The full value if it is long and available in memory. Otherwise empty.</summary>
    public ReadOnlyMemory<byte> Value { get; }

    public bool IsShort => Length <= ShortMax;

    /// <summary>
    /// True if the value is medium-sized: the leaf holds only its digest, but the full value is cached beside the leaf.
    /// Reading so small a value from the log is wasteful, because the data stored around it must be read too.
    /// </summary>
    public bool IsValueCached => Length is > ShortMax and <= CachedValueBytes;

    public static TreeItem Of(in StateItem item) =>
        item.Value.Length <= ShortMax
            ? new(item.Key, item.Size, item.Value.Length, item.Value)
            : new(item.Key, item.Size, item.Value.Length, SHA256.HashData(item.Value.Span), item.Value);

    /// <summary>
    /// Returns the item with its cached value, which is consumed from the start of <paramref name="cached"/>.
    /// Returns the item unchanged if it has no cached value.
    /// </summary>
    public TreeItem WithCachedValue(ref ReadOnlyMemory<byte> cached)
    {
        if (!IsValueCached || cached.Length == 0) return this;
        var value = cached[..Length];
        cached = cached[Length..];
        return new(Key, Size, Length, ValueOrDigest, value);
    }

    /// <summary>Creates an item for a long value of which only the digest is known.</summary>
    public static TreeItem OfDigest(ReadOnlyMemory<byte> key, int size, int length, ReadOnlyMemory<byte> digest) => new(key, size, length, digest);

    public void WriteTo(JsonBuffer to)
    {
        to.AddLengthPrefixed(Key.Span);
        Varint.Write(Size, to);
        Varint.Write(Length, to);
        to.Add(ValueOrDigest.Span);
    }

    /// <summary>Reads an item from the start of the bytes and advances past it. Returns false if the item is missing, malformed or exceeds a limit.</summary>
    public static bool TryTake(ref ReadOnlyMemory<byte> from, out TreeItem item)
    {
        item = default;
        var remaining = from;
        if (!TryTakeKey(ref remaining, out var key)) return false;
        var rest = remaining.Span;
        if (!Varint.TryTake(ref rest, out int size) || size < 1 || !Varint.TryTake(ref rest, out int length)) return false;
        int storedLength = length <= ShortMax ? length : ContentHash.SizeBytes;
        if (storedLength > rest.Length) return false;
        item = new(key, size, length, from.Slice(from.Length - rest.Length, storedLength));
        from = from[(from.Length - rest.Length + storedLength)..];
        return true;
    }

    public static bool TryTakeKey(ref ReadOnlyMemory<byte> from, out ReadOnlyMemory<byte> key) =>
        BinaryFields.TryReadLengthPrefixed(ref from, out key, StateLimits.KeyBytesMax);

    /// <summary>The maximum length of a value that a leaf stores in full, in bytes.</summary>
    public const int ShortMax = 64;

    private const int CachedValueBytes = 256;
}

/// <summary>The reference to a child that an inner node of a Merkle tree stores.</summary>
/// <param name="Hash">The child's hash.</param>
/// <param name="LastKey">The last key in the child's subtree. It is empty in a collection without keys.</param>
/// <param name="Size">The number of elements in the child's subtree.</param>
internal readonly record struct TreeChild(ContentHash Hash, ReadOnlyMemory<byte> LastKey, int Size)
{
    public void WriteTo(JsonBuffer to)
    {
        to.AddHash(Hash);
        to.AddLengthPrefixed(LastKey.Span);
        Varint.Write(Size, to);
    }

    public static bool TryTake(ref ReadOnlyMemory<byte> from, out TreeChild child)
    {
        child = default;
        if (from.Length < ContentHash.SizeBytes) return false;
        var hash = ContentHash.FromDigest(from.Span[..ContentHash.SizeBytes]);
        var remaining = from[ContentHash.SizeBytes..];
        if (!TreeItem.TryTakeKey(ref remaining, out var key)) return false;
        var rest = remaining.Span;
        if (!Varint.TryTake(ref rest, out int size) || size < 1) return false;
        child = new(hash, key, size);
        from = from[^rest.Length..];
        return true;
    }
}
