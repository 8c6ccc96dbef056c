using Akka.Actor;
using Hhs.Actors.Transport;
using Hhs.Protocols;

namespace Hhs.Actors;

/// <summary>
/// Relay-side actor for the connection of one node that waits for incoming calls at a blind relay. Authenticates the node, and notifies it when a peer calls.
/// </summary>
internal sealed class StandingNodeActor(BlindRelaySetup setup, IFrameConnection connection) : SecureLinkActor("tells a node that stands by of callers")
{
    private readonly IActorRef _relay = Context.Parent;
    private VerifiedPeer _remote = null!;

    public static Props Props(BlindRelaySetup setup, IFrameConnection connection) => Akka.Actor.Props.Create(() => new StandingNodeActor(setup, connection));

    protected override void PreStart() => Begin(connection, new ResponderHandshake(setup.Handshake, setup.Random), setup.HandshakeTimeout);

    protected override void OnSecured(VerifiedPeer remote) => _remote = remote;

    protected override void OnMessage(ReadOnlySpan<byte> bytes)
    {
        if (!BlindRelayMessage.TryRead(bytes, out var message, out var why)) End(why);
        else if (message is BlindRelayMessage.Stand(var secret)) _relay.Tell(new BlindRelayActor.RegisterStandby(_remote.KeyId, connection.Remote, secret));
    }

    protected override void RegisterOpenHandlers()
    {
        Receive<BlindRelayMessage>(message =>
        {
            if (message is BlindRelayMessage.Standing) CancelDeadline();
            Send(message.Write());
            if (message is BlindRelayMessage.Refused(var why)) End(new(RejectCode.Declined, why));
        });
    }
}
