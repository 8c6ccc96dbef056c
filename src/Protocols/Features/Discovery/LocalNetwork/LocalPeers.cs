using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Swarm;

namespace Hhs.Protocols.LocalDiscovery;

/// <summary>Table of the nodes that have announced themselves on the local network, with their key ids if this node knows them.</summary>
/// <remarks>
/// Each new announcement is tested against the known keys. The number of tests per second is limited, so that strangers cannot exhaust the CPU.
/// A replayed announcement only causes a dial, which fails when the handshake shows a different key.
/// </remarks>
/// <param name="self">The key id of this node, which also receives its own announcements.</param>
internal sealed class LocalPeers(KeyId self)
{
    private readonly KnownKeys _known = new(KeysMax);
    // Keys from peer exchange are stored separately, so that they cannot evict known keys.
    private readonly Dictionary<KeyId, HashSet<ContentHash>> _introduced = [];
    private readonly Dictionary<(string Host, int Port), Heard> _heard = [];
    private TimeSpan _countedFrom;
    private int _computed;

    /// <summary>The number of nodes that have announced themselves recently.</summary>
    public int Count => _heard.Count;

    /// <summary>Handles a received announcement. Returns the sender's key id if the key is known and the announcement is new, otherwise null.</summary>
    /// <param name="host">The sender's address, formatted as the host of a URI.</param>
    /// <param name="said">The announcement.</param>
    /// <param name="now">The current time.</param>
    public KeyId? Hear(string host, Announcement said, TimeSpan now)
    {
        var place = (host, said.Port);
        if (_heard.TryGetValue(place, out var before) && before.Said.Nonce.SequenceEqual(said.Nonce))
        {
            if (before.Key is not { } known || said.IsOf(known)) before.At = now;
            return null;
        }
        if (!MayCompute(now) || said.IsOf(self)) return null;
        var key = _known.Find(said.IsOf) ?? _introduced.Keys.Where(said.IsOf).Cast<KeyId?>().FirstOrDefault();
        foreach (var (silent, heard) in _heard) if (now - heard.At > HeardLasts) _heard.Remove(silent);
        // A stranger must not replace a known node by using that node's address.
        if (key is null && _heard.GetValueOrDefault(place)?.Key is not null) return null;
        if (_heard.Count >= HeardMax && !_heard.ContainsKey(place)) _heard.Remove(_heard.MinBy(h => (h.Value.Key is not null, h.Value.At)).Key);
        _heard[place] = new(said, key, now);
        return key;
    }

    /// <summary>Records that a key syncs an object. Returns false if that was already known.</summary>
    public bool Learn(KeyId key, ContentHash topic)
    {
        Recognize(key);
        return _known.Add(key, topic);
    }

    /// <summary>Records that a key may be asked for every object.</summary>
    public void LearnForAll(KeyId key)
    {
        Recognize(key);
        _known.AddForAll(key);
    }

    /// <summary>
    /// Replaces the objects that, according to peer exchange, a key syncs. Returns true if the key was stored and is present on the local network.
    /// </summary>
    public bool Introduce(KeyId key, IReadOnlyCollection<ContentHash> topics)
    {
        _introduced.Remove(key, out var before);
        if (topics.Count == 0 || _introduced.Count >= KeysMax) return false;
        if (before is null) Recognize(key);
        _introduced.Add(key, [.. topics]);
        return _heard.Values.Any(heard => heard.Key == key);
    }

    /// <summary>Removes an object that this node has dropped.</summary>
    public void Forget(ContentHash topic) => _known.Forget(topic);

    public bool TakesPart(KeyId key, ContentHash topic) => _known.TakesPart(key, topic) || _introduced.GetValueOrDefault(key)?.Contains(topic) == true;

    /// <summary>Returns the key ids and addresses of the nodes on the local network that sync an object.</summary>
    public IReadOnlyList<SwarmCandidate> Near(ContentHash topic, TimeSpan now) =>
    [
        .. from place in _heard
           let heard = place.Value
           where now - heard.At <= HeardLasts
           from key in heard.Key is { } known && TakesPart(known, topic) ? [known] : (KeyId[])[]
           select new SwarmCandidate(key, AddressOf(place.Key.Host, heard.Said, key)),
    ];

    /// <summary>Returns all nodes on the local network, with the time since their last announcement. The key is null for unknown nodes.</summary>
    public IReadOnlyList<(string At, KeyId? Key, TimeSpan Ago)> All(TimeSpan now) =>
    [
        .. from place in _heard
           let ago = now - place.Value.At
           where ago <= HeardLasts
           select ($"{place.Key.Host}:{place.Key.Port}", place.Value.Key, ago),
    ];

    private static string AddressOf(string host, Announcement said, KeyId key) =>
        $"ws://{host}:{said.Port}/{Announcement.KnockPath}/{Announcement.KnockOf(key, said.Nonce)}";

    // Tests the stored announcements against a new key, because the node may have announced itself before its key was known.
    private void Recognize(KeyId key)
    {
        if (_known.Contains(key)) return;
        foreach (var heard in _heard.Values) if (heard.Key is null && heard.Said.IsOf(key)) heard.Key = key;
    }

    private bool MayCompute(TimeSpan now)
    {
        if (now - _countedFrom >= TimeSpan.FromSeconds(1)) (_countedFrom, _computed) = (now, 0);
        return (_computed += 1 + _known.Count + _introduced.Count) <= ProofsPerSecondMax;
    }

    private sealed class Heard(Announcement said, KeyId? key, TimeSpan at)
    {
        public Announcement Said => said;
        public KeyId? Key { get; set; } = key;
        public TimeSpan At { get; set; } = at;
    }

    /// <summary>The maximum number of known keys, and also of keys from peer exchange.</summary>
    public const int KeysMax = 4096;

    /// <summary>
    /// The maximum number of remembered nodes. At the limit, an unknown node is evicted first, otherwise the node that has been silent longest.
    /// </summary>
    public const int HeardMax = 256;

    /// <summary>How long a node counts as present after its last announcement. This tolerates lost announcements for three intervals.</summary>
    public static readonly TimeSpan HeardLasts = 3.5 * Announcer.UsualPause;

    // This limit costs a few percent of one core. A node whose announcement is skipped will announce itself again.
    private const int ProofsPerSecondMax = 8 * KeysMax;
}
