using System.Diagnostics;
using System.Globalization;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Browser.Tests.Chromium;
using Hhs.Model.Json;
using PuppeteerSharp;

namespace Hhs.Bench.Tab;

/// <summary>A tab of a real Chromium beside a node: how fast it is ready, fetches a set, and takes part in a conversation, and what memory it takes.</summary>
/// <remarks>The files of the tab are those of <c>dotnet publish src/Tab -c Release -o artifacts/tab</c>.</remarks>
internal static class TabScenario
{
    public static async Task<int> RunAsync(TextWriter output, int entries, int changes)
    {
        if (FilesOrComplain() is null) return 2;
        string root = Directory.CreateTempSubdirectory("hhs-bench-tab-").FullName;
        try
        {
            await using var site = await Site.StartAsync();
            await using var node = await HhsNode.StartAsync(
                new HhsSettings
                {
                    DataDirectory = Path.Combine(root, "node"), Listen = [new("ws://127.0.0.1:0")], Transport = new() { Origins = [site.Origin] },
                });
            var set = await node.Objects.CreateAsync<SetHandle>();
            await Task.WhenAll(Enumerable.Range(0, entries).Select(i => set.AddAsync($"element {i}")));
            output.WriteLine("ready first s  again s  fetched s  processor s  there and back p50 ms  p99 ms  runtime MB");
            for (int round = 0; round < Rounds; round++) await MeasureAsync(output, site, set, $"{node.Address()}", entries, changes);
            return 0;
        }
        finally
        {
            Directory.Delete(root, recursive: true);
        }
    }

    /// <summary>The folder of the tab's files; null, with a message, where they or Chromium are missing.</summary>
    public static string? FilesOrComplain()
    {
        if (Site.Folder is { } files && File.Exists(Chromium)) return files;
        Console.Error.WriteLine($"this takes {Chromium}, and the files that 'dotnet publish src/Tab -c Release -o artifacts/tab' makes");
        return null;
    }

    public static Task<IBrowser> LaunchAsync(bool throttlesHiddenTabs = false)
    {
        var options = new LaunchOptions
        {
            ExecutablePath = Chromium,
            ProtocolTimeout = (int)TimeSpan.FromMinutes(20).TotalMilliseconds,   // a large first sync takes minutes
            // It visits this machine alone, and says nothing to anybody else.
            Args = ["--no-sandbox", "--disable-gpu", "--disable-quic", "--no-first-run",
                "--disable-background-networking", "--disable-component-update", "--disable-sync"],
        };
        // Never assign an empty list, because Puppeteer then leaves out all its arguments, including the one for headless mode.
        if (throttlesHiddenTabs)
        {
            options.IgnoredDefaultArgs =
                ["--disable-background-timer-throttling", "--disable-backgrounding-occluded-windows", "--disable-renderer-backgrounding"];
        }
        return Puppeteer.LaunchAsync(options);
    }

    // Each round has a browser that has never been there.
    private static async Task MeasureAsync(TextWriter output, Site site, SetHandle set, string peer, int entries, int changes)
    {
        await using var browser = await LaunchAsync();
        (var page, double first) = await OpenAsync(browser, site);
        await page.CloseAsync();
        (page, double again) = await OpenAsync(browser, site);
        double before = BrowserProcesses.SecondsOf(browser.Process.Id);
        double fetched = await page.EvaluateFunctionAsync<double>("""
            async (id, peer) => {
              const from = performance.now();
              await h.connect(peer);
              window.set = await (await h.open(id)).whenHere();
              await set.whenSynced();
              return (performance.now() - from) / 1000;
            }
            """, set.Id.ToString(), peer);
        double used = BrowserProcesses.SecondsOf(browser.Process.Id) - before;
        int here = await page.EvaluateFunctionAsync<int>("async () => (await set.status()).entries");
        if (here < entries) throw new InvalidOperationException($"{here} entries have come, not {entries}");

        // The page answers each element with another.
        await page.EvaluateFunctionAsync("""
            () => { (async () => {
              for await (const { added } of set.changes()) for (const one of added) if (String(one).startsWith('there ')) await set.add(`back ${one}`);
            })(); }
            """);
        var there = new List<double>();
        await using var heard = set.ChangesAsync().GetAsyncEnumerator();
        for (int i = 0; i < changes; i++)
        {
            string element = $"there {Guid.NewGuid()}";
            var back = HearAsync(heard, $"back {element}");
            await Task.Delay(Pause);   // as people write
            long from = Stopwatch.GetTimestamp();
            await set.AddAsync(element);
            await back;
            there.Add(Stopwatch.GetElapsedTime(from).TotalMilliseconds);
        }
        there.Sort();
        double memory = await page.Workers[0].EvaluateExpressionAsync<double>("getDotnetRuntime(0).localHeapViewU8().length");
        output.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"{first,13:0.00} {again,8:0.00} {fetched,10:0.00} {used,12:0.00} "
            + $"{there[there.Count / 2],22:0} {there[there.Count * 99 / 100],7:0} {memory / (1 << 20),11:0}"));
    }

    // From the address to a peer that answers.
    public static async Task<(IPage Page, double Seconds)> OpenAsync(IBrowser browser, Site site)
    {
        var page = await browser.NewPageAsync();
        page.DefaultTimeout = 0;
        long from = Stopwatch.GetTimestamp();
        await page.GoToAsync(new Uri(site.Address, "blank.html").ToString());
        await page.EvaluateFunctionAsync("async () => { window.h = await hhs.open(); }");
        return (page, Stopwatch.GetElapsedTime(from).TotalSeconds);
    }

    private static async Task HearAsync(IAsyncEnumerator<SetChange> changes, string element)
    {
        do if (!await changes.MoveNextAsync()) throw new InvalidOperationException("no more changes");
        while (!changes.Current.Added.Any(added => added.Equals((Literal)element)));
    }

    public const string Chromium = "/usr/bin/chromium";
    private const int Rounds = 3;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);
}
