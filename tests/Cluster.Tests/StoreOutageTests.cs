using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Model.Hashing;

namespace Hhs.Cluster.Tests;

/// <summary>While the store is away, whoever needs it waits; the rest of a node goes on.</summary>
public sealed class StoreOutageTests
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task While_the_store_hangs_opening_objects_waits_and_the_nodes_keep_sending_heartbeats()
    {
        var ids = new List<ContentHash>();
        var store = new SharedStore();
        await using (var writer = await HhsNode.StartAsync(new() { Store = store.Open() }))
            for (int i = 0; i < 200; i++) ids.Add((await writer.Objects.CreateTypeScriptSetAsync(new() { Seed = $"set {i}" })).Id);
        await using var cluster = await TestCluster.OfAsync(2, settings => settings with { Store = store.Open() }, "hhs.cluster.look-again = 100ms");

        store.IsThere.Reset();
        var opening = ids.Select(id => cluster[0].OpenAsync<SetHandle>(id)).ToArray();
        var nodes = cluster.Nodes.Select(n => Akka.Cluster.Cluster.Get(n.System).SelfAddress).ToArray();
        int[] before = [.. nodes.Select(Pulse.Count)];
        await Eventually.Holds(
            async () =>
            {
                foreach (var node in cluster.Nodes) await node.Peers.ListAsync().WaitAsync(Eventually.Patience, TestContext.Current.CancellationToken);
                return nodes.Zip(before).All(n => Pulse.Count(n.First) >= n.Second + 10);   // while each looks into the store many times
            },
            "the nodes go on hearing one another");
        Assert.DoesNotContain(opening, o => o.IsCompleted);

        store.IsThere.Set();
        foreach (var set in await Task.WhenAll(opening).WaitAsync(Eventually.Patience, TestContext.Current.CancellationToken)) Assert.Empty((await set.ContentsAsync()).Elements);
    }
}
