using System.Net.WebSockets;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Loop;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Sessions;

/// <summary>Tabs that know nothing but a relay that hosts nothing.</summary>
public sealed class BlindRelayPageTests
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Two_tabs_sync_through_a_blind_relay_also_after_the_relay_restarts()
    {
        var key = SecretKey.Generate(SystemRandom.Instance);
        var relay = await StartRelayAsync(key, new("ws://127.0.0.1:0"));
        var at = relay.Peers.Listening[0];
        await using var ann = NewTab();
        ann.AddBlindRelay(relay.Address());
        await using var bob = NewTab();
        var (list, copy) = await ShareAsync(ann, bob);
        await copy.AddAsync("milk");
        await Eventually.Holds(() => list.ContainsAsync("milk"), "Ann has what Bob has written");
        Assert.Empty(await relay.Objects.ListAsync());
        Assert.Empty(await relay.Peers.ListAsync());

        var door = Assert.Single(await ann.GetBlindRelaysAsync());
        await relay.DisposeAsync();
        await Eventually.Holds(() => bob.Peers is [{ IsConnected: false }], "Bob is cut off");
        await copy.AddAsync("salt");
        await using var again = await StartRelayAsync(key, at);
        await Eventually.Holds(() => list.ContainsAsync("salt"), "Ann has what Bob has written meanwhile");
        Assert.Equal(door, Assert.Single(await ann.GetBlindRelaysAsync()));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_caller_is_told_that_a_tab_is_offline_and_reconnects_when_the_tab_returns()
    {
        await using var relay = await StartRelayAsync(SecretKey.Generate(SystemRandom.Instance), new("ws://127.0.0.1:0"));
        await using var ann = NewTab();
        ann.AddBlindRelay(relay.Address());
        await using var bob = NewTab();
        var (list, copy) = await ShareAsync(ann, bob);

        ann.SetOnline(false);
        Assert.False(Assert.Single(await ann.GetBlindRelaysAsync()).IsOpen);
        Assert.Contains("this page is offline", (await Assert.ThrowsAsync<HhsException>(() => list.Object.InviteAsync())).Message, StringComparison.Ordinal);
        await Eventually.Holds(() => bob.Peers is [{ Trouble: { } why }] && why.Contains("behind this relay is offline", StringComparison.Ordinal), "Bob is told why he does not get through");
        await list.AddAsync("of Ann, offline");
        ann.SetOnline(true);
        await Eventually.Holds(() => copy.ContainsAsync("of Ann, offline"), "Bob has what Ann has written offline");
        Assert.True(Assert.Single(await ann.GetBlindRelaysAsync()).IsOpen);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task DialNow_does_not_replace_a_working_connection_to_a_blind_relay()
    {
        await using var relay = await StartRelayAsync(SecretKey.Generate(SystemRandom.Instance), new("ws://127.0.0.1:0"));
        int dialled = 0;
        await using var ann = new LoopPeer(new MemoryJournal(), address =>
        {
            dialled += address.AbsolutePath == "/stand" ? 1 : 0;
            return WebSocketFrames.ConnectAsync(address);
        });
        ann.AddBlindRelay(relay.Address());
        Assert.True(Assert.Single(await ann.GetBlindRelaysAsync()).IsOpen);
        ann.DialNow();
        await using var bob = NewTab();
        await ShareAsync(ann, bob);   // the relay tells of his call after its answer
        Assert.Equal(1, dialled);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Two_pages_connect_through_a_blind_relay_in_a_browser_that_opens_one_connection_at_a_time()
    {
        await using var relay = await StartRelayAsync(SecretKey.Generate(SystemRandom.Instance), new("ws://127.0.0.1:0"));
        using var turn = new SemaphoreSlim(1);
        await using LoopPeer ann = new(new MemoryJournal(), ConnectAsync), bob = new(new MemoryJournal(), ConnectAsync);
        ann.AddBlindRelay(relay.Address());
        await ShareAsync(ann, bob);

        async Task<IFrameTransport> ConnectAsync(Uri address)
        {
            await turn.WaitAsync();
            try
            {
                return await WebSocketFrames.ConnectAsync(address, "https://site.example");
            }
            finally
            {
                turn.Release();
            }
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_caller_that_cancels_before_the_answer_does_not_use_up_the_connection_limit_of_a_blind_relay()
    {
        await using var relay = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Relay = new() { Blind = true, Doors = new() { PassedPerNodeMax = 1 } } });
        using var impatient = new ClientWebSocket();
        using var gone = new CancellationTokenSource();
        await using var ann = new LoopPeer(new MemoryJournal(), async address =>
        {
            if (address.AbsolutePath.StartsWith("/at/", StringComparison.Ordinal)) await gone.CancelAsync();
            return await WebSocketFrames.ConnectAsync(address);
        });
        ann.AddBlindRelay(relay.Address());
        await Assert.ThrowsAnyAsync<Exception>(async () => await impatient.ConnectAsync((await ann.GetBlindRelaysAsync())[0].Address.Endpoint, gone.Token));
        await using var bob = NewTab();
        await ShareAsync(ann, bob);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Using_an_ordinary_node_as_a_blind_relay_reports_an_error()
    {
        await using var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        await using var tab = NewTab();
        tab.AddBlindRelay(node.Address());
        var door = Assert.Single(await tab.GetBlindRelaysAsync());
        Assert.False(door.IsOpen);
        Assert.Contains("relays no connections", door.Error, StringComparison.Ordinal);
    }

    // As two pages do it.
    private static async Task<(SetHandle List, SetHandle Copy)> ShareAsync(LoopPeer ann, LoopPeer bob)
    {
        var made = (Literal.Map)await CallTable.InvokeAsync(ann, "peer.named", Literal.Map.Of(("type", "set"), ("name", "todos")));
        var list = new SetHandle(await ann.FollowAsync(ContentHash.Parse(made.Text("id")!)));
        await list.AddAsync("bread");
        string invitation = ((Literal.String)await CallTable.InvokeAsync(ann, "peer.invite", Literal.Map.Of(("id", made["id"]!)))).Value;
        foreach (var tab in (LoopPeer[])[ann, bob])   // Ann's page has it in its address, too
            await CallTable.InvokeAsync(tab, "peer.join", Literal.Map.Of(("invitation", "https://site.example/#" + invitation), ("name", "todos")));
        Assert.Empty(ann.Peers);
        var copy = new SetHandle(await bob.FollowAsync(list.Id));
        await copy.WhenHereAsync().WaitAsync(Hang.Wait);
        await Eventually.Holds(() => copy.ContainsAsync("bread"), "Bob has what Ann has written");
        return (list, copy);
    }

    private static LoopPeer NewTab() => new(new MemoryJournal(), WebSocketFrames.ConnectAsync);

    private static Task<HhsNode> StartRelayAsync(SecretKey key, Uri at) => HhsNode.StartAsync(new() { Identity = key, Listen = [at], Relay = new() { Blind = true } });
}
