using System.Diagnostics;
using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Protocols;
using Hhs.Protocols.Sync;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>
/// Actor of one partial copy, which holds only a selection of an object. Executes the effects of its <see cref="PartMachine"/>.
/// Unlike the actor of a full copy, it syncs with peers itself and has no child actor for that.
/// </summary>
/// <remarks>
/// Phases: Finding (peers are asked for the object's first entry), Taking (waiting for a trusted snapshot), Standing (the copy is usable),
/// and optionally Whole (a full copy has taken over). Calls wait for the snapshot, and are refused after the fetch timeout.
/// </remarks>
internal sealed class PartActor : HandlerActor, IWithTimers
{
    private readonly ActorNote _note = ActorNote.Begin(Context, "validates, stores and reads a partial copy");
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly ContentHash _id;
    private readonly ObjectServices _services;
    private readonly TopicPeers _peers;
    private readonly ObservedObjects _observed;
    private readonly ObjectMachineSetup _setup;
    private readonly LocalPart _part;
    private readonly PartMachine _machine;
    private readonly bool _fetchesHistory;
    private object? _currentMessage;
    private IActorRef? _fullCopy;
    private bool _isSnapshotVerified, _hasReportedFalseSnapshot;

    public static Props Props(ContentHash id, PartTerms terms, ObjectServices services) =>
        Akka.Actor.Props.Create(() => new PartActor(id, terms, services)).OnStoreThreads(services.Journal);

