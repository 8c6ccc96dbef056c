using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Protocols.Wire;

namespace Hhs.Protocols.Sync;

/// <summary>Exchanges frontiers with peers: announces the heads of the local replica, pushes small changes, and records the heads of each peer.</summary>
/// <remarks>Source: docs/protocol/sync-messages.md#frontiers.</remarks>
internal sealed class Gossip(SyncContext context, Plumtree tree)
{
    private readonly Pusher _pusher = new(context);
    private readonly SyncSettings _settings = context.Settings;
    private TimeSpan _lastAnnounced = TimeSpan.MinValue;
    private TimeSpan _partEvery = PartEveryMin;
    private bool _laterDue;
    private TimeSpan _laterAt, _laterPause;

    public void Joined(SyncPeer peer)
    {
        Tell(peer);
        context.WakeAt(KeepAlive, context.Now + _settings.KeepAliveEvery);
    }

    /// <summary>Records a frontier that a peer has announced, and replies with the local frontier if necessary.</summary>
    /// <param name="peer">The sender.</param>
    /// <param name="announced">The peer's frontier.</param>
    /// <param name="isNews">Whether the frontier contains an entry that is unknown and not yet requested.</param>
    public void Heard(SyncPeer peer, Position announced, bool isNews)
    {
        if (!announced.Equals(peer.Announced)) peer.Repeats = 0;
        var pause = HasMissedOurs(peer, announced) ? _settings.RetellEvery : BeforeRepeat(peer, _settings.PushBackEvery);
        tree.Heard(peer, announced, isNews);
        if (peer.Announced is not null) peer.HeardAt = context.Now;   // Every peer sends a first frontier when it joins, so that one does not count.
        peer.Announced = announced;
        foreach (var tip in announced.Hashes) peer.Common.Add(tip);
        if (Position.Of([.. announced.Where(context.Replica.Contains)]) is { Count: > 0 } known) peer.Has = known;
        peer.Stage.Learn(announced, context.ReplicaFor(peer));
        if (announced.Equals(context.ReplicaFor(peer).Frontier))   // An equal frontier needs no reply.
        {
            if (peer.TakesEntries) peer.ToldUnheard = false;   // The peer is up to date, even if it missed an announcement.
            return;
        }

        var target = TargetFor(peer);
        if (!peer.ToldUnheard && tree.IsChosen(peer, target)) TellChosen(peer, target);
        else if (!target.Equals(peer.LastSent) || peer.ToldUnheard || context.Now - peer.LastSentAt >= pause) Tell(peer, target);
    }

    public void Grew(IReadOnlyList<ContentHash> entries)
    {
        foreach (var peer in context.Peers.Values) peer.IsToldAgain |= peer.Kind == PeerKind.Original && entries.Any(peer.Missed.Contains);
        _partEvery = PartEveryMin;
        // The sender of an attachment waits for a receipt for the last piece, even if another peer delivered that piece.
        if (context.Replica.IsAttachment) foreach (var peer in context.Peers.Values) peer.IsOwedReceipt = true;
        if (context.Peers.Values.Any(p => p.IsOwedReceipt)) context.WakeAt(Receipt, context.Now + ReceiptAfter);
        if (_lastAnnounced == TimeSpan.MinValue || context.Now - _lastAnnounced >= _settings.AnnounceEvery) Announce();
        else
        {
            foreach (var peer in context.Peers.Values) Push(peer);
            if (context.Peers.Values.Any(IsToBeTold)) context.WakeAt(new(SyncTimerKind.Announce), _lastAnnounced + _settings.AnnounceEvery);
        }
    }

    // Pushes new entries to the peer without a delay. Entries that appear while an earlier message is still unsent go together in the next push.
    private void Push(SyncPeer peer)
    {
        peer.IsPushDue = false;
        if (!peer.TakesEntries) return;
        var target = TargetFor(peer);
        if (target.Equals(peer.LastSent) || !peer.Lacks(target) || (tree.IsChosen(peer, target) && !tree.IsEager(peer))) return;
        peer.IsPushDue = peer.InFlight > 0;
        if (!peer.IsPushDue) TryPush(peer, target);
    }

