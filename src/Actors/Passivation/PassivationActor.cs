using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Actors.Telemetry;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Protocols;
using Hhs.Protocols.Parts;
using Hhs.Protocols.Sync;
using Hhs.Protocols.Wire;

namespace Hhs.Actors.Passivation;

/// <summary>Talks to peers on behalf of all passivated objects: announces their heads, and has an object activated when a peer needs it.</summary>
/// <remarks>
/// <para>
/// This actor knows only each object's summary from the journal. A message that it cannot answer from the summary activates the object. Messages that
/// arrive until the object's gossip actor takes over are handed to that actor in order. <see cref="WakeBudget"/> limits how many objects one peer can
/// activate without supplying entries. A peer that never supplies the entries it announced gets penalty points.
/// </para>
/// <para>
/// Equal heads activate nothing. Neither do heads that are all stored locally: that peer is behind, and gets the local heads again. So the side that lacks
/// entries activates first. If both sides activated on every difference, each could fill its capacity with objects that wait for the other side.
/// An object is also activated for a TypeScript peer (which needs pacing), for more heads than the summary's 64 hashes, and if it exceeds one sync stage.
/// </para>
/// <para>
/// Two alternatives were rejected. Keeping each object's gossip actor would save only half the memory, and always forwarding through this actor would put
/// it on the path of every message. The design has these costs. If the heads drop to 64 or fewer again, that is noticed only when the index is next read.
/// A peer can keep an object active until the peer is banned, or by not reading. A missing permissions object is searched for only while the object is
/// active. An object that cannot be loaded again is reported only at its first use.
/// </para>
/// </remarks>
internal sealed class PassivationActor : HandlerActor, IWithTimers
{
    private readonly PassivationSetup _setup;
    private readonly Dictionary<ContentHash, PassivatedObject> _passivated = [];
    private readonly Dictionary<PeerId, (IActorRef Session, PeerKind Kind)> _peers = [];
    private readonly Dictionary<(ContentHash Id, PeerId Peer), TimeSpan> _lastAnnounced = [];
    private readonly HandOver _handOver = new();
    private readonly Participants _participants = new();
    private readonly AgreeingPeers _agreeing = new();
    private readonly HeldMessages _held;
    private readonly WakeBudget _budget;

    public static Props Props(PassivationSetup setup) => Akka.Actor.Props.Create(() => new PassivationActor(setup));

