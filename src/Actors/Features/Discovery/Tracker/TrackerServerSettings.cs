using Hhs.Protocols.Tracker;

namespace Hhs.Actors.Tracker;

/// <summary>Limits and intervals of a tracker server. HOCON: <c>hhs.tracker</c>.</summary>
public sealed record TrackerServerSettings
{
    /// <summary>The maximum number of concurrent connections.</summary>
    /// <remarks>
    /// At the limit, a new connection evicts an idle one, which is a connection that has not sent its request yet.
    /// The tracker picks the client network with the most idle connections, and evicts the oldest of them.
    /// If no connection is idle, the new connection is closed.
    /// </remarks>
    public int ConnectionsMax { get; init; } = 1024;

    /// <summary>The maximum number of concurrent connections from one address. Further connections are closed.</summary>
    public int ConnectionsPerAddressMax { get; init; } = 32;

    /// <summary>The timeout for the handshake, and for the request after it. A slower connection is closed.</summary>
    public TimeSpan HandshakeTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The interval at which expired announcements are removed and changes are saved.</summary>
    public TimeSpan SweepEvery { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The limits on stored announcements and on request rates.</summary>
    public TrackerSettings Registry { get; init; } = new();
}
