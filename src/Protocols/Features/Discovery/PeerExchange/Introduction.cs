using System.Diagnostics.CodeAnalysis;
using System.Text;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Tracker;

namespace Hhs.Protocols.PeerExchange;

/// <summary>Introduction: who it is, where he may be dialled, and the objects in which he takes part.</summary>
/// <remarks>
/// Shape: key id (32), number of addresses (1), each with its length (1), number of objects (1), their ids (32 each). What comes behind is passed over.
/// Source: docs/protocol/peer-exchange.md.
/// </remarks>
internal sealed class Introduction
{
    /// <summary>Most addresses; further ones are left out when it is made, and refused when it is read.</summary>
    public const int AddressesMax = 4;

    /// <summary>Most objects; further ones are left out.</summary>
    public const int ObjectsMax = byte.MaxValue;

    /// <param name="key">Who it is.</param>
    /// <param name="addresses">Where he may be dialled.</param>
    /// <param name="objects">In what he takes part; none where he introduces himself.</param>
    public Introduction(KeyId key, IEnumerable<string> addresses, IEnumerable<ContentHash> objects)
    {
        Key = key;
        Addresses = [.. addresses.Where(IsValid).Distinct(StringComparer.Ordinal).Take(AddressesMax)];
        Objects = [.. objects.Distinct().Take(ObjectsMax)];
    }

    public KeyId Key { get; }

    public IReadOnlyList<string> Addresses { get; }

    public IReadOnlyList<ContentHash> Objects { get; }

    /// <summary>Reads what a peer has sent; false and the reason where it is none.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, [NotNullWhen(true)] out Introduction? introduction, out Reject why)
    {
        (introduction, why) = (null, new(RejectCode.Malformed, "an introduction that is cut short"));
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
            return Reject.Refuse(RejectCode.Malformed, "an introduction with an address that is none", out why);
        }
        if (bytes.IsEmpty || bytes.Length <= bytes[0] * ContentHash.SizeBytes) return false;
        var objects = new ContentHash[bytes[0]];
        for (int i = 0; i < objects.Length; i++) objects[i] = ContentHash.FromDigest(bytes.Slice(1 + (i * ContentHash.SizeBytes), ContentHash.SizeBytes));
        (introduction, why) = (new(key, addresses, objects), default);
        return true;
    }

    /// <summary>Writes it.</summary>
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

    // Printable ASCII: each character is a byte.
    private static bool IsValid(string address) => address.Length <= byte.MaxValue && DialAddress.IsValid(address);
}
