using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Protocols.Wire;

namespace Hhs.Protocols.Sync;

/// <summary>Recovers TypeScript peers that have stalled before they downloaded all announced entries.</summary>
/// <remarks>
/// <para>
/// A TypeScript peer requests all missing entries from its first free peer, regardless of which peer announced them. After an empty response it retries
/// immediately. So two such peers that connected to each other first can ask each other forever for entries that neither has.
/// </para>
/// <para>
/// To break the loop, this node first withdraws its announcement, which stops the requests. It then announces random decoy hashes, one more in each
/// attempt. Each decoy occupies one of the earlier peers, so that the request for the real entries reaches this node. The oldest missing entries are
/// announced as heads too, because the peer searches for payloads from the heads downwards and stops at entries that it has.
/// </para>
/// <para>
/// A decoy causes useless requests to other peers. It is therefore withdrawn when the peer asks this node, or after half a second.
/// Unsuccessful attempts back off. Source: docs/protocol/original.md#originals-that-keep-each-other-busy.
/// </para>
/// </remarks>
internal sealed class Rescuer(SyncContext context, Gossip gossip, Server server)
{
    /// <summary>Schedules a check if any TypeScript peer has a frontier that differs from the local frontier.</summary>
    public void Watch()
    {
        foreach (var peer in context.Peers.Values) { if (MayLack(peer)) context.WakeAt(Timer, context.Now + LookAfter); }
    }

    /// <summary>Schedules a check for a TypeScript peer that has just joined, because the peer may never announce a frontier.</summary>
    public void Joined(SyncPeer peer)
    {
        if (peer.Kind == PeerKind.Original) context.WakeAt(Timer, context.Now + Gossip.SilentAfter);
    }

    public void TimePassed()
    {
        foreach (var peer in context.Peers.Values)
        {
            if (peer.Kind != PeerKind.Original) continue;
            if (peer.Announced is null && !context.IsShunned(peer)) gossip.TellNews(peer);
            else Look(peer, peer.Rescue);
        }
    }

    /// <summary>Withdraws the decoys and announces the real frontier, because the peer has now sent a request to this node.</summary>
    public void AskedBy(SyncPeer peer)
    {
        if (peer.Rescue.Step == RescueStep.Called) Desist(peer, peer.Rescue);
    }

    private bool MayLack(SyncPeer peer) =>
        peer.Kind == PeerKind.Original && peer.Announced is { } announced && !context.IsShunned(peer) && !announced.Equals(context.Replica.Frontier);

    private void Look(SyncPeer peer, Rescue rescue)
    {
        var lacks = MayLack(peer) ? peer.Stage.LowestLacking(peer.Has, context.Replica, LowestTold) : [];
        if (lacks.Count == 0)
        {
            rescue.Lowest = null;
            Desist(peer, rescue);
            return;
        }
        if (rescue.Lowest != lacks[0])
        {
            rescue.Lowest = lacks[0];
            rescue.Since = context.Now;
            (rescue.Calls, rescue.PauseAt, rescue.Answers, rescue.Rests) = (0, CallsInARow, 0, 0);
            Desist(peer, rescue);
        }
        if (rescue.Answers >= AnswersInVainMax) LeaveInPeace(peer, rescue);
        if (peer.ServedAt > rescue.Since)
        {
            rescue.Since = peer.ServedAt;
            Desist(peer, rescue);
        }
        if (rescue.Step == RescueStep.Waiting) rescue.Due = rescue.Since + Patience;
        if (context.Now >= rescue.Due) Next(peer, rescue, lacks);
        context.WakeAt(Timer, rescue.Due);
    }

    private void Next(SyncPeer peer, Rescue rescue, List<ContentHash> lacks)
    {
        if (rescue.Step == RescueStep.Waiting && server.Repeat(peer))
        {
            rescue.Since = context.Now;
            rescue.Due = context.Now + Patience;
        }
        else if (rescue.Step == RescueStep.Withdrawn)
        {
            Call(peer, rescue, lacks);
            rescue.Step = RescueStep.Called;
            rescue.Due = context.Now + CallTime;
        }
        else if (rescue.Step == RescueStep.Resting)
        {
            Desist(peer, rescue);
            rescue.Since = context.Now;
            rescue.Due = context.Now + Patience;
        }
        else if (rescue.Calls >= rescue.PauseAt)
        {
            // Back off, because the peer may not want these entries even though it has requested them.
            Desist(peer, rescue);
            rescue.Since = rescue.Due = context.Now + Backoff.After((rescue.PauseAt / CallsInARow) - 1, Rest, RestMax);
            rescue.PauseAt += CallsInARow;
        }
        else
        {
            rescue.Step = RescueStep.Withdrawn;
            // Add jitter, because other Hhs.Actors nodes may be recovering the same peer.
            rescue.Due = context.Now + WithdrawnTime + (WithdrawnTime * context.Choose(256) / 256);
            gossip.Tell(peer);
        }
    }

    // Pauses announcements. The TypeScript version at commit d3c0937 requests refused entries again several times a second.
    private void LeaveInPeace(SyncPeer peer, Rescue rescue)
    {
        if (rescue.Rests == 0) context.Tell(peer, "it accepts none of the entries sent to it: it may follow another TypeScript version");
        rescue.Answers = 0;
        rescue.Step = RescueStep.Resting;
        rescue.Since = rescue.Due = context.Now + Backoff.After(rescue.Rests++, Rest, RestMax);
        gossip.Tell(peer);
    }

    private void Desist(SyncPeer peer, Rescue rescue)
    {
        if (rescue.Step == RescueStep.Waiting) return;
        rescue.Step = RescueStep.Waiting;
        // A blocked peer gets no normal announcements, but the decoy hashes must still be withdrawn.
        if (context.IsShunned(peer)) gossip.Say(peer, Gossip.NothingNewTo(peer, context.Replica.Id));
        else gossip.Tell(peer);
    }

    private void Call(SyncPeer peer, Rescue rescue, List<ContentHash> lacks)
    {
        var tips = new List<ContentHash>();
        for (int taken = rescue.Calls++ % CallsInARow; taken >= 0; taken--)
        {
            tips.Add(context.NewHash());
            gossip.Say(peer, Position.Of([.. tips]));
        }
        var all = tips.Concat(lacks).Concat(peer.Stage.Target(peer.Announced, context.Replica)).Take(WireLimits.HashesMax);
        gossip.Say(peer, Position.Of([.. all]));
    }

    private static readonly SyncTimer Timer = new(SyncTimerKind.Rescue);
    private static readonly TimeSpan CallTime = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LookAfter = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(15), RestMax = TimeSpan.FromMinutes(8);
    private static readonly TimeSpan WithdrawnTime = TimeSpan.FromMilliseconds(500);

    private const int AnswersInVainMax = 24;   // This is more responses than a peer needs to download one stage.
    private const int CallsInARow = 5;   // A TypeScript node has 6 peers per topic, so up to 5 can come before this node.
    private const int LowestTold = 16;
}
