using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Hosting.Configuration;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Cluster;
using Hhs.Model.Identity;
using Hhs.Replicas;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Hhs.Hosting.Tests;

/// <summary>The node in an actor system that is the host's own.</summary>
public sealed class AkkaTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_node_runs_in_the_hosts_actor_system_and_stops_with_the_host(bool isAkkaFirst)
    {
        using var folder = new DataFolder();
        var builder = Host.CreateEmptyApplicationBuilder(new());
        if (isAkkaFirst) AddAkka(builder.Services);
        builder.Services.AddHhs(options => options.Settings = new() { DataDirectory = folder.Path }).AddMap<Todo>("todos");
        if (!isAkkaFirst) AddAkka(builder.Services);
        using (var host = builder.Build())
        {
            await host.StartAsync();
            var system = host.Services.GetRequiredService<ActorSystem>();
            Assert.Same(system, host.Services.GetRequiredService<HhsNode>().System);
            Assert.Equal("wrote", await host.Services.GetRequiredService<IRequiredActor<Writer>>().ActorRef.Ask<string>("bread"));
            Assert.Equal("bread", (await host.Services.GetRequiredService<IReplicatedMap<Todo>>().GetAsync("1"))!.Text);
            await host.StopAsync();
            Assert.True(system.WhenTerminated.IsCompleted);
        }
        await using var next = await HhsNode.StartAsync(new() { DataDirectory = folder.Path });   // nobody holds the folder any more
        Assert.Single(await (await next.MapAsync<Todo>("todos")).ToDictionaryAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task If_the_node_cannot_start_the_host_fails_to_start_and_its_actor_system_terminates()
    {
        using var folder = new DataFolder();
        await using var holder = await HhsNode.StartAsync(new() { DataDirectory = folder.Path });
        var builder = TestHost.Builder(("data-directory", folder.Path));
        AddAkka(builder.Services);
        ActorSystem system;
        using (var host = builder.Build())
        {
            await Assert.ThrowsAsync<JournalException>(() => host.StartAsync());
            system = host.Services.GetRequiredService<ActorSystem>();
        }
        await system.WhenTerminated;
    }

    [Fact(Timeout = Hang.Test)]
    public async Task WithHhs_without_AddHhs_fails_at_startup_and_names_the_missing_call()
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        AddAkka(builder.Services);
        using var host = builder.Build();
        Assert.Contains("services.AddHhs(...)", (await Assert.ThrowsAsync<InvalidOperationException>(() => host.StartAsync())).Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Without_WithHhs_the_node_does_not_use_the_hosts_actor_system()
    {
        var builder = TestHost.Builder();
        builder.Services.AddAkka("app", akka => { });
        using var host = builder.Build();
        await host.StartAsync();
        Assert.NotSame(host.Services.GetRequiredService<ActorSystem>(), host.Services.GetRequiredService<HhsNode>().System);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_cluster_node_is_healthy_only_after_it_has_joined_its_cluster()
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Configuration.AddInMemoryCollection([new("Hhs:cluster:listen", "127.0.0.1:4053"), new("Hhs:cluster:seeds:0", "127.0.0.1:4053")]);
        var identity = SecretKey.Generate(SystemRandom.Instance);
        var hhs = builder.Configuration.GetSection("Hhs");
        var cluster = ClusterNode.Configure(hhs.ToHocon());
        cluster = ConfigurationFactory.ParseString("akka { remote.dot-netty.tcp.port = 0, cluster.seed-nodes = [] }").WithFallback(cluster);   // whatever port is free
        builder.Services.AddHhs(hhs).AddMap<Todo>("todos");
        builder.Services.Configure<HhsOptions>(options => options.Settings = options.Settings with { Store = new MemoryJournal(), Identity = identity });   // in place of a database
        builder.Services.Configure<HhsOptions>(options => options.Settings = ClusterNode.Join(options.Settings));
        builder.Services.AddAkka("hhs", akka => akka.AddHocon(cluster, HoconAddMode.Append).WithHhs());
        builder.Services.AddHealthChecks().AddHhs();
        using var host = builder.Build();
        await host.StartAsync();
        var health = host.Services.GetRequiredService<HealthCheckService>();
        Assert.Contains("not up in its cluster", (await health.CheckHealthAsync()).Entries["hhs"].Description, StringComparison.Ordinal);
        var member = Akka.Cluster.Cluster.Get(host.Services.GetRequiredService<ActorSystem>());
        member.Join(member.SelfAddress);
        await Eventually.Holds(async () => (await health.CheckHealthAsync()).Status == HealthStatus.Healthy, "it is up");
        await host.Services.GetRequiredService<IReplicatedMap<Todo>>().PutAsync("1", new("bread", false));
        await host.StopAsync();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Cluster_settings_without_a_call_of_ClusterNode_Join_fail_the_start()
    {
        using var host = TestHost.Builder(("cluster:listen", "127.0.0.1:0")).Build();
        var refusal = await Assert.ThrowsAsync<OptionsValidationException>(() => host.StartAsync());
        Assert.Contains("ClusterNode.Join", refusal.Message, StringComparison.Ordinal);
    }

    private static void AddAkka(IServiceCollection services) => services.AddAkka("app", akka => akka.WithHhs()
        .WithActors((system, registry, resolver) => registry.Register<Writer>(system.ActorOf(resolver.Props<Writer>(), "writer"))));

    internal sealed class Writer : ReceiveActor
    {
        public Writer(IReplicatedMap<Todo> todos) => ReceiveAsync<string>(async text =>
        {
            await todos.PutAsync("1", new(text, false));
            Sender.Tell("wrote");
        });
    }
}
