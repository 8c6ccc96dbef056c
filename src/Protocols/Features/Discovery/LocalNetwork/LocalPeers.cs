using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Swarm;

namespace Hhs.Protocols.LocalDiscovery;

/// <summary>Nodes that are heard on the local network, and which of them are known here.</summary>
/// <remarks>
/// Whoever is heard is tried against the known keys. A replayed announcement leads to a dial that ends when the other key is proved, and strangers
/// can have only so much computed in a second.
/// </remarks>
/// <param name="self">Our own key id: we hear ourselves, too.</param>
internal sealed class LocalPeers(KeyId self)
{
    private readonly KnownKeys _known = new(KeysMax);
    private readonly Dictionary<KeyId, HashSet<ContentHash>> _introduced = [];   // apart, so that hearsay takes no known key's place
    private readonly Dictionary<(string Host, int Port), Heard> _heard = [];
    private TimeSpan _countedFrom;
    private int _computed;

    /// <summary>Nodes heard of late.</summary>
    public int Count => _heard.Count;

    /// <summary>A node is heard. Answers its key if it is known here, and was not heard like that before.</summary>
    /// <param name="host">Its address, as it stands in a URI.</param>
    /// <param name="said">What it says.</param>
    /// <param name="now">The time.</param>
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
        // Nobody takes a neighbour's place by using his address.
        if (key is null && _heard.GetValueOrDefault(place)?.Key is not null) return null;
        if (_heard.Count >= HeardMax && !_heard.ContainsKey(place)) _heard.Remove(_heard.MinBy(h => (h.Value.Key is not null, h.Value.At)).Key);
        _heard[place] = new(said, key, now);
        return key;
    }

    /// <summary>A key takes part in an object; false if that was known.</summary>
    public bool Learn(KeyId key, ContentHash topic)
    {
        Recognize(key);
        return _known.Add(key, topic);
    }

    /// <summary>A key may be asked for every object.</summary>
    public void LearnForAll(KeyId key)
    {
        Recognize(key);
        _known.AddForAll(key);
    }

    /// <summary>Members say that a key takes part in these objects, and in no others. Answers whether it has been heard here.</summary>
    public bool Introduce(KeyId key, IReadOnlyCollection<ContentHash> topics)
    {
        _introduced.Remove(key, out var before);
        if (topics.Count == 0 || _introduced.Count >= KeysMax) return false;
        if (before is null) Recognize(key);
        _introduced.Add(key, [.. topics]);
        return _heard.Values.Any(heard => heard.Key == key);
    }

    /// <summary>The object is not here any more.</summary>
    public void Forget(ContentHash topic) => _known.Forget(topic);

    public bool TakesPart(KeyId key, ContentHash topic) => _known.TakesPart(key, topic) || _introduced.GetValueOrDefault(key)?.Contains(topic) == true;

    /// <summary>Who of those that are near takes part in an object, and where each is called.</summary>
    public IReadOnlyList<SwarmCandidate> Near(ContentHash topic, TimeSpan now) =>
    [
        .. from place in _heard
           let heard = place.Value
           where now - heard.At <= HeardLasts
           from key in heard.Key is { } known && TakesPart(known, topic) ? [known] : (KeyId[])[]
           select new SwarmCandidate(key, AddressOf(place.Key.Host, heard.Said, key)),
    ];

    /// <summary>Everybody who is near, and how long ago he was heard. Strangers have no key.</summary>
    public IReadOnlyList<(string At, KeyId? Key, TimeSpan Ago)> All(TimeSpan now) =>
    [
        .. from place in _heard
           let ago = now - place.Value.At
           where ago <= HeardLasts
           select ($"{place.Key.Host}:{place.Key.Port}", place.Value.Key, ago),
    ];

    private static string AddressOf(string host, Announcement said, KeyId key) =>
        $"ws://{host}:{said.Port}/{Announcement.KnockPath}/{Announcement.KnockOf(key, said.Nonce)}";

    // He may have been heard before anybody told us of him.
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

    /// <summary>Keys that are recognized.</summary>
    public const int KeysMax = 4096;

    /// <summary>Nodes that are remembered. For a further one a stranger gives way, or who was not heard for longest.</summary>
    public const int HeardMax = 256;

    /// <summary>How long a node counts as near after it was heard: it may be missed three times.</summary>
    public static readonly TimeSpan HeardLasts = 3.5 * Announcer.UsualPause;

    // A few hundredths of a core. Who was passed over for that is heard again.
    private const int ProofsPerSecondMax = 8 * KeysMax;
}
