using Hhs.Protocols.Swarm;

namespace Hhs.Actors.Discovery;

/// <summary>Settings for finding the peers of a topic. HOCON: <c>hhs.discovery</c>.</summary>
public sealed record DiscoverySettings
{
    /// <summary>
    /// Whether to ask already connected peers for an object before querying discovery sources such as trackers. This reveals the object's id to those peers.
    /// </summary>
    public bool PoolReuse { get; init; }

    /// <summary>How long to wait for the discovery sources of one priority, such as trackers, before querying those of the next priority.</summary>
    public TimeSpan NextSourceAfter { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The target numbers of peers and the search intervals, which apply to each synced object.</summary>
    public SwarmSettings Swarm { get; init; } = SwarmSettings.Default;
}

/// <summary>Discovery mode of a topic: whether the node searches for peers, and whether it serves the topic.</summary>
public enum TopicMode
{
    /// <summary>The node searches for peers and dials them until it has enough. It also serves the topic to peers that connect.</summary>
    Active,
    /// <summary>The node does not search for peers, but serves the topic to peers that connect.</summary>
    Passive,
    /// <summary>The node neither searches for peers nor serves the topic. To peers, the node appears not to have the object.</summary>
    Dormant,
}
