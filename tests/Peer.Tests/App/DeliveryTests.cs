using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Peer.Tests.App;

/// <summary>The delivery of the writes in a private map to a relay.</summary>
[Trait("Category", "Long")]
public sealed class DeliveryTests : Apps
{
    [Fact(Timeout = Hang.Test)]
    public async Task An_app_and_a_page_tell_a_delivered_write_from_an_offline_one_also_after_a_restart()
    {
        var relay = await RelayAsync();
        ContentHash sent, unsent;
        await using (var online = Start("ann", relay))
        {
            var shed = await OpenAsync(online);
            sent = await shed.SetAsync("drill", "ann");
            await Eventually.Holds(() => shed.Object.IsDeliveredAsync(sent, Cancel), "the relay has the write");
            Assert.True(await online.SyncAsync(Hang.Wait, Cancel));
        }
        await using (var offline = Start("ann"))
        {
            Assert.Equal(new(Access.Write, SyncStatus.Offline, null, 0, []), await WaitForAsync(offline, _ => true));
            var shed = await OpenAsync(offline);
            unsent = await shed.SetAsync("saw", "ann");
            var handle = shed.Object;
            Assert.Equal((true, false), (await handle.IsDeliveredAsync(sent, Cancel), await handle.IsDeliveredAsync(unsent, Cancel)));
            Assert.Equal(1, (await offline.StoreSyncStatesAsync(Cancel).FirstAsync(Cancel)).Unsaved);

            var about = Literal.Map.Of(("id", $"{handle.Id}"));
            Assert.Equal((Literal)false, await CallTable.InvokeAsync(offline.Opened, "object.isDelivered", about.With("entry", $"{unsent}")));
            var state = (Literal.Map)await PageChanges.WatchAsync(offline.Opened, about.With("as", "sync"), Cancel).FirstAsync(Cancel);
            Assert.Equal((Literal)1, state["unsaved"]);
        }
        var again = Start("ann", relay);
        await WaitForAsync(again, state => state is { Status: SyncStatus.Online, Unsaved: 0, Trouble: null });
        Assert.True(await (await OpenAsync(again)).Object.IsDeliveredAsync(unsent, Cancel));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Counting_a_long_backlog_again_and_again_decrypts_only_a_few_entries()
    {
        ContentHash id;
        await using (var writer = Start("ann"))
        {
            var shed = await OpenAsync(writer);
            id = shed.Object.Id;
            for (int i = 0; i < 40; i++) await shed.SetAsync($"tool {i}", "ann");
        }
        var ann = Start("ann");
        for (int i = 0; i < 3; i++) Assert.InRange((await ann.StoreSyncStatesAsync(Cancel).FirstAsync(Cancel)).Unsaved, 40, 45);
        Assert.InRange(await ann.Opened.Loop.GetAsync(() => ann.Opened.Replicas.GetOrOpen(id).Local!.Members!.Outer.Decryptions), 1, 30);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_node_remembers_a_delivery_after_a_restart()
    {
        var relay = await RelayAsync();
        ContentHash id, entry;
        await using (var node = await HhsNode.StartAsync(new() { DataDirectory = FolderOf("ann") }, null, Cancel))
        {
            var shed = await node.Map<string>("shed", isPrivate: true).RecordAsync(Cancel);
            var handle = shed.Object;
            (id, entry) = (handle.Id, await shed.SetAsync("drill", "ann"));
            Assert.False(await handle.IsDeliveredAsync(entry, Cancel));
            node.Peers.Add(relay.Address());
            await Eventually.Holds(() => handle.IsDeliveredAsync(entry, Cancel), "the relay has the claim");
        }
        await relay.DisposeAsync();
        await using var offline = await HhsNode.StartAsync(new() { DataDirectory = FolderOf("ann") }, null, Cancel);
        Assert.True(await (await offline.OpenAsync(id, Cancel)).IsDeliveredAsync(entry, Cancel));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_sync_state_shows_a_full_relay()
    {
        var ann = Start("ann", Ended(await StoringRelayAsync(objectBytesMax: 20_000)));
        var shed = await OpenAsync(ann);
        await WaitForAsync(ann, state => state.Unsaved == 0);
        await shed.SetAsync("drill", new string('x', 30_000));
        await Eventually.Holds(() => ann.Connections.Any(relay => relay.Trouble is not null), "the relay is full");
        var claim = await shed.SetAsync("saw", "ann");

        var state = await WaitForAsync(ann, state => state.Trouble is not null);
        Assert.Contains("no room", state.Trouble, StringComparison.Ordinal);
        Assert.InRange(state.Unsaved, 1, 2);
        Assert.False(await shed.Object.IsDeliveredAsync(claim, Cancel));
    }

    private Task<HhsNode> StoringRelayAsync(int objectBytesMax = 1 << 24) => HhsNode.StartAsync(new()
    {
        DataDirectory = FolderOf("relay"),
        Listen = [new("ws://127.0.0.1:0")],
        Relay = new() { Enabled = true, Quotas = new() { ObjectBytesMax = objectBytesMax } },
    });

    private static ValueTask<SyncState> WaitForAsync(HhsPeer app, Func<SyncState, bool> holds) => app.SyncStatesAsync("shed", Cancel).FirstAsync(holds, Cancel);

    private static Task<RecordHandle> OpenAsync(HhsPeer app) => app.Map<string>("shed", isPrivate: true).RecordAsync(Cancel);
}
