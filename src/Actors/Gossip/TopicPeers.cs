using Akka.Actor;
using Hhs.Actors.Mesh;
using Hhs.Protocols;

namespace Hhs.Actors;

/// <summary>The sessions that sync one topic, keyed by the peer ids that the sync state machine uses.</summary>
internal sealed class TopicPeers(string topic)
{
    private readonly Dictionary<PeerId, MeshProtocol.PeerJoined> _all = [];
    // Messages for peers on other cluster nodes, held until the next flush.
    private readonly Dictionary<IActorRef, List<(PeerId Peer, ReadOnlyMemory<byte> Message)>> _pendingByHub = [];

    public IReadOnlyCollection<PeerId> All => _all.Keys;

    /// <summary>The message with which each peer has joined.</summary>
    public IReadOnlyCollection<MeshProtocol.PeerJoined> Joins => _all.Values;

    /// <summary>Adds a peer, and returns the input that reports the peer to the sync state machine.</summary>
    public SyncInput.PeerJoined Add(MeshProtocol.PeerJoined joined, TimeSpan now)
    {
        _all[joined.Peer] = joined;
        return new(joined.Peer, joined.Kind, now)
        {
            TakesEntries = joined.TakesEntries,
            TakesParts = joined.Kind == PeerKind.Native,
            IsRelay = joined.IsRelay,
            IsAllowed = joined.IsAllowed || joined.IsLogin,
            KeyId = joined.KeyId,
            Role = joined.IsLogin ? PeerRole.Device : PeerRole.Mesh,
            Heads = joined.IsLogin ? joined.PeerHeads : null,
        };
    }

    public bool Remove(PeerId peer) => _all.Remove(peer);

    public void Clear() => _all.Clear();

    /// <summary>Returns the authenticated key id of a peer, or null if the peer has left.</summary>
    public KeyId? KeyOf(PeerId peer) => _all.TryGetValue(peer, out var joined) ? joined.KeyId : null;

    /// <summary>Sends a message to a peer. If the peer is connected to another cluster node, the message waits for <see cref="Flush"/>.</summary>
    public void Send(PeerId peer, ReadOnlyMemory<byte> message)
    {
        if (!_all.TryGetValue(peer, out var to)) return;
        if (to.Hub is not { } hub)
        {
            to.Session.Tell(new MeshProtocol.SendOnTopic(topic, message));
            return;
        }
        if (!_pendingByHub.TryGetValue(hub, out var messages)) _pendingByHub.Add(hub, messages = []);
        messages.Add((peer, message));
    }

    /// <summary>Sends the held messages, as one batch per cluster node.</summary>
    public void Flush()
    {
        foreach (var (hub, messages) in _pendingByHub) hub.Tell(new MeshProtocol.SendToMany(topic, messages));
        _pendingByHub.Clear();
    }

    public void Charge(SyncEffect.Misbehaved misbehaved)
    {
        var (peer, why, points) = misbehaved;
        SyncMetrics.Misbehaved(why.Code);
        if (!_all.TryGetValue(peer, out var offender)) return;
        offender.Session.Tell(new MeshProtocol.Charge(why, points) { IsMisfitIn = why.Code == RejectCode.OtherVersion ? topic : null });
    }
}
