using System.Diagnostics;
using System.Runtime.ExceptionServices;
using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Gossip;
using Hhs.Actors.Journal;
using Hhs.Actors.Journal.Postgres;
using Hhs.Actors.Telemetry;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Types;

namespace Hhs.Actors.Objects;

/// <summary>One replicated object in a node: reads it from the store, and carries out what its <see cref="ObjectMachine"/> decides.</summary>
/// <remarks>
/// If the journal refuses a batch, the log in memory is ahead of the truth: the actor dies, and its successor starts from what is stored.
/// That one is read-only if the journal takes no more writes. Where it may take them again, local writes try it, and offers of peers wait for that.
/// </remarks>
[EditorBrowsable(Never)] public sealed partial class ObjectActor : HandlerActor, IWithTimers, IWithUnboundedStash
{
    private readonly ActorNote _note = ActorNote.Begin(Context, "judges, stores and shows one object");
    private readonly ContentHash _id;
    private readonly ObjectServices _services;
    private readonly PayloadStore _payloads;
    private Epoch _epoch;
    private string? _readOnly;
    private string? _away;   // why it could not be read, until that is tried again
    private object? _received;
    private Reject _stopped = new(RejectCode.Declined, "the object was stopped");
    private readonly ObservedObjects _observed;
    private ObjectMachine _machine = null!;   // these two from when it is read
    private TracedEntries _traced = null!;
    private IActorRef _gossip = ActorRefs.Nobody;

    private Replica Replica => _machine.Local.Replica;

    private DurableReplica Durable => _machine.Local.Durable;

    /// <summary>Props of the object with an id.</summary>
    public static Props Props(ContentHash id, ObjectServices services) => Akka.Actor.Props.Create(() => new ObjectActor(id, services));

    /// <summary>Makes the actor; use <see cref="Props"/>.</summary>
    public ObjectActor(ContentHash id, ObjectServices services)
    {
        (_id, _services) = (id, services);
        _payloads = new(id, services.Journal, services.Settings.PayloadCacheBytesMax);
        _observed = new(services);
        var self = Self;
        _intake = new EntryIntake(target: () => Replica.Object, () => self.Tell(JudgeNext.Instance), EntryIntake.OnAllCoresAsync, VerifiedTogetherMin);
        Become(_note.Enter(Opening));
    }

    private void Open()
    {
        ReceiveWriting();
        ReceiveReferences();
        ReceiveOriginal();
        ReceiveSleep();
        Receive<Terminated>(gone =>
        {
            _machine.Forget(gone.ActorRef);
            _followers.Remove(gone.ActorRef);
            OnObservedEnded(gone.ActorRef);
        });
        ReceiveInputs();
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <inheritdoc/>
    public IStash Stash { get; set; } = null!;

    private sealed record Opened(Epoch Epoch, Replica Replica);

    private sealed record NotOpened(Exception Cause);

    private sealed record OpenAgain;

    /// <inheritdoc/>
    protected override void PreStart() => BeginToRead();

    private void BeginToRead()
    {
        _away = null;
        StoreThreads.AskAsync(Context.System, Read).PipeTo(Self, success: opened => opened, failure: cause => new NotOpened(cause));
    }

    // Touches nothing that the actor uses while it waits.
    private Opened Read()
    {
        var epoch = _services.Journal.Acquire(_id);   // before reading: what is read then is all that there is until we write
        var replica = StoredReplica.Read(_id, _services.Journal, _payloads, _services.Types, _observed, _services.Random);
        _observed.Observe(replica.References);
        QuietObjects.Note(_services.Journal, replica.Object);
        return new(epoch, replica);
    }

    private void Opening()
    {
        Receive<Opened>(OnOpened);
        Receive<NotOpened>(failed => OnNotOpened(failed.Cause));
        Receive<OpenAgain>(_ => BeginToRead());
        Receive<Release>(_ => Context.Stop(Self), _ => _away is not null);   // no read is under way that could take it back
        ReceiveAny(message =>
        {
            if (_away is not null && ObjectProtocol.IsQuestion(message)) Sender.Tell(Refusal(RejectCode.NotStored, _away));
            else Stash.Stash();
        });
    }

    // A server that is away is no failure of the object. Those who have waited are told, and peers find the object when the server is back.
    private void OnNotOpened(Exception cause)
    {
        if (cause is not JournalException { MayPass: true } || _services.Journal is not IServerStore) ExceptionDispatchInfo.Throw(cause);
        _away = cause.Message;
        Stash.UnstashAll();
        Timers.StartSingleTimer(nameof(OpenAgain), new OpenAgain(), OpenAgainAfter);
    }

    private void OnOpened(Opened opened)
    {
        _epoch = opened.Epoch;
        var local = new LocalObject(opened.Replica, _payloads) { Reader = _services.Identity, CallFailed = LogsCalls(Context.GetLogger(), _id) };
        local.Durable.AdvanceTo(opened.Replica.Log.Count);
        _traced = new(local);
        _machine = new ObjectMachine(local, _services.SetupWith(_observed), CarryOut) { ReadOnly = _readOnly, Admit = _traced.Admit };
        _contradicting = ContradictingSeals;   // whoever stored them has told it
        Become(_note.Enter(Open));
        _gossip = Context.ActorOf(GossipActor.Props(Durable, _services.ForGossip), "gossip");
        if (_observed.Ids.Count > 0) BeginToFollow();
        Stash.UnstashAll();
        if (_machine.MayOweUpkeep) Self.Tell(LookForOwed.Instance);
    }

    // A journal that has failed refuses every write until the node is restarted: trying again would only cost us the reads.
    // One that is full may have room again.
    /// <inheritdoc/>
    protected override void PostRestart(Exception reason)
    {
        if (reason is NotStoredException { MayPass: true } passing) WaitForRoom(passing.Fault);
        else if (reason is NotStoredException { IsOfTheStore: true } refusal) _readOnly = refusal.Message;
        base.PostRestart(reason);
    }

    private void WaitForRoom(JournalFault fault)
    {
        if (_services.Journal is IServerStore && fault != JournalFault.Full) return;   // opening the object waits until the server is back
        _intake.Pause();
        Timers.StartSingleTimer(nameof(RoomAgain), RoomAgain.Instance, TryRoomAfter);
    }

    // The asker whose message we fail on is told; what stands behind it is answered by the successor, or as a dead letter.
    /// <inheritdoc/>
    protected override bool AroundReceive(Receive receive, object message)
    {
        _received = message;
        if (message is ObjectProtocol.Awaited awaited)
        {
            if (awaited.IsLate) return true;
            message = awaited.Question;
        }
        if (message is ObjectProtocol.Offered || ObjectProtocol.IsQuestion(message)) _lastUsed = Stopwatch.GetTimestamp();
        try
        {
            return base.AroundReceive(receive, message);
        }
        catch (Exception failure)
        {
            if (ObjectProtocol.IsQuestion(message)) Sender.Tell(Refusal(RejectCode.Declined, $"the object failed: {failure.Message}"));
            throw;
        }
    }

    // Whoever still waits must not wait for ever.
    /// <inheritdoc/>
    protected override void PostStop()
    {
        KeepIndex();
        CountPartFollowers(0);
        _machine?.End(_stopped, forSubscribers: new(RejectCode.Declined, $"{_stopped.Detail}: subscribe again"));
        _intake.End();
        foreach (var follower in _followers) follower.Tell(ObjectProtocol.FollowLost.Instance);
    }

    // Of a shared store the object may be another node's by now.
    private void KeepIndex()
    {
        if (_machine is null || _services.IsShared) return;
        if (_readOnly is not null || Durable.Count < Replica.Log.Count) return;
        try
        {
            StoredReplica.KeepIndex(_services.Journal, Replica);
        }
        catch (JournalException)   // it is made anew the next time
        {
        }
    }

    // A damaged payload that gossip came upon is mended by reading the index again.
    /// <inheritdoc/>
    protected override SupervisorStrategy SupervisorStrategy() =>
        new OneForOneStrategy(failure => failure is JournalException ? Directive.Escalate : Directive.Restart);

    /// <summary>Logs the exception of a call, with the stack trace that its caller does not get.</summary>
    internal static Action<Exception> LogsCalls(ILoggingAdapter log, ContentHash id) => failure => log.Error(failure, "A call to object {0} failed", id);

    private static ObjectProtocol.Refused Refusal(RejectCode code, string detail) => new(new(code, detail));

    private static readonly TimeSpan OpenAgainAfter = TimeSpan.FromMilliseconds(250);
}
