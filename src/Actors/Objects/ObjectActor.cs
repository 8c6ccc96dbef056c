using System.Diagnostics;
using System.Runtime.ExceptionServices;
using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Protocols;
using Hhs.Protocols.Sync;
using Hhs.Replicas;

namespace Hhs.Actors;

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
internal sealed class ObjectActor : HandlerActor, IWithTimers, IWithUnboundedStash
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
    // Null until the object has been loaded from the store. The same holds for the fields _traced and _seals.
    private ObjectMachine _machine = null!;
    private TracedEntries _traced = null!;
    private IActorRef _gossip = ActorRefs.Nobody;
    private SealWatcher _seals = null!;
    private ActiveGroup? _group;   // Null unless the object is a stored group.
    private readonly EntryIntake _intake;
    private IReadOnlyList<JournalEntry>? _storing;
    private readonly HashSet<IActorRef> _followers = [];
    private readonly SentChanges _sentChanges = new();
    // This object subscribes to the objects that it depends on, such as its permissions object.
    // This maps the id of each such object to its actor, once that actor has confirmed the subscription.
    private readonly Dictionary<ContentHash, IActorRef> _following = [];
    // The Stopwatch timestamp at which this object last began to look for another object that it depends on. It is used to time out that search.
    private long _searchStarted;
    private int _partFollowers;   // The number of peers that sync a partial copy of this object, as last reported to the metrics.
    private volatile bool _isDiskFull;   // True from a commit that a full disk has refused until the next commit of a group.
    private long _lastUsed = Stopwatch.GetTimestamp();
    private bool _hasReportedGrowth, _releasing;

    /// <summary>Returns the props of the actor for the object with the given id.</summary>
    public static Props Props(ContentHash id, ObjectServices services) =>
        Akka.Actor.Props.Create(() => new ObjectActor(id, services)).OnStoreThreads(services.Journal);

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

    /// <inheritdoc/>
    protected override void PreStart() => StartLoading();

    // Handles a restart after a failed write. After a temporary failure, such as a full disk, the object tries again later.
    // After a permanent failure of the store, the object becomes read-only until the node restarts.
    // Otherwise every further write would fail and reload the object again.
    /// <inheritdoc/>
    protected override void PostRestart(Exception reason)
    {
        if (reason is NotStoredException { IsTransient: true } transient) WaitForFreeSpace(transient.Fault);
        else if (reason is NotStoredException { AffectsWholeStore: true } refusal) _readOnlyReason = refusal.Message;
        base.PostRestart(reason);
    }

    private void WaitForFreeSpace(JournalFault fault)
    {
        // If the cause is a database outage and not a full store, no pause is needed. The restarted actor cannot load the object until the database is back.
        if (_services.Journal.Server is not null && fault != JournalFault.Full) return;
        _isDiskFull = fault == JournalFault.Full;
        _intake.Pause();
        Timers.StartSingleTimer(nameof(ResumeIntake), ResumeIntake.Instance, ResumeIntakeAfter);
    }

    // If handling a request throws, this sends the caller an error reply before the actor fails.
    // The requests still in the mailbox are answered by the restarted actor.
    // If the actor is stopped instead, its parent refuses them as dead letters.
    /// <inheritdoc/>
    protected override bool AroundReceive(Receive receive, object message)
    {
        _currentMessage = message;
        if (message is ObjectProtocol.Awaited awaited)
        {
            if (awaited.IsLate) return true;
            message = awaited.Question;
        }
        bool countsAsUse = message is ObjectProtocol.Offered or MeshProtocol.TopicMessage || ObjectProtocol.IsRequest(message);
        if (countsAsUse) _lastUsed = Stopwatch.GetTimestamp();
        try
        {
            bool isHandled = base.AroundReceive(receive, message);
            _group?.Flush();
            return isHandled;
        }
        catch (Exception failure)
        {
            _machine?.Snapshots.Stop();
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
        _group?.OnStopped();
        // The stream of a group's status goes on after a refused commit, so it must be able to tell that cause.
        var code = _group is not null && _stopReason.Code == RejectCode.NotStored ? RejectCode.NotStored : RejectCode.Declined;
        _machine?.End(_stopReason, forSubscribers: new(code, $"{_stopReason.Detail}: subscribe again"));
        if (_machine is { IsFrozen: true }) _stopReason = FrozenObjects.Refusal;
        _intake.End();
        foreach (var follower in _followers) follower.Tell(ObjectProtocol.FollowLost.Instance);
    }

    // Saves the object's index or snapshot for the next load. Skipped if several nodes share the store, because another node may own the object by now.
    private void SaveIndex()
    {
        if (_machine is null or { IsFrozen: true } || _services.IsShared) return;
        if (_readOnlyReason is not null || Durable.Count < Replica.Log.Count) return;
        _machine.Snapshots.SaveBeforeClosing();
        try
        {
            ReplicaStorage.SaveIndex(_services.Journal, Replica);
        }
        catch (JournalException)   // A failed save is harmless, because the next load rebuilds the index.
        {
        }
    }

    // A store error in the child actor that syncs with peers, such as a damaged payload, is escalated to this actor.
    // This actor then restarts and reloads the object from the store, which repairs the damage.
    // An object with a check restarts after any failure of the child, because it may be waiting for headers that the child was fetching.
    /// <inheritdoc/>
    protected override SupervisorStrategy SupervisorStrategy() =>
        new OneForOneStrategy(failure => failure is JournalException || _machine is { IsChecked: true } ? Directive.Escalate : Directive.Restart);

    private void StartLoading()
    {
        _outageReason = null;
        StoreThreads.RunAsync(Context.System, Load).PipeTo(Self, success: opened => opened, failure: cause => new OpenFailed(cause));
    }

    // Loads the object from the store. This runs on a background thread while the actor keeps handling messages in its Opening behaviour,
    // so it must not touch fields that Opening uses.
    private Opened Load()
    {
        // Become the object's only writer before reading it, so that no other node can add entries after the read.
        // A peer's data can name a group's log, whose writer must not be fenced by that.
        var epoch = GroupLogs.IsLog(_id) ? default : _services.Journal.Acquire(_id);
        var replica = ReplicaStorage.Load(_id, _services.Journal, _payloads, _services.Types, _observed, _services.Random);
        _observed.Observe(replica.References);
        AttachmentIndex.Add(_services.Journal, replica.Object);
        return new(epoch, replica, FrozenObjects.Contains(_services.Journal, _id));
    }

    private void Opening()
    {
        Receive<Opened>(AwaitEarlierCommit, opened => opened.Replica.Object is GroupObject);
        Receive<Opened>(OnOpened);
        Receive<OpenFailed>(failed => OnOpenFailed(failed.Cause));
        Receive<OpenAgain>(_ => StartLoading());
        // A running load could take ownership of the object after the actor has stopped.
        // So handle Release only while no load is running, which is when _outageReason is set.
        Receive<Release>(_ => Context.Stop(Self), _ => _outageReason is not null);
        ReceiveAny(message =>
        {
            if (_outageReason is not null && ObjectProtocol.IsRequest(message)) Sender.Tell(Refusal(RejectCode.NotStored, _outageReason));
            else Stash.Stash();
        });
    }

    // An earlier actor of a group may have left a commit in the journal actor's queue. Appending beside that commit would fork a log.
    private void AwaitEarlierCommit(Opened opened)
    {
        _services.JournalActor.Tell(new JournalProtocol.Drain(ObjectId: default));
        Become(() =>
        {
            Receive<JournalProtocol.Drained>(_ => OnOpened(opened));
            ReceiveAny(_ => Stash.Stash());
        });
    }

    // Handles a failed load. If the database server is down, the actor stays alive, refuses the waiting calls, and retries, so that peers
    // can sync the object when the database is back. Any other error is rethrown.
    private void OnOpenFailed(Exception cause)
    {
        bool isServerOutage = cause is JournalException { IsTransient: true } && _services.Journal.Server is not null;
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
        var setup = _services.SetupWith(_observed) with
        {
            RequireOwnership = OwnershipCheck(_services.Journal, _id, _epoch),
            IsDiskFull = () => _isDiskFull,
        };
        _machine = new ObjectMachine(local, setup, CarryOut)
        {
            ReadOnlyReason = _readOnlyReason,
            IsFrozen = opened.IsFrozen,
            Admit = _traced.Admit,
        };
        _seals = new(_machine);
        Become(_note.Enter(Open));
        _gossip = Context.StartActor(GossipActor.Props(Durable, _machine.Local.Deliveries, _services.ForGossip).OnStoreThreads(_services.Journal), "gossip");
        if (_observed.Ids.Count > 0) StartFollowing();
        Stash.UnstashAll();
        if (_machine.IsGroup) StartGroup();
        if (_machine.MayNeedUpkeep) Self.Tell(CheckUpkeep.Instance);
    }

    private void Open()
    {
        ReceiveWriting();
        ReceiveReferences();
        ReceivePassivation();
        ReceiveGroup();
        Receive<Terminated>(terminated =>
        {
            _machine.RemoveCaller(terminated.ActorRef);
            _followers.Remove(terminated.ActorRef);
            _sentChanges.Remove(terminated.ActorRef);
            OnObservedEnded(terminated.ActorRef);
        });
        ReceiveInputs();
    }

    // The following methods pass messages to the object's state machine, and carry out the effects that it returns.

    private void ReceiveInputs()
    {
        Receive<ObjectProtocol.GetProgress>(_ => AskForProgress(new(SyncGoal.None, null)));
        Receive<ObjectProtocol.GetProgressWith>(get => AskForProgress(new(SyncGoal.None, get.Keys)));
        Receive<ObjectProtocol.AwaitProgress>(AskForProgress);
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
        Receive<ObjectEffect.Await>(finished => finished.Then());
        Receive<SyncEffect.HeadersFetched>(fetched => _machine.OnHeaders(fetched));
        Receive<SyncProgress>(progress => _machine.OnProgress(progress));
        Receive<GossipActor.Announced>(announced =>
        {
            _machine.Local.Deliveries.OnAnnounced(announced.Heads);
            _machine.Local.Deliveries.SaveIfDue();
        });
        Receive<CheckUpkeep>(_ => _machine.CheckUpkeep());
        Receive<string>(_ => Sender.Tell(_sentChanges.CountOf(Sender)), text => text == SentChanges.Question);
        Receive<object>(message =>
        {
            if (message is ObjectProtocol.Subscribe) _sentChanges.Add(Context.Watch(Sender));
            return _machine.Submit(_currentMessage!, Sender);
        });
    }

    private void AskForProgress(ObjectProtocol.AwaitProgress question)
    {
        if (!_machine.IsGroup || !_machine.Submit(_currentMessage!, Sender)) _gossip.Forward(question);
    }

    private void CarryOut(ObjectEffect effect)
    {
        switch (effect)
        {
            case ObjectEffect.Answer(IActorRef to, var message):
                if (message is ObjectProtocol.Refused) _sentChanges.Remove(to);
                to.Tell(message);
                break;
            case ObjectEffect.ArmTimer(var timer, var after): Timers.StartSingleTimer(timer, timer, after); break;
            case ObjectEffect.Await awaited: _ = TellWhenEndedAsync(awaited, Self); break;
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
            case ObjectEffect.Notify(IActorRef to, var change):
                _sentChanges.OnSent(to);
                to.Tell(new ObjectProtocol.Changed(_id, change));
                break;
            case ObjectEffect.SendToPartialCopy or ObjectEffect.ReportProgress: _gossip.Tell(effect); break;
            case ObjectEffect.Warn(var warning): Context.GetLogger().Warning("Object {0}: {1}", _id, warning); break;
            case ObjectEffect.Wrote: break;
            case ObjectEffect.StartGroup: StartGroup(); break;
            case ObjectEffect.StoreGroup: _group!.BeginCommit(HasNoBacklog); break;
            case ObjectEffect.SendToGroupPeer message: _group!.Send(message); break;
            case ObjectEffect.GroupFailed: break;   // The exception itself stops or restarts this actor.
            // Reached only if a new kind of ObjectEffect was added without a case in this switch.
            default: throw new UnreachableException(effect.GetType().Name);
        }
    }

    // The message can arrive after a restart. That is harmless, because it continues the former machine, which is closed.
    private static async Task TellWhenEndedAsync(ObjectEffect.Await awaited, IActorRef self)
    {
        await awaited.Task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        self.Tell(awaited, ActorRefs.NoSender);
    }

    private void OnEntriesStored(IReadOnlyList<JournalEntry> entries)
    {
        ReportGrowth();
        GrowthActor.Announce(Context.System, _id);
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

    // A group gets its peers and their messages from the gossip actor. After a restart, the mailbox can hold those of the former gossip actor.

    private void ReceiveGroup()
    {
        Receive<MeshProtocol.PeerJoined>(joined => GroupOfSender?.OnPeerJoined(joined));
        Receive<MeshProtocol.PeerLeft>(left => GroupOfSender?.OnPeerLeft(left.Peer));
        Receive<GossipActor.PeersLost>(_ => GroupOfSender?.OnPeersLost());
        Receive<RepeatSize>(_ => _group?.ReportSize(), _ => _services.Groups.IsFull(_id));
        Receive<RepeatSize>(_ => { });
        Receive<MeshProtocol.TopicMessage>(message =>
        {
            if (GroupOfSender is not null) _machine.Group!.OnMessage(message.Peer, message.Message);
            message.Release();
        });
    }

    private ActiveGroup? GroupOfSender => Sender.Equals(_gossip) && _machine.Group is not null ? _group : null;

    private void StartGroup()
    {
        _group ??= new(_id, _machine, _services, Self, _gossip, _note);
        _group.Start(_intake.IsPaused);
        // A cluster can lose the report that a full group has freed room. The group would stay full, because only a commit causes another.
        if (_services.IsShared && !_services.Relay.IsNobody()) Timers.StartPeriodicTimer(nameof(RepeatSize), RepeatSize.Instance, RepeatSizeEvery);
    }

    private void OnGroupStored()
    {
        _isDiskFull = false;
        ResumeWriting();
        _group!.OnStored();
        StopIfReleased();
    }

    // Writing: entries wait in the intake queue, the machine validates them, and the journal stores them.

    private void ReceiveWriting()
    {
        Receive<ObjectProtocol.Offered>(offered =>
        {
            var from = Sender;
            var admit = offered.IsTraced ? _machine.Admit : null;
            if (CanSkipQueue(offered.Entries)) _machine.Judge(offered.Entries, from, admit, offered.Sender);
            else _intake.Add(offered.Entries, () => _machine.Judge(offered.Entries, from, admit, offered.Sender));
        });
        Receive<ObjectProtocol.Take>(take =>
        {
            var (from, request) = (Sender, _currentMessage!);
            // The intake may be paused because the store was full. Resume it, so that this import is attempted and shows whether there is space again.
            _intake.Resume();
            _intake.Add(take.Entries, () => _machine.Submit(request, from), () => from.Tell(new ObjectProtocol.Refused(_stopReason)));
        });
        Receive<ValidateNext>(_ => _intake.ProcessNext());
        // The tag identifies the batch that was written. Ignore a reply for another batch, because it belongs to a write from before this actor restarted.
        Receive<JournalProtocol.Appended>(stored =>
        {
            if (stored.Tag == _storing) OnStored();
            else if (stored.Tag == _group?.CommitTag) OnGroupStored();
        });
        Receive<JournalProtocol.AppendFailed>(OnAppendFailed);
        Receive<StoreAgain>(_ =>
        {
            if (_group is null) Append();
            else _group.Append();
        });
        Receive<ResumeIntake>(_ => ResumeWriting());
    }

    private void ResumeWriting()
    {
        _intake.Resume();
        _group?.Resume();
    }

    // A single write is validated at once if nothing waits. It also overtakes a long backlog on which it does not depend.
    private bool CanSkipQueue(IReadOnlyList<Entry> entries)
    {
        if (entries is not [var only] || _intake.IsPaused) return false;
        return HasNoBacklog || (_intake.HasBacklog && only.Header.PrevEntryHashes.All(Replica.Log.Contains));
    }

    // True if the mailbox and the queue of entries to validate are both empty.
    // The actor may then write to the store directly: there is nothing to batch the write with, and blocking delays no other message.
    private bool HasNoBacklog => ((ActorCell)Context).NumberOfMessages == 0 && _intake.IsEmpty;

    private bool IsAllStored => _storing is null && !_machine.Local.HasUnstored && _group?.CommitTag is null;

    private void StoreNext(bool mayStoreInline)
    {
        ObserveReferences();
        if (_storing is not null) return;
        _storing = _machine.Local.TakeNextUnstored();
        bool isSingleWrite = mayStoreInline && _storing.Count == 1 && HasNoBacklog;
        // Never write directly to the store on a relay. The relay tracks how much each object stores, and only the journal actor reports those sizes.
        bool storeInline = isSingleWrite && _services.Relay.IsNobody();
        var store = storeInline ? _services.Journal.Sqlite : null;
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
        _machine.Local.Deliveries.SaveIfDue();
        StopIfReleased();
    }

    // The store fences only entries. For a setting that needs the same guarantee, this check fails like a fenced write.
    private static Action OwnershipCheck(IJournal journal, ContentHash id, Epoch epoch) => () =>
    {
        if (journal.Server is { } store && !store.IsLatest(id, epoch))
            throw new NotStoredException(new(Tag: id, JournalFault.Fenced, "another node has taken the object over"));
    };

    private void OnAppendFailed(JournalProtocol.AppendFailed failed)
    {
        if (failed.Tag != _storing && failed.Tag != _group?.CommitTag) return;   // The reply belongs to a write from before a restart.
        if (failed.Fault == JournalFault.Overloaded)
        {
            // Other objects have filled the journal's write queue, so retry shortly.
            // Entries cannot pile up here without limit meanwhile, because the actor that syncs with peers limits how many it passes on.
            Timers.StartSingleTimer(nameof(StoreAgain), StoreAgain.Instance, StoreAgainAfter);
            return;
        }
        bool isOfThisObject = failed.Fault is JournalFault.MissingPredecessor or JournalFault.Fenced;
        _stopReason = new(isOfThisObject ? RejectCode.Declined : RejectCode.NotStored, $"the journal refused: {failed.Reason}");
        // Set IsBatchRefused only if it is certain that nothing was stored. After corruption or an I/O error, part of the batch may have been written.
        _machine.IsBatchRefused = failed.Fault is not (JournalFault.Corrupt or JournalFault.InputOutput);
        _traced.NotStored(failed.Reason);
        throw new NotStoredException(failed);
    }

    // Handles dependencies between objects in both directions.
    // This object may need other objects to validate its entries, for example for their permissions.
    // Other objects may need this object in the same way.

    private void ReceiveReferences()
    {
        Receive<ObjectProtocol.Follow>(_ => OnFollow());
        Receive<ObjectProtocol.Grew>(OnReferenceGrew);
        Receive<FollowAgain>(_ => OnFollowAgain());
        Receive<ObjectProtocol.FollowLost>(_ => OnObservedEnded(Sender));
    }

    // This object needs the objects that it refers to, in order to validate its entries.
    // So this method keeps an in-memory copy of each, and has missing ones fetched from peers.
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

    // This actor subscribes to each object that it depends on. A subscription request is lost if a cluster node fails.
    // So this method schedules a retry until all those objects have answered.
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
        // This object depends on a missing object, and calls may be waiting for it.
        // When the search has lasted FetchTimeout, refuse all those calls.
        // A call that is about to expire is refused earlier, so that its caller gets the reason instead of a bare timeout.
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
            // Watch the sender, because an actor on another cluster node can die without sending its FollowLost message.
            _following[grew.Id] = Context.Watch(Sender);
            ScheduleFollowRetry();
            // Another node's notice can be lost, and entries would wait for a grant forever. A repeated subscription gets the current count.
            if (Sender.Path.Address.HasGlobalScope) Timers.StartPeriodicTimer(nameof(_following), FollowAgain.Instance, SentChanges.CheckInterval);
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

    // Handles requests to stop. Passivation has two steps, and happens only if the object is idle.
    // First the child actor that syncs with peers hands them over to the PassivationActor. Then this actor stops.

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
            // The object moves to another node. Run its scheduled maintenance of members and invitations now, because the next node may not
            // activate the object for a long time.
            _machine.RunScheduledUpkeep();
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
        // The child that syncs with peers has left, so passivation can finish.
        // No new idle check is needed: the parent has held back all messages since it asked for passivation, so the object has not changed.
        Receive<GossipActor.Left>(_ =>
        {
            Context.Parent.Tell(new ObjectsProtocol.FellAsleep(new(_id, Durable.Count, Durable.Frontier)));
            Context.Stop(Self);
        });
    }

    // Whether the actor must decline passivation. One reason is _followers: other objects depend on this one, and have subscribed to its new entries.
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

    /// <summary>Returns a callback that logs a call's exception, including the stack trace that the caller does not get.</summary>
    internal static Action<Exception> CallFailureLogger(ILoggingAdapter log, ContentHash id) =>
        failure => log.Error(failure, "A call to object {0} failed", id);

    private static ObjectProtocol.Refused Refusal(RejectCode code, string detail) => new(new(code, detail));

    /// <summary>Asks the actor to passivate if it has been idle for the given time.</summary>
    /// <remarks>The actor either replies <see cref="ObjectsProtocol.FellAsleep"/> and stops, or replies <see cref="ObjectsProtocol.StaysAwake"/>.</remarks>
    internal sealed record Passivate(TimeSpan IdleFor);

    /// <summary>Asks the actor to stop if the object has no entries, and no calls or entries are waiting.</summary>
    /// <remarks>The actor either stops, or replies <see cref="ObjectsProtocol.StaysAwake"/>.</remarks>
    internal sealed record EndUnknown
    {
        public static readonly EndUnknown Instance = new();
    }

    /// <summary>
    /// Asks the actor to stop, because the object moves to another node.
    /// The actor accepts no more entries, and stops when those that it has accepted are stored.
    /// </summary>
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

    private sealed record Opened(Epoch Epoch, Replica Replica, bool IsFrozen);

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

    private sealed record RepeatSize
    {
        public static readonly RepeatSize Instance = new();
    }

    private sealed record FollowAgain
    {
        public static readonly FollowAgain Instance = new();
    }

    // The smallest batch whose signatures are checked in parallel. For fewer entries, waking other threads costs more time than it saves.
    private const int ParallelVerifyMin = 8;
    private static readonly TimeSpan StoreAgainAfter = TimeSpan.FromMilliseconds(50);
    // How long entries from peers wait after the store was full. The delay is long, because each failed write makes the actor restart and reload the object.
    private static readonly TimeSpan ResumeIntakeAfter = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan FollowAgainAfter = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RepeatSizeEvery = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan OpenAgainAfter = TimeSpan.FromMilliseconds(250);
}
