using Hhs.Protocols.Sync;

namespace Hhs.Protocols;

/// <summary>The state that the components of one <see cref="PartSync"/> share: the current input's time, the peers, and the collected effects.</summary>
internal sealed class PartContext(IPartReplica replica, IRandomSource random, SyncSettings settings) : MachineContext(random, settings)
{
    public IPartReplica Replica { get; } = replica;

    // The peers by id. They are sorted, so that the same inputs always lead to the same choice of peer.
    public SortedDictionary<PeerId, PartPeer> Peers { get; } = [];

    /// <summary>The unsent messages of the active peers, and of as many that have left.</summary>
    public UnsentByPeer Unsent { get; } = new(2L * settings.PeersMax);

    /// <summary>
    /// Whether the partial copy takes the next trusted snapshot, because some known entries cannot be applied on top of its current snapshot.
    /// </summary>
    /// <remarks>A newer snapshot may never come, because those entries can be older than the current one, or known only to an untrusted peer.</remarks>
    public bool IsBehind { get; set; }

    public void Send(PartPeer to, PartMessage message)
    {
        message.Write(ResetBuffer());
        SendBuffer(to);
    }

    public void Send(PartPeer to, SyncMessage message)
    {
        message.Write(ResetBuffer());
        SendBuffer(to);
    }

    /// <summary>Sends entries together with this copy's frontier.</summary>
    public void SendEntries(PartPeer to, IReadOnlyList<EntryText> entries)
    {
        EntriesWriter.WriteAnnouncement(Replica.Frontier, entries, ResetBuffer());
        SendBuffer(to);
    }

    private void SendBuffer(PartPeer to)
    {
        byte[] bytes = Written;
        to.InFlight += bytes.Length;
        Unsent.OnSent(to.Id, bytes.Length);
        Emit(new SyncEffect.Send(to.Id, bytes));
    }

    public void Charge(PartPeer peer, Reject why, int charge)
    {
        peer.PenaltyPoints += charge;
        Emit(new SyncEffect.Misbehaved(peer.Id, why, charge));
    }

    /// <summary>Gives the peer penalty points, and suspends requests to it with exponential back-off.</summary>
    public void Fail(PartPeer peer, Reject why, int charge)
    {
        Charge(peer, why, charge);
        peer.NotBefore = Now + Backoff.After(peer.Failures++, Settings.BackOffMin, Settings.BackOffMax);
        ScheduleTimer(Fetch, peer.NotBefore);
    }

    /// <summary>Returns true if the peer may be sent a request: it is below the penalty limit, not in back-off, and reads its messages.</summary>
    public bool CanRequestFrom(PartPeer peer) => !IsBanned(peer) && peer.NotBefore <= Now && !IsFull(peer);

    /// <summary>Returns true if the peer has reached its limit of unsent bytes. It then gets no messages, until a later retry.</summary>
    public bool IsFull(PartPeer peer) => Unsent.Of(peer.Id).Size >= Settings.InFlightBytesPerPeerMax;

    public bool IsBanned(PartPeer peer) => peer.PenaltyPoints >= Settings.ChargeMax;

    public static readonly SyncTimer Fetch = new(SyncTimerKind.Fetch);
    public static readonly SyncTimer KeepAlive = new(SyncTimerKind.KeepAlive);
    public static readonly Reject RequestTimedOut = new(RejectCode.TimedOut, "a request went unanswered");
}
