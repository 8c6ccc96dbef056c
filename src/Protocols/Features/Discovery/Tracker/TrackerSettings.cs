namespace Hhs.Protocols.Tracker;

/// <summary>Limits of a tracker's registry and of the requests to it. HOCON: <c>hhs.tracker</c>.</summary>
public sealed record TrackerSettings
{
    /// <summary>The minimum time to live of an announcement. A shorter requested time is raised to this value.</summary>
    public TimeSpan TtlMin { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>The maximum time to live of an announcement. A longer requested time is lowered to this value.</summary>
    public TimeSpan TtlMax { get; init; } = TimeSpan.FromSeconds(600);

    /// <summary>The maximum total number of announcements. <see cref="TrackerRegistry"/> describes the eviction at this limit.</summary>
    public int EntriesMax { get; init; } = 65_536;

    /// <summary>The maximum number of peers stored for one topic. <see cref="TrackerRegistry"/> describes the eviction at this limit.</summary>
    public int PeersPerTopicMax { get; init; } = 256;

    /// <summary>The maximum number of topics that one key may have announced at a time. An announcement beyond this limit gets an error response.</summary>
    public int TopicsPerPeerMax { get; init; } = 1024;

    /// <summary>The maximum number of peers per topic in a response. If a topic has more, a random sample is returned.</summary>
    public int PeersPerAnswerMax { get; init; } = 32;

    /// <summary>The maximum total number of peers in a response, divided equally between its topics.</summary>
    public int PeersPerResponseMax { get; init; } = 512;

    /// <summary>The approximate maximum size of the peers in one response, in bytes. Further peers are omitted.</summary>
    public int ResponseBytesMax { get; init; } = 256 << 10;

    /// <summary>The maximum number of requests from one key per <see cref="RequestWindow"/>. Further requests get an error response.</summary>
    public int RequestsPerKeyMax { get; init; } = 600;

    /// <summary>
    /// The maximum number of connections from one address per <see cref="RequestWindow"/>. Further connections are closed before the handshake.
    /// </summary>
    public int RequestsPerAddressMax { get; init; } = 3000;

    /// <summary>The time window of the request limits.</summary>
    public TimeSpan RequestWindow { get; init; } = TimeSpan.FromSeconds(60);
}
