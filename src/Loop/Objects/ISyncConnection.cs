using Hhs.Protocols;

namespace Hhs.Loop;

/// <summary>A connection to one peer, as seen by the objects that sync over it.</summary>
internal interface ISyncConnection
{
    /// <summary>The id of the connection, which is unique within the local peer.</summary>
    PeerId Peer { get; }

    /// <summary>The remote peer's key if it is the server of this device's login, and the app relies on its check of signatures. Otherwise null.</summary>
    KeyId? TrustedKey { get; }

    /// <summary>Returns the event that tells an object's sync state machine that the remote peer has joined.</summary>
    SyncInput.PeerJoined CreateJoinedInput(TimeSpan now);

    /// <summary>Sends a message on an object's topic, and calls <paramref name="onSent"/> when the message has been sent.</summary>
    void Send(string topic, ReadOnlyMemory<byte> message, Action onSent);

    /// <summary>Passes an object's further messages to another receiver, because the object was loaded or unloaded. The peer is not told.</summary>
    void Redirect(ISyncTarget target);

    /// <summary>Gives the remote peer penalty points for a protocol violation or invalid data.</summary>
    void Penalize(Reject why, int points);
}
