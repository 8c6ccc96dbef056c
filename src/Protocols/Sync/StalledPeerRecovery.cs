namespace Hhs.Protocols;

/// <summary>Recovers TypeScript peers that have stalled before they downloaded all announced entries.</summary>
/// <remarks>
/// <para>A TypeScript peer requests missing entries from its first free peer, regardless of who announced them.
/// After an empty response it retries immediately. So two TypeScript peers can ask each other forever for entries that neither has.</para>
/// <para>To break the loop, this node first withdraws its announcement, which stops the requests.
/// It then announces random hashes (decoys), one more in each attempt. The stalled peer requests each decoy from one of its other peers.
/// With those peers busy, it asks this node for the real entries.</para>
/// <para>The oldest missing entries are announced as heads too.
/// The peer needs that, because it searches for payloads from the heads downwards and stops at entries that it has.</para>
/// <para>Decoys cause useless requests, so they are withdrawn when the peer asks this node, or after half a second.
/// Unsuccessful attempts back off. Source: docs/protocol/original.md#originals-that-keep-each-other-busy.</para>
/// </remarks>
internal sealed class StalledPeerRecovery(SyncContext context, Gossip gossip, SyncResponder server)
{
    /// <summary>Schedules a check if any TypeScript peer has a frontier that differs from the local frontier.</summary>
    public void ScheduleCheck()
    {
        foreach (var peer in context.MeshPeers.Values) { if (MayBeBehind(peer)) context.ScheduleTimer(Timer, context.Now + CheckDelay); }
    }

    /// <summary>Schedules a check for a TypeScript peer that has just joined, because the peer may never announce a frontier.</summary>
    public void OnPeerJoined(SyncPeer peer)
    {
        if (peer.Kind == PeerKind.Original) context.ScheduleTimer(Timer, context.Now + Gossip.SilentAfter);
    }

    public void CheckAll()
    {
        foreach (var peer in context.MeshPeers.Values)
        {
            if (peer.Kind != PeerKind.Original) continue;
            if (peer.Announced is null && !context.IsBlocked(peer)) gossip.AnnounceIfChanged(peer);
            else Check(peer, peer.Recovery);
        }
    }

    /// <summary>
    /// Handles a header request from a stalled peer. The recovery announced made-up hashes (decoys) to steer this request to this node.
    /// They are no longer needed, so the real frontier replaces them.
    /// </summary>
    public void OnHeaderRequest(SyncPeer peer)
    {
        if (peer.Recovery.Step == RecoveryStep.Called) EndRecovery(peer, peer.Recovery);
    }

    private bool MayBeBehind(SyncPeer peer) =>
        peer.Kind == PeerKind.Original && peer.Announced is { } announced && !context.IsBlocked(peer) && !announced.Equals(context.Replica.Frontier);

    private void Check(SyncPeer peer, StalledPeerState recovery)
    {
        var missing = MayBeBehind(peer) ? peer.Stage.OldestMissing(peer.KnownHeads, context.Replica, OldestAnnouncedMax) : [];
        if (missing.Count == 0)
        {
            recovery.OldestMissing = null;
            EndRecovery(peer, recovery);
            return;
        }
        if (recovery.OldestMissing != missing[0])
        {
            recovery.OldestMissing = missing[0];
            recovery.StalledSince = context.Now;
            (recovery.Attempts, recovery.PauseAtAttempt, recovery.UselessResponses, recovery.Pauses) = (0, AttemptsPerRound, 0, 0);
            EndRecovery(peer, recovery);
        }
        if (recovery.UselessResponses >= UselessResponsesMax) PauseAnnouncements(peer, recovery);
        if (peer.ServedAt > recovery.StalledSince)
        {
            recovery.StalledSince = peer.ServedAt;
            EndRecovery(peer, recovery);
        }
        if (recovery.Step == RecoveryStep.Waiting) recovery.StepEndsAt = recovery.StalledSince + StallTimeout;
        if (context.Now >= recovery.StepEndsAt) AdvanceStep(peer, recovery, missing);
        context.ScheduleTimer(Timer, recovery.StepEndsAt);
    }

