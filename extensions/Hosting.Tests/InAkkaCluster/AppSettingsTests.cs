using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Hosting;
using Hhs.Actors.Node;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.InAkkaCluster;

/// <summary>The settings of an app's cluster and those of Hhs do not change each other. If they cannot agree, the start fails.</summary>
[Trait("Category", "Long")]
public sealed class AppSettingsTests : IAsyncDisposable
{
    private readonly Shops _shops = new();

    public static TheoryData<HhsLines, bool> LinesAndOrders => new()
    {
        { HhsLines.WithHhsCluster, true }, { HhsLines.WithHhsCluster, false }, { HhsLines.ConfigureAndJoin, true }, { HhsLines.ConfigureAndJoin, false },
    };

    [Theory(Timeout = Hang.Test), MemberData(nameof(LinesAndOrders))]
    public async Task Hhs_changes_only_the_frame_size_and_the_shutdown_hook_of_the_apps_Akka_settings(HhsLines lines, bool isHhsFirst)
    {
        var before = await AkkaSettingsOfAsync(new() { Lines = HhsLines.None });
        var after = await AkkaSettingsOfAsync(new() { Lines = lines, IsHhsFirst = isHhsFirst });

        var changed = before.Keys.Where(key => before[key] != after.GetValueOrDefault(key)).Order(StringComparer.Ordinal);
        // The provider is the cluster in both, which the app says in code.
        Assert.Equal(["akka.coordinated-shutdown.run-by-clr-shutdown-hook", "akka.remote.dot-netty.tcp.maximum-frame-size"], changed.Except(["akka.actor.provider"]));
        Assert.All(after.Keys.Except(before.Keys), added => Assert.StartsWith("akka.actor.serializ", added, StringComparison.Ordinal));
    }

    [Theory(Timeout = Hang.Test), MemberData(nameof(LinesAndOrders))]
    public async Task The_apps_journal_lease_and_singleton_settings_do_not_apply_to_the_objects(HhsLines lines, bool isHhsFirst)
    {
        const string Hocon = """
            akka.persistence.journal.plugin = no-such-journal
            akka.cluster.sharding { remember-entities = on, use-lease = no-such-lease, journal-plugin-id = no-such-journal }
            akka.cluster.singleton { role = nobody, singleton-name = mine, use-lease = no-such-lease }
            akka.cluster.pub-sub.role = nobody
            """;
        var shop = await _shops.JoinAsync(new() { Lines = lines, IsHhsFirst = isHhsFirst, More = akka => akka.AddHocon(Hocon, HoconAddMode.Prepend) });

        await shop.WhenHealthyAsync();
        await shop.PutAsync("home", "milk");
        var node = shop.Host.Services.GetRequiredService<IRequiredActor<HhsNode>>().ActorRef;
        Assert.Null((await node.Ask<NodeProtocol.Readiness>(NodeProtocol.GetReadiness.Instance, Hang.Wait)).WhyNot);
    }

    [Theory(Timeout = Hang.Test), MemberData(nameof(LinesAndOrders))]
    public async Task A_region_of_the_app_with_the_same_name_fails_the_start(HhsLines lines, bool isHhsFirst) =>
        await AssertRefusedAsync(new() { Lines = lines, IsHhsFirst = isHhsFirst, More = AddRegionNamedObjects }, "hhs.cluster.region-name");

