using System.Diagnostics;
using Hhs.Actors.Collections;
using Hhs.Browser.Tests.Deployed;
using Hhs.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Bench.Login;

/// <summary>A new device's download before and after a long history is forgotten, compared with a map that only ever had the present items.</summary>
internal static class ForgetScenario
{
    public static async Task RunAsync(TextWriter output, int changes, int items)
    {
        await using var app = await LocalApp.StartAsync(hhs => hhs.AddMaps<Card>("boards"));
        var boards = app.Services.GetRequiredService<IReplicatedMaps<Card>>();
        int rounds = changes / items;
        await WriteAsync(boards["new"], items, rounds);
        for (int round = 1; round <= rounds; round++) await WriteAsync(boards["old"], items, round);

        long ofNew = await DownloadAsync(app, "boards/new");
        long before = await DownloadAsync(app, "boards/old");
        var clock = Stopwatch.StartNew();
        await boards.ForgetHistoryAsync("old");
        var forgetting = clock.Elapsed;
        await app.Services.GetRequiredService<HhsStorage>().ScrubAsync();
        var scrubbing = clock.Elapsed - forgetting;
        long after = await DownloadAsync(app, "boards/old");

        output.WriteLine("| a new device downloads | KiB | ratio |");
        output.WriteLine("|---|---:|---:|");
        (string, long)[] rows = [($"{items} new items", ofNew), ($"{changes} changes to them", before), ("the same after forgetting", after)];
        foreach (var (row, bytes) in rows) output.WriteLine($"| {row} | {bytes >> 10} | {(double)bytes / ofNew:0.00} |");
        output.WriteLine($"Forgetting takes {forgetting.TotalSeconds:0.00} s, and scrubbing {scrubbing.TotalSeconds:0.00} s.");
    }

    private static Task WriteAsync(IReplicatedMap<Card> board, int items, int round) =>
        Task.WhenAll(Enumerable.Range(0, items).Select(item => board.PutAsync($"{item}", new($"card {item}, version {round}"))));

    // A writer's board opens when its grant has arrived, which follows all earlier entries.
    private static async Task<long> DownloadAsync(LocalApp app, string name)
    {
        long before = app.BytesSent;
        await using var device = await app.LogInAsync(name);
        await device.WhenAsync(state => state.Access == Access.Write, TimeSpan.FromMinutes(10));
        if ((await device.Board.ToDictionaryAsync()).Count == 0) throw new InvalidOperationException("the board has opened without its items");
        return app.BytesSent - before;
    }
}
