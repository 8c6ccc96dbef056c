using System.Diagnostics.CodeAnalysis;
using System.Text;

namespace Hhs.Protocols;

/// <summary>A peer exchange message that describes one member: its key id, its addresses and the objects that it syncs.</summary>
/// <remarks>
/// Format: key id (32 bytes), address count (1), each address with its length (1), object count (1), object ids (32 each). Trailing bytes are ignored.
/// Source: docs/protocol/peer-exchange.md.
/// </remarks>
internal sealed class Introduction
{
    /// <summary>The maximum number of addresses. The constructor drops further addresses, and parsing rejects a message with more.</summary>
    public const int AddressesMax = 4;

    /// <summary>The maximum number of objects. The constructor drops further objects.</summary>
    public const int ObjectsMax = byte.MaxValue;

    /// <summary>Creates an introduction, without invalid or duplicate addresses.</summary>
    /// <param name="key">The member's key id.</param>
    /// <param name="addresses">The addresses at which the member may be dialled.</param>
    /// <param name="objects">The objects that the member syncs. Empty if the member introduces itself.</param>
    public Introduction(KeyId key, IEnumerable<string> addresses, IEnumerable<ContentHash> objects)
    {
        Key = key;
        Addresses = [.. addresses.Where(IsValid).Distinct(StringComparer.Ordinal).Take(AddressesMax)];
        Objects = [.. objects.Distinct().Take(ObjectsMax)];
    }

    public KeyId Key { get; }

    public IReadOnlyList<string> Addresses { get; }

    public IReadOnlyList<ContentHash> Objects { get; }

    /// <summary>Parses a received introduction. Returns false and the reason if the bytes are invalid.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, [NotNullWhen(true)] out Introduction? introduction, out Reject why)
    {
        (introduction, why) = (null, new(RejectCode.Malformed, "an introduction is truncated"));
        if (bytes.Length < ContentHash.SizeBytes + 1) return false;
        var key = new KeyId(ContentHash.FromDigest(bytes[..ContentHash.SizeBytes]));
        int count = bytes[ContentHash.SizeBytes];
        bytes = bytes[(ContentHash.SizeBytes + 1)..];
        if (count > AddressesMax) return Reject.Refuse(RejectCode.OverLimit, $"an introduction with {count} addresses", out why);
        string[] addresses = new string[count];
        for (int i = 0; i < count; i++)
        {
            if (bytes.IsEmpty || bytes.Length <= bytes[0]) return false;
            addresses[i] = Encoding.Latin1.GetString(bytes.Slice(1, bytes[0]));
            bytes = bytes[(1 + bytes[0])..];
            if (IsValid(addresses[i])) continue;
            return Reject.Refuse(RejectCode.Malformed, "an introduction has an invalid address", out why);
        }
        if (bytes.IsEmpty || bytes.Length <= bytes[0] * ContentHash.SizeBytes) return false;
        var objects = new ContentHash[bytes[0]];
        for (int i = 0; i < objects.Length; i++) objects[i] = ContentHash.FromDigest(bytes.Slice(1 + (i * ContentHash.SizeBytes), ContentHash.SizeBytes));
        (introduction, why) = (new(key, addresses, objects), default);
        return true;
    }

    /// <summary>Returns the encoded introduction.</summary>
    public byte[] Write()
    {
        var bytes = new List<byte>(ContentHash.SizeBytes * (2 + Objects.Count));
        bytes.AddRange(Key.Hash.ToBytes());
        bytes.Add((byte)Addresses.Count);
        foreach (string address in Addresses)
        {
            bytes.Add((byte)address.Length);
            bytes.AddRange(Encoding.Latin1.GetBytes(address));
        }
        bytes.Add((byte)Objects.Count);
        foreach (var id in Objects) bytes.AddRange(id.ToBytes());
        return [.. bytes];
    }

    // A valid address is printable ASCII, so its length in characters equals its length in bytes.
    private static bool IsValid(string address) => address.Length <= byte.MaxValue && DialAddress.IsValid(address);
}
