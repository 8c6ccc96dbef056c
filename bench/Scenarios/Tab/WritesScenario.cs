using System.Globalization;
using System.IO.Compression;
using Hhs.Browser.Tests.Chromium;

namespace Hhs.Bench.Tab;

/// <summary>Measures a page's own writes in Chromium, and the size of its download. Several runtimes take turns, so that their ratios are fair.</summary>
internal static class WritesScenario
{
    /// <param name="output">Receives the table, with a column for each runtime, and ratios to the first.</param>
    /// <param name="runtimes">Output folders of <c>dotnet publish src/Tab</c>; none for this checkout's.</param>
    public static async Task<int> RunAsync(TextWriter output, IReadOnlyList<string> runtimes)
    {
        if (runtimes.Count == 0) return TabScenario.FilesOrComplain() is { } own ? await RunAsync(output, [own]) : 2;
        string[] folders = [.. runtimes.Select(WebRootOf)];
        if (folders.FirstOrDefault(folder => !File.Exists(Path.Combine(folder, "_framework", "dotnet.js"))) is { } wrong)
        {
            Console.Error.WriteLine($"{wrong} is not an output folder of 'dotnet publish src/Tab'");
            return 2;
        }
        var runs = Array.ConvertAll(folders, _ => new List<Run>());
        for (int round = 0; round < Rounds; round++)
        {
            for (int i = 0; i < folders.Length; i++) runs[i].Add(await MeasureAsync(folders[i]));
        }
        output.WriteLine($"medians of {Rounds} rounds: {string.Join(" | ", runtimes)}");
        foreach (var (row, workload) in Workloads.Index())
        {
            Print(output, $"{workload.Name}, ms", [.. runs.Select(each => Median(each.Select(run => run.Times[row].Elapsed)))]);
            Print(output, "  processor, ms", [.. runs.Select(each => Median(each.Select(run => run.Times[row].Processor)))]);
        }
        Print(output, "download with Brotli, kB", [.. runs.Select(each => each[0].Files.Sum(BrotliLengthOf) / 1e3)]);
        return 0;
    }

    private static string WebRootOf(string folder) =>
        Path.GetFullPath(Directory.Exists(Path.Combine(folder, "wwwroot")) ? Path.Combine(folder, "wwwroot") : folder);

    // Each run has a new browser, with an empty store on the disk.
    private static async Task<Run> MeasureAsync(string folder)
    {
        var requested = new HashSet<string>();
        await using var site = await Site.StartAsync(folder: folder, before: context =>
        {
            lock (requested) requested.Add(folder + context.Request.Path);
            return Task.FromResult(false);
        });
        await using var browser = await TabScenario.LaunchAsync();
        var (page, _) = await TabScenario.OpenAsync(browser, site);
        await page.EvaluateFunctionAsync(Setup);
        var times = new List<(double, double)>();
        foreach (var (_, calls, script) in Workloads)
        {
            double before = BrowserProcesses.SecondsOf(browser.Process.Id);
            double elapsed = await page.EvaluateFunctionAsync<double>($$"""
                async () => {
                  const began = performance.now();
                  for (let i = 0; i < {{calls}}; i++) await {{script}};
                  return performance.now() - began;
                }
                """);
            times.Add((elapsed / calls, (BrowserProcesses.SecondsOf(browser.Process.Id) - before) * 1000 / calls));
        }
        lock (requested) return new(times, [.. requested.Where(File.Exists)]);
    }

    private static int BrotliLengthOf(string file)
    {
        using var compressed = new MemoryStream();
        using (var brotli = new BrotliStream(compressed, CompressionLevel.SmallestSize, leaveOpen: true)) brotli.Write(File.ReadAllBytes(file));
        return (int)compressed.Length;
    }

    private static double Median(IEnumerable<double> values) => values.Order().ElementAt(Rounds / 2);

    private static void Print(TextWriter output, string name, double[] values)
    {
        var cells = values.Select(value => string.Create(CultureInfo.InvariantCulture, $"{value,10:0.0} {value / values[0],5:0.00} x"));
        output.WriteLine($"{name,-42}{string.Concat(cells)}");
    }

    private sealed record Run(List<(double Elapsed, double Processor)> Times, string[] Files);

    private const int Rounds = 3;

    private const string Setup = """
        async () => {
          for (const name of ['small', 'large', 'watched', 'secret']) window[name] = await h.map(name, { private: name === 'secret' });
          window.item = i => ({ text: `item ${i}`, done: false });
          window.addMany = async (map, length) => { window.keys = await Promise.all(Array.from({ length }, (_, i) => map.add(item(i)))); };
          (async () => { for await (window.shown of watched.watch({ where: { done: false }, take: 20 })); })();
          await small.add(item(0));
          await new Promise(next => setTimeout(next, 2000));   // the browser is still starting
        }
        """;

    private static readonly (string Name, int Calls, string Script)[] Workloads =
    [
        ("an awaited add", 300, "small.add(item(i))"),
        ("an awaited put", 100, "small.put(`key ${i}`, item(i))"),
        ("an awaited update", 100, "small.update(`key ${i}`, { done: true })"),
        ("an awaited remove", 100, "small.remove(`key ${i}`)"),
        // Single calls come first, because a runtime without batches would optimize their code during these adds.
        ("5,000 unawaited adds", 1, "addMany(large, 5000)"),
        ("reading them", 1, "large.all()"),
        ("an awaited update of one of them", 100, "large.update(keys[i * 67 % 5000], { done: true })"),
        ("1,000 unawaited adds, live query", 1, "addMany(watched, 1000)"),
        ("200 unawaited adds, private map", 1, "addMany(secret, 200)"),
    ];
}
