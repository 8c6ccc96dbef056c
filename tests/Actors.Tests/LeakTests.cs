using System.Net;
using System.Net.Sockets;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Tests.Mesh;
using Hhs.Actors.Tests.Passivation;

namespace Hhs.Actors.Tests;

/// <summary>Tests that measure the memory of the whole process: what others hold beside them would count, too.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class AloneCollection
{
    internal const string Name = "alone";
}

/// <summary>What is done again and again leaves nothing in memory.</summary>
[Collection(AloneCollection.Name)]
[Trait("Category", "Long")]
public sealed class LeakTests
{
    private static readonly Uri Loopback = new("ws://127.0.0.1:0");
    private static readonly ObjectSettings Hasty = new() { PassivateAfter = TimeSpan.FromMilliseconds(20) };

    [Fact(Timeout = Hang.Test)]
    public async Task Switching_an_object_between_dormant_and_active_100_times_always_resumes_sync_and_leaks_no_memory()
    {
        await using var net = new MeshNet();
        var one = await net.StartAsync("one");
        var set = await MeshNet.NewSet(one, "s");
        var other = await net.StartAsync("other", new() { Peers = [one.Address()] });
        var copy = await other.OpenAsync<SetHandle>(set.Id);
        await MeshNet.Syncs(set, copy, "before");
        long before = 0;
        for (int i = 0; i < 100; i++)
        {
            if (i == 20) before = GC.GetTotalMemory(forceFullCollection: true);
            one.Peers.SetMode(set.Id, Actors.Discovery.TopicMode.Dormant);
            await set.AddAsync($"while it slept {i}");
            one.Peers.SetMode(set.Id, Actors.Discovery.TopicMode.Active);
            await Eventually.Holds(() => copy.ContainsAsync($"while it slept {i}"), $"it resumes, time {i}");
        }
        await Eventually.Holds(() => GC.GetTotalMemory(forceFullCollection: true) - before < 4 << 20, "eighty times leave less than 4 MiB");
        Assert.Single(await one.Peers.ListAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Starting_and_stopping_a_node_50_times_frees_its_port_and_leaks_no_memory()
    {
        // The port is below those that the system hands out, so no other test gets it between two starts.
        var address = new Uri($"ws://127.0.0.1:{Enumerable.Range(9_100 + (Environment.ProcessId % 800), 100).First(IsFree)}");
        long before = 0;
        await using var dialled = await HhsNode.StartAsync(new() { Listen = [Loopback] });
        await MeshNet.NewSet(dialled, "s");
        for (int i = 0; i < 50; i++)
        {
            if (i == 10) before = GC.GetTotalMemory(forceFullCollection: true);
            await using var node = await HhsNode.StartAsync(new() { Listen = [address], Peers = [dialled.Address()] });
            await MeshNet.NewSet(node, "s");
        }
        await Eventually.Holds(() => GC.GetTotalMemory(forceFullCollection: true) - before < 8 << 20, "forty nodes leave less than 8 MiB");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Passivating_and_waking_an_object_100_times_always_resumes_sync_and_leaks_no_memory()
    {
        await using var alice = await HhsNode.StartAsync(new() { Listen = [Loopback], Objects = Hasty });
        var list = await alice.Objects.CreateTypeScriptSetAsync(new() { Seed = "list" });
        await using var bob = await HhsNode.StartAsync(new() { Peers = [alice.Address()], Objects = Hasty });
        var copy = await bob.OpenAsync<SetHandle>(list.Id);
        long heap = 0;
        for (int round = 0; round < 100; round++)
        {
            await PassivatingNodeTests.Asleep(alice, list.Id);
            await PassivatingNodeTests.Asleep(bob, list.Id);
            // Woken by turns by an owner's message here, and by the peer's news there.
            await (round % 2 == 0 ? list : copy).AddAsync($"item {round}");
            await PassivatingNodeTests.InStep(alice, bob, list.Id, round + 2);
            if (round == 20) heap = GC.GetTotalMemory(forceFullCollection: true);
        }
        Assert.Equal((await list.ContentsAsync()).Hash, (await copy.ContentsAsync()).Hash);
        Assert.True(await copy.ContainsAsync("item 0") && await list.ContainsAsync("item 99"));
        await PassivatingNodeTests.Asleep(alice, list.Id);
        await PassivatingNodeTests.Asleep(bob, list.Id);
        Assert.Single(await alice.Peers.ListAsync());   // one connection has carried all of it
        await Eventually.Holds(() => GC.GetTotalMemory(forceFullCollection: true) - heap < 2 << 20, "the memory of eighty more rounds is given back");
    }

    private static bool IsFree(int port)
    {
        using var listener = new TcpListener(IPAddress.Loopback, port);
        return Record.Exception(listener.Start) is null;
    }
}
