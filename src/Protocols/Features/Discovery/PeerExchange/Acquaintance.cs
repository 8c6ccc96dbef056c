using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Protocols.PeerExchange;

/// <summary>Member whom a node has met, or was told of: what each has said of him.</summary>
/// <remarks>
/// Kept by who has said it, so that nobody changes another's word. What the member says of himself, and what this node has seen, is told to others;
/// the rest is hearsay.
/// </remarks>
/// <param name="key">Who he is.</param>
internal sealed class Acquaintance(KeyId key)
{
    private readonly Dictionary<KeyId, Introduction> _said = [];

    public KeyId Key => key;

    /// <summary>The last day on which he was met, or told of, since any fixed one.</summary>
    public int Day { get; set; }

    /// <summary>How often he was dialled in vain since there was news of him.</summary>
    public int Tries { get; set; }

    /// <summary>When he is to be dialled again, unless he is connected.</summary>
    public TimeSpan DialAt { get; set; } = TimeSpan.MaxValue;

    /// <summary>The last dial while the member was away, and at how many addresses; null if there is none to repeat.</summary>
    public (TimeSpan At, int Addresses)? Tried { get; set; }

    /// <summary>When the last connection of this run ended.</summary>
    public TimeSpan LeftAt { get; set; } = TimeSpan.MinValue;

    /// <summary>Whether the member takes part in introductions, so that its key may be told without an address.</summary>
    public bool HasAgreed => _said.ContainsKey(key);

    /// <summary>What is said of him, by those who say it.</summary>
    public IReadOnlyDictionary<KeyId, Introduction> Said => _said;

    /// <summary>Whether somebody has named an address.</summary>
    public bool HasAddress => _said.Values.Any(said => said.Addresses.Count > 0);

    /// <summary>The objects in which he takes part, as far as anybody says.</summary>
    public IEnumerable<ContentHash> Objects => _said.Values.SelectMany(said => said.Objects).Distinct();

    /// <summary>Keeps what somebody says of him, in the place of what that one said before; false if it is the same.</summary>
    /// <param name="teller">Who says so.</param>
    /// <param name="self">This node, whose own word stays, like that of the member himself.</param>
    /// <param name="said">What.</param>
    public bool Take(KeyId teller, KeyId self, Introduction said)
    {
        if (_said.TryGetValue(teller, out var before) && before.Write().AsSpan().SequenceEqual(said.Write())) return false;
        var others = _said.Keys.Where(who => who != key && who != self).ToList();
        // His own word is worth more than hearsay.
        if (teller == key) foreach (var who in others) _said.Remove(who);
        else if (teller != self && before is null && others.Count >= TellersMax) _said.Remove(others[0]);
        _said[teller] = said;
        return true;
    }

    /// <summary>Keeps that the member takes part in introductions; false if that was known. Its addresses stay.</summary>
    public bool Agree() => _said.TryAdd(key, new(key, [], []));

    /// <summary>Whether there is a way to find the member: an address, or a key that was introduced.</summary>
    public bool CanBeFound(KeyId self) => HasAddress || _said.Keys.Any(teller => teller != self);

    /// <summary>Forgets that he took part in an object; false if nobody says so.</summary>
    public bool Forget(ContentHash id)
    {
        var about = _said.Where(one => one.Value.Objects.Contains(id)).ToList();
        foreach (var (teller, said) in about) _said[teller] = new(key, said.Addresses, said.Objects.Where(other => other != id));
        return about.Count > 0;
    }

    /// <summary>What this node can vouch for: where he says that he is, and where it has reached him.</summary>
    public IReadOnlyList<string> ProvenAddresses(KeyId self) =>
        [.. ((KeyId[])[key, self]).SelectMany(who => _said.TryGetValue(who, out var said) ? said.Addresses : []).Distinct(StringComparer.Ordinal)];

    /// <summary>Writes it for the store.</summary>
    public byte[] Write()
    {
        byte[] day = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(day, Day);
        return [.. day, .. _said.SelectMany(one => Part(one.Key, one.Value.Write()))];

        static byte[] Part(KeyId teller, byte[] said) => [.. teller.Hash.ToBytes(), (byte)(said.Length >> 8), (byte)said.Length, .. said];
    }

    /// <summary>Reads what was stored; false and the reason where it is damaged.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, [NotNullWhen(true)] out Acquaintance? read, out Reject why)
    {
        (read, why) = (null, new(RejectCode.Malformed, "a member who was met is cut short"));
        if (bytes.Length < sizeof(int)) return false;
        int day = BinaryPrimitives.ReadInt32BigEndian(bytes);
        Acquaintance? member = null;
        for (bytes = bytes[sizeof(int)..]; bytes.Length > 0;)
        {
            if (bytes.Length < PartHead) return false;
            var teller = new KeyId(ContentHash.FromDigest(bytes[..ContentHash.SizeBytes]));
            int end = PartHead + BinaryPrimitives.ReadUInt16BigEndian(bytes[ContentHash.SizeBytes..]);
            if (bytes.Length < end || !Introduction.TryRead(bytes[PartHead..end], out var said, out _)) return false;
            member ??= new(said.Key) { Day = day };
            if (said.Key != member.Key || member._said.Count > TellersMax + 1 || !member._said.TryAdd(teller, said)) return false;
            bytes = bytes[end..];
        }
        if (member is null) return false;
        (read, why) = (member, default);
        return true;
    }

    private const int PartHead = ContentHash.SizeBytes + sizeof(ushort);
    private const int TellersMax = 4;   // beside himself and this node
}
