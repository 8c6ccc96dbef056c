using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Loop;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Calls;

public sealed class PeerCallsTests
{
    [Fact]
    public async Task Disconnecting_a_peer_removes_its_stored_address()
    {
        const string Address = "7YJEDSCs48XmK2Y981wnEAZoW6VK+STKuxE74fnhNDM=@ws://127.0.0.1:1";
        Assert.True(PeerAddress.TryParse(Address, out var address, out _));
        var journal = new MemoryJournal();
        await using var tab = new LoopPeer(journal, _ => throw new IOException("nobody is there"));
        tab.Names.AddStoredPeer(address);
        Assert.NotEmpty(journal.Settings("peer/"));

        await CallTable.InvokeAsync(tab, "peer.disconnect", Literal.Map.Of(("address", Address)));
        Assert.Empty(journal.Settings("peer/"));   // what is dialled when the page is opened again
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Each_address_of_a_peer_has_its_own_state()
    {
        await using var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        var (direct, refusing, proxied) = (node.Address(), At("ws://refusing.example"), At("ws://proxy.example"));
        await using var tab = new LoopPeer(new MemoryJournal(),
            address => address == refusing.Endpoint ? throw new IOException("not for this site") : WebSocketFrames.ConnectAsync(direct.Endpoint));
        foreach (var address in (PeerAddress[])[direct, refusing, proxied]) tab.AddPeer(address);
        await Actors.Tests.Eventually.Holds(
            () => tab.Peers is [{ IsConnected: true }, { IsConnected: true } or { Trouble: not null }, { IsConnected: true }], "all three are tried");
        Assert.False(tab.Peers[1].IsConnected);
        Assert.EndsWith("not for this site", tab.Peers[1].Trouble, StringComparison.Ordinal);

        PeerAddress At(string endpoint) => node.Address() with { Endpoint = new(endpoint) };
    }

    [Fact]
    public async Task A_name_cannot_be_reassigned_while_its_object_has_data()
    {
        await using var tab = new LoopPeer(new MemoryJournal(), _ => throw new IOException("nobody is there"));
        Task<Literal> CreateAsync(string type, string call = "peer.create") => CallTable.InvokeAsync(tab, call, Literal.Map.Of(("type", type), ("name", "notes")));
        var empty = (Literal.Map)await CreateAsync("log");
        var written = (Literal.Map)await CreateAsync("log");   // nothing is lost with the first
        Assert.NotEqual(empty["id"], written["id"]);
        await CallTable.InvokeAsync(tab, "log.append", Literal.Map.Of(("id", written["id"]!), ("value", "a note")));
        Assert.True(ObjectInvitations.TryWrite(ContentHash.Parse(empty.Text("id")!), "", tab.Identity.KeyId.Hash, [], [], out byte[] invitation, out string why), why);
        foreach (var taking in (Func<Task>[])[() => CreateAsync("log"), () => CallTable.InvokeAsync(tab, "peer.join", Literal.Map.Of(("invitation", InvitationUri.Write(invitation)), ("name", "notes")))])
            Assert.Contains("'notes' is already the name of another object that has data",
                (await Assert.ThrowsAsync<HhsException>(taking)).Message, StringComparison.Ordinal);
        Assert.Equal(written["id"], ((Literal.Map)await CreateAsync("log", "peer.named"))["id"]);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_deleted_object_is_gone_with_its_name_and_a_connected_peer_does_not_bring_it_back()
    {
        await using var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        var shared = await node.Objects.CreateAsync<SetHandle>();
        await shared.AddAsync("bread");
        var journal = new MemoryJournal();
        await using var tab = new LoopPeer(journal, WebSocketFrames.ConnectAsync);
        tab.AddPeer(node.Address());
        var copy = new SetHandle(await tab.FollowAsync(shared.Id));
        await copy.Object.WhenSyncedAsync();
        new LocalNames(journal).Assign("shopping", shared.Id);
        Task<Literal> DropAsync(params (string, Literal)[] more) => CallTable.InvokeAsync(tab, "object.drop", Literal.Map.Of([("id", shared.Id.ToString()), .. more]));
        await Assert.ThrowsAsync<HhsException>(() => DropAsync(("path", new Literal.Array(shared.Id.ToString()))));

        await DropAsync();
        Assert.Empty(journal.Settings("name/"));
        await shared.AddAsync("milk");
        var other = new SetHandle(await tab.FollowAsync((await node.Objects.CreateAsync<SetHandle>()).Id));   // one more round on the same connection
        await other.Object.WhenSyncedAsync();
        Assert.Equal([other.Id], tab.Journal.Objects.Select(o => o.ObjectId));

        var again = new SetHandle(await tab.FollowAsync(shared.Id));
        await again.Object.WhenSyncedAsync();
        Assert.Equal(2, (await again.ContentsAsync()).Elements.Count);
    }

    [Theory, Trait("Category", "Long")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Creating_an_invitation_works_with_a_relay_and_fails_if_no_connected_peer_has_the_object(bool isRelay)
    {
        await using var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Relay = new() { Enabled = isRelay } });
        await using var tab = new LoopPeer(new MemoryJournal(), WebSocketFrames.ConnectAsync);
        var connected = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);   // told on the event loop
        tab.PeersChanged += () => { if (tab.Peers.Any(peer => peer.IsConnected)) connected.TrySetResult(); };
        tab.AddPeer(node.Address());
        await connected.Task.WaitAsync(Hang.Wait);
        var made = await CallTable.InvokeAsync(tab, "peer.create", Literal.Map.Of(("type", "set")));
        var about = Literal.Map.Of(("id", ((Literal.Map)made).Text("id")!));
        if (isRelay) Assert.StartsWith("hhs:", ((Literal.String)await CallTable.InvokeAsync(tab, "peer.invite", about)).Value, StringComparison.Ordinal);
        else Assert.Contains("no connected peer has the object", (await Assert.ThrowsAsync<HhsException>(() => CallTable.InvokeAsync(tab, "peer.invite", about))).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_page_chooses_and_reads_the_TypeScript_version_that_a_set_is_compatible_with()
    {
        var journal = new MemoryJournal();
        var ids = new Dictionary<string, Literal>();
        await using (var tab = new LoopPeer(journal, _ => throw new IOException("nobody is there")))
        {
            async Task<Literal> MakeAsync(string name, params (string, Literal)[] more) =>
                ids[name] = ((Literal.Map)await CallTable.InvokeAsync(tab, "peer.named", Literal.Map.Of([("type", "set"), ("name", name), .. more])))["id"]!;
            await MakeAsync("old", ("original", "d3c0937"));
            await MakeAsync("new", ("original", "newest"));
            await MakeAsync("open", ("forOriginals", true));
            await MakeAsync("ours");
            Assert.Contains("d3c0937, v0.1.0", (await Assert.ThrowsAsync<HhsException>(() => MakeAsync("wrong", ("original", "1234567")))).Message, StringComparison.Ordinal);
            Assert.Equal("v0.1.0", await OriginalAsync(tab, "new"));
            Assert.Equal("v0.1.0", await OriginalAsync(tab, "open"));
            Assert.Null(await OriginalAsync(tab, "ours"));
        }

        await using var again = new LoopPeer(journal, _ => throw new IOException("nobody is there"));
        Assert.Equal("d3c0937", await OriginalAsync(again, "old"));

        async Task<string?> OriginalAsync(LoopPeer tab, string name) =>
            ((Literal.Map)await CallTable.InvokeAsync(tab, "object.original", Literal.Map.Of(("id", ids[name])))).Text("version");
    }
}
