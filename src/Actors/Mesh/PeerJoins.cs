using Hhs.Model.Identity;

namespace Hhs.Actors.Mesh;

/// <summary>The event <see cref="Attachments.IAttachmentPeers.PeerJoined"/> of one node, which its sessions raise.</summary>
internal sealed class PeerJoins
{
    public event Action<KeyId>? Joined;

    public void Raise(KeyId peer) => Joined?.Invoke(peer);
}
