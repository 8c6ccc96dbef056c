using System.Security.Cryptography;
using Hhs.Model.Packing;

namespace Hhs.Model.States;

/// <summary>An item as a leaf has it: a long value is there by its digest.</summary>
/// <remarks>Source: docs/protocol/states.md#the-tree.</remarks>
internal readonly struct TreeItem
{
    private TreeItem(ReadOnlyMemory<byte> key, int size, int length, ReadOnlyMemory<byte> held, ReadOnlyMemory<byte> value = default) =>
        (Key, Size, Length, Held, Value) = (key, size, length, held, value);

    public ReadOnlyMemory<byte> Key { get; }

    public int Size { get; }

    /// <summary>Length of the value.</summary>
    public int Length { get; }

    /// <summary>The value, or its digest where it is long.</summary>
    public ReadOnlyMemory<byte> Held { get; }

    /// <summary>The value where it is long, and at hand; else empty.</summary>
    public ReadOnlyMemory<byte> Value { get; }

    public bool IsShort => Length <= ShortMax;

    /// <summary>Whether a tree keeps the value beside the digest: to read it again from the log costs as much as all that is stored around it.</summary>
    public bool IsKept => Length is > ShortMax and <= KeptBytes;

    public static TreeItem Of(in StateItem item) =>
        item.Value.Length <= ShortMax
            ? new(item.Key, item.Size, item.Value.Length, item.Value)
            : new(item.Key, item.Size, item.Value.Length, SHA256.HashData(item.Value.Span), item.Value);

    /// <summary>The same with its value, taken from the front of what is kept.</summary>
    public TreeItem With(ref ReadOnlyMemory<byte> kept)
    {
        if (!IsKept || kept.Length == 0) return this;
        var value = kept[..Length];
        kept = kept[Length..];
        return new(Key, Size, Length, Held, value);
    }

    /// <summary>An item of whose long value only the digest is known.</summary>
    public static TreeItem OfDigest(ReadOnlyMemory<byte> key, int size, int length, ReadOnlyMemory<byte> digest) => new(key, size, length, digest);

    public void WriteTo(JsonBuffer to)
    {
        to.AddCounted(Key.Span);
        Varint.Write(Size, to);
        Varint.Write(Length, to);
        to.Add(Held.Span);
    }

    /// <summary>Takes an item from the front of bytes; false if there is none, or it is out of bounds.</summary>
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

    /// <summary>Longest value that a leaf has whole, in bytes.</summary>
    public const int ShortMax = 64;

    private const int KeptBytes = 256;
}

/// <summary>A node as its parent has it.</summary>
/// <param name="Hash">Its hash.</param>
/// <param name="LastKey">The last key in or below it; empty in a collection without keys.</param>
/// <param name="Size">How many elements are in or below it.</param>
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
