using System.Buffers.Binary;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Protocols.Wire;

namespace Hhs.Protocols.Sync;

/// <summary>Shared state of a sync machine's pieces: the present input's time, the peers, and the effects gathered so far.</summary>
internal sealed class SyncContext(ISyncReplica replica, IRandomSource random, SyncSettings settings) : MachineContext(random, settings)
{
    private readonly MisfitPeers _misfits = new();
    private readonly NarrowReplica _narrow = new(replica, hidesWide: true), _former = new(replica, hidesWide: false);

    public ISyncReplica Replica { get; } = replica;

    /// <summary>Our copy as a peer takes it: released nodes charge for entries that they cannot read, and lack what stands on these.</summary>
    public ISyncReplica ReplicaFor(SyncPeer peer)
    {
        if (peer.TakesWide && peer.TakesRfc8785) return Replica;
        var readable = peer.TakesWide ? _former : _narrow;
        if (readable.Hidden.Count == 0) return Replica;
        if (peer.Stage.Skip(readable.Hidden))
            Charge(peer, new(RejectCode.Unsupported, $"object {Replica.Id.Short} has entries that it cannot read: it needs a newer release"), 0);
        return readable;
    }

    // Sorted, so that every choice among peers is the same in a replay.
    public SortedDictionary<PeerId, SyncPeer> Peers { get; } = [];

    /// <summary>Size of what was sent to all peers and not drained.</summary>
    public int InFlight { get; set; }

    /// <summary>The peer with news that is asked when the requests under way leave room; null if none waits.</summary>
    public SyncPeer? NextToAsk { get; set; }

    public int Send(SyncPeer to, SyncMessage message)
    {
        var buffer = Buffer();
        message.Write(buffer);
        return SendBuffer(to);
    }

    /// <summary>Sends what was written into <see cref="MachineContext.Buffer"/>.</summary>
    public int SendBuffer(SyncPeer to) => SendBytes(to, Written);

    /// <summary>Sends a message that is written already, perhaps to others, too.</summary>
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

    /// <summary>Tells people something of the peer that is no fault of its.</summary>
    public void Tell(SyncPeer peer, string what) =>
        Do(new SyncEffect.Misbehaved(peer.Id, new(RejectCode.Unsupported, $"object {Replica.Id.Short}: {what}"), 0));

    /// <summary>Whether the object is to be left alone with a peer that has just joined: it did not fit the last time.</summary>
    public bool IsLeftAlone(SyncPeer peer)
    {
        if (_misfits.Find(peer.KeyId, Now) is { } why) Part(peer, why);
        return peer.IsMisfit;
    }

    // Nothing more is done with the peer in this object, and people are told why.
    private void Part(SyncPeer peer, Reject why)
    {
        if (peer.IsMisfit) return;
        peer.IsMisfit = true;
        string what = $"object {Replica.Id.Short} is not synced with it: {why.Detail}; both sides have to follow the same version";
        Do(new SyncEffect.Misbehaved(peer.Id, new(why.Code, what), 0));
    }

    public bool IsShunned(SyncPeer peer) => peer.IsMisfit || peer.Charged >= Settings.ChargeMax;

    /// <summary>A hash that is nothing's.</summary>
    public ContentHash NewHash()
    {
        Span<byte> digest = stackalloc byte[ContentHash.SizeBytes];
        Random.Fill(digest);
        return ContentHash.FromDigest(digest);
    }

    /// <summary>A number from 0 to below the count.</summary>
    public int Choose(int count)
    {
        Span<byte> bytes = stackalloc byte[4];
        Random.Fill(bytes);
        return (int)(BinaryPrimitives.ReadUInt32LittleEndian(bytes) % (uint)count);
    }
}
