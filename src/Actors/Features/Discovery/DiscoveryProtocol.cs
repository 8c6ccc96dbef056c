using Akka.Actor;
using Hhs.Protocols.Swarm;

namespace Hhs.Actors.Discovery;

/// <summary>Messages between peer discovery and its sources, such as trackers or an application's own way of finding peers.</summary>
/// <remarks>
/// A source is an actor that handles <see cref="Carried"/> and <see cref="Find"/>.
/// It replies to <see cref="Find"/> with zero or more <see cref="Found"/> messages.
/// A source that must withdraw its announcements when the node stops does so in PostStop.
/// </remarks>
public static class DiscoveryProtocol
{
    /// <summary>
    /// Registers a discovery source, such as a tracker client. Sources with a lower <paramref name="Priority"/> are queried first.
    /// The others are queried only if more peers are needed.
    /// </summary>
    public sealed record AddSource(IActorRef Source, int Priority);

    /// <summary>Tells a discovery source all topics (object ids) that this node currently serves to peers. The list replaces any earlier list.</summary>
    public sealed record Carried(IReadOnlyCollection<ContentHash> Topics);

    /// <summary>Asks a source for peers that have a topic.</summary>
    /// <param name="Topic">The topic.</param>
    /// <param name="Schemes">The address schemes that this node can dial, such as <c>wss</c>. Candidates with other schemes are ignored.</param>
    /// <param name="Wanted">The number of candidates that would be enough.</param>
    public sealed record Find(ContentHash Topic, IReadOnlyList<string> Schemes, int Wanted);

    /// <summary>
    /// Reply from a discovery source: the peers that claim to have an object. The identity of each peer is unverified until a handshake with it succeeds.
    /// </summary>
    public sealed record Found(ContentHash Topic, IReadOnlyList<SwarmCandidate> Candidates);
}
