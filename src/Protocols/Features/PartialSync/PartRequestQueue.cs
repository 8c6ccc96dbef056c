using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Protocols.Sync;

namespace Hhs.Protocols.Parts;

/// <summary>Queue between peers that hold a part and the object that answers them: one question of a peer at a time, none while it does not read.</summary>
internal sealed class PartRequestQueue(SyncContext context, Gossip gossip, Server server)
{
    /// <summary>Takes in a message; what is wrong with it and how bad, or null.</summary>
    public (Reject Why, int Charge)? Arrived(SyncPeer peer, ReadOnlyMemory<byte> bytes)
    {
        // Answers are read by who has asked: a claim's signature is not verified for nothing.
        if (PartMessage.IsForPart(bytes.Span)) return (NotAsked, Penalties.Unexpected);
        if (!PartMessage.TryRead(bytes, out var message, out var why)) return (why, Penalties.Malformed);
        switch (message)
        {
            case PartMessage.Follow: Follow(peer); break;
            case PartMessage.Stands { Tips.Count: 0 }:
                peer.IsPart = peer.Questions.IsFollowing = false;
                peer.Questions.Clear();
                context.Do(new SyncEffect.PartAsked(peer.Id, message));
                gossip.Tell(peer);   // what it was told before it may have had no use for
                break;
            case PartMessage.Stands(var tips):
                peer.IsPart = true;
                Heard(peer, tips);
                break;
            default:
                if (peer.Questions.Count >= QuestionsMax)
                    return (new(RejectCode.OverLimit, $"more than {QuestionsMax} questions at a time"), Penalties.OverLimit);
                peer.Questions.Waiting.Enqueue(message);
                Pump(peer);
                break;
        }
        return null;
    }

    /// <summary>The peer wants to be told of claims.</summary>
    public void Follow(SyncPeer peer)
    {
        peer.Questions.IsFollowing = true;
        context.Do(new SyncEffect.PartAsked(peer.Id, new PartMessage.Follow()));
    }

    /// <summary>The peer, which holds a part, tells how far it has come: what stands on that can be sent to it.</summary>
    /// <remarks>What it has and we lack is not asked for: it sends what it wrote itself, and the rest came from others.</remarks>
    public void Heard(SyncPeer peer, Position tips)
    {
        foreach (var tip in tips.Hashes) peer.Common.Add(tip);
        if (Position.Of([.. tips.Where(context.Replica.Contains)]) is { Count: > 0 } known) gossip.Heard(peer, known, isNews: false);
    }

    /// <summary>The object has something to say to the peer.</summary>
    public void Told(SyncPeer peer, PartMessage message, TimeSpan took)
    {
        if (message is PartMessage.Claim)
        {
            peer.Questions.ClaimOwed = message;   // the newest is enough
            Pump(peer);
            return;
        }
        if (peer.Questions.Asked > 0) peer.Questions.Asked--;   // it may have been asked before the peer lost its place
        // A question has a hundred bytes, and may be about all that was written in a year. What its answer is long for is paid by reading that.
        int sent = context.IsShunned(peer) ? 0 : Send(peer, message);
        if (took > VainWork.Reading(sent)) peer.Vain.Spend(took - VainWork.Reading(sent), context.Now);
        Pump(peer);
    }

    /// <summary>The peer may have room again.</summary>
    public void Pump(SyncPeer peer)
    {
        var questions = peer.Questions;
        if (context.IsShunned(peer) || server.IsFull(peer)) return;
        if (questions.ClaimOwed is { } claim)
        {
            questions.ClaimOwed = null;
            Send(peer, claim);
        }
        // Nobody knows how long an answer is before it is here.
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
    private static readonly Reject NotAsked = new(RejectCode.UnexpectedMessage, "an answer about a state that was not asked for");
}