    public void Announce()
    {
        _lastAnnounced = context.Now;
        if (_settings.GossipTree) tree.KeepOneEager();
        foreach (var peer in context.Peers.Values)
        {
            if (!IsToBeTold(peer)) continue;
            var target = TargetFor(peer);
            if (tree.IsChosen(peer, target)) TellChosen(peer, target);
            else SendOrTell(peer, target);
        }
    }

    // Returns whether the peer needs an announcement. A peer that already has the entries, or was pushed them, needs at most a receipt.
    private bool IsToBeTold(SyncPeer peer)
    {
        var target = TargetFor(peer);
        if (peer.IsToldAgain) return true;
        if (target.Equals(peer.LastSent)) return false;
        return !tree.IsChosen(peer, target) || peer.Lacks(target) || IsReceiptDue(peer);
    }

    /// <summary>Announces the frontier to a batch of the lazy peers (see <see cref="Plumtree"/>) that have not yet shown that they know it.</summary>
    public void TellLazy()
    {
        tree.PruneVain();
        if (!_laterDue) return;
        if (context.Now < _laterAt)
        {
            context.WakeAt(Plumtree.Timer, _laterAt);   // The timer is shared, and has fired for another purpose.
            return;
        }
        _laterDue = false;
        var lacking = context.Peers.Values.Where(p => !p.IsEager && TargetFor(p) is var target && tree.IsChosen(p, target) && p.Lacks(target)).ToList();
        // Silent peers are all notified now, so that they cannot fill every batch. An honest peer with new entries announces them by the next keep-alive.
        foreach (var silent in lacking.Where(IsSilentOfLate)) Tell(silent);
        lacking.RemoveAll(IsSilentOfLate);
        // The batch grows with the number of peers, because the centre of a star is their only source. Otherwise most would wait for the keep-alive.
        int most = Math.Max(_settings.LazyPeersMax, lacking.Count / 16);
        for (int told = 0; told < most && lacking.Count > 0; told++)
        {
            int chosen = context.Choose(lacking.Count);
            Tell(lacking[chosen]);
            lacking.RemoveAt(chosen);
        }
        if (lacking.Count > 0) TellLater(_laterPause * 2);   // By then, most of the remaining peers will have the entries from others.
    }

    /// <summary>Sends the frontier as a receipt to peers whose entries have all arrived. A peer that wants to disconnect waits for this receipt.</summary>
    public void TellReceipts()
    {
        foreach (var peer in context.Peers.Values)
        {
            if (peer.IsOwedReceipt && peer.Announced is { } told && told.All(context.Replica.Contains)) Tell(peer);
        }
    }

    private void TellChosen(SyncPeer peer, Position target)
    {
        if (!peer.Lacks(target))
        {
            if (IsReceiptDue(peer)) Tell(peer, target);
        }
        else if (!tree.IsEager(peer)) TellLater(_settings.LazyAfter);
        else if (!SendOrTell(peer, target)) tree.Pushed(peer);
    }

    // A peer that announces a long history in stages waits for a receipt before it announces the next stage.
    private bool IsReceiptDue(SyncPeer peer) =>
        context.Replica.Count - peer.LastSentCount >= TakenUnsaid && peer.Announced is { } told && told.All(context.Replica.Contains);

    // Pushes the missing entries if possible, and otherwise announces the frontier. Returns true if entries were pushed.
    private bool SendOrTell(SyncPeer peer, Position target)
    {
        if (TryPush(peer, target)) return true;
        Tell(peer, target);
        return false;
    }

    private bool TryPush(SyncPeer peer, Position target)
    {
        if (_pusher.MessageFor(peer, target) is not { } message) return false;
        peer.Given = target;
        Told(peer, target);
        context.SendBytes(peer, message);
        return true;
    }

    private bool IsSilentOfLate(SyncPeer peer) => peer.HeardAt is not { } at || context.Now - at >= _settings.KeepAliveEvery * 1.5;

    private void TellLater(TimeSpan pause)
    {
        if (_laterDue && pause >= _laterPause) return;
        (_laterDue, _laterPause) = (true, pause);
        // Add jitter. Otherwise both sides would announce the same frontier to each other at the same moment.
        _laterAt = context.Now + pause + (pause * context.Choose(256) / 512);
        context.WakeAt(Plumtree.Timer, _laterAt);
    }

