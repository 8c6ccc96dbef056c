using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Protocols;
using Hhs.Protocols.Sync;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Talks to peers on behalf of all passivated objects: announces their frontiers, and has an object activated when a peer needs it.</summary>
/// <remarks>
/// <para>
/// This actor knows only each object's frontier, and whether the object is large.
/// A message that it cannot answer from that activates the object.
/// Messages that arrive during the activation are passed to the object in order.
/// <see cref="WakeBudget"/> limits how many objects one peer can activate without supplying entries.
/// A peer that announces entries and never supplies them gets penalty points.
/// </para>
/// <para>
/// An object stays passivated if a peer announces the same frontier.
/// It also stays passivated if the peer is merely behind; the peer is then sent the local frontier again.
/// So only the node that lacks entries activates its object first.
/// If both nodes activated on every difference, each could reach its limit of active objects with objects that wait for the other node.
/// </para>
/// <para>
/// An object is always activated in three cases. The peer runs the TypeScript implementation, which needs pauses between messages.
/// Or the frontier has more than 64 hashes, too many for the stored summary. Or the object has too many entries to announce at once,
/// and the peer has not named the same frontier when it joined.
/// </para>
/// <para>
/// On an app's server, the actor knows only the objects that a peer syncs. It reads an object's summary when the first peer joins, and forgets it
/// when the last one leaves.
/// </para>
/// <para>
/// Two alternatives were rejected. Keeping each object's sync actor alive would save only half the memory.
/// Routing all sync messages through this actor, even for active objects, would add a step to every message.
/// </para>
/// <para>
/// The design has four costs. A frontier that shrinks to 64 hashes or fewer is noticed only when the object's index is next read.
/// A peer can keep an object active until the peer is banned, or by not reading from its connection.
/// A missing permissions object is searched for only while the object that needs it is active.
/// An object that can no longer be loaded is reported only at its first use.
/// </para>
/// </remarks>
internal sealed class PassivationActor : HandlerActor, IWithTimers
{
    private readonly PassivationSetup _setup;
    private readonly Dictionary<ContentHash, PassivatedObject> _passivated = [];
    private readonly Dictionary<PeerId, (IActorRef Session, PeerKind Kind, bool IsLogin)> _peers = [];
    private readonly HashSet<ContentHash> _active = [];   // Empty unless summaries are read on demand.
    private readonly SummaryReads _reads = new();
    private readonly Dictionary<(ContentHash Id, PeerId Peer), TimeSpan> _lastAnnounced = [];
    private readonly HashSet<(ContentHash Id, PeerId Peer)> _ungreeted = [];   // The native peers that have joined, and have not been told the heads.
    private readonly HandOver _handOver = new();
    private readonly Participants _participants = new();
    private readonly AgreeingPeers _agreeing = new();
    private readonly HeldMessages _held;
    private readonly WakeBudget _budget;

    public static Props Props(PassivationSetup setup) => Akka.Actor.Props.Create(() => new PassivationActor(setup)).OnStoreThreads(setup.Journal);

