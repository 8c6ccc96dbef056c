using Hhs.Actors.Journal;
using Hhs.Protocols;

namespace Hhs.Actors;

/// <summary>Messages to and from the <see cref="PassivationActor"/>.</summary>
internal static class PassivationProtocol
{
    /// <summary>
    /// Tells the passivation actor to answer peers for these objects from now on.
    /// This message does not change where the connections send the objects' sync messages. Another actor must redirect them.
    /// </summary>
    internal sealed record Asleep(IReadOnlyList<ObjectSummary> Objects);

    /// <summary>
    /// Reports that the object is being activated. From now on, messages from peers are held until the object's own sync actor can take them.
    /// </summary>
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

    /// <summary>Carries a peer's unprocessed messages from an object's previous actor to the actor that takes over the syncing.</summary>
    internal sealed record HandedOver(string Topic, PeerId Peer, IReadOnlyList<ReadOnlyMemory<byte>> Messages)
    {
        /// <summary>The frontier of the passivated object, if the peer was told it and has announced the same. That is then the first message.</summary>
        public Position? AgreedHeads { get; init; }

        /// <summary>True if the object's sync actor has sent the peer its frontier. Otherwise the passivation actor sends it.</summary>
        public bool IsGreeted { get; init; }
    }
}
