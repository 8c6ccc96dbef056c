using Akka.Actor;
using Akka.Actor.Internal;
using Akka.Event;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>The registry of a node's objects: creates, activates and passivates them, and routes messages to their actors.</summary>
/// <remarks>
/// <para>
/// Every stored object is active (it has an actor), passivated (<see cref="PassivationActor"/> has its summary), or failed. While an object is being
/// passivated, the registry queues its messages. It then delivers them to the same actor if that declines, or else to a new actor.
/// An app's server does not list its objects at the start. It asks the store when a call or a device needs one.
/// In a cluster, <see cref="ObjectOwnership"/> decides which objects this node serves.
/// </para>
/// <para>
/// Supervision: an exception in a caller's command, query or delta fails only that call. A broken invariant, or an exception while a type validates an
/// entry, stops only that object; the next call loads it from the store again. After damage in the store, or a batch that the journal refused, the object
/// restarts by itself, at most three times a minute. Restarts because of a full store do not count towards that limit.
/// </para>
/// </remarks>
internal sealed class ObjectsActor : HandlerActor, IWithTimers, IObjectRegistry
{
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly ActiveObjects _active = new();
    private readonly PassivatedObjects _passivated;
    // The objects whose actors have stopped after a failure. Such an object is loaded from the store again when it is next used.
    private readonly HashSet<ContentHash> _failed = [];
    private readonly PendingDrops _drops = new();
    private readonly ContradictionReporter _contradictions;
    private readonly Dictionary<ContentHash, PartTerms> _parts = [];
    private readonly PendingActivations _pendingActivations = new();
    private ObjectServices _services;
    private ObjectOwnership? _ownership;   // Null outside a cluster, where the node owns all its objects.

    /// <summary>Returns the props of the actor that manages a node's objects.</summary>
    public static Props Props(ObjectServices services) => Akka.Actor.Props.Create(() => new ObjectsActor(services)).OnStoreThreads(services.Journal);

