using Hhs.Actors.Discovery;
using Hhs.Actors.Singletons;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Relay;

namespace Hhs.Actors.Relay;

/// <summary>
/// Messages between the relay singleton and the <see cref="RelayDeskActor"/> of each node.
/// They also exchange <see cref="RelayProtocol.GetHosted"/> and its reply.
/// </summary>
internal static class RelayDeskProtocol
{
    // From a desk to the relay

    /// <summary>Heartbeat of a desk, with the number of the last change that the desk has received without a gap.</summary>
    /// <remarks>The reply is <see cref="Welcome"/>, followed by <see cref="Hosting"/> if the desk is new or has missed a change.</remarks>
    internal sealed record Hello(long Known) : ISingletonMessage;

    /// <summary>
    /// Reports that a peer has requested an object that the node does not have. The reply is <see cref="Answered"/>, either immediately or after the fetch.
    /// </summary>
    internal sealed record Asked(ContentHash Id, KeyId Key) : ISingletonMessage;

    /// <summary>Requests a missing object that the object <c>By</c> depends on. The sender is the dependent object's actor.</summary>
    internal sealed record Follow(ContentHash Id, ContentHash By) : ISingletonMessage;

    /// <summary>Reports the new total size of a hosted object, in bytes.</summary>
    internal sealed record Grew(ContentHash Id, long Bytes) : ISingletonMessage;

    /// <summary>Reports how many of this node's peers sync each hosted object.</summary>
    /// <param name="Counts">The number of peers for each object.</param>
    /// <param name="IsAll">True if the list is complete, so that all other objects have no peers on this node.</param>
    internal sealed record Users(IReadOnlyList<(ContentHash Id, int Count)> Counts, bool IsAll) : ISingletonMessage;

    // From the relay to a desk

    /// <summary>Identifies the sender as the relay. A restarted relay has a different incarnation number.</summary>
    internal sealed record Welcome(long Incarnation) : ISingletonMessage;

    /// <summary>
    /// Reply to <see cref="Asked"/>: the object is now available, or will not be hosted for this key. The limit is set if a quota caused the refusal.
    /// </summary>
    internal sealed record Answered(ContentHash Id, KeyId Key, RelayLimit? Limit = null) : ISingletonMessage;

    /// <summary>Sets the topic mode of an object. <see cref="TopicMode.Active"/> means that the object is no longer hosted.</summary>
    /// <param name="Id">The id of the object.</param>
    /// <param name="Mode">The new mode of the object's topic.</param>
    /// <param name="Number">The sequence number of this change, starting at 1.</param>
    internal sealed record Hosts(ContentHash Id, TopicMode Mode, long Number) : ISingletonMessage;

    /// <summary>The full list of hosted objects, as of the change with the given sequence number.</summary>
    internal sealed record Hosting(IReadOnlyList<(ContentHash Id, TopicMode Mode)> Objects, long Number) : ISingletonMessage;

    /// <summary>Asks the desk to request the object <c>Id</c> from the peers that sync the object <c>By</c>, which depends on it.</summary>
    internal sealed record Wanted(ContentHash Id, ContentHash By) : ISingletonMessage;
}
