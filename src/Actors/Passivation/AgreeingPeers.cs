using Hhs.Protocols;

namespace Hhs.Actors;

/// <summary>Remembers which peers are in sync with a passivated object. A peer is in sync if its last announced frontier equals the object's.</summary>
/// <remarks>
/// After activation, the object's actor needs each peer's frontier, but a peer that is in sync will not announce it again.
/// So this class recreates that announcement. It stores only the peers that may be out of sync, because they are few.
/// </remarks>
internal sealed class AgreeingPeers
{
    private readonly Dictionary<PeerId, HashSet<ContentHash>> _disagreeing = [];
    // For each object that has been activated again, the frontier that it had while it was passivated.
    private readonly Dictionary<ContentHash, Position> _activatedFrontiers = [];

    /// <summary>
    /// Records that a peer may be out of sync with the object.
    /// Either the peer has just begun to sync it, or it has announced a frontier that is not known to equal the object's.
    /// </summary>
    public void MarkUnknown(ContentHash id, PeerId peer)
    {
        if (!_disagreeing.TryGetValue(peer, out var ids)) _disagreeing.Add(peer, ids = []);
        ids.Add(id);
    }

    /// <summary>Records that a peer is in sync: it has announced the same frontier as the passivated object has.</summary>
    public void MarkAgreeing(ContentHash id, PeerId peer) => Remove(id, peer);

    /// <summary>Returns true if the peer syncs the object, and may be out of sync.</summary>
    public bool IsUnknown(ContentHash id, PeerId peer) => _disagreeing.TryGetValue(peer, out var ids) && ids.Contains(id);

    /// <summary>Records that an object was activated, with the frontier that it had while it was passivated.</summary>
    public void OnActivated(ContentHash id, Position frontier) => _activatedFrontiers[id] = frontier;

    /// <summary>
    /// Forgets a peer that has left the passivation actor. A newly activated object needs the peer's frontier.
    /// So if the object was activated and the peer was in sync, this returns their common frontier. Otherwise it returns null.
    /// </summary>
    public Position? OnPeerLeft(ContentHash id, PeerId peer) => Remove(id, peer) ? null : _activatedFrontiers.GetValueOrDefault(id);

    /// <summary>Forgets the recorded frontier of an object that was passivated again or removed.</summary>
    public void Forget(ContentHash id) => _activatedFrontiers.Remove(id);

    /// <summary>Forgets a peer whose session has ended.</summary>
    public void Forget(PeerId peer) => _disagreeing.Remove(peer);

    /// <summary>Returns the encoded sync message that announces an object's frontier.</summary>
    public static ReadOnlyMemory<byte> EncodeFrontier(ContentHash id, Position frontier)
    {
        var buffer = new JsonBuffer();
        new SyncMessage.NewFrontier(id, frontier).Write(buffer);
        return buffer.Written.ToArray();
    }

    private bool Remove(ContentHash id, PeerId peer)
    {
        if (!_disagreeing.TryGetValue(peer, out var ids) || !ids.Remove(id)) return false;
        if (ids.Count == 0) _disagreeing.Remove(peer);
        return true;
    }
}
