using System.Diagnostics;
using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Protocols;
using Hhs.Protocols.Sync;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Syncs one object with its peers: carries out the effects of <see cref="ObjectSync"/>.</summary>
/// <remarks>
/// Phases: Idle (the object has no entries), Fetching (peers are asked for the create entry), Syncing, and Leaving (the object is being passivated, and
/// the passivation actor takes over its peers). The parent <c>ObjectActor</c> validates and stores entries, and its results come back as inputs.
/// For a group, the parent also gets the peers and the group's own messages.
/// Source: docs/protocol/sync-messages.md, docs/internals/sync.md.
/// </remarks>
internal sealed class GossipActor : HandlerActor, IWithTimers
{
    private readonly ActorNote _note = ActorNote.Begin(Context, "syncs the object with its peers");
    private readonly DurablePrefix _replica;
    private readonly GossipSetup _setup;
    private readonly DeliveryTracker _deliveries;   // It belongs to the parent. This actor reads only IsStarted.
    private readonly TopicPeers _peers;
    private readonly string _topic;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly HandOver _handOver = new();
    private readonly DeferredJoins _deferredJoins = new();
    private readonly ProgressWaiters _waiters;
    // Peer messages that arrived while the object is being passivated. They are handed to the passivation actor.
    private readonly Dictionary<PeerId, List<MeshProtocol.TopicMessage>> _lateMessages = [];
    // The peers that have joined during the passivation. The state machine knows at most an earlier join of theirs.
    private readonly HashSet<PeerId> _latePeers = [];
    private readonly HashSet<PeerId> _partialPeers = [];   // The peers that hold or have requested a partial copy.
    // Entries with tracing enabled that this node has not yet announced to any peer. Their announcement gets a trace span.
    private readonly List<ContentHash> _unannounced = [];
    // The number of received entries that got trace spans. It is capped at TracedMax, and reset whenever few entries are pending.
    private int _tracedCount;
    private int? _piecesMax;   // If the object is being fetched only as an attachment, the maximum number of pieces that it may have. Otherwise null.
    private bool _owesProgress, _isGroup;
    private Position[] _reportedHeads = [];
    private ObjectSync _sync;
    private TopicSync? _machine;   // The sync state machine. Null until the object's first entry is stored.

    public static Props Props(DurablePrefix replica, DeliveryTracker deliveries, GossipSetup setup) =>
        Akka.Actor.Props.Create(() => new GossipActor(replica, deliveries, setup));

    public GossipActor(DurablePrefix replica, DeliveryTracker deliveries, GossipSetup setup)
    {
        (_replica, _deliveries, _setup, _topic) = (replica, deliveries, setup, replica.Id.ToString());
        (_peers, _sync) = (new(_topic), new(replica.Id));
        _waiters = new ProgressWaiters(ProgressWith, (caller, progress) => ((IActorRef)caller).Tell(progress),
            after => Timers.StartSingleTimer(nameof(WaitersTick), WaitersTick.Instance, after));
        if (replica.Count == 0) Become(_note.Enter(Idle));
        else StartSyncing();
    }

    /// <summary>Asks peers for the create entry. The parent then gets <see cref="ObjectProtocol.CreateWith"/> or <see cref="FetchFailed"/>.</summary>
    /// <param name="PiecesMax">See <see cref="ObjectProtocol.Open.PiecesMax"/>.</param>
    internal sealed record Fetch(int? PiecesMax = null)
    {
        public static readonly Fetch Instance = new();
    }

    /// <summary>Retries the received entries that were waiting for another object, because that other object has new entries.</summary>
    internal sealed record Retry
    {
        public static readonly Retry Instance = new();
    }

    /// <summary>
    /// Asks the actor to hand its peers over to <see cref="PassivationActor"/>, so that the object can be passivated.
    /// It does so only if syncing has been idle for the given time.
    /// </summary>
    /// <remarks>The parent then gets <see cref="Left"/> or <see cref="Stays"/>.</remarks>
    internal sealed record Leave(TimeSpan IdleFor);

    internal sealed record Left
    {
        public static readonly Left Instance = new();
    }