    /// <summary>Repeats the frontier to peers whose frontier differs, because a TypeScript peer can lose announcements. Called at each keep-alive.</summary>
    public void KeepUp()
    {
        foreach (var peer in context.Peers.Values)
        {
            if (!IsToldAgain(peer)) continue;
            peer.Stage.GiveUpIfStuck();
            Tell(peer);
        }
        if (context.Peers.Count > 0) context.WakeAt(KeepAlive, context.Now + _settings.KeepAliveEvery);
    }

    private bool IsToldAgain(SyncPeer peer)
    {
        var frontier = context.ReplicaFor(peer).Frontier;
        if (peer.Rescue.Since > context.Now) return false;   // Repeated announcements have not helped this peer, so they are paused.
        if (peer.Kind == PeerKind.Original || !_settings.GossipTree) return !frontier.Equals(peer.Announced);
        // An Hhs.Actors peer that announced the entries first does not yet know that this node has them. Such a peer loses no announcements.
        if (!frontier.Equals(peer.LastSent)) return true;
        return !frontier.Equals(peer.Announced) && context.Now - peer.LastSentAt >= BeforeRepeat(peer, _settings.KeepAliveEvery);
    }

    // Returns the delay before the same frontier is sent again. A relay cannot validate entries, so it may have hundreds of heads that no peer accepts.
    // With the back-off, repeating such a frontier costs no more than repeating a small one.
    private static TimeSpan BeforeRepeat(SyncPeer peer, TimeSpan pause)
    {
        if (peer.Kind == PeerKind.Original || peer.LastSent is not { Count: > NarrowTipsMax } wide) return pause;
        return Backoff.After(peer.Repeats, pause, pause * wide.Count / NarrowTipsMax);
    }

    /// <summary>Announces the next part of a frontier that is too large for one message. The interval doubles as long as no entries are added.</summary>
    public void TellNextPart()
    {
        _partEvery = Backoff.Next(_partEvery, _settings.KeepAliveEvery);
        foreach (var peer in context.Peers.Values)
        {
            if (peer.LastSent is not { Count: WireLimits.HashesMax }) continue;
            peer.Stage.NextPart();
            Tell(peer);
        }
    }

    public void Drained(SyncPeer peer)
    {
        if (peer.FrontierOwed) Tell(peer);
        else if (peer.IsPushDue) Push(peer);
    }

    // Returns whether a TypeScript peer seems to have missed the local frontier. Such a peer drops messages while it is not syncing the object,
    // and then announces the same or an older frontier. The peer gets a faster reply only if this node has all of its heads.
    // Two peers cannot both be behind each other, so the replies cannot loop.
    private bool HasMissedOurs(SyncPeer peer, Position announced)
    {
        if (peer.Kind != PeerKind.Original || peer.Announced is not { } before) return false;
        if (!announced.All(context.Replica.Contains)) return false;
        return announced.Equals(before) || NewestOf(announced) < NewestOf(before);
    }

    // Returns the highest local index among the heads, or -1. The newest entry is always a head, so this number cannot fall while a replica grows.
    private int NewestOf(Position tips) => tips.Aggregate(-1, (newest, tip) => context.Replica.TryIndex(tip, out int index) ? Math.Max(newest, index) : newest);

    /// <summary>Announces the local frontier to the peer, or the current stage if the peer is far behind.</summary>
    public void Tell(SyncPeer peer) => Tell(peer, TargetFor(peer));

    /// <summary>Sends the given hashes as a frontier, without recording an announcement. They need not be the real heads.</summary>
    public void Say(SyncPeer peer, Position tips)
    {
        if (!peer.TakesEntries)
        {
            context.Send(peer, new SyncMessage.NewFrontier(context.Replica.Id, tips));
            return;
        }
        EntriesWriter.News(tips, [], context.Buffer());
        context.SendBuffer(peer);
    }

