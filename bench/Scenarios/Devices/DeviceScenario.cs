using System.Diagnostics;
using Hhs.Bench.Peers;

namespace Hhs.Bench.Devices;

/// <summary>An app's store, start and writes with <c>HhsPeer</c>, beside an app that keeps only its current items in plain SQLite.</summary>
/// <remarks>Each start is a new process, with its files in the system's cache. The two apps take turns, and must show the same items.</remarks>
internal sealed class DeviceScenario(TextWriter output, string root, int rounds)
{
    /// <summary>The number of items on the first screen of a long list.</summary>
    public const int PageSize = 20;

    public static async Task RunAsync(TextWriter output, int items, int edits, int bulk, int rounds)
    {
        var folder = Directory.CreateTempSubdirectory("hhs-bench-");
        try
        {
            await new DeviceScenario(output, folder.FullName, rounds).MeasureAsync(items, edits, bulk);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    /// <summary>The measured process: reads one sorted list, and prints its peak memory and the list.</summary>
    public static async Task ShowAsync(TextWriter output, string kind, string folder, string list, bool isFirstPage)
    {
        await using var app = Open(kind, folder);
        var shown = await app.ShowAsync(list, isFirstPage);
        using var self = Process.GetCurrentProcess();
        output.WriteLine($"{self.PeakWorkingSet64 >> 20} {string.Join(';', shown)}");
    }

    private async Task MeasureAsync(int items, int edits, int bulk)
    {
        await FillAsync("year", app => Task.WhenAll(Enumerable.Range(0, Lists).Select(list => app.EditAsync($"list{list}", items / Lists, edits))));
        await FillAsync("bulk", async app =>
        {
            foreach (int[] chunk in Enumerable.Range(0, bulk).Chunk(10_000)) await app.PutAsync("large", chunk.Select(Todo.Of));
            await app.PutAsync("small", Enumerable.Range(0, PageSize).Select(Todo.Of));
        });

        output.WriteLine("| from the start to a sorted list | HhsPeer: store, MB | s | peak MiB | SQLite: store, MB | s | peak MiB |");
        output.WriteLine("|---|---:|---:|---:|---:|---:|---:|");
        await CompareStartsAsync("an empty store", "empty", "small");
        await CompareStartsAsync($"one of {Lists} maps with {items:N0} items in all, each edited {edits} times", "year", "list0");
        await CompareStartsAsync($"a map of {PageSize} beside {bulk:N0} other items", "bulk", "small");
        await CompareStartsAsync($"the first {PageSize} of those {bulk:N0}", "bulk", "large", isFirstPage: true);
        await CompareWritesAsync();
    }

    private async Task FillAsync(string store, Func<ITodoApp, Task> fill)
    {
        foreach (string kind in Kinds)
        {
            await using var app = Open(kind, FolderOf(kind, store));
            await fill(app);
        }
    }

    private async Task CompareStartsAsync(string row, string store, string list, bool isFirstPage = false)
    {
        var apps = Kinds.Select(kind => (Kind: kind, Folder: FolderOf(kind, store), Seconds: new Figures(), Memory: new Figures())).ToArray();
        HashSet<string> shown = [];
        for (int round = 0; round <= rounds; round++)
        {
            foreach (var app in apps)
            {
                var clock = Stopwatch.StartNew();
                using var process = new ColdProcess("device-app", app.Kind, app.Folder, list, $"{isFirstPage}");
                string[] answer = (await process.LineAsync()).Split(' ', 2);
                shown.Add(answer[1]);
                if (round == 0) continue;   // The first start creates the empty store, and fills the file cache.
                app.Seconds.Add(clock.Elapsed.TotalSeconds);
                app.Memory.Add(int.Parse(answer[0]));
            }
        }
        if (shown.Count != 1) throw new InvalidOperationException($"the apps show different items for {row}");
        var cells = apps.Select(app => $"{Megabytes(app.Folder):0.0} | {app.Seconds.Median:0.00} | {app.Memory.Median}");
        output.WriteLine($"| {row} | {string.Join(" | ", cells)} |");
    }

    private async Task CompareWritesAsync()
    {
        await using ITodoApp peer = Open(Kinds[0], FolderOf(Kinds[0], "year")), sqlite = Open(Kinds[1], FolderOf(Kinds[1], "year"));
        Figures ours = new(), theirs = new();
        for (int i = 0; i < 100 * rounds; i++)
        {
            ours.Add(await TimeWriteAsync(peer, i));
            theirs.Add(await TimeWriteAsync(sqlite, i));
        }
        output.WriteLine($"A new item is on the disk after {ours.Median:0.00} ms, and with SQLite after {theirs.Median:0.00} ms.");
    }

    private static async Task<double> TimeWriteAsync(ITodoApp app, int number)
    {
        var clock = Stopwatch.StartNew();
        await app.PutAsync("added", [Todo.Of(number)]);
        return clock.Elapsed.TotalMilliseconds;
    }

    private static ITodoApp Open(string kind, string folder) => kind == Kinds[0] ? new PeerApp(folder) : new SqliteApp(folder);

    private string FolderOf(string kind, string store) => Directory.CreateDirectory(Path.Combine(root, $"{kind}-{store}")).FullName;

    private static double Megabytes(string folder) => new DirectoryInfo(folder).EnumerateFiles().Sum(file => file.Length) / 1e6;

    private const int Lists = 20;
    private static readonly string[] Kinds = ["peer", "sqlite"];
}