    public PassivationActor(PassivationSetup setup)
    {
        ActorNote.Begin(Context, "answers peers for all passivated objects");
        _setup = setup;
        _held = new(setup.Settings.SleepingBytesMax);
        _budget = new(setup.Settings.WakesPerPeerMax, QueuedActivationsMax);
        Receive<PassivationProtocol.Asleep>(OnAsleep);
        Receive<PassivationProtocol.Woken>(woken =>
        {
            if (setup.IsOnDemand) _active.Add(woken.Id);
            _reads.Cancel(woken.Id);
            if (_passivated.Remove(woken.Id, out var previous) && previous.Frontier is { } frontier) _agreeing.OnActivated(woken.Id, frontier);
        });
        Receive<PassivationProtocol.Gone>(gone =>
        {
            _passivated.Remove(gone.Id);
            _active.Remove(gone.Id);
            _reads.Cancel(gone.Id);
            _budget.Release(gone.Id);
            _participants.Forget(gone.Id);
            _agreeing.Forget(gone.Id);
        });
        Receive<PassivationProtocol.Grew>(grew =>
        {
            _budget.Grew(grew.Id);
            WakeNext();
        });
        Receive<PassivationProtocol.WhoTakesPart>(query =>
        {
            if (!_participants.Any(query.Id, _peers.ContainsKey)) Sender.Tell(new PassivationProtocol.NobodyTakesPart(query.Id));
        });
        Receive<PassivationProtocol.HandedOver>(OnHandedOver);
        Receive<MeshProtocol.PeerJoined>(OnJoined);
        Receive<MeshProtocol.PeerLeft>(OnLeft);
        Receive<MeshProtocol.TopicMessage>(message =>
        {
            if (_handOver.TryHold(message)) return;
            Process(message.Topic, message.Peer, message.Message);
            message.Release();
        });
        Receive<MeshProtocol.TopicDrained>(_ => { });
        Receive<Terminated>(OnSessionEnded);
        Receive<Tick>(_ => OnTick());
        Receive<SummariesRead>(OnSummariesRead);
        Receive<Status.Failure>(failure =>
        {
            Context.GetLogger().Warning("Stored objects cannot be read now: {0}", failure.Cause.Message);
            Timers.StartSingleTimer(nameof(ReadAgain), new ReadAgain(), ReadAgainAfter);
        });
        Receive<ReadAgain>(_ => _reads.Retry());
    }

    private sealed record SummariesRead(Dictionary<ContentHash, ObjectSummary> Found);

    private sealed record ReadAgain;

    private sealed record Tick
    {
        public static readonly Tick Instance = new();
    }

    // The data that this actor keeps for a passivated object.
    // It is half the size of an ObjectSummary, which matters because a node can have tens of thousands of passivated objects.
    private readonly record struct PassivatedObject(Position? Frontier, bool IsLarge);

    public ITimerScheduler Timers { get; set; } = null!;

    // The timer runs only while it has work, so that an idle actor never wakes up.
    // After each message, this starts the timer if an activation is queued, or if a hand-over between actors may time out.
    protected override bool AroundReceive(Receive receive, object message)
    {
        bool isHandled = base.AroundReceive(receive, message);
        if (_reads.TryStart() is { } ids) ReadSummaries(_setup.Journal, ids);
        if ((_budget.HasQueued || _handOver.HasPending) && !Timers.IsTimerActive(nameof(Tick))) Timers.StartSingleTimer(nameof(Tick), Tick.Instance, TickAfter);
        return isHandled;
    }

    private void OnAsleep(PassivationProtocol.Asleep asleep)
    {
        _passivated.EnsureCapacity(_passivated.Count + asleep.Objects.Count);
        foreach (var summary in asleep.Objects)
        {
            var id = summary.ObjectId;
            Remember(summary);
            _active.Remove(id);
            _agreeing.Forget(id);
            if (_budget.Release(id) is { } offender)
                Charge(offender, new(RejectCode.InvalidOperation, $"announced entries of {id.Short} and never supplied them"), UnsuppliedPenalty);
            ProcessHeld(id);
            foreach (var peer in _participants.Of(id)) AnnounceIfMissed(id, peer);
            ForgetIfUnused(id);
        }
    }

    // Remembers whether the object is large, because only the activated object can announce a large log, in several steps.
    private PassivatedObject Remember(ObjectSummary summary) =>
        _passivated[summary.ObjectId] = new(summary.Frontier, summary.EntryCount > _setup.Sync.NativeStageEntries);

    private void ForgetIfUnused(ContentHash id)
    {
        if (_setup.IsOnDemand && _participants.Of(id).Count == 0 && _held.PeersOf(id).Count == 0) _passivated.Remove(id);
    }

