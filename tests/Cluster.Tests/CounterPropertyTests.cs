using Hhs.Actors.Collections;
using Hhs.Actors.Tests;
using Hhs.Replicas;

namespace Hhs.Cluster.Tests;

/// <summary>A map lives at one node of a cluster, and both nodes add to its numbers.</summary>
[Trait("Category", "Long")]
public sealed class CounterPropertyTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Increments_made_through_both_cluster_nodes_all_count()
    {
        await using var cluster = await TestCluster.OfAsync(2);
        var maps = await Task.WhenAll(cluster.Nodes.Select(node => node.MapAsync<Till>("tills")));
        await maps[0].PutAsync("front", new(0));
        await Eventually.Holds(async () => await maps[1].GetAsync("front") is not null, "the other node has it");
        await Task.WhenAll(Enumerable.Range(0, 6).Select(i => maps[i % 2].UpdateAsync("front", till => new(till.Takings + 1.10m))));
        foreach (var map in maps) await (await map.RecordAsync()).Object.ApplyAsync(new AdditionMessages.Add("front", [("Takings", 0.10m)]));
        Assert.Equal(6.8, await (await maps[0].RecordAsync()).ValueAsync("front/Takings"));
    }

    private sealed record Till([Counter] decimal Takings);
}
