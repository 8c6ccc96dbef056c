using System.Diagnostics;
using System.Globalization;
using Hhs.Sqlite;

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
                            var answer = await library.AskAsync("sync", ("port", served!["port"]), ("count", count), ("folder", bench.NewFolder()));
                            if (answer["count"]!.GetValue<int>() != count) throw new InvalidOperationException($"yjs has {answer["count"]} of {count}");
                            theirs.Add(answer["ms"]!.GetValue<double>() / 1000);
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

    /// <summary>One change every 5 ms, from a writer's process to a reader's. Only our side flushes each change, on both ends.</summary>
    public static async Task<IEnumerable<Comparison>> LiveAsync(Bench bench)
    {
        LiveFigures ours = new("ours");
        LiveFigures[] theirs = bench.Others ? [new("yjs"), new("automerge")] : [];
        var flushes = new Figures();
        for (int round = 0; round < Rounds; round++)
        {
            await MeasureOurLiveAsync(bench, ours);
            flushes.Add(await TwoFlushesAsync(bench.NewFolder()));
            foreach (var library in theirs) await MeasureTheirLiveAsync(bench, library);
        }
        return
        [
            Line($"{LiveChanges} live changes between new processes: processor time of each, both sides, ms", "2", side => side.Processor),
            new("two flushes of this disk, p50, ms", "", flushes),
            Line("heard elsewhere, p50, ms", "two flushes + 0.5", side => side.P50),
            Line("heard elsewhere, p99, ms", "3 x p50", side => side.P99),
        ];

        Comparison Line(string what, string goal, Func<LiveFigures, Figures> of) =>
            new(what, goal, of(ours), [.. theirs.Select(library => (library.Name, of(library)))]);
    }

    private static async Task MeasureOurLiveAsync(Bench bench, LiveFigures figures)
    {
        using var reader = new ColdProcess("peers-hear", bench.NewFolder(), $"{LiveChanges}");
        string[] where = (await reader.LineAsync()).Split(' ');
        using var writer = new ColdProcess("peers-write", bench.NewFolder(), where[0], where[1], $"{LiveChanges}");
        double[] heard = await reader.FiguresAsync();
        figures.Add(heard[0], heard[1], heard[2] + (await writer.FiguresAsync())[0]);
    }

    private static async Task MeasureTheirLiveAsync(Bench bench, LiveFigures figures)
    {
        using Library server = new(figures.Name), client = new(figures.Name);
        var served = await server.AskAsync("serve", ("count", 0), ("folder", bench.NewFolder()));
        await client.AskAsync("write", ("port", served["port"]), ("name", served["name"]), ("count", LiveChanges), ("wait", 5));
        var delays = new List<double>();
        while (delays.Count < LiveChanges) delays.AddRange((await server.AskAsync("heard"))["delays"]!.AsArray().GetValues<double>());
        delays.Sort();
        figures.Add(delays[LiveChanges / 2], delays[LiveChanges * 99 / 100], Used(server) + Used(client));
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

    private sealed record LiveFigures(string Name)
    {
        public Figures P50 { get; } = new();

        public Figures P99 { get; } = new();

        public Figures Processor { get; } = new();

        public void Add(double p50, double p99, double processorSeconds)
        {
            P50.Add(p50);
            P99.Add(p99);
            Processor.Add(processorSeconds * 1000 / LiveChanges);
        }
    }

    private const int Rounds = 3;
    private const int LiveChanges = 500;
}

/// <summary>A scenario of this program in a process by itself, which is told to end when this is disposed of.</summary>
internal sealed class ColdProcess : IDisposable
{
    private readonly Process _process;

    public ColdProcess(params string[] scenario)
        : this(OwnProcess.Of("Hhs.Bench", scenario))
    {
    }

    public ColdProcess(ProcessStartInfo start)
    {
        start.RedirectStandardInput = true;
        _process = Process.Start(start)!;
    }

    public async Task<string> LineAsync() => await _process.StandardOutput.ReadLineAsync() ?? throw new InvalidOperationException("the process has ended");

    public async Task<double[]> FiguresAsync() => [.. (await LineAsync()).Split(' ').Select(figure => double.Parse(figure, CultureInfo.InvariantCulture))];

    /// <summary>Sends a line, and returns the figures of the answer.</summary>
    public async Task<double[]> AskAsync(string line)
    {
        await _process.StandardInput.WriteLineAsync(line);
        return await FiguresAsync();
    }

    public void Dispose()
    {
        _process.StandardInput.Close();
        _process.WaitForExit();
        _process.Dispose();
    }
}