    // Messages that arrived while the object's summary was unknown are processed as if they arrived now.
    private void ProcessHeld(ContentHash id)
    {
        foreach (var peer in _held.PeersOf(id).ToArray()) ProcessAll(id.ToString(), peer, _held.Take(id, peer));
    }

    // Has an object's summary read if it is needed. Returns the peers that wait for it, or null if nothing is read.
    private List<MeshProtocol.PeerJoined>? ReadIfUnknown(ContentHash id) =>
        _setup.IsOnDemand && !_passivated.ContainsKey(id) && !_active.Contains(id) ? _reads.Add(id) : null;

    private void ReadSummaries(IJournal journal, ContentHash[] ids) =>
        StoreThreads.RunAsync(Context.System, () => new SummariesRead(journal.GetSummaries(ids))).PipeTo(Self);

    private void OnSummariesRead(SummariesRead read)
    {
        foreach (var (id, waiting) in _reads.Complete())
        {
            if (!read.Found.TryGetValue(id, out var summary)) continue;
            var passivated = Remember(summary);
            waiting.RemoveAll(joined => !_participants.Of(id).Contains(joined.Peer));
            foreach (var joined in waiting.Where(joined => joined.Before is null)) Greet(id, joined, passivated);
            ProcessHeld(id);
            foreach (var joined in waiting.Where(joined => joined.Before is not null)) AnnounceIfMissed(id, joined.Peer);
            ForgetIfUnused(id);
        }
    }

    private void OnJoined(MeshProtocol.PeerJoined joined)
    {
        if (_peers.TryAdd(joined.Peer, (joined.Session, joined.Kind, joined.IsLogin))) Context.Watch(joined.Session);
        var id = ContentHash.Parse(joined.Topic);
        _agreeing.MarkUnknown(id, joined.Peer);
        if (_setup.IsShared || _setup.IsOnDemand || joined.IsLogin) _participants.Joined(id, joined.Peer);
        ReadIfUnknown(id)?.Add(joined);
        // The previous actor has sent no frontier if it was already leaving or had stopped. So only its report counts.
        bool isGreeted = joined.Before is not null && _handOver.IsGreeted(joined.Topic, joined.Peer);
        if (joined.Kind == PeerKind.Native && !isGreeted) _ungreeted.Add((id, joined.Peer));
        if (joined.Before is not null)
        {
            ContinueHandOver(joined.Topic, joined.Peer, _handOver.Joined(joined.Topic, joined.Peer, Now));
            return;
        }
        // If the object is active, the actor that next handles its sync messages will announce the frontier to this peer.
        if (_passivated.TryGetValue(id, out var passivated)) Greet(id, joined, passivated);
    }

    private void Greet(ContentHash id, MeshProtocol.PeerJoined joined, PassivatedObject passivated)
    {
        // A group's frontier says nothing about its data. It takes the slot of a request, because its object never grows.
        if (_setup.IsGroup(id) && TryWake(id, joined.Peer, WakeCause.Asked)) _held.AddWaiter(id, joined.Peer);
        else if (joined.SentHeads is { } sent && sent.Equals(passivated.Frontier)) _ungreeted.Remove((id, joined.Peer));
        else if (joined.Kind == PeerKind.Native && passivated.Frontier is { } frontier && (!passivated.IsLarge || frontier.Equals(joined.PeerHeads)))
            AnnounceFrontier(id, joined.Peer, joined.Session, frontier);
        else if (TryWake(id, joined.Peer, WakeCause.Joined)) _held.AddWaiter(id, joined.Peer);
    }

    private void OnHandedOver(PassivationProtocol.HandedOver handed)
    {
        if (handed.IsGreeted && _handOver.IsPending(handed.Topic, handed.Peer)) _ungreeted.Remove((ContentHash.Parse(handed.Topic), handed.Peer));
        ContinueHandOver(handed.Topic, handed.Peer, _handOver.OnHandedOver(handed, Now));
    }

