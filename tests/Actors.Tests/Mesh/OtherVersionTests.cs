using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Node;
using Hhs.Actors.Tests.Hostile;
using Hhs.Protocols;

namespace Hhs.Actors.Tests.Mesh;

/// <summary>A peer of a release from before the protocol had a version dials a node.</summary>
public sealed class OtherVersionTests
{
    // The hello of such a release, with all the features of a device.
    private static readonly byte[] OldHello = [0x02, 0x10, .. new byte[NodeInstance.Length], 0xFF, 0x08];

    [Fact(Timeout = Hang.Test)]
    public async Task A_node_refuses_a_peer_of_an_earlier_release_and_logs_which_peer_must_update()
    {
        await using var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        var inbox = Inbox.Create(node.System);
        node.System.EventStream.Subscribe(inbox.Receiver, typeof(Warning));
        await using var old = await RawPeer.ConnectAsync(node.Address().Endpoint);
        await old.HandshakeAsync(KeyAgreement.Native);

        await old.SendSealedAsync(OldHello);

        await Assert.ThrowsAsync<RawPeer.ConnectionGoneException>(old.NextMuxAsync);
        var warning = (Warning)await inbox.ReceiveAsync(Hang.Wait);
        Assert.EndsWith($"{old.Identity.KeyId.Short} runs an older release of Hhs.Actors: update that peer", $"{warning.Message}", StringComparison.Ordinal);
    }
}
