using System.Diagnostics;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Browser.Tests.Deployed;
using Hhs.Peer;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Bench.Login;

/// <summary>Cost of a trivial check: the same writes go by turns to an unchecked and to a checked family of one server.</summary>
/// <remarks>The devices run a page's code in this process, with their stores in memory. The server's store is on disk.</remarks>
internal sealed class ChecksScenario(LocalApp app)
{
    private int _boards;

    private readonly record struct Result(double Ms, double Commits);

    public static async Task RunAsync(TextWriter output, int writes, int rounds)
    {
        await using var server = await LocalApp.StartAsync(hhs =>
        {
            hhs.AddMaps<Card>("unchecked");
            hhs.AddMaps<Card>("checked").Check((Change<Card> change) => change.After is { Title: "" } ? "A card needs a title." : null);
        });
        await new ChecksScenario(server).MeasureAsync(output, writes, rounds);
    }

    private async Task MeasureAsync(TextWriter output, int writes, int rounds)
    {
        output.WriteLine($"| median of {rounds} rounds | unchecked, ms | checked, ms | ratio | commits, unchecked | commits, checked |");
        output.WriteLine("|---|---:|---:|---:|---:|---:|");
        await CompareAsync(output, "a live write reaches a teammate", rounds, LiveAsync);
        await CompareAsync(output, $"a backlog of {writes} writes is stored", rounds, name => BacklogAsync(name, writes, reachesTeammate: false));
        await CompareAsync(output, $"a backlog of {writes} writes reaches a teammate", rounds, name => BacklogAsync(name, writes, reachesTeammate: true));
        output.WriteLine($"If every second write of that backlog is refused, it is saved after {(await AlternatingAsync(writes)).Ms / 1000:0.0} s.");
    }

    // An equal number of earlier rounds warms the code up.
    private async Task CompareAsync(TextWriter output, string row, int rounds, Func<string, Task<Result>> measure)
    {
        List<Result> without = [], with = [];
        for (int round = 0; round < 2 * rounds; round++)
        {
            without.Add(await measure($"unchecked/{_boards++}"));
            with.Add(await measure($"checked/{_boards++}"));
        }
        var (before, after) = (Median(without[rounds..]), Median(with[rounds..]));
        output.WriteLine($"| {row} | {before.Ms:0.00} | {after.Ms:0.00} | {after.Ms / before.Ms:0.00} | {before.Commits} | {after.Commits} |");
    }

    private async Task<Result> LiveAsync(string name)
    {
        await using var writer = await app.LogInAsync(name);
        await using var teammate = await app.LogInAsync(name);
        await using var changes = teammate.Board.ChangesAsync().GetAsyncEnumerator();
        var results = new List<Result>();
        for (int i = 0; i < LiveWrites; i++)
        {
            var change = changes.MoveNextAsync().AsTask();
            await teammate.Board.ToDictionaryAsync();   // The subscription has begun when this later call returns.
            results.Add(await TimeAsync(() => Task.WhenAll(writer.Board.AddAsync(new("a card")), change)));
        }
        return Median(results);
    }

    private async Task<Result> BacklogAsync(string name, int writes, bool reachesTeammate)
    {
        await using var writer = await app.LogInAsync(name);
        await using var teammate = reachesTeammate ? await app.LogInAsync(name) : null;
        var network = await WriteOfflineAsync(writer, writes, i => $"card {i}");
        var written = writer.Peer.Journal.Objects.MaxBy(summary => summary.EntryCount)!;
        var goal = teammate?.Peer.Journal ?? app.Services.GetRequiredService<HhsNode>().Journal;
        network.SetResult();
        await writer.WhenAsync(state => state.Status == SyncStatus.Online, Patience);
        return await TimeAsync(async () =>
        {
            while (!goal.Contains(written.ObjectId, written.Frontier![0])) await Task.Delay(1);
        });
    }

    // Each refusal makes the device write all its later changes again, so the time grows with the square of their number.
    private async Task<Result> AlternatingAsync(int writes)
    {
        await using var writer = await app.LogInAsync("checked/alternating");
        var network = await WriteOfflineAsync(writer, writes, i => i % 2 == 0 ? "" : $"card {i}");
        network.SetResult();
        return await TimeAsync(() => writer.WhenAsync(state => state is { Status: SyncStatus.Online, Unsaved: 0 }, Patience));
    }

    // Returns the task source that lets the device connect again.
    private async Task<TaskCompletionSource> WriteOfflineAsync(TokenDevice writer, int writes, Func<int, string> titleOf)
    {
        var network = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        app.Network = network.Task;
        await writer.Peer.Loop.InvokeAsync(writer.Peer.Login.Reconnect);
        await writer.WhenAsync(state => state.Status != SyncStatus.Online, Patience);
        for (int i = 0; i < writes; i++) await writer.Board.AddAsync(new(titleOf(i)));
        return network;
    }

    private async Task<Result> TimeAsync(Func<Task> work)
    {
        long commits = app.Commits;
        var clock = Stopwatch.StartNew();
        await work().WaitAsync(Patience);
        return new(clock.Elapsed.TotalMilliseconds, app.Commits - commits);
    }

    private static Result Median(List<Result> results) => results.OrderBy(result => result.Ms).ElementAt(results.Count / 2);

    private const int LiveWrites = 100;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);
}