    internal sealed record Stays
    {
        public static readonly Stays Instance = new();
    }

    /// <summary>A peer that had sent a partial sync request has left the topic.</summary>
    internal sealed record PartLeft(PeerId Peer);

    /// <summary>The latest heads of all peers, for the <see cref="DeliveryTracker"/>.</summary>
    internal sealed record Announced(Position[] Heads);

    /// <summary>Messages of a group to its peers, in order.</summary>
    internal sealed record SendToGroupPeers(IReadOnlyList<ObjectEffect.SendToGroupPeer> Messages);

    /// <summary>This actor has restarted, and has forgotten its peers.</summary>
    internal sealed record PeersLost;

    private sealed record HandOverTick
    {
        public static readonly HandOverTick Instance = new();
    }

    /// <summary>No peer supplied the object.</summary>
    internal sealed record FetchFailed(Reject Why);

    /// <summary>Timer message: the wait has timed out for callers that are waiting for sync progress.</summary>
    private sealed record WaitersTick
    {
        public static readonly WaitersTick Instance = new();
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PostRestart(Exception reason)
    {
        base.PostRestart(reason);
        // The restart may have lost a Leave (passivation) request. Reply Stays, so that the parent does not wait forever.
        Context.Parent.Tell(Stays.Instance);
        // It may also have lost a request for the progress. An empty report makes the parent ask again.
        Context.Parent.Tell(default(SyncProgress));
        if (_replica.IsGroup) Context.Parent.Tell(new PeersLost());
        if (_replica.Count == 0) Context.Parent.Tell(new FetchFailed(new(RejectCode.TimedOut, "the fetch failed on this node, whose log says why")));
    }

    protected override void PostStop()
    {
        _machine?.Release();
        _setup.Mesh.Tell(new MeshProtocol.CloseTopic(_replica.Id, Self));
    }

    private void Idle()
    {
        Receive<Fetch>(StartFetching);
        ReceiveWhileMissing();
    }

    private void StartFetching(Fetch fetch)
    {
        _piecesMax = fetch.PiecesMax;
        Become(_note.Enter(Fetching));
        CarryOutAll(_sync.Seek(_setup.FetchTimeout, Now));
        OpenTopic(Self);
    }

    private void OpenTopic(IActorRef channel) =>
        _setup.Mesh.Tell(new MeshProtocol.OpenTopic(_replica.Id, channel) { IsQuiet = _machine is null ? _piecesMax is not null : _replica.IsAttachment });

    private void Fetching()
    {
        ReceivePeers();
        ReceiveWhileMissing();
        Receive<Fetch>(fetch =>   // A fetch is already running, so only its size limit can change.
        {
            if (_piecesMax is null) return;
            _piecesMax = fetch.PiecesMax;
            if (_piecesMax is null) OpenTopic(Self);
        });
        // Nothing to do: the parent has rejected the fetched first entry of the object, and stops by itself.
        Receive<ObjectProtocol.Refused>(_ => { });
        Receive<ObjectProtocol.Applied>(_ => { });
    }

    private void ReceiveWhileMissing()
    {
        Receive<Leave>(_ => Context.Parent.Tell(Stays.Instance));
        Receive<ObjectProtocol.Judged>(_ => StartSyncing());
        ReceiveWaiters();
    }

    private void ReceiveWaiters()
    {
        Receive<ObjectProtocol.AwaitProgress>(question =>
        {
            ReportHeads();
            _waiters.Add(question, Sender);
        });
        Receive<WaitersTick>(_ => _waiters.Answer(isTimeUp: true));
    }

    // A caller may have begun to wait before a group arrived. Without progress it asks again, and then reaches the group.
    private SyncProgress ProgressWith(ContentHash[]? keys) => _machine is null || _replica.IsGroup ? default : _machine.ProgressAt(Now, keys);

    private void OnGaveUp(Reject why)
    {
        Become(_note.Enter(Idle));
        _peers.Clear();
        _sync = new(_replica.Id);   // Start with fresh sync state. The peers are reported again if the object is fetched again.
        _setup.Mesh.Tell(new MeshProtocol.CloseTopic(_replica.Id, Self));
        Context.Parent.Tell(new FetchFailed(why));
    }

