using System.Diagnostics;
using Hhs.Model;
using Hhs.Model.Identity;

namespace Hhs.Protocols.Tracker;

/// <summary>Client of a tracker: its key, and the network that it asks from.</summary>
/// <param name="KeyId">The key that the handshake proved.</param>
/// <param name="Network">The network that the connection came from: what a full registry is shared out between.</param>
[EditorBrowsable(Never)] public readonly record struct TrackerAsker(KeyId KeyId, string Network);

/// <summary>An announcement, for keeping it over a restart.</summary>
/// <param name="Topic">The topic.</param>
/// <param name="Peer">Who announced it.</param>
/// <param name="Network">Where the announcement came from.</param>
/// <param name="Expires">When it is forgotten, on the registry's clock.</param>
[EditorBrowsable(Never)] public sealed record TrackerRegistration(string Topic, TrackerPeer Peer, string Network, TimeSpan Expires)
{
    /// <summary>Which of the programs with that key; null if it did not say.</summary>
    public string? Instance { get; init; }
}

/// <summary>Registry of a tracker: who announced which topics, until when.</summary>
/// <remarks>
/// Times are since any fixed start, and never go back. An announcement is of the key that the handshake proved, and of no
/// other; a later one of the same key, instance and topic takes the place of the former, also with other addresses.
/// What is full (a topic, or everything) is shared out between networks: the newest announcement of the network that has most
/// makes room, for a network that would have less; else the newcomer is not listed. It is acknowledged all the same, since the
/// protocol has no other word that the original's client understands, and is tried again when it announces again. Announcing
/// again never needs room. An answer that cannot name all takes from each network in turn, so that keys without number from a few
/// networks do not hide the others. Source: docs/protocol/trackers.md.
/// </remarks>
/// <param name="settings">Bounds.</param>
/// <param name="random">For samples.</param>
[EditorBrowsable(Never)] public sealed class TrackerRegistry(TrackerSettings settings, IRandomSource random)
{
    private readonly Dictionary<string, NetworkShares> _topics = new(StringComparer.Ordinal);
    private readonly Dictionary<KeyId, Dictionary<string, List<Registration>>> _ofKeys = [];   // by topic, one an instance
    private readonly NetworkShares _all = new();
    private readonly Dice _dice = new(random);
    private long _serial;
    private TimeSpan _sweptForRoom = TimeSpan.MinValue;

    /// <summary>Announcements held, among them those that expired since the last sweep.</summary>
    public int Count => _all.Count;

    /// <summary>Announcements that made room for others, since the start.</summary>
    public long Displaced { get; private set; }

    /// <summary>Announcements that found no room, since the start.</summary>
    public long TurnedAway { get; private set; }

    /// <summary>Carries out a request.</summary>
    public TrackerResponse Answer(TrackerAsker asker, TrackerRequest request, TimeSpan now) => request switch
    {
        TrackerRequest.Announce announce => Announce(asker, announce, now),
        TrackerRequest.Leave leave => Leave(asker, leave),
        TrackerRequest.Query query => Query(query, now),
        _ => throw new UnreachableException(request.GetType().Name),
    };

    /// <summary>Forgets what has expired; answers how many announcements that were.</summary>
    public int Sweep(TimeSpan now)
    {
        var expired = _all.All.Where(r => r.Expires <= now).ToList();
        foreach (var registration in expired) Forget(registration);
        return expired.Count;
    }

    /// <summary>What is held and has not expired, to be given to <see cref="Restore"/> after a restart.</summary>
    public IReadOnlyList<TrackerRegistration> Registrations(TimeSpan now) =>
    [
        .. _all.All.Where(r => r.Expires > now).Order(Registration.ByAge)
            .Select(r => new TrackerRegistration(r.Topic, r.Peer, r.Network, r.Expires) { Instance = r.Instance }),
    ];

    /// <summary>Takes back an announcement from before a restart, within the bounds of now; false if there is no room, or it has expired.</summary>
    public bool Restore(TrackerRegistration registration, TimeSpan now)
    {
        var latest = now + settings.TtlMax;
        var expires = registration.Expires < latest ? registration.Expires : latest;
        if (expires <= now || !HasRoomFor(registration.Peer.KeyId, [registration.Topic], now)) return false;
        return Put(registration.Topic, registration.Peer, registration.Instance, registration.Network, expires, now);
    }

    private TrackerResponse Announce(TrackerAsker asker, TrackerRequest.Announce announce, TimeSpan now)
    {
        if (announce.Peer.KeyId != asker.KeyId) return new TrackerResponse.Error(NotYourKey);
        if (!HasRoomFor(asker.KeyId, announce.Entries.Select(e => e.Topic), now))
            return new TrackerResponse.Error($"too many topics: at most {settings.TopicsPerPeerMax} of one key");
        double[] ttls = new double[announce.Entries.Count];
        for (int i = 0; i < ttls.Length; i++)
        {
            var (topic, asked) = announce.Entries[i];
            ttls[i] = Math.Max(settings.TtlMin.TotalSeconds, Math.Min(settings.TtlMax.TotalSeconds, asked));
            // Who has no address cannot be dialled, and is not worth a place.
            if (announce.Peer.Addresses.Count == 0) Forget(topic, asker.KeyId, announce.Instance);
            else Put(topic, announce.Peer, announce.Instance, asker.Network, now + TimeSpan.FromSeconds(ttls[i]), now);
        }
        return new TrackerResponse.AnnounceAck(ttls);
    }

    private TrackerResponse.LeaveAck Leave(TrackerAsker asker, TrackerRequest.Leave leave)
    {
        foreach (string topic in leave.Topics) Forget(topic, asker.KeyId, leave.Instance);
        return new();
    }

    // The asker itself is among the answers, as with the original.
    private TrackerResponse.QueryResponse Query(TrackerRequest.Query query, TimeSpan now)
    {
        var topics = query.Topics.Distinct(StringComparer.Ordinal).ToList();
        int most = Math.Clamp(settings.PeersPerResponseMax / Math.Max(1, topics.Count), 1, settings.PeersPerAnswerMax);
        int bytes = 0;
        var results = new List<TopicPeers>(topics.Count);
        foreach (string topic in topics)
        {
            var peers = new List<TrackerPeer>();
            if (_topics.TryGetValue(topic, out var found) && bytes < settings.ResponseBytesMax)
            {
                foreach (var registration in found.Sample(most, r => r.Expires > now && IsReachable(r.Peer, query.Schemes), _dice))
                {
                    bytes += PeerBytes + registration.Peer.Addresses.Sum(a => a.Length + AddressBytes);
                    if (bytes > settings.ResponseBytesMax) break;
                    peers.Add(registration.Peer);
                }
            }
            results.Add(new(topic, peers));
        }
        return new(results);
    }

    private static bool IsReachable(TrackerPeer peer, IReadOnlyList<string> schemes) =>
        schemes.Count == 0 || peer.Addresses.Any(a => DialAddress.HasScheme(a, schemes));

    private bool HasRoomFor(KeyId key, IEnumerable<string> topics, TimeSpan now)
    {
        var added = topics.ToHashSet(StringComparer.Ordinal);
        if (!_ofKeys.TryGetValue(key, out var held)) return added.Count <= settings.TopicsPerPeerMax;
        added.ExceptWith(held.Keys);
        if (held.Count + added.Count <= settings.TopicsPerPeerMax) return true;
        foreach (var expired in held.Values.SelectMany(mine => mine).Where(r => r.Expires <= now).ToList()) Forget(expired);
        return held.Count + added.Count <= settings.TopicsPerPeerMax;
    }

    private bool Put(string topic, TrackerPeer peer, string? instance, string network, TimeSpan expires, TimeSpan now)
    {
        var mine = Of(peer.KeyId, topic);
        var former = mine.FirstOrDefault(r => r.Instance == instance);
        if (former?.Network == network)
        {
            (former.Peer, former.Expires) = (peer, expires);
            return true;
        }
        if (former is null && mine.Count >= TrackerLimits.InstancesMax) former = mine.MinBy(r => r.Expires);
        if (former is not null) Forget(former);   // its own place is free now, so there is room
        else if (!MakeRoom(_topics.GetValueOrDefault(topic), network, now))
        {
            TurnedAway++;
            return false;
        }
        Add(new(topic, network, ++_serial) { Peer = peer, Instance = instance, Expires = expires });
        return true;
    }

    private bool MakeRoom(NetworkShares? topic, string network, TimeSpan now)
    {
        if (topic?.Count >= settings.PeersPerTopicMax)
        {
            foreach (var expired in topic.All.Where(r => r.Expires <= now).ToList()) Forget(expired);
        }
        if (topic?.Count >= settings.PeersPerTopicMax) return Displace(topic, network);
        if (_all.Count >= settings.EntriesMax && now - SweepForRoomEvery >= _sweptForRoom)
        {
            _sweptForRoom = now;
            Sweep(now);
        }
        return _all.Count < settings.EntriesMax || Displace(_all, network);
    }

    private bool Displace(NetworkShares from, string network)
    {
        if (!from.TryYield(network, out var who)) return false;
        Forget(who);
        Displaced++;
        return true;
    }

    private List<Registration> Of(KeyId key, string topic) => _ofKeys.TryGetValue(key, out var held) && held.TryGetValue(topic, out var mine) ? mine : [];

    private void Add(Registration registration)
    {
        var (key, topic) = (registration.Peer.KeyId, registration.Topic);
        if (!_topics.TryGetValue(topic, out var shares)) _topics.Add(topic, shares = new());
        if (!_ofKeys.TryGetValue(key, out var held)) _ofKeys.Add(key, held = new(StringComparer.Ordinal));
        if (!held.TryGetValue(topic, out var mine)) held.Add(topic, mine = []);
        shares.Add(registration);
        mine.Add(registration);
        _all.Add(registration);
    }

    private void Forget(string topic, KeyId key, string? instance)
    {
        if (Of(key, topic).Find(r => r.Instance == instance) is { } registration) Forget(registration);
    }

    private void Forget(Registration registration)
    {
        var (key, topic) = (registration.Peer.KeyId, registration.Topic);
        var (shares, held) = (_topics[topic], _ofKeys[key]);
        shares.Remove(registration);
        held[topic].Remove(registration);
        _all.Remove(registration);
        if (shares.Count == 0) _topics.Remove(topic);
        if (held[topic].Count == 0) held.Remove(topic);
        if (held.Count == 0) _ofKeys.Remove(key);
    }

    // The original's words, which its users may look for.
    private const string NotYourKey = "peer keyId does not match authenticated identity";

    // What JSON adds to a peer and to an address, about.
    private const int PeerBytes = 80, AddressBytes = 3;
    private static readonly TimeSpan SweepForRoomEvery = TimeSpan.FromSeconds(1);
}
