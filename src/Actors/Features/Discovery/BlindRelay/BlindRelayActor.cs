using System.Collections.Immutable;
using Akka.Actor;
using Hhs.Actors.Transport;
using Hhs.Protocols;
using Hhs.Protocols.Doors;

namespace Hhs.Actors;

/// <summary>
/// Server side of a blind relay, which forwards connections to nodes that cannot be dialled directly.
/// Such a node keeps a stand-by connection open to the relay. This actor registers the node, and notifies it when a peer wants to connect.
/// </summary>
/// <remarks>
/// <see cref="BlindRelayRegistry{TNode}"/> enforces the limits. <see cref="BlindRelayRequests"/> handles the listener's WebSocket requests.
/// </remarks>
internal sealed class BlindRelayActor : HandlerActor, IWithTimers
{
    private readonly BlindRelaySetup _setup;
    private readonly BlindRelayRegistry<IActorRef> _book;
    private readonly Dictionary<string, TaskCompletionSource<CallOutcome>> _callers = new(StringComparer.Ordinal);

    public static Props Props(BlindRelaySetup setup) => Akka.Actor.Props.Create(() => new BlindRelayActor(setup));

    public BlindRelayActor(BlindRelaySetup setup)
    {
        ActorNote.Begin(Context, "passes callers on to nodes that stand by here");
        (_setup, _book) = (setup, new(setup.Settings, setup.Random));
        Receive<StandbyConnected>(connected => Context.Watch(Context.StartActor(StandingNodeActor.Props(setup, connected.Connection))));
        Receive<RegisterStandby>(OnRegisterStandby);
        Receive<Terminated>(ended => _book.Unregister(ended.ActorRef));
        Receive<Call>(OnCall);
        Receive<Answer>(OnAnswer);
        Receive<RelayedConnectionEnded>(ended => _book.EndConnection(ended.Answered));
        Receive<CallerLeft>(left => { if (left.Call.Ticket is { } ticket) CancelCall(ticket); });
        Receive<CallTimedOut>(call => CancelCall(call.Ticket));
    }

    /// <summary>Reports a new connection from a node that wants to register at this relay, so that peers can reach the node through the relay.</summary>
    internal sealed record StandbyConnected(IFrameConnection Connection);

    /// <summary>
    /// Registers an authenticated node, so that peers can reach it through this relay.
    /// The node's address at the relay is derived from its key and <paramref name="Secret"/>. Sent by the actor of the node's connection.
    /// The reply is a <see cref="BlindRelayMessage"/>.
    /// </summary>
    internal sealed record RegisterStandby(KeyId Key, string Remote, ReadOnlyMemory<byte> Secret);

    /// <summary>Reports that a peer wants to connect to the node at a relayed address.</summary>
    internal sealed record Call(string RelayedName, string Remote)
    {
        public TaskCompletionSource<CallOutcome> Outcome { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <summary>The ticket that identifies the call, or null if the call was refused. Only the relay's actor reads and writes it.</summary>
        public string? Ticket { get; set; }
    }

    /// <summary>Reports that a peer has stopped waiting for the relay to connect it to a node.</summary>
    internal sealed record CallerLeft(Call Call);

    /// <summary>Reports that a node has opened a connection to answer the call with this ticket.</summary>
    internal sealed record Answer(string Ticket)
    {
        /// <summary>
        /// Completes when the relay has found the calling peer. The result is null if that peer has left or the answering node has disconnected.
        /// </summary>
        /// <remarks>
        /// <c>Caller</c> is the pending result of the peer's call.
        /// Send the token <c>Answered</c> in <see cref="RelayedConnectionEnded"/> when the connection ends.
        /// </remarks>
        public TaskCompletionSource<(TaskCompletionSource<CallOutcome> Caller, object Answered)?> Caller { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    /// <summary>Reports that a relayed connection has ended, which frees its slot.</summary>
    internal sealed record RelayedConnectionEnded(object Answered);

    private sealed record CallTimedOut(string Ticket);

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PostStop()
    {
        foreach (var caller in _callers.Values) caller.TrySetResult(new CallOutcome.Refused(CallRefusal.Nobody));
    }

    protected override SupervisorStrategy SupervisorStrategy() => LogAndStop("The connection to a node behind this relay failed");

    private void OnRegisterStandby(RegisterStandby stand)
    {
        IReadOnlyList<IActorRef> evicted = [];
        string? reason = _setup.Allowed?.Contains(stand.Key) == false ? "this key may not stand by here"
            : _book.Register(Sender, stand.Key, SourceAddress.Of(stand.Remote).Network, RelayedAddress.NameOf(stand.Key, stand.Secret.Span), out evicted);
        foreach (var node in evicted) node.Tell(new BlindRelayMessage.Refused("another node has taken the place"));
        Sender.Tell(reason is null ? new BlindRelayMessage.Standing() : new BlindRelayMessage.Refused(reason));
    }

    private void OnCall(Call call)
    {
        if (_book.Call(call.RelayedName, SourceAddress.Of(call.Remote).Network, Now, out var reason) is not var (node, ticket))
        {
            call.Outcome.TrySetResult(new CallOutcome.Refused(reason));
            return;
        }
        call.Ticket = ticket;
        _callers.Add(ticket, call.Outcome);
        Timers.StartSingleTimer(ticket, new CallTimedOut(ticket), _setup.Settings.AnswerWithin);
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
        _book.EndConnection(answered);
        caller.TrySetResult(new CallOutcome.Refused(CallRefusal.Nobody));
    }

    private void CancelCall(string ticket)
    {
        if (!_callers.Remove(ticket, out var caller)) return;
        Timers.Cancel(ticket);
        _book.CancelCall(ticket);
        caller.TrySetResult(new CallOutcome.Refused(CallRefusal.Nobody));
    }
}

/// <summary>Dependencies and settings of a <see cref="BlindRelayActor"/>.</summary>
/// <param name="Handshake">The relay's identity and key agreement algorithms.</param>
/// <param name="Random">The source of randomness for handshakes and tickets.</param>
/// <param name="Settings">The limits of the blind relay.</param>
/// <param name="Allowed">The key ids that may stand by, or null to allow every key.</param>
/// <param name="HandshakeTimeout">The timeout for the handshake, and for the node's first message after it.</param>
internal sealed record BlindRelaySetup(
    HandshakeSettings Handshake, IRandomSource Random, DoorSettings Settings, ImmutableHashSet<KeyId>? Allowed, TimeSpan HandshakeTimeout);