    private void StartSyncing()
    {
        Become(_note.Enter(Syncing));
        _machine = new TopicSync(_replica, _setup.Random, _setup.Sync, _setup.WaitingRoom);
        _isGroup = _replica.IsGroup;
        foreach (var joined in _peers.Joins) TellGroup(joined);
        CarryOutAll(_sync.Start(_machine.Advance, Now));
        OpenTopic(Self);
    }

    private void Syncing()
    {
        ReceivePeers();
        Receive<Leave>(OnLeave);
        Receive<ObjectProtocol.Judged>(OnJudged);
        ReceiveWaiters();
        Receive<ObjectEffect.SendToPartialCopy>(tell => Advance(new SyncInput.PartResponse(tell.Peer, tell.Message, Now) { Duration = tell.Took }));
        Receive<SendToGroupPeers>(send =>
        {
            foreach (var (peer, message) in send.Messages) _peers.Send(peer, message);
            _peers.Flush();
        });
        Receive<ObjectEffect.ReportProgress>(_ =>
        {
            _owesProgress = true;
            ReportProgressIfOwed();
        });
        Receive<Retry>(_ => Advance(new SyncInput.RetryDeferred(Now)));
        Receive<Fetch>(_ => { });   // Nothing to fetch: the object has arrived since the request was sent.
        Receive<ObjectProtocol.Applied>(_ => { });
    }

    private void OnLeave(Leave leave)
    {
        bool isGroupInUse = _isGroup && _peers.All.Count > 0;
        if (isGroupInUse || !_machine!.IsIdle || _handOver.HasPending || Now - _machine.LastActive < leave.IdleFor)
        {
            Context.Parent.Tell(Stays.Instance);
            return;
        }
        Timers.CancelAll();
        Become(_note.Enter(Leaving));
        OpenTopic(_setup.Passivation);
        LeaveIfNoPeers();
    }

    // Behaviour while the object is being passivated.
    // Each session switches its peer to the passivation actor, and then sends PeerLeft to this actor.
    // Peer messages that arrive before PeerLeft are buffered, and then passed to the passivation actor.
    private void Leaving()
    {
        Receive<MeshProtocol.PeerJoined>(joined =>
        {
            _peers.Add(joined, Now);
            _latePeers.Add(joined.Peer);
        });
        Receive<MeshProtocol.TopicMessage>(message =>
        {
            if (!_lateMessages.TryGetValue(message.Peer, out var messages)) _lateMessages.Add(message.Peer, messages = []);
            messages.Add(message);
        });
        Receive<MeshProtocol.PeerLeft>(left =>
        {
            _peers.Remove(left.Peer);
            _lateMessages.Remove(left.Peer, out var messages);
            bool isLate = _latePeers.Remove(left.Peer);
            var frontier = _machine!.AgreedWith(left.Peer);
            ReadOnlyMemory<byte>[] agreed = frontier is null || isLate ? [] : [AgreeingPeers.EncodeFrontier(_replica.Id, frontier)];
            var handed = new PassivationProtocol.HandedOver(_topic, left.Peer, [.. agreed, .. (messages ?? []).Select(m => m.Message)]);
            left.Next?.Tell(handed with { IsGreeted = !isLate && _machine.HasGreeted(left.Peer) }, Self);
            messages?.ForEach(message => message.Release());
            LeaveIfNoPeers();
        });
        Receive<ObjectProtocol.AwaitProgress>(_ => Sender.Tell(default(SyncProgress)));
        ReceiveAny(_ => { });   // Syncing is idle, so other messages can be ignored.
    }

    private void LeaveIfNoPeers()
    {
        if (_peers.All.Count == 0) Context.Parent.Tell(Left.Instance);
    }

    private void Process(PeerId peer, IReadOnlyList<ReadOnlyMemory<byte>> messages)
    {
        if (!_handOver.IsPending(_topic, peer) && _deferredJoins.Take(peer, Now) is { } join) Advance(join);
        foreach (var message in messages) Process(new(_topic, peer, message, Release: () => { }));
    }

