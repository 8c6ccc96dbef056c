using System.Diagnostics;
using Hhs.Actors.Node;

namespace Hhs.Bench.BlindRelay;

/// <summary>A relay that passes callers on: 50 connections on which little is said, alone and beside one that sends all it can.</summary>
internal static class DoorsScenario
{
    public static async Task RunAsync(TextWriter output, int seconds)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(10));
        await using var relay = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Relay = new() { Blind = true } });
        using var door = await StandingNode.StandAsync(relay.KeyId, relay.Listening[0], patience.Token);
        var quiet = new List<PassedPair>();
        for (int i = 0; i < QuietPairs; i++) quiet.Add(await door.CallAsync(patience.Token));
        var busy = await door.CallAsync(patience.Token);
        foreach (var pair in quiet) _ = pair.EchoAsync(patience.Token);
        _ = busy.SwallowAsync(patience.Token);

        var (alone, beside) = (new List<double>(), new List<double>());
        for (int round = 0; round < Rounds; round++)
        {
            alone.Add(Percentile99(await AskAllAsync(quiet, seconds, patience.Token)));
            using var ending = new CancellationTokenSource();
            var (sending, started, before) = (busy.SendAllAsync(ending.Token), Stopwatch.GetTimestamp(), busy.Swallowed);
            beside.Add(Percentile99(await AskAllAsync(quiet, seconds, patience.Token)));
            double rate = (busy.Swallowed - before) / Stopwatch.GetElapsedTime(started).TotalSeconds / (1 << 20);
            await ending.CancelAsync();
            await sending;
            output.WriteLine($"round {round + 1}: 99 of 100 answers come within {alone[^1]:0.0} ms, "
                + $"and within {beside[^1]:0.0} ms beside a connection that gets {rate:0.0} MiB/s through");
        }
        output.WriteLine($"median: {Median(alone):0.0} ms alone, {Median(beside):0.0} ms beside it: {Median(beside) / Median(alone):0.0} times as long");
    }

    private static async Task<List<double>> AskAllAsync(List<PassedPair> pairs, int seconds, CancellationToken cancel)
    {
        var until = TimeSpan.FromSeconds(seconds);
        long started = Stopwatch.GetTimestamp();
        var times = await Task.WhenAll(pairs.Select(async (pair, i) =>
        {
            var taken = new List<double>();
            await Task.Delay(BetweenQuestions * i / pairs.Count, cancel);   // not all at one moment
            while (Stopwatch.GetElapsedTime(started) < until)
            {
                taken.Add(await pair.AskAsync(cancel));
                await Task.Delay(BetweenQuestions, cancel);
            }
            return taken;
        }));
        return [.. times.SelectMany(all => all)];
    }

    private static double Percentile99(List<double> times) => times.Order().ElementAt(times.Count * 99 / 100);

    private static double Median(List<double> values) => values.Order().ElementAt(values.Count / 2);

    private const int QuietPairs = 50;
    private const int Rounds = 5;
    private static readonly TimeSpan BetweenQuestions = TimeSpan.FromMilliseconds(100);
}
