using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Hhs.Actors;

namespace Hhs.Cluster.Tests;

/// <summary>An app's values in <c>akka.cluster.sharding</c> and <c>akka.cluster.singleton</c>.</summary>
public sealed class InheritedSettingsTests
{
    [Theory, InlineData(false, 3600, 3), InlineData(true, 10, 1)]
    public void Timeouts_apply_unless_the_app_sets_them_for_Hhs_or_calls_WithHhsCluster(bool callsWithHhsCluster, int rebalanceSeconds, int retrySeconds)
    {
        var given = ClusterNode.Configure(
            "akka.cluster.sharding { rebalance-interval = 1h, handoff-timeout = 7s }\nhhs.cluster.sharding.handoff-timeout = 35s");
        var later = ConfigurationFactory.ParseString("akka { actor.provider = local, loglevel = OFF, cluster.singleton.hand-over-retry-interval = 3s }");
        var setup = ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(later.WithFallback(given)));
        if (callsWithHhsCluster) setup = setup.And(new HostsClusterNodeSetup { Overrides = Config.Empty, Join = ClusterNode.Join });
        using var system = ActorSystem.Create("shop", setup);

        var settings = ClusterSettings.Of(system);

        Assert.Equal(rebalanceSeconds, settings.Sharding.GetTimeSpan("rebalance-interval").TotalSeconds);
        Assert.Equal(retrySeconds, settings.Singleton.GetTimeSpan("hand-over-retry-interval").TotalSeconds);
        Assert.Equal(35, settings.Sharding.GetTimeSpan("handoff-timeout").TotalSeconds);
    }

    [Theory]
    [InlineData("akka.cluster.sharding.remember-entities = on", 1)]
    [InlineData("akka.cluster.sharding.remember-entities = on\nhhs.cluster.sharding.remember-entities = off", 0)]
    [InlineData("akka.cluster.sharding.state-store-mode = ddata", 0)]
    [InlineData("akka.cluster.sharding { passivate-idle-entity-after = 5s, use-lease = mine }", 2)]
    [InlineData("akka.cluster.singleton { role = shop, use-lease = mine }", 2)]
    public void A_value_that_Hhs_does_not_use_causes_a_warning_until_the_app_sets_it_for_Hhs(string hocon, int count) =>
        Assert.Equal(count, InheritedSettings.Warnings(ClusterNode.Configure(hocon), role: null).Count());

    [Theory]
    [InlineData($"akka.{Strategy} {{ max-simultaneous-rebalance = 1, rebalance-threshold = 5 }}", 2)]
    [InlineData($"akka.{Strategy} {{ max-simultaneous-rebalance = 1, rebalance-absolute-limit = 0 }}", 1)]
    [InlineData($"hhs.{Strategy}.max-simultaneous-rebalance = 1", 1)]
    [InlineData($"akka.{Strategy}.max-simultaneous-rebalance = 1\nhhs.{Strategy}.rebalance-absolute-limit = 0", 0)]
    [InlineData($"akka.{Strategy}.rebalance-relative-limit = 0.5", 0)]
    [InlineData($"akka.{Strategy}.rebalance-relative-limit = 0.5\nhhs.{Strategy}.rebalance-absolute-limit = 0", 1)]
    [InlineData("akka.cluster.singleton.min-number-of-hand-over-retries = 3", 0)]
    [InlineData("hhs.cluster.singleton.min-number-of-hand-over-retries = 3", 1)]
    public void A_limit_that_Akka_would_ignore_causes_a_warning(string hocon, int count) =>
        Assert.Equal(count, InheritedSettings.Warnings(ClusterNode.Configure(hocon), role: null).Count());

    private const string Strategy = "cluster.sharding.least-shard-allocation-strategy";
}
