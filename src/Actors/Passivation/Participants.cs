using Hhs.Protocols;

namespace Hhs.Actors;

/// <summary>
/// Tracks the peers that sync passivated objects.
/// An app's server tells them of a change that they have missed. It forgets an object that no peer syncs, and a cluster node gives up its ownership.
/// Other nodes do not need this class.
/// </summary>
internal sealed class Participants
{
    private readonly Dictionary<ContentHash, HashSet<PeerId>> _peers = [];

    public void Joined(ContentHash id, PeerId peer)
    {
        if (!_peers.TryGetValue(id, out var peers)) _peers.Add(id, peers = []);
        peers.Add(peer);
    }

    public void Left(ContentHash id, PeerId peer)
    {
        if (_peers.TryGetValue(id, out var peers) && peers.Remove(peer) && peers.Count == 0) _peers.Remove(id);
    }

    public IReadOnlyCollection<PeerId> Of(ContentHash id) => _peers.GetValueOrDefault(id) ?? [];

    public void Forget(ContentHash id) => _peers.Remove(id);

    /// <summary>Returns true if a peer with an open session syncs the object.</summary>
    public bool Any(ContentHash id, Predicate<PeerId> isConnected)
    {
        if (!_peers.TryGetValue(id, out var peers)) return false;
        peers.RemoveWhere(peer => !isConnected(peer));
        if (peers.Count == 0) _peers.Remove(id);
        return peers.Count > 0;
    }
}
