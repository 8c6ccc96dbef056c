using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Hhs.Hosting.Tests;

/// <summary>A node lives as long as its host, and whatever the host has uses it at any time.</summary>
public sealed class HostTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Lists_and_logs_can_be_resolved_from_dependency_injection()
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Services.AllowMemoryStore().AddHhs(builder.Configuration.GetSection("Hhs")).AddList<Todo>("todos").AddLog<string>("events");
        using var host = builder.Build();
        await host.StartAsync(TestContext.Current.CancellationToken);
        string key = await host.Services.GetRequiredService<IReplicatedList<Todo>>().AddAsync(new("bread", false));
        await host.Services.GetRequiredKeyedService<IReplicatedLog<string>>("events").AppendAsync($"added {key}");
        Assert.Equal(1, await host.Services.GetRequiredService<IReplicatedLog<string>>().CountAsync());
        await host.StopAsync(TestContext.Current.CancellationToken);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Items_in_the_data_directory_survive_a_restart_of_the_host()
    {
        using var folder = new DataFolder();
        string key;
        using (var host = await TestHost.StartAsync(("data-directory", folder.Path)))
        {
            key = await host.Services.GetRequiredService<IReplicatedMap<Todo>>().AddAsync(new("bread", false));
            await host.StopAsync();
        }
        using var again = await TestHost.StartAsync(("data-directory", folder.Path));
        Assert.Equal(new("bread", false), await again.Services.GetRequiredService<IReplicatedMap<Todo>>().GetAsync(key));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Scoped_and_singleton_services_share_a_map()
    {
        var builder = TestHost.Builder();
        builder.Services.AddScoped<PerRequest>().AddSingleton<ForAll>();
        using var host = builder.Build();
        await host.StartAsync();
        await using (var scope = host.Services.CreateAsyncScope()) await scope.ServiceProvider.GetRequiredService<PerRequest>().Todos.PutAsync("1", new("bread", false));
        Assert.Equal("bread", (await host.Services.GetRequiredService<ForAll>().Todos.GetAsync("1"))!.Text);
    }

    /// <summary>Hosts make these before they start anything, start them in turn, and stop them in the opposite order.</summary>
    [Fact(Timeout = Hang.Test)]
    public async Task A_hosted_service_registered_before_the_node_can_use_it_while_starting_and_stopping()
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Services.AddHostedService<Worker>();
        builder.Services.AllowMemoryStore().AddHhs(_ => { }).AddMap<Todo>("todos");
        using var host = builder.Build();
        await host.StartAsync();
        var worker = host.Services.GetServices<IHostedService>().OfType<Worker>().Single();
        await host.StopAsync();
        Assert.Equal(["started", "stopping"], worker.Seen);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => host.Services.GetRequiredService<IReplicatedMap<Todo>>().GetAsync("1"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_change_stream_ends_without_an_error_when_the_host_stops()
    {
        var builder = TestHost.Builder();
        builder.Services.AddHostedService<Listener>();
        using var host = builder.Build();
        await host.StartAsync();
        var listener = host.Services.GetServices<IHostedService>().OfType<Listener>().Single();
        while (!listener.HasHeard) await host.Services.GetRequiredService<IReplicatedMap<Todo>>().AddAsync(new("bread", false));
        await host.StopAsync();
        Assert.True(listener.ExecuteTask!.IsCompletedSuccessfully);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_node_shuts_down_even_if_the_hosts_shutdown_timeout_has_expired()
    {
        using var host = await TestHost.StartAsync();
        var system = host.Services.GetRequiredService<HhsNode>().System;
        await host.StopAsync(new CancellationToken(canceled: true));
        Assert.True(system.WhenTerminated.IsCompleted);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_host_fails_to_start_on_a_data_directory_in_use_and_the_error_names_the_directory()
    {
        using var folder = new DataFolder();
        await using (await HhsNode.StartAsync(new() { DataDirectory = folder.Path }))
        {
            using var second = TestHost.Builder(("data-directory", folder.Path)).Build();
            var refusal = await Assert.ThrowsAsync<JournalException>(() => second.StartAsync());
            Assert.Contains(folder.Path, refusal.Message, StringComparison.Ordinal);
        }
        using var later = await TestHost.StartAsync(("data-directory", folder.Path));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_cancelled_start_releases_the_data_directory()
    {
        using var folder = new DataFolder();
        using var giveUp = new CancellationTokenSource();
        var builder = TestHost.Builder(("data-directory", folder.Path));
        builder.Services.PostConfigure<HhsOptions>(_ => giveUp.Cancel());   // the last that is asked before the node starts
        using (var host = builder.Build()) await Assert.ThrowsAnyAsync<OperationCanceledException>(() => host.StartAsync(giveUp.Token));
        using var next = await TestHost.StartAsync(("data-directory", folder.Path));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Two_hosts_of_one_process_sync()
    {
        using var ann = await TestHost.StartAsync(("listen:0", "ws://127.0.0.1:0"));
        using var bob = await TestHost.StartAsync();
        var (hers, his) = (ann.Services.GetRequiredService<IReplicatedMap<Todo>>(), bob.Services.GetRequiredService<IReplicatedMap<Todo>>());
        var opened = await bob.Services.GetRequiredService<HhsNode>().MapAsync<Todo>("todos");
        await his.JoinAsync(await hers.InviteAsync());
        Assert.Equal((await hers.RecordAsync()).Id, (await opened.RecordAsync()).Id);
        await (await his.RecordAsync()).Object.WhenHereAsync();
        await hers.PutAsync("1", new("bread", false));
        await Eventually.Holds(async () => await his.GetAsync("1") is not null, "bob has it");
        await his.UpdateAsync("1", todo => todo with { Done = true });
        await Eventually.Holds(async () => (await hers.GetAsync("1"))!.Done, "ann has his change");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Two_maps_of_one_item_type_are_resolved_by_name_as_keyed_services()
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Services.AllowMemoryStore().AddHhs(_ => { }).AddMap<Todo>("todos").AddMap<Todo>("archive");
        using var host = builder.Build();
        await host.StartAsync();
        await host.Services.GetRequiredKeyedService<IReplicatedMap<Todo>>("archive").PutAsync("1", new("bread", true));
        Assert.Empty(await host.Services.GetRequiredKeyedService<IReplicatedMap<Todo>>("todos").ToDictionaryAsync());
        Assert.Single(await (await host.Services.GetRequiredService<HhsNode>().MapAsync<Todo>("archive")).ToDictionaryAsync());
    }

    [Fact]
    public void An_invalid_collection_name_is_refused_at_registration() =>
        Assert.Throws<ArgumentException>(() => new ServiceCollection().AddHhs(_ => { }).AddMap<Todo>("-todos"));

    [Fact]
    public void Registering_a_name_again_with_another_collection_kind_or_item_type_is_refused()
    {
        var hhs = new ServiceCollection().AddHhs(_ => { }).AddMap<Todo>("todos").AddMap<Todo>("todos").AddMap<Todo>("caf\u00e9");
        Assert.Contains("'todos' is a map of Todo already, and cannot be a map of String, too", Assert.Throws<ArgumentException>(() => hhs.AddMap<string>("todos")).Message, StringComparison.Ordinal);
        Assert.Contains("cannot be a list of Todo", Assert.Throws<ArgumentException>(() => hhs.Services.AddHhs(_ => { }).AddList<Todo>("todos")).Message, StringComparison.Ordinal);
        Assert.Contains("cannot be a log of Todo", Assert.Throws<ArgumentException>(() => hhs.AddLog<Todo>(" cafe\u0301")).Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Without_a_host_the_node_starts_at_first_use_and_stops_when_the_service_provider_is_disposed()
    {
        var services = new ServiceCollection();
        services.AllowMemoryStore().AddHhs(_ => { }).AddMap<Todo>("todos");
        HhsNode node;
        await using (var provider = services.BuildServiceProvider())
        {
            await provider.GetRequiredService<IReplicatedMap<Todo>>().PutAsync("1", new("bread", false));
            node = provider.GetRequiredService<HhsNode>();
            Assert.Null(await node.WhyNotReadyAsync());
        }
        Assert.True(node.System.WhenTerminated.IsCompleted);
    }

    private sealed record PerRequest(IReplicatedMap<Todo> Todos);

    private sealed record ForAll(IReplicatedMap<Todo> Todos);

    private sealed class Listener(IReplicatedMap<Todo> todos) : BackgroundService
    {
        public volatile bool HasHeard;

        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            await foreach (var _ in todos.ChangesAsync(CancellationToken.None)) HasHeard = true;
        }
    }

    private sealed class Worker(HhsNode node, IReplicatedMap<Todo> todos) : IHostedService
    {
        public List<string> Seen { get; } = [];

        public async Task StartAsync(CancellationToken cancellationToken)
        {
            await todos.PutAsync("1", new("started", false), cancellationToken);
            Seen.Add((await todos.GetAsync("1", cancellationToken))!.Text);
        }

        public async Task StopAsync(CancellationToken cancellationToken)
        {
            Assert.NotEmpty(await node.Objects.ListAsync());
            await todos.PutAsync("1", new("stopping", false), cancellationToken);
            Seen.Add((await todos.GetAsync("1", cancellationToken))!.Text);
        }
    }
}
