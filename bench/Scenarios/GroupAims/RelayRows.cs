using System.Diagnostics;
using Hhs.Actors.Node;
using Hhs.Bench.Peers;
using Hhs.Bench.Runner;

namespace Hhs.Bench.GroupAims;

/// <summary>Measures a write's way through a relay: the author's wait, and the relay's work.</summary>
internal static class RelayRows
{
    /// <summary>Measures the time until a write is final. All stores are on disk.</summary>
    public static async Task<Comparison[]> MeasureFinalAsync(GroupAimsOptions options, string folder)
    {
        await using var relay = await HhsNode.StartAsync(
            new() { DataDirectory = Path.Combine(folder, "relay"), Listen = [new("ws://127.0.0.1:0")], Relay = new() { Enabled = true } });
        await using var group = await Forum.StartAsync($"{relay.Address()}", guests: 1, folder);

        Figures final = new();
        for (int write = -options.Writes; write < options.Rounds * options.Writes; write++)
        {
            double untilFinal = await TimeUntilFinalAsync(group);
            if (write >= 0) final.Add(untilFinal);   // The first round warms up.
        }
        return [new("elapsed time until a write is final, ms", "", final)];
    }

    /// <summary>Measures the processor time of a relay in its own process. The members' stores are in memory.</summary>
    public static async Task<Comparison[]> MeasureWorkAsync(GroupAimsOptions options, string folder)
    {
        string devices = RamDisk.CreateFolder(bytesNeeded: options.Online * (8L << 20)).FullName;
        using var relay = await OwnRelay.StartAsync(Directory.CreateDirectory(Path.Combine(folder, "sealing")).FullName, "hhs {}");
        await using var group = await Forum.StartAsync($"{relay.Address}", options.Online, devices);

        Figures work = new();
        for (int round = -1; round < options.Rounds; round++)
        {
            double write = await WorkOfAsync(relay, group);
            if (round >= 0) work.Add(write);
        }
        return [new($"a relay's time for a write, with {options.Online} members online, ms", "", work)];
    }

    private static async Task<double> TimeUntilFinalAsync(Forum forum)
    {
        await Task.Delay(Pause);
        long start = Stopwatch.GetTimestamp();
        await (await forum.Guests[0].PostAsync(forum.NextNumber())).WhenFinalAsync();
        return Stopwatch.GetElapsedTime(start).TotalMilliseconds;
    }

    private static async Task<double> WorkOfAsync(OwnRelay relay, Forum forum)
    {
        relay.Process.Refresh();
        var before = relay.Process.TotalProcessorTime;
        await forum.PostInTurnAsync();
        await Task.Delay(TimeForReceipts);
        relay.Process.Refresh();
        return (relay.Process.TotalProcessorTime - before).TotalMilliseconds / forum.Guests.Count;
    }

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10), TimeForReceipts = TimeSpan.FromMilliseconds(300);
}
