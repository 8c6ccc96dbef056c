using Hhs.Actors.Journal;
using Hhs.Model.Hashing;
using Hhs.Protocols;

namespace Hhs.Actors.Passivation;

/// <summary>Messages to and from the <see cref="PassivationActor"/>.</summary>
internal static class PassivationProtocol
{
    /// <summary>These objects are passivated from now on. The passivation actor does not register their topics with the mesh itself.</summary>
    internal sealed record Asleep(IReadOnlyList<ObjectSummary> Objects);

    /// <summary>The object is being activated. From now on, messages from peers are held for its gossip actor.</summary>
    internal sealed record Woken(ContentHash Id);

    /// <summary>The object has stopped, and must not be activated by peers any more.</summary>
    internal sealed record Gone(ContentHash Id);

    /// <summary>The object has stored new entries since it was activated.</summary>
    internal sealed record Grew(ContentHash Id);

    /// <summary>
    /// Asks whether any peer syncs a long-passivated object. The reply is <see cref="NobodyTakesPart"/> if no peer does; otherwise there is no reply.
    /// </summary>
    internal sealed record WhoTakesPart(ContentHash Id);

    /// <summary>No connected peer syncs the object.</summary>
    internal sealed record NobodyTakesPart(ContentHash Id);

    /// <summary>Asks the registry to activate an object, because a peer needs it or has new entries for it.</summary>
    internal sealed record Wake(ContentHash Id, WakeCause Cause);

    /// <summary>Sent by a topic's previous actor to its new actor. It carries the peer's unprocessed messages.</summary>
    internal sealed record HandedOver(string Topic, PeerId Peer, IReadOnlyList<ReadOnlyMemory<byte>> Messages);
}
