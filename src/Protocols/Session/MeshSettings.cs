using Hhs.Protocols;

namespace Hhs.Actors.Mesh;

/// <summary>Limits and intervals for dialling peers and for sessions. The HOCON section is <c>hhs.mesh</c>.</summary>
public sealed record MeshSettings
{
    /// <summary>The maximum number of incoming sessions. A further connection is closed. Sessions that this node dials do not count.</summary>
    public int SessionsMax { get; init; } = 1024;

    /// <summary>The first delay before a peer is dialled again. It doubles up to <see cref="RedialMax"/>.</summary>
    public TimeSpan RedialMin { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>The maximum delay before a peer is dialled again.</summary>
    public TimeSpan RedialMax { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The maximum number of concurrent connection attempts. Further attempts wait.</summary>
    public int DialsMax { get; init; } = 16;

    /// <summary>The maximum number of connection attempts that start per second.</summary>
    public int DialsPerSecondMax { get; init; } = 50;

    /// <summary>The maximum number of sessions with the same key id. Several devices can share a key.</summary>
    public int SessionsPerKeyMax { get; init; } = 8;

    /// <summary>An Hhs.Actors peer is pinged when nothing has arrived from it for this long.</summary>
    public TimeSpan PingEvery { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>A peer is disconnected if nothing arrives from it within this time after a ping.</summary>
    public TimeSpan PingTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>A session without a shared topic is closed after this time, unless this node is configured to stay connected to the peer.</summary>
    public TimeSpan IdleTimeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// The timeout for the handshake. The same timeout applies again to the first exchange of frames after the handshake.
    /// On a timeout, the connection is closed.
    /// </summary>
    public TimeSpan HandshakeTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The penalty points at which a peer is disconnected.</summary>
    public int ChargesMax { get; init; } = 100;

    /// <summary>The penalty points that are removed from a peer per minute.</summary>
    public int ChargesForgivenPerMinute { get; init; } = 10;

    /// <summary>
    /// The maximum number of topics (object ids) that a session remembers after this node has declined the peer's request for them.
    /// If such an object becomes available later, this node asks the peer to sync it.
    /// </summary>
    /// <remarks>Further topics are declined without being remembered.</remarks>
    public int DeclinedTopicsMax { get; init; } = 1024;

    /// <summary>The first delay before a peer is asked again for topics that it declined. It doubles up to <see cref="OfferAgainMax"/>.</summary>
    public TimeSpan OfferAgainEvery { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>The maximum delay before a peer is asked again for topics that it declined.</summary>
    public TimeSpan OfferAgainMax { get; init; } = TimeSpan.FromMinutes(10);

    internal DialSettings Dialling => new(RedialMin, RedialMax, DialsMax, DialsPerSecondMax, SessionsPerKeyMax);

    // The interval of a session's periodic check for pings, idleness and repeated requests.
    // It is half of the shortest of those settings, so that none is noticed much too late.
    internal TimeSpan CheckEvery
    {
        get
        {
            var interval = new[] { PingEvery, PingTimeout, IdleTimeout, OfferAgainEvery }.Min() / 2;
            return interval < CheckIntervalMin ? CheckIntervalMin : interval;
        }
    }

    private static readonly TimeSpan CheckIntervalMin = TimeSpan.FromMilliseconds(10);
}