    private void ContinueHandOver(string topic, PeerId peer, IReadOnlyList<ReadOnlyMemory<byte>> messages)
    {
        ProcessAll(topic, peer, messages);
        AnnounceIfMissed(ContentHash.Parse(topic), peer);
    }

    // On a busy server, an object can be activated, changed and passivated again before a session has switched to its actor.
    // The session's peer has then not heard of the change. Neither has a device whose round of pushes was still due at the passivation.
    private void AnnounceIfMissed(ContentHash id, PeerId peer)
    {
        if (!_peers.TryGetValue(peer, out var known) || known.Kind != PeerKind.Native) return;
        if (!known.IsLogin && !_setup.IsOnDemand) return;
        if (!_ungreeted.Contains((id, peer)) && !_agreeing.IsUnknown(id, peer)) return;
        if (_held.Has(id, peer) || _handOver.IsPending(id.ToString(), peer)) return;
        if (_passivated.GetValueOrDefault(id).Frontier is { } frontier) AnnounceFrontier(id, peer, known.Session, frontier);
    }

    private void OnLeft(MeshProtocol.PeerLeft left)
    {
        var id = ContentHash.Parse(left.Topic);
        _lastAnnounced.Remove((id, left.Peer));
        bool wasGreeted = !_ungreeted.Remove((id, left.Peer));
        _participants.Left(id, left.Peer);
        var late = _handOver.TakeMessages(left.Topic, left.Peer);
        var held = _held.Take(id, left.Peer);
        var agreed = _agreeing.OnPeerLeft(id, left.Peer);
        ReadOnlyMemory<byte>[] announced = agreed is null ? [] : [AgreeingPeers.EncodeFrontier(id, agreed)];
        if (left.Next is not null) _budget.MarkDelivered(id, left.Peer);
        ReadOnlyMemory<byte>[] messages = [.. announced, .. late, .. held];
        left.Next?.Tell(new PassivationProtocol.HandedOver(left.Topic, left.Peer, messages) { AgreedHeads = wasGreeted ? agreed : null }, Self);
        ForgetIfUnused(id);
    }

    private void OnSessionEnded(Terminated ended)
    {
        var peer = new PeerId(ended.ActorRef.Path.Name);
        _peers.Remove(peer);
        _budget.Forget(peer);
        _agreeing.Forget(peer);
        WakeNext();
    }

    private void ProcessAll(string topic, PeerId peer, IReadOnlyList<ReadOnlyMemory<byte>> messages)
    {
        foreach (var message in messages) Process(topic, peer, message);
    }

    private void Process(string topic, PeerId peer, ReadOnlyMemory<byte> bytes)
    {
        var id = ContentHash.Parse(topic);
        ReadIfUnknown(id);
        if (PartMessage.IsPartMessage(bytes.Span) || GroupMessage.IsGroupMessage(bytes.Span))
        {
            if (_passivated.ContainsKey(id)) HoldAndWake(id, peer, WakeCause.Asked, bytes, isFrontier: false);
            else Hold(id, peer, bytes, isFrontier: false);
            return;
        }
        if (!TryDecode(id, bytes, out var message, out bool isFrontier, out var why))
        {
            Charge(peer, why, MalformedPenalty);
            return;
        }
        bool hadAgreed = !_agreeing.IsUnknown(id, peer);
        if (message is SyncMessage.NewFrontier && _peers.ContainsKey(peer)) _agreeing.MarkUnknown(id, peer);
        if (!_passivated.TryGetValue(id, out var passivated))
        {
            // The object is not passivated at the moment. Keep the message, so that it can be passed to the actor that takes over syncing the object.
            Hold(id, peer, bytes, isFrontier);
            return;
        }
        switch (message)
        {
            case SyncMessage.NewFrontier(var dag, var frontier) when dag == id && frontier.Equals(passivated.Frontier):
                OnEqualFrontier(id, peer, frontier, isRepeat: hadAgreed);
                break;
            // A device repeats the heads of a large copy with the root added, so that an active object would answer. One answer is enough.
            case SyncMessage.NewFrontier(_, var frontier) when IsLargeFrontierWithRoot(id, passivated, frontier) && _lastAnnounced.ContainsKey((id, peer)):
                break;
            case SyncMessage.NewFrontier(var dag, var frontier): if (dag == id) OnDifferentFrontier(id, peer, passivated, frontier, bytes, isFrontier); break;
            case SyncMessage.HeaderRequest or SyncMessage.InitRequest or SyncMessage.PayloadRequest:
                HoldAndWake(id, peer, WakeCause.Asked, bytes, isFrontier);
                break;
            default: break;   // This actor sends no requests, so responses and cancellations can be ignored.
        }
    }