    /// <summary>Sends a frontier without new entries to a peer that follows an incompatible TypeScript version, so that it stops requesting.</summary>
    /// <remarks>An Hhs.Actors peer also gets the first entries that it lacks, so that it can find out why its requests are no longer answered.</remarks>
    public void LeaveAlone(SyncPeer peer)
    {
        var tips = NothingNewTo(peer, context.Replica.Id);
        if (!peer.TakesEntries)
        {
            Say(peer, tips);
            return;
        }
        int[] lacks = [.. peer.Stage.LowestLacking(tips, context.Replica, ShownAtParting)
            .Select(hash => context.Replica.TryIndex(hash, out int index) ? index : 0)];
        EntryTexts.TryRead(context, lacks, ShownAtParting, ShownBytes, out var entries);
        EntriesWriter.News(tips, entries, context.Buffer());
        context.SendBuffer(peer);
    }

    /// <summary>Announces the frontier to the peer if it differs from the last announcement.</summary>
    public void TellNews(SyncPeer peer)
    {
        var target = TargetFor(peer);
        if (!target.Equals(peer.LastSent)) Tell(peer, target);
    }

    private Position TargetFor(SyncPeer peer)
    {
        if (IsSilent(peer)) return peer.Stage.Whole(context.ReplicaFor(peer));
        if (peer.Rescue.Step is not (RescueStep.Withdrawn or RescueStep.Resting)) return peer.Stage.Target(peer.Announced, context.ReplicaFor(peer));
        return NothingNewTo(peer, context.Replica.Id);
    }

    // A TypeScript peer with an allow list announces nothing to nodes that are not on the list, but it still accepts their entries.
    private bool IsSilent(SyncPeer peer) =>
        peer.Kind == PeerKind.Original && peer.Announced is null && peer.Has.Count == 0 && context.Now - peer.JoinedAt >= SilentAfter;

    /// <summary>Returns a frontier that contains only entries that the peer already has.</summary>
    public static Position NothingNewTo(SyncPeer peer, ContentHash id) => peer.Has.Count > 0 ? peer.Has : Position.Of(id);

    private void Tell(SyncPeer peer, Position target)
    {
        // Frontiers must not pile up for a peer that does not read. The peer gets the latest frontier when it reads again.
        peer.FrontierOwed = peer.InFlight >= _settings.InFlightBytesPerPeerMax;
        if (peer.FrontierOwed || context.IsShunned(peer)) return;
        Told(peer, target);
        Say(peer, target);
    }

    private void Told(SyncPeer peer, Position target)
    {
        // A peer that is still downloading the create entry drops this frontier. It later announces its own frontier, which needs a reply.
        peer.ToldUnheard = peer.Announced is null;
        if (peer.IsOwedReceipt && IsReceipt(peer, target)) peer.IsOwedReceipt = false;
        peer.IsToldAgain = false;
        peer.Repeats = target.Equals(peer.LastSent) ? peer.Repeats + 1 : 0;
        peer.LastSent = target;
        peer.LastSentAt = context.Now;
        peer.LastSentCount = context.Replica.Count;
        foreach (var tip in target.Hashes) peer.Common.Add(tip);
        if (target.Count == WireLimits.HashesMax) context.WakeAt(Part, context.Now + _partEvery);
    }

    // Returns whether the frontier confirms all of the peer's heads. The log grows on another thread, so it may be newer than that frontier.
    private bool IsReceipt(SyncPeer peer, Position target) =>
        peer.Announced is { } told && told.All(context.Replica.Contains) && NewestOf(told) <= NewestOf(target);

    private static readonly SyncTimer KeepAlive = new(SyncTimerKind.KeepAlive);
    private static readonly SyncTimer Part = new(SyncTimerKind.Part);
    private static readonly SyncTimer Receipt = new(SyncTimerKind.Receipt);
    private const int TakenUnsaid = 32;
    private const int NarrowTipsMax = 64;
    private const int ShownAtParting = 4, ShownBytes = 16 << 10;

    /// <summary>The delay before a receipt is sent, so that one receipt covers entries that arrive in quick succession.</summary>
    public static readonly TimeSpan ReceiptAfter = TimeSpan.FromMilliseconds(200);

    /// <summary>A TypeScript peer that has announced no frontier within this time is assumed never to announce one.</summary>
    public static readonly TimeSpan SilentAfter = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan PartEveryMin = TimeSpan.FromSeconds(1);
}
