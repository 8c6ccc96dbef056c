using System.Diagnostics;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Bench.Peers;
using Hhs.Bench.Runner;

namespace Hhs.Bench.GroupAims;

/// <summary>Measures a write's way through a relay: the author's wait, and the relay's work.</summary>
internal static class RelayRows
{
    /// <summary>Compares the time until a group's write is final with the time until the relay has stored a space's. All stores are on disk.</summary>
    /// <remarks>The space's time is taken in the relay, because it delays its receipts. So only the group's time includes the way back.</remarks>
    public static async Task<Comparison[]> MeasureFinalAsync(GroupAimsOptions options, string folder)
    {
        await using var relay = await HhsNode.StartAsync(
            new() { DataDirectory = Path.Combine(folder, "relay"), Listen = [new("ws://127.0.0.1:0")], Relay = new() { Enabled = true } });
        string address = $"{relay.Address()}";
        await using var group = await Forum.StartAsync(Format.Group, address, guests: 1, folder);
        await using var space = await Forum.StartAsync(Format.Space, address, guests: 1, folder);
        using var commits = new NodeCommits();

        Figures final = new(), stored = new(), receipts = new();
        for (int write = -options.Writes; write < options.Rounds * options.Writes; write++)
        {
            double untilFinal = await TimeAsync(group, outcome => outcome.WhenFinalAsync()), untilStored = await TimeUntilStoredAsync(space, commits);
            if (write < 0) continue;   // The first round warms up.
            final.Add(untilFinal);
            stored.Add(untilStored);
        }
        for (int round = 0; round < options.Rounds; round++) receipts.Add(await TimeAsync(space, WhenDeliveredAsync));
        return [new("elapsed time until a write is final, ms", "1.5 x", final, ("stored in the relay", stored), ("its receipt", receipts))];
    }

    /// <summary>Compares the processor time of two relays in their own processes. The members' stores are in memory.</summary>
    public static async Task<Comparison[]> MeasureWorkAsync(GroupAimsOptions options, string folder)
    {
        string devices = RamDisk.CreateFolder(bytesNeeded: options.Online * (8L << 20)).FullName;
        using var sealing = await OwnRelay.StartAsync(Directory.CreateDirectory(Path.Combine(folder, "sealing")).FullName, "hhs {}");
        using var storing = await OwnRelay.StartAsync(Directory.CreateDirectory(Path.Combine(folder, "storing")).FullName, "hhs {}");
        await using var group = await Forum.StartAsync(Format.Group, $"{sealing.Address}", options.Online, devices);
        await using var space = await Forum.StartAsync(Format.Space, $"{storing.Address}", options.Online, devices);

        Figures ours = new(), theirs = new();
        for (int round = -1; round < options.Rounds; round++)
        {
            double sealedWrite = await WorkOfAsync(sealing, group), storedWrite = await WorkOfAsync(storing, space);
            if (round < 0) continue;
            ours.Add(sealedWrite);
            theirs.Add(storedWrite);
        }
        return [new($"a relay's time for a write, with {options.Online} members online, ms", "1.5 x", ours, ("space", theirs))];
    }

    private static async Task<double> TimeAsync(Forum forum, Func<TransactionOutcome, Task> wait)
    {
        await Task.Delay(Pause);
        long start = Stopwatch.GetTimestamp();
        await wait(await forum.Guests[0].PostAsync(forum.NextNumber()));
        return Stopwatch.GetElapsedTime(start).TotalMilliseconds;
    }

    private static async Task<double> TimeUntilStoredAsync(Forum space, NodeCommits commits)
    {
        await Task.Delay(Pause);
        var (commit, start) = (commits.NextAsync(), Stopwatch.GetTimestamp());
        await space.Guests[0].PostAsync(space.NextNumber());
        return Stopwatch.GetElapsedTime(start, await commit).TotalMilliseconds;
    }

    private static async Task WhenDeliveredAsync(TransactionOutcome outcome)
    {
        while (!await outcome.IsDeliveredAsync()) await Task.Delay(1);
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