    // The parent releases a group's message when it has processed it, so that a peer cannot fill the parent's mailbox.
    private void Process(MeshProtocol.TopicMessage message)
    {
        if (_isGroup && GroupMessage.IsGroupMessage(message.Message.Span))
        {
            TellGroup(message);
            return;
        }
        Advance(new SyncInput.MessageArrived(message.Peer, message.Message, Now));
        message.Release();
    }

    private void TellGroup(object message)
    {
        if (_isGroup) Context.Parent.Tell(message);
    }

    private void ReceivePeers()
    {
        Receive<MeshProtocol.PeerJoined>(joined =>
        {
            var join = _peers.Add(joined, Now);
            TellGroup(joined);
            bool isHandedOver = _setup.Passivation.Equals(joined.Before);
            if (isHandedOver && joined.IsLogin) _deferredJoins.Add(join);
            else Advance(join);
            if (!isHandedOver) return;
            Process(joined.Peer, _handOver.Joined(joined.Topic, joined.Peer, Now));
            ScheduleHandOverTick();
        });
        Receive<MeshProtocol.PeerLeft>(left =>
        {
            _peers.Remove(left.Peer);
            TellGroup(left);
            _handOver.TakeMessages(left.Topic, left.Peer);
            _deferredJoins.Take(left.Peer, Now);
            if (left.Next is { } next && next.Equals(_setup.Passivation)) next.Tell(new PassivationProtocol.HandedOver(_topic, left.Peer, []), Self);
            if (_partialPeers.Remove(left.Peer)) Context.Parent.Tell(new PartLeft(left.Peer));
            Advance(new SyncInput.PeerLeft(left.Peer, Now));
        });
        Receive<MeshProtocol.TopicMessage>(message =>
        {
            if (!_handOver.TryHold(message)) Process(message);
        });
        Receive<MeshProtocol.TopicDrained>(drained => Advance(new SyncInput.Drained(drained.Peer, drained.Bytes, Now)));
        Receive<SyncTimer>(timer => Advance(new SyncInput.TimerFired(timer, Now)));
        Receive<PassivationProtocol.HandedOver>(OnHandedOver);
        Receive<HandOverTick>(_ =>
        {
            foreach (var (_, peer, messages) in _handOver.TakeOverdue(Now)) Process(peer, messages);
            ScheduleHandOverTick();
        });
    }

    private void OnHandedOver(PassivationProtocol.HandedOver handed)
    {
        // After a timeout, the peer's later messages must not be held again, because its session will not join a second time.
        bool hasTimedOut = _peers.All.Contains(handed.Peer) && !_handOver.IsPending(_topic, handed.Peer);
        if (handed.AgreedHeads is { } heads) _deferredJoins.SetAgreedHeads(handed.Peer, heads);
        Process(handed.Peer, hasTimedOut ? handed.Messages : _handOver.OnHandedOver(handed, Now));
        ScheduleHandOverTick();
    }

    private void ScheduleHandOverTick()
    {
        if (!_handOver.HasPending || Timers.IsTimerActive(nameof(HandOverTick))) return;
        Timers.StartSingleTimer(nameof(HandOverTick), HandOverTick.Instance, HandOverTickAfter);
    }

    private void OnJudged(ObjectProtocol.Judged judged)
    {
        if (judged.Traced.Count > 0) _unannounced.AddRange(judged.Traced);
        if (_unannounced.Count > UnannouncedMax) _unannounced.RemoveRange(0, _unannounced.Count - UnannouncedMax);
        foreach (var input in judged.Inputs(Now)) Advance(input);
        // Allow tracing again once few entries are pending.
        // Waiting for zero would not work, because entries that depend on a missing object can stay pending forever.
        if (_machine!.PendingEntries < TracedMax) _tracedCount = 0;
    }

    private void Advance(SyncInput input) => CarryOutAll(_sync.Advance(input));

    private void CarryOutAll(IReadOnlyList<SyncEffect> effects)
    {
        foreach (var effect in effects) CarryOut(effect);
        _peers.Flush();
        ReportHeads();
        _waiters.Answer(isTimeUp: false);
        ReportProgressIfOwed();
        if (_unannounced.Count > 0) TraceAnnouncements(effects);
    }

