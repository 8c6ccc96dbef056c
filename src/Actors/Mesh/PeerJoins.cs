using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Actors.Mesh;

/// <summary>Events that a node's sessions raise for its attachment manager when a peer has joined or has asked for an attachment.</summary>
internal sealed class PeerJoins
{
    public event Action<KeyId>? Joined;

    public event Action<KeyId, ContentHash>? Sought;

    public void Raise(KeyId peer) => Joined?.Invoke(peer);

    public void RaiseSought(KeyId peer, ContentHash id) => Sought?.Invoke(peer, id);
}