    private void AdvanceStep(SyncPeer peer, StalledPeerState recovery, List<ContentHash> missing)
    {
        if (recovery.Step == RecoveryStep.Waiting && server.TryResendPayloads(peer))
        {
            recovery.StalledSince = context.Now;
            recovery.StepEndsAt = context.Now + StallTimeout;
        }
        else if (recovery.Step == RecoveryStep.Withdrawn)
        {
            AnnounceWithDecoys(peer, recovery, missing);
            recovery.Step = RecoveryStep.Called;
            recovery.StepEndsAt = context.Now + DecoyDuration;
        }
        else if (recovery.Step == RecoveryStep.Resting)
        {
            EndRecovery(peer, recovery);
            recovery.StalledSince = context.Now;
            recovery.StepEndsAt = context.Now + StallTimeout;
        }
        else if (recovery.Attempts >= recovery.PauseAtAttempt)
        {
            // A whole round of attempts has failed, so pause the recovery.
            // More attempts may be useless, because a peer can request entries and still never accept them.
            EndRecovery(peer, recovery);
            recovery.StalledSince = recovery.StepEndsAt = context.Now + Backoff.After((recovery.PauseAtAttempt / AttemptsPerRound) - 1, PauseMin, PauseMax);
            recovery.PauseAtAttempt += AttemptsPerRound;
        }
        else
        {
            recovery.Step = RecoveryStep.Withdrawn;
            // Add jitter, because other Hhs.Actors nodes may be recovering the same peer.
            recovery.StepEndsAt = context.Now + WithdrawalDuration + (WithdrawalDuration * context.RandomIndex(256) / 256);
            gossip.AnnounceTo(peer);
        }
    }

    // Stops announcing the missing entries for a while, because the peer accepts none of them.
    // Otherwise the TypeScript implementation at commit d3c0937 would keep requesting and refusing them, several times a second.
    private void PauseAnnouncements(SyncPeer peer, StalledPeerState recovery)
    {
        if (recovery.Pauses == 0) context.ReportIssue(peer, "it accepts none of the entries sent to it: it may follow another TypeScript version");
        recovery.UselessResponses = 0;
        recovery.Step = RecoveryStep.Resting;
        recovery.StalledSince = recovery.StepEndsAt = context.Now + Backoff.After(recovery.Pauses++, PauseMin, PauseMax);
        gossip.AnnounceTo(peer);
    }

    private void EndRecovery(SyncPeer peer, StalledPeerState recovery)
    {
        if (recovery.Step == RecoveryStep.Waiting) return;
        recovery.Step = RecoveryStep.Waiting;
        // The recovery may have announced made-up hashes (decoys), so announce a real frontier now.
        // Normal announcements skip a blocked peer, so send its frontier directly.
        if (context.IsBlocked(peer)) gossip.SendFrontier(peer, Gossip.FrontierKnownTo(peer, context.Replica.Id));
        else gossip.AnnounceTo(peer);
    }

    private void AnnounceWithDecoys(SyncPeer peer, StalledPeerState recovery, List<ContentHash> missing)
    {
        var tips = new List<ContentHash>();
        for (int taken = recovery.Attempts++ % AttemptsPerRound; taken >= 0; taken--)
        {
            tips.Add(context.RandomHash());
            gossip.SendFrontier(peer, Position.Of([.. tips]));
        }
        var all = tips.Concat(missing).Concat(peer.Stage.FrontierToAnnounce(peer.Announced, context.Replica)).Take(WireLimits.HashesMax);
        gossip.SendFrontier(peer, Position.Of([.. all]));
    }

    private static readonly SyncTimer Timer = new(SyncTimerKind.Rescue);
    private static readonly TimeSpan DecoyDuration = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan CheckDelay = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan PauseMin = TimeSpan.FromSeconds(15), PauseMax = TimeSpan.FromMinutes(8);
    private static readonly TimeSpan WithdrawalDuration = TimeSpan.FromMilliseconds(500);

    // After this many responses without progress, the peer is assumed to refuse the entries.
    // A working peer downloads one announced portion of the history in fewer responses.
    private const int UselessResponsesMax = 24;
    // A TypeScript node syncs an object with at most 6 peers, so it may ask 5 others before this node. Each recovery attempt keeps one more of those 5 busy.
    private const int AttemptsPerRound = 5;
    private const int OldestAnnouncedMax = 16;
}
