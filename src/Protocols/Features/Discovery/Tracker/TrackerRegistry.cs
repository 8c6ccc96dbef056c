using Hhs.Protocols.Tracker;

namespace Hhs.Protocols;

/// <summary>The client that sent a request to a tracker.</summary>
/// <param name="KeyId">The key id that the client proved in the handshake.</param>
/// <param name="Network">The client's source network. A full registry shares its capacity between networks.</param>
internal readonly record struct TrackerAsker(KeyId KeyId, string Network);

/// <summary>A tracker announcement in a form that can be saved and restored after a restart.</summary>
/// <param name="Topic">The announced topic.</param>
/// <param name="Peer">The peer that announced the topic.</param>
/// <param name="Network">The source network of the announcement.</param>
/// <param name="Expires">The expiry time, on the registry's clock.</param>
internal sealed record TrackerRegistration(string Topic, TrackerPeer Peer, string Network, TimeSpan Expires)
{
    /// <summary>The name that distinguishes running programs with the same key, or null if the peer sent none.</summary>
    public string? Instance { get; init; }
}

/// <summary>Registry of a tracker. It stores which peers have announced which topics, until the announcements expire.</summary>
/// <remarks>
/// <para>A client can announce only the key that it proved in the handshake.
/// A later announcement with the same key, instance and topic replaces the earlier one.
/// This holds even if the addresses differ or the registry is full.</para>
/// <para>When a topic or the whole registry is full, the IP networks share the capacity.
/// A newcomer from a smaller network evicts the newest announcement of the largest network.
/// Any other newcomer is not listed, and gets another chance when it renews.
/// Its request is still acknowledged, because the TypeScript client understands no other response.</para>
/// <para>If a response cannot list all peers, it picks them round-robin across networks. So many keys from a few networks cannot hide the other peers.</para>
/// <para>Times are measured from any fixed start, and must never decrease. Source: docs/protocol/trackers.md.</para>
/// </remarks>
/// <param name="settings">The limits.</param>
/// <param name="random">The random source for sampling peers.</param>
internal sealed class TrackerRegistry(TrackerSettings settings, IRandomSource random)
{
    private readonly Dictionary<string, NetworkShares> _topics = new(StringComparer.Ordinal);
    // The stored announcements, by key id and then by topic. Each list has one announcement for each running program (instance) that uses the key.
    private readonly Dictionary<KeyId, Dictionary<string, List<Registration>>> _byKey = [];
    private readonly NetworkShares _all = new();
    private readonly RandomChoices _choices = new(random);
    private long _serial;
    private TimeSpan _lastFullSweepAt = TimeSpan.MinValue;

    /// <summary>The relays that every answer lists first. A relay cannot announce a new object, and an Rdb host finds peers only at trackers.</summary>
    public IReadOnlyList<TrackerPeer> Relays { get; init; } = [];

    /// <summary>The number of stored announcements, including expired ones that have not been swept yet.</summary>
    public int Count => _all.Count;

    /// <summary>The total number of announcements that were evicted for others.</summary>
    public long Displaced { get; private set; }

    /// <summary>The total number of announcements that were not stored for lack of capacity.</summary>
    public long TurnedAway { get; private set; }

    /// <summary>Handles a request and returns the response.</summary>
    public TrackerResponse Answer(TrackerAsker asker, TrackerRequest request, TimeSpan now) => request switch
    {
        TrackerRequest.Announce announce => Announce(asker, announce, now),
        TrackerRequest.Leave leave => Leave(asker, leave),
        TrackerRequest.Query query => Query(query, now),
    };

    /// <summary>Removes the expired announcements and returns their number.</summary>
    public int Sweep(TimeSpan now)
    {
        var expired = _all.All.Where(r => r.Expires <= now).ToList();
        foreach (var registration in expired) Remove(registration);
        return expired.Count;
    }

    /// <summary>Returns all unexpired announcements, for passing to <see cref="Restore"/> after a restart.</summary>
    public IReadOnlyList<TrackerRegistration> Registrations(TimeSpan now) =>
    [
        .. _all.All.Where(r => r.Expires > now).Order(Registration.ByAge)
            .Select(r => new TrackerRegistration(r.Topic, r.Peer, r.Network, r.Expires) { Instance = r.Instance }),
    ];

