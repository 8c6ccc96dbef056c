using System.Collections.Concurrent;
using Hhs.Actors.Node;
using Hhs.Hosting.Tests.Stress;
using Hhs.Loop;
using Hhs.Model;

namespace Hhs.Hosting.Tests.Tabs;

/// <summary>Tabs that work at once, while commits are slow or fail, tabs freeze, and the user switches. Threads make two runs of a seed differ.</summary>
[Trait("Category", "Long")]
public sealed class SeededTabTests : TabTest
{
    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 3)];

    [Theory(Timeout = Hang.Test), MemberData(nameof(Seeds))]
    public async Task Each_acknowledged_write_counts_once_each_failed_one_never_and_each_stream_shows_just_that(int seed)
    {
        Timings = Timings with { StealAfter = TimeSpan.FromMilliseconds(60), RecallLimit = TimeSpan.FromMilliseconds(100) };
        var server = await StartServerAsync();
        OpenTab[] tabs = [Open(server), Open(server), Open(server)];
        var (acknowledged, counters, logs) = (new ConcurrentBag<string>(), new List<CounterHandle>(), new List<Task<List<string>>>());
        foreach (var tab in tabs)
        {
            counters.Add(await tab.App.CounterAsync("counter", cancel: Cancel));
            var titles = tab.App.Log<string>("log", isPrivate: true).ChangesAsync(withAll: true, Cancel).Select(record => record.Item!);
            logs.Add(titles.TakeWhile(title => title != "end").ToListAsync(Cancel).AsTask());
            await tab.Board.CountAsync();
        }

        var work = Task.WhenAll(tabs.Select((tab, number) => Task.Run(() => WriteAsync(tab, counters[number], number))));
        await InjectFaultsAsync(new(seed), tabs, work, fillsStore: true);

        await tabs[0].App.Log<string>("log", isPrivate: true).AppendAsync("end");
        Assert.Equal(Acknowledged("count").Count(), await counters[1].ValueAsync());
        foreach (var (tab, log) in tabs.Zip(logs))
        {
            tab.Use();
            Assert.Equal(Acknowledged("log"), (await log).Order(StringComparer.Ordinal));
        }
        Assert.True(await tabs[^1].App.SyncAsync(Hang.Wait, Cancel));
        Assert.Equal(Acknowledged("card"), (await server.TitlesAsync()).Order(StringComparer.Ordinal));

        IEnumerable<string> Acknowledged(string kind) =>
            acknowledged.Where(name => name.StartsWith(kind, StringComparison.Ordinal)).Order(StringComparer.Ordinal);

        async Task WriteAsync(OpenTab tab, CounterHandle counter, int number)
        {
            var log = tab.App.Log<string>("log", isPrivate: true);
            for (int round = 0; round < 20; round++)
            {
                await Task.WhenAll(
                    TryAsync($"count {number} {round}", _ => counter.IncrementAsync()),
                    TryAsync($"log {number} {round}", name => log.AppendAsync(name)),
                    TryAsync($"card {number} {round}", name => tab.Board.AddAsync(new(name))));
            }
        }

        async Task TryAsync(string name, Func<string, Task> write)
        {
            try
            {
                await write(name);
                acknowledged.Add(name);
            }
            catch (HhsException refused) when (refused.Why.Code == RejectCode.NotStored)
            {
                // The assertions require that it counts nowhere.
            }
        }
    }

    [Theory(Timeout = Hang.Test), InlineData(1)]
    public async Task Each_public_call_ends_well_and_loses_no_write_while_another_tab_keeps_taking_the_store(int seed)
    {
        Timings = Timings with { StealAfter = TimeSpan.FromMilliseconds(200), RecallLimit = TimeSpan.FromMilliseconds(100) };
        var (server, relay) = (await StartServerAsync(), await StartRelayAsync());
        using var folder = new DataFolder();
        OpenTab[] tabs = [Open(server, relay), Open(server, relay)];
        foreach (var tab in tabs) await tab.App.OpenAsync(Cancel);
        var friend = new PeerWorkload.Friend(relay.KeyId, await (await relay.CounterAsync("shared")).Object.InviteAsync());
        var workload = new PeerWorkload(tabs[0].App, friend, Directory.CreateDirectory(folder.Path).FullName);
        var endless = workload.EndlessCalls.Select(call => Record.ExceptionAsync(call.RunAsync).AsTask()).ToList();
        var failures = new ConcurrentQueue<string>();

        var work = Parallel.ForEachAsync(workload.Calls, new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (call, _) =>
        {
            if (await Record.ExceptionAsync(call.RunAsync) is not { } error) return;
            if (call.Refusal is null || !error.Message.Contains(call.Refusal, StringComparison.Ordinal)) failures.Enqueue($"{call.Name}: {error}");
        });
        await InjectFaultsAsync(new(seed), tabs, work, fillsStore: false);

        Assert.True(failures.IsEmpty, string.Join(Environment.NewLine, failures));
        Assert.DoesNotContain(endless, call => call.IsCompleted);
        Assert.Empty(await workload.LostWritesAsync(tabs[1].App));
        await tabs[0].App.DisposeAsync();
        Assert.All(await Task.WhenAll(endless), error => Assert.IsType<ObjectDisposedException>(error));
    }

    // The number of faults is limited, because a slow machine could otherwise never finish a long call.
    private async Task InjectFaultsAsync(Random random, OpenTab[] tabs, Task work, bool fillsStore)
    {
        var commits = new Random(random.Next());
        Browser.Database.BeforeCommit = () => Task.Delay(Next(4));
        Browser.Database.IsFull = () => fillsStore && Next(25) == 0;
        for (int fault = 0; fault < 60 && !work.IsCompleted; fault++)
        {
            var tab = tabs[random.Next(tabs.Length)];
            if (random.Next(3) == 0) tab.Tab.Freeze();
            else tab.Use();
            await Task.WhenAny(work, Task.Delay(random.Next(300), Cancel));
            tab.Tab.Wake();
        }
        Browser.Database.IsFull = () => false;
        foreach (var tab in tabs) tab.Tab.Raise(TabEvent.Hidden);
        await work;

        int Next(int count)
        {
            lock (commits) return commits.Next(count);
        }
    }
}
