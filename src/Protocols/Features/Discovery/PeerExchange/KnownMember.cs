using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;

namespace Hhs.Protocols;

/// <summary>
/// Another peer that syncs some of this node's objects, with the reports of its addresses and objects.
/// This node has either connected to that peer, or learned of it through peer exchange.
/// </summary>
/// <remarks>
/// One report is stored for each reporting peer, so that no peer can overwrite another's report.
/// This node passes on only what the member said about itself, and what this node has observed. Reports from third parties are not passed on.
/// </remarks>
/// <param name="key">The member's key id.</param>
internal sealed class KnownMember(KeyId key)
{
    private readonly Dictionary<KeyId, Introduction> _reports = [];

    public KeyId Key => key;

    /// <summary>The last day on which the member was connected or reported, counted from any fixed day.</summary>
    public int LastSeenDay { get; set; }

    /// <summary>The number of unsuccessful dials since the last sign that the member may be reachable.</summary>
    public int FailedDials { get; set; }

    /// <summary>The time of the next dial, if the member is not connected by then.</summary>
    public TimeSpan DialAt { get; set; } = TimeSpan.MaxValue;

    /// <summary>When this disconnected peer was last dialled, and how many addresses were to be tried. Null if no redial is pending.</summary>
    public (TimeSpan At, int Addresses)? LastDial { get; set; }

    /// <summary>The time at which this peer's last connection ended; <c>TimeSpan.MinValue</c> if none has ended since this node started.</summary>
    public TimeSpan LeftAt { get; set; } = TimeSpan.MinValue;

    /// <summary>Whether the member takes part in peer exchange, so that its key may be shared even without an address.</summary>
    public bool HasOptedIn => _reports.ContainsKey(key);

    /// <summary>The reported addresses and objects of this peer, keyed by the key id of the peer that made each report.</summary>
    public IReadOnlyDictionary<KeyId, Introduction> Reports => _reports;

    /// <summary>Whether any peer, including this node, has reported an address for this member.</summary>
    public bool HasAddress => _reports.Values.Any(report => report.Addresses.Count > 0);

    /// <summary>The objects that the member syncs, according to any report.</summary>
    public IEnumerable<ContentHash> Objects => _reports.Values.SelectMany(report => report.Objects).Distinct();

    /// <summary>Stores a report about the member, replacing the same source's earlier report. Returns false if the report is unchanged.</summary>
    /// <param name="source">The source of the report.</param>
    /// <param name="self">The key id of this node. Its report and the member's own report are never evicted.</param>
    /// <param name="report">The report.</param>
    public bool SetReport(KeyId source, KeyId self, Introduction report)
    {
        if (_reports.TryGetValue(source, out var before) && before.Write().AsSpan().SequenceEqual(report.Write())) return false;
        var others = _reports.Keys.Where(reporter => reporter != key && reporter != self).ToList();
        // When the member reports its own addresses, discard what other peers have reported about it.
        if (source == key) foreach (var reporter in others) _reports.Remove(reporter);
        else if (source != self && before is null && others.Count >= SourcesMax) _reports.Remove(others[0]);
        _reports[source] = report;
        return true;
    }

    /// <summary>Records that the member takes part in peer exchange, without changing its addresses. Returns false if that was already known.</summary>
    public bool OptIn() => _reports.TryAdd(key, new(key, [], []));

    /// <summary>
    /// Returns true if there is a way to find the member: either an address is known, or a peer has reported the member's key id, which is
    /// enough on the local network.
    /// </summary>
    public bool CanBeFound(KeyId self) => HasAddress || _reports.Keys.Any(source => source != self);

    /// <summary>Removes an object from all reports. Returns false if no report mentioned the object.</summary>
    public bool Forget(ContentHash id)
    {
        var affected = _reports.Where(one => one.Value.Objects.Contains(id)).ToList();
        foreach (var (source, report) in affected) _reports[source] = new(key, report.Addresses, report.Objects.Where(other => other != id));
        return affected.Count > 0;
    }

    /// <summary>Returns the first-hand addresses: those that the member itself reported, and those at which this node has reached the member.</summary>
    public IReadOnlyList<string> FirstHandAddresses(KeyId self) =>
        [.. ((KeyId[])[key, self]).SelectMany(reporter =>
            _reports.TryGetValue(reporter, out var report) ? report.Addresses : []).Distinct(StringComparer.Ordinal)];

    /// <summary>Serializes the member for the store.</summary>
    public byte[] Write()
    {
        byte[] day = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(day, LastSeenDay);
        return [.. day, .. _reports.SelectMany(one => EncodeReport(one.Key, one.Value.Write()))];

        static byte[] EncodeReport(KeyId source, byte[] report) => [.. source.Hash.ToBytes(), (byte)(report.Length >> 8), (byte)report.Length, .. report];
    }

    /// <summary>Deserializes a stored member. Returns false and the reason if the data is damaged.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, [NotNullWhen(true)] out KnownMember? read, out Reject why)
    {
        (read, why) = (null, new(RejectCode.Malformed, "the stored data about a member is truncated or damaged"));
        if (bytes.Length < sizeof(int)) return false;
        int day = BinaryPrimitives.ReadInt32BigEndian(bytes);
        KnownMember? member = null;
        for (bytes = bytes[sizeof(int)..]; bytes.Length > 0;)
        {
            if (bytes.Length < ReportHeaderBytes) return false;
            var source = new KeyId(ContentHash.FromDigest(bytes[..ContentHash.SizeBytes]));
            int end = ReportHeaderBytes + BinaryPrimitives.ReadUInt16BigEndian(bytes[ContentHash.SizeBytes..]);
            if (bytes.Length < end || !Introduction.TryRead(bytes[ReportHeaderBytes..end], out var report, out _)) return false;
            member ??= new(report.Key) { LastSeenDay = day };
            if (report.Key != member.Key || member._reports.Count > SourcesMax + 1 || !member._reports.TryAdd(source, report)) return false;
            bytes = bytes[end..];
        }
        if (member is null) return false;
        (read, why) = (member, default);
        return true;
    }

    private const int ReportHeaderBytes = ContentHash.SizeBytes + sizeof(ushort);
    // The maximum number of other peers whose reports about one member are kept. The member's own report and this node's report do not count.
    private const int SourcesMax = 4;
}