    public PassivationActor(PassivationSetup setup)
    {
        ActorNote.Begin(Context, "answers peers for all passivated objects");
        _setup = setup;
        _held = new(setup.Settings.SleepingBytesMax);
        _budget = new(setup.Settings.WakesPerPeerMax, QueuedActivationsMax);
        Receive<PassivationProtocol.Asleep>(OnAsleep);
        Receive<PassivationProtocol.Woken>(woken =>
        {
            if (_passivated.Remove(woken.Id, out var previous) && previous.Frontier is { } frontier) _agreeing.OnActivated(woken.Id, frontier);
        });
        Receive<PassivationProtocol.Gone>(gone =>
        {
            _passivated.Remove(gone.Id);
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
        Receive<PassivationProtocol.HandedOver>(handed => ProcessAll(handed.Topic, handed.Peer, _handOver.OnHandedOver(handed, Now)));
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
    }

    private sealed record Tick
    {
        public static readonly Tick Instance = new();
    }

    // Half the size of an ObjectSummary, because a node can have tens of thousands of passivated objects.
    private readonly record struct PassivatedObject(Position? Frontier, bool IsLarge);

    public ITimerScheduler Timers { get; set; } = null!;

    // The timer runs only while an activation is queued or a hand-over is incomplete.
    protected override bool AroundReceive(Receive receive, object message)
    {
        bool isHandled = base.AroundReceive(receive, message);
        if ((_budget.HasQueued || _handOver.HasPending) && !Timers.IsTimerActive(nameof(Tick))) Timers.StartSingleTimer(nameof(Tick), Tick.Instance, TickAfter);
        return isHandled;
    }

    private void OnAsleep(PassivationProtocol.Asleep asleep)
    {
        _passivated.EnsureCapacity(_passivated.Count + asleep.Objects.Count);
        foreach (var summary in asleep.Objects)
        {
            // A large object is announced in stages, which only the sync state machine can do.
            _passivated[summary.ObjectId] = new(summary.Frontier, summary.EntryCount > _setup.Sync.NativeStageEntries);
            _agreeing.Forget(summary.ObjectId);
            if (_budget.Release(summary.ObjectId) is { } offender)
                Charge(offender, new(RejectCode.InvalidOperation, $"announced entries of {summary.ObjectId.Short} and never supplied them"), UnsuppliedPenalty);
            // Messages that arrived while the object was being passivated are processed as if they arrived now.
            foreach (var peer in _held.PeersOf(summary.ObjectId).ToArray()) ProcessAll(summary.ObjectId.ToString(), peer, _held.Take(summary.ObjectId, peer));
        }
    }

    private void OnJoined(MeshProtocol.PeerJoined joined)
    {
        if (_peers.TryAdd(joined.Peer, (joined.Session, joined.Kind))) Context.Watch(joined.Session);
        var id = ContentHash.Parse(joined.Topic);
        _agreeing.MarkUnknown(id, joined.Peer);
        if (_setup.IsShared) _participants.Joined(id, joined.Peer);
        if (joined.Before is not null)
        {
            // The previous actor has already announced the heads to this peer.
            ProcessAll(joined.Topic, joined.Peer, _handOver.Joined(joined.Topic, joined.Peer, Now));
            return;
        }
        if (!_passivated.TryGetValue(id, out var passivated)) return;   // The object is not passivated, so the next actor of the topic announces its heads.
        if (joined.Kind == PeerKind.Native && passivated is { IsLarge: false, Frontier: { } frontier })
            AnnounceFrontier(id, joined.Peer, joined.Session, frontier);
        else if (TryWake(id, joined.Peer, WakeCause.Joined)) _held.AddWaiter(id, joined.Peer);
    }

    private void OnLeft(MeshProtocol.PeerLeft left)
    {
        var id = ContentHash.Parse(left.Topic);
        _lastAnnounced.Remove((id, left.Peer));
        _participants.Left(id, left.Peer);
        var late = _handOver.TakeMessages(left.Topic, left.Peer);
        var held = _held.Take(id, left.Peer);
        var agreed = _agreeing.OnPeerLeft(id, left.Peer);
        if (left.Next is not null) _budget.MarkDelivered(id, left.Peer);
        left.Next?.Tell(new PassivationProtocol.HandedOver(left.Topic, left.Peer, [.. agreed, .. late, .. held]), Self);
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
        if (PartMessage.IsPartMessage(bytes.Span))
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
        if (message is SyncMessage.NewFrontier && _peers.ContainsKey(peer)) _agreeing.MarkUnknown(id, peer);
        if (!_passivated.TryGetValue(id, out var passivated))
        {
            Hold(id, peer, bytes, isFrontier);   // The message will be handed over to the object's gossip actor.
            return;
        }
        switch (message)
        {
            case SyncMessage.NewFrontier(var dag, var frontier) when dag == id && frontier.Equals(passivated.Frontier): _agreeing.MarkAgreeing(id, peer); break;
            case SyncMessage.NewFrontier(var dag, var frontier): if (dag == id) OnDifferentFrontier(id, peer, passivated, frontier, bytes, isFrontier); break;
            case SyncMessage.HeaderRequest or SyncMessage.InitRequest or SyncMessage.PayloadRequest:
                HoldAndWake(id, peer, WakeCause.Asked, bytes, isFrontier);
                break;
            default: break;   // This actor sends no requests, so responses and cancellations can be ignored.
        }
    }

    // Treats pushed entries as an announcement of heads. If the message carries entries, isFrontier is false, because a later announcement cannot replace it.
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

    private void OnDifferentFrontier(ContentHash id, PeerId peer, PassivatedObject passivated, Position theirs, ReadOnlyMemory<byte> bytes, bool isFrontier)
    {
        // A peer that is behind sends a request once it has the local heads, so the object need not be activated yet.
        // A TypeScript peer may have missed the announcement, and needs the pacing of an active object.
        bool isNative = _peers.TryGetValue(peer, out var known) && known.Kind == PeerKind.Native;
        bool canAnnounce = isNative && passivated is { IsLarge: false, Frontier: not null };
        bool behind = canAnnounce && IsKnown(id, theirs);
        if (!behind) HoldAndWake(id, peer, WakeCause.Announced, bytes, isFrontier);
        else if (!_lastAnnounced.TryGetValue((id, peer), out var at) || Now - at >= _setup.Sync.RetellEvery)
            AnnounceFrontier(id, peer, _peers[peer].Session, passivated.Frontier!);
    }

    private bool IsKnown(ContentHash id, Position theirs)
    {
        try
        {
            return theirs.Count <= LookupsMax && theirs.All(entry => _setup.Journal.Contains(id, entry));
        }
        catch (JournalException)
        {
            return false;   // The activated object will hit the same error, and report it.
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
            if (_passivated.ContainsKey(ContentHash.Parse(topic))) ProcessAll(topic, peer, messages);
    }

    private void AnnounceFrontier(ContentHash id, PeerId peer, IActorRef session, Position frontier)
    {
        if (_lastAnnounced.Count > AnnouncedMax) _lastAnnounced.Clear();
        _lastAnnounced[(id, peer)] = Now;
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
}

/// <summary>Store and settings of the passivation actor.</summary>
/// <param name="Journal">The store, for reads.</param>
/// <param name="Settings">The limits and timeouts of objects.</param>
/// <param name="Sync">The limits of the sync protocol.</param>
/// <param name="IsShared">Whether other nodes use the same store.</param>
internal sealed record PassivationSetup(IJournal Journal, ObjectSettings Settings, SyncSettings Sync, bool IsShared);