    private void ReportHeads()
    {
        if (!_deliveries.IsStarted || _machine?.AnnouncedByAll() is not { } heads || heads.SequenceEqual(_reportedHeads)) return;
        _reportedHeads = heads;
        Context.Parent.Tell(new Announced(heads));
    }

    private void ReportProgressIfOwed()
    {
        if (!_owesProgress || _machine!.ProgressAt(Now) is not { Peers: > 0 } progress) return;
        _owesProgress = false;
        Context.Parent.Tell(progress);
    }

    private void TraceAnnouncements(IReadOnlyList<SyncEffect> effects)
    {
        int peerCount = effects.Count(effect => effect is SyncEffect.Send(_, var message) && ObjectSync.IsFrontier(message.Span));
        if (peerCount > 0) EntrySpans.Announced(_replica.Id, _unannounced, peerCount);
        if (peerCount > 0 || _peers.All.Count == 0) _unannounced.Clear();
    }

    private void Offer(PeerId from, IReadOnlyList<Entry> entries)
    {
        bool isTraced = false;
        if (_peers.KeyOf(from) is { } supplier)
        {
            Context.System.EventStream.Publish(new GossipProtocol.Arrived(_replica.Id, supplier, entries));
            isTraced = _tracedCount + entries.Count <= TracedMax && EntrySpans.Received(_replica.Id, supplier, entries);
            if (isTraced) _tracedCount += entries.Count;
        }
        Context.Parent.Tell(new ObjectProtocol.Offered(entries) { IsTraced = isTraced, Sender = _peers.KeyOf(from) });
    }

    private void CarryOut(SyncEffect effect)
    {
        switch (effect)
        {
            case SyncEffect.ArmTimer(var timer, var after): Timers.StartSingleTimer(timer, timer, after); break;
            case SyncEffect.CancelTimer(var timer): Timers.Cancel(timer); break;
            case SyncEffect.Found(var create)
                when _piecesMax is { } piecesMax && !AttachmentIndex.Fits(create, piecesMax): OnGaveUp(AttachmentIndex.NotTheAttachment); break;
            case SyncEffect.Found(var create): Context.Parent.Tell(new ObjectProtocol.CreateWith(create)); break;
            case SyncEffect.GaveUp(var why): OnGaveUp(why); break;
            case SyncEffect.HeadersFetched: Context.Parent.Tell(effect); break;
            case SyncEffect.Issue(var warning): _log.Warning("Object {0}: {1}", _replica.Id, warning); break;
            case SyncEffect.Misbehaved misbehaved: _peers.Charge(misbehaved); break;
            case SyncEffect.Offer(var from, var entries): Offer(from, entries); break;
            case SyncEffect.PartRequested asked:
                _partialPeers.Add(asked.From);
                Context.Parent.Tell(asked);
                break;
            case SyncEffect.Send(var peer, var message): _peers.Send(peer, message); break;
            default: throw new UnreachableException(effect.GetType().Name);   // Every new effect needs a case in this switch.
        }
    }

    private const int UnannouncedMax = 64;
    // The maximum number of received entries that get trace spans during a large sync. Tracing every entry would cost more than processing it.
    private const int TracedMax = 64;
    private static readonly TimeSpan HandOverTickAfter = TimeSpan.FromMilliseconds(500);
}

/// <summary>Services and settings of a gossip actor.</summary>
/// <param name="Mesh">The actor with which topics are registered.</param>
/// <param name="Passivation">The passivation actor, which talks to peers on behalf of passivated objects.</param>
/// <param name="Random">The source of randomness for the protocol.</param>
/// <param name="Sync">The limits of the sync protocol.</param>
/// <param name="WaitingRoom">The memory budget for pending entries, which all objects share.</param>
/// <param name="FetchTimeout">How long peers are asked for an object that has no local entries.</param>
internal sealed record GossipSetup(IActorRef Mesh, IActorRef Passivation, IRandomSource Random, SyncSettings Sync,
    WaitingEntriesBudget WaitingRoom, TimeSpan FetchTimeout);
