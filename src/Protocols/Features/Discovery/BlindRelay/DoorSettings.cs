namespace Hhs.Protocols.Doors;

/// <summary>Limits of a blind relay, which forwards connections to nodes that have registered with it. HOCON: <c>hhs.relay.doors</c>.</summary>
public sealed record DoorSettings
{
    /// <summary>
    /// The maximum number of registered nodes. At the limit, a new node evicts a node from the IP network that has the most registered nodes.
    /// </summary>
    public int NodesMax { get; init; } = 4096;

    /// <summary>The maximum number of registered nodes with the same key.</summary>
    public int NodesPerKeyMax { get; init; } = 8;

    /// <summary>The maximum number of registered nodes from one network (IPv4 /24, IPv6 /48).</summary>
    public int NodesPerNetworkMax { get; init; } = 64;

    /// <summary>The maximum number of callers that may wait for one node to answer.</summary>
    public int WaitingMax { get; init; } = 8;

    /// <summary>The time within which a node must answer a call.</summary>
    public TimeSpan AnswerWithin { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The maximum number of calls per minute from one network. Calls to addresses without a registered node are counted separately.</summary>
    public int CallsPerMinuteMax { get; init; } = 60;

    /// <summary>The maximum number of concurrent relayed connections.</summary>
    public int PassedMax { get; init; } = 1024;

    /// <summary>The maximum number of concurrent relayed connections to one node.</summary>
    public int PassedPerNodeMax { get; init; } = 64;

    /// <summary>The total bandwidth of all relayed connections, in bytes per second. The connections share it equally.</summary>
    public int BytesPerSecondMax { get; init; } = 8 << 20;
}
