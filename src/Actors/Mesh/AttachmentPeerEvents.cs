namespace Hhs.Actors;

/// <summary>Events that a node's sessions raise for its attachment manager when a peer has joined or has asked for an attachment.</summary>
internal sealed class AttachmentPeerEvents
{
    public event Action<KeyId>? Joined;

    public event Action<KeyId, ContentHash>? AttachmentRequested;

    public void RaiseJoined(KeyId peer) => Joined?.Invoke(peer);

    public void RaiseAttachmentRequested(KeyId peer, ContentHash id) => AttachmentRequested?.Invoke(peer, id);
}
