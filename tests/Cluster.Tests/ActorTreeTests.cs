using Hhs.Actors.Node;
using Hhs.Actors.Telemetry;

namespace Hhs.Cluster.Tests;

public sealed class ActorTreeTests
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task The_actor_trees_of_all_nodes_together_list_each_object_once_and_describe_every_actor()
    {
        await using var cluster = await TestCluster.OfAsync(2);
        var sets = await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => cluster[0].Objects.CreateAsync<SetHandle>()));
        var trees = cluster.Nodes.Select(node => node.Actors("objects")!).ToArray();
        var objects = trees.SelectMany(tree => tree.Children.Single(child => child.Name == "registry").Children).Select(child => child.Name).Where(name => name != "sleepers");
        Assert.Equal(sets.Select(set => ObjectMessageExtractor.NameOf(set.Id)).Order(StringComparer.Ordinal), objects.Order(StringComparer.Ordinal));
        Assert.All(trees.SelectMany(All), actor => Assert.NotNull(actor.Age));   // one without has not told what it is for
        Assert.NotNull(cluster[0].Actors("/system/sharding/objects"));
    }

    private static IEnumerable<ActorInfo> All(ActorInfo actor) => actor.Children.SelectMany(All).Prepend(actor);
}
