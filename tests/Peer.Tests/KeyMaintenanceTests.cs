using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Loop;
using Hhs.Model;
using Hhs.Model.Types.Counter;
using Hhs.Peer.Tests.Store;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Peer.Tests;

/// <summary>A page whose store is full, or that is reloaded, while it still has something to do.</summary>
public sealed class KeyMaintenanceTests : IDisposable
{
    private readonly string _path = Path.GetTempFileName();

    public void Dispose() => File.Delete(_path);

    [Fact(Timeout = Hang.Test)]
    public async Task The_same_write_is_refused_each_time_while_the_store_is_full()
    {
        var file = new DiskFile(_path);
        await using var tab = NewTab(file);
        var set = new SetHandle(await tab.CreateAsync(Model.Types.Set.SetPayloads.Create(new() { Seed = "a set" }, forOriginals: false)));
        file.Quota = file.Length + 10;
        for (int i = 0; i < 3; i++)
        {
            await RefusedAsync(set.AddAsync("milk"));
            await RefusedAsync(tab.CreateAsync(CounterPayloads.Create("the same", 1)));
        }
        file.Quota = long.MaxValue;
        await set.AddAsync("milk");
        Assert.True(await set.ContainsAsync("milk"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_call_that_is_still_running_when_its_write_fails_on_a_full_store_is_refused()
    {
        var file = new DiskFile(_path);
        await using var tab = NewTab(file);
        var counter = new CounterHandle(await tab.CreateAsync(CounterPayloads.Create("stock", 0)));
        var refused = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await tab.Loop.InvokeAsync(() => tab.Replicas.Refused += _ => refused.TrySetResult());
        file.Quota = file.Length + 10;
        await RefusedAsync(tab.RunAndCommitAsync(async () =>
        {
            var entry = await counter.IncrementAsync(1);
            await refused.Task;
            return entry;
        }));
        Assert.Equal(0, await counter.ValueAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_reload_resumes_an_unfinished_join_unless_the_object_was_deleted()
    {
        await using var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        CounterHandle wanted = await node.CounterAsync("wanted", initial: 1), deleted = await node.CounterAsync("deleted", initial: 2);
        await using (var tab = NewTab(new(_path)))
        {
            tab.SetOnline(false);
            foreach (var counter in (CounterHandle[])[wanted, deleted])
            {
                Assert.True(ObjectInvitations.TryWrite(counter.Id, CounterType.Id, node.KeyId.Hash, [node.Address()], [], out byte[] bytes, out _));
                await tab.Names.JoinAsync(InvitationUri.Write(bytes), name: null);
            }
            await tab.DropAsync(deleted.Id);
        }
        await using var again = NewTab(new(_path));
        await again.Loop.InvokeAsync(() => Assert.Equal([wanted.Id], again.Replicas.Open.Select(open => open.Id)));
        await Eventually.Holds(() => again.RunAndCommitAsync(() => Task.FromResult(again.Journal.Contains(wanted.Id, wanted.Id))), "the object has come by itself");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_page_that_has_dialled_its_own_blind_relay_address_does_not_redial_it_at_once()
    {
        await using var relay = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Relay = new() { Blind = true } });
        int called = 0;
        Uri? door = null;
        await using var tab = new LoopPeer(new MemoryJournal(), address =>
        {
            if (address == door) Interlocked.Increment(ref called);
            return WebSocketFrames.ConnectAsync(address);
        });
        tab.AddBlindRelay(relay.Address());
        var own = Assert.Single(await tab.GetBlindRelaysAsync()).Address;
        door = own.Endpoint;
        tab.AddPeer(own);
        await Eventually.Holds(() => tab.Peers is [{ Trouble: "this is the node itself" }], "the page knows whom it has called");
        int before = Volatile.Read(ref called);
        await tab.Loop.InvokeAsync(tab.DialNow);
        Assert.Equal(before, Volatile.Read(ref called));
    }

    private static LoopPeer NewTab(DiskFile file) => new(new FileJournal(file), WebSocketFrames.ConnectAsync);

    private static async Task RefusedAsync(Task call) =>
        Assert.Equal(RejectCode.NotStored, (await Assert.ThrowsAsync<HhsException>(() => call.WaitAsync(Hang.Wait))).Why.Code);
}
