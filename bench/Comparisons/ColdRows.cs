using System.Diagnostics;
using System.Globalization;
using Hhs.Actors.Journal;

namespace Hhs.Bench.Peers;

/// <summary>What people meet, who do not warm up first: each measurement in processes that have done nothing before, on both sides.</summary>
internal static class ColdRows
{
    public static async Task<IEnumerable<Comparison>> FetchAsync(Bench bench)
    {
        var lines = new List<Comparison>();
        foreach (var (count, goal) in ((int, string)[])[(10_000, "1.3 x"), (50_000, "1.2 x"), (200_000, "1.2 x")])
        {
            string data = bench.NewFolder();
            var history = Histories.Set(count, 1, Bench.Element);
            using (var journal = SqliteJournal.Open(Path.Combine(data, "store.db"))) Histories.Store(history, journal);
            using var server = new ColdProcess("signed-node", data, $"{history[0].Hash}");
            string address = await server.LineAsync();
            Figures ours = new(), used = new(), theirs = new(), usedThere = new();
            var servers = bench.Start("yjs");
            try
            {
                var served = servers.Count > 0 ? await servers[0].Library.AskAsync("serve", ("count", count), ("folder", bench.NewFolder())) : null;
                for (int round = 0; round < Rounds; round++)
                {
                    using (var client = new ColdProcess("peers-fetch", bench.NewFolder(), address, $"{history[0].Hash}", $"{count}"))
                    {
                        double[] figures = await client.FiguresAsync();
                        ours.Add(figures[0]);
                        used.Add(figures[1]);
                    }
                    foreach (var (_, library) in bench.Start("yjs"))
                    {
                        using (library)
                        {
                            theirs.Add((await library.AskAsync(
                                "sync", ("port", served!["port"]), ("count", count), ("folder", bench.NewFolder())))["ms"]!.GetValue<double>() / 1000);
                            usedThere.Add(Used(library));
                        }
                    }
                }
            }
            finally
            {
                foreach (var (_, library) in servers) library.Dispose();
            }
            lines.Add(new($"fetch of {count:N0} in a new process, s", goal, ours, ("yjs", theirs)));
            lines.Add(new("its processor time, s", "1.3 x", used, ("yjs", usedThere)));
        }
        return lines;
    }

    public static async Task<IEnumerable<Comparison>> LiveAsync(Bench bench)
    {
        var lines = new List<Comparison>();
        foreach (int count in (int[])[200, 1_500])
        {
            Figures p50 = new(), p99 = new(), used = new(), flushes = new(), theirP50 = new(), theirP99 = new(), theirUsed = new();
            for (int round = 0; round < Rounds; round++)
            {
                using (var reader = new ColdProcess("peers-hear", bench.NewFolder(), $"{count}"))
                {
                    string[] where = (await reader.LineAsync()).Split(' ');
                    using var writer = new ColdProcess("peers-write", bench.NewFolder(), where[0], where[1], $"{count}");
                    double[] heard = await reader.FiguresAsync();
                    p50.Add(heard[0]);
                    p99.Add(heard[1]);
                    used.Add((heard[2] + (await writer.FiguresAsync())[0]) * 1000 / count);
                }
                flushes.Add(await TwoFlushesAsync(bench.NewFolder()));
                var both = bench.Start("yjs", "yjs");
                if (both.Count == 0) continue;
                using var server = both[0].Library;
                using var client = both[1].Library;
                var served = await server.AskAsync("serve", ("count", 0), ("folder", bench.NewFolder()));
                await client.AskAsync("write", ("port", served["port"]), ("count", count), ("wait", 5));
                var delays = new List<double>();
                while (delays.Count < count) delays.AddRange((await server.AskAsync("heard"))["delays"]!.AsArray().Select(delay => delay!.GetValue<double>()));
                delays.Sort();
                theirP50.Add(delays[count / 2]);
                theirP99.Add(delays[count * 99 / 100]);
                theirUsed.Add((Used(server) + Used(client)) * 1000 / count);
            }
            lines.Add(new($"{count:N0} live changes between new processes: processor time of each, both sides, ms", "2", used, ("yjs", theirUsed)));
            lines.Add(new("two flushes of this disk, p50, ms", "", flushes));
            lines.Add(new("heard elsewhere, p50, ms", "two flushes + 0.5", p50, ("yjs", theirP50)));
            lines.Add(new("heard elsewhere, p99, ms", "3 x p50", p99, ("yjs", theirP99)));
        }
        return lines;
    }

    /// <summary><c>hhs add</c> on a store that no node has open.</summary>
    public static async Task<IEnumerable<Comparison>> AddAsync(Bench bench)
    {
        string data = bench.NewFolder();
        var taken = new Figures();
        await RunAsync("create", "set", "list");
        for (int i = 0; i < 10; i++) taken.Add(await RunAsync("add", "list", $"item {i}"));
        return [new("hhs add without a running node, s", "0.2", taken)];

        async Task<double> RunAsync(params string[] command)
        {
            long began = Stopwatch.GetTimestamp();
            using var process = Process.Start(OwnProcess.Of("hhs", [.. command, "--data", data]))!;
            await process.StandardOutput.ReadToEndAsync();
            await process.WaitForExitAsync();
            return process.ExitCode == 0 ? Stopwatch.GetElapsedTime(began).TotalSeconds : throw new InvalidOperationException($"hhs {command[0]} failed");
        }
    }

    // A change is heard when it is on the disk of both sides. At the pace of the changes, with about what each writes.
    private static async Task<double> TwoFlushesAsync(string folder)
    {
        await using var file = File.Create(Path.Combine(folder, "flushed"));
        var taken = new List<double>();
        for (int i = 0; i < 200; i++)
        {
            await Task.Delay(5);
            long began = Stopwatch.GetTimestamp();
            file.Write(new byte[16 << 10]);
            file.Flush(flushToDisk: true);
            taken.Add(2 * Stopwatch.GetElapsedTime(began).TotalMilliseconds);
        }
        taken.Sort();
        return taken[taken.Count / 2];
    }

    private static double Used(Library library)
    {
        library.Process.Refresh();
        return library.Process.TotalProcessorTime.TotalSeconds;
    }

    private const int Rounds = 3;
}

/// <summary>A scenario of this program in a process by itself, which is told to end when this is disposed of.</summary>
internal sealed class ColdProcess : IDisposable
{
    private readonly Process _process;

    public ColdProcess(params string[] scenario)
    {
        var start = OwnProcess.Of("Hhs.Bench", scenario);
        start.RedirectStandardInput = true;
        _process = Process.Start(start)!;
    }

    public async Task<string> LineAsync() => await _process.StandardOutput.ReadLineAsync() ?? throw new InvalidOperationException("the process has ended");

    public async Task<double[]> FiguresAsync() => [.. (await LineAsync()).Split(' ').Select(figure => double.Parse(figure, CultureInfo.InvariantCulture))];

    public void Dispose()
    {
        _process.StandardInput.Close();
        _process.WaitForExit();
        _process.Dispose();
    }
}
