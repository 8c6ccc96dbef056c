namespace Hhs.Protocols;

/// <summary>
/// Queue for the requests of peers with a partial copy. It passes one request per peer to the object at a time, and pauses under back-pressure.
/// </summary>
internal sealed class PartRequestQueue(SyncContext context, Gossip gossip, SyncResponder server)
{
    /// <summary>Handles a received partial sync message. Returns the error and its penalty points, or null if the message is accepted.</summary>
    public (Reject Why, int Charge)? Receive(SyncPeer peer, ReadOnlyMemory<byte> bytes)
    {
        // Reject responses and snapshots before parsing them.
        // This node has a full copy and never requests any, so verifying a snapshot's signature would be wasted work.
        if (PartMessage.IsForPart(bytes.Span)) return (UnrequestedResponse, Penalties.Unexpected);
        if (!PartMessage.TryRead(bytes, out var message, out var why)) return (why, Penalties.Malformed);
        switch (message)
        {
            case PartMessage.Follow:
                Follow(peer);
                // On joining, the peer may have been sent the first stage of a long history. Replace those heads with the real ones.
                gossip.AnnounceIfChanged(peer);
                break;
            case PartMessage.Stands { Tips.Count: 0 }:
                peer.HasPartialCopy = peer.PartRequests.IsFollowing = false;
                peer.PartRequests.Clear();
                context.Emit(new SyncEffect.PartRequested(peer.Id, message));
                // An empty list of heads means that the peer now has a full copy.
                // Announce the frontier again, because the peer may have ignored earlier announcements.
                gossip.AnnounceTo(peer);
                break;
            case PartMessage.Stands(var tips):
                peer.HasPartialCopy = true;
                OnHeads(peer, tips);
                // A snapshot can overtake the announcement of its heads. The peer then cannot tell that the heads announced earlier are old.
                if (tips.Equals(context.Replica.Frontier)) gossip.AnnounceIfChanged(peer);
                break;
            default:
                if (peer.PartRequests.Count >= RequestsMax)
                    return (new(RejectCode.OverLimit, $"more than {RequestsMax} partial sync requests at a time"), Penalties.OverLimit);
                peer.PartRequests.Waiting.Enqueue(message);
                Pump(peer);
                break;
        }
        return null;
    }

    /// <summary>Subscribes the peer to new snapshots.</summary>
    public void Follow(SyncPeer peer)
    {
        peer.PartRequests.IsFollowing = true;
        context.Emit(new SyncEffect.PartRequested(peer.Id, new PartMessage.Follow()));
    }

    /// <summary>Records the heads of a peer's partial copy, so that later entries can be sent to the peer.</summary>
    /// <remarks>
    /// If this node lacks one of the heads, it need not request that entry.
    /// The peer sends its own writes without being asked, and other nodes can supply all other entries.
    /// </remarks>
    public void OnHeads(SyncPeer peer, Position tips)
    {
        foreach (var tip in tips.Hashes) peer.ExchangedHeads.Add(tip);
        if (Position.Of([.. tips.Where(context.Replica.Contains)]) is { Count: > 0 } known) gossip.OnFrontier(peer, known, hasUnknown: false);
    }

    /// <summary>Sends the object's response or new snapshot to the peer.</summary>
    public void SendResult(SyncPeer peer, PartMessage message, TimeSpan elapsed)
    {
        if (message is PartMessage.Claim)
        {
            peer.PartRequests.PendingClaim = message;   // Only the latest snapshot needs to be sent.
            Pump(peer);
            return;
        }
        // The count of running requests may already be zero. It is reset when the peer leaves the active peers, which can happen during a request.
        if (peer.PartRequests.Running > 0) peer.PartRequests.Running--;
        // A request of a hundred bytes can make the object scan a year of writes.
        // So the request's duration counts against the peer's budget for wasted work.
        // A large response earns a discount, because the peer has to work to parse it.
        int sent = context.IsBlocked(peer) ? 0 : Send(peer, message);
        if (elapsed > WastedWorkBudget.ParseCost(sent)) peer.WastedWork.Spend(elapsed - WastedWorkBudget.ParseCost(sent), context.Now);
        Pump(peer);
    }

    /// <summary>Sends the pending snapshot and starts the peer's next request, if the peer's send buffer has capacity.</summary>
    public void Pump(SyncPeer peer)
    {
        var requests = peer.PartRequests;
        if (context.IsBlocked(peer) || server.IsFull(peer)) return;
        if (requests.PendingClaim is { } claim)
        {
            requests.PendingClaim = null;
            Send(peer, claim);
        }
        // Run one request at a time. The size of a response is unknown until it is ready, so several responses could overfill the send buffer.
        if (requests.Running > 0 || requests.Waiting.Count == 0) return;
        if (peer.WastedWork.IsOverdrawn(context.Now))
        {
            context.ScheduleTimer(new(SyncTimerKind.Pace, peer.Id), peer.WastedWork.AvailableAt);
            return;
        }
        requests.Running++;
        context.Emit(new SyncEffect.PartRequested(peer.Id, requests.Waiting.Dequeue()));
    }

    private int Send(SyncPeer peer, PartMessage message)
    {
        message.Write(context.ResetBuffer());
        return context.SendBuffer(peer);
    }

    private const int RequestsMax = 8;
    private static readonly Reject UnrequestedResponse = new(RejectCode.UnexpectedMessage, "a partial sync response that was not requested");
}
