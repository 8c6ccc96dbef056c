using Akka.Hosting;
using Hhs.Cluster;

namespace Hhs.Hosting.Tests.InAkkaCluster;

/// <summary>An app that uses <see cref="ClusterNode.Configure"/> keeps working with the settings that earlier releases accepted.</summary>
[Trait("Category", "Long")]
public sealed class EarlierAppTests : IAsyncDisposable
{
    private readonly Shops _shops = new();

    [Theory(Timeout = Hang.Test)]
    [InlineData("akka.remote.dot-netty.tcp.maximum-frame-size = 256000b", "maximum-frame-size is 256000 bytes")]
    [InlineData("akka.cluster.sharding.remember-entities = on", "Set hhs.cluster.sharding.remember-entities")]
    [InlineData("hhs.mesh.redail-min = 2s", "hhs.mesh.redail-min")]
    public async Task A_doubtful_setting_is_named_in_a_warning_and_the_node_works(string hocon, string named)
    {
        var shop = await _shops.JoinAsync(With(hocon));

        await shop.PutAsync("home", "milk");
        await Eventually.Holds(() => Task.FromResult(shop.Log.Any(line => line.Contains(named, StringComparison.Ordinal))), "the log names the setting");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task One_seed_with_another_system_name_does_not_stop_the_cluster()
    {
        string address = $"127.0.0.1:{AppProcess.FreePorts(1)}";
        string seeds = $$"""akka.cluster { seed-nodes = ["akka.tcp://shop@{{address}}", "akka.tcp://old@{{address}}"], seed-node-timeout = 100ms }""";
        var shop = With(seeds) with
        {
            HasOwnCluster = false, Settings = new() { ["Hhs:cluster:listen"] = address, ["Hhs:cluster:seeds:0"] = address },
        };
        await _shops.Build(shop).Host.StartAsync();

        await shop.PutAsync("home", "milk");
    }

    public ValueTask DisposeAsync() => _shops.DisposeAsync();

    private static Shop With(string hocon) => new() { Lines = HhsLines.ConfigureAndJoin, More = akka => akka.AddHocon(hocon, HoconAddMode.Prepend) };
}
