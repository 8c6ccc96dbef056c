using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Protocols.Sync;

namespace Hhs.Protocols.Parts;

/// <summary>
/// Queue for the requests of peers with a partial copy. It passes one request per peer to the object at a time, and pauses under back-pressure.
/// </summary>
internal sealed class PartRequestQueue(SyncContext context, Gossip gossip, Server server)
{
    /// <summary>Handles a received partial sync message. Returns the error and its penalty points, or null if the message is accepted.</summary>
    public (Reject Why, int Charge)? Arrived(SyncPeer peer, ReadOnlyMemory<byte> bytes)
    {
        // Reject responses and snapshots before parsing them. This side never requested any, and verifying a signature would be wasted work.
        if (PartMessage.IsForPart(bytes.Span)) return (NotAsked, Penalties.Unexpected);
        if (!PartMessage.TryRead(bytes, out var message, out var why)) return (why, Penalties.Malformed);
        switch (message)
        {
            case PartMessage.Follow: Follow(peer); break;
            case PartMessage.Stands { Tips.Count: 0 }:
                peer.IsPart = peer.Questions.IsFollowing = false;
                peer.Questions.Clear();
                context.Do(new SyncEffect.PartAsked(peer.Id, message));
                // The peer now has a full copy. Announce the frontier again, because the peer may have ignored earlier announcements.
                gossip.Tell(peer);
                break;
            case PartMessage.Stands(var tips):
                peer.IsPart = true;
                Heard(peer, tips);
                break;
            default:
                if (peer.Questions.Count >= QuestionsMax)
                    return (new(RejectCode.OverLimit, $"more than {QuestionsMax} partial sync requests at a time"), Penalties.OverLimit);
                peer.Questions.Waiting.Enqueue(message);
                Pump(peer);
                break;
        }
        return null;
    }

    /// <summary>Subscribes the peer to new snapshots.</summary>
    public void Follow(SyncPeer peer)
    {
        peer.Questions.IsFollowing = true;
        context.Do(new SyncEffect.PartAsked(peer.Id, new PartMessage.Follow()));
    }

    /// <summary>Records the heads of a peer's partial copy, so that the peer can be sent the entries that descend from them.</summary>
    /// <remarks>Unknown heads are not requested, because the peer sends its own writes unasked, and got its other entries from other nodes.</remarks>
    public void Heard(SyncPeer peer, Position tips)
    {
        foreach (var tip in tips.Hashes) peer.Common.Add(tip);
        if (Position.Of([.. tips.Where(context.Replica.Contains)]) is { Count: > 0 } known) gossip.Heard(peer, known, isNews: false);
    }

    /// <summary>Sends the object's response or new snapshot to the peer.</summary>
    public void Told(SyncPeer peer, PartMessage message, TimeSpan took)
    {
        if (message is PartMessage.Claim)
        {
            peer.Questions.ClaimOwed = message;   // Only the latest snapshot needs to be sent.
            Pump(peer);
            return;
        }
        if (peer.Questions.Asked > 0) peer.Questions.Asked--;   // The count may be zero if the request was made before the peer lost its slot.
        // A request of a hundred bytes can make the object scan a year of writes, so count the time taken as wasted work.
        // Subtract the time for the response's size, because the peer pays for that by reading the response.
        int sent = context.IsShunned(peer) ? 0 : Send(peer, message);
        if (took > VainWork.Reading(sent)) peer.Vain.Spend(took - VainWork.Reading(sent), context.Now);
        Pump(peer);
    }

    /// <summary>Sends the pending snapshot and starts the peer's next request, if the peer's send buffer has capacity.</summary>
    public void Pump(SyncPeer peer)
    {
        var questions = peer.Questions;
        if (context.IsShunned(peer) || server.IsFull(peer)) return;
        if (questions.ClaimOwed is { } claim)
        {
            questions.ClaimOwed = null;
            Send(peer, claim);
        }
        // Run one request at a time, because the size of a response is unknown until it is ready.
        if (questions.Asked > 0 || questions.Waiting.Count == 0) return;
        if (peer.Vain.IsOverdrawn(context.Now))
        {
            context.WakeAt(new(SyncTimerKind.Pace, peer.Id), peer.Vain.PaidAt);
            return;
        }
        questions.Asked++;
        context.Do(new SyncEffect.PartAsked(peer.Id, questions.Waiting.Dequeue()));
    }

    private int Send(SyncPeer peer, PartMessage message)
    {
        message.Write(context.Buffer());
        return context.SendBuffer(peer);
    }

    private const int QuestionsMax = 8;
    private static readonly Reject NotAsked = new(RejectCode.UnexpectedMessage, "a partial sync response that was not requested");
}
