using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Mesh;
using Hhs.Actors.Transport;
using Hhs.Model;
using Hhs.Protocols.Doors;
using Hhs.Protocols.Handshake;

namespace Hhs.Actors.BlindRelay;

/// <summary>A node's connection to a relay where it stands by. Whoever calls there is to the node like a peer that has dialled it.</summary>
/// <remarks>It ends with the connection; whoever made it starts another.</remarks>
internal sealed class StandbyActor : SecureLinkActor
{
    private readonly StandbySetup _setup;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly CancellationTokenSource _ended = new();
    private readonly NetworkWatch _network;
    private int _answering;
    private bool _isStanding;
    private string? _trouble;

    public static Props Props(StandbySetup setup) => Akka.Actor.Props.Create(() => new StandbyActor(setup));

    public StandbyActor(StandbySetup setup) : base("stands by at a relay, for callers")
    {
        _setup = setup;
        _network = new(Self);
        Receive<NetworkWatch.Changed>(_ => { });
        Receive<Dialled>(dialled =>
            Begin(dialled.Connection.Take(), new InitiatorHandshake(setup.Handshake, setup.Random, new(setup.Relay.KeyId)), setup.Patience));
        Receive<DialFailed>(failed =>
        {
            _trouble = failed.Why;
            Context.Stop(Self);
        });
    }

    private sealed record Dialled(DialledConnection Connection);

    private sealed record DialFailed(string Why);

    private sealed record Answered(DialledConnection? Connection);

    protected override void PreStart()
    {
        var address = RelayedAddress.At(_setup.Relay.Endpoint, RelayedAddress.StandPath);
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
        string why = _trouble ?? Ending?.Detail ?? ClosedBecause;
        if (_isStanding) _log.Info("Peers cannot reach this node through {0} for now: {1}", _setup.Relay, why);
        else Context.System.EventStream.Publish(new BlindRelayStatus(_setup.Relay, why, Ending));
        base.PostStop();
    }

    protected override void OnSecured(VerifiedPeer remote) => Say(new BlindRelayMessage.Stand(_setup.Secret).Write());

    protected override void OnMessage(ReadOnlySpan<byte> bytes)
    {
        if (!BlindRelayMessage.TryRead(bytes, out var message, out var why))
        {
            End(why);
            return;
        }
        switch (message)
        {
            case BlindRelayMessage.Standing when !_isStanding:
                Stay();
                _isStanding = true;
                Context.Parent.Tell(new StandbyKeeperActor.Standing());
                _log.Info("Callers come by {0}", _setup.Relay);
                Context.System.EventStream.Publish(new BlindRelayStatus(_setup.Relay, null));
                break;
            case BlindRelayMessage.Refused(var reason): End(new(RejectCode.Declined, reason)); break;
            case BlindRelayMessage.Call(var ticket) when _isStanding && _answering < AnsweringMax:
                _answering++;
                DialledConnection.DialAsync(_setup.Transport, RelayedAddress.At(_setup.Relay.Endpoint, RelayedAddress.AnswerPath, ticket), _ended.Token)
                    .PipeTo(Self, success: connection => new Answered(connection), failure: _ => new Answered(null));
                break;
        }
    }

    protected override void ReceiveMore()
    {
        Receive<Answered>(answered =>
        {
            _answering--;
            if (answered.Connection is { } connection) _setup.Mesh.Tell(new MeshActor.Accepted(connection.Take(), IsThroughDoor: true));
        });
        Receive<NetworkWatch.Changed>(_ =>
        {
            // After a sleep the relay may have given the connection up. A word shows that sooner than the next ping.
            if (_isStanding && !IsStranded) Say(new BlindRelayMessage.Stand(_setup.Secret).Write());
            if (!IsStranded) return;
            _trouble = "this machine has another address now";
            Context.Stop(Self);
        });
    }

    // A relay that makes up callers has us dial itself alone, and not faster than that.
    private const int AnsweringMax = 16;
}

/// <summary>Parts and settings of a node's stand-by at a relay.</summary>
/// <param name="Relay">The relay.</param>
/// <param name="Secret">What the door there is known by: see <see cref="RelayedAddress.NameOf"/>.</param>
/// <param name="Handshake">Our identity and key agreements.</param>
/// <param name="Random">Randomness for the handshake.</param>
/// <param name="Transport">Dials.</param>
/// <param name="Mesh">Takes who has called.</param>
/// <param name="Patience">How long a handshake, and an answer after it, may take.</param>
internal sealed record StandbySetup(
    PeerAddress Relay, ReadOnlyMemory<byte> Secret, HandshakeSettings Handshake, IRandomSource Random, ITransport Transport, IActorRef Mesh, TimeSpan Patience);
