using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Protocols;
using Hhs.Protocols.Wire;

namespace Hhs.Actors.Passivation;

/// <summary>Peers whose last frontier equals that of a sleeping object. They will not say it again, so the object hears it from here when it wakes.</summary>
/// <remarks>Nearly all peers of sleeping objects agree, so only the others are kept.</remarks>
internal sealed class AgreeingPeers
{
    private readonly Dictionary<PeerId, HashSet<ContentHash>> _others = [];
    private readonly Dictionary<ContentHash, Position> _woken = [];   // the frontier with which each object slept that is awake now

    /// <summary>A peer has joined an object, or has told a frontier that is not known to be the object's.</summary>
    public void Doubt(ContentHash id, PeerId peer)
    {
        if (!_others.TryGetValue(peer, out var ids)) _others.Add(peer, ids = []);
        ids.Add(id);
    }

    /// <summary>A peer has told the frontier with which the object sleeps.</summary>
    public void Agrees(ContentHash id, PeerId peer) => Remove(id, peer);

    /// <summary>An object wakes that slept with a frontier.</summary>
    public void Woken(ContentHash id, Position frontier) => _woken[id] = frontier;

    /// <summary>A peer leaves the sleepers' channel. Answers its frontier as a message, if it agreed with an object that has woken.</summary>
    public ReadOnlyMemory<byte>[] Left(ContentHash id, PeerId peer) =>
        !Remove(id, peer) && _woken.TryGetValue(id, out var frontier) ? [Said(id, frontier)] : [];

    /// <summary>An object sleeps again, or is gone.</summary>
    public void Forget(ContentHash id) => _woken.Remove(id);

    /// <summary>A session has ended.</summary>
    public void Forget(PeerId peer) => _others.Remove(peer);

    /// <summary>The message by which a peer tells a frontier.</summary>
    public static ReadOnlyMemory<byte> Said(ContentHash id, Position frontier)
    {
        var buffer = new JsonBuffer();
        new SyncMessage.NewFrontier(id, frontier).Write(buffer);
        return buffer.Written.ToArray();
    }

    private bool Remove(ContentHash id, PeerId peer)
    {
        if (!_others.TryGetValue(peer, out var ids) || !ids.Remove(id)) return false;
        if (ids.Count == 0) _others.Remove(peer);
        return true;
    }
}
