using System.Diagnostics;
using System.Runtime.ExceptionServices;
using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Gossip;
using Hhs.Actors.Journal;
using Hhs.Actors.Journal.Postgres;
using Hhs.Actors.Passivation;
using Hhs.Actors.Spaces;
using Hhs.Actors.Telemetry;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Types;
using Hhs.Protocols.Sync;

namespace Hhs.Actors.Objects;

/// <summary>Actor of one replicated object: loads the object from the store, and carries out the effects of its <see cref="ObjectMachine"/>.</summary>
/// <remarks>
/// <para>
/// Inputs: the calls of <see cref="ObjectProtocol"/>, which the registry (<see cref="ObjectsActor"/>, the parent) forwards; entries from peers, which
/// the gossip actor (a child) offers; replies of the journal actor; and the new entries of objects that this object refers to.
/// </para>
/// <para>
/// Outputs: replies to callers, changes for subscribers, batches for the journal actor, and notices of stored entries for the gossip actor and for
/// followers. A follower is the actor of another object that validates its entries against this object, for example against its permissions.
/// </para>
/// <para>
/// Threading: all state belongs to the actor's thread. Only the first read from the store and the signature checks of large batches run on other
/// threads. Messages are stashed until the object is loaded.
/// </para>
/// <para>
/// Invariants: at most one batch is being stored, and entries that are admitted meanwhile form the next batch. Peers and followers see only stored
/// entries. When the actor stops, every waiting caller gets a refusal.
/// </para>
/// <para>
/// Failure: if the journal refuses a batch, the log in memory is ahead of the store. The actor then throws, and restarts from the stored entries.
/// After a permanent failure of the store, the restarted actor is read-only. After a temporary failure such as a full disk, local writes try the
/// store again at once, and entries from peers wait for such a write or for a timer.
/// </para>
/// </remarks>
[EditorBrowsable(Never)] public sealed class ObjectActor : HandlerActor, IWithTimers, IWithUnboundedStash
{
    private readonly ActorNote _note = ActorNote.Begin(Context, "validates, stores and reads one object");
    private readonly ContentHash _id;
    private readonly ObjectServices _services;
    private readonly PayloadStore _payloads;
    private Epoch _epoch;
    private string? _readOnlyReason;
    private string? _outageReason;   // Why the store was unavailable at the last read. Null while a read is running, and after it has succeeded.
    private object? _currentMessage;
    private Reject _stopReason = new(RejectCode.Declined, "the object was stopped");
    private readonly ObservedObjects _observed;
    private ObjectMachine _machine = null!;   // Set when the object has been loaded, as are _traced and _seals.
    private TracedEntries _traced = null!;
    private IActorRef _gossip = ActorRefs.Nobody;
    private SealWatcher _seals = null!;
    private readonly EntryIntake _intake;
    private IReadOnlyList<JournalEntry>? _storing;
    private readonly HashSet<IActorRef> _followers = [];
    // For each referenced object, the actor that has answered the request to follow it.
    private readonly Dictionary<ContentHash, IActorRef> _following = [];
    private long _searchStarted;   // The timestamp at which the search for the newest referenced object began.
    private int _partFollowers;   // The number of peers with a partial copy, as last reported to the metric.
    private bool _mustReload;
    private long _lastUsed = Stopwatch.GetTimestamp();
    private bool _hasReportedGrowth, _releasing;

    /// <summary>Returns the props of the actor for the object with the given id.</summary>
    public static Props Props(ContentHash id, ObjectServices services) =>
        Akka.Actor.Props.Create(() => new ObjectActor(id, services));

    /// <summary>Creates the actor. Call <see cref="Props"/> instead.</summary>
    public ObjectActor(ContentHash id, ObjectServices services)
    {
        (_id, _services) = (id, services);
        _payloads = new(id, services.Journal, services.Settings.PayloadCacheBytesMax);
        _observed = new(services);
        var self = Self;
        _intake = new EntryIntake(
            target: () => Replica.Object, () => self.Tell(ValidateNext.Instance), EntryIntake.VerifyInParallelAsync, ParallelVerifyMin);
        Become(_note.Enter(Opening));
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <inheritdoc/>
    public IStash Stash { get; set; } = null!;

    private Replica Replica => _machine.Local.Replica;

    private DurablePrefix Durable => _machine.Local.Durable;

    // Lifecycle

    /// <inheritdoc/>
    protected override void PreStart() => StartLoading();

    // A journal that has failed permanently refuses every write until the node restarts. The object becomes read-only, because each further attempt
    // would only force another reload. A full store may have space again later.
    /// <inheritdoc/>
    protected override void PostRestart(Exception reason)
    {
        if (reason is NotStoredException { IsTransient: true } transient) WaitForFreeSpace(transient.Fault);
        else if (reason is NotStoredException { AffectsWholeStore: true } refusal) _readOnlyReason = refusal.Message;
        base.PostRestart(reason);
    }

    private void WaitForFreeSpace(JournalFault fault)
    {
        // During a server outage, loading the object already waits for the server.
        if (_services.Journal is IServerStore && fault != JournalFault.Full) return;
        _intake.Pause();
        Timers.StartSingleTimer(nameof(ResumeIntake), ResumeIntake.Instance, ResumeIntakeAfter);
    }

    // If a call throws, its caller gets a refusal. The messages behind it are answered by the restarted actor, or by the registry as dead letters.
    /// <inheritdoc/>
    protected override bool AroundReceive(Receive receive, object message)
    {
        _currentMessage = message;
        if (message is ObjectProtocol.Awaited awaited)
        {
            if (awaited.IsLate) return true;
            message = awaited.Question;
        }
        bool countsAsUse = message is ObjectProtocol.Offered || ObjectProtocol.IsRequest(message);
        if (countsAsUse) _lastUsed = Stopwatch.GetTimestamp();
        try
        {
            return base.AroundReceive(receive, message);
        }
        catch (Exception failure)
        {
            if (ObjectProtocol.IsRequest(message)) Sender.Tell(Refusal(RejectCode.Declined, $"the object failed: {failure.Message}"));
            throw;
        }
    }

    // Refuses all pending calls, so that no caller waits forever.
    /// <inheritdoc/>
    protected override void PostStop()
    {
        SaveIndex();
        CountPartFollowers(0);
        _machine?.End(_stopReason, forSubscribers: new(RejectCode.Declined, $"{_stopReason.Detail}: subscribe again"));
        _intake.End();
        foreach (var follower in _followers) follower.Tell(ObjectProtocol.FollowLost.Instance);
    }

    // Saves the object's index, except in a shared store, where another node may own the object by now.
    private void SaveIndex()
    {
        if (_machine is null || _services.IsShared) return;
        if (_readOnlyReason is not null || Durable.Count < Replica.Log.Count) return;
        try
        {
            ReplicaStorage.SaveIndex(_services.Journal, Replica);
        }
        catch (JournalException)   // The index is rebuilt at the next load.
        {
        }
    }

    // If the gossip actor finds a damaged payload, the failure escalates. This actor then restarts and reads the index again, which repairs the object.
    /// <inheritdoc/>
    protected override SupervisorStrategy SupervisorStrategy() =>
        new OneForOneStrategy(failure => failure is JournalException ? Directive.Escalate : Directive.Restart);

    // Loading the object

    private void StartLoading()
    {
        _outageReason = null;
        StoreThreads.RunAsync(Context.System, Load).PipeTo(Self, success: opened => opened, failure: cause => new OpenFailed(cause));
    }

    // Runs on a store thread. It must not touch state that the actor uses in the Opening phase.
    private Opened Load()
    {
        var epoch = _services.Journal.Acquire(_id);   // Acquire the object before reading it, so that no other writer can add entries after the read.
        var replica = ReplicaStorage.Load(_id, _services.Journal, _payloads, _services.Types, _observed, _services.Random);
        _observed.Observe(replica.References);
        AttachmentIndex.Add(_services.Journal, replica.Object);
        return new(epoch, replica);
    }

    private void Opening()
    {
        Receive<Opened>(OnOpened);
        Receive<OpenFailed>(failed => OnOpenFailed(failed.Cause));
        Receive<OpenAgain>(_ => StartLoading());
        // Stop only while no read is running, because a read could acquire the object again.
        Receive<Release>(_ => Context.Stop(Self), _ => _outageReason is not null);
        ReceiveAny(message =>
        {
            if (_outageReason is not null && ObjectProtocol.IsRequest(message)) Sender.Tell(Refusal(RejectCode.NotStored, _outageReason));
            else Stash.Stash();
        });
    }

    // A database outage is not a failure of the object. Waiting callers get a refusal, and peers can sync the object when the database is back.
    private void OnOpenFailed(Exception cause)
    {
        bool isServerOutage = cause is JournalException { IsTransient: true } && _services.Journal is IServerStore;
        if (!isServerOutage) ExceptionDispatchInfo.Throw(cause);
        _outageReason = cause.Message;
        Stash.UnstashAll();
        Timers.StartSingleTimer(nameof(OpenAgain), new OpenAgain(), OpenAgainAfter);
    }

    private void OnOpened(Opened opened)
    {
        _epoch = opened.Epoch;
        var local = new LocalObject(opened.Replica, _payloads)
        {
            DecryptionKey = _services.Identity,
            CallFailed = CallFailureLogger(Context.GetLogger(), _id),
        };
        local.Durable.AdvanceTo(opened.Replica.Log.Count);
        _traced = new(local);
        _machine = new ObjectMachine(local, _services.SetupWith(_observed), CarryOut)
        {
            ReadOnlyReason = _readOnlyReason,
            Admit = _traced.Admit,
        };
        _seals = new(local);
        Become(_note.Enter(Open));
        _gossip = Context.ActorOf(GossipActor.Props(Durable, _services.ForGossip), "gossip");
        if (_observed.Ids.Count > 0) StartFollowing();
        Stash.UnstashAll();
        if (_machine.MayNeedUpkeep) Self.Tell(CheckUpkeep.Instance);
    }

    private void Open()
    {
        ReceiveWriting();
        ReceiveReferences();
        ReceiveRuleChanges();
        ReceivePassivation();
        Receive<Terminated>(terminated =>
        {
            _machine.RemoveCaller(terminated.ActorRef);
            _followers.Remove(terminated.ActorRef);
            OnObservedEnded(terminated.ActorRef);
        });
        ReceiveInputs();
    }

    // Inputs and effects of the machine

    private void ReceiveInputs()
    {
        Receive<ObjectProtocol.GetProgress>(_ => _gossip.Forward(new ObjectProtocol.AwaitProgress(SyncGoal.None, null)));
        Receive<ObjectProtocol.GetProgressWith>(get => _gossip.Forward(new ObjectProtocol.AwaitProgress(SyncGoal.None, get.Keys)));
        Receive<ObjectProtocol.AwaitProgress>(question => _gossip.Forward(question));
        Receive<GossipActor.FetchFailed>(failed => _machine.FetchFailed(failed.Why));
        Receive<SyncEffect.PartRequested>(request =>
        {
            _machine.OnPartMessage(request.From, request.Message);
            CountPartFollowers(_machine.PartFollowers);
        });
        Receive<GossipActor.PartLeft>(left =>
        {
            _machine.PeerLeft(left.Peer);
            CountPartFollowers(_machine.PartFollowers);
        });
        Receive<ObjectTimer>(timer => _machine.TimerFired(timer));
        Receive<CheckUpkeep>(_ => _machine.CheckUpkeep());
        Receive<object>(message =>
        {
            if (message is ObjectProtocol.Subscribe) Context.Watch(Sender);
            return _machine.Submit(_currentMessage!, Sender);
        });
    }

    private void CarryOut(ObjectEffect effect)
    {
        switch (effect)
        {
            case ObjectEffect.Answer(IActorRef to, var message): to.Tell(message); break;
            case ObjectEffect.ArmTimer(var timer, var after): Timers.StartSingleTimer(timer, timer, after); break;
            case ObjectEffect.RetryWaiting:
                foreach (var (question, caller) in _machine.TakeWaiting()) Self.Tell(question, (IActorRef)caller);
                break;
            case ObjectEffect.GiveUp(var why):
                _stopReason = new(RejectCode.Declined, why.Detail);
                Context.Parent.Tell(new ObjectsProtocol.GaveUp(_id));
                break;
            case ObjectEffect.Gossip(var verdicts, IActorRef offeredBy): offeredBy.Tell(verdicts); break;
            case ObjectEffect.Gossip(var stored, null): _gossip.Tell(_traced.Stored(stored)); break;
            case ObjectEffect.NotifyDependents(var entries): OnEntriesStored(entries); break;
            case ObjectEffect.RefuseSoon(IActorRef to, var refusal): ObjectServices.RefuseSoon(Context, to, refusal); break;
            case ObjectEffect.RetryDeferred: _gossip.Tell(GossipActor.Retry.Instance); break;
            case ObjectEffect.Fetch seek: _gossip.Tell(new GossipActor.Fetch(seek.PiecesMax)); break;
            case ObjectEffect.Store(var mayStoreInline):
                if (Durable.Count == 0) AttachmentIndex.Add(_services.Journal, Replica.Object);
                StoreNext(mayStoreInline);
                break;
            case ObjectEffect.Notify(IActorRef to, var change): to.Tell(new ObjectProtocol.Changed(_id, change)); break;
            case ObjectEffect.SendToPartialCopy: _gossip.Tell(effect); break;
            case ObjectEffect.Warn(var warning): Context.GetLogger().Warning("Object {0}: {1}", _id, warning); break;
            case ObjectEffect.Wrote: break;
            default: throw new UnreachableException(effect.GetType().Name);   // Every new effect needs a case in this switch.
        }
    }

    private void OnEntriesStored(IReadOnlyList<JournalEntry> entries)
    {
        ReportGrowth();
        ReportContradictingSeals();
        foreach (var follower in _followers) follower.Tell(new ObjectProtocol.Grew(_id, Durable.Count, entries));
    }

    private void ReportContradictingSeals()
    {
        if (!_seals.TryFindNewContradiction(out string? authority, out var seals)) return;
        Context.Parent.Tell(new ObjectsProtocol.Contradicted(_id, authority, seals));
    }

    private void CountPartFollowers(int count)
    {
        if (count != _partFollowers) PartMetrics.Followed(count - _partFollowers);
        _partFollowers = count;
    }

    // Writing: entries wait in the intake queue, the machine validates them, and the journal stores them.

    private void ReceiveWriting()
    {
        Receive<ObjectProtocol.Offered>(offered =>
        {
            var from = Sender;
            var admit = offered.IsTraced ? _machine.Admit : null;
            bool canSkipQueue = offered.Entries.Count == 1 && HasNoBacklog && !_intake.IsPaused;
            if (canSkipQueue) _machine.Judge(offered.Entries, from, admit);
            else _intake.Add(offered.Entries, () => _machine.Judge(offered.Entries, from, admit));
        });
        Receive<ObjectProtocol.Take>(take =>
        {
            var (from, request) = (Sender, _currentMessage!);
            _intake.Resume();   // A local import tests whether the store has space again.
            _intake.Add(take.Entries, () => _machine.Submit(request, from), () => from.Tell(new ObjectProtocol.Refused(_stopReason)));
        });
        Receive<ValidateNext>(_ => _intake.ProcessNext());
        // Any other tag belongs to a write from before a restart.
        Receive<JournalProtocol.Appended>(stored => { if (stored.Tag == _storing) OnStored(); });
        Receive<JournalProtocol.AppendFailed>(OnAppendFailed);
        Receive<StoreAgain>(_ => Append());
        Receive<ResumeIntake>(_ => _intake.Resume());
    }

    // True if no other message or entry is waiting. Then nothing could be batched with the current write, and a blocking write delays nothing.
    private bool HasNoBacklog => ((ActorCell)Context).NumberOfMessages == 0 && _intake.IsEmpty;

    private bool IsAllStored => _storing is null && !_machine.Local.HasUnstored;

    private void StoreNext(bool mayStoreInline)
    {
        ObserveReferences();
        if (_storing is not null) return;
        _storing = _machine.Local.TakeNextUnstored();
        bool isSingleWrite = mayStoreInline && _storing.Count == 1 && HasNoBacklog;
        // On a relay, writes must go through the journal actor, which reports the hosted sizes to the relay.
        bool storeInline = isSingleWrite && _services.Relay.IsNobody();
        var store = storeInline ? _services.Journal as IInlineAppender : null;
        if (store is not null && store.TryAppendInline(new(_id, _storing, _epoch))) OnStored();
        else Append();
    }

    private void Append() =>
        _services.JournalActor.Tell(new JournalProtocol.Append(new ObjectBatch(_id, _storing!, _epoch), Tag: _storing!));

    private void OnStored()
    {
        _intake.Resume();
        var entries = _storing!;
        _storing = null;
        _machine.Stored(entries);
        StopIfReleased();
        ReloadIfStored();
    }

    private void OnAppendFailed(JournalProtocol.AppendFailed failed)
    {
        if (failed.Tag != _storing) return;   // The reply belongs to a write from before a restart.
        if (failed.Fault == JournalFault.Overloaded)
        {
            // Other objects have filled the journal's queue. Retrying is safe, because the gossip actor limits how many entries can pile up here.
            Timers.StartSingleTimer(nameof(StoreAgain), StoreAgain.Instance, StoreAgainAfter);
            return;
        }
        bool isOfThisObject = failed.Fault is JournalFault.MissingPredecessor or JournalFault.Fenced;
        _stopReason = new(isOfThisObject ? RejectCode.Declined : RejectCode.NotStored, $"the journal refused: {failed.Reason}");
        // After damage or an I/O error, part of the batch may have been stored.
        _machine.IsBatchRefused = failed.Fault is not (JournalFault.Corrupt or JournalFault.InputOutput);
        _traced.NotStored(failed.Reason);
        throw new NotStoredException(failed);
    }

    // References: the objects that this object is validated against, and the followers that are validated against this object.

    private void ReceiveReferences()
    {
        Receive<ObjectProtocol.Follow>(_ => OnFollow());
        Receive<ObjectProtocol.Grew>(OnReferenceGrew);
        Receive<FollowAgain>(_ => OnFollowAgain());
        Receive<ObjectProtocol.FollowLost>(_ => OnObservedEnded(Sender));
    }

    // Validation needs the logs of the referenced objects. This keeps copies of them, and has missing objects fetched.
    private void ObserveReferences()
    {
        if (_observed.Observe(Replica.References)) StartFollowing();
    }

    private void StartFollowing()
    {
        _searchStarted = Stopwatch.GetTimestamp();
        FollowObserved();
    }

    private void FollowObserved()
    {
        _observed.Follow(_id, Context.Parent);
        ScheduleFollowRetry();
    }

    // Repeats the request until every referenced object has answered, because a request is lost if a cluster node fails.
    private void ScheduleFollowRetry()
    {
        if (_observed.Ids.All(_following.ContainsKey)) Timers.Cancel(nameof(FollowAgain));
        else Timers.StartSingleTimer(nameof(FollowAgain), FollowAgain.Instance, FollowAgainAfter);
    }

    private void OnFollowAgain()
    {
        FollowObserved();
        var missing = _observed.Ids.FirstOrDefault(id => !_observed.TryGet(id, out _));
        if (missing == default) return;
        // Peers get the usual fetch timeout to supply the missing object. A call whose deadline may pass before the next check is refused now.
        bool isTimedOut = Stopwatch.GetElapsedTime(_searchStarted) >= _services.Settings.FetchTimeout;
        _machine.RefuseWaiting(
            new(RejectCode.Declined, $"object {missing}, which this one depends on, is not here yet: connect to a peer that has it, and ask again"),
            question => isTimedOut || (question is ObjectProtocol.Awaited awaited && awaited.Left < FollowAgainAfter * 2));
    }

    private void OnReferenceGrew(ObjectProtocol.Grew grew)
    {
        bool isNewSender = _following.TryAdd(grew.Id, Sender) || !_following[grew.Id].Equals(Sender);
        if (isNewSender)
        {
            _following[grew.Id] = Context.Watch(Sender);   // An actor on another cluster node can disappear without sending FollowLost.
            ScheduleFollowRetry();
        }
        if (_observed.CatchUp(grew)) _machine.DependenciesChanged();
    }

    private void OnObservedEnded(IActorRef ended)
    {
        foreach (var id in _following.Where(f => f.Value.Equals(ended)).Select(f => f.Key).ToArray()) _following.Remove(id);
        ScheduleFollowRetry();
    }

    private void OnFollow()
    {
        if (_followers.Add(Sender)) Context.Watch(Sender);
        if (Durable.Count > 0) Sender.Tell(new ObjectProtocol.Grew(_id, Durable.Count, []));
        else if (Replica.Log.Count == 0) _gossip.Tell(GossipActor.Fetch.Instance);
    }

    // Choosing the rules of a TypeScript version, if the log does not show which version applies.
    // The actor restarts, so that the object is read again by those rules and the gossip actor forgets earlier refusals.

    private void ReceiveRuleChanges()
    {
        Receive<ObjectProtocol.ShareWith>(share =>
        {
            if (_machine.Local.WhyNotShared(share.Original) is { } why)
            {
                Sender.Tell(new ObjectProtocol.Refused(why));
                return;
            }
            ReplicaStorage.SaveOriginalVersion(_services.Journal, _id, share.Original);
            Self.Tell(Reload.Instance);   // Queue the restart before replying, so that the caller's next message sees the new rules.
            Sender.Tell(new ObjectProtocol.Applied(_id));
        });
        Receive<Reload>(_ =>
        {
            (_mustReload, _stopReason) = (true, new(RejectCode.Declined, "the object is shared with another TypeScript version from now on"));
            _machine.Close();
            ReloadIfStored();
        });
    }

    private void ReloadIfStored()
    {
        if (_mustReload && IsAllStored) throw new ReloadException();
    }

    // Passivation: the actor stops if the registry asks, the object is idle, and the gossip actor has handed over its peers.

    private void ReceivePassivation()
    {
        Receive<EndUnknown>(_ =>
        {
            bool isInUse = Replica.Log.Count > 0 || _machine.HasWaiting || !_intake.IsEmpty;
            if (isInUse) DeclinePassivation();
            else Context.Stop(Self);
        });
        Receive<Release>(_ =>
        {
            _machine.RunScheduledUpkeep();   // Do pending upkeep now, because the next owner may leave the object passivated.
            _machine.Close();
            (_releasing, _stopReason) = (true, new(RejectCode.Declined, "the object moves to another node"));
            StopIfReleased();
        });
        Receive<Passivate>(passivate =>
        {
            if (IsNeeded || Stopwatch.GetElapsedTime(_lastUsed) < passivate.IdleFor) DeclinePassivation();
            else _gossip.Tell(new GossipActor.Leave(passivate.IdleFor));
        });
        Receive<GossipActor.Stays>(_ => DeclinePassivation());
        // The registry has queued all messages since it asked for passivation, so the object cannot have changed meanwhile.
        Receive<GossipActor.Left>(_ =>
        {
            Context.Parent.Tell(new ObjectsProtocol.FellAsleep(new(_id, Durable.Count, Durable.Frontier)));
            Context.Stop(Self);
        });
    }

    // Whether the actor must stay active. A follower is the actor of another object that depends on this object.
    private bool IsNeeded => _machine.MustStayLoaded || _followers.Count > 0 || !_intake.IsEmpty || _intake.IsPaused;

    private void StopIfReleased()
    {
        if (_releasing && (_readOnlyReason is not null || IsAllStored)) Context.Stop(Self);
    }

    private void DeclinePassivation() => Context.Parent.Tell(new ObjectsProtocol.StaysAwake(_id));

    private void ReportGrowth()
    {
        if (_hasReportedGrowth) return;
        _hasReportedGrowth = true;
        _services.Passivation.Tell(new PassivationProtocol.Grew(_id));
    }

    // Helpers

    /// <summary>Returns a callback that logs a call's exception, including the stack trace that the caller does not get.</summary>
    internal static Action<Exception> CallFailureLogger(ILoggingAdapter log, ContentHash id) =>
        failure => log.Error(failure, "A call to object {0} failed", id);

    private static ObjectProtocol.Refused Refusal(RejectCode code, string detail) => new(new(code, detail));

    // Messages and exceptions

    /// <summary>Asks the actor to passivate if it has been idle for the given time.</summary>
    /// <remarks>The actor either replies <see cref="ObjectsProtocol.FellAsleep"/> and stops, or replies <see cref="ObjectsProtocol.StaysAwake"/>.</remarks>
    internal sealed record Passivate(TimeSpan IdleFor);

    /// <summary>Asks the actor to stop if the object has no entries, and no calls or entries are waiting.</summary>
    /// <remarks>The actor either stops, or replies <see cref="ObjectsProtocol.StaysAwake"/>.</remarks>
    internal sealed record EndUnknown
    {
        public static readonly EndUnknown Instance = new();
    }

    /// <summary>Asks the actor to admit no more entries, and to stop when the admitted entries are stored. The object moves to another node.</summary>
    internal sealed record Release
    {
        public static readonly Release Instance = new();
    }

    /// <summary>The journal refused a write.</summary>
    internal sealed class NotStoredException(JournalProtocol.AppendFailed failed) : Exception(failed.Reason)
    {
        public JournalFault Fault { get; } = failed.Fault;

        public bool IsTransient { get; } = failed.IsTransient;

        /// <summary>Whether the fault affects the whole store, and not only this object. The journal has already logged such a fault.</summary>
        public bool AffectsWholeStore => Fault is not (JournalFault.MissingPredecessor or JournalFault.Fenced);
    }

    /// <summary>Thrown to restart the actor, so that it reloads the object. All admitted entries are stored by then.</summary>
    internal sealed class ReloadException : Exception;

    private sealed record Opened(Epoch Epoch, Replica Replica);

    private sealed record OpenFailed(Exception Cause);

    private sealed record OpenAgain;

    private sealed record CheckUpkeep
    {
        public static readonly CheckUpkeep Instance = new();
    }

    private sealed record ValidateNext
    {
        public static readonly ValidateNext Instance = new();
    }

    private sealed record StoreAgain
    {
        public static readonly StoreAgain Instance = new();
    }

    private sealed record ResumeIntake
    {
        public static readonly ResumeIntake Instance = new();
    }

    private sealed record FollowAgain
    {
        public static readonly FollowAgain Instance = new();
    }

    private sealed record Reload
    {
        public static readonly Reload Instance = new();
    }

    private const int ParallelVerifyMin = 8;   // For fewer entries, waking other threads costs more than parallel signature checks save.
    private static readonly TimeSpan StoreAgainAfter = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan ResumeIntakeAfter = TimeSpan.FromSeconds(10);   // Long, because each failed attempt reloads the object.
    private static readonly TimeSpan FollowAgainAfter = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan OpenAgainAfter = TimeSpan.FromMilliseconds(250);
}
