using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>The entries that the server once accepted, but has lost because a backup was restored. They are taken back without a check.</summary>
/// <remarks>
/// <para>
/// A device's receipt names heads that the server has stored. Each header contains the hashes of its predecessors, so the headers below
/// those heads prove the rest. Entries arrive oldest first, so a device is asked for these headers before any of its entries is judged.
/// </para>
/// <para>
/// Only hashes are kept, and only of entries that were in the log before. So a device cannot make this class larger than the lost history.
/// The heads are stored, because the object can be unloaded or moved while the device stays connected.
/// </para>
/// </remarks>
internal sealed class AcceptedHistory
{
    private readonly LocalObject _local;
    private readonly HashSet<ContentHash> _accepted = [];
    private readonly HashSet<ContentHash> _missingHeaders = [];   // The accepted entries whose predecessors are not known yet.
    private readonly Dictionary<KeyId, ContentHash[]> _requests = [];
    private readonly Dictionary<KeyId, HashSet<ContentHash>> _lackedByDevice = [];
    private Position? _merged;   // The heads after lost history last merged with newer entries; null if that has never happened.

    public AcceptedHistory(LocalObject local)
    {
        _local = local;
        foreach (var (key, value) in local.Journal.Settings(Prefix))
        {
            ContentHash[] heads = [.. value.ToArray().Chunk(ContentHash.SizeBytes).Select(digest => ContentHash.FromDigest(digest))];
            if (key == MergedKey) _merged = Position.Of(heads);
            else if (heads.All(local.Durable.Contains)) local.Journal.PutSetting(key, null);
            else Array.ForEach(heads, Add);
        }
    }

    /// <summary>True if no receipt names an entry that the log lacks.</summary>
    public bool IsEmpty => _accepted.Count == 0;

    /// <summary>True if <see cref="OnMerged"/> was ever called for this object.</summary>
    public bool HasMerged => _merged is not null;

    private string Prefix => CheckKeys.Receipts(_local.Replica.Id);

    private string MergedKey => Prefix + "merged";

    /// <summary>Records that lost history has merged with newer entries. Call it before those entries are stored.</summary>
    public void OnMerged()
    {
        _merged = _local.Replica.Log.Frontier;
        _local.Journal.PutSetting(MergedKey, _merged.SelectMany(head => head.ToBytes()).ToArray());
    }

    /// <summary>Returns true if an entry's device had not seen that merge, so that the entry can conflict with an original or a correction.</summary>
    public bool IsConcurrentWithMerge(int entry)
    {
        var log = _local.Replica.Log;
        return _merged?.All(head => log.TryIndex(head, out int earlier) && log.Precedes(earlier, entry)) == false;
    }

    public bool Contains(ContentHash entry) => _accepted.Contains(entry);

    /// <summary>Returns true while a request for headers to the device is running.</summary>
    public bool IsWaitingFor(KeyId device) => _requests.ContainsKey(device);

    /// <summary>Returns the accepted entries that a device was asked for and does not have. A receipt can arrive without its entries.</summary>
    public Position LackedBy(KeyId device) => Position.Of([.. _lackedByDevice.GetValueOrDefault(device, []).Order().Take(StartHashesMax)]);

    /// <summary>Adds the heads of a device's verified receipts.</summary>
    public void AddReceipt(KeyId device, Position heads)
    {
        ContentHash[] lost = [.. heads.Where(head => !_local.Durable.Contains(head))];
        if (lost.Length == 0) return;
        _local.Journal.PutSetting(Prefix + device, lost.SelectMany(head => head.ToBytes()).ToArray());
        _lackedByDevice.Remove(device);
        foreach (var head in lost) Add(head);
    }

    /// <summary>Starts a request: returns the entries whose headers the device must be asked for, or null if it has no further proof.</summary>
    public IReadOnlyList<ContentHash>? StartRequest(KeyId device)
    {
        if (_missingHeaders.Count == 0) return null;
        var lacked = _lackedByDevice.GetValueOrDefault(device);
        ContentHash[] start = [.. _missingHeaders.Where(entry => lacked?.Contains(entry) != true).Take(StartHashesMax)];
        if (start.Length == 0) return null;
        return _requests[device] = start;
    }

    /// <summary>Ends a request with the device's headers, newest first, or with null if the request has failed.</summary>
    public void EndRequest(KeyId device, IReadOnlyList<Header>? headers)
    {
        if (!_requests.Remove(device, out var start) || headers is null) return;
        if (headers.Count == 0)
        {
            _lackedByDevice.TryAdd(device, []);
            _lackedByDevice[device].UnionWith(start);
        }
        foreach (var header in headers)
        {
            if (!_missingHeaders.Remove(header.Hash)) continue;
            foreach (var predecessor in header.PrevEntryHashes.Hashes) Add(predecessor);
        }
    }

    /// <summary>Forgets an entry that is in the log again.</summary>
    public void Remove(ContentHash entry)
    {
        if (_accepted.Remove(entry)) _missingHeaders.Remove(entry);
    }

    private void Add(ContentHash entry)
    {
        if (!_local.Replica.Log.Contains(entry) && _accepted.Add(entry)) _missingHeaders.Add(entry);
    }

    private const int StartHashesMax = 1_024;
}
