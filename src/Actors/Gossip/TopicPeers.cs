using Akka.Actor;
using Hhs.Actors.Mesh;
using Hhs.Actors.Telemetry;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Protocols;
using Hhs.Protocols.Sync;

namespace Hhs.Actors.Gossip;

/// <summary>Sessions that carry one topic, by the names that a sync machine has for their peers.</summary>
internal sealed class TopicPeers(string topic)
{
    private readonly Dictionary<PeerId, MeshProtocol.PeerJoined> _all = [];
    private readonly Dictionary<IActorRef, List<(PeerId Peer, ReadOnlyMemory<byte> Message)>> _forHubs = [];   // until the next flush

    public IReadOnlyCollection<PeerId> All => _all.Keys;

    /// <summary>Takes a peer in; answers the input that tells a sync machine of it.</summary>
    public SyncInput.PeerJoined Add(MeshProtocol.PeerJoined joined, TimeSpan now)
    {
        _all[joined.Peer] = joined;
        return new(joined.Peer, joined.Kind, now)
        {
            TakesEntries = joined.TakesEntries,
            TakesParts = joined.TakesParts,
            TakesWide = joined.TakesWide,
            TakesRfc8785 = joined.TakesRfc8785,
            KeyId = joined.KeyId,
        };
    }

    public bool Remove(PeerId peer) => _all.Remove(peer);

    public void Clear() => _all.Clear();

    /// <summary>The key that a peer has proven; null if it has left.</summary>
    public KeyId? KeyOf(PeerId peer) => _all.TryGetValue(peer, out var joined) ? joined.KeyId : null;

    /// <summary>Sends a message. One for a peer at another node of a cluster waits for <see cref="Flush"/>.</summary>
    public void Send(PeerId peer, ReadOnlyMemory<byte> message)
    {
        if (!_all.TryGetValue(peer, out var to)) return;
        if (to.Hub is not { } hub)
        {
            to.Session.Tell(new MeshProtocol.SendOnTopic(topic, message));
            return;
        }
        if (!_forHubs.TryGetValue(hub, out var messages)) _forHubs.Add(hub, messages = []);
        messages.Add((peer, message));
    }

    /// <summary>Sends each node of a cluster all that waits for its peers, as one message.</summary>
    public void Flush()
    {
        foreach (var (hub, messages) in _forHubs) hub.Tell(new MeshProtocol.SendToMany(topic, messages));
        _forHubs.Clear();
    }

    public void Charge(SyncEffect.Misbehaved misbehaved)
    {
        var (peer, why, points) = misbehaved;
        SyncMetrics.Misbehaved(why.Code);
        if (!_all.TryGetValue(peer, out var bad)) return;
        bad.Session.Tell(new MeshProtocol.Charge(why, points) { IsMisfitIn = why.Code == RejectCode.OtherVersion ? topic : null });
    }
}
