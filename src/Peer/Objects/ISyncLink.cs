using Hhs.Model;
using Hhs.Protocols;
using Hhs.Protocols.Sync;

namespace Hhs.Peer.Objects;

/// <summary>A connection to one peer, as the objects see it that are synced over it.</summary>
internal interface ISyncLink
{
    /// <summary>Unique among the connections of this tab.</summary>
    PeerId Peer { get; }

    /// <summary>The input that tells a sync machine of the peer.</summary>
    SyncInput.PeerJoined JoinedAt(TimeSpan now);

    /// <summary>Sends a message of an object's topic; <paramref name="drained"/> is called when it has left.</summary>
    void Send(string topic, ReadOnlyMemory<byte> message, Action drained);

    /// <summary>The peer has broken the protocol, or sent something bad.</summary>
    void Charge(Reject why, int points);
}
