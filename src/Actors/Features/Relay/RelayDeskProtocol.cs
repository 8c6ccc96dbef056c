using Hhs.Actors.Discovery;
using Hhs.Protocols.Relay;

namespace Hhs.Actors;

/// <summary>
/// Messages between the cluster's single relay actor and its agent on each node, the <see cref="RelayDeskActor"/>.
/// The two also exchange <see cref="RelayProtocol.GetHosted"/> and its reply.
/// </summary>
internal static class RelayDeskProtocol
{
    // Messages from a node's RelayDeskActor to the relay actor

    /// <summary>
    /// Heartbeat from a node's <c>RelayDeskActor</c> to the relay.
    /// The relay numbers its hosting changes, and the node has received all of them up to <paramref name="Known"/>.
    /// </summary>
    /// <remarks>The reply is <see cref="Welcome"/>, followed by <see cref="Hosting"/> if the sender is new or has missed a change.</remarks>
    internal sealed record Hello(long Known) : ISingletonMessage;

    /// <summary>
    /// Reports that a peer has requested an object that the node does not have. The reply is <see cref="Answered"/>, either immediately or after the fetch.
    /// </summary>
    internal sealed record Asked(ContentHash Id, KeyId Key) : ISingletonMessage;

    /// <summary>Asks the relay to fetch the object <c>Id</c>, because the object <c>By</c> depends on it. The sender is the actor of <c>By</c>.</summary>
    internal sealed record Follow(ContentHash Id, ContentHash By) : ISingletonMessage;

    /// <summary>Reports the new total size of a hosted object, in bytes.</summary>
    internal sealed record Grew(ContentHash Id, long Bytes) : ISingletonMessage;

    /// <summary>Reports how many of this node's peers sync each hosted object.</summary>
    /// <param name="Counts">The number of peers for each object.</param>
    /// <param name="IsAll">True if the list is complete, so that all other objects have no peers on this node.</param>
    internal sealed record Users(IReadOnlyList<(ContentHash Id, int Count)> Counts, bool IsAll) : ISingletonMessage;

    // Messages from the relay actor to a node's RelayDeskActor

    /// <summary>
    /// The relay's reply to a heartbeat, from which a node learns the relay's actor reference.
    /// <paramref name="Incarnation"/> changes whenever the relay restarts.
    /// </summary>
    internal sealed record Welcome(long Incarnation) : ISingletonMessage;

    /// <summary>
    /// Reply to <see cref="Asked"/>: the object is now available, or will not be hosted for this key. The limit is set if a quota caused the refusal.
    /// </summary>
    internal sealed record Answered(ContentHash Id, KeyId Key, RelayLimit? Limit = null) : ISingletonMessage;

    /// <summary>
    /// Tells a node that the hosting of an object has changed.
    /// Passive means hosted, Dormant means stopped by a quota, and <see cref="TopicMode.Active"/> means no longer hosted.
    /// </summary>
    /// <param name="Id">The id of the object.</param>
    /// <param name="Mode">The new mode of the object.</param>
    /// <param name="Number">The sequence number of this change, starting at 1.</param>
    internal sealed record Hosts(ContentHash Id, TopicMode Mode, long Number) : ISingletonMessage;

    /// <summary>The full list of hosted objects, as of the change with the given sequence number.</summary>
    internal sealed record Hosting(IReadOnlyList<(ContentHash Id, TopicMode Mode)> Objects, long Number) : ISingletonMessage;

    /// <summary>
    /// Tells a node to request the object <c>Id</c> from the peers that sync the object <c>By</c>.
    /// Those peers should have it, because <c>By</c> depends on <c>Id</c>.
    /// </summary>
    internal sealed record Wanted(ContentHash Id, ContentHash By) : ISingletonMessage;
}
