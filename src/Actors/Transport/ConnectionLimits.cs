using System.Net;

namespace Hhs.Actors.Transport;

/// <summary>Bounds of one connection. HOCON: <c>hhs.transport</c>.</summary>
public sealed record ConnectionLimits
{
    /// <summary>Longest frame, in bytes; a longer one closes the connection.</summary>
    public int FrameBytesMax { get; init; } = 8 << 20;

    /// <summary>Received bytes that may wait to be processed, each frame counting for 256 more; reading pauses above it.</summary>
    public int ReceiveWindowBytes { get; init; } = 2 << 20;

    /// <summary>Queued bytes that may wait to be sent, each frame counting for 256 more; a remote that reads more slowly is disconnected above it.</summary>
    public int SendQueueBytesMax { get; init; } = 64 << 20;

    /// <summary>Inbound connections that may be open at once on one listener; further ones are refused.</summary>
    public int InboundMax { get; init; } = 1024;

    /// <summary>Of them, those that may come from one address (of IPv6: from one network of 64 bits); 0 for no such limit.</summary>
    public int InboundPerAddressMax { get; init; } = 64;

    /// <summary>Whether connections from this machine itself count for <see cref="InboundPerAddressMax"/>.</summary>
    /// <remarks>Behind a proxy on the same machine, all connections seem to come from there.</remarks>
    public bool InboundPerAddressCountsLoopback { get; init; }

    /// <summary>Reverse proxies whose <c>X-Forwarded-For</c> names the client of a WebSocket, for logs and every limit by address.</summary>
    /// <remarks>A proxy on this machine is believed anyway, but its clients count for <see cref="InboundPerAddressMax"/> only if it is listed.</remarks>
    public IReadOnlyList<IPNetwork> TrustedProxies { get; init; } = [];

    /// <summary>Sites whose pages may open a WebSocket here, as browsers name them: <c>https://app.example</c>; <c>*</c> for all.</summary>
    /// <remarks>Programs that are no browsers need no permission.</remarks>
    public IReadOnlyList<string> Origins { get; init; } = [];

    /// <summary>How long a dial may take.</summary>
    public TimeSpan DialTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How long an inbound connection may take for TLS and to ask for a WebSocket; then it is closed.</summary>
    /// <remarks>On <c>tcp://</c>, it is the time for the first bytes, and for any part of a frame.</remarks>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How often an idle connection is pinged; one that does not answer for as long again is closed.</summary>
    public TimeSpan KeepAlive { get; init; } = TimeSpan.FromSeconds(30);
}
