using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Node.Commands.Nodes;
using Hhs.Node.Output;

namespace Hhs.Node.Tests.Commands;

public sealed class PeerTroubleTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_node_that_meets_strangers_for_years_does_not_remember_them_all()
    {
        await using var node = await HhsNode.StartAsync(new());
        var trouble = PeerTrouble.Watch(node, json: false);
        for (int i = 0; i < 3 * PeerTrouble.RememberedMax; i++)
        {
            node.System.EventStream.Publish(new MeshProtocol.PeerFailed(Stranger(i), new Reject(RejectCode.Declined, "it has not what was asked for"), ""));
        }
        while (!trouble.IsHeardOf([Stranger((3 * PeerTrouble.RememberedMax) - 1)], [])) await Task.Yield();
        Assert.InRange(trouble.Remembered, 1, PeerTrouble.RememberedMax);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_peer_that_is_blocked_here_is_not_said_to_lack_the_object()
    {
        await using var node = await HhsNode.StartAsync(new());
        var trouble = PeerTrouble.Watch(node, json: false);
        await node.CreateCounterAsync();
        node.Block(new(Stranger(1).KeyId));
        node.AddPeer(Stranger(1));
        while (trouble.Any is null && !trouble.Declined) await Task.Yield();
        Assert.False(trouble.Declined);
        Assert.EndsWith("the peer is blocked here", trouble.Any, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_command_that_a_running_node_has_carried_out_listens_no_more()
    {
        await using var node = await HhsNode.StartAsync(new());
        PeerTrouble? ended = null;
        var served = new CommandIo(TextReader.Null, TextWriter.Null, TextWriter.Null, node, new());
        await Assert.ThrowsAsync<IOException>(() => served.RunAsync(() =>
        {
            ended = PeerTrouble.Watch(node, json: false);
            throw new IOException("the caller has gone");
        }));
        var own = PeerTrouble.Watch(node, json: false);
        for (int i = 0; i < 100; i++)
        {
            node.System.EventStream.Publish(new MeshProtocol.PeerFailed(Stranger(i), new Reject(RejectCode.Declined, "it has not what was asked for"), ""));
        }
        while (!own.IsHeardOf([Stranger(99)], [])) await Task.Yield();
        Assert.Equal(0, ended!.Remembered);
    }

    private static PeerAddress Stranger(int number) => new(CanonicalJson.Hash($"stranger {number}"), new("ws://127.0.0.1:1"));
}