    /// <summary>Restores a saved announcement, subject to the current limits. Returns false if the announcement has expired or does not fit.</summary>
    public bool Restore(TrackerRegistration registration, TimeSpan now)
    {
        var latest = now + settings.TtlMax;
        var expires = registration.Expires < latest ? registration.Expires : latest;
        if (expires <= now || !HasCapacityFor(registration.Peer.KeyId, [registration.Topic], now)) return false;
        return Put(registration.Topic, registration.Peer, registration.Instance, registration.Network, expires, now);
    }

    private TrackerResponse Announce(TrackerAsker asker, TrackerRequest.Announce announce, TimeSpan now)
    {
        if (announce.Peer.KeyId != asker.KeyId) return new TrackerResponse.Error(NotYourKey);
        if (!HasCapacityFor(asker.KeyId, announce.Entries.Select(e => e.Topic), now))
            return new TrackerResponse.Error($"too many topics: at most {settings.TopicsPerPeerMax} of one key");
        double[] ttls = new double[announce.Entries.Count];
        for (int i = 0; i < ttls.Length; i++)
        {
            var (topic, requestedTtl) = announce.Entries[i];
            ttls[i] = Math.Max(settings.TtlMin.TotalSeconds, Math.Min(settings.TtlMax.TotalSeconds, requestedTtl));
            // A peer without an address cannot be dialled, so it is not stored.
            if (announce.Peer.Addresses.Count == 0) Remove(topic, asker.KeyId, announce.Instance);
            else Put(topic, announce.Peer, announce.Instance, asker.Network, now + TimeSpan.FromSeconds(ttls[i]), now);
        }
        return new TrackerResponse.AnnounceAck(ttls);
    }

    private TrackerResponse.LeaveAck Leave(TrackerAsker asker, TrackerRequest.Leave leave)
    {
        foreach (string topic in leave.Topics) Remove(topic, asker.KeyId, leave.Instance);
        return new();
    }

    // As in the TypeScript version, the result may include the requesting client itself.
    private TrackerResponse.QueryResponse Query(TrackerRequest.Query query, TimeSpan now)
    {
        var topics = query.Topics.Distinct(StringComparer.Ordinal).ToList();
        int peersPerTopic = Math.Clamp(settings.PeersPerResponseMax / Math.Max(1, topics.Count), 1, settings.PeersPerAnswerMax);
        var relays = Relays.Where(relay => IsReachable(relay, query.Schemes)).ToList();
        int bytes = 0;
        var results = new List<TopicPeers>(topics.Count);
        foreach (string topic in topics)
        {
            var peers = new List<TrackerPeer>(relays);
            bytes += relays.Sum(BytesOf);
            if (_topics.TryGetValue(topic, out var found) && bytes < settings.ResponseBytesMax)
            {
                foreach (var registration in found.Sample(peersPerTopic, IsListed, _choices))
                {
                    bytes += BytesOf(registration.Peer);
                    if (bytes > settings.ResponseBytesMax) break;
                    peers.Add(registration.Peer);
                }
            }
            results.Add(new(topic, peers));
        }
        return new(results);

        // A relay's own announcement would list it twice.
        bool IsListed(Registration r) => r.Expires > now && IsReachable(r.Peer, query.Schemes) && !relays.Exists(relay => relay.KeyId == r.Peer.KeyId);
    }

    private static int BytesOf(TrackerPeer peer) => PeerBytes + peer.Addresses.Sum(a => a.Length + AddressBytes);

    private static bool IsReachable(TrackerPeer peer, IReadOnlyList<string> schemes) =>
        schemes.Count == 0 || peer.Addresses.Any(a => DialAddress.HasScheme(a, schemes));

