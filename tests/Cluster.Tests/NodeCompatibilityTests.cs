using Akka.Actor;
using Akka.Configuration;
using Hhs.Actors.Settings;
using Hhs.Actors.Tests;
using Hhs.Model.Identity;
using Hhs.Replicas;

namespace Hhs.Cluster.Tests;

/// <summary>A node that differs in what all have in common does not run with the others.</summary>
public sealed class NodeCompatibilityTests
{
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("identity")]
    [InlineData("store")]
    [InlineData("number of shards")]
    public async Task A_joining_node_with_another_identity_store_or_shard_count_stops_and_names_the_difference(string what)
    {
        await using var cluster = await TestCluster.OfAsync(1);
        HhsSettings settings = new()
        {
            Identity = what == "identity" ? SecretKey.Generate(SystemRandom.Instance) : cluster.Identity,
            Store = (what == "store" ? new SharedStore() : cluster.Store).Open(),
        };
        var config = what == "number of shards" ? ConfigurationFactory.ParseString("hhs.cluster.number-of-shards = 7").WithFallback(TestCluster.Hasty) : TestCluster.Hasty;
        await using var other = await ClusterNode.StartAsync(settings, config);
        Akka.Cluster.Cluster.Get(other.System).Join(Akka.Cluster.Cluster.Get(cluster[0].System).SelfAddress);

        await other.System.WhenTerminated.WaitAsync(Eventually.Patience, TestContext.Current.CancellationToken);
        var reason = Assert.IsType<UnlikeMemberReason>(CoordinatedShutdown.Get(other.System).ShutdownReason);
        Assert.Contains(what, reason.Text, StringComparison.Ordinal);
        Assert.Contains(Akka.Cluster.Cluster.Get(cluster[0].System).SelfAddress.ToString(), reason.Text, StringComparison.Ordinal);
        Assert.False(cluster[0].System.WhenTerminated.IsCompleted);
        await Eventually.Holds(() => TestCluster.MembersUp(cluster[0]) == 1, "the other has left");
    }

    [Theory]
    [InlineData("hhs-kin-1 key store 100 1 role= region=objects", null)]
    [InlineData("hhs-kin-1 key store 100 1 role= region=objects and what a later version adds", null)]
    [InlineData("hhs-kin-1 key store 100 2", "version of the messages")]
    [InlineData("hhs-kin-1 key store 10 1", "number of shards")]
    [InlineData("hhs-kin-2 key store 100 1", "incompatible")]
    [InlineData("hhs-kin-1 key", "incompatible")]
    [InlineData("", "incompatible")]
    public void The_compatibility_check_ignores_added_fields_and_names_a_differing_version_or_shard_count(string theirs, string? difference)
    {
        string? found = new NodeCompatibility("key", "store", 100, 1).DifferenceFrom(theirs);
        if (difference is null) Assert.Null(found);
        else Assert.Contains(difference, found, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("hhs-kin-1 key store 100 1 role=my%20role region=objects answer", null, false)]
    [InlineData("hhs-kin-1 key store 100 1 role=my%20role region=other", "hhs.cluster.region-name", false)]
    [InlineData("hhs-kin-1 key store 100 1 role=other region=objects", "hhs.cluster.role", false)]
    [InlineData("hhs-kin-1 key store 100 1", "hhs.cluster.role", false)]
    [InlineData("hhs-kin-1 key elsewhere 100 1 role= region=objects", "store", false)]
    [InlineData("hhs-kin-1 key elsewhere 100 1 role=other region=objects", "store", true)]
    public void A_node_with_another_role_is_incompatible_unless_it_also_has_its_own_store(string theirs, string? difference, bool isUnrelated)
    {
        var own = new NodeCompatibility("key", "store", 100, 1) { Role = "my role" };
        if (difference is null) Assert.Null(own.DifferenceFrom(theirs));
        else Assert.Contains(difference, own.DifferenceFrom(theirs), StringComparison.Ordinal);
        Assert.Equal(isUnrelated, own.IsUnrelatedTo(theirs));
    }
}
