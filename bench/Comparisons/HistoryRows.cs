using System.Diagnostics;
using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;

namespace Hhs.Bench.Peers;

/// <summary>Undo, restore, history and authors in the text of the trace. In each round both sides open what they have stored, and read it once.</summary>
/// <remarks>Our writes are on the disk when they are done; theirs are in memory.</remarks>
internal static class HistoryRows
{
    public static async Task<IEnumerable<Comparison>> UndoAsync(Bench bench)
    {
        var trace = await StoredTrace.TypeAsync(bench);
        string typed = trace.Text[..Typed];
        int index = trace.Text.Length / 2;
        string before = trace.Text.Insert(index, typed);
        await TextRows.SaveAsync(bench, trace.Text, ["yjs"]);
        using var yjs = bench.Others ? new Library("yjs") : null;
        Figures gathered = new(), each = new(), theirs = new();
        for (int round = -WarmUps; round < Rounds; round++)
        {
            Take(gathered, round, await trace.InCopyAsync(text => OursAsync(text, LettersInOneGo)));
            Take(each, round, await trace.InCopyAsync(text => OursAsync(text, 1)));
            if (yjs is null) continue;
            var answer = await yjs.AskAsync("undo", ("file", TextRows.Saved(bench, "yjs")), ("index", index), ("typed", typed));
            Check(answer["before"]!.GetValue<string>(), before);
            Take(theirs, round, Checked(answer, trace.Text));
        }
        return
        [
            new($"undo 1,000 letters, {LettersInOneGo} an entry, ms", "10 x, 20", gathered, ("yjs", theirs)),
            new("undo 1,000 letters, an entry each, ms", "10 x, 20", each, ("yjs", theirs)),
        ];

        async Task<double> OursAsync(TextHandle text, int letters)
        {
            var ann = new Writer("Ann");
            await ann.DoAsync(async () =>
            {
                for (int i = 0; i < Typed; i += letters) await text.InsertAsync(index + i, typed.Substring(i, letters));
            });
            Check(await text.TextAsync(), before);
            double taken = await TimeAsync(() => ann.UndoAsync());
            Check(await text.TextAsync(), trace.Text);
            return taken;
        }
    }

    public static async Task<IEnumerable<Comparison>> RewindAsync(Bench bench)
    {
        var trace = await StoredTrace.TypeAsync(bench);
        string half = TypingTrace.TextAfter(Halfway);
        await TextRows.SaveAsync(bench, trace.Text, ["loro"]);
        using var loro = bench.Others ? new Library("loro") : null;
        Figures ours = new(), theirs = new();
        for (int round = -WarmUps; round < Rounds; round++)
        {
            Take(ours, round, await trace.InCopyAsync(async text =>
            {
                double taken = await TimeAsync(() => text.Object.RestoreAsync(trace.Half));
                Check(await text.TextAsync(), half);
                return taken;
            }));
            if (loro is null) continue;
            Take(theirs, round, Checked(await loro.AskAsync("rewind", ("file", TextRows.Saved(bench, "loro")), ("edits", Halfway)), half));
        }
        return [new("restore the trace to what it was halfway, ms", "3 x", ours, ("loro", theirs))];
    }

    public static async Task<IEnumerable<Comparison>> ReadAsync(Bench bench)
    {
        var trace = await StoredTrace.TypeAsync(bench);
        Figures history = new(), authors = new();
        for (int round = -WarmUps; round < Rounds; round++)
        {
            Take(history, round, await trace.InCopyAsync(text => TimeAsync(async () =>
            {
                var changes = await text.Object.HistoryAsync();
                if (changes is not [{ Entries: > 0, By: [{ Name: Name }] }, ..]) throw new InvalidOperationException("the latest change is not Ann's");
            })));
            Take(authors, round, await trace.InCopyAsync(text => TimeAsync(async () =>
            {
                int byAnn = (await text.AuthorsAsync()).Where(run => run.Name == Name).Sum(run => run.Length);
                if (byAnn != trace.Text.Length) throw new InvalidOperationException($"Ann wrote {trace.Text.Length} letters, not {byAnn}");
            })));
        }
        return [new("history of the trace, ms", "100", history), new("authors of the trace, ms", "100", authors)];
    }

    private static void Take(Figures figures, int round, double figure)
    {
        if (round >= 0) figures.Add(figure);   // before that, code is compiled
    }

    private static async Task<double> TimeAsync(Func<Task> work)
    {
        long began = Stopwatch.GetTimestamp();
        await work();
        return Stopwatch.GetElapsedTime(began).TotalMilliseconds;
    }

    private static double Checked(JsonNode answer, string expected)
    {
        Check(answer["text"]!.GetValue<string>(), expected);
        return answer["ms"]!.GetValue<double>();
    }

    private static void Check(string text, string expected)
    {
        if (text != expected) throw new InvalidOperationException($"a text of {text.Length} letters is not the expected one of {expected.Length}");
    }

    /// <summary>A store with the trace, gathered as an editor does, and the version after half of its edits.</summary>
    private sealed record StoredTrace(Bench Bench, string Folder, ContentHash Id, Position Half, string Text)
    {
        public static async Task<StoredTrace> TypeAsync(Bench bench)
        {
            string folder = bench.NewFolder();
            await using var node = await HhsNode.StartAsync(new() { DataDirectory = folder, Name = Name });
            var (text, edits) = (await node.Objects.CreateAsync<TextHandle>(), TypingTrace.Generate(TypingTrace.Edits));
            await Typist.TypeAsync(text, edits.Take(Halfway));
            var half = (await text.Object.StatusAsync()).Frontier;
            await Typist.TypeAsync(text, edits.Skip(Halfway));
            return new(bench, folder, text.Id, half, await text.TextAsync());
        }

        public async Task<double> InCopyAsync(Func<TextHandle, Task<double>> measure)
        {
            string copy = Bench.NewFolder();
            foreach (string file in Directory.GetFiles(Folder)) File.Copy(file, Path.Combine(copy, Path.GetFileName(file)));
            await using var node = await HhsNode.StartAsync(new() { DataDirectory = copy, Name = Name });
            var text = await node.OpenAsync<TextHandle>(Id);
            Check(await text.TextAsync(), Text);
            return await measure(text);
        }
    }

    private const string Name = "Ann";
    private const int Typed = 1000;
    private const int LettersInOneGo = 20;
    private const int Halfway = TypingTrace.Edits / 2;
    private const int WarmUps = 3;
    private const int Rounds = 5;
}
