using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Actors.Tests;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Space;
using Hhs.Peer.Calls;
using Hhs.Peer.Tests.App;

namespace Hhs.Peer.Tests.RuledSpaces;

/// <summary>The delivery of writes to a relay, and the order in which they become final.</summary>
[Trait("Category", "Long")]
public sealed class RelayedWriteTests : Apps
{
    [Fact(Timeout = Hang.Test)]
    public async Task The_earlier_upload_wins_each_of_40_claims_although_the_relay_and_the_sealer_have_restarted()
    {
        await using (var relay = await StoringRelayAsync())
        {
            await using HhsPeer sealer = Start("sealer", relay), bob = Start("bob", relay), eve = Start("eve", relay);
            string link = await (await OpenAsync(sealer)).InviteAsync(MemberRight.Write, uses: 5, cancel: Cancel);
            var (ofBob, ofEve) = (await bob.JoinSpaceAsync<Shed>("shed", link, Cancel), await eve.JoinSpaceAsync<Shed>("shed", link, Cancel));
            Assert.True(await (await ClaimAsync(ofEve, "ladder", "early")).WhenFinalAsync(Cancel));
            await sealer.DisposeAsync();
            var handle = await ObjectOfAsync(ofEve);
            var outdated = (await handle.StatusAsync(Cancel)).Frontier;
            for (int round = 0; round < 40; round++) await ClaimAsync(ofBob, $"tool {round}", "early");
            await WaitForAsync(bob, state => state.Unsaved == 0);
            for (int round = 0; round < 40; round++) await handle.At(outdated).ApplyAsync(LateClaim($"tool {round}"), Cancel);
            await WaitForAsync(eve, state => state.Unsaved == 0);
        }

        var shed = await OpenAsync(Start("sealer", Ended(await StoringRelayAsync())));
        await Eventually.Holds(async () => (await shed.ReviewAsync(cancel: Cancel)).Count == 40, "all claims have arrived");
        await Eventually.Holds(async () => (await shed.SealerAsync(Cancel)).Unsealed == 0, "all claims are final");
        Assert.Equal(41, (await shed.ReadFinalAsync(all => all.Loans, Cancel)).Values.Count(loan => loan.By == "early"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_app_and_a_page_tell_a_delivered_write_from_an_offline_one_also_after_a_restart()
    {
        var relay = await RelayAsync();
        ContentHash sent, unsent;
        await using (var online = Start("ann", relay))
        {
            sent = (await ClaimAsync(await OpenAsync(online), "drill")).Entry;
            Assert.True(await online.SyncAsync(Hang.Wait, Cancel));
        }
        await using (var offline = Start("ann"))
        {
            Assert.Equal(new(Access.Write, SyncStatus.Offline, null, 0, []), await WaitForAsync(offline, _ => true));
            var shed = await OpenAsync(offline);
            unsent = (await ClaimAsync(shed, "saw")).Entry;
            await (await shed.SpaceAsync(Cancel)).SealAsync(Cancel);
            var handle = await ObjectOfAsync(shed);
            Assert.Equal((true, false), (await handle.IsDeliveredAsync(sent, Cancel), await handle.IsDeliveredAsync(unsent, Cancel)));
            Assert.Equal(1, (await offline.StoreSyncStatesAsync(Cancel).FirstAsync(Cancel)).Unsaved);

            var about = Literal.Map.Of(("id", $"{handle.Id}"));
            Assert.Equal((Literal)false, await CallTable.InvokeAsync(offline.Opened, "object.isDelivered", about.With("entry", $"{unsent}")));
            var state = (Literal.Map)await PageChanges.WatchAsync(offline.Opened, about.With("as", "sync"), Cancel).FirstAsync(Cancel);
            Assert.Equal((Literal)1, state["unsaved"]);
        }
        var again = Start("ann", relay);
        await WaitForAsync(again, state => state is { Status: SyncStatus.Online, Unsaved: 0, Trouble: null });
        Assert.True(await (await ObjectOfAsync(await OpenAsync(again))).IsDeliveredAsync(unsent, Cancel));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Counting_a_long_backlog_again_and_again_decrypts_only_a_few_entries()
    {
        ContentHash id;
        await using (var writer = Start("ann"))
        {
            var shed = await OpenAsync(writer);
            id = (await ObjectOfAsync(shed)).Id;
            for (int i = 0; i < 40; i++) await ClaimAsync(shed, $"tool {i}");
            await (await shed.SpaceAsync(Cancel)).SealAsync(Cancel);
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
            var shed = await node.RuledSpaceAsync<Shed>("shed", Rules, cancel: Cancel);
            var handle = await ObjectOfAsync(shed);
            (id, entry) = (handle.Id, (await ClaimAsync(shed, "drill")).Entry);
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
        await ClaimAsync(shed, "drill", new string('x', 30_000));
        await Eventually.Holds(() => ann.Connections.Any(relay => relay.Trouble is not null), "the relay is full");
        var claim = await ClaimAsync(shed, "saw");

        var state = await WaitForAsync(ann, state => state.Trouble is not null);
        Assert.Contains("no room", state.Trouble, StringComparison.Ordinal);
        Assert.InRange(state.Unsaved, 1, 2);
        Assert.False(await claim.IsDeliveredAsync(Cancel));
    }

    private Task<HhsNode> StoringRelayAsync(int objectBytesMax = 1 << 24) => HhsNode.StartAsync(new()
    {
        DataDirectory = FolderOf("relay"),
        Listen = [new("ws://127.0.0.1:0")],
        Relay = new() { Enabled = true, Quotas = new() { ObjectBytesMax = objectBytesMax } },
    });

    private static ValueTask<SyncState> WaitForAsync(HhsPeer app, Func<SyncState, bool> holds) => app.SyncStatesAsync("shed", Cancel).FirstAsync(holds, Cancel);

    private static Task<IRuledSpace<Shed>> OpenAsync(HhsPeer app) => app.RuledSpaceAsync<Shed>("shed", Rules, Cancel);

    private static async Task<ObjectHandle> ObjectOfAsync(IRuledSpace<Shed> shed) => (await shed.SpaceAsync(Cancel)).Object;

    private static Task<TransactionOutcome> ClaimAsync(IRuledSpace<Shed> shed, string tool, string by = "ann") =>
        shed.TransactAsync((all, tx) => tx.Put(all.Loans, tool, new(by)), cancel: Cancel);

    private static SpaceMessages.Write LateClaim(string tool) =>
        new(SpacePayloads.Transact([], [("Loans", RuledPayloads.Put(tool, Literal.Map.Of(("by", "late"))))], isReviewed: true));

    private sealed record Loan(string By);

    private sealed record Shed(MapMember<Loan> Loans);

    private const string Rules = """{ "maps": { "Loans": { "fields": { "by": "string" }, "add": {} } } }""";
}