    /// <summary>Creates the actor. Call <see cref="Props"/> instead.</summary>
    public ObjectsActor(ObjectServices services)
    {
        ActorNote.Begin(Context, "creates, activates and passivates objects");
        _services = services;
        _passivated = new(services.Journal, services.IsOnDemand);
        _contradictions = new(_log);
        if (services.IsShared) Receive<object>(message => _ownership!.TryHandle(message));
        Receive<ObjectsProtocol.Create>(OnCreate);
        Receive<ObjectsProtocol.Open>(open =>
        {
            if (!_drops.TryHold(open.Id, open, Sender)) Deliver(open.Id, new ObjectProtocol.Open { PiecesMax = open.PiecesMax });
        });
        Receive<ObjectsProtocol.Follow>(OnFollow);
        Receive<ObjectsProtocol.Drop>(drop => OnDrop(drop.Id));
        Receive<JournalProtocol.Dropped>(gone => OnDropped(gone.ObjectId));
        Receive<JournalProtocol.DropFailed>(failed => OnDropEnded(failed.ObjectId, new ObjectsProtocol.DropFailed(failed.ObjectId, failed.Reason)));
        Receive<ObjectsProtocol.ToObject>(OnToObject);
        Receive<ObjectsProtocol.GetObjects>(_ => ListStored(_services.Journal));
        Receive<ObjectsProtocol.OfferStored>(OnOfferStored);
        Receive<ObjectsProtocol.Contradicted>(space => _contradictions.Report(space.Id, space.SealAuthority, space.Seals));
        Receive<ChildStopped>(gone => OnChildStopped(gone.Id));
        ReceivePassivation();
        ReceiveParts();
        Receive<DeadLetter>(OnDeadLetter);
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <inheritdoc/>
    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(DeadLetter));
        var passivation = new PassivationSetup(_services.Journal, _services.Settings, _services.Sync, _services.IsShared, _services.IsOnDemand);
        passivation = passivation with { IsGroup = _services.Groups.Contains };
        _services = _services with { Passivation = Context.StartActor(PassivationActor.Props(passivation), "sleepers") };
        if (_services.IsShared) _ownership = new(this, Context, Timers, _services);
        if (_services.IsOnDemand) OpenAttachments();
        else OpenAllStored();
        ActivateStoredParts();
        StartTicking();
    }

    /// <inheritdoc/>
    protected override void PostStop()
    {
        PartMetrics.Held(-_parts.Count);
        Context.System.EventStream.Unsubscribe(Self);
    }

    // An object's actor is restarted after a store error, because reloading the object fixes two problems.
    // It sets a damaged record aside (quarantine), and it discards the entries in memory that the store refused.
    // An object that keeps failing is stopped, and the other objects continue.
    /// <inheritdoc/>
    protected override SupervisorStrategy SupervisorStrategy() => new ObjectStrategy(failure =>
    {
        // An object that is being released is moving to another cluster node. If it fails, it must be stopped and not restarted on this node.
        bool isReleased = _active.Find(Sender) is { } one && _ownership?.IsReleasing(one.Id) == true;
        if (failure is ObjectActor.NotStoredException { IsTransient: true }) return isReleased ? Directive.Stop : Directive.Restart;
        if (failure is not ObjectActor.NotStoredException { AffectsWholeStore: true }) _log.Error(failure, "Object {0} failed", Sender.Path.Name);
        // If the passivation actor has failed, let it resume.
        // A restart would lose its list of objects and peers, which came in messages that nobody would send again.
        if (Sender.Equals(_services.Passivation)) return Directive.Resume;
        var cause = failure is ActorInitializationException ? failure.InnerException : failure;
        if (cause is not (JournalException or ObjectActor.NotStoredException))
        {
            // The failed actor is about to stop. BeginPassivation queues further messages for the object's next actor.
            if (_active.Find(Sender) is { QueuedMessages: null } broken) _active.BeginPassivation(broken);
            return Directive.Stop;
        }
        if (isReleased) return Directive.Stop;
        if (_active.Find(Sender) is { } lost && _ownership?.TryGiveUpFenced(lost.Id, cause) == true) return Directive.Stop;
        // If the actor was asked to passivate, its messages are being queued until it answers. After the restart, it never will.
        // So send the answer StaysAwake for it, which delivers the queued messages.
        if (_active.Find(Sender) is { } failed) Self.Tell(new ObjectsProtocol.StaysAwake(failed.Id));
        return Directive.Restart;
    });

    // The following methods list, create and delete objects, and route messages to them.

    private void OpenAllStored()
    {
        // List the stored objects, but skip those without usable entries, which count as missing.
        // A cluster node lists none, because it takes ownership of each object separately when the object is assigned to it.
        ObjectSummary[] stored = _services.IsShared ? [] : [.. _services.Journal.ReplicatedObjects().Where(active => active.EntryCount > 0)];
        foreach (var summary in stored) _passivated.Add(summary.ObjectId);
        if (stored.Length > 0) foreach (var logs in GroupLogs.All(_services.Journal)) _services.Groups.Add(logs.Key);
        if (stored.Length > 0) _services.Scrubber.Resume();
        _services.Passivation.Tell(new PassivationProtocol.Asleep(stored));
        var quiet = stored.Length == 0 ? [] : AttachmentIndex.All(_services.Journal).Keys.ToHashSet();
        var inOrder = PrivateObjects.HomeAndSmallestFirst(stored, _services.Journal);
        _services.Mesh.Tell(new MeshProtocol.OpenTopics([.. inOrder], _services.Passivation) { Quiet = quiet });
    }

    // The login names the collections that a device may sync. But a device asks for an attachment by any id, so those topics must be open.
    private void OpenAttachments()
    {
        _services.Mesh.Tell(new MeshProtocol.SetStoredChannel(_services.Passivation));
        var stored = _services.Journal.GetSummaries([.. AttachmentIndex.All(_services.Journal).Keys]).Keys.ToHashSet();
        OnOfferStored(new([.. stored], stored));
    }

    private void OnOfferStored(ObjectsProtocol.OfferStored offer)
    {
        ContentHash[] ids = [.. offer.Ids.Where(id => !_drops.Contains(id))];
        _services.Mesh.Tell(new MeshProtocol.OpenTopics(ids, _services.Passivation) { Quiet = offer.Attachments, OnlyIfClosed = true });
        if (offer.Then is { } message) _services.Mesh.Tell(message);
    }

    // Lists the objects on a store thread, so that active objects keep working during a database outage.
    private void ListStored(IJournal journal) => StoreThreads.RunAsync(Context.System, journal.ReplicatedObjects).PipeTo(
        Sender,
        success: stored => new ObjectsProtocol.Objects(stored.OrderBy(one => one.ObjectId).Select(one => (one.ObjectId, one.EntryCount)).ToArray()),
        failure: cause => new ObjectProtocol.Refused(new(RejectCode.NotStored, cause.Message)));

    private void OnCreate(ObjectsProtocol.Create create)
    {
        // Refuse to create an object of an unknown type.
        // Unknown types are allowed only for objects from peers, which the node passes on without validating them.
        if (create.Payload.Text("type") is { } type && !IsKnown(type))
        {
            Sender.Tell(new ObjectProtocol.Refused(new(RejectCode.Unsupported, $"the type '{type}' is not known here")));
            return;
        }
        create = create.Encrypted(_services);
        var rules = _services.Types.RulesOf(create.Payload, create.Rules, id => _services.Journal.Contains(id, id));
        var entry = _services.Types.CreateEntry(create.Payload, rules);
        if (!_drops.TryHold(entry.Hash, create, Sender)) Deliver(entry.Hash, new ObjectProtocol.CreateWith(entry) { Rules = create.Rules });

        bool IsKnown(string typeId) => _services.Types.TryGet(typeId, out _) || (create.IsPrivate && _services.Types.FindPrivate(typeId) is not null);
    }

    // Subscribes the sender to an object, and fetches the object if needed.
    // On a relay, a stored object (`follow.By`) must not cause arbitrary downloads.
    // So the relay actor is asked first, and if it agrees, it sends the request again without By.
    private void OnFollow(ObjectsProtocol.Follow follow)
    {
        if (_drops.TryHold(follow.Id, follow, Sender)) return;
        if (follow.By is not null && !_services.Relay.IsNobody() && !IsKnown(follow.Id)) _services.Relay.Forward(follow);
        else Deliver(follow.Id, ObjectProtocol.Follow.Instance);
    }

    private void OnDrop(ContentHash id)
    {
        if (!_drops.Begin(id, Sender)) return;
        // Stop the object's actor first, so that all its writes reach the journal before the request to delete the object.
        if (_active.Find(id) is { } active) Context.Stop(active.Actor);
        else DropStored(id);
    }

    private void DropStored(ContentHash id)
    {
        Unlist(id);
        try
        {
            DropPart(id);
            if (!_services.IsShared) ObjectSettingsCleanup.DeleteBeforeEntries(_services.Journal, id);
            _services.JournalActor.Tell(new JournalProtocol.Drop(id));
        }
        catch (JournalException outage) when (outage.IsTransient)
        {
            Self.Tell(new JournalProtocol.DropFailed(id, outage.Message));
        }
    }

    private void OnDropped(ContentHash id)
    {
        try
        {
            AttachmentIndex.Remove(_services.Journal, id);
        }
        // If this fails, the index still lists the deleted object as an attachment.
        // That is harmless: if the object is ever fetched again, it is still an attachment.
        catch (JournalException)
        {
        }
        OnDropEnded(id, new ObjectsProtocol.Dropped(id));
    }

    private void OnDropEnded(ContentHash id, object answer)
    {
        var (callers, held) = _drops.End(id);
        foreach (var caller in callers) caller.Tell(answer);
        foreach (var (message, sender) in held) Self.Tell(message, sender);
    }

    private void Unlist(ContentHash id)
    {
        _passivated.Remove(id);
        _failed.Remove(id);
        _services.Groups.Remove(id);
        Forget(id);
    }

    private void Forget(ContentHash id)
    {
        _services.Passivation.Tell(new PassivationProtocol.Gone(id));
        // Stop syncing the object with peers, if the passivation actor is still the actor that handles its sync messages.
        _services.Mesh.Tell(new MeshProtocol.CloseTopic(id, _services.Passivation));
    }

    private void OnToObject(ObjectsProtocol.ToObject envelope)
    {
        bool canCreate = envelope.Message is ObjectProtocol.Take or ObjectProtocol.Awaited { Question: ObjectProtocol.Take };
        if (canCreate && _drops.TryHold(envelope.Id, envelope, Sender)) return;
        if (canCreate || IsKnown(envelope.Id) || _parts.ContainsKey(envelope.Id)) Deliver(envelope.Id, envelope.Message);
        else RefuseUnhandled(envelope.Id, Sender, ObjectProtocol.NotHere(envelope.Id));
    }

    // Refuses a request that no object has seen. If the object is frozen, the caller is told so, and can repeat the request on its replacement.
    private void RefuseUnhandled(ContentHash id, IActorRef caller, ObjectProtocol.Refused refusal)
    {
        var journal = _services.Journal;
        if (journal.Database?.OutageReason is not null)
        {
            caller.Tell(refusal);
            return;
        }
        StoreThreads.RunAsync(Context.System, () => FrozenObjects.Contains(journal, id))
            .PipeTo(caller, Self, success: isFrozen => isFrozen ? new ObjectProtocol.Refused(FrozenObjects.Refusal) : refusal, failure: _ => refusal);
    }

    private bool IsKnown(ContentHash id) => _active.Find(id) is not null || _failed.Contains(id) || IsPassivated(id);

    private void Deliver(ContentHash id, object message)
    {
        var target = _active.Find(id) ?? Activate(id);
        _active.Touch(target, Now);
        if (target.QueuedMessages is { } waiting) waiting.Enqueue((message, Sender));
        else target.Actor.Forward(message);
        EnforceActiveLimit();
    }

    private ActiveObject Activate(ContentHash id)
    {
        if (_passivated.Remove(id) || _services.IsOnDemand) _services.Passivation.Tell(new PassivationProtocol.Woken(id));
        _failed.Remove(id);
        var props = _parts.TryGetValue(id, out var terms) ? PartActor.Props(id, terms, _services) : ObjectActor.Props(id, _services);
        var actor = Context.StartActor(props, ActorName(id));
        Context.WatchWith(actor, new ChildStopped(id));
        return _active.Add(id, actor, Now);
    }

    private void OnChildStopped(ContentHash id)
    {
        if (_active.Remove(id) is not { } gone) return;
        bool dropped = _drops.Contains(id);
        if (dropped) DropStored(id);
        if (gone.FinalSummary is { } summary && !dropped)
        {
            _passivated.Add(id);
            if (gone.QueuedMessages is not { Count: > 0 } waiting) _services.Passivation.Tell(new PassivationProtocol.Asleep([summary]));
            else foreach (var (message, sender) in waiting) (_active.Find(id) ?? Activate(id)).Actor.Tell(message, sender);
        }
        else
        {
            Forget(id);
            bool isMoving = _ownership?.TryContinueRelease(id) == true;
            bool wasExpected = isMoving || dropped || gone.IsBeingReplaced;
            bool isOwned = _ownership?.Owns(id) ?? true;
            bool hasFailed = !wasExpected && isOwned;
            if (hasFailed) _failed.Add(id);
            foreach (var (message, sender) in gone.QueuedMessages ?? [])
            {
                if (hasFailed || (gone.IsBeingReplaced && !isMoving)) (_active.Find(id) ?? Activate(id)).Actor.Tell(message, sender);
                else if (ObjectProtocol.IsRequest(message)) RefuseUnhandled(id, sender, StoppedRefusal(ActorName(id)));
            }
        }
        ActivatePending();
    }

    // Handles messages to actors that have stopped. A call to a stopped object gets an error reply, so that the caller does not wait forever.
    // A peer's sync message for an object that has just passivated is redirected to the passivation actor, which now answers for that object.
    private void OnDeadLetter(DeadLetter letter)
    {
        switch (letter.Message)
        {
            case var question when ObjectProtocol.IsRequest(question) && Self.Path.Equals(letter.Recipient.Path.Parent):
                string name = letter.Recipient.Path.Name;
                if (ContentHash.TryParse(name.Replace('_', '/').Replace('-', '+'), out var id)) RefuseUnhandled(id, letter.Sender, StoppedRefusal(name));
                else letter.Sender.Tell(StoppedRefusal(name));
                break;
            case MeshProtocol.PeerLeft { Next: { } next } left when next.Equals(_services.Passivation):
                next.Tell(new PassivationProtocol.HandedOver(left.Topic, left.Peer, []));
                break;
            case MeshProtocol.TopicMessage message when IsGrandchild(letter.Recipient) && IsPassivated(ContentHash.Parse(message.Topic)):
                _services.Passivation.Tell(message, letter.Sender);
                break;
        }
    }

    private bool IsGrandchild(IActorRef recipient) => Self.Path.Equals(recipient.Path.Parent.Parent);

    private bool IsPassivated(ContentHash id) =>
        _active.Find(id) is { } active ? active.FinalSummary is not null : !_drops.Contains(id) && _passivated.Contains(id);

    private static ObjectProtocol.Refused StoppedRefusal(string name) => new(new(RejectCode.Declined, $"object {name} has stopped; the log says why"));

    // Returns the id as an actor name. Actor paths cannot contain '/' or '+'.
    internal static string ActorName(ContentHash id) => id.ToString().Replace('/', '_').Replace('+', '-');

    // Handles passivation. An object is asked to stop when it has been unused for ObjectSettings.PassivateAfter, or sooner if more than
    // ActiveMax objects are active. The object can decline: see ObjectActor.IsNeeded.

    private void ReceivePassivation()
    {
        Receive<PassivationProtocol.Wake>(OnWake);
        Receive<ObjectsProtocol.GaveUp>(gaveUp => OnGaveUp(gaveUp.Id));
        Receive<ObjectsProtocol.StaysAwake>(stays => OnStaysAwake(stays.Id));
        Receive<ObjectsProtocol.FellAsleep>(fell => { if (_active.Find(fell.Summary.ObjectId) is { } active) active.FinalSummary = fell.Summary; });
        Receive<Tick>(_ => OnTick());
        Receive<CapacityTick>(_ => ActivatePending());
    }

    private void StartTicking()
    {
        long intervalTicks = Math.Clamp((_services.Settings.PassivateAfter / 4).Ticks, TickIntervalMin.Ticks, TickIntervalMax.Ticks);
        Timers.StartPeriodicTimer(nameof(Tick), Tick.Instance, new TimeSpan(intervalTicks));
    }

    private void OnWake(PassivationProtocol.Wake wake)
    {
        if (_active.Find(wake.Id) is not null) return;
        if (_active.Count < ActiveLimitFor(wake.Cause)) ActivateIfPassivated(wake.Id);
        else _pendingActivations.Add(wake.Id, wake.Cause);
        EnforceActiveLimit();
    }

    private void ActivateIfPassivated(ContentHash id)
    {
        if (_active.Find(id) is null && IsPassivated(id)) Activate(id);
    }

    // Each logged-in device adds room for one collection and its permissions. Otherwise the devices that keep writing could starve all others.
    // Groups do not count for the same reason: they stay loaded while they have peers.
    private int ActiveMax => int.CreateSaturating(_services.Settings.ActiveMax + (2L * _services.Logins.SessionCount) + _services.Groups.LoadedCount);

    // Returns the limit of active objects that applies to an activation with this cause.
    // The last quarter of the limit is reserved for answering requests from peers.
    // That prevents a deadlock: two full nodes could each wait for the other's reply, with no room to activate the object that would send it.
    private int ActiveLimitFor(WakeCause cause) => cause == WakeCause.Asked ? ActiveMax : Math.Max(1, ActiveMax - (_services.Settings.ActiveMax / 4));

    private void ActivatePending()
    {
        while (_active.Count < ActiveMax && _pendingActivations.TryTake(_active.Count < ActiveLimitFor(WakeCause.Announced), out var id))
            ActivateIfPassivated(id);
        EnforceActiveLimit();
    }

    private void OnTick()
    {
        var now = Now;
        foreach (var idle in _active.UnusedSince(now - _services.Settings.PassivateAfter, PassivatePerTickMax))
            RequestPassivation(idle, _services.Settings.PassivateAfter);
        _ownership?.CheckUnused();
    }

    // Passivates objects if too many are active. Objects that are in use may decline, so a timer retries until the count is within the limit.
    private void EnforceActiveLimit()
    {
        int limit = _pendingActivations.Count > 0 ? ActiveLimitFor(WakeCause.Announced) : ActiveMax;
        int tooMany = _active.Count + _pendingActivations.Count - limit;
        if (tooMany <= 0) return;
        if (!Timers.IsTimerActive(nameof(CapacityTick))) Timers.StartSingleTimer(nameof(CapacityTick), CapacityTick.Instance, IdleMin);
        int excess = tooMany - _active.PassivatingCount;
        if (excess > 0) foreach (var idle in _active.UnusedSince(Now - IdleMin, excess)) RequestPassivation(idle, IdleMin);
    }

    // Asks an object's actor to stop if it has been idle for `idleFor`.
    // The actor gets each message slightly later than this parent, so it measures a shorter idle time and could decline.
    // So the request names a slightly shorter time.
    private void RequestPassivation(ActiveObject active, TimeSpan idleFor)
    {
        _active.BeginPassivation(active);
        active.Actor.Tell(new ObjectActor.Passivate(idleFor - (idleFor / 4 < ForwardingDelayMax ? idleFor / 4 : ForwardingDelayMax)));
    }

    // Handles an object that no peer supplied, by asking its actor to stop.
    // Calls that arrive meanwhile are queued for a new actor, which asks the peers again.
    private void OnGaveUp(ContentHash id)
    {
        // Do nothing if the actor is gone. Also do nothing if a request to passivate is pending, because the actor will decline it and stay active.
        if (_active.Find(id) is not { QueuedMessages: null } active) return;
        _active.BeginPassivation(active);
        active.IsBeingReplaced = true;
        active.Actor.Tell(ObjectActor.EndUnknown.Instance);
    }

    private void OnStaysAwake(ContentHash id)
    {
        if (_active.Find(id) is not { QueuedMessages: { } waiting } active) return;
        _active.CancelPassivation(active, Now);
        foreach (var (message, sender) in waiting) active.Actor.Tell(message, sender);
        EnforceActiveLimit();   // Ask the next object at once, because a peer may be waiting for room.
    }

    // Handles partial copies, which hold only a selected part of an object.
    // Their actors are never passivated, because a passivated partial copy would not be kept up to date.

    private void ReceiveParts()
    {
        Receive<ObjectsProtocol.TakePart>(OnTakePart);
        Receive<ObjectsProtocol.IsWhole>(whole => DropPart(whole.Id));
        Receive<ObjectsProtocol.DropPart>(drop =>
        {
            if (_parts.ContainsKey(drop.Id)) OnDrop(drop.Id);
            else Sender.Tell(new ObjectProtocol.Refused(new(RejectCode.InvalidOperation, $"there is no partial copy of object {drop.Id} here")));
        });
        Receive<ObjectsProtocol.GetParts>(_ =>
        {
            var held = _parts.OrderBy(part => part.Key).Select(part => (part.Key, part.Value));
            Sender.Tell(new ObjectsProtocol.Parts([.. held]));
        });
    }

    // Starts an actor for each stored partial copy of an object. Does nothing in a cluster, whose sharding supports only full copies.
    private void ActivateStoredParts()
    {
        if (_services.IsShared) return;
        foreach (var id in StoredPart.All(_services.Journal))
        {
            // An object with stored log entries is normally a full copy, and is skipped here.
            // But a partial copy also has log entries while it downloads the full history (ThenWhole).
            // That copy must resume as a partial copy, because its snapshot and local writes are stored outside the log.
            if (new StoredPart(_services.Journal, id).Terms is not { } terms || (_passivated.Contains(id) && !terms.ThenWhole)) continue;
            _parts.Add(id, terms);
            Activate(id);
        }
        PartMetrics.Held(_parts.Count);
    }

    private void OnTakePart(ObjectsProtocol.TakePart take)
    {
        if (_drops.TryHold(take.Id, take, Sender)) return;
        if (_services.IsShared || (!_parts.ContainsKey(take.Id) && IsKnown(take.Id)))
        {
            string why = _services.IsShared ? "the nodes of a cluster hold only full copies" : "a full copy is here, or is being fetched";
            Sender.Tell(new ObjectProtocol.Refused(new(RejectCode.InvalidOperation, $"cannot make a partial copy of object {take.Id}: {why}")));
            return;
        }
        if (_parts.Count >= PartsMax && !_parts.ContainsKey(take.Id))
        {
            Sender.Tell(new ObjectProtocol.Refused(new(RejectCode.OverLimit, $"partial copies of {PartsMax} objects are here: drop one of them")));
            return;
        }
        bool isHere = _parts.TryGetValue(take.Id, out var previous);
        if (!isHere || !IsSame(previous!, take.Terms))
        {
            var stored = new StoredPart(_services.Journal, take.Id);
            // The caller wants to change which part of the object is copied.
            // If the object's type does not support the new selection, refuse it and keep the existing partial copy.
            if (isHere && stored.Head is { } head && take.Terms.CheckType(head.Claim.Head.TypeId) is { } why)
            {
                Sender.Tell(new ObjectProtocol.Refused(new(RejectCode.InvalidOperation, why)));
                return;
            }
            stored.Terms = take.Terms;
            _parts[take.Id] = take.Terms;
            if (!isHere) PartMetrics.Held(1);
            if (_active.Find(take.Id) is { QueuedMessages: null } other)
            {
                // The caller has changed which part of the object is copied, so stop the current actor.
                // A new actor starts with the new selection, and gets the messages that are queued meanwhile.
                _active.BeginPassivation(other);
                other.IsBeingReplaced = true;
                Context.Stop(other.Actor);
            }
        }
        Deliver(take.Id, ObjectProtocol.Open.AsWanted);
    }

    private void DropPart(ContentHash id)
    {
        if (!_parts.Remove(id)) return;
        PartMetrics.Held(-1);
        new StoredPart(_services.Journal, id).Drop();
    }

    private static bool IsSame(PartTerms one, PartTerms other) =>
        one.Text == other.Text && one.ThenWhole == other.ThenWhole && one.Trusted.ToHashSet().SetEquals(other.Trusted);

    TimeSpan IObjectRegistry.Now => Now;

    bool IObjectRegistry.IsActive(ContentHash id) => _active.Find(id) is not null;

    void IObjectRegistry.Serve(ContentHash id, ObjectSummary? summary)
    {
        if (summary is null)
        {
            Activate(id);
            EnforceActiveLimit();
            return;
        }
        _passivated.Add(id);
        _services.Passivation.Tell(new PassivationProtocol.Asleep([summary]));
        _services.Mesh.Tell(new MeshProtocol.OpenTopic(id, _services.Passivation));
    }

    void IObjectRegistry.StopServing(ContentHash id)
    {
        // During passivation, Deliver queues this request, and later passes it to whichever actor then runs the object.
        if (_active.Find(id) is not null) Deliver(id, ObjectActor.Release.Instance);
        else Unlist(id);
    }

    // Limits restarts to three a minute. Temporary store failures, such as a full disk, and deliberate reloads do not count.
    private sealed class ObjectStrategy(Func<Exception, Directive> decide) : OneForOneStrategy(3, TimeSpan.FromMinutes(1), decide)
    {
        public override void ProcessFailure(
            IActorContext context,
            bool restart,
            IActorRef child,
            Exception cause,
            ChildRestartStats stats,
            IReadOnlyCollection<ChildRestartStats> children)
        {
            bool isFailure = cause is not ObjectActor.NotStoredException { IsTransient: true };
            if (restart && !isFailure) RestartChild(child, cause, suspendFirst: false);
            else base.ProcessFailure(context, restart, child, cause, stats, children);
        }

        // Logs nothing, to avoid duplicates. The supervisor's decision function has already logged the failure.
        // If the whole store has failed, the journal has logged that once for all objects.
        protected override void LogFailure(IActorContext context, IActorRef child, Exception cause, Directive directive)
        {
        }
    }

    private sealed record ChildStopped(ContentHash Id);

    private sealed record Tick
    {
        public static readonly Tick Instance = new();
    }

    private sealed record CapacityTick
    {
        public static readonly CapacityTick Instance = new();
    }

    private const int PartsMax = 1024;
    private const int PassivatePerTickMax = 256;
    private static readonly TimeSpan ForwardingDelayMax = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan IdleMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan TickIntervalMax = TimeSpan.FromSeconds(15);
    // The shortest interval between checks for idle objects. With a shorter one, the timer's messages would pile up on a slow machine.
    private static readonly TimeSpan TickIntervalMin = TimeSpan.FromMilliseconds(10);
}
