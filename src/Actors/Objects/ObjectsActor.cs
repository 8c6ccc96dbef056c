using Akka.Actor;
using Akka.Actor.Internal;
using Akka.Event;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Passivation;
using Hhs.Actors.Private;
using Hhs.Actors.Spaces;
using Hhs.Actors.Telemetry;
using Hhs.Model;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Objects;

/// <summary>The registry of a node's objects: wakes them, creates them, passes on what is addressed to them, puts them to sleep.</summary>
/// <remarks>
/// Every stored object is awake (an actor of its own), asleep (an entry of <see cref="PassivationActor"/>), or has failed. While
/// one is asked to go to sleep, what is addressed to it waits here, and is delivered to it or to its successor.
/// <para>Supervision: an exception in one caller's command, question or delta refuses that call alone. A broken invariant, or an exception while a type
/// judges an entry, stops that object alone; the next who asks starts it from what is stored. After damage, or a batch that the journal refused, it starts
/// over by itself, at most three times a minute. A full store does not count towards that.</para>
/// </remarks>
[EditorBrowsable(Never)] public sealed partial class ObjectsActor : HandlerActor, IWithTimers
{
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly ActiveObjects _active = new();
    private readonly HashSet<ContentHash> _asleep = [];
    private readonly HashSet<ContentHash> _failed = [];   // until the next who asks: that starts them again, from what is stored
    private readonly PendingDrops _drops = new();
    private readonly HashSet<ContentHash> _contradicted = [];
    private ObjectServices _services;

    /// <summary>Props of a node's registry.</summary>
    public static Props Props(ObjectServices services) => Akka.Actor.Props.Create(() => new ObjectsActor(services));

    /// <summary>Makes the actor; use <see cref="Props"/>.</summary>
    public ObjectsActor(ObjectServices services)
    {
        ActorNote.Begin(Context, "wakes objects, creates them, puts them to sleep");
        _services = services;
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
        Receive<ObjectsProtocol.GetObjects>(_ => List(_services.Journal));
        Receive<ObjectsProtocol.Contradicted>(OnContradicted);
        Receive<Gone>(gone => OnGone(gone.Id));
        ReceiveSleep();
        ReceiveParts();
        ReceiveSharing();
        Receive<DeadLetter>(OnDeadLetter);
    }

    private sealed record Gone(ContentHash Id);

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <inheritdoc/>
    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(DeadLetter));
        var sleepers = PassivationActor.Props(new(_services.Journal, _services.Settings, _services.Sync, _services.IsShared));
        _services = _services with { Sleepers = Context.ActorOf(sleepers, "sleepers") };
        // One of which nothing usable is left is opened like one that was never here. Of a shared store, one at a time is acquired.
        ObjectSummary[] stored = _services.IsShared ? [] : [.. _services.Journal.Objects.Where(o => o.EntryCount > 0)];
        _asleep.UnionWith(stored.Select(o => o.ObjectId));
        _services.Sleepers.Tell(new PassivationProtocol.Asleep(stored));
        var quiet = stored.Length == 0 ? [] : QuietObjects.In(_services.Journal).Keys.ToHashSet();
        var inOrder = PrivateObjects.HomeAndSmallestFirst(stored, _services.Journal);
        _services.Mesh.Tell(new MeshProtocol.OpenTopics([.. inOrder], _services.Sleepers) { Quiet = quiet });
        BeginParts();
        BeginToTick();
    }

    /// <inheritdoc/>
    protected override void PostStop()
    {
        PartMetrics.Held(-_parts.Count);
        Context.System.EventStream.Unsubscribe(Self);
    }

    // A damaged record is in quarantine once the object has read its index again, and the journal's refusal leaves the log
    // in memory ahead of the store: both are mended by starting over. An object that keeps failing stops alone.
    /// <inheritdoc/>
    protected override SupervisorStrategy SupervisorStrategy() => new ObjectStrategy(failure =>
    {
        bool isReleased = _active.Find(Sender) is { } one && _releasing.ContainsKey(one.Id);   // its successor is another node's
        if (failure is ObjectActor.NotStoredException { MayPass: true }) return isReleased ? Directive.Stop : Directive.Restart;
        if (failure is ObjectActor.ReadAgainException)
        {
            if (_active.Find(Sender) is { } again) Self.Tell(new ObjectsProtocol.StaysAwake(again.Id));
            return Directive.Restart;
        }
        if (failure is not ObjectActor.NotStoredException { IsOfTheStore: true }) _log.Error(failure, "Object {0} failed", Sender.Path.Name);
        // What it knows, others have told it, and would not tell it again.
        if (Sender.Equals(_services.Sleepers)) return Directive.Resume;
        var cause = failure is ActorInitializationException ? failure.InnerException : failure;
        if (cause is not (JournalException or ObjectActor.NotStoredException))
        {
            if (_active.Find(Sender) is { Waiting: null } broken) _active.BeginToSleep(broken);   // whoever asks from now on is for its successor
            return Directive.Stop;
        }
        if (isReleased) return Directive.Stop;
        if (_services.IsShared && _active.Find(Sender) is { } lost && cause is ObjectActor.NotStoredException { Fault: JournalFault.Fenced })
        {
            OnFenced(lost.Id);
            return Directive.Stop;
        }
        if (_active.Find(Sender) is { } failed) Self.Tell(new ObjectsProtocol.StaysAwake(failed.Id));   // the successor has not been asked to sleep
        return Directive.Restart;
    });

    // That there is no room is no failure of the object, however often it is met.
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
            bool isFailure = cause is not (ObjectActor.NotStoredException { MayPass: true } or ObjectActor.ReadAgainException);
            if (restart && !isFailure) RestartChild(child, cause, suspendFirst: false);
            else base.ProcessFailure(context, restart, child, cause, stats, children);
        }

        // Who decides has said it, or the journal before, once for all objects.
        protected override void LogFailure(IActorContext context, IActorRef child, Exception cause, Directive directive)
        {
        }
    }

    // On another thread: objects that are awake go on while a server is away.
    private void List(IJournal journal) => StoreThreads.AskAsync(Context.System, () => journal.Objects).PipeTo(
        Sender,
        success: stored => new ObjectsProtocol.Objects([.. stored.OrderBy(o => o.ObjectId).Select(o => (o.ObjectId, o.EntryCount))]),
        failure: cause => new ObjectProtocol.Refused(new(RejectCode.NotStored, cause.Message)));

    private void OnCreate(ObjectsProtocol.Create create)
    {
        // What a peer makes is relayed unread; what is made here is to be judged by its type's rules from the start.
        if (create.Payload.Text("type") is { } type && !_services.Types.TryGet(type, out _))
        {
            Sender.Tell(new ObjectProtocol.Refused(new(RejectCode.Unsupported, $"the type '{type}' is not known here")));
            return;
        }
        create = create.Sealed(_services);
        var rules = _services.Types.RulesOf(create.Payload, create.Rules, id => _services.Journal.Contains(id, id));
        var entry = _services.Types.CreateEntry(create.Payload, rules);
        if (!_drops.TryHold(entry.Hash, create, Sender)) Deliver(entry.Hash, new ObjectProtocol.CreateWith(entry) { Rules = create.Rules });
    }

    // What a hosted object makes this node fetch is the relay's to judge; it asks again without naming the observer.
    private void OnFollow(ObjectsProtocol.Follow follow)
    {
        if (TryPassOn(follow) || _drops.TryHold(follow.Id, follow, Sender)) return;
        if (follow.By is not null && !_services.Relay.IsNobody() && !IsHere(follow.Id)) _services.Relay.Forward(follow);
        else Deliver(follow.Id, ObjectProtocol.Follow.Instance);
    }

    private void OnDrop(ContentHash id)
    {
        if (!_drops.Begin(id, Sender)) return;
        if (_active.Find(id) is { } active) Context.Stop(active.Actor);   // all that it writes is on its way to the journal by the time it has stopped
        else DropStored(id);
    }

    private void DropStored(ContentHash id)
    {
        _asleep.Remove(id);
        _failed.Remove(id);
        Forget(id);
        try
        {
            DropPart(id);
            if (!_services.IsShared) DroppedKeys.ForgetBeforeEntries(_services.Journal, id);
            _services.JournalActor.Tell(new JournalProtocol.Drop(id));
        }
        catch (JournalException away) when (away.MayPass)
        {
            Self.Tell(new JournalProtocol.DropFailed(id, away.Message));
        }
    }

    private void OnDropped(ContentHash id)
    {
        try
        {
            QuietObjects.Forget(_services.Journal, id);
        }
        catch (JournalException)   // the note stays true, should the attachment come again
        {
        }
        OnDropEnded(id, new ObjectsProtocol.Dropped(id));
    }

    private void OnDropEnded(ContentHash id, object answer)
    {
        var (askers, held) = _drops.End(id);
        foreach (var asker in askers) asker.Tell(answer);
        foreach (var (message, sender) in held) Self.Tell(message, sender);
    }

    private void Forget(ContentHash id)
    {
        _services.Sleepers.Tell(new PassivationProtocol.Gone(id));
        _services.Mesh.Tell(new MeshProtocol.CloseTopic(id, _services.Sleepers));   // where it was not even opened
    }

    private void OnToObject(ObjectsProtocol.ToObject envelope)
    {
        bool canBegin = envelope.Message is ObjectProtocol.Take or ObjectProtocol.Awaited { Question: ObjectProtocol.Take };
        if (canBegin && _drops.TryHold(envelope.Id, envelope, Sender)) return;
        if (canBegin || IsHere(envelope.Id) || _parts.ContainsKey(envelope.Id)) Deliver(envelope.Id, envelope.Message);
        else Sender.Tell(ObjectProtocol.NotHere(envelope.Id));
    }

    private bool IsHere(ContentHash id) => _active.Find(id) is not null || _asleep.Contains(id) || _failed.Contains(id);

    private void Deliver(ContentHash id, object message)
    {
        var target = _active.Find(id) ?? Activate(id);
        _active.Touch(target, Now);
        if (target.Waiting is { } waiting) waiting.Enqueue((message, Sender));
        else target.Actor.Forward(message);
        MakeRoom();
    }

    private ActiveObject Activate(ContentHash id)
    {
        if (_asleep.Remove(id)) _services.Sleepers.Tell(new PassivationProtocol.Woken(id));
        _failed.Remove(id);
        var props = _parts.TryGetValue(id, out var terms) ? PartActor.Props(id, terms, _services) : ObjectActor.Props(id, _services);
        var actor = Context.ActorOf(props, ActorName(id));
        Context.WatchWith(actor, new Gone(id));
        return _active.Add(id, actor, Now);
    }

    // Once for each space while the node runs. Strangers can make any number of such spaces: beyond the bound the log has enough of them.
    private void OnContradicted(ObjectsProtocol.Contradicted space)
    {
        if (_contradicted.Count >= ContradictedMax || !_contradicted.Add(space.Id)) return;
        SpaceMetrics.Contradicted();
        _log.Warning("Space {0}: {1}", space.Id, SpaceText.Contradiction(space.SealAuthority, space.Seals));
    }

    private void OnGone(ContentHash id)
    {
        if (_active.Remove(id) is not { } gone) return;
        bool dropped = _drops.Contains(id);
        if (dropped) DropStored(id);
        if (gone.Slept is { } summary && !dropped)
        {
            _asleep.Add(id);
            if (gone.Waiting is not { Count: > 0 } waiting) _services.Sleepers.Tell(new PassivationProtocol.Asleep([summary]));
            else foreach (var (message, sender) in waiting) (_active.Find(id) ?? Activate(id)).Actor.Tell(message, sender);
        }
        else
        {
            Forget(id);
            bool moves = _releasing.ContainsKey(id);
            if (moves) Drain(id);
            bool wasToEnd = moves || dropped || gone.GaveUp;
            bool isOurs = !_services.IsShared || _acquired.ContainsKey(id);
            bool hasFailed = !wasToEnd && isOurs;
            if (hasFailed) _failed.Add(id);
            foreach (var (message, sender) in gone.Waiting ?? [])
            {
                if (hasFailed || (gone.GaveUp && !moves)) (_active.Find(id) ?? Activate(id)).Actor.Tell(message, sender);
                else if (ObjectProtocol.IsQuestion(message)) sender.Tell(HasStopped(ActorName(id)));
            }
        }
        ServeWakes();
    }

    // What was under way to an object that stopped has an asker, who must not wait for ever. What a session has sent to the channel of
    // an object that fell asleep, before it heard of that, is for the sleepers.
    private void OnDeadLetter(DeadLetter letter)
    {
        switch (letter.Message)
        {
            case var question when ObjectProtocol.IsQuestion(question) && Self.Path.Equals(letter.Recipient.Path.Parent):
                letter.Sender.Tell(HasStopped(letter.Recipient.Path.Name));
                break;
            case MeshProtocol.PeerLeft { Next: { } next } left when next.Equals(_services.Sleepers):
                next.Tell(new PassivationProtocol.HandedOver(left.Topic, left.Peer, []));
                break;
            case MeshProtocol.TopicMessage message when IsFromUs(letter.Recipient) && IsAsleep(ContentHash.Parse(message.Topic)):
                _services.Sleepers.Tell(message, letter.Sender);
                break;
        }
    }

    private bool IsFromUs(IActorRef recipient) => Self.Path.Equals(recipient.Path.Parent.Parent);

    private bool IsAsleep(ContentHash id) => _asleep.Contains(id) || _active.Find(id) is { Slept: not null };

    private static ObjectProtocol.Refused HasStopped(string name) => new(new(RejectCode.Declined, $"object {name} has stopped; the log says why"));

    // The id in the alphabet of actor paths: '/' and '+' are not of it.
    internal static string ActorName(ContentHash id) => id.ToString().Replace('/', '_').Replace('+', '-');

    private const int ContradictedMax = 256;
}
