using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Protocols;
using Hhs.Protocols.Wire;

namespace Hhs.Actors.Passivation;

/// <summary>Remembers which peers last announced the same heads as a passivated object.</summary>
/// <remarks>
/// Such peers will not announce their heads again, so this class replays the announcement when the object is activated.
/// Nearly all peers agree, so only the other peers are stored.
/// </remarks>
internal sealed class AgreeingPeers
{
    private readonly Dictionary<PeerId, HashSet<ContentHash>> _disagreeing = [];
    // For each object that is active again, the heads that it had while passivated.
    private readonly Dictionary<ContentHash, Position> _activatedFrontiers = [];

    /// <summary>Records that a peer may not agree: it has just joined the object, or has announced heads that are not known to match.</summary>
    public void MarkUnknown(ContentHash id, PeerId peer)
    {
        if (!_disagreeing.TryGetValue(peer, out var ids)) _disagreeing.Add(peer, ids = []);
        ids.Add(id);
    }

    /// <summary>Records that a peer has announced the same heads as the passivated object.</summary>
    public void MarkAgreeing(ContentHash id, PeerId peer) => Remove(id, peer);

    /// <summary>Records that an object was activated, with the heads that it had while passivated.</summary>
    public void OnActivated(ContentHash id, Position frontier) => _activatedFrontiers[id] = frontier;

    /// <summary>
    /// Removes a peer that leaves the passivation actor. If the peer agreed with a now active object, returns its announcement as a message.
    /// </summary>
    public ReadOnlyMemory<byte>[] OnPeerLeft(ContentHash id, PeerId peer) =>
        !Remove(id, peer) && _activatedFrontiers.TryGetValue(id, out var frontier) ? [EncodeFrontier(id, frontier)] : [];

    /// <summary>Forgets the heads of an object that was passivated again or removed.</summary>
    public void Forget(ContentHash id) => _activatedFrontiers.Remove(id);

    /// <summary>Forgets a peer whose session has ended.</summary>
    public void Forget(PeerId peer) => _disagreeing.Remove(peer);

    /// <summary>Returns the encoded sync message that announces the given heads.</summary>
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
