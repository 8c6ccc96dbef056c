using System.Diagnostics;
using System.Globalization;
using Hhs.Browser.Tests.Chromium;
using PuppeteerSharp;

namespace Hhs.Bench.Tab;

/// <summary>Measures awaited writes of a Blazor app in one tab, and in two tabs that write at once. The browser throttles hidden tabs.</summary>
internal static class BlazorTabsScenario
{
    /// <param name="output">Receives the table.</param>
    /// <param name="app">The output folder of <c>dotnet publish tests/Support/BlazorLab</c>.</param>
    /// <param name="writes">The number of writes of all tabs together.</param>
    public static async Task<int> RunAsync(TextWriter output, string app, int writes)
    {
        string files = Path.GetFullPath(Path.Combine(app, "wwwroot"));
        if (!Directory.Exists(files))
        {
            Console.Error.WriteLine($"{app} is not an output folder of 'dotnet publish tests/Support/BlazorLab'");
            return 2;
        }
        await using var site = await Site.StartAsync(folder: files);
        await using var browser = await TabScenario.LaunchAsync(throttlesHiddenTabs: true);
        var hidden = await OpenAsync(browser, site, "hidden", inNewWindow: false);
        var visible = await OpenAsync(browser, site, "visible", inNewWindow: false);
        var beside = await OpenAsync(browser, site, "beside", inNewWindow: true);
        await hidden.EvaluateFunctionAsync(UntilThrottled);
        (string Name, IPage[] Tabs)[] cases =
            [("one tab", [visible]), ("one hidden tab", [hidden]), ("two windows", [visible, beside]), ("two tabs, one hidden", [visible, hidden])];
        var seconds = Array.ConvertAll(cases, _ => new List<double>());
        for (int round = 0; round < Rounds; round++)
        {
            foreach (var (i, (_, tabs)) in cases.Index()) seconds[i].Add(await MeasureAsync(tabs, $"map-{round}-{i}", writes));
        }
        output.WriteLine($"{writes} awaited writes: the median of {Rounds} rounds, its ratio to the first row, and all rounds");
        foreach (var (i, (name, _)) in cases.Index())
        {
            string all = string.Join(' ', seconds[i].Select(each => each.ToString("0.00", CultureInfo.InvariantCulture)));
            double median = Median(seconds[i]);
            output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{name,-22}{median,7:0.00} s{median / Median(seconds[0]),6:0.0} x   {all}"));
        }
        return 0;
    }

    private static async Task<IPage> OpenAsync(IBrowser browser, Site site, string name, bool inNewWindow)
    {
        var page = await browser.NewPageAsync(new() { Type = inNewWindow ? CreatePageType.Window : CreatePageType.Tab });
        page.DefaultTimeout = 0;
        await page.GoToAsync($"{site.Address}?{name}");
        await page.WaitForSelectorAsync("#ready");
        await AddAsync(page, "warm-up", 20);
        return page;
    }

    // The first tab has the store at the start, as after a user's click.
    private static async Task<double> MeasureAsync(IPage[] tabs, string map, int writes)
    {
        await AddAsync(tabs[0], map, 1);
        long began = Stopwatch.GetTimestamp();
        await Task.WhenAll(tabs.Select(tab => AddAsync(tab, map, writes / tabs.Length)));
        double seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
        string texts = await tabs[0].EvaluateFunctionAsync<string>("map => DotNet.invokeMethodAsync('Hhs.BlazorLab', 'Texts', map)", map);
        int stored = texts.Split(',').Length - 1;
        return stored == writes / tabs.Length * tabs.Length ? seconds : throw new InvalidOperationException($"{stored} of {writes} writes are stored");
    }

    private static Task AddAsync(IPage tab, string map, int count) =>
        tab.EvaluateFunctionAsync("(map, count) => DotNet.invokeMethodAsync('Hhs.BlazorLab', 'AddMany', map, 'item ', count, null)", map, count);

    private static double Median(List<double> values) => values.Order().ElementAt(values.Count / 2);

    private const int Rounds = 5;

    // Chromium begins to throttle some seconds after a tab was hidden. Then three short timers in a row take two seconds or more.
    private const string UntilThrottled = """
        async () => {
          for (const end = performance.now() + 60_000; performance.now() < end;) {
            const began = performance.now();
            for (let i = 0; i < 3; i++) await new Promise(next => setTimeout(next, 10));
            if (document.hidden && performance.now() - began > 1900) return;
          }
          throw new Error('the browser does not throttle the hidden tab');
        }
        """;
}
