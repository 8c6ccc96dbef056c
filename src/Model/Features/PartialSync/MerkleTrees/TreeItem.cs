using System.Security.Cryptography;
using Hhs.Model.Packing;

namespace Hhs.Model.States;

/// <summary>An item as a Merkle tree leaf stores it. A long value is replaced by its SHA-256 digest.</summary>
/// <remarks>Source: docs/protocol/states.md#the-tree.</remarks>
internal readonly struct TreeItem
{
    private TreeItem(ReadOnlyMemory<byte> key, int size, int length, ReadOnlyMemory<byte> held, ReadOnlyMemory<byte> value = default) =>
        (Key, Size, Length, Held, Value) = (key, size, length, held, value);

    public ReadOnlyMemory<byte> Key { get; }

    public int Size { get; }

    /// <summary>The length of the value, in bytes.</summary>
    public int Length { get; }

    /// <summary>The bytes that the leaf stores: a short value itself, or the digest of a long value.</summary>
    public ReadOnlyMemory<byte> Held { get; }

    /// <summary>The full value if it is long and available in memory. Otherwise empty.</summary>
    public ReadOnlyMemory<byte> Value { get; }

    public bool IsShort => Length <= ShortMax;

    /// <summary>
    /// True if the tree caches the value next to its digest.
    /// Reading the value from the log again would cost as much as reading all the data stored around it.
    /// </summary>
    public bool IsKept => Length is > ShortMax and <= KeptBytes;

    public static TreeItem Of(in StateItem item) =>
        item.Value.Length <= ShortMax
            ? new(item.Key, item.Size, item.Value.Length, item.Value)
            : new(item.Key, item.Size, item.Value.Length, SHA256.HashData(item.Value.Span), item.Value);

    /// <summary>
    /// Returns the item with its cached value, which is consumed from the start of <paramref name="kept"/>.
    /// Returns the item unchanged if it has no cached value.
    /// </summary>
    public TreeItem With(ref ReadOnlyMemory<byte> kept)
    {
        if (!IsKept || kept.Length == 0) return this;
        var value = kept[..Length];
        kept = kept[Length..];
        return new(Key, Size, Length, Held, value);
    }

    /// <summary>Creates an item for a long value of which only the digest is known.</summary>
    public static TreeItem OfDigest(ReadOnlyMemory<byte> key, int size, int length, ReadOnlyMemory<byte> digest) => new(key, size, length, digest);

    public void WriteTo(JsonBuffer to)
    {
        to.AddCounted(Key.Span);
        Varint.Write(Size, to);
        Varint.Write(Length, to);
        to.Add(Held.Span);
    }

    /// <summary>Reads an item from the start of the bytes and advances past it. Returns false if the item is missing, malformed or exceeds a limit.</summary>
    public static bool TryTake(ref ReadOnlyMemory<byte> from, out TreeItem item)
    {
        item = default;
        var behind = from;
        if (!TryTakeKey(ref behind, out var key)) return false;
        var rest = behind.Span;
        if (!Varint.TryTake(ref rest, out int size) || size < 1 || !Varint.TryTake(ref rest, out int length)) return false;
        int held = length <= ShortMax ? length : ContentHash.SizeBytes;
        if (held > rest.Length) return false;
        item = new(key, size, length, from.Slice(from.Length - rest.Length, held));
        from = from[(from.Length - rest.Length + held)..];
        return true;
    }

    public static bool TryTakeKey(ref ReadOnlyMemory<byte> from, out ReadOnlyMemory<byte> key) =>
        BinaryFields.TryTake(ref from, out key, StateLimits.KeyBytesMax);

    /// <summary>The maximum length of a value that a leaf stores in full, in bytes.</summary>
    public const int ShortMax = 64;

    private const int KeptBytes = 256;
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
        to.AddCounted(LastKey.Span);
        Varint.Write(Size, to);
    }

    public static bool TryTake(ref ReadOnlyMemory<byte> from, out TreeChild child)
    {
        child = default;
        if (from.Length < ContentHash.SizeBytes) return false;
        var hash = ContentHash.FromDigest(from.Span[..ContentHash.SizeBytes]);
        var behind = from[ContentHash.SizeBytes..];
        if (!TreeItem.TryTakeKey(ref behind, out var key)) return false;
        var rest = behind.Span;
        if (!Varint.TryTake(ref rest, out int size) || size < 1) return false;
        child = new(hash, key, size);
        from = from[^rest.Length..];
        return true;
    }
}