    // Decodes a sync message. A peer can push entries without being asked, and such a push is decoded as an announcement of its frontier.
    // `isFrontier` tells the caller that a later announcement may replace this message. So it is false for a push that contains entries.
    private static bool TryDecode(ContentHash id, ReadOnlyMemory<byte> bytes, [NotNullWhen(true)] out SyncMessage? message, out bool isFrontier, out Reject why)
    {
        isFrontier = false;
        if (!EntriesMessage.IsEntriesMessage(bytes.Span))
        {
            bool isMessage = SyncMessage.TryDecode(bytes.Span, out message, out why);
            isFrontier = message is SyncMessage.NewFrontier;
            return isMessage;
        }
        message = new SyncMessage.Unknown("entries");
        if (!EntriesMessage.TryOpen(bytes, out var entries, out why)) return false;
        if (entries.RequestId is not null) return true;
        if (!entries.TryRead(out var received, out var frontier, out why)) return false;
        message = new SyncMessage.NewFrontier(id, frontier);
        isFrontier = received.Count == 0;
        return true;
    }

    private static bool IsLargeFrontierWithRoot(ContentHash id, PassivatedObject passivated, Position theirs) =>
        passivated is { IsLarge: true, Frontier: { } ours } && theirs.Equals(Position.Of([.. ours, id]));

    // A device repeats its heads until it has heard the same from the server. Other peers' repeats get no answer, or two nodes would never stop.
    private void OnEqualFrontier(ContentHash id, PeerId peer, Position frontier, bool isRepeat)
    {
        _agreeing.MarkAgreeing(id, peer);
        if (!_peers.TryGetValue(peer, out var known)) return;
        bool isWaiting = isRepeat && known.IsLogin && MayAnnounceAgain(id, peer);
        if (isWaiting || _ungreeted.Contains((id, peer))) AnnounceFrontier(id, peer, known.Session, frontier);
    }

    private bool MayAnnounceAgain(ContentHash id, PeerId peer) => !_lastAnnounced.TryGetValue((id, peer), out var at) || Now - at >= _setup.Sync.RetellEvery;

    private void OnDifferentFrontier(ContentHash id, PeerId peer, PassivatedObject passivated, Position theirs, ReadOnlyMemory<byte> bytes, bool isFrontier)
    {
        // A peer that is merely behind needs only this node's frontier, so the object can stay passivated until the peer requests entries.
        // That shortcut does not work for the TypeScript implementation.
        // Such a peer may have missed the announcement, and needs pauses between messages that only an active object provides.
        bool isNative = _peers.TryGetValue(peer, out var known) && known.Kind == PeerKind.Native;
        bool canAnnounce = isNative && passivated is { IsLarge: false, Frontier: not null };
        bool behind = canAnnounce && IsKnown(id, theirs);
        if (!behind) HoldAndWake(id, peer, WakeCause.Announced, bytes, isFrontier);
        else if (MayAnnounceAgain(id, peer)) AnnounceFrontier(id, peer, _peers[peer].Session, passivated.Frontier!);
    }

