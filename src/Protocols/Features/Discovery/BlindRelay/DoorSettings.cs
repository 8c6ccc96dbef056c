namespace Hhs.Protocols.Doors;

/// <summary>Bounds of a relay for the nodes that stand by at its doors, and for their callers. HOCON: <c>hhs.relay.doors</c>.</summary>
public sealed record DoorSettings
{
    /// <summary>Nodes that stand by at once. For a further one another gives way, of the network that has most.</summary>
    public int NodesMax { get; init; } = 4096;

    /// <summary>Of them, those with one key.</summary>
    public int NodesPerKeyMax { get; init; } = 8;

    /// <summary>Of them, those in one network (IPv4 /24, IPv6 /48).</summary>
    public int NodesPerNetworkMax { get; init; } = 64;

    /// <summary>Callers that may wait for one node to answer.</summary>
    public int WaitingMax { get; init; } = 8;

    /// <summary>How long a node may take to answer.</summary>
    public TimeSpan AnswerWithin { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Calls from one network in a minute. Those at doors where nobody stands are counted apart.</summary>
    public int CallsPerMinuteMax { get; init; } = 60;

    /// <summary>Connections that are passed on at once.</summary>
    public int PassedMax { get; init; } = 1024;

    /// <summary>Of them, those of one node.</summary>
    public int PassedPerNodeMax { get; init; } = 64;

    /// <summary>Bytes passed on in a second, all together; connections take turns.</summary>
    public int BytesPerSecondMax { get; init; } = 8 << 20;
}
