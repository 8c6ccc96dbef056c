using Hhs.Peer.Sessions;
using Hhs.Protocols;

namespace Hhs.Loop;

/// <summary>A feature that takes part in a peer's connections, such as presence. It overrides the events that it needs.</summary>
/// <remarks>The methods are called on the event loop, in the order in which the features were passed to <see cref="Connections.Register"/>.</remarks>
internal abstract class ConnectionFeature
{
    /// <summary>Whether sessions should tell the remote peer that this peer supports peer exchange.</summary>
    public virtual bool TakesIntroductions => false;

    /// <summary>Called when a session starts to sync an object, except an attachment.</summary>
    public virtual void OnJoined(SessionDriver session, ContentHash id)
    {
    }

    /// <summary>Called when a session stops syncing an object.</summary>
    public virtual void OnLeft(SessionDriver session, ContentHash id)
    {
    }

    /// <summary>Called with each effect that a session leaves to the features. A feature ignores the effects of other features.</summary>
    public virtual void OnEffect(SessionDriver session, SessionEffect effect)
    {
    }

    /// <summary>Called after an object, except an attachment, was opened or deleted, or its allow list has changed.</summary>
    public virtual void OnObjectChanged(ContentHash id)
    {
    }

    /// <summary>Dials without waiting for the back-off, because the network may be available again.</summary>
    public virtual void DialNow()
    {
    }
}
