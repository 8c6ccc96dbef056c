using System.Buffers.Binary;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Protocols.Wire;

namespace Hhs.Protocols.Sync;

/// <summary>
/// The state that the parts of <see cref="TopicSync"/> share: the replica, the peers, the time of the current input, and the collected effects.
/// </summary>
internal sealed class SyncContext(ISyncReplica replica, IRandomSource random, SyncSettings settings) : MachineContext(random, settings)
{
    private readonly MisfitPeers _misfits = new();
    private readonly NarrowReplica _narrow = new(replica, hidesWide: true), _former = new(replica, hidesWide: false);

    public ISyncReplica Replica { get; } = replica;

    /// <summary>
    /// Returns the view of the replica that the peer can read. Earlier releases penalize entries that they cannot read, and cannot use their successors.
    /// </summary>
    public ISyncReplica ReplicaFor(SyncPeer peer)
    {
        if (peer.TakesWide && peer.TakesRfc8785) return Replica;
        var readable = peer.TakesWide ? _former : _narrow;
        if (readable.Hidden.Count == 0) return Replica;
        if (peer.Stage.Skip(readable.Hidden))
            Charge(peer, new(RejectCode.Unsupported, $"object {Replica.Id.Short} has entries that it cannot read: it needs a newer release"), 0);
        return readable;
    }

    // The peers are sorted, so that every choice among them is deterministic.
    public SortedDictionary<PeerId, SyncPeer> Peers { get; } = [];

    /// <summary>The size in bytes of the messages to all peers that have not been written to their sockets yet.</summary>
    public int InFlight { get; set; }

    /// <summary>The peer with new entries that is next in line for a request, or null if no peer is waiting.</summary>
    public SyncPeer? NextToAsk { get; set; }

    public int Send(SyncPeer to, SyncMessage message)
    {
        var buffer = Buffer();
        message.Write(buffer);
        return SendBuffer(to);
    }

    /// <summary>Sends the content of <see cref="MachineContext.Buffer"/>, and returns its length.</summary>
    public int SendBuffer(SyncPeer to) => SendBytes(to, Written);

    /// <summary>Sends an encoded message, and returns its length. The same array may be sent to several peers.</summary>
    public int SendBytes(SyncPeer to, byte[] bytes)
    {
        InFlight -= to.InFlight;
        to.Unread = to.Unread.With(bytes.Length);
        InFlight += to.InFlight;
        Do(new SyncEffect.Send(to.Id, bytes));
        return bytes.Length;
    }

    public void Charge(SyncPeer peer, Reject why, int charge)
    {
        if (why.Code == RejectCode.OtherVersion)
        {
            if (!peer.IsMisfit) _misfits.Add(peer.KeyId, why, Now);
            Part(peer, why);
            return;
        }
        peer.Charged += charge;
        Do(new SyncEffect.Misbehaved(peer.Id, why, charge));
    }

    /// <summary>Reports a problem with the peer to the operator, without a penalty.</summary>
    public void Tell(SyncPeer peer, string what) =>
        Do(new SyncEffect.Misbehaved(peer.Id, new(RejectCode.Unsupported, $"object {Replica.Id.Short}: {what}"), 0));

    /// <summary>Marks a joining peer as incompatible if its back-off for this object is still running. Returns whether the peer is incompatible.</summary>
    public bool IsLeftAlone(SyncPeer peer)
    {
        if (_misfits.Find(peer.KeyId, Now) is { } why) Part(peer, why);
        return peer.IsMisfit;
    }

    // Stops syncing this object with the peer, and reports the reason.
    private void Part(SyncPeer peer, Reject why)
    {
        if (peer.IsMisfit) return;
        peer.IsMisfit = true;
        string what = $"object {Replica.Id.Short} is not synced with it: {why.Detail}; both sides have to follow the same version";
        Do(new SyncEffect.Misbehaved(peer.Id, new(why.Code, what), 0));
    }

    public bool IsShunned(SyncPeer peer) => peer.IsMisfit || peer.Charged >= Settings.ChargeMax;

    /// <summary>Returns a random hash, which belongs to no entry.</summary>
    public ContentHash NewHash()
    {
        Span<byte> digest = stackalloc byte[ContentHash.SizeBytes];
        Random.Fill(digest);
        return ContentHash.FromDigest(digest);
    }

    /// <summary>Returns a random number from 0 to one less than the count.</summary>
    public int Choose(int count)
    {
        Span<byte> bytes = stackalloc byte[4];
        Random.Fill(bytes);
        return (int)(BinaryPrimitives.ReadUInt32LittleEndian(bytes) % (uint)count);
    }
}
