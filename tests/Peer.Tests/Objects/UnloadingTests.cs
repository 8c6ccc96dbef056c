using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Loop;
using Hhs.Model.Hashing;
using Hhs.Model.Types.Log;
using Hhs.Peer.Tests.App;
using Hhs.Peer.Tests.Store;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Objects;

/// <summary>Objects that an app does not use sync with a real relay, and stay unloaded while they are unchanged.</summary>
public sealed class UnloadingTests : Apps
{
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(false), InlineData(true)]
    public async Task An_unchanged_object_is_confirmed_as_synced_after_a_restart_without_loading_its_log(bool isPrivate)
    {
        var (relay, store) = (await RelayAsync(), ReadCounter.Over(new MemoryJournal()));
        ContentHash id;
        await using (var first = new LoopPeer(store.Journal, WebSocketFrames.ConnectAsync))
        {
            var log = new LogHandle(await first.CreateAsync(LogPayloads.Create("notes"), isPrivate: isPrivate));
            await log.AppendAsync("one");
            id = log.Id;
        }
        await RunAsync();
        Assert.Contains(id, store.Loads);
        await RunAsync();
        Assert.DoesNotContain(id, store.Loads);

        async Task RunAsync()
        {
            store.Loads.Clear();
            await using var peer = new LoopPeer(store.Journal, WebSocketFrames.ConnectAsync);
            peer.AddPeer(relay.Address());
            await peer.PrivateIndex.UpdateAsync();
            await Eventually.Holds(() => peer.KeyUpkeep.MaintainAsync(Cancel), "the keys are maintained");
            await Eventually.Holds(() => peer.Loop.GetAsync(() => peer.Replicas.ProgressOf(id) is { IsSynced: true, Untaken: 0 }), "the relay has all");
            if (isPrivate) await Eventually.Holds(() => store.Journal.Settings($"{StoreKeys.Result}{id}").Count > 0, "peer exchange has listed the members");
        }
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task SyncAsync_exchanges_the_changes_of_a_map_that_is_not_opened_and_leaves_it_unloaded()
    {
        var relay = await RelayAsync();
        var bob = Start("bob", relay);
        var ofBob = bob.Map("todos", TodoJson.Default.Todo);
        await using (var first = Start("ann", relay)) await ofBob.JoinAsync(await first.Map("todos", TodoJson.Default.Todo).InviteAsync());
        await using (var offline = Start("ann")) await offline.Map("todos", TodoJson.Default.Todo).AddAsync(new("of ann"));
        await ofBob.AddAsync(new("of bob"));
        Assert.True(await bob.SyncAsync(Hang.Wait, Cancel));

        await using (var second = Start("ann", relay)) Assert.True(await second.SyncAsync(Hang.Wait, Cancel));
        await using (var offline = Start("ann")) Assert.Equal(2, await offline.Map("todos", TodoJson.Default.Todo).CountAsync());
        Assert.True(await bob.SyncAsync(Hang.Wait, Cancel));
        Assert.Equal(2, await ofBob.CountAsync());

        var ann = Start("ann", relay);
        Assert.True(await ann.SyncAsync(Hang.Wait, Cancel));
        await ann.Opened.Loop.InvokeAsync(() => Assert.Empty(ann.Opened.Replicas.Open));
    }
}
