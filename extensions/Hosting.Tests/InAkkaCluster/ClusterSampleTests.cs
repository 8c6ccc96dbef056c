using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Net.Http.Json;
using System.Text.Json;
using Hhs.Node;

namespace Hhs.Hosting.Tests.InAkkaCluster;

/// <summary>samples/Cluster, started by its own launcher.</summary>
[Trait("Category", "Long")]
public sealed class ClusterSampleTests
{
    private const int Tables = 6;
    private readonly ConcurrentDictionary<string, int> _tableOfOrder = new();

    [Fact(Timeout = Hang.Test)]
    public async Task Each_order_counts_once_when_the_oldest_node_is_killed_under_writes()
    {
        Assert.SkipWhen(PostgresServer.Missing is not null, PostgresServer.Missing ?? "");
        int port = AppProcess.FreePorts(6);
        string[] urls = [.. Enumerable.Range(port, 3).Select(one => $"http://127.0.0.1:{one}")];
        // A busy machine must not be taken for a dead one.
        await using var launcher = new AppProcess(Program, [$"--FirstPort={port}"], ("Akka__cluster__failure-detector__acceptable-heartbeat-pause", "30s"));
        await Task.WhenAll(urls.Select(launcher.WhenHealthyAsync));
        using var enough = new CancellationTokenSource();
        Task[] waiters = [.. Enumerable.Range(0, Tables).Select(table => OrderAsync(urls[1 + (table % 2)], table, enough.Token))];
        await MoreOrdersAsync();

        string line = launcher.Lines.Single(text => text.StartsWith("Node 1: ", StringComparison.Ordinal));
        using (var oldest = Process.GetProcessById(int.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture))) oldest.Kill();
        await MoreOrdersAsync();
        await enough.CancelAsync();
        await Task.WhenAll(waiters);

        foreach (string url in urls[1..])
        {
            await launcher.WhenHealthyAsync(url);
            for (int table = 0; table < Tables; table++) await AssertBillAsync(url, table);
        }
        Assert.Equal(0, await launcher.StopAsync());
    }

    private static string Program
    {
        get
        {
            var built = new DirectoryInfo(AppContext.BaseDirectory);
            return Path.GetFullPath($"../../../../../samples/Cluster/bin/{built.Parent!.Name}/{built.Name}/Hhs.Samples.Cluster", built.FullName);
        }
    }

    // As the sample's README says, a failed order is repeated with its key.
    private async Task OrderAsync(string url, int table, CancellationToken enough)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(200));
        for (int number = 0; !enough.IsCancellationRequested && await pace.WaitForNextTickAsync(CancellationToken.None); number++)
        {
            string key = $"{table}-{number}";
            await Eventually.Holds(
                async () => await AppProcess.TrySendAsync(HttpMethod.Put, $"{url}/tables/{table}/{key}", JsonContent.Create(new { name = "Soup", price = 6.5 })) == "ordered",
                $"order {key} is acknowledged");
            _tableOfOrder[key] = table;
        }
    }

    // One more order could have been under way before the kill, so each table must take two.
    private Task MoreOrdersAsync()
    {
        int[] before = [.. Enumerable.Range(0, Tables).Select(table => OrdersOf(table).Length)];
        return Eventually.Holds(() => before.Index().All(table => OrdersOf(table.Index).Length >= table.Item + 2), "each table takes more orders");
    }

    private string[] OrdersOf(int table) => [.. _tableOfOrder.Where(order => order.Value == table).Select(order => order.Key).Order(StringComparer.Ordinal)];

    private async Task AssertBillAsync(string url, int table)
    {
        string? text = null;
        await Eventually.Holds(async () => (text = await AppProcess.TrySendAsync(HttpMethod.Get, $"{url}/tables/{table}")) is not null, "the table answers");
        var bill = JsonSerializer.Deserialize<JsonElement>(text!);
        Assert.Equal(OrdersOf(table), bill.GetProperty("orders").EnumerateArray().Select(key => key.GetString()!).Order(StringComparer.Ordinal));
        Assert.Equal(6.5m * OrdersOf(table).Length, bill.GetProperty("total").GetDecimal());
    }
}
