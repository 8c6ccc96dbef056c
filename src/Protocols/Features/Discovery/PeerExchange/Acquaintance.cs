using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Protocols.PeerExchange;

/// <summary>A member that this node has connected to or learned of through peer exchange, with the reports about that member.</summary>
/// <remarks>
/// Reports are stored per source, so that one source cannot overwrite another's report.
/// Only the member's own report and this node's observations are forwarded to other peers. Third-party reports are not.
/// </remarks>
/// <param name="key">The member's key id.</param>
internal sealed class Acquaintance(KeyId key)
{
    private readonly Dictionary<KeyId, Introduction> _said = [];

    public KeyId Key => key;

    /// <summary>The last day on which the member was connected or reported, counted from any fixed day.</summary>
    public int Day { get; set; }

    /// <summary>The number of unsuccessful dials since the last sign that the member may be reachable.</summary>
    public int Tries { get; set; }

    /// <summary>The time of the next dial, if the member is not connected by then.</summary>
    public TimeSpan DialAt { get; set; } = TimeSpan.MaxValue;

    /// <summary>The time and the number of addresses of the last dial to the disconnected member. Null if no dial needs repeating.</summary>
    public (TimeSpan At, int Addresses)? Tried { get; set; }

    /// <summary>The time at which the member's last connection ended, since this node started.</summary>
    public TimeSpan LeftAt { get; set; } = TimeSpan.MinValue;

    /// <summary>Whether the member takes part in peer exchange, so that its key may be shared even without an address.</summary>
    public bool HasAgreed => _said.ContainsKey(key);

    /// <summary>The reports about the member, by the key id of their source.</summary>
    public IReadOnlyDictionary<KeyId, Introduction> Said => _said;

    /// <summary>Whether any report contains an address.</summary>
    public bool HasAddress => _said.Values.Any(said => said.Addresses.Count > 0);

    /// <summary>The objects that the member syncs, according to any report.</summary>
    public IEnumerable<ContentHash> Objects => _said.Values.SelectMany(said => said.Objects).Distinct();

    /// <summary>Stores a report about the member, replacing the same source's earlier report. Returns false if the report is unchanged.</summary>
    /// <param name="teller">The source of the report.</param>
    /// <param name="self">The key id of this node. Its report and the member's own report are never evicted.</param>
    /// <param name="said">The report.</param>
    public bool Take(KeyId teller, KeyId self, Introduction said)
    {
        if (_said.TryGetValue(teller, out var before) && before.Write().AsSpan().SequenceEqual(said.Write())) return false;
        var others = _said.Keys.Where(who => who != key && who != self).ToList();
        // The member's own report supersedes all third-party reports.
        if (teller == key) foreach (var who in others) _said.Remove(who);
        else if (teller != self && before is null && others.Count >= TellersMax) _said.Remove(others[0]);
        _said[teller] = said;
        return true;
    }

    /// <summary>Records that the member takes part in peer exchange, without changing its addresses. Returns false if that was already known.</summary>
    public bool Agree() => _said.TryAdd(key, new(key, [], []));

    /// <summary>Returns true if the member can be found: an address is known, or a peer has introduced the member's key.</summary>
    public bool CanBeFound(KeyId self) => HasAddress || _said.Keys.Any(teller => teller != self);

    /// <summary>Removes an object from all reports. Returns false if no report mentioned the object.</summary>
    public bool Forget(ContentHash id)
    {
        var about = _said.Where(one => one.Value.Objects.Contains(id)).ToList();
        foreach (var (teller, said) in about) _said[teller] = new(key, said.Addresses, said.Objects.Where(other => other != id));
        return about.Count > 0;
    }

    /// <summary>Returns the first-hand addresses: those that the member itself reported, and those at which this node has reached the member.</summary>
    public IReadOnlyList<string> ProvenAddresses(KeyId self) =>
        [.. ((KeyId[])[key, self]).SelectMany(who => _said.TryGetValue(who, out var said) ? said.Addresses : []).Distinct(StringComparer.Ordinal)];

    /// <summary>Serializes the member for the store.</summary>
    public byte[] Write()
    {
        byte[] day = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(day, Day);
        return [.. day, .. _said.SelectMany(one => Part(one.Key, one.Value.Write()))];

        static byte[] Part(KeyId teller, byte[] said) => [.. teller.Hash.ToBytes(), (byte)(said.Length >> 8), (byte)said.Length, .. said];
    }

    /// <summary>Deserializes a stored member. Returns false and the reason if the data is damaged.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, [NotNullWhen(true)] out Acquaintance? read, out Reject why)
    {
        (read, why) = (null, new(RejectCode.Malformed, "the stored data about a member is truncated or damaged"));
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
    private const int TellersMax = 4;   // This counts third-party sources only, not the member or this node.
}
