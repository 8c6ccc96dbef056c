using Hhs.Actors.Tests;

namespace Hhs.Cluster.Tests;

public sealed class SameAddressTests
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_node_at_the_address_of_a_dead_node_is_not_taken_for_dead()
    {
        string samePort = $"akka.remote.dot-netty.tcp.port = {Places.Choose("", 1)[0].ClusterPort}";
        await using (var earlier = await TestCluster.OfAsync(1, more: samePort))
        {
            var dead = earlier[0];
            earlier.Kill(dead);
            await dead.System.WhenTerminated;
        }

        await using var cluster = await TestCluster.OfAsync(1);
        var address = Akka.Cluster.Cluster.Get((await cluster.AddAsync(config: samePort)).System).SelfAddress;

        var detector = Akka.Cluster.Cluster.Get(cluster[0].System).FailureDetector;
        await Eventually.Holds(() => detector.IsMonitoring(address), "the node is heard");
        Assert.True(detector.IsAvailable(address));
    }
}
