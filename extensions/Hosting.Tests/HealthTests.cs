using System.Reflection;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Model.Hashing;
using Hhs.Replicas;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Hhs.Hosting.Tests;

public sealed class HealthTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_host_is_healthy_while_its_node_runs()
    {
        using var host = Build(new MemoryJournal());
        Assert.Equal((HealthStatus.Unhealthy, "the node has not started"), await CheckAsync(host));
        await host.StartAsync();
        Assert.Equal((HealthStatus.Healthy, null), await CheckAsync(host));
        await host.StopAsync();
        Assert.Equal((HealthStatus.Unhealthy, "the node has been stopped"), await CheckAsync(host));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_host_is_unhealthy_after_a_write_fails_on_a_full_disk()
    {
        var journal = DispatchProxy.Create<IJournal, FullDisk>();
        using var host = Build(journal);
        await host.StartAsync();
        ((FullDisk)journal).IsFull = true;
        await Assert.ThrowsAsync<HhsException>(() => host.Services.GetRequiredService<IReplicatedMap<Todo>>().AddAsync(new("bread", false)));
        Assert.Equal((HealthStatus.Unhealthy, "the disk is full"), await CheckAsync(host));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_host_is_degraded_while_its_store_has_quarantined_entries()
    {
        var journal = DispatchProxy.Create<IJournal, DamagedStore>();
        using var host = Build(journal);
        await host.StartAsync();
        Assert.Equal((HealthStatus.Degraded, "1 entry is missing because the store is damaged"), await CheckAsync(host));
        ((DamagedStore)journal).IsRepaired = true;
        Assert.Equal((HealthStatus.Healthy, null), await CheckAsync(host));
        await host.StopAsync();
    }

    private static IHost Build(IJournal journal)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Services.AddHhs(options => options.Settings = new() { Store = journal }).AddMap<Todo>("todos");
        builder.Services.AddHealthChecks().AddHhs();
        return builder.Build();
    }

    private static async Task<(HealthStatus Status, string? Why)> CheckAsync(IHost host)
    {
        var entry = (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["hhs"];
        return (entry.Status, entry.Description);
    }

    /// <summary>A journal in memory that reports one quarantined entry.</summary>
    public class DamagedStore : DispatchProxy
    {
        private readonly MemoryJournal _inner = new();

        public bool IsRepaired { get; set; }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => !IsRepaired && targetMethod!.Name == "get_Quarantine"
            ? new QuarantinedRecord[] { new(ContentHash.Of("object"u8), ContentHash.Of("entry"u8), "it is damaged") }
            : targetMethod!.Invoke(_inner, BindingFlags.DoNotWrapExceptions, null, args, null);
    }

    /// <summary>A journal in memory that can become full.</summary>
    public class FullDisk : DispatchProxy
    {
        private readonly MemoryJournal _inner = new();

        public bool IsFull { get; set; }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => IsFull && targetMethod!.Name == nameof(IJournal.Append)
            ? throw new JournalException(JournalFault.Full, "the disk is full")
            : targetMethod!.Invoke(_inner, BindingFlags.DoNotWrapExceptions, null, args, null);
    }
}
