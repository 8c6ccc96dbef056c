using System.Diagnostics;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.Bench.Peers;

/// <summary>The typing trace of <see cref="TypingTrace"/>: what it takes on disk, and how long it is loaded.</summary>
internal static class TextRows
{
    public static async Task<IEnumerable<Comparison>> StoredAsync(Bench bench)
    {
        var ours = new Figures();
        string data = bench.NewFolder();
        string final = (await Typist.TypeAsync(data, TypingTrace.Edits)).Text;
        ours.Add(KiB(data));
        var theirs = await SaveAsync(bench, final, Names);
        return [new("the trace, gathered as an editor does: stored, KiB", "3 x", ours, theirs)];
    }

    /// <summary>Each entry has a stamp with a name, and keys are 60 to 400 ms apart. Without stamps it had 12 random bytes there.</summary>
    public static Task<IEnumerable<Comparison>> KeystrokeAsync(Bench bench)
    {
        var random = new Random(2);
        long time = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        var stamped = BytesEach(() => new Stamp(time += random.Next(60, 400), Stamp.NewMark(SystemRandom.Instance), "Ann").ToNonce());
        var unstamped = BytesEach(() => Stamp.NewMark(SystemRandom.Instance) + Stamp.NewMark(SystemRandom.Instance));
        return Task.FromResult<IEnumerable<Comparison>>([new("the trace, an entry a keystroke: bytes an edit", "1 x", stamped, ("no stamp", unstamped))]);

        Figures BytesEach(Func<string> nonce)
        {
            string data = bench.NewFolder();
            StoreStrokes(data, out string final, nonce);
            if (final != TypingTrace.TextAfter(TypingTrace.Edits)) throw new InvalidOperationException("the texts differ");
            return Figures.Of(KiB(data) * 1024 / TypingTrace.Edits);
        }
    }

    public static async Task<IEnumerable<Comparison>> LoadAsync(Bench bench)
    {
        string gathered = bench.NewFolder(), strokes = bench.NewFolder();
        var (id, final, _) = await Typist.TypeAsync(gathered, TypingTrace.Edits);
        var each = StoreStrokes(strokes, out string same);
        if (same != final) throw new InvalidOperationException("the texts differ");
        await SaveAsync(bench, final, Names);

        Figures ours = new(), oursEach = new();
        var theirs = Names.Select(n => (n, new Figures())).ToArray();
        var libraries = bench.Start(Names);
        try
        {
            for (int round = 0; round <= Rounds; round++)
            {
                double one = await OpenAsync(gathered, id, final), all = await OpenAsync(strokes, each, final);
                if (round > 0) ours.Add(one);   // in the first, code is compiled
                if (round > 0) oursEach.Add(all);
                foreach (var (name, library) in libraries)
                {
                    var answer = await library.AskAsync("load", ("file", Saved(bench, name)));
                    if (answer["text"]!.GetValue<string>() != final) throw new InvalidOperationException($"the text of {name} differs");
                    if (round > 0) theirs.Single(t => t.n == name).Item2.Add(answer["ms"]!.GetValue<double>());
                }
            }
        }
        finally
        {
            foreach (var (_, library) in libraries) library.Dispose();
        }
        return [new("load the trace, gathered, ms", "1 x", ours, theirs), new("load the trace, an entry a keystroke, ms", "1 x", oursEach, theirs)];
    }

    private static async Task<double> OpenAsync(string data, ContentHash id, string final)
    {
        await using var node = await HhsNode.StartAsync(new() { DataDirectory = data });
        long began = Stopwatch.GetTimestamp();
        var text = await node.OpenAsync<TextHandle>(id);
        string read = await text.TextAsync();
        double taken = Stopwatch.GetElapsedTime(began).TotalMilliseconds;
        return read == final ? taken : throw new InvalidOperationException("the stored text differs");
    }

    private static ContentHash StoreStrokes(string data, out string final, Func<string>? nonce = null)
    {
        var entries = TypingTrace.Play(TypingTrace.Generate(TypingTrace.Edits), out final, nonce);
        using var journal = SqliteJournal.Open(Path.Combine(data, "store.db"));
        Histories.Store(entries, journal);
        return entries[0].Hash;
    }

    /// <summary>Has the libraries type the trace and store it; answers the KiB of each.</summary>
    public static async Task<(string Library, Figures Figures)[]> SaveAsync(Bench bench, string final, string[] names)
    {
        string trace = Path.Combine(bench.Folder, "trace.json");
        await using (var file = File.CreateText(trace)) TypingTrace.WriteJson(file);
        var saved = new List<(string, Figures)>();
        foreach (var (name, library) in bench.Start(names))
        {
            using var process = library;
            var answer = await process.AskAsync("save", ("trace", trace), ("file", Saved(bench, name)));
            if (answer["text"]!.GetValue<string>() != final) throw new InvalidOperationException($"the text of {name} differs");
            var bytes = new Figures();
            bytes.Add(answer["bytes"]!.GetValue<double>() / 1024);
            saved.Add((name, bytes));
        }
        return [.. saved];
    }

    public static string Saved(Bench bench, string name) => Path.Combine(bench.Folder, name);

    private static double KiB(string data) => Directory.GetFiles(data, "store.db*").Sum(f => new FileInfo(f).Length) / 1024.0;

    private static readonly string[] Names = ["yjs", "loro", "automerge"];
    private const int Rounds = 5;
}
