using System.Diagnostics;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Model;

namespace Hhs.Cluster.Tests;

/// <summary>Nodes that are lost one after the other.</summary>
public sealed class NodeFailureTests
{
    // The second one begins anew the wait of the others for an agreement on the first.
    [Fact(Timeout = Hang.Test), Trait("Category", "Long"), Trait("Category", "Release")]
    public async Task A_cluster_of_five_nodes_survives_two_node_failures_8_seconds_apart()
    {
        string stableAfter = ClusterNode.Reference.GetString("akka.cluster.split-brain-resolver.stable-after");
        await using var cluster = await TestCluster.OfAsync(5, more: $"akka.cluster.split-brain-resolver.stable-after = {stableAfter}");
        for (int i = 0; i < 10; i++) await cluster[0].Objects.CreateTypeScriptSetAsync(new() { Seed = $"set {i}" });

        long first = Stopwatch.GetTimestamp();
        cluster.Kill(cluster[4]);
        await Eventually.Holds(() => Stopwatch.GetElapsedTime(first) > TimeSpan.FromSeconds(8), "8 s have passed");
        cluster.Kill(cluster[3]);

        await Eventually.Holds(() => cluster.Nodes.All(node => node.System.WhenTerminated.IsCompleted || TestCluster.MembersUp(node) == 3), "the two are put out");
        Assert.DoesNotContain(cluster.Nodes, node => node.System.WhenTerminated.IsCompleted);
        for (int i = 0; i < 10; i++) await Eventually.Holds(() => IsWrittenAsync(cluster[i % 3], $"set {i}"), "all objects take writes again");
    }

    // Who asks while objects move may get no answer in time, and asks again.
    private static async Task<bool> IsWrittenAsync(HhsNode node, string seed)
    {
        try
        {
            await (await node.Objects.CreateTypeScriptSetAsync(new() { Seed = seed })).AddAsync("written after both");
            return true;
        }
        catch (HhsException late) when (late.Why.Code == RejectCode.TimedOut)
        {
            return false;
        }
    }
}
