using System.Diagnostics;
using System.Globalization;
using System.Net.WebSockets;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Bench.Peers;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Doors;

namespace Hhs.Bench.BlindRelay;

/// <summary>
/// Costs of calls through a relay: round trips, memory of a node that stands by, and the processor's time of what is passed on. The relay is a process of its
/// own.
/// </summary>
internal static class BlindRelayCosts
{
    public static async Task RunAsync(TextWriter output, int seconds)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(10));
        var start = OwnProcess.Of("Hhs.Bench", "doors-relay");
        start.RedirectStandardInput = true;
        using var relay = Process.Start(start)!;
        try
        {
            string[] address = (await relay.StandardOutput.ReadLineAsync() ?? throw new InvalidOperationException("the relay did not start")).Split(' ');
            var (key, at) = (new KeyId(ContentHash.Parse(address[0])), new Uri(address[1]));
            await RoundTripsAsync(output, key, at, patience.Token);
            await PassAsync(output, relay, key, at, seconds, patience.Token);
            await StandAsync(output, relay, key, at, patience.Token);
        }
        finally
        {
            relay.StandardInput.Close();
            await relay.WaitForExitAsync();
        }
    }

    /// <summary>The relay, without a bound on what it passes on.</summary>
    public static async Task RelayAsync()
    {
        var doors = new DoorSettings { BytesPerSecondMax = int.MaxValue, NodesPerNetworkMax = Waiting + 10, CallsPerMinuteMax = 1000 };
        await using var node = await HhsNode.StartAsync(new()
        {
            Listen = [new("ws://127.0.0.1:0")], Relay = new() { Blind = true, Doors = doors }, Transport = new() { InboundMax = Waiting + 100 },
        });
        Console.WriteLine($"{node.KeyId} {node.Listening[0]}");
        while (await Console.In.ReadLineAsync() is not null)
        {
            using var self = Process.GetCurrentProcess();
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
                $"{GC.GetTotalMemory(forceFullCollection: true)} {self.WorkingSet64} {self.TotalProcessorTime.TotalSeconds:R}"));
        }
    }

    // Until the WebSocket is open: what follows is the same for both, over a longer way.
    private static async Task RoundTripsAsync(TextWriter output, KeyId key, Uri at, CancellationToken cancel)
    {
        using var far = new DelayedLink(at.Port, RoundTrip);
        using var node = await StandingNode.StandAsync(key, new($"ws://127.0.0.1:{far.Port}"), cancel);
        var (direct, through) = (new List<double>(), new List<double>());
        for (int i = 0; i < Calls; i++)
        {
            long started = Stopwatch.GetTimestamp();
            using var socket = new ClientWebSocket();
            await socket.ConnectAsync(new($"ws://127.0.0.1:{far.Port}"), cancel);
            direct.Add(Stopwatch.GetElapsedTime(started) / RoundTrip);
            started = Stopwatch.GetTimestamp();
            await node.CallAsync(cancel);
            through.Add(Stopwatch.GetElapsedTime(started) / RoundTrip);
        }
        output.WriteLine($"a connection is open after {direct.Min():0.0} round trips of {RoundTrip.TotalMilliseconds:0} ms, "
            + $"and after {through.Min():0.0} through a door");
    }

    private static async Task PassAsync(TextWriter output, Process relay, KeyId key, Uri at, int seconds, CancellationToken cancel)
    {
        using var node = await StandingNode.StandAsync(key, at, cancel);
        var pair = await node.CallAsync(cancel);
        _ = pair.SwallowAsync(cancel);
        using var ending = new CancellationTokenSource();
        var sending = pair.SendAllAsync(ending.Token);
        await Task.Delay(TimeSpan.FromSeconds(1), cancel);   // its code is compiled by then
        var (before, swallowed, started) = (await MeasureAsync(relay), pair.Swallowed, Stopwatch.GetTimestamp());
        await Task.Delay(TimeSpan.FromSeconds(seconds), cancel);
        var after = await MeasureAsync(relay);
        double megabytes = (pair.Swallowed - swallowed) / 1e6;
        output.WriteLine($"without a bound one connection gets {megabytes / Stopwatch.GetElapsedTime(started).TotalSeconds:0} MB/s through, "
            + $"and {megabytes / (after.Processor - before.Processor):0} MB for each second of the relay's processor time");
        await ending.CancelAsync();
        await sending;
    }

    private static async Task StandAsync(TextWriter output, Process relay, KeyId key, Uri at, CancellationToken cancel)
    {
        var before = await MeasureAsync(relay);
        var nodes = new List<StandingNode>();
        foreach (var some in Enumerable.Range(0, Waiting).Chunk(20))
            nodes.AddRange(await Task.WhenAll(some.Select(_ => StandingNode.StandAsync(key, at, cancel))));
        var after = await MeasureAsync(relay);
        output.WriteLine($"{Waiting} nodes stand by: {(after.Resident - before.Resident) / 1024 / Waiting:0} KiB resident "
            + $"and {(after.Heap - before.Heap) / 1024 / Waiting:0} KiB of managed heap each");
        foreach (var node in nodes) node.Dispose();
    }

    private static async Task<(double Heap, double Resident, double Processor)> MeasureAsync(Process relay)
    {
        await relay.StandardInput.WriteLineAsync("memory");
        string line = await relay.StandardOutput.ReadLineAsync() ?? throw new InvalidOperationException("the relay has ended");
        double[] said = [.. line.Split(' ').Select(text => double.Parse(text, CultureInfo.InvariantCulture))];
        return (said[0], said[1], said[2]);
    }

    private const int Waiting = 1000;
    private const int Calls = 5;
    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(400);
}
