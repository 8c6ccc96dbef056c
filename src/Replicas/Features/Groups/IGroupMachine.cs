using Hhs.Actors.Objects;
using Hhs.Protocols;
using Hhs.Protocols.Sync;

namespace Hhs.Replicas;

/// <summary>The state machine of a group. The group's <see cref="ObjectMachine"/> owns it, and passes requests and messages on to it.</summary>
/// <remarks>Not thread-safe: only the object's actor or event loop calls it. The project <c>Hhs.Groups</c> implements it.</remarks>
internal interface IGroupMachine
{
    /// <summary>True if unloading the object would lose subscribers, connected peers, a commit or scheduled work.</summary>
    bool MustStayLoaded { get; }

    /// <summary>The answer to <see cref="ObjectProtocol.GetStatus"/>, for the event loop, which cannot always wait for it.</summary>
    ObjectProtocol.Status Status { get; }

    /// <summary>The answer to <see cref="ObjectProtocol.GetProgress"/>, for the same reason.</summary>
    SyncProgress Progress { get; }

    /// <summary>Handles an <see cref="ObjectProtocol"/> request, and responds now or later. Returns false if the ordinary machine must handle it.</summary>
    bool TrySubmit(object message, object caller);

    /// <summary>Removes the subscription and the waiting requests of a caller that is gone.</summary>
    void RemoveCaller(object caller);

    /// <summary>Handles a peer that has the group's topic open. A known peer may be reported again, after messages were lost.</summary>
    /// <param name="peer">The connection.</param>
    /// <param name="key">The key that the peer has proved in the handshake.</param>
    void PeerJoined(PeerId peer, KeyId key);

    void PeerLeft(PeerId peer);

    /// <summary>Handles the untrusted bytes that a joined peer has passed to <see cref="IGroupHost.Send"/>.</summary>
    void Receive(PeerId peer, ReadOnlyMemory<byte> message);

    /// <summary>Handles the timer of <see cref="IGroupHost.ArmTimer"/>. It is also called when the room in a quota or on the disk has changed.</summary>
    void TimerFired();

    /// <summary>Refuses all waiting requests, and ends all subscriptions.</summary>
    void End(Reject why, Reject forSubscribers);
}
