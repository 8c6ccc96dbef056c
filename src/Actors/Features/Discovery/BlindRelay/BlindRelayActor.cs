using System.Collections.Immutable;
using Akka.Actor;
using Hhs.Actors.Telemetry;
using Hhs.Actors.Transport;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Protocols.Doors;
using Hhs.Protocols.Handshake;

namespace Hhs.Actors.BlindRelay;

/// <summary>Doors of a relay: has nodes stand by, and tells them of callers.</summary>
/// <remarks><see cref="BlindRelayBook{TNode}"/> decides who may do what. <see cref="BlindRelayRequests"/> handles the listener's requests.</remarks>
internal sealed class BlindRelayActor : HandlerActor, IWithTimers
{
    private readonly BlindRelaySetup _setup;
    private readonly BlindRelayBook<IActorRef> _book;
    private readonly Dictionary<string, TaskCompletionSource<CallOutcome>> _callers = new(StringComparer.Ordinal);

    public static Props Props(BlindRelaySetup setup) => Akka.Actor.Props.Create(() => new BlindRelayActor(setup));

    public BlindRelayActor(BlindRelaySetup setup)
    {
        ActorNote.Begin(Context, "passes callers on to nodes that stand by here");
        (_setup, _book) = (setup, new(setup.Settings, setup.Random));
        Receive<Came>(came => Context.Watch(Context.ActorOf(StandingNodeActor.Props(setup, came.Connection))));
        Receive<Stand>(OnStand);
        Receive<Terminated>(ended => _book.Leave(ended.ActorRef));
        Receive<Call>(OnCall);
        Receive<Answer>(OnAnswer);
        Receive<Hung>(hung => _book.Hung(hung.Answered));
        Receive<Left>(left => { if (left.Call.Ticket is { } ticket) GiveUp(ticket); });
        Receive<Unanswered>(call => GiveUp(call.Ticket));
    }

    /// <summary>Somebody wants to stand by.</summary>
    internal sealed record Came(IFrameConnection Connection);

    /// <summary>From a node's own actor: it has proved its key, and said its secret. Answered by a <see cref="BlindRelayMessage"/>.</summary>
    internal sealed record Stand(KeyId Key, string Remote, ReadOnlyMemory<byte> Secret);

    /// <summary>Somebody calls at a door.</summary>
    internal sealed record Call(string Door, string Remote)
    {
        public TaskCompletionSource<CallOutcome> Outcome { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <summary>Set and read by the doors alone; null where the call was refused.</summary>
        public string? Ticket { get; set; }
    }

    /// <summary>A caller waits no more.</summary>
    internal sealed record Left(Call Call);

    /// <summary>A node answers a call.</summary>
    internal sealed record Answer(string Ticket)
    {
        /// <summary>Who has called, and what <see cref="Hung"/> is to be told with; null if nobody waits, or the node has gone.</summary>
        public TaskCompletionSource<(TaskCompletionSource<CallOutcome> Caller, object Answered)?> Caller { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    /// <summary>A connection is over.</summary>
    internal sealed record Hung(object Answered);

    private sealed record Unanswered(string Ticket);

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PostStop()
    {
        foreach (var caller in _callers.Values) caller.TrySetResult(new CallOutcome.Refused(CallRefusal.Nobody));
    }

    protected override SupervisorStrategy SupervisorStrategy() => LogAndStop("The connection to a node behind this relay failed");

    private void OnStand(Stand stand)
    {
        IReadOnlyList<IActorRef> gone = [];
        string? why = _setup.Allowed?.Contains(stand.Key) == false ? "this key may not stand by here"
            : _book.Stand(Sender, stand.Key, SourceAddress.Of(stand.Remote).Network, RelayedAddress.NameOf(stand.Key, stand.Secret.Span), out gone);
        foreach (var node in gone) node.Tell(new BlindRelayMessage.Refused("another node has taken the place"));
        Sender.Tell(why is null ? new BlindRelayMessage.Standing() : new BlindRelayMessage.Refused(why));
    }

    private void OnCall(Call call)
    {
        if (_book.Call(call.Door, SourceAddress.Of(call.Remote).Network, Now, out var why) is not var (node, ticket))
        {
            call.Outcome.TrySetResult(new CallOutcome.Refused(why));
            return;
        }
        call.Ticket = ticket;
        _callers.Add(ticket, call.Outcome);
        Timers.StartSingleTimer(ticket, new Unanswered(ticket), _setup.Settings.AnswerWithin);
        node.Tell(new BlindRelayMessage.Call(ticket));
    }

    private void OnAnswer(Answer answer)
    {
        Timers.Cancel(answer.Ticket);
        if (!_callers.Remove(answer.Ticket, out var caller))
        {
            answer.Caller.TrySetResult(null);
            return;
        }
        object answered = _book.Answer(answer.Ticket)!;
        if (answer.Caller.TrySetResult((caller, answered))) return;
        _book.Hung(answered);
        caller.TrySetResult(new CallOutcome.Refused(CallRefusal.Nobody));
    }

    private void GiveUp(string ticket)
    {
        if (!_callers.Remove(ticket, out var caller)) return;
        Timers.Cancel(ticket);
        _book.GiveUp(ticket);
        caller.TrySetResult(new CallOutcome.Refused(CallRefusal.Nobody));
    }
}

/// <summary>Parts and settings of a relay's doors.</summary>
/// <param name="Handshake">The relay's identity and key agreements.</param>
/// <param name="Random">Randomness for handshakes and tickets.</param>
/// <param name="Settings">Bounds.</param>
/// <param name="Allowed">Key ids that may stand by; null for all.</param>
/// <param name="Patience">How long a handshake, or the wait for what a node wants, may take.</param>
internal sealed record BlindRelaySetup(
    HandshakeSettings Handshake, IRandomSource Random, DoorSettings Settings, ImmutableHashSet<KeyId>? Allowed, TimeSpan Patience);
