using System.Collections.Immutable;
using Akka.Actor;
using Hhs.Actors.Telemetry;
using Hhs.Actors.Transport;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Protocols.Doors;
using Hhs.Protocols.Handshake;

namespace Hhs.Actors.BlindRelay;

/// <summary>Server side of a blind relay. Registers nodes that stand by for connections, and notifies a node when a peer calls it.</summary>
/// <remarks><see cref="BlindRelayBook{TNode}"/> enforces the limits. <see cref="BlindRelayRequests"/> handles the listener's WebSocket requests.</remarks>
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

    /// <summary>Reports a new connection from a node that wants to stand by.</summary>
    internal sealed record Came(IFrameConnection Connection);

    /// <summary>
    /// Registers a node that has proved its key and sent its secret. Sent by the node's connection actor. The reply is a <see cref="BlindRelayMessage"/>.
    /// </summary>
    internal sealed record Stand(KeyId Key, string Remote, ReadOnlyMemory<byte> Secret);

    /// <summary>Reports that a peer wants to connect to the node at a relayed address.</summary>
    internal sealed record Call(string Door, string Remote)
    {
        public TaskCompletionSource<CallOutcome> Outcome { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <summary>The ticket that identifies the call, or null if the call was refused. Only the relay's actor reads and writes it.</summary>
        public string? Ticket { get; set; }
    }

    /// <summary>Reports that a caller has stopped waiting.</summary>
    internal sealed record Left(Call Call);

    /// <summary>Reports that a node has opened a connection to answer the call with this ticket.</summary>
    internal sealed record Answer(string Ticket)
    {
        /// <summary>
        /// Completes with the waiting caller, and with the token to pass to <see cref="Hung"/> later.
        /// The result is null if no caller is waiting or the node has disconnected.
        /// </summary>
        public TaskCompletionSource<(TaskCompletionSource<CallOutcome> Caller, object Answered)?> Caller { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    /// <summary>Reports that a relayed connection has ended, which frees its slot.</summary>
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

/// <summary>Dependencies and settings of a <see cref="BlindRelayActor"/>.</summary>
/// <param name="Handshake">The relay's identity and key agreement algorithms.</param>
/// <param name="Random">The source of randomness for handshakes and tickets.</param>
/// <param name="Settings">The limits of the blind relay.</param>
/// <param name="Allowed">The key ids that may stand by, or null to allow every key.</param>
/// <param name="Patience">The timeout for the handshake, and for the node's first message after it.</param>
internal sealed record BlindRelaySetup(
    HandshakeSettings Handshake, IRandomSource Random, DoorSettings Settings, ImmutableHashSet<KeyId>? Allowed, TimeSpan Patience);
