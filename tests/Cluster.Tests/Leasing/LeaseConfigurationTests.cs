using Akka.Configuration;

namespace Hhs.Cluster.Tests.Leasing;

public sealed class LeaseConfigurationTests
{
    [Theory]
    [InlineData("")]
    [InlineData("akka.cluster.split-brain-resolver.stable-after = 20s")]
    [InlineData("hhs.cluster.listen = \"0.0.0.0:5000\", akka.remote.dot-netty.tcp { public-hostname = one, public-port = 4053 }")]
    public void With_the_lease_Akka_does_not_let_the_first_seed_form_a_cluster(string own)
    {
        var config = Configure(own);

        Assert.True(LeaseConfiguration.IsActive(config));
        Assert.Equal(["akka.tcp://hhs@two:4053"], config.GetStringList("akka.cluster.seed-nodes"));
    }

    [Theory]
    [InlineData("akka.cluster.split-brain-resolver.active-strategy = keep-majority")]
    [InlineData("akka.cluster.split-brain-resolver.keep-majority.role = sync")]
    [InlineData("akka.cluster.downing-provider-class = \"Shop.Downing, Shop\"")]
    [InlineData("akka.discovery.method = config")]
    [InlineData("hhs.journal.provider = akka-persistence")]
    [InlineData("hhs.cluster.listen = \"\", akka.cluster.seed-nodes = [\"akka.tcp://hhs@one:4053\", \"akka.tcp://hhs@two:4053\"]")]
    public void An_app_with_its_own_resolver_discovery_store_or_addresses_gets_no_lease(string own)
    {
        var config = Configure(own);

        // An app with its own addresses gets no strategy from Hhs, and Akka's default is the same one.
        Assert.Equal("keep-majority", config.GetString("akka.cluster.split-brain-resolver.active-strategy", "keep-majority"));
        Assert.Equal(["akka.tcp://hhs@one:4053", "akka.tcp://hhs@two:4053"], config.GetStringList("akka.cluster.seed-nodes"));
    }

    private static Config Configure(string own) => ClusterNode.Configure(ConfigurationFactory.ParseString(
        $$"""
        hhs.journal.provider = PostgreSQL
        hhs.cluster { listen = "one:4053", seeds = ["one:4053", "two:4053"] }
        {{own}}
        """));
}
