using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Security.Claims;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Browser.Tests.Deployed;
using Hhs.Hosting;
using Hhs.Peer;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Bench.Login;

/// <summary>Cost of a trivial check: the same writes go by turns to an unchecked and to a checked family of one server.</summary>
/// <remarks>The devices run a page's code in this process, with their stores in memory. The server's store is on disk.</remarks>
internal sealed class ChecksScenario(WebApplication app, HttpClient http)
{
    private volatile Task _network = Task.CompletedTask;   // Connections wait for this task.
    private long _commits;
    private int _users;

    private readonly record struct Result(double Ms, double Commits);

    public static async Task RunAsync(TextWriter output, int writes, int rounds)
    {
        var folder = Directory.CreateTempSubdirectory("hhs-bench-");
        try
        {
            await using var app = Build(folder.FullName);
            using var http = new HttpClient();
            await new ChecksScenario(app, http).MeasureAsync(output, writes, rounds);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static WebApplication Build(string folder)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRouting().Configure<HhsLoginOptions>(options => options.WebFolder = folder);
        var hhs = builder.Services.AddHhs(options => options.Settings = new() { DataDirectory = folder });
        hhs.AddMaps<Card>("unchecked");
        hhs.AddMaps<Card>("checked").Check((Change<Card> change) => change.After is { Title: "" } ? "A card needs a title." : null);
        return builder.Build();
    }

    private async Task MeasureAsync(TextWriter output, int writes, int rounds)
    {
        using var commits = CountCommits();
        app.Use(async (context, next) =>
        {
            context.User = new(new ClaimsIdentity([new(ClaimTypes.Name, $"{context.Request.Headers.Authorization}")], "Token"));
            await _network;
            await next(context);
        });
        app.MapHhs("/sync", (ClaimsPrincipal _, string _) => Access.Write);
        await app.StartAsync();
        output.WriteLine($"| median of {rounds} rounds | unchecked, ms | checked, ms | ratio | commits, unchecked | commits, checked |");
        output.WriteLine("|---|---:|---:|---:|---:|---:|");
        await CompareAsync(output, "a live write reaches a teammate", rounds, LiveAsync);
        await CompareAsync(output, $"a backlog of {writes} writes is stored", rounds, name => BacklogAsync(name, writes, reachesTeammate: false));
        await CompareAsync(output, $"a backlog of {writes} writes reaches a teammate", rounds, name => BacklogAsync(name, writes, reachesTeammate: true));
        output.WriteLine($"If every second write of that backlog is refused, it is saved after {(await AlternatingAsync(writes)).Ms / 1000:0.0} s.");
        await app.StopAsync();
    }

    // An equal number of earlier rounds warms the code up.
    private async Task CompareAsync(TextWriter output, string row, int rounds, Func<string, Task<Result>> measure)
    {
        List<Result> without = [], with = [];
        for (int round = 0; round < 2 * rounds; round++)
        {
            without.Add(await measure($"unchecked/{_users}"));
            with.Add(await measure($"checked/{_users}"));
        }
        var (before, after) = (Median(without[rounds..]), Median(with[rounds..]));
        output.WriteLine($"| {row} | {before.Ms:0.00} | {after.Ms:0.00} | {after.Ms / before.Ms:0.00} | {before.Commits} | {after.Commits} |");
    }

    private async Task<Result> LiveAsync(string name)
    {
        await using var writer = await LogInAsync(name);
        await using var teammate = await LogInAsync(name);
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
        await using var writer = await LogInAsync(name);
        await using var teammate = reachesTeammate ? await LogInAsync(name) : null;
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
        await using var writer = await LogInAsync("checked/alternating");
        var network = await WriteOfflineAsync(writer, writes, i => i % 2 == 0 ? "" : $"card {i}");
        network.SetResult();
        return await TimeAsync(() => writer.WhenAsync(state => state is { Status: SyncStatus.Online, Unsaved: 0 }, Patience));
    }

    // Returns the task source that lets the device connect again.
    private async Task<TaskCompletionSource> WriteOfflineAsync(TokenDevice writer, int writes, Func<int, string> titleOf)
    {
        var network = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _network = network.Task;
        await writer.Peer.Loop.InvokeAsync(writer.Peer.Login.Reconnect);
        await writer.WhenAsync(state => state.Status != SyncStatus.Online, Patience);
        for (int i = 0; i < writes; i++) await writer.Board.AddAsync(new(titleOf(i)));
        return network;
    }

    private async Task<TokenDevice> LogInAsync(string name)
    {
        var device = new TokenDevice(new($"{app.Urls.Single()}/sync"), $"user-{_users++}", name);
        await device.OpenAsync(http);
        return device;
    }

    private async Task<Result> TimeAsync(Func<Task> work)
    {
        long commits = Volatile.Read(ref _commits);
        var clock = Stopwatch.StartNew();
        await work().WaitAsync(Patience);
        return new(clock.Elapsed.TotalMilliseconds, Volatile.Read(ref _commits) - commits);
    }

    private MeterListener CountCommits()
    {
        var listener = new MeterListener
        {
            InstrumentPublished = (instrument, self) =>
            {
                if (instrument.Name == "hhs.journal.commits") self.EnableMeasurementEvents(instrument);
            },
        };
        listener.SetMeasurementEventCallback<long>((_, count, _, _) => Interlocked.Add(ref _commits, count));
        listener.Start();
        return listener;
    }

    private static Result Median(List<Result> results) => results.OrderBy(result => result.Ms).ElementAt(results.Count / 2);

    private const int LiveWrites = 100;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);
}
