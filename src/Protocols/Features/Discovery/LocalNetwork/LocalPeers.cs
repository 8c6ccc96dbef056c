using Hhs.Protocols.Swarm;

namespace Hhs.Protocols;

/// <summary>Table of the nodes that have announced themselves on the local network, with their key ids if this node knows them.</summary>
/// <remarks>
/// An announcement does not reveal its sender's key id, so each known key id must be tried against it.
/// These tries are limited per second, so that strangers cannot exhaust the CPU.
/// A replayed announcement only causes a dial, which fails when the handshake shows a different key.
/// </remarks>
/// <param name="self">The key id of this node, which also receives its own announcements.</param>
internal sealed class LocalPeers(KeyId self)
{
    private readonly KnownKeys _known = new(KeysMax);
    // The key ids that other peers have reported, each with the objects that it syncs.
    // They are kept apart from _known, so that such reports cannot evict the key ids that this node has learned itself.
    private readonly Dictionary<KeyId, HashSet<ContentHash>> _introduced = [];
    private readonly Dictionary<(string Host, int Port), SeenNode> _seen = [];
    private TimeSpan _windowStart;
    private int _proofsInWindow;

    /// <summary>The number of nodes that have announced themselves recently.</summary>
    public int Count => _seen.Count;

    /// <summary>Handles a received announcement. Returns the sender's key id if the key is known and the announcement is new, otherwise null.</summary>
    /// <param name="host">The sender's address, formatted as the host of a URI.</param>
    /// <param name="announcement">The announcement.</param>
    /// <param name="now">The current time.</param>
    public KeyId? Receive(string host, Announcement announcement, TimeSpan now)
    {
        var endpoint = (host, announcement.Port);
        if (_seen.TryGetValue(endpoint, out var before) && before.Announcement.Nonce.SequenceEqual(announcement.Nonce))
        {
            if (before.Key is not { } known || announcement.Matches(known)) before.At = now;
            return null;
        }
        if (!TrySpendProofs(now) || announcement.Matches(self)) return null;
        var key = _known.Find(announcement.Matches) ?? _introduced.Keys.Where(announcement.Matches).Cast<KeyId?>().FirstOrDefault();
        foreach (var (silent, seen) in _seen) if (now - seen.At > SeenTimeout) _seen.Remove(silent);
        // Ignore an unrecognized announcement from the address of a recognized node.
        // Otherwise a stranger could forge that address to remove the node from the table.
        if (key is null && _seen.GetValueOrDefault(endpoint)?.Key is not null) return null;
        if (_seen.Count >= SeenMax && !_seen.ContainsKey(endpoint)) _seen.Remove(_seen.MinBy(h => (h.Value.Key is not null, h.Value.At)).Key);
        _seen[endpoint] = new(announcement, key, now);
        return key;
    }

    /// <summary>Records that a key syncs an object. Returns false if that was already known.</summary>
    public bool Learn(KeyId key, ContentHash topic)
    {
        Recognize(key);
        return _known.Add(key, topic);
    }

    /// <summary>Records that the peer with this key id is assumed to sync every object, as a configured peer is.</summary>
    public void LearnForAll(KeyId key)
    {
        Recognize(key);
        _known.AddForAll(key);
    }

    /// <summary>
    /// Stores which objects a node syncs, according to other peers. This replaces the earlier list for that node.
    /// Returns true if the list was stored and the node has been seen on the local network.
    /// </summary>
    public bool Introduce(KeyId key, IReadOnlyCollection<ContentHash> topics)
    {
        _introduced.Remove(key, out var before);
        if (topics.Count == 0 || _introduced.Count >= KeysMax) return false;
        if (before is null) Recognize(key);
        _introduced.Add(key, [.. topics]);
        return _seen.Values.Any(seen => seen.Key == key);
    }

    /// <summary>Forgets which peers sync an object, because this node has deleted the object.</summary>
    public void Forget(ContentHash topic) => _known.Forget(topic);

    public bool SyncsTopic(KeyId key, ContentHash topic) => _known.SyncsTopic(key, topic) || _introduced.GetValueOrDefault(key)?.Contains(topic) == true;

    /// <summary>Returns the key ids and addresses of the nodes on the local network that sync an object.</summary>
    public IReadOnlyList<SwarmCandidate> CandidatesFor(ContentHash topic, TimeSpan now) =>
    [
        .. from endpoint in _seen
           let seen = endpoint.Value
           where now - seen.At <= SeenTimeout
           from key in seen.Key is { } known && SyncsTopic(known, topic) ? [known] : (KeyId[])[]
           select new SwarmCandidate(key, AddressOf(endpoint.Key.Host, seen.Announcement, key)),
    ];

    /// <summary>Returns all nodes on the local network, with the time since their last announcement. The key is null for unknown nodes.</summary>
    public IReadOnlyList<(string At, KeyId? Key, TimeSpan Ago)> All(TimeSpan now) =>
    [
        .. from endpoint in _seen
           let ago = now - endpoint.Value.At
           where ago <= SeenTimeout
           select ($"{endpoint.Key.Host}:{endpoint.Key.Port}", endpoint.Value.Key, ago),
    ];

    private static string AddressOf(string host, Announcement announcement, KeyId key) =>
        $"ws://{host}:{announcement.Port}/{Announcement.KnockPath}/{Announcement.KnockOf(key, announcement.Nonce)}";

    // A node may announce itself before its key id is known here. So this method tries a newly learned key id against all unidentified announcements.
    private void Recognize(KeyId key)
    {
        if (_known.Contains(key)) return;
        foreach (var seen in _seen.Values) if (seen.Key is null && seen.Announcement.Matches(key)) seen.Key = key;
    }

    private bool TrySpendProofs(TimeSpan now)
    {
        if (now - _windowStart >= TimeSpan.FromSeconds(1)) (_windowStart, _proofsInWindow) = (now, 0);
        return (_proofsInWindow += 1 + _known.Count + _introduced.Count) <= ProofsPerSecondMax;
    }

    private sealed class SeenNode(Announcement announcement, KeyId? key, TimeSpan at)
    {
        public Announcement Announcement => announcement;
        public KeyId? Key { get; set; } = key;
        public TimeSpan At { get; set; } = at;
    }

    /// <summary>
    /// The maximum number of key ids in each of two tables: those that this node has learned itself, and those that other peers have reported.
    /// </summary>
    public const int KeysMax = 4096;

    /// <summary>
    /// The maximum number of remembered nodes. At the limit, an unknown node is evicted first, otherwise the node that has been silent longest.
    /// </summary>
    public const int SeenMax = 256;

    /// <summary>How long a node counts as present after its last announcement. This tolerates lost announcements for three intervals.</summary>
    public static readonly TimeSpan SeenTimeout = 3.5 * Announcer.DefaultInterval;

    // The maximum number of HMACs per second spent on matching announcements to known key ids.
    // At this rate, they use a few percent of one core. Announcements over the limit are skipped, which is harmless because nodes repeat them.
    private const int ProofsPerSecondMax = 8 * KeysMax;
}
