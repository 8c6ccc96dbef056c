using Hhs.Model;
using Hhs.Protocols.Sync;
using Hhs.Protocols.Wire;

namespace Hhs.Protocols.Parts;

/// <summary>Shared state of the pieces of one <see cref="PartSync"/>: the present input's time, the peers, the effects gathered so far.</summary>
internal sealed class PartContext(IPartReplica replica, IRandomSource random, SyncSettings settings) : MachineContext(random, settings)
{
    public IPartReplica Replica { get; } = replica;

    // Sorted, so that every choice among peers is the same in a replay.
    public SortedDictionary<PeerId, PartPeer> Peers { get; } = [];

    /// <summary>Something is known to be there that cannot be followed from the base: the next claim that has it is to be the base.</summary>
    public bool IsBehind { get; set; }

    public void Send(PartPeer to, PartMessage message)
    {
        message.Write(Buffer());
        SendBuffer(to);
    }

    public void Send(PartPeer to, SyncMessage message)
    {
        message.Write(Buffer());
        SendBuffer(to);
    }

    /// <summary>Sends entries, and how far we have come.</summary>
    public void SendNews(PartPeer to, IReadOnlyList<EntryText> entries)
    {
        EntriesWriter.News(Replica.Frontier, entries, Buffer());
        SendBuffer(to);
    }

    private void SendBuffer(PartPeer to)
    {
        byte[] bytes = Written;
        to.InFlight += bytes.Length;
        Do(new SyncEffect.Send(to.Id, bytes));
    }

    public void Charge(PartPeer peer, Reject why, int charge)
    {
        peer.Charged += charge;
        Do(new SyncEffect.Misbehaved(peer.Id, why, charge));
    }

    /// <summary>Charges the peer, and asks it for nothing for a while that grows.</summary>
    public void Fail(PartPeer peer, Reject why, int charge)
    {
        Charge(peer, why, charge);
        peer.NotBefore = Now + Backoff.After(peer.Failures++, Settings.BackOffMin, Settings.BackOffMax);
        WakeAt(Fetch, peer.NotBefore);
    }

    /// <summary>Whether it may be asked for something.</summary>
    public bool IsAskable(PartPeer peer) => !IsShunned(peer) && peer.NotBefore <= Now;

    public bool IsShunned(PartPeer peer) => peer.Charged >= Settings.ChargeMax;

    public static readonly SyncTimer Fetch = new(SyncTimerKind.Fetch);
    public static readonly SyncTimer KeepAlive = new(SyncTimerKind.KeepAlive);
    public static readonly Reject Silence = new(RejectCode.TimedOut, "a request went unanswered");
}
