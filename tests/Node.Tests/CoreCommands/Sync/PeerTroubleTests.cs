using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Json;

namespace Hhs.Node.Tests.Commands;

public sealed class PeerTroubleTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task The_number_of_remembered_peer_errors_is_bounded()
    {
        await using var node = await HhsNode.StartAsync(new());
        var trouble = PeerErrors.Watch(node, json: false);
        for (int i = 0; i < 3 * PeerErrors.RememberedMax; i++)
        {
            node.System.EventStream.Publish(new MeshProtocol.PeerFailed(Stranger(i), new Reject(RejectCode.Declined, "it has not what was asked for"), ""));
        }
        while (!trouble.WereAllTried([Stranger((3 * PeerErrors.RememberedMax) - 1)], [])) await Task.Yield();
        Assert.InRange(trouble.RememberedCount, 1, PeerErrors.RememberedMax);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_locally_blocked_peer_is_reported_as_blocked_and_not_as_lacking_the_object()
    {
        await using var node = await HhsNode.StartAsync(new());
        var trouble = PeerErrors.Watch(node, json: false);
        await node.Objects.CreateAsync<CounterHandle>();
        node.Peers.Block(new(Stranger(1).KeyId));
        node.Peers.Add(Stranger(1));
        while (trouble.AnyError is null && !trouble.Declined) await Task.Yield();
        Assert.False(trouble.Declined);
        Assert.EndsWith("the peer is blocked here", trouble.AnyError, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_command_that_a_running_node_has_finished_stops_collecting_peer_errors()
    {
        await using var node = await HhsNode.StartAsync(new());
        PeerErrors? ended = null;
        var served = new CommandIo(TextReader.Null, TextWriter.Null, TextWriter.Null, node, new());
        await Assert.ThrowsAsync<IOException>(() => served.RunAsync(() =>
        {
            ended = PeerErrors.Watch(node, json: false);
            throw new IOException("the caller has gone");
        }));
        var own = PeerErrors.Watch(node, json: false);
        for (int i = 0; i < 100; i++)
        {
            node.System.EventStream.Publish(new MeshProtocol.PeerFailed(Stranger(i), new Reject(RejectCode.Declined, "it has not what was asked for"), ""));
        }
        while (!own.WereAllTried([Stranger(99)], [])) await Task.Yield();
        Assert.Equal(0, ended!.RememberedCount);
    }

    private static PeerAddress Stranger(int number) => new(CanonicalJson.Hash($"stranger {number}"), new("ws://127.0.0.1:1"));
}
