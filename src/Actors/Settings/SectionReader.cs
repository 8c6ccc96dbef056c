using System.Net;
using Akka.Configuration;
using Hhs.Actors.Attachments;
using Hhs.Actors.Discovery;
using Hhs.Actors.Mesh;
using Hhs.Actors.Relay;
using Hhs.Actors.Tracker;
using Hhs.Protocols;
using Hhs.Protocols.Sync;
using Hhs.Protocols.Tracker;

namespace Hhs.Actors;

/// <summary>Reads the sections of a node's configuration.</summary>
internal sealed class SectionReader(Config config) : ConfigReader(config)
{
    public Uri Address(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var address)
            ? address
            : throw new ConfigurationException($"hhs.listen: '{text}' is not an address, such as ws://127.0.0.1:4000");

    public PeerAddress Peer(string text) =>
        PeerAddress.TryParse(text, out var address, out string why) ? address : throw new ConfigurationException($"hhs.peers: {why}");

    public PeerAddress Relay(string text) => PeerAddress.TryParse(text, out var address, out string why) && address.Endpoint.Scheme is "ws" or "wss" ? address
        : throw new ConfigurationException($"hhs.via: {(why.Length > 0 ? why : $"'{text}' is not a relay's address: expected KEYID@wss://HOST")}");

    public Uri Announced(string text) =>
        DialAddress.IsValid(text) && Uri.TryCreate(text, UriKind.Absolute, out var address)
            ? address
            : throw new ConfigurationException($"hhs.announce: '{text}' is not an address, such as wss://node.example:443");

    public string FormerAddress(string text) =>
        text.Contains('/', StringComparison.Ordinal) && !text.Contains("://", StringComparison.Ordinal)
            ? text
            : throw new ConfigurationException($"hhs.former-addresses: '{text}' is not a host with a path, such as app.example/sync");

    /// <summary>
    /// Parses a web origin, such as <c>https://app.example</c>, and returns it as browsers send it, without a default port.
    /// Accepts <c>*</c>, and throws if the text includes a path.
    /// </summary>
    public string Origin(string text)
    {
        if (text == "*") return text;
        if (Uri.TryCreate(text, UriKind.Absolute, out var site) && site.Host.Length > 0 && InvitedEndpoint.HostOf(site) is { } host)
        {
            site = new UriBuilder(site) { Host = host }.Uri;
            if (site.GetLeftPart(UriPartial.Authority) is var origin && site.AbsoluteUri.TrimEnd('/') == origin) return origin;
        }
        throw new ConfigurationException($"hhs.transport.origins: '{text}' is not a site, such as https://app.example");
    }

    public IPNetwork Proxy(string text)
    {
        bool isIPv6 = text.Contains(':', StringComparison.Ordinal);
        string whole = text.Contains('/', StringComparison.Ordinal) ? text : $"{text}/{(isIPv6 ? 128 : 32)}";
        // Require four parts in an IPv4 address, because .NET would read 172.17/16 as 172.0.0.17/16.
        if ((isIPv6 || text.Count('.') == 3) && IPNetwork.TryParse(whole, out var network)) return network;
        throw new ConfigurationException($"hhs.transport.trusted-proxies: '{text}' is not an IP address or a network, such as 172.17.0.1 or 10.0.0.0/8");
    }

    public TrackerAddress Tracker(string text) =>
        TrackerAddress.TryParse(text, out var address, out string why) ? address : throw new ConfigurationException($"hhs.trackers: {why}");

    public AttachmentSettings Attachments() => new()
    {
        FetchMax = LongBytesOrZero("hhs.attachments.fetch-max"),
        ObjectBytesMax = LongBytes("hhs.attachments.object-bytes-max"),
        FreeMin = LongBytesOrZero("hhs.attachments.free-min"),
        KeepDays = Count("hhs.attachments.keep-days"),
    };

    public TrackerClientSettings TrackerClient() => new()
    {
        Ttl = Time("hhs.tracker-client.ttl"),
        GatherFor = Time("hhs.tracker-client.gather-for"),
        TopicsPerRequestMax = Count("hhs.tracker-client.topics-per-request-max"),
        RequestsPerMinuteMax = Count("hhs.tracker-client.requests-per-minute-max"),
        CandidatesMax = Count("hhs.tracker-client.candidates-max"),
        RetryMin = Time("hhs.tracker-client.retry-min"),
        RetryMax = Time("hhs.tracker-client.retry-max"),
        ExchangeTimeout = Time("hhs.tracker-client.exchange-timeout"),
        LeaveTimeout = Time("hhs.tracker-client.leave-timeout"),
    };

    public TrackerServerSettings TrackerServer() =>
        Time("hhs.tracker.ttl-min") <= Time("hhs.tracker.ttl-max")
            ? ReadTracker()
            : throw new ConfigurationException("hhs.tracker.ttl-min must not be above hhs.tracker.ttl-max");

    private TrackerServerSettings ReadTracker() => new()
    {
        ConnectionsMax = Count("hhs.tracker.connections-max"),
        ConnectionsPerAddressMax = Count("hhs.tracker.connections-per-address-max"),
        HandshakeTimeout = Time("hhs.tracker.handshake-timeout"),
        SweepEvery = Time("hhs.tracker.sweep-every"),
        Registry = new()
        {
            TtlMin = Time("hhs.tracker.ttl-min"),
            TtlMax = Time("hhs.tracker.ttl-max"),
            EntriesMax = Count("hhs.tracker.entries-max"),
            PeersPerTopicMax = Count("hhs.tracker.peers-per-topic-max"),
            TopicsPerPeerMax = Count("hhs.tracker.topics-per-peer-max"),
            PeersPerAnswerMax = Count("hhs.tracker.peers-per-answer-max"),
            PeersPerResponseMax = Count("hhs.tracker.peers-per-response-max"),
            ResponseBytesMax = Bytes("hhs.tracker.response-bytes-max"),
            RequestsPerKeyMax = Count("hhs.tracker.requests-per-key-max"),
            RequestsPerAddressMax = Count("hhs.tracker.requests-per-address-max"),
            RequestWindow = Time("hhs.tracker.request-window"),
        },
    };

    public RelaySettings Relay() => new()
    {
        Enabled = Flag("hhs.relay.enabled"),
        Allow = [.. Strings("hhs.relay.allow").Select(Allowed)],
        ServeAll = Flag("hhs.relay.serve-all"),
        MembersOnly = Flag("hhs.relay.members-only"),
        Blind = Flag("hhs.relay.blind"),
        Doors = new()
        {
            NodesMax = Count("hhs.relay.doors.nodes-max"),
            NodesPerKeyMax = Count("hhs.relay.doors.nodes-per-key-max"),
            NodesPerNetworkMax = Count("hhs.relay.doors.nodes-per-network-max"),
            WaitingMax = Count("hhs.relay.doors.waiting-max"),
            AnswerWithin = Time("hhs.relay.doors.answer-within"),
            CallsPerMinuteMax = Count("hhs.relay.doors.calls-per-minute-max"),
            PassedMax = Count("hhs.relay.doors.passed-max"),
            PassedPerNodeMax = Count("hhs.relay.doors.passed-per-node-max"),
            BytesPerSecondMax = Bytes("hhs.relay.doors.bytes-per-second-max"),
        },
        FetchesMax = Count("hhs.relay.fetches-max"),
        FetchesPerKeyMax = Count("hhs.relay.fetches-per-key-max"),
        SweepEvery = Time("hhs.relay.sweep-every"),
        Quotas = new()
        {
            ObjectsMax = Count("hhs.relay.objects-max"),
            ObjectsPerKeyGiven = OrAuto("hhs.relay.objects-per-key-max", Count),
            BytesMax = LongBytes("hhs.relay.bytes-max"),
            BytesPerKeyGiven = OrAuto("hhs.relay.bytes-per-key-max", LongBytes),
            ObjectBytesMax = LongBytes("hhs.relay.object-bytes-max"),
            Retain = Time("hhs.relay.retain"),
            DeleteUnused = Flag("hhs.relay.delete-unused"),
        },
        Push = new()
        {
            Enabled = Flag("hhs.relay.push.enabled"),
            Contact = Text("hhs.relay.push.contact") is { Length: > 0 } contact ? PushContact(contact) : null,
            Services = Strings("hhs.relay.push.services") is [_, ..] services
                ? [.. services.Select(PushService)]
                : throw new ConfigurationException("hhs.relay.push.services must be a list with at least one host"),
            Delay = Time("hhs.relay.push.delay"),
            QuietTime = Time("hhs.relay.push.quiet-time"),
        },
    };

    private static string PushContact(string text) =>
        VapidTokens.IsContact(text)
            ? text
            : throw new ConfigurationException($"hhs.relay.push.contact: '{text}' is not a contact, such as mailto:ann@club.example or https://club.example");

    private static string PushService(string text) =>
        PushServices.IsValid(text)
            ? text
            : throw new ConfigurationException($"hhs.relay.push.services: '{text}' is not a host or an origin in lower case, such as push.example");

    private static KeyId Allowed(string text) =>
        KeyId.TryParse(text, out var key)
            ? key
            : throw new ConfigurationException($"hhs.relay.allow: '{text}' is not a key id: 44 characters of Base64, as 'hhs id' shows them");

    public MeshSettings Mesh() => new()
    {
        SessionsMax = Count("hhs.mesh.sessions-max"),
        SessionsPerKeyMax = Count("hhs.mesh.sessions-per-key-max"),
        DialsMax = Count("hhs.mesh.dials-max"),
        DialsPerSecondMax = Count("hhs.mesh.dials-per-second-max"),
        RedialMin = Time("hhs.mesh.redial-min"),
        RedialMax = Time("hhs.mesh.redial-max"),
        HandshakeTimeout = Time("hhs.mesh.handshake-timeout"),
        PingEvery = Time("hhs.mesh.ping-every"),
        PingTimeout = Time("hhs.mesh.ping-timeout"),
        IdleTimeout = Time("hhs.mesh.idle-timeout"),
        ChargesMax = Count("hhs.mesh.charges-max"),
        ChargesForgivenPerMinute = Count("hhs.mesh.charges-forgiven-per-minute"),
        DeclinedTopicsMax = Count("hhs.mesh.declined-topics-max"),
        OfferAgainEvery = Time("hhs.mesh.offer-again-every"),
        OfferAgainMax = Time("hhs.mesh.offer-again-max"),
    };

    public DiscoverySettings Discovery() => new()
    {
        PoolReuse = Flag("hhs.discovery.pool-reuse"),
        NextSourceAfter = Time("hhs.discovery.next-source-after"),
        Swarm = new()
        {
            TargetPeers = Count("hhs.discovery.target-peers"),
            CandidatesMax = Count("hhs.discovery.candidates-max"),
            DiscoverEvery = Time("hhs.discovery.discover-every"),
            DiscoverMax = Time("hhs.discovery.discover-max"),
            ExploreEvery = Time("hhs.discovery.explore-every"),
            ExploreMax = Time("hhs.discovery.explore-max"),
            PeersMax = Count("hhs.discovery.peers-max"),
            VisitFor = Time("hhs.discovery.visit-for"),
            DialsMax = Count("hhs.discovery.dials-max"),
            DialPatience = Time("hhs.discovery.dial-patience"),
            RedialMin = Time("hhs.discovery.redial-min"),
            RedialMax = Time("hhs.discovery.redial-max"),
        },
    };

    public SyncSettings Sync() => new()
    {
        AnnounceEvery = Time("hhs.sync.announce-every"),
        AutoPayloadGrace = Time("hhs.sync.auto-payload-grace"),
        BackOffMin = Time("hhs.sync.back-off-min"),
        BackOffMax = Time("hhs.sync.back-off-max"),
        ChargeMax = Count("hhs.sync.charge-max"),
        DeferredEntriesMax = Count("hhs.sync.deferred-entries-max"),
        GossipTree = Flag("hhs.sync.gossip-tree"),
        HeadersPerResponseMax = Count("hhs.sync.headers-per-response-max"),
        InFlightBytesMax = Bytes("hhs.sync.in-flight-bytes-max"),
        InFlightBytesPerPeerMax = Bytes("hhs.sync.in-flight-bytes-per-peer-max"),
        KeepAliveEvery = Time("hhs.sync.keep-alive-every"),
        LazyAfter = Time("hhs.sync.lazy-after"),
        LazyPeersMax = Count("hhs.sync.lazy-peers-max"),
        NativeStageEntries = Count("hhs.sync.native-stage-entries"),
        OriginalStageEntries = Count("hhs.sync.original-stage-entries"),
        Patience = Time("hhs.sync.patience"),
        PeersMax = Count("hhs.sync.peers-max"),
        PendingEntriesMax = Count("hhs.sync.pending-entries-max"),
        PendingEntriesPerPeerMax = Count("hhs.sync.pending-entries-per-peer-max"),
        PendingPayloadBytesMax = Bytes("hhs.sync.pending-payload-bytes-max"),
        FloodPeersMax = Count("hhs.sync.flood-peers-max"),
        PruneAfter = Time("hhs.sync.prune-after"),
        PushBackEvery = Time("hhs.sync.push-back-every"),
        RefusedEntriesMax = Count("hhs.sync.refused-entries-max"),
        RequestTimeout = Time("hhs.sync.request-timeout"),
        RequestsQueuedMax = Count("hhs.sync.requests-queued-max"),
        RetellEvery = Time("hhs.sync.retell-every"),
        StallTimeout = Time("hhs.sync.stall-timeout"),
        WaitingBytesMax = Bytes("hhs.sync.waiting-bytes-max"),
        WaitingBytesOfAllMax = Bytes("hhs.sync.waiting-bytes-of-all-max"),
    };
}
