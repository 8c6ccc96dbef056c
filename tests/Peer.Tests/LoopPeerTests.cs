using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Loop;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Peer.Tests.Store;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Peer.Tests;

/// <summary>A tab's peer beside a node, over a real WebSocket. Here .NET runs it; in a browser it is the same code.</summary>
public sealed class LoopPeerTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Offline_writes_of_a_node_and_a_tab_reach_each_other_after_reconnecting()
    {
        await using var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        var set = await node.Objects.CreateAsync<SetHandle>();
        for (int i = 0; i < 100; i++) await set.AddAsync($"of the node {i}");

        await using var tab = new LoopPeer(new MemoryJournal(), WebSocketFrames.ConnectAsync);
        tab.AddPeer(node.Address());
        var copy = new SetHandle(await tab.FollowAsync(set.Id));
        await copy.WhenHereAsync().WaitAsync(Hang.Wait);
        await copy.Object.WhenSyncedAsync().WaitAsync(Hang.Wait);
        Assert.Equal(100, (await copy.ContentsAsync()).Elements.Count);

        tab.SetOnline(false);
        await copy.AddAsync("of the tab, offline");
        await set.AddAsync("of the node, meanwhile");
        tab.SetOnline(true);
        // Whoever subscribes to changes here may do so too late to hear of this one.
        while (!await set.ContainsAsync("of the tab, offline")) await Task.Yield();
        while (!await copy.ContainsAsync("of the node, meanwhile")) await Task.Yield();

        var log = await tab.AskAsync<Actors.Objects.ObjectProtocol.Log>(set.Id, new Actors.Objects.ObjectProtocol.GetLog(0, 1000));
        var own = await tab.FilterOwnEntriesAsync(log.Entries.Select(entry => entry.Hash));
        Assert.Equal(["of the tab, offline"], log.Entries.Where(entry => own.Contains(entry.Hash)).Select(entry => ((Literal.Map)entry.Payload).Text("element")));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Dropping_an_object_also_closes_the_missing_permissions_object_that_it_waited_for()
    {
        await using var tab = new LoopPeer(new MemoryJournal(), WebSocketFrames.ConnectAsync);
        var create = RecordPayloads.Create("guarded").With("capabilityRef", ContentHash.Of([1]).ToString()).With("capRequirements", Literal.Map.Of(("set", "write")));
        var guarded = await tab.CreateAsync(create);
        await tab.Loop.InvokeAsync(() => tab.Replicas.GetOrOpen(ContentHash.Of([1])));   // as a session does with a peer that looks for it, too
        await tab.Loop.InvokeAsync(() => Assert.Equal(2, tab.Replicas.Open.Count));
        await tab.DropAsync(guarded.Id);
        await tab.Loop.InvokeAsync(() => Assert.Empty(tab.Replicas.Open));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_connected_peer_that_follows_another_TypeScript_version_is_reported_as_not_syncing_the_object()
    {
        await using var tab = new LoopPeer(new MemoryJournal(), WebSocketFrames.ConnectAsync);
        await using var node = await HhsNode.StartAsync(new() { Identity = tab.Identity, Listen = [new("ws://127.0.0.1:0")] });   // the object's id names its creator
        var create = CapabilityPayloads.Create(CapabilityType.Original, "team", [tab.Identity.PublicKey], new Dictionary<string, string[]> { ["write"] = ["creator"] });
        var theirs = new CapabilitiesHandle(
            await node.Objects.CreateAsync(create, original: RuleSet.D3c0937.Name, cancel: TestContext.Current.CancellationToken));
        var ours = new CapabilitiesHandle(await tab.CreateAsync(create, RuleSet.Newest));
        Assert.Equal(theirs.Id, ours.Id);
        foreach (var each in (CapabilitiesHandle[])[theirs, ours]) await each.AddIdentityAsync(SecretKey.Generate(SystemRandom.Instance).PublicKey);
        tab.AddPeer(node.Address());
        await Eventually.Holds(() => tab.Peers is [{ IsConnected: true, Trouble: not null }], "the tab says what does not work");
        Assert.Contains("is not synced with it", tab.Peers[0].Trouble, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_partial_copy_of_a_log_is_written_offline_survives_a_restart_and_stays_in_sync()
    {
        await using var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        var log = await node.Objects.CreateAsync<LogHandle>();
        for (int i = 0; i < 50; i++) await log.AppendAsync($"record {i}");
        Assert.True(Actors.Parts.PartSelection.TryParse("last 10", out var last, out _));
        string path = Path.GetTempFileName();
        await using (var tab = new LoopPeer(new FileJournal(new DiskFile(path)), WebSocketFrames.ConnectAsync))
        {
            tab.AddPeer(node.Address());
            var part = new LogHandle(await tab.FollowPartialCopyAsync(log.Id, new([last], [node.KeyId])));
            await part.WhenHereAsync().WaitAsync(Hang.Wait);
            Assert.Equal((50, "record 49"), (await part.CountAsync(), ((Literal.String)(await part.RecordsAsync(skip: 49))[0].Value).Value));
            await Assert.ThrowsAsync<HhsException>(() => part.RecordsAsync());
            tab.SetOnline(false);
            await part.AppendAsync("offline");
        }
        await using (var tab = new LoopPeer(new FileJournal(new DiskFile(path)), WebSocketFrames.ConnectAsync))
        {
            var part = new LogHandle(await tab.FollowAsync(log.Id));
            Assert.Equal(51, await part.CountAsync());
            tab.AddPeer(node.Address());
            await Eventually.Holds(async () => await log.CountAsync() == 51, "the node has what was written offline");
            await log.AppendAsync("of the node");
            await Eventually.Holds(async () => await part.CountAsync() == 52, "the tab has what the node has written");
        }
        File.Delete(path);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_write_to_a_partial_copy_survives_a_restart_although_the_previous_write_failed_on_a_full_store()
    {
        await using var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        var log = await node.Objects.CreateAsync<LogHandle>();
        await log.AppendAsync("of the node");
        string path = Path.GetTempFileName();
        var file = new DiskFile(path);
        await using (var tab = new LoopPeer(new FileJournal(file), WebSocketFrames.ConnectAsync))
        {
            tab.AddPeer(node.Address());
            var part = new LogHandle(await tab.FollowPartialCopyAsync(log.Id, new([Actors.Parts.PartSelection.All], [node.KeyId])));
            await part.WhenHereAsync().WaitAsync(Hang.Wait);
            tab.SetOnline(false);
            file.Quota = file.Length + 10;
            Assert.Equal(RejectCode.NotStored, (await Assert.ThrowsAsync<HhsException>(() => part.AppendAsync("there was none"))).Why.Code);
            Assert.Equal(1, await part.CountAsync());
            file.Quota = long.MaxValue;
            await part.AppendAsync("there is room again");
        }
        await using (var tab = new LoopPeer(new FileJournal(new DiskFile(path)), WebSocketFrames.ConnectAsync))
        {
            tab.AddPeer(node.Address());
            await Eventually.Holds(async () => await log.CountAsync() == 2, "the node has what was written when there was room");
        }
        File.Delete(path);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_node_gets_a_partial_copy_from_a_tab_and_both_stay_in_sync()
    {
        await using var tab = new LoopPeer(new MemoryJournal(), WebSocketFrames.ConnectAsync);
        var log = new LogHandle(await tab.CreateAsync(LogPayloads.Create("diary")));
        for (int i = 0; i < 50; i++) await log.AppendAsync($"record {i}");
        await using var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        tab.AddPeer(node.Address());

        var part = new LogHandle(await node.Parts.TakeAsync(log.Id, "last 10", trusted: [tab.Identity.KeyId]));
        Assert.Equal(50, await part.CountAsync());
        await part.AppendAsync("of the node");
        await log.AppendAsync("of the tab");
        await Eventually.Holds(async () => await log.CountAsync() == 52 && await part.CountAsync() == 52, "both have what the other has written");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Requesting_another_range_of_a_log_replaces_the_partial_copy_without_reconnecting()
    {
        await using var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        var log = await node.Objects.CreateAsync<LogHandle>();
        for (int i = 0; i < 50; i++) await log.AppendAsync($"record {i}");
        int dialled = 0;
        await using var tab = new LoopPeer(new MemoryJournal(), address =>
        {
            dialled++;
            return WebSocketFrames.ConnectAsync(address);
        });
        tab.AddPeer(node.Address());
        foreach (int count in new[] { 10, 20 })
        {
            Assert.True(Actors.Parts.PartSelection.TryParse($"last {count}", out var last, out _));
            var part = new LogHandle(await tab.FollowPartialCopyAsync(log.Id, new([last], [node.KeyId])));
            await part.WhenHereAsync().WaitAsync(Hang.Wait);
            await Eventually.Holds(
                async () =>
                {
                    try
                    {
                        return (await part.RecordsAsync(skip: 50 - count)).Count == count;
                    }
                    catch (HhsException)
                    {
                        return false;   // what was here before is, until the peer has answered
                    }
                },
                $"the last {count} records are here");
        }
        Assert.Equal(1, dialled);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_tab_downloads_two_hundred_objects_at_once_and_syncs_its_changes_back()
    {
        await using var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        var counters = await Task.WhenAll(Enumerable.Range(0, 200).Select(i => node.CounterAsync($"counter {i}", initial: i)));
        await using var tab = new LoopPeer(new MemoryJournal(), WebSocketFrames.ConnectAsync);
        tab.AddPeer(node.Address());
        await Task.WhenAll(counters.Select(async counter =>
        {
            var copy = new CounterHandle(await tab.FollowAsync(counter.Id));
            await copy.WhenHereAsync().WaitAsync(Hang.Wait);
            await copy.IncrementAsync(1000);
        }));
        await Eventually.Holds(async () => (await Task.WhenAll(counters.Select(counter => counter.ValueAsync()))).Select((value, i) => value - i).All(value => value == 1000), "the node has what the tab has added");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_download_interrupted_by_a_lost_connection_is_completed_after_reconnecting()
    {
        await using var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        var set = await node.Objects.CreateAsync<SetHandle>();
        await Task.WhenAll(Enumerable.Range(0, 1_000).Select(i => set.AddAsync(string.Concat(Enumerable.Range(0, 20).Select(k => ContentHash.Of(BitConverter.GetBytes((20 * i) + k)))))));
        var isUp = new TaskCompletionSource();
        int dialled = 0;
        await using var tab = new LoopPeer(new MemoryJournal(), async address =>
        {
            if (Interlocked.Increment(ref dialled) == 1) return new CutFrames(await WebSocketFrames.ConnectAsync(address), bytes: 200_000);
            await isUp.Task;
            return await WebSocketFrames.ConnectAsync(address);
        });
        tab.AddPeer(node.Address());
        var copy = new SetHandle(await tab.FollowAsync(set.Id));
        await copy.WhenHereAsync().WaitAsync(Hang.Wait);
        await Eventually.Holds(() => Volatile.Read(ref dialled) == 2, "the tab dials again");
        Assert.InRange((await copy.Object.StatusAsync()).Entries, 2, 1_000);

        isUp.SetResult();
        await copy.Object.WhenSyncedAsync().WaitAsync(Hang.Wait);
        Assert.Equal((await set.ContentsAsync()).Hash, (await copy.ContentsAsync()).Hash);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_full_store_refuses_a_write_keeps_earlier_writes_and_works_again_when_there_is_room()
    {
        string path = Path.GetTempFileName();
        try
        {
            await using var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
            var file = new DiskFile(path);
            await using var tab = new LoopPeer(new FileJournal(file), WebSocketFrames.ConnectAsync);
            tab.AddPeer(node.Address());
            var set = new SetHandle(await tab.CreateAsync(Model.Types.Set.SetPayloads.Create(new() { Seed = "a set" }, forOriginals: false)));
            await set.AddAsync("there was room");
            var copy = await node.OpenAsync<SetHandle>(set.Id);
            await Eventually.Holds(() => copy.ContainsAsync("there was room"), "the node has it");

            await using var changes = set.ChangesAsync().GetAsyncEnumerator();
            var change = changes.MoveNextAsync();
            file.Quota = file.Length + 10;
            var refused = await Assert.ThrowsAsync<HhsException>(() => set.AddAsync("there was none"));
            Assert.Equal(RejectCode.NotStored, refused.Why.Code);
            await copy.AddAsync("of the node, meanwhile");
            Assert.True(await set.ContainsAsync("there was room"));
            Assert.False(await set.ContainsAsync("there was none"));

            file.Quota = long.MaxValue;
            await set.AddAsync("there is room again");
            tab.DialNow();
            await Eventually.Holds(async () => await set.ContainsAsync("of the node, meanwhile") && await copy.ContainsAsync("there is room again"), "both have all");
            Assert.False(await copy.ContainsAsync("there was none"));
            Assert.True(await change);   // who listened before is told of what comes after
        }
        finally
        {
            File.Delete(path);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_object_with_an_allow_list_is_sent_only_to_the_listed_peers()
    {
        await using var friend = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        await using var other = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        await using var tab = new LoopPeer(new MemoryJournal(), WebSocketFrames.ConnectAsync);
        var hidden = await tab.CreateAsync(Model.Types.Counter.CounterPayloads.Create("hidden", 1));
        var open = await tab.CreateAsync(Model.Types.Counter.CounterPayloads.Create("open", 2));
        await tab.SetAllowListAsync(hidden.Id, [friend.KeyId]);
        tab.AddPeer(friend.Address());
        tab.AddPeer(other.Address());

        Assert.Equal(1, await (await friend.OpenAsync<CounterHandle>(hidden.Id)).ValueAsync());
        var asked = await other.FollowAsync<CounterHandle>(hidden.Id);
        await (await other.FollowAsync<CounterHandle>(open.Id)).WhenHereAsync().WaitAsync(Hang.Wait);   // asked for later
        await Assert.ThrowsAsync<ObjectNotHereException>(() => asked.ValueAsync());

        await tab.SetAllowListAsync(hidden.Id, allowed: null);
        await asked.WhenHereAsync().WaitAsync(Hang.Wait);
        Assert.Equal(1, await asked.ValueAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_inviter_still_receives_the_writes_of_a_tab_whose_allow_list_is_empty()
    {
        await using var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        var counter = await node.CounterAsync("shared", initial: 1);
        Assert.True(ObjectInvitations.TryWrite(counter.Id, Model.Types.Counter.CounterType.Id, node.KeyId.Hash, [node.Address()], [], out byte[] invitation, out string why), why);
        await using var tab = new LoopPeer(new MemoryJournal(), WebSocketFrames.ConnectAsync);
        var copy = new CounterHandle(await tab.Names.JoinAsync(InvitationUri.Write(invitation), "shared"));
        await copy.WhenHereAsync().WaitAsync(Hang.Wait);
        await tab.SetAllowListAsync(counter.Id, []);
        await copy.IncrementAsync(10);
        await Eventually.Holds(async () => await counter.ValueAsync() == 11, "who has invited the tab has what it adds");
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task DialNow_pings_a_silently_dead_connection_and_replaces_it()
    {
        await using var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        var set = await node.Objects.CreateAsync<SetHandle>();
        var made = new List<SleepingFrames>();
        await using var tab = new LoopPeer(new MemoryJournal(), async address =>
        {
            made.Add(new(await WebSocketFrames.ConnectAsync(address)));
            return made[^1];
        });
        tab.AddPeer(node.Address());
        var copy = new SetHandle(await tab.FollowAsync(set.Id));
        await copy.Object.WhenSyncedAsync().WaitAsync(Hang.Wait);

        made[0].IsAsleep = true;
        await set.AddAsync("while it slept");
        tab.DialNow();
        await tab.Loop.InvokeAsync(() => Assert.True(made[0].Unsent > 0));   // a ping, at once
        await Eventually.Holds(() => copy.ContainsAsync("while it slept"), "the next connection has brought it");
        Assert.Equal(2, made.Count);
    }

    /// <summary>A connection of a device that sleeps: nothing comes through, and nothing says so.</summary>
    private sealed class SleepingFrames(IFrameTransport inner) : IFrameTransport
    {
        public bool IsAsleep { get; set; }

        public int Unsent { get; private set; }

        public Task SendAsync(ReadOnlyMemory<byte> frame)
        {
            if (!IsAsleep) return inner.SendAsync(frame);
            Unsent++;
            return Task.CompletedTask;
        }

        public async Task<byte[]?> ReceiveAsync()
        {
            var frame = await inner.ReceiveAsync();
            while (IsAsleep && frame is not null) frame = await inner.ReceiveAsync();
            return frame;
        }

        public void Close(string why) => inner.Close(why);
    }

    /// <summary>A connection that dies when so much has come.</summary>
    private sealed class CutFrames(IFrameTransport inner, long bytes) : IFrameTransport
    {
        private long _left = bytes;

        public Task SendAsync(ReadOnlyMemory<byte> frame) => inner.SendAsync(frame);

        public async Task<byte[]?> ReceiveAsync()
        {
            if (await inner.ReceiveAsync() is not { } frame) return null;
            _left -= frame.Length;
            return _left < 0 ? null : frame;
        }

        public void Close(string why) => inner.Close(why);
    }
}
