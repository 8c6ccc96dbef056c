using PuppeteerSharp;

namespace Hhs.Bench.Peers;

/// <summary>CodeMirror with <c>hhsText</c> and <c>hhs relay</c>, beside CodeMirror with y-codemirror.next and y-websocket.</summary>
internal static class EditorRows
{
    /// <summary>How long a keystroke holds the page up, and all that the page's thread does for it, drawing and messages included.</summary>
    public static Task<IEnumerable<Comparison>> KeyAsync(Bench bench) => EditorPairs.MeasureAsync(bench, async pairs =>
    {
        IPage[] pages = [pairs.Ours.Writer, pairs.Theirs.Writer, await pairs.BareAsync()];
        Figures[] held = [new(), new(), new()], busy = [new(), new(), new()];
        foreach (var page in pages) await page.Client.SendAsync("Performance.disable");
        foreach (var page in pages) await page.Client.SendAsync("Performance.enable", new { timeDomain = "threadTicks" });
        for (int round = 0; round <= KeyRounds; round++)
        {
            foreach (var (i, page) in pages.Index())
            {
                decimal before = (await page.MetricsAsync())["TaskDuration"];
                double[] taken = await page.EvaluateFunctionAsync<double[]>("(count, rest) => bench.strike(count, rest)", Strokes, StrokeRestMs);
                await Task.Delay(Rest);   // until all is written
                if (round == 0) continue;   // code is compiled
                busy[i].Add((double)((await page.MetricsAsync())["TaskDuration"] - before) * 1e6 / Strokes);
                foreach (double one in taken) held[i].Add(one);
            }
        }
        return
        [
            Line("a keystroke in CodeMirror, p50, us", held),
            Line("a keystroke in CodeMirror, p99, us", [.. held.Select(all => all.Percentile(99))]),
            Line("the page's thread for a keystroke, us", busy),
        ];

        static Comparison Line(string what, Figures[] of) => new(what, "1 x", of[0], ("yjs", of[1]), ("no binding", of[2]));
    });

    /// <summary>A lone letter, until the other editor has it.</summary>
    public static Task<IEnumerable<Comparison>> TypeAsync(Bench bench) => EditorPairs.MeasureAsync(bench, async pairs =>
    {
        EditorPairs.Pair[] all = [pairs.Ours, pairs.Theirs, await pairs.PrivateAsync(), await pairs.LongAsync()];
        Figures[] whole = [new(), new(), new(), new()], onItsWay = [new(), new(), new(), new()];
        for (int round = -WarmUps; round < Rounds; round++)
        {
            foreach (var (i, (writer, reader)) in all.Index())
            {
                int length = await reader.EvaluateExpressionAsync<int>("bench.text().length");
                await Task.Delay(Rest / 2);
                double typed = await writer.EvaluateExpressionAsync<double>("bench.type('x')");
                double seen = await reader.EvaluateFunctionAsync<double>("length => bench.hasLength(length)", length + 1);
                if (round < 0) continue;
                whole[i].Add(seen - typed);
                onItsWay[i].Add(seen - await writer.EvaluateExpressionAsync<double>("bench.sent()"));
            }
        }
        return
        [
            new("a letter, from its write to the other editor, ms", "1.5 x", onItsWay[0], ("yjs", onItsWay[1])),
            new("a letter, from its key to the other editor, ms", "4 x", whole[0], ("yjs", whole[1])),
            new("in a private text, from its write, ms", "", onItsWay[2], ("yjs", onItsWay[1])),
            new("in a private text, from its key, ms", "", whole[2], ("yjs", whole[1])),
            new("in ten times the text, from its key, ms", "12 x", whole[3], ("our shorter text", whole[0])),
        ];
    });

    /// <summary>Letters of steady typing, each until the other editor has it: of one person, and of two at once.</summary>
    public static Task<IEnumerable<Comparison>> SteadyAsync(Bench bench) => EditorPairs.MeasureAsync(bench, async pairs =>
    {
        var lines = new List<Comparison>();
        foreach (var (what, typists) in ((string, int)[])[("steady typing", 1), ("two typists", 2)])
        {
            Figures[] delays = [new(), new()];
            for (int round = 0; round <= KeyRounds; round++)
            {
                foreach (var (i, (writer, reader)) in ((EditorPairs.Pair[])[pairs.Ours, pairs.Theirs]).Index())
                {
                    (IPage From, IPage To)[] ways = [(writer, reader), (reader, writer)];
                    double[][] taken = await Task.WhenAll(ways[..typists].Select((way, seed) => DelaysAsync(way.From, way.To, seed)));
                    if (round == 0) continue;   // code is compiled
                    foreach (double one in taken.SelectMany(all => all)) delays[i].Add(one);
                }
            }
            lines.Add(new($"{what}, a letter to the other editor, p50, ms", "", delays[0], ("yjs", delays[1])));
            lines.Add(new($"{what}, p95, ms", "120 ms", delays[0].Percentile(95), ("yjs", delays[1].Percentile(95))));
        }
        return lines;
    });

    private static async Task<double[]> DelaysAsync(IPage from, IPage to, int seed)
    {
        await to.EvaluateExpressionAsync("bench.forgetArrivals()");
        double[] typed = await from.EvaluateFunctionAsync<double[]>("(count, seed) => bench.typeSteadily(count, seed)", SteadyLetters, seed);
        double[] seen = await to.EvaluateFunctionAsync<double[]>("count => bench.arrivals(count)", SteadyLetters);
        return [.. seen.Zip(typed, (there, here) => there - here)];
    }

    /// <summary>A cursor that was at rest moves, until the other editor has it.</summary>
    public static Task<IEnumerable<Comparison>> CursorAsync(Bench bench) => EditorPairs.MeasureAsync(bench, async pairs =>
    {
        Figures[] delays = [new(), new()];
        for (int round = -WarmUps; round < Rounds; round++)
        {
            foreach (var (i, (writer, reader)) in ((EditorPairs.Pair[])[pairs.Ours, pairs.Theirs]).Index())
            {
                await Task.Delay(Rest / 4);
                double moved = await writer.EvaluateFunctionAsync<double>("index => bench.move(index)", 200 + round);
                double seen = await reader.EvaluateFunctionAsync<double>("index => bench.showsCaretAt(index)", 200 + round);
                if (round >= 0) delays[i].Add(seen - moved);
            }
        }
        return [new("a cursor, from its move to the other editor, ms", "3 x", delays[0], ("yjs", delays[1]))];
    });

    private const int KeyRounds = 3;
    private const int Strokes = 200;
    private const int StrokeRestMs = 8;
    private const int SteadyLetters = 40;
    private const int WarmUps = 15;
    private const int Rounds = 21;
    private static readonly TimeSpan Rest = TimeSpan.FromMilliseconds(400);
}
