using Hhs.Actors;
using Hhs.Actors.Tests;

namespace Hhs.Cluster.Tests;

/// <summary>A feed hears of new entries at once. Without that, it would find them only at its scan each minute.</summary>
[Trait("Category", "Long")]
public sealed class GrowthTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Both_nodes_are_notified_when_an_object_on_one_of_them_gets_new_entries()
    {
        await using var cluster = await TestCluster.OfAsync(2);
        var map = await cluster[0].MapAsync<int>("numbers");
        var id = (await map.RecordAsync()).Object.Id;
        foreach (var node in cluster.Nodes)
        {
            using var growth = node.WatchGrowth();
            await Eventually.Holds(() => growth.Take().MayHaveMissed, "a node has confirmed the subscription");
            // The write is repeated, because the object's node may confirm later.
            await Eventually.Holds(async () =>
            {
                await map.AddAsync(1);
                return growth.Take().Ids.Contains(id);
            }, "the announcement");
        }
    }
}
