using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Mesh;
using Hhs.Actors.Transport;
using Hhs.Protocols;

namespace Hhs.Actors;

/// <summary>
/// Keeps a connection open from this node to a blind relay, so that peers can reach the node through the relay.
/// When the relay reports a calling peer, this actor opens a new connection to the relay, and hands it to the connection manager as an
/// inbound connection.
/// </summary>
/// <remarks>The actor stops when its connection ends. Its parent then starts a new actor.</remarks>
internal sealed class StandbyActor : SecureLinkActor
{
    private readonly StandbySetup _setup;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly CancellationTokenSource _ended = new();
    private readonly NetworkMonitor _network;
    private int _pendingAnswers;
    private bool _isRegistered;
    private string? _error;

    public static Props Props(StandbySetup setup) => Akka.Actor.Props.Create(() => new StandbyActor(setup));

    public StandbyActor(StandbySetup setup) : base("stands by at a relay, for callers")
    {
        _setup = setup;
        _network = new(Self);
        Receive<NetworkMonitor.Changed>(_ => { });
        Receive<Dialled>(dialled =>
            Begin(dialled.Connection.Take(), new InitiatorHandshake(setup.Handshake, setup.Random, new(setup.Relay.KeyId)), setup.HandshakeTimeout));
        Receive<DialFailed>(failed =>
        {
            _error = failed.Reason;
            Context.Stop(Self);
        });
    }

    private sealed record Dialled(DialledConnection Connection);

    private sealed record DialFailed(string Reason);

    private sealed record Answered(DialledConnection? Connection);

    protected override void PreStart()
    {
        var address = RelayedAddress.At(_setup.Relay.Endpoint, RelayedAddress.RegisterPath);
        DialledConnection.DialAsync(_setup.Transport, address, _ended.Token).PipeTo(
            Self,
            success: connection => new Dialled(connection),
            failure: why =>
            {
                var cause = (why as AggregateException)?.InnerException ?? why;
                return new DialFailed(cause.Message.Replace($"cannot connect to {address}: ", "", StringComparison.Ordinal));
            });
    }

    protected override void PostStop()
    {
        _network.Dispose();
        _ended.Cancel();
        string why = _error ?? CloseReason?.Detail ?? RemoteCloseMessage;
        if (_isRegistered) _log.Info("Peers cannot reach this node through {0} for now: {1}", _setup.Relay, why);
        else Context.System.EventStream.Publish(new BlindRelayStatus(_setup.Relay, why, CloseReason));
        base.PostStop();
    }

    protected override void OnSecured(VerifiedPeer remote) => Send(new BlindRelayMessage.Stand(_setup.Secret).Write());

    protected override void OnMessage(ReadOnlySpan<byte> bytes)
    {
        if (!BlindRelayMessage.TryRead(bytes, out var message, out var why))
        {
            End(why);
            return;
        }
        switch (message)
        {
            case BlindRelayMessage.Standing when !_isRegistered:
                CancelDeadline();
                _isRegistered = true;
                Context.Parent.Tell(new StandbyKeeperActor.Registered());
                _log.Info("Peers can now reach this node through the relay {0}", _setup.Relay);
                Context.System.EventStream.Publish(new BlindRelayStatus(_setup.Relay, null));
                break;
            case BlindRelayMessage.Refused(var reason): End(new(RejectCode.Declined, reason)); break;
            case BlindRelayMessage.Call(var ticket) when _isRegistered && _pendingAnswers < PendingAnswersMax:
                _pendingAnswers++;
                DialledConnection.DialAsync(_setup.Transport, RelayedAddress.At(_setup.Relay.Endpoint, RelayedAddress.AnswerPath, ticket), _ended.Token)
                    .PipeTo(Self, success: connection => new Answered(connection), failure: _ => new Answered(null));
                break;
        }
    }

    protected override void RegisterOpenHandlers()
    {
        Receive<Answered>(answered =>
        {
            _pendingAnswers--;
            if (answered.Connection is { } connection) _setup.Mesh.Tell(new MeshActor.Accepted(connection.Take(), IsRelayed: true));
        });
        Receive<NetworkMonitor.Changed>(_ =>
        {
            // After this machine was suspended, the relay may have dropped the connection. Sending a message detects that sooner than the next ping.
            if (_isRegistered && !IsStranded) Send(new BlindRelayMessage.Stand(_setup.Secret).Write());
            if (!IsStranded) return;
            _error = "this machine has another address now";
            Context.Stop(Self);
        });
    }

    // The maximum number of concurrent dials to the relay that answer incoming calls.
    // It limits the harm from a malicious relay that reports fake calls. Such a relay cannot make this node dial any other host.
    private const int PendingAnswersMax = 16;
}

/// <summary>Dependencies and settings of a node's stand-by connection to a blind relay.</summary>
/// <param name="Relay">The relay's address.</param>
/// <param name="Secret">The secret from which the node's address at the relay is derived: see <see cref="RelayedAddress.NameOf"/>.</param>
/// <param name="Handshake">This node's identity and key agreement algorithms.</param>
/// <param name="Random">The source of randomness for the handshake.</param>
/// <param name="Transport">The transport that dials the relay.</param>
/// <param name="Mesh">The mesh, which receives the connections of callers.</param>
/// <param name="HandshakeTimeout">The timeout for the handshake, and for the relay's first reply after it.</param>
internal sealed record StandbySetup(
    PeerAddress Relay, ReadOnlyMemory<byte> Secret, HandshakeSettings Handshake, IRandomSource Random,
    ITransport Transport, IActorRef Mesh, TimeSpan HandshakeTimeout);
