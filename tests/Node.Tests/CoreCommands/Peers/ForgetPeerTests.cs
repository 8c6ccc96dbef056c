using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Model.Hashing;
using Hhs.Peer;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Node.Tests.Commands;

/// <summary>Bob has two invitations with different keys for Ann's address. The false one is outdated, or comes from a stranger.</summary>
public sealed class ForgetPeerTests : IAsyncLifetime
{
    private readonly DataFolder _bob = new();
    private HhsNode _ann = null!;
    private ContentHash _id;

    private PeerAddress TrueAddress => new(_ann.KeyId.Hash, _ann.Peers.Listening[0]);

    private PeerAddress FalseAddress => TrueAddress with { KeyId = ContentHash.Of("another key"u8) };

    public async ValueTask InitializeAsync()
    {
        _ann = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        var todos = _ann.Map<string>("todos");
        await todos.PutAsync("first", "bread");
        _id = (await todos.RecordAsync()).Object.Id;
    }

    public async ValueTask DisposeAsync()
    {
        await _ann.DisposeAsync();
        _bob.Dispose();
    }

    [Theory(Timeout = Hang.Test), InlineData(false), InlineData(true)]
    public async Task An_app_lists_only_the_key_that_answers_at_an_address_whichever_invitation_came_last(bool isTrueLast)
    {
        await using (var app = new HhsPeer { Folder = _bob.Path })
        {
            await app.Map<string>("todos").JoinAsync(InvitationFrom(isTrueLast ? FalseAddress : TrueAddress));
            await app.Map<string>("todos").JoinAsync(InvitationFrom(isTrueLast ? TrueAddress : FalseAddress));
        }
        await _ann.Map<string>("todos").PutAsync("second", "milk");

        await using var restarted = new HhsPeer { Folder = _bob.Path };
        await (await restarted.FollowAsync(_id)).WhenHereAsync();
        await Eventually.Holds(async () => await restarted.Map<string>("todos").GetAsync("second") == "milk", "Bob syncs");
        await Eventually.Holds(() => restarted.Connections is [{ IsConnected: true, Trouble: null }], "only the true key is listed");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_app_forgets_a_peer_at_once_and_after_a_restart()
    {
        await using (var app = new HhsPeer { Folder = _bob.Path })
        {
            await app.Map<string>("todos").JoinAsync(InvitationFrom(FalseAddress));
            await app.ForgetPeerAsync(Assert.Single(app.Connections).Address);
            Assert.Empty(app.Connections);
        }
        await using var restarted = new HhsPeer { Folder = _bob.Path };
        Assert.NotNull(await restarted.IdOfAsync("todos"));
        Assert.Empty(restarted.Connections);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_node_closes_its_connection_to_a_forgotten_peer()
    {
        await using var node = await HhsNode.StartAsync(new() { Introduce = false });
        await node.JoinAsync(InvitationFrom(TrueAddress));
        await Eventually.Holds(async () => (await node.Peers.ListAsync()).Count == 1, "Bob is connected");

        Assert.True(node.Peers.Forget(_ann.KeyId));
        await Eventually.Holds(async () => (await node.Peers.ListAsync()).Count == 0, "the connection is closed");
        Assert.False(node.Peers.Forget(_ann.KeyId));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Sync_warns_of_a_false_key_only_after_the_true_one_is_forgotten()
    {
        await TypeCommandsTests.Do(_bob, "join", InvitationFrom(FalseAddress), "--peer", $"{TrueAddress}", "--until-synced");
        var synced = await HhsProcess.RunAsync("sync", "--no-lan", "--data", _bob.Path);
        Assert.Equal((0, ""), (synced.Code, synced.Errors));

        await TypeCommandsTests.Do(_bob, "peers", "forget", $"{TrueAddress}");
        await TypeCommandsTests.Fails(_bob, ExitCode.Network, "not synced", "sync", "--no-lan");
        await TypeCommandsTests.Do(_bob, "peers", "forget", $"{FalseAddress.KeyId}");
        await TypeCommandsTests.Fails(_bob, ExitCode.BadInput, "no peer is known", "sync", "--no-lan");
    }

    private string InvitationFrom(PeerAddress peer)
    {
        Assert.True(ObjectInvitations.TryWrite(_id, "", peer.KeyId, [peer], [], out byte[] bytes, out string why), why);
        return InvitationUri.Write(bytes);
    }
}
