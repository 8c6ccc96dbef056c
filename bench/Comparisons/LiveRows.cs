using System.Diagnostics;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;

namespace Hhs.Bench.Peers;

/// <summary>Two who are connected: how soon one hears of what the other changes, and what it costs to have nothing to say.</summary>
internal static class LiveRows
{
    public static async Task<IEnumerable<Comparison>> LiveAsync(Bench bench)
    {
        Figures p50 = new(), p99 = new();
        var theirs = Names.Select(n => (Name: n, P50: new Figures(), P99: new Figures())).ToArray();
        await using var writer = await HhsNode.StartAsync(new() { DataDirectory = bench.NewFolder(), Listen = [new("ws://127.0.0.1:0")] });
        await using var reader = await HhsNode.StartAsync(new() { DataDirectory = bench.NewFolder(), Peers = [writer.Address()] });
        var set = await writer.Objects.CreateAsync<SetHandle>();
        var copy = await reader.FollowAsync<SetHandle>(set.Id);
        await copy.WhenHereAsync();
        await using var heard = copy.ChangesAsync().GetAsyncEnumerator();
        await set.AddAsync("first");
        await heard.MoveNextAsync();

        var servers = bench.Start(Names);
        var clients = bench.Start(Names);
        try
        {
            var served = new System.Text.Json.Nodes.JsonNode[servers.Count];
            for (int i = 0; i < served.Length; i++) served[i] = await servers[i].Library.AskAsync("serve", ("count", 0), ("folder", bench.NewFolder()));
            for (int round = 0; round <= Rounds; round++)
            {
                Take(await OursAsync(round), p50, p99);
                for (int i = 0; i < served.Length; i++)
                {
                    await clients[i].Library.AskAsync("write", ("port", served[i]["port"]), ("name", served[i]["name"]), ("count", Changes), ("wait", WaitMs));
                    var delays = new List<double>();
                    while (delays.Count < Changes)
                        delays.AddRange((await servers[i].Library.AskAsync("heard"))["delays"]!.AsArray().Select(d => d!.GetValue<double>()));
                    Take([.. delays], theirs[i].P50, theirs[i].P99);
                }

                void Take(double[] delays, Figures median, Figures last)
                {
                    if (round == 0) return;   // code is compiled
                    Array.Sort(delays);
                    median.Add(delays[delays.Length / 2]);
                    last.Add(delays[delays.Length * 99 / 100]);
                }
            }
        }
        finally
        {
            foreach (var (_, library) in servers.Concat(clients)) library.Dispose();
        }
        return
        [
            new("a live change, p50, ms", "1.5 x", p50, [.. theirs.Select(t => (t.Name, t.P50))]),
            new("a live change, p99, ms", "3 x", p99, [.. theirs.Select(t => (t.Name, t.P99))]),
        ];

        async Task<double[]> OursAsync(int round)
        {
            double[] delays = new double[Changes];
            for (int i = 0; i < Changes; i++)
            {
                long made = Stopwatch.GetTimestamp();
                var write = set.AddAsync($"change {round} {i}");
                await heard.MoveNextAsync();
                delays[i] = Stopwatch.GetElapsedTime(made).TotalMilliseconds;
                await write;
                await Task.Delay(WaitMs);
            }
            return delays;
        }
    }

    /// <summary>The command <c>hhs serve</c> with one object and one peer, beside a server of y-websocket with one document and one client.</summary>
    public static async Task<IEnumerable<Comparison>> IdleAsync(Bench bench)
    {
        string data = bench.NewFolder();
        Hhs.Model.Hashing.ContentHash id;
        await using (var node = await HhsNode.StartAsync(new() { DataDirectory = data })) id = (await node.Objects.CreateAsync<SetHandle>()).Id;
        var start = OwnProcess.Of("hhs", "serve", "--data", data, "--listen", "ws://127.0.0.1:0");
        using var server = Process.Start(start)!;
        var libraries = bench.Start("yjs", "yjs");
        try
        {
            string[] words = (await server.StandardOutput.ReadLineAsync() ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries);
            var address = PeerAddress.Parse(words[^1]);
            await using var reader = await HhsNode.StartAsync(new() { DataDirectory = bench.NewFolder(), Peers = [address] });
            await (await reader.FollowAsync<SetHandle>(id)).WhenHereAsync();
            if (libraries.Count > 0)
            {
                var served = await libraries[0].Library.AskAsync("serve", ("count", 0), ("folder", bench.NewFolder()));
                await libraries[1].Library.AskAsync("stay", ("port", served["port"]));
            }
            await Task.Delay(TimeSpan.FromMinutes(1));   // until nothing is left to do, and no code to be compiled

            Process[] idle = [server, .. libraries.Take(1).Select(l => l.Library.Process)];
            double[] before = [.. idle.Select(Used)];
            await Task.Delay(TimeSpan.FromSeconds(IdleSeconds));
            Figures[] shares = [.. idle.Select(_ => new Figures())];
            for (int i = 0; i < idle.Length; i++) shares[i].Add((Used(idle[i]) - before[i]) / IdleSeconds * 100);
            return [new("an idle node, % of a core", "0.2", shares[0], [.. shares.Skip(1).Select(s => ("yjs", s))])];
        }
        finally
        {
            server.Kill();
            foreach (var (_, library) in libraries) library.Dispose();
        }
    }

    private static double Used(Process process)
    {
        process.Refresh();
        return process.TotalProcessorTime.TotalSeconds;
    }

    private static readonly string[] Names = ["yjs", "automerge"];
    private const int Rounds = 3;
    private const int Changes = 500;
    private const int WaitMs = 5;
    private const int IdleSeconds = 30;
}
