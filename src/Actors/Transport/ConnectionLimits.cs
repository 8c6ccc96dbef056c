using System.Net;

namespace Hhs.Actors.Transport;

/// <summary>Limits and timeouts of connections and listeners. HOCON: <c>hhs.transport</c>.</summary>
public sealed record ConnectionLimits
{
    /// <summary>The maximum frame size in bytes. A larger frame closes the connection.</summary>
    public int FrameBytesMax { get; init; } = 8 << 20;

    /// <summary>The number of received bytes that may wait for processing before reading pauses. Each frame counts as its size plus 256 bytes.</summary>
    public int ReceiveWindowBytes { get; init; } = 2 << 20;

    /// <summary>
    /// The number of bytes that may wait to be sent before the connection is closed as too slow. Each frame counts as its size plus 256 bytes.
    /// </summary>
    public int SendQueueBytesMax { get; init; } = 64 << 20;

    /// <summary>The maximum number of open inbound connections on one listener. Further connections are refused.</summary>
    public int InboundMax { get; init; } = 1024;

    /// <summary>The maximum number of open inbound connections from one IPv4 address or one IPv6 /64 network. 0 disables this limit.</summary>
    public int InboundPerAddressMax { get; init; } = 64;

    /// <summary>Whether connections from loopback addresses count toward <see cref="InboundPerAddressMax"/>.</summary>
    /// <remarks>Behind a proxy on the same machine, all connections appear to come from a loopback address.</remarks>
    public bool InboundPerAddressCountsLoopback { get; init; }

    /// <summary>
    /// The reverse proxies whose <c>X-Forwarded-For</c> header is trusted. The client address in that header is used for logs and for all per-address limits.
    /// </summary>
    /// <remarks>
    /// The header of a proxy on this machine is trusted even if the proxy is not in this list.
    /// But <see cref="InboundPerAddressMax"/> is applied to each of a proxy's clients only if the proxy is in this list.
    /// </remarks>
    public IReadOnlyList<IPNetwork> TrustedProxies { get; init; } = [];

    /// <summary>
    /// The origins of the web pages that may open a WebSocket to this node, such as <c>https://app.example</c>. <c>*</c> allows all origins.
    /// </summary>
    /// <remarks>Clients other than browsers send no origin, and are not restricted by this list.</remarks>
    public IReadOnlyList<string> Origins { get; init; } = [];

    /// <summary>The timeout for opening an outbound connection.</summary>
    public TimeSpan DialTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The timeout for an inbound connection's TLS handshake, and separately for its WebSocket request. A slower connection is closed.</summary>
    /// <remarks>On <c>tcp://</c>, this is the timeout for the first bytes, and for each 64 KiB of an incomplete frame.</remarks>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The interval at which an idle connection is pinged. The connection is closed if no reply arrives within another interval.</summary>
    public TimeSpan KeepAlive { get; init; } = TimeSpan.FromSeconds(30);
}
