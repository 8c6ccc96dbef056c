using System.Diagnostics;
using System.Net;
using Hhs.Actors.Tests;

namespace Hhs.Cluster.Tests.Partitions;

/// <summary>Both sides of a cut live and are written to. What either acknowledged is never lost, and no log forks.</summary>
/// <remarks>The third node is the minority. Times that are printed are for the hasty settings of <see cref="PartitionCluster"/>.</remarks>
[Collection(AloneCollection.Name)]
[Trait("Category", "Long"), Trait("Category", "Alone")]
public sealed class PartitionTests(PartitionCluster cluster) : IClassFixture<PartitionCluster>
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_node_cut_off_from_the_cluster_and_the_database_acknowledges_no_new_write_and_exits()
    {
        await cluster.WholeAsync();
        await using var load = await PartitionLoad.StartAsync(cluster);

        cluster.CutOff(node: 2, cut: true, [.. Others, PartitionCluster.Database]);
        long cut = Stopwatch.GetTimestamp();   // Writes go on until the cut is complete.

        await Task.WhenAll(load.MinorityEndsAsync(cut), load.MajorityTakesOverAsync(cut));
        Assert.All(load.Minority, w => Assert.InRange(w.CountSince(cut), 0, 1));   // what was under way when it was cut
        await load.HealAsync(cut);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Release"), Trait("Category", "Soak")]
    public async Task The_database_refuses_writes_of_a_node_that_is_cut_off_from_the_cluster_once_the_majority_has_taken_over()
    {
        await cluster.WholeAsync(slow: 2);
        await using var load = await PartitionLoad.StartAsync(cluster);

        long cut = Stopwatch.GetTimestamp();
        cluster.CutOff(node: 2, cut: true, Others);

        await load.MajorityTakesOverAsync(cut);
        Assert.False(cluster[2].Ended.IsCompleted, "the minority still runs");
        await Eventually.Holds(async () => await cluster[2].MetricAsync("hhs_journal_fenced") > 0, "the database has refused the old writer");
        load.Say($"{await cluster[2].MetricAsync("hhs_journal_fenced")} commits of the minority refused, {load.Minority.Sum(w => w.CountSince(cut))} writes acknowledged there since the cut");
        foreach (int node in (int[])[0, 1]) load.Say($"{await cluster[node].MetricAsync("hhs_journal_fenced")} commits of node {node} refused");
        cluster.CutOff(node: 2, cut: false, Others);
        await load.MinorityEndsAsync(cut);
        await load.HealAsync(cut);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Release"), Trait("Category", "Soak")]
    public async Task A_node_that_can_receive_but_not_send_exits_and_the_majority_takes_over()
    {
        await cluster.WholeAsync();
        await using var load = await PartitionLoad.StartAsync(cluster);

        long cut = Stopwatch.GetTimestamp();
        foreach (var other in Others) cluster.CutOneWay(PartitionCluster.AddressOf(2), other, cut: true);

        await Task.WhenAll(load.MinorityEndsAsync(cut), load.MajorityTakesOverAsync(cut));
        await load.HealAsync(cut);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Release"), Trait("Category", "Soak")]
    public async Task Network_cuts_shorter_than_the_failure_detectors_timeout_remove_no_node()
    {
        await cluster.WholeAsync();
        await using var load = await PartitionLoad.StartAsync(cluster);
        long began = Stopwatch.GetTimestamp();
        for (int i = 0; i < 3; i++)
        {
            cluster.CutOff(node: 2, cut: true, Others);
            await Task.Delay(ShorterThanTheDetector, TestContext.Current.CancellationToken);   // the fault itself
            cluster.CutOff(node: 2, cut: false, Others);
            long mended = Stopwatch.GetTimestamp();
            await load.AllAreWrittenAsync(mended);
        }
        for (int i = 0; i < PartitionCluster.Count; i++) Assert.False(cluster[i].Ended.IsCompleted, $"node {i} runs");
        load.Say($"three cuts of 0.7 s: {load.Majority.Concat(load.Minority).Sum(w => w.Unknown)} writes with unknown outcome, {load.Majority.Concat(load.Minority).Sum(w => w.CountSince(began))} acknowledged");
        await load.HealAsync(began);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Release"), Trait("Category", "Soak")]
    public async Task An_unreachable_database_removes_no_node_from_the_cluster()
    {
        await cluster.WholeAsync();
        await using var load = await PartitionLoad.StartAsync(cluster);
        long away = Stopwatch.GetTimestamp();
        for (int i = 0; i < PartitionCluster.Count; i++) cluster.CutOff(i, cut: true, PartitionCluster.Database);
        // Reading the store blocks threads; the nodes are to hear one another nevertheless.
        var reading = Enumerable.Range(0, 12 * PartitionCluster.Count).Select(i => ControlSocket.RunAsync(cluster[i % PartitionCluster.Count].Folder, Eventually.Patience, "list", "--json"));
        var read = Task.WhenAll(reading);
        await Task.Delay(TwiceTheDetector, TestContext.Current.CancellationToken);   // the fault itself
        for (int i = 0; i < PartitionCluster.Count; i++) cluster.CutOff(i, cut: false, PartitionCluster.Database);
        long back = Stopwatch.GetTimestamp();
        await load.AllAreWrittenAsync(back);
        var late = Enumerable.Range(0, PartitionCluster.Count).Max(i => cluster[i].LatestHeartbeat);
        load.Say($"away for {TwiceTheDetector.TotalSeconds} s: all sets are written again {Stopwatch.GetElapsedTime(back).TotalSeconds:0.0} s later; heartbeats were apart {late.TotalSeconds:0.0} s at most");
        Assert.True(late < PartitionCluster.HeartbeatPause, $"heartbeats were {late} apart");
        await read;
        for (int i = 0; i < PartitionCluster.Count; i++) Assert.False(cluster[i].Ended.IsCompleted, $"node {i} runs");
        await load.HealAsync(away);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Release"), Trait("Category", "Soak")]
    public async Task A_paused_node_acknowledges_only_stored_writes_and_exits_after_it_resumes()
    {
        await cluster.WholeAsync();
        await using var load = await PartitionLoad.StartAsync(cluster);

        long paused = Stopwatch.GetTimestamp();
        cluster[2].Pause();
        await load.MajorityTakesOverAsync(paused);
        long woke = Stopwatch.GetTimestamp();
        cluster[2].Wake();

        await load.MinorityEndsAsync(woke);
        load.Say($"{load.Minority.Sum(w => w.CountSince(woke))} writes acknowledged by the paused node after it woke");
        await load.HealAsync(paused);
    }

    private static IPAddress[] Others => [PartitionCluster.AddressOf(0), PartitionCluster.AddressOf(1)];

    private static readonly TimeSpan ShorterThanTheDetector = TimeSpan.FromMilliseconds(700);
    private static readonly TimeSpan TwiceTheDetector = 2 * PartitionCluster.HeartbeatPause;
}
