namespace Hhs.Protocols.Tracker;

/// <summary>Limits and intervals of a tracker client. HOCON: <c>hhs.tracker-client</c>.</summary>
public sealed record TrackerClientSettings
{
    /// <summary>The time to live requested for an announcement. The announcement is renewed after a third of the time that the tracker grants.</summary>
    public TimeSpan Ttl { get; init; } = TimeSpan.FromSeconds(180);

    /// <summary>How long a lookup waits for further lookups, so that they can be sent in one request.</summary>
    public TimeSpan GatherFor { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>The maximum number of topics in one request. More topics are split over several requests.</summary>
    public int TopicsPerRequestMax { get; init; } = 256;

    /// <summary>
    /// The maximum number of requests per minute, after an initial burst. Further requests wait. This library's tracker allows 600 by default.
    /// </summary>
    public int RequestsPerMinuteMax { get; init; } = 300;

    /// <summary>The maximum number of peer addresses that are taken from one tracker response for each object. They are chosen at random.</summary>
    public int CandidatesMax { get; init; } = 64;

    /// <summary>The initial delay before retrying a tracker that did not respond. The delay doubles up to <see cref="RetryMax"/>.</summary>
    public TimeSpan RetryMin { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The maximum delay before retrying a tracker that did not respond.</summary>
    public TimeSpan RetryMax { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>The timeout of a request, including the dial. When it expires, the connection is closed.</summary>
    public TimeSpan ExchangeTimeout { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>The timeout for withdrawing the announcements when a node stops.</summary>
    public TimeSpan LeaveTimeout { get; init; } = TimeSpan.FromSeconds(1);
}
