using Akka.Actor;
using Hhs.Actors.Mesh;
using Hhs.Actors.Settings;
using Hhs.Actors.Transport;
using Hhs.Model.Hashing;
using Hhs.Protocols;
using Hhs.Protocols.Swarm;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Mesh;

/// <summary>A peer of which one more object is wanted while it is being connected.</summary>
public sealed class DialTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Requesting_a_second_object_from_a_peer_during_the_handshake_does_not_break_the_session()
    {
        var (transport, there) = (new MemoryTransport(new()), new Uri("mem://there"));
        using var system = ActorSystem.Create("dials", LogProbe.Config.WithFallback(HhsSettings.Reference));
        var (log, calls) = (new LogProbe(system), Inbox.Create(system));
        await using var listener = await transport.ListenAsync(there, connection =>
        {
            calls.Receiver.Tell(connection);
            connection.Start(calls.Receiver);
        });
        var key = MeshNet.NewKey();
        var mesh = system.ActorOf(MeshActor.Props(new(
            HandshakeSettings.For(key, refuseOriginal: false), SystemRandom.Instance, new Dictionary<string, ITransport> { [transport.Scheme] = transport }, new())));
        ContentHash[] topics = [ContentHash.Of("one"u8), ContentHash.Of("two"u8)];
        var peer = new SwarmCandidate(MeshNet.NewKey().KeyId, there.OriginalString);
        mesh.Tell(new MeshProtocol.OpenTopics(topics, ActorRefs.Nobody));
        mesh.Tell(new MeshProtocol.Connect(topics[0], peer, Fresh: false));
        var connection = Assert.IsAssignableFrom<IFrameConnection>(await calls.ReceiveAsync(Eventually.Patience));
        Assert.IsType<FrameReceived>(await calls.ReceiveAsync(Eventually.Patience));   // the session has begun

        mesh.Tell(new MeshProtocol.Connect(topics[1], peer, Fresh: false));
        await mesh.Ask<MeshProtocol.Peers>(MeshProtocol.GetPeers.Instance, Eventually.Patience, TestContext.Current.CancellationToken);
        connection.Send(new byte[] { 1 });
        await log.Says("Closing the connection");   // for what it has answered
    }
}
