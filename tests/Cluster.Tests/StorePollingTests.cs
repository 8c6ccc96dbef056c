using System.Diagnostics;
using Akka.Configuration;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Types.Set;
using Hhs.Replicas;

namespace Hhs.Cluster.Tests;

/// <summary>A node looks into the store for objects that nobody has told it of.</summary>
public sealed class StorePollingTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Polling_the_store_reads_only_recent_objects_and_finds_a_newly_created_one()
    {
        var store = new SharedStore();
        for (int i = 0; i < 1500; i++)
        {
            var create = Entry.Make(SetPayloads.Create(new SetOptions { Seed = $"set {i}" }), Position.Empty);
            store.Journal.Append([new(create.Hash, [new(create.Header, JsonText.Write(create.Payload), Array.Empty<byte>())])]);
        }
        long highest = store.Journal.ObjectsFrom(0)[^1].Number;
        await using var node = await ClusterNode.StartAsync(
            new() { Identity = SecretKey.Generate(SystemRandom.Instance), Store = store.Open(), Listen = [new("ws://127.0.0.1:0")] },
            ConfigurationFactory.ParseString("hhs.cluster.look-again = 100ms").WithFallback(TestCluster.Hasty));
        await Eventually.Holds(() => store.Asked.Count >= 3, "it looks again");
        Assert.Equal([0, highest - 1000, highest - 1000], store.Asked.Take(3));

        SetHandle made;
        await using (var writer = await HhsNode.StartAsync(new() { Store = store.Open() }))
            made = await writer.Objects.CreateTypeScriptSetAsync(new() { Seed = "new" });
        await Eventually.Holds(() => store.Asked[^1] == highest - 999, "it has seen the new one");
        var member = Akka.Cluster.Cluster.Get(node.System);
        member.Join(member.SelfAddress);
        await using var peer = await HhsNode.StartAsync(new() { Peers = [node.Address()] });
        await peer.OpenAsync<SetHandle>(made.Id);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Polling_sends_no_further_request_while_the_store_has_not_answered()
    {
        var store = new SharedStore();
        await using var node = await ClusterNode.StartAsync(
            new() { Identity = SecretKey.Generate(SystemRandom.Instance), Store = store.Open() }, ConfigurationFactory.ParseString("hhs.cluster.look-again = 10ms").WithFallback(TestCluster.Hasty));
        await Eventually.Holds(() => store.Asked.Count >= 3, "it looks again");
        store.IsThere.Reset();
        int before = store.Asked.Count;
        long away = Stopwatch.GetTimestamp();
        await Eventually.Holds(() => Stopwatch.GetElapsedTime(away) > TimeSpan.FromMilliseconds(500), "it would have looked fifty times");
        int after = store.Asked.Count;
        store.IsThere.Set();
        Assert.InRange(after - before, 0, 1);
        await Eventually.Holds(() => store.Asked.Count > after + 1, "it goes on looking");
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_node_polls_the_store_for_new_objects_when_another_node_joins()
    {
        const string Seldom = "hhs.cluster.look-again = 1h";
        await using var cluster = await TestCluster.OfAsync(1, more: Seldom);
        SetHandle made;
        await using (var writer = await HhsNode.StartAsync(new() { Store = cluster.Store.Open() }))
            made = await writer.Objects.CreateTypeScriptSetAsync(new() { Seed = "nobody was told" });
        await cluster.AddAsync(config: Seldom);
        await using var peer = await HhsNode.StartAsync(new() { Peers = [cluster[0].Address()] });
        await peer.OpenAsync<SetHandle>(made.Id);
    }
}