    private bool IsKnown(ContentHash id, Position theirs)
    {
        try
        {
            return theirs.Count <= LookupsMax && theirs.All(entry => _setup.Journal.Contains(id, entry));
        }
        catch (JournalException)
        {
            // This actor does not report store errors. Returning false activates the object, which then hits the same error and reports it.
            return false;
        }
    }

    private void HoldAndWake(ContentHash id, PeerId peer, WakeCause cause, ReadOnlyMemory<byte> bytes, bool isFrontier)
    {
        if (Hold(id, peer, bytes, isFrontier) && !TryWake(id, peer, cause)) _held.Take(id, peer);
    }

    private bool Hold(ContentHash id, PeerId peer, ReadOnlyMemory<byte> bytes, bool isFrontier)
    {
        bool isHeld = _held.TryAdd(id, peer, bytes, isFrontier);
        if (!isHeld) SyncMetrics.FrameDropped("too much waits for sleeping objects");
        return isHeld;
    }

    private bool TryWake(ContentHash id, PeerId peer, WakeCause cause)
    {
        // A logged-in device gets the slots of requests, which expire by themselves. It may be honest and still supply no entry, if its write is refused.
        if (_peers.GetValueOrDefault(peer).IsLogin) cause = WakeCause.Asked;
        if (!_budget.TryRequest(id, peer, cause, Now, out bool wakeNow)) return false;
        if (wakeNow) Wake(id, cause);
        return true;
    }

    private static void Wake(ContentHash id, WakeCause cause) => Context.Parent.Tell(new PassivationProtocol.Wake(id, cause));

    private void WakeNext()
    {
        if (!_budget.HasQueued) return;
        foreach (var (id, cause) in _budget.Next(Now, (id, peer) => _passivated.ContainsKey(id) && _held.Has(id, peer))) Wake(id, cause);
    }

    private void OnTick()
    {
        WakeNext();
        if (!_handOver.HasPending) return;
        foreach (var (topic, peer, messages) in _handOver.TakeOverdue(Now))
        {
            // Nothing would ever take the held messages of a session that has ended.
            if (_passivated.ContainsKey(ContentHash.Parse(topic)) && _peers.ContainsKey(peer)) ContinueHandOver(topic, peer, messages);
        }
    }

    private void AnnounceFrontier(ContentHash id, PeerId peer, IActorRef session, Position frontier)
    {
        if (_lastAnnounced.Count > AnnouncedMax) _lastAnnounced.Clear();
        _lastAnnounced[(id, peer)] = Now;
        _ungreeted.Remove((id, peer));
        session.Tell(new MeshProtocol.SendOnTopic(id.ToString(), AgreeingPeers.EncodeFrontier(id, frontier)), Self);
    }

    private void Charge(PeerId peer, Reject why, int points)
    {
        SyncMetrics.Misbehaved(why.Code);
        if (_peers.TryGetValue(peer, out var known)) known.Session.Tell(new MeshProtocol.Charge(why, points));
    }

    private const int LookupsMax = 16;
    private const int MalformedPenalty = 10;
    private const int AnnouncedMax = 1 << 16;
    private const int UnsuppliedPenalty = 2;
    private const int QueuedActivationsMax = 1 << 16;
    private static readonly TimeSpan TickAfter = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ReadAgainAfter = TimeSpan.FromSeconds(1);
}

/// <summary>Store and settings of the passivation actor.</summary>
/// <param name="Journal">The store, for reads.</param>
/// <param name="Settings">The limits and timeouts of objects.</param>
/// <param name="Sync">The limits of the sync protocol.</param>
/// <param name="IsShared">Whether other nodes use the same store.</param>
/// <param name="IsOnDemand">Whether the actor reads summaries from the store, instead of being told all of them at the start.</param>
internal sealed record PassivationSetup(IJournal Journal, ObjectSettings Settings, SyncSettings Sync, bool IsShared, bool IsOnDemand)
{
    /// <summary>Returns true for a group, which is activated whenever a peer joins.</summary>
    public Predicate<ContentHash> IsGroup { get; init; } = _ => false;
}
