using System.Diagnostics;
using System.Globalization;
using Hhs.Actors.Node;
using Hhs.Model.Hashing;
using Hhs.Sqlite;

namespace Hhs.Bench.Peers;

/// <summary>An object of a million entries after a start: until it has answered its first question, and what it keeps in memory.</summary>
internal static class MillionRows
{
    public static async Task<IEnumerable<Comparison>> RunAsync(Bench bench)
    {
        string data = bench.NewFolder();
        var (large, small) = Build(data);
        Figures opened = new(), memory = new();
        string[] names = ["yjs", "hypercore"];
        var theirs = names.Select(n => (Name: n, Opened: new Figures(), Memory: new Figures())).ToArray();
        string[] folders = [.. names.Select(_ => bench.NewFolder())];
        var libraries = bench.Start(names);
        try
        {
            for (int i = 0; i < libraries.Count; i++) await libraries[i].Library.AskAsync("fill", ("count", Entries), ("folder", folders[i]));
            for (int round = 0; round < Rounds; round++)
            {
                using var process = Process.Start(OwnProcess.Of("Hhs.Bench", "peers-node", data, $"{large}", $"{small}"))!;
                string[] figures = (await process.StandardOutput.ReadToEndAsync()).Split(' ');
                opened.Add(double.Parse(figures[0], CultureInfo.InvariantCulture));
                memory.Add(double.Parse(figures[1], CultureInfo.InvariantCulture));
                for (int i = 0; i < libraries.Count; i++)
                {
                    var answer = await libraries[i].Library.AskAsync("open", ("count", Entries), ("folder", folders[i]));
                    theirs[i].Opened.Add(answer["ms"]!.GetValue<double>() / 1000);
                    theirs[i].Memory.Add(answer["memory"]!.GetValue<double>() / Entries);
                }
            }
        }
        finally
        {
            foreach (var (_, library) in libraries) library.Dispose();
        }
        return
        [
            new("1,000,000 entries: opened after, s", "0.5", opened, [.. theirs.Select(t => (t.Name, t.Opened))]),
            new("1,000,000 entries: memory an entry, bytes", "100", memory, [.. theirs.Select(t => (t.Name, t.Memory))]),
        ];
    }

    /// <summary>The node that is measured. The small object is asked first, so that code is compiled.</summary>
    public static async Task MeasureAsync(TextWriter output, string data, ContentHash large, ContentHash small)
    {
        await using var node = await HhsNode.StartAsync(new() { DataDirectory = data });
        await AskAsync(small);
        long before = GC.GetTotalMemory(forceFullCollection: true);
        long began = Stopwatch.GetTimestamp();
        await AskAsync(large);
        double taken = Stopwatch.GetElapsedTime(began).TotalSeconds;
        double memory = (double)(GC.GetTotalMemory(forceFullCollection: true) - before) / Entries;
        await output.WriteAsync(string.Create(CultureInfo.InvariantCulture, $"{taken:F3} {memory:F1}"));

        async Task AskAsync(ContentHash id)
        {
            if (!await (await node.OpenAsync<SetHandle>(id)).ContainsAsync(Bench.Element(500))) throw new InvalidOperationException("an element is missing");
        }
    }

    private static (ContentHash Large, ContentHash Small) Build(string data)
    {
        using var journal = SqliteJournal.Open(Path.Combine(data, "store.db"));
        return (Store(Entries), Store(1_000));

        ContentHash Store(int count)
        {
            var history = Histories.Set(count, 1, Bench.Element);
            Histories.Store(history, journal);
            return history[0].Hash;
        }
    }

    private const int Entries = 1_000_000;
    private const int Rounds = 3;
}
