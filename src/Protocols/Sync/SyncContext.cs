using System.Buffers.Binary;
using Hhs.Protocols.Sync;

namespace Hhs.Protocols;

/// <summary>
/// The state that the parts of <see cref="TopicSync"/> share: the replica, the peers, the time of the current input, and the collected effects.
/// </summary>
internal sealed class SyncContext(ISyncReplica replica, IRandomSource random, SyncSettings settings) : MachineContext(random, settings)
{
    private readonly IncompatiblePeers _incompatible = new();
    private bool _hasReportedRefusal;

    public ISyncReplica Replica { get; } = replica;

    /// <summary>All peers, sorted so that every choice is deterministic. There can be thousands of devices, so do not scan them for each event.</summary>
    public SortedDictionary<PeerId, SyncPeer> Peers { get; } = [];

    /// <summary>The peers without a login. <see cref="PeerSlots"/> limits their number.</summary>
    public SortedDictionary<PeerId, SyncPeer> MeshPeers { get; } = [];

    /// <summary>The peers that may be asked for entries. A logged-in device is among them only for a turn: see <see cref="DeviceTurns"/>.</summary>
    public SortedDictionary<PeerId, SyncPeer> Sources { get; } = [];

    /// <summary>The size in bytes of the messages to all peers that have not been written to their sockets yet.</summary>
    public int InFlight { get; set; }

    /// <summary>The peer that this node will ask for entries next, or null if no peer with new entries is waiting for its turn.</summary>
    public SyncPeer? NextToAsk { get; set; }

    public int Send(SyncPeer to, SyncMessage message)
    {
        var buffer = ResetBuffer();
        message.Write(buffer);
        return SendBuffer(to);
    }

    /// <summary>Sends the message that was written to the buffer from <see cref="MachineContext.ResetBuffer"/>, and returns the message's length.</summary>
    public int SendBuffer(SyncPeer to) => SendBytes(to, Written);

    /// <summary>Sends an encoded message, and returns its length. The same array may be sent to several peers.</summary>
    public int SendBytes(SyncPeer to, byte[] bytes)
    {
        InFlight -= to.InFlight;
        to.Unsent = to.Unsent.With(bytes.Length);
        InFlight += to.InFlight;
        Emit(new SyncEffect.Send(to.Id, bytes));
        return bytes.Length;
    }

    public void Penalize(SyncPeer peer, Reject why, int points)
    {
        if (why.Code == RejectCode.OtherVersion)
        {
            if (!peer.IsIncompatible) _incompatible.Add(peer.KeyId, why, Now);
            MarkIncompatible(peer, why);
            return;
        }
        peer.PenaltyPoints += points;
        Emit(new SyncEffect.Misbehaved(peer.Id, why, points));
    }

    /// <summary>
    /// Returns whether a joining peer is incompatible.
    /// A peer that was recently found to use an incompatible version for this object is marked as incompatible again, until its back-off ends.
    /// </summary>
    public bool CheckIncompatible(SyncPeer peer)
    {
        if (_incompatible.Find(peer.KeyId, Now) is { } why) MarkIncompatible(peer, why);
        return peer.IsIncompatible;
    }

    // Stops syncing this object with the peer, and reports the reason.
    private void MarkIncompatible(SyncPeer peer, Reject why)
    {
        if (peer.IsIncompatible) return;
        peer.IsIncompatible = true;
        string detail = $"object {Replica.Id.Short} is not synced with it: {why.Detail}; both sides have to follow the same version";
        Emit(new SyncEffect.Misbehaved(peer.Id, new(why.Code, detail), 0));
    }

    /// <summary>Returns whether the peer may get the object's entries. A peer that may not can still deliver some.</summary>
    public bool MayServe(SyncPeer peer) => peer.IsAllowed || !Replica.NeedsAllowList;

    /// <summary>Returns true if a request of the peer must stay unanswered. Only the first refusal is reported, because keys cost nothing.</summary>
    public bool RefusesRequestOf(SyncPeer peer)
    {
        if (MayServe(peer)) return false;
        string detail = $"it is part of an Rdb database, and is not sent to {peer.KeyId} without an allow list: see docs/operations/rhost.md";
        if (!_hasReportedRefusal) Emit(new SyncEffect.Issue(new(RejectCode.Declined, detail)));
        _hasReportedRefusal = true;
        return true;
    }

    public bool IsBlocked(SyncPeer peer) => peer.IsIncompatible || peer.PenaltyPoints >= Settings.ChargeMax;

    /// <summary>Returns a random number from 0 to one less than the count.</summary>
    public int RandomIndex(int count)
    {
        Span<byte> bytes = stackalloc byte[4];
        Random.Fill(bytes);
        return (int)(BinaryPrimitives.ReadUInt32LittleEndian(bytes) % (uint)count);
    }
}