    private bool HasCapacityFor(KeyId key, IEnumerable<string> topics, TimeSpan now)
    {
        var added = topics.ToHashSet(StringComparer.Ordinal);
        if (!_byKey.TryGetValue(key, out var byTopic)) return added.Count <= settings.TopicsPerPeerMax;
        added.ExceptWith(byTopic.Keys);
        if (byTopic.Count + added.Count <= settings.TopicsPerPeerMax) return true;
        foreach (var expired in byTopic.Values.SelectMany(registrations => registrations).Where(r => r.Expires <= now).ToList()) Remove(expired);
        return byTopic.Count + added.Count <= settings.TopicsPerPeerMax;
    }

    private bool Put(string topic, TrackerPeer peer, string? instance, string network, TimeSpan expires, TimeSpan now)
    {
        var registrations = RegistrationsOf(peer.KeyId, topic);
        var former = registrations.FirstOrDefault(r => r.Instance == instance);
        if (former?.Network == network)
        {
            (former.Peer, former.Expires) = (peer, expires);
            return true;
        }
        if (former is null && registrations.Count >= TrackerLimits.InstancesMax) former = registrations.MinBy(r => r.Expires);
        if (former is not null) Remove(former);   // The new announcement replaces an earlier one of the same key, so no capacity check is needed.
        else if (!TryFreeSlot(_topics.GetValueOrDefault(topic), network, now))
        {
            TurnedAway++;
            return false;
        }
        Add(new(topic, network, ++_serial) { Peer = peer, Instance = instance, Expires = expires });
        return true;
    }

    private bool TryFreeSlot(NetworkShares? topic, string network, TimeSpan now)
    {
        if (topic?.Count >= settings.PeersPerTopicMax)
        {
            foreach (var expired in topic.All.Where(r => r.Expires <= now).ToList()) Remove(expired);
        }
        if (topic?.Count >= settings.PeersPerTopicMax) return TryEvict(topic, network);
        if (_all.Count >= settings.EntriesMax && now - FullSweepInterval >= _lastFullSweepAt)
        {
            _lastFullSweepAt = now;
            Sweep(now);
        }
        return _all.Count < settings.EntriesMax || TryEvict(_all, network);
    }

    private bool TryEvict(NetworkShares from, string network)
    {
        if (!from.TryChooseEvicted(network, out var evicted)) return false;
        Remove(evicted);
        Displaced++;
        return true;
    }

    private List<Registration> RegistrationsOf(KeyId key, string topic) =>
        _byKey.TryGetValue(key, out var byTopic) && byTopic.TryGetValue(topic, out var registrations) ? registrations : [];

    private void Add(Registration registration)
    {
        var (key, topic) = (registration.Peer.KeyId, registration.Topic);
        if (!_topics.TryGetValue(topic, out var shares)) _topics.Add(topic, shares = new());
        if (!_byKey.TryGetValue(key, out var byTopic)) _byKey.Add(key, byTopic = new(StringComparer.Ordinal));
        if (!byTopic.TryGetValue(topic, out var registrations)) byTopic.Add(topic, registrations = []);
        shares.Add(registration);
        registrations.Add(registration);
        _all.Add(registration);
    }

    private void Remove(string topic, KeyId key, string? instance)
    {
        if (RegistrationsOf(key, topic).Find(r => r.Instance == instance) is { } registration) Remove(registration);
    }

    private void Remove(Registration registration)
    {
        var (key, topic) = (registration.Peer.KeyId, registration.Topic);
        var (shares, byTopic) = (_topics[topic], _byKey[key]);
        shares.Remove(registration);
        byTopic[topic].Remove(registration);
        _all.Remove(registration);
        if (shares.Count == 0) _topics.Remove(topic);
        if (byTopic[topic].Count == 0) byTopic.Remove(topic);
        if (byTopic.Count == 0) _byKey.Remove(key);
    }

    // The error text is copied from the TypeScript implementation, so that users who search for the message find the same results.
    private const string NotYourKey = "peer keyId does not match authenticated identity";

    // The approximate JSON overhead of a peer and of an address, in bytes.
    private const int PeerBytes = 80, AddressBytes = 3;
    private static readonly TimeSpan FullSweepInterval = TimeSpan.FromSeconds(1);
}
