using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Protocols.Wire;

namespace Hhs.Protocols.Sync;

/// <summary>Gossip of frontiers: tells peers what our copy has come to, and hears the same from them.</summary>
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

    /// <param name="peer">Who told it.</param>
    /// <param name="announced">Its frontier.</param>
    /// <param name="isNews">Whether there is anything in it that is neither here nor asked for.</param>
    public void Heard(SyncPeer peer, Position announced, bool isNews)
    {
        if (!announced.Equals(peer.Announced)) peer.Repeats = 0;
        var pause = HasMissedOurs(peer, announced) ? _settings.RetellEvery : BeforeRepeat(peer, _settings.PushBackEvery);
        tree.Heard(peer, announced, isNews);
        if (peer.Announced is not null) peer.HeardAt = context.Now;   // the first is a greeting
        peer.Announced = announced;
        foreach (var tip in announced.Hashes) peer.Common.Add(tip);
        if (Position.Of([.. announced.Where(context.Replica.Contains)]) is { Count: > 0 } known) peer.Has = known;
        peer.Stage.Learn(announced, context.ReplicaFor(peer));
        if (announced.Equals(context.ReplicaFor(peer).Frontier))   // an equal frontier is never answered
        {
            if (peer.TakesEntries) peer.ToldUnheard = false;   // what it may have missed it has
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
        // An offer lasts until its sender hears that the last piece is here, also if that piece came from another peer.
        if (context.Replica.IsAttachment) foreach (var peer in context.Peers.Values) peer.IsOwedReceipt = true;
        if (context.Peers.Values.Any(p => p.IsOwedReceipt)) context.WakeAt(Receipt, context.Now + ReceiptAfter);
        if (_lastAnnounced == TimeSpan.MinValue || context.Now - _lastAnnounced >= _settings.AnnounceEvery) Announce();
        else
        {
            foreach (var peer in context.Peers.Values) Push(peer);
            if (context.Peers.Values.Any(IsToBeTold)) context.WakeAt(new(SyncTimerKind.Announce), _lastAnnounced + _settings.AnnounceEvery);
        }
    }

    // Entries that are sent at once need not be gathered by time: what comes while others are leaving goes together.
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

    // Not one that has the entries: by itself, or since they were pushed.
    private bool IsToBeTold(SyncPeer peer)
    {
        var target = TargetFor(peer);
        if (peer.IsToldAgain) return true;
        if (target.Equals(peer.LastSent)) return false;
        return !tree.IsChosen(peer, target) || peer.Lacks(target) || IsReceiptDue(peer);
    }

    /// <summary>Tells the lazy peers, all together, those of them that have not shown to know by now.</summary>
    public void TellLazy()
    {
        tree.PruneVain();
        if (!_laterDue) return;
        if (context.Now < _laterAt)
        {
            context.WakeAt(Plumtree.Timer, _laterAt);   // it ran out for something else
            return;
        }
        _laterDue = false;
        var lacking = context.Peers.Values.Where(p => !p.IsEager && TargetFor(p) is var target && tree.IsChosen(p, target) && p.Lacks(target)).ToList();
        // Many that say nothing would take the turns of the others. Whoever gets news says so at the next keep-alive.
        foreach (var silent in lacking.Where(IsSilentOfLate)) Tell(silent);
        lacking.RemoveAll(IsSilentOfLate);
        // Where there are many, a few would leave most to the keep-alive: whoever is the centre of a star has none but itself to tell them.
        int most = Math.Max(_settings.LazyPeersMax, lacking.Count / 16);
        for (int told = 0; told < most && lacking.Count > 0; told++)
        {
            int chosen = context.Choose(lacking.Count);
            Tell(lacking[chosen]);
            lacking.RemoveAt(chosen);
        }
        if (lacking.Count > 0) TellLater(_laterPause * 2);   // most will show by then that they know
    }

    /// <summary>Tells those who gave us something that it is here: whoever wants to leave waits for that.</summary>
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

    // One that tells of stages waits to hear that we have come up with it.
    private bool IsReceiptDue(SyncPeer peer) =>
        context.Replica.Count - peer.LastSentCount >= TakenUnsaid && peer.Announced is { } told && told.All(context.Replica.Contains);

    // True if the entries themselves were sent.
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
        // Not in step with the peer, or both would tell each other.
        _laterAt = context.Now + pause + (pause * context.Choose(256) / 512);
        context.WakeAt(Plumtree.Timer, _laterAt);
    }

    /// <summary>Frontiers can be lost on their way to an original, so where one differs it is told again.</summary>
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
        if (peer.Rescue.Since > context.Now) return false;   // it has been told often enough, and made nothing of it
        if (peer.Kind == PeerKind.Original || !_settings.GossipTree) return !frontier.Equals(peer.Announced);
        // One of ours that told us first does not know yet that we have it, too. What it is told it does not lose.
        if (!frontier.Equals(peer.LastSent)) return true;
        return !frontier.Equals(peer.Announced) && context.Now - peer.LastSentAt >= BeforeRepeat(peer, _settings.KeepAliveEvery);
    }

    // A relay cannot judge, so it may hold hundreds of tips that no peer ever takes. Back-off lets them cost no more than a narrow frontier.
    private static TimeSpan BeforeRepeat(SyncPeer peer, TimeSpan pause)
    {
        if (peer.Kind == PeerKind.Original || peer.LastSent is not { Count: > NarrowTipsMax } wide) return pause;
        return Backoff.After(peer.Repeats, pause, pause * wide.Count / NarrowTipsMax);
    }

    /// <summary>A frontier wider than a message is told part by part, ever more slowly while nothing changes.</summary>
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

    // An original drops what comes while it does not sync an object, and says the same again, or less, when it does. Only
    // one whose tips we all have is answered sooner for it: two peers cannot both be behind the other and go on for ever.
    private bool HasMissedOurs(SyncPeer peer, Position announced)
    {
        if (peer.Kind != PeerKind.Original || peer.Announced is not { } before) return false;
        if (!announced.All(context.Replica.Contains)) return false;
        return announced.Equals(before) || NewestOf(announced) < NewestOf(before);
    }

    // The newest entry of a history is among its tips, so this number cannot fall while a copy grows.
    private int NewestOf(Position tips) => tips.Aggregate(-1, (newest, tip) => context.Replica.TryIndex(tip, out int index) ? Math.Max(newest, index) : newest);

    /// <summary>Tells the peer what there is for it now.</summary>
    public void Tell(SyncPeer peer) => Tell(peer, TargetFor(peer));

    /// <summary>Tells the peer something else than the truth at large.</summary>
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

    /// <summary>Tells a peer that follows another version of the original that there is nothing new for it.</summary>
    /// <remarks>One of ours gets the first entries that it lacks all the same: what it has asked for is not answered any more, and it is to see why.</remarks>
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

    /// <summary>Tells the peer what there is for it, unless that was the last that it was told.</summary>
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

    // An original with an allow list tells those nothing who are not on it. What they write it takes.
    private bool IsSilent(SyncPeer peer) =>
        peer.Kind == PeerKind.Original && peer.Announced is null && peer.Has.Count == 0 && context.Now - peer.JoinedAt >= SilentAfter;

    /// <summary>A frontier that names nothing that the peer would have to ask for.</summary>
    public static Position NothingNewTo(SyncPeer peer, ContentHash id) => peer.Has.Count > 0 ? peer.Has : Position.Of(id);

    private void Tell(SyncPeer peer, Position target)
    {
        // A peer that reads nothing must not make frontiers pile up; it hears the latest when it reads again.
        peer.FrontierOwed = peer.InFlight >= _settings.InFlightBytesPerPeerMax;
        if (peer.FrontierOwed || context.IsShunned(peer)) return;
        Told(peer, target);
        Say(peer, target);
    }

    private void Told(SyncPeer peer, Position target)
    {
        // A peer that is still fetching the create entry drops this one, and then asks by telling its own.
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

    // The log grows on another thread, so it can have entries that the target was read too early for.
    private bool IsReceipt(SyncPeer peer, Position target) =>
        peer.Announced is { } told && told.All(context.Replica.Contains) && NewestOf(told) <= NewestOf(target);

    private static readonly SyncTimer KeepAlive = new(SyncTimerKind.KeepAlive);
    private static readonly SyncTimer Part = new(SyncTimerKind.Part);
    private static readonly SyncTimer Receipt = new(SyncTimerKind.Receipt);
    private const int TakenUnsaid = 32;
    private const int NarrowTipsMax = 64;
    private const int ShownAtParting = 4, ShownBytes = 16 << 10;

    /// <summary>A peer that gave us what it announced hears so after this time, in which more may come.</summary>
    public static readonly TimeSpan ReceiptAfter = TimeSpan.FromMilliseconds(200);

    /// <summary>An original that has told no frontier in this time will tell none.</summary>
    public static readonly TimeSpan SilentAfter = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan PartEveryMin = TimeSpan.FromSeconds(1);
}