    [Fact(Timeout = Hang.Test)]
    public async Task With_another_region_name_both_regions_work()
    {
        var shop = await _shops.JoinAsync(new() { More = AddRegionNamedObjects, Settings = { ["Hhs:Cluster:RegionName"] = "hhs-objects" } });

        await shop.PutAsync("home", "milk");
        Assert.Equal("hello", await ActorRegistry.For(shop.System).Get<Echo>().Ask<string>("hello", Hang.Wait));
        Assert.NotEmpty(await shop.ShardsAsync("hhs-objects"));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("akka.remote.dot-netty.tcp.maximum-frame-size = 2 MiB", "akka.remote.dot-netty.tcp.maximum-frame-size")]
    [InlineData("hhs.transport { frame-bytes-max = 64 MiB, send-queue-bytes-max = 256 MiB, receive-window-bytes = 128 MiB }", "maximum-frame-size")]
    [InlineData("hhs.cluster.sharding.remember-entites = on", "hhs.cluster.sharding.remember-entites")]
    [InlineData("hhs.cluster.sharding.state-store-mode = memory", "hhs.cluster.sharding")]
    [InlineData("akka.actor.serializers.hhs-facade = \"Akka.Serialization.ByteArraySerializer, Akka\"", "hhs-facade")]
    [InlineData("hhs.cluster.region-name = \"\"", "hhs.cluster.region-name")]
    public async Task A_setting_that_Hhs_cannot_work_with_fails_the_start_and_is_named(string hocon, string named) =>
        await AssertRefusedAsync(new() { IsHhsFirst = true, More = akka => akka.AddHocon(hocon, HoconAddMode.Append).AddHocon(hocon, HoconAddMode.Prepend) }, named);

    [Fact(Timeout = Hang.Test)]
    public async Task An_app_without_a_cluster_and_without_addresses_fails_the_start() =>
        await AssertRefusedAsync(new() { HasOwnCluster = false }, "hhs.cluster.listen");

    [Theory(Timeout = Hang.Test), InlineData(HhsLines.WithHhsCluster), InlineData(HhsLines.ConfigureAndJoin)]
    public async Task Seeds_for_another_system_name_fail_the_start_with_both_names(HhsLines lines) =>
        await AssertRefusedAsync(FormedByHhs(lines) with { SystemName = "shop" }, "named 'hhs', but this one is named 'shop'");

    [Theory(Timeout = Hang.Test), InlineData(HhsLines.WithHhsCluster), InlineData(HhsLines.ConfigureAndJoin)]
    public async Task An_unrelated_variable_HHS_does_not_hide_the_settings_of_the_cluster(HhsLines lines)
    {
        var shop = FormedByHhs(lines);
        shop.Settings["HHS"] = "/opt/hhs";
        await _shops.Build(shop).Host.StartAsync();

        await shop.WhenHealthyAsync();
        Assert.EndsWith(shop.Settings["Hhs:cluster:listen"]!, $"{shop.Member.SelfAddress}", StringComparison.Ordinal);
        Assert.Equal("10s", shop.System.Settings.Config.GetString("akka.cluster.split-brain-resolver.stable-after"));
    }

    public ValueTask DisposeAsync() => _shops.DisposeAsync();

    private static Shop FormedByHhs(HhsLines lines)
    {
        string address = $"127.0.0.1:{AppProcess.FreePorts(1)}";
        return new()
        {
            Lines = lines, HasOwnCluster = false, HhsRole = null, SystemName = "hhs", Settings = { ["Hhs:cluster:listen"] = address, ["Hhs:cluster:seeds:0"] = address },
        };
    }

    private async Task AssertRefusedAsync(Shop shop, string named) =>
        Assert.Contains(named, (await Assert.ThrowsAsync<ConfigurationException>(() => _shops.Build(shop).Host.StartAsync())).Message, StringComparison.Ordinal);

    private async Task<Dictionary<string, string>> AkkaSettingsOfAsync(Shop shop)
    {
        await _shops.Build(shop).Host.StartAsync();
        return Leaves("akka", shop.System.Settings.Config.GetValue("akka")).ToDictionary();
    }

    private static IEnumerable<(string Key, string Value)> Leaves(string path, HoconValue value) =>
        value.IsObject() ? value.GetObject().Items.SelectMany(item => Leaves($"{path}.{item.Key}", item.Value)) : [(path, value.ToString())];

    private static void AddRegionNamedObjects(AkkaConfigurationBuilder akka) => akka.WithShardRegion<Echo>(
        "objects", _ => Props.Create(() => new Echo()), HashCodeMessageExtractor.Create(1, message => message as string), new() { StateStoreMode = StateStoreMode.DData });

    private sealed class Echo : ReceiveActor
    {
        public Echo() => Receive<string>(text => Sender.Tell(text));
    }
}
