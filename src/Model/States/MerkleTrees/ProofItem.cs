using System.Security.Cryptography;

namespace Hhs.Model;

/// <summary>An item in a Merkle proof. A long value is sent either in full or as its digest.</summary>
/// <remarks>
/// A key that is the hash of its value is omitted, because such keys would be most of the bytes sent for a set. Source: docs/protocol/states.md#proofs.
/// </remarks>
internal readonly struct ProofItem
{
    private ProofItem(TreeItem item, ReadOnlyMemory<byte>? value) => (Item, Value) = (item, value);

    public TreeItem Item { get; }

    public ReadOnlyMemory<byte>? Value { get; }

    public static void Write(in TreeItem item, ReadOnlyMemory<byte>? value, JsonBuffer to)
    {
        bool isKeyHashOfValue = value is { } named
            && item.Key.Length == ContentHash.SizeBytes
            && SHA256.HashData(named.Span).AsSpan().SequenceEqual(item.Key.Span);
        Varint.Write(isKeyHashOfValue ? 0 : item.Key.Length + 1, to);
        if (!isKeyHashOfValue) to.Add(item.Key.Span);
        Varint.Write(item.Size, to);
        Varint.Write(item.Length, to);
        if (!item.IsShort) to.Add(value is null ? DigestOnly : FullValue);
        to.Add((value ?? item.ValueOrDigest).Span);
    }

    public static bool TryTake(ref ReadOnlyMemory<byte> from, out ProofItem item)
    {
        item = default;
        if (!RangeProof.TryTakeCount(ref from, out int keyCode) || keyCode > Math.Min(from.Length, StateLimits.KeyBytesMax) + 1) return false;
        var key = from[..Math.Max(keyCode - 1, 0)];
        from = from[key.Length..];
        if (!RangeProof.TryTakeCount(ref from, out int size) || size < 1 || !RangeProof.TryTakeCount(ref from, out int length)) return false;
        bool hasFullValue = length <= TreeItem.ShortMax;
        if (!hasFullValue)
        {
            if (from.Length == 0 || from.Span[0] > FullValue) return false;
            hasFullValue = from.Span[0] == FullValue;
            from = from[1..];
        }
        int storedLength = hasFullValue ? length : ContentHash.SizeBytes;
        if (storedLength > from.Length || (!hasFullValue && keyCode == 0)) return false;
        var value = from[..storedLength];
        from = from[storedLength..];
        if (keyCode == 0) key = SHA256.HashData(value.Span);
        if (hasFullValue) item = new(TreeItem.Of(new(key, value, size)), value);
        else item = new(TreeItem.OfDigest(key, size, length, value), null);
        return true;
    }

    private const byte DigestOnly = 0, FullValue = 1;
}