    public PartActor(ContentHash id, PartTerms terms, ObjectServices services)
    {
        (_id, _services, _fetchesHistory) = (id, services, terms.ThenWhole);
        (_peers, _observed) = (new(id.ToString()), new(services));
        _setup = services.SetupWith(_observed);
        var trusting = terms with { Trusted = [.. terms.Trusted, .. services.ConfiguredPeers] };
        _part = new(id, trusting, services.Journal, services.Types, _observed, services.Identity, services.Random)
        {
            CallFailed = ObjectActor.CallFailureLogger(_log, id),
        };
        _part.Open(Observe);
        _machine = new PartMachine(_part, services.Sync, _setup, CarryOut, CarryOut);
        ReceiveHandOver();
        ReceivePeers();
        ReceiveQuestions();
        // Open the topic before a full copy can start. That copy takes the topic over, and would never sync if this message came second.
        services.Mesh.Tell(new MeshProtocol.OpenTopic(id, Self));
        _machine.Start();
        if (_part.Object is null) Timers.StartPeriodicTimer(nameof(GiveUp), GiveUp.Instance, services.Settings.FetchTimeout);
        else OnSnapshotReady();
        UpdatePhase();
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PostStop()
    {
        _services.Mesh.Tell(new MeshProtocol.CloseTopic(_id, Self));
        _machine.End(
            new(RejectCode.Declined, "the partial copy was stopped"),
            forSubscribers: new(RejectCode.Declined, "the partial copy was stopped: subscribe again"));
    }

    // Unwraps a call that carries a deadline, and skips it if the deadline has passed, as ObjectActor does.
    protected override bool AroundReceive(Receive receive, object message)
    {
        _currentMessage = message;
        if (message is not ObjectProtocol.Awaited awaited) return base.AroundReceive(receive, message);
        return awaited.IsLate || base.AroundReceive(receive, awaited.Question);
    }

    private protected override TimeSpan Now => _setup.Now();

    private void ReceivePeers()
    {
        Receive<MeshProtocol.PeerJoined>(joined =>
        {
            // Once a full copy is being fetched, new peers are ignored here, because the full copy's actor will sync with them.
            if (_fullCopy is null) Advance(_peers.Add(joined, Now));
        });
        Receive<MeshProtocol.PeerLeft>(left =>
        {
            if (_peers.Remove(left.Peer)) Advance(new SyncInput.PeerLeft(left.Peer, Now));
        });
        Receive<MeshProtocol.TopicMessage>(message =>
        {
            Advance(new SyncInput.MessageArrived(message.Peer, message.Message, Now));
            message.Release();
        });
        Receive<MeshProtocol.TopicDrained>(drained => Advance(new SyncInput.Drained(drained.Peer, drained.Bytes, Now)));
        Receive<SyncTimer>(timer => Advance(new SyncInput.TimerFired(timer, Now)));
    }

    private void ReceiveQuestions()
    {
        Receive<GiveUp>(_ => _machine.RefuseWaiting(new(RejectCode.TimedOut, MissingReason.Why)));
        Receive<GetTrouble>(_ => Sender.Tell(MissingReason));
        Receive<ObjectProtocol.GetProgress>(progress => _fullCopy.Forward(progress), _ => _fullCopy is not null);
        Receive<ObjectProtocol.GetProgress>(_ => { ProgressAsync(_machine.AskProgress(), Context.Parent, [.. _observed.Ids]).PipeTo(Sender); });
        Receive<ObjectProtocol.AwaitProgress>(_ => Sender.Tell(
            new ObjectProtocol.Refused(new(RejectCode.Unsupported, "a partial copy does not support waiting for sync progress"))));
        Receive<ObjectProtocol.Grew>(grew =>
        {
            Context.Watch(Sender);
            if (_observed.CatchUp(grew)) _machine.DependenciesChanged();
        });
        Receive<ObjectProtocol.FollowLost>(_ => _observed.Follow(_id, Context.Parent));
        // Decline passivation, because a partial copy receives updates only while its actor runs.
        Receive<ObjectActor.Passivate>(_ => Context.Parent.Tell(new ObjectsProtocol.StaysAwake(_id)));
        Receive<ObjectActor.EndUnknown>(_ => Context.Parent.Tell(new ObjectsProtocol.StaysAwake(_id)));
        Receive<Terminated>(gone => _machine.RemoveCaller(gone.ActorRef));
        ReceiveAny(message =>
        {
            if (message is ObjectProtocol.Subscribe) Context.Watch(Sender);
            _machine.Submit(_currentMessage!, Sender);
        });
    }

    private void Advance(SyncInput input)
    {
        _machine.Advance(input);
        UpdatePhase();
    }

    private void UpdatePhase() => _note.Phase = _part switch
    {
        { Create: null } => "Finding",
        { Object: null } => "Taking",
        _ => "Standing",
    };

    private void CarryOut(ObjectEffect effect)
    {
        switch (effect)
        {
            case ObjectEffect.Answer(IActorRef to, var message): to.Tell(message); break;
            case ObjectEffect.RetryWaiting: AskAgain(); break;
            // The requested partial copy can never arrive, so have the parent drop it.
            case ObjectEffect.GiveUp: Context.Parent.Tell(new ObjectsProtocol.DropPart(_id)); break;
            case ObjectEffect.RefuseSoon(IActorRef to, var refusal): ObjectServices.RefuseSoon(Context, to, refusal); break;
            case ObjectEffect.Fetch: Timers.StartSingleTimer(nameof(GiveUp), GiveUp.Instance, _services.Settings.FetchTimeout); break;
            case ObjectEffect.SnapshotChanged:
                PartMetrics.Taken();
                OnSnapshotReady();
                break;
            case ObjectEffect.Notify(IActorRef to, var change): to.Tell(new ObjectProtocol.Changed(_id, change)); break;
            case ObjectEffect.Warn(var warning): _log.Warning("Partial copy of object {0}: {1}", _id, warning); break;
            case ObjectEffect.Wrote: break;
            default: throw new UnreachableException(effect.GetType().Name);   // Every new effect needs a case in this switch.
        }
    }

    private void CarryOut(SyncEffect effect)
    {
        switch (effect)
        {
            case SyncEffect.ArmTimer(var timer, var after): Timers.StartSingleTimer(timer, timer, after); break;
            case SyncEffect.CancelTimer(var timer): Timers.Cancel(timer); break;
            case SyncEffect.Issue(var warning): _log.Warning("Partial copy of object {0}: {1}", _id, warning); break;
            case SyncEffect.Misbehaved misbehaved: _peers.Charge(misbehaved); break;
            // Drop outgoing messages of the partial sync protocol once a full copy is syncing with the peers.
            // Other messages, which carry local writes, are still sent.
            case SyncEffect.Send(_, var message) when _fullCopy is not null && PartMessage.IsPartMessage(message.Span): break;
            case SyncEffect.Send(var peer, var message): _peers.Send(peer, message); break;
            default: throw new UnreachableException(effect.GetType().Name);   // Every new effect needs a case in this switch.
        }
    }

    private void OnSnapshotReady()
    {
        Timers.Cancel(nameof(GiveUp));
        Observe(_part.Object!.Replica.References);
        if (_fetchesHistory) FetchFullCopy();
    }

    private void Observe(IEnumerable<ContentHash> references)
    {
        if (_observed.Observe(references)) _observed.Follow(_id, Context.Parent);
    }

    private void AskAgain()
    {
        foreach (var (question, caller) in _machine.TakeWaiting()) Self.Tell(question, (IActorRef)caller);
    }

    // Adds up the sync progress of the partial copy and of the other objects that it refers to. This node always holds those other objects in full.
    private static async Task<SyncProgress> ProgressAsync(SyncProgress part, IActorRef registry, ContentHash[] observed)
    {
        var requests = observed.Select(id => registry.Ask(new ObjectsProtocol.ToObject(id, ObjectProtocol.GetProgress.Instance), ReplyTimeout)).ToArray();
        foreach (var observedProgress in (await Task.WhenAll(requests).ConfigureAwait(false)).OfType<SyncProgress>())
        {
            part = part with
            {
                Unheard = part.Unheard + observedProgress.Unheard,
                Behind = part.Behind + observedProgress.Behind,
                Waiting = part.Waiting + observedProgress.Waiting,
                IsUnderWay = part.IsUnderWay || observedProgress.IsUnderWay,
            };
        }
        return part;
    }

    private Trouble MissingReason
    {
        get
        {
            if (_part.Create is null) return new(false, "no connected peer has the object");
            if (_machine.Sync.UntrustedKeys is { Count: > 0 } untrusted)
            {
                string problem = $"{string.Join(" and ", untrusted.Take(UntrustedShownMax))} can send a snapshot, but is not trusted here";
                return new(true, $"{problem}: name a key that you trust (--trust {untrusted[0]}), or get a full copy", IsDoubted: true);
            }
            if (_machine.Sync.Peers > 0) return new(true, "no connected peer has sent a signed snapshot of the object yet");
            return new(true, "no connected peer supports partial sync: the TypeScript version does not. Get a full copy");
        }
    }

    // Starts to replace this partial copy with a full copy.
    // A child ObjectActor fetches and validates the history, while this actor keeps serving calls.
    // When the child has caught up, the partial copy's snapshot is checked against the child's state.
    // The child then takes over the local writes and the subscribers. From then on, this actor only forwards messages.

    private void FetchFullCopy()
    {
        if (_fullCopy is not null) return;
        // Peers never request entries from a partial copy, but they must request them from the coming full copy.
        // So tell them that this node no longer holds a partial copy.
        var message = new JsonBuffer();
        new PartMessage.Stands(Position.Empty).Write(message);
        foreach (var peer in _peers.All) _peers.Send(peer, message.Written.ToArray());
        _fullCopy = Context.Watch(Context.StartActor(ObjectActor.Props(_id, _services), "whole"));
        _fullCopy.Tell(new ObjectProtocol.CreateWith(_part.Create!));
        SchedulePoll();
    }

    private void ReceiveHandOver()
    {
        Receive<PollFullCopy>(_ => PollAsync(_fullCopy!, _part.Base!.Tips).PipeTo(Self, failure: _ => new PollResult(null, default, null)));
        Receive<PollResult>(OnPolled);
        Receive<TakenOver>(OnTakenOver);
        Receive<TakeOverFailed>(OnTakeOverFailed);
        // The full copy runs in a child actor, which expects its parent to be the object registry.
        // So forward the child's messages to the real registry. Drop only the messages about passivation and stopping.
        Receive<ObjectsProtocol.StaysAwake>(_ => { });
        Receive<ObjectsProtocol.GaveUp>(_ => { });
        Receive<ObjectsProtocol.Follow>(Context.Parent.Forward);
        Receive<ObjectsProtocol.Contradicted>(Context.Parent.Forward);
        // Stop if the full copy's actor has stopped. The next call reloads the object from the store.
        Receive<Terminated>(_ => Context.Stop(Self), gone => gone.ActorRef.Equals(_fullCopy));
    }

    private void SchedulePoll() => Timers.StartSingleTimer(nameof(PollFullCopy), PollFullCopy.Instance, PollInterval);

    private static async Task<PollResult> PollAsync(IActorRef fullCopy, Position tips)
    {
        var status = await fullCopy.Ask(ObjectProtocol.GetStatus.Instance, ReplyTimeout).ConfigureAwait(false) as ObjectProtocol.Status;
        object reply = await fullCopy.Ask(ObjectProtocol.GetProgress.Instance, ReplyTimeout).ConfigureAwait(false);
        if (reply is not SyncProgress { IsSynced: true } progress) return new(status, default, null);
        object root = await fullCopy.Ask(new ObjectProtocol.Ask(new StateMessages.GetRoot(), tips), ReplyTimeout).ConfigureAwait(false);
        return new(status, progress, root is ObjectProtocol.Answered(ContentHash found) ? found : null);
    }

    private void OnPolled(PollResult result)
    {
        if (result.Root is not { } root)
        {
            SchedulePoll();
            return;
        }
        _isSnapshotVerified = root == _part.Base!.Root;
        if (!_isSnapshotVerified && !_hasReportedFalseSnapshot) ReportFalseSnapshot(root);
        // The full copy has caught up, and lacks only the local writes made on the partial copy. Pause new writes while those are transferred to it.
        _machine.AreWritesPaused = true;
        TakeOverAsync(_fullCopy!, [.. _part.UnconfirmedWrites], _isSnapshotVerified).PipeTo(Self, failure: cause => new TakeOverFailed(cause.Message));
    }

    // Transfers the local writes (`own`) to the full copy, and collects those that it refuses.
    // The full copy replies Applied even if it accepted only some entries, so each entry is then looked up in the store.
    private async Task<object> TakeOverAsync(IActorRef fullCopy, Entry[] own, bool isProven)
    {
        if (own.Length > 0) await fullCopy.Ask(new ObjectProtocol.Take(own), ReplyTimeout).ConfigureAwait(false);
        var refused = new List<Entry>();
        Reject? first = null;
        foreach (var entry in own.Where(entry => !_services.Journal.Contains(_id, entry.Hash)))
        {
            if (await fullCopy.Ask(new ObjectProtocol.Take([entry]), ReplyTimeout).ConfigureAwait(false) is not ObjectProtocol.Refused(var why)) continue;
            bool isTransient = why.Code is RejectCode.Declined or RejectCode.NotStored or RejectCode.TimedOut;
            if (isProven || isTransient) return new TakeOverFailed(why.Detail);
            refused.Add(entry);
            first ??= why;
        }
        return new TakenOver(refused, first ?? default);
    }

    private void OnTakeOverFailed(TakeOverFailed failed)
    {
        _machine.AreWritesPaused = false;
        _log.Warning("Object {0}: changes made before its history arrived are not applied yet: {1}", _id, failed.Why);
        SchedulePoll();
        AskAgain();
    }

    private void OnTakenOver(TakenOver taken)
    {
        _machine.AreWritesPaused = false;
        // A local change can be valid in a peer's false snapshot, but invalid in the object's real state. Such changes were just refused.
        // Save them separately for the user, and log a warning.
        if (taken.Refused.Count > 0)
        {
            new SetAsideChanges(_services.Journal, _id).Store(taken.Refused.Select(entry => entry.Payload));
            _log.Warning("Object {0}: {1} changes based on the false snapshot are not valid in the true state: {2}. "
                + "'hhs log OBJECT --set-aside' lists them", _id, taken.Refused.Count, taken.Why.Detail);
        }
        var known = _isSnapshotVerified ? _part.Frontier : Position.Empty;
        foreach (var (subscriber, subscribe) in _machine.TakeSubscribers()) _fullCopy!.Tell(subscribe with { From = known }, (IActorRef)subscriber);
        Context.Parent.Tell(new ObjectsProtocol.IsWhole(_id));
        Become(_note.Enter(Whole));
        AskAgain();
    }

    private void ReportFalseSnapshot(ContentHash root)
    {
        var claim = _part.Claim!;
        FalseClaims.Add(_services.Journal, claim);
        _hasReportedFalseSnapshot = true;
        _log.Error(
            "Object {0}: {1} has signed a false state ({2}; by the log it is {3}). What was shown before is wrong. "
                + "Its snapshots are no longer trusted; 'hhs claim --check' shows the proof",
            _id, claim.Author.KeyId, claim.Head.Root, root);
    }

    private void Whole()
    {
        Receive<Terminated>(_ => Context.Stop(Self), gone => gone.ActorRef.Equals(_fullCopy));
        ReceiveAny(message =>
        {
            if (Sender.Equals(_fullCopy)) Context.Parent.Tell(message, _fullCopy);
            else _fullCopy.Forward(message);
        });
    }

    /// <summary>Asks why the partial copy has not arrived. The reply is <see cref="Trouble"/>.</summary>
    internal sealed record GetTrouble
    {
        public static readonly GetTrouble Instance = new();
    }

    /// <summary>The reason why a requested partial copy has not arrived.</summary>
    /// <param name="IsFound">Whether a peer has the object.</param>
    /// <param name="Why">The reason, as a message for the user.</param>
    /// <param name="IsDoubted">Whether a peer could send a snapshot, but is not trusted.</param>
    internal sealed record Trouble(bool IsFound, string Why, bool IsDoubted = false);

    private sealed record GiveUp
    {
        public static readonly GiveUp Instance = new();
    }

    private sealed record PollFullCopy
    {
        public static readonly PollFullCopy Instance = new();
    }

    private sealed record PollResult(ObjectProtocol.Status? Status, SyncProgress Progress, ContentHash? Root);

    /// <summary>
    /// Reports that the full copy has stored the local writes that were made on the partial copy, except for the entries in <paramref name="Refused"/>.
    /// </summary>
    private sealed record TakenOver(IReadOnlyList<Entry> Refused, Reject Why);

    private sealed record TakeOverFailed(string Why);

    private const int UntrustedShownMax = 3;
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(30);
}
