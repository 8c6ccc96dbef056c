using Hhs.Bench.Tab;
using Hhs.Browser.Tests.Chromium;
using PuppeteerSharp;

namespace Hhs.Bench.Company;

/// <summary>The tasks of a Blazor app's UI thread during a first sync and the next visit, beside those of an empty Blazor app's start.</summary>
internal static class BlazorSyncScenario
{
    /// <param name="output">Receives the table.</param>
    /// <param name="lab">The output folder of <c>dotnet publish tests/Support/BlazorLab</c>.</param>
    /// <param name="empty">The output folder of a published <c>dotnet new blazorwasm</c>.</param>
    /// <param name="writes">The number of signed writes in the map.</param>
    /// <param name="rounds">The number of times that each row is measured, each time in a new browser.</param>
    /// <param name="options">The options of the server.</param>
    public static async Task RunAsync(TextWriter output, string lab, string empty, int writes, int rounds, CompanyOptions options)
    {
        await using var emptySite = await Site.StartAsync(folder: FilesOf(empty));
        using var server = new CompanyServer(options.With($"--Site={FilesOf(lab)}"));
        var map = await FirstSyncScenario.StartSignedAsync(server, writes);
        var labPage = new Uri(server.AddressFor(0), $"/site/?server={server.AddressFor(0)}");
        OrderedDictionary<string, List<UiTasks>> rows = [];
        for (int round = 0; round < rounds; round++)
        {
            await InNewBrowserAsync(page => MeasureAsync(EmptyStart, page, () => StartAsync(page, emptySite.Address, "#app h1")));
            await InNewBrowserAsync(page => FirstSyncAsync("first sync", page, () => CallAsync(page, "SyncOrders", map.Name)));
            await InNewBrowserAsync(page => FirstSyncAsync("first sync, with Live() of all", page, () => ShowAsync(page, count: null)));
            await InNewBrowserAsync(async page =>
            {
                await FirstSyncAsync($"first sync, with a live query for {PageSize}", page, () => ShowAsync(page, PageSize));
                await StartAsync(page, labPage, "#ready");
                await MeasureAsync($"next visit, until a live query for {PageSize} shows", page, () => CallAsync(page, "ShowOrders", map.Name, PageSize));
            });
        }
        Print(new(output, $"{2 * map.Items} signed writes"), rows);

        async Task FirstSyncAsync(string name, IPage page, Func<Task> sync)
        {
            await page.SetCookieAsync(new CookieParam { Name = "user", Value = "page-user", Url = server.AddressFor(0).GetLeftPart(UriPartial.Authority) });
            await StartAsync(page, labPage, "#ready");
            await MeasureAsync(name, page, sync);
            if (await CallAsync(page, "CountOrders", map.Name) != map.Items) throw new InvalidOperationException("items are missing after the first sync");
        }

        async Task ShowAsync(IPage page, int? count)
        {
            await CallAsync(page, "ShowOrders", map.Name, count);
            int shown = await CallAsync(page, "SyncOrders", map.Name);
            if (shown != Math.Min(count ?? map.Items, map.Items)) throw new InvalidOperationException($"the list shows {shown} items after the first sync");
        }

        async Task MeasureAsync(string name, IPage page, Func<Task> work)
        {
            rows.TryAdd(name, []);
            rows[name].Add(await UiTasks.MeasureAsync(page, work));
        }
    }

    private static string FilesOf(string published) => Path.GetFullPath(Path.Combine(published, "wwwroot"));

    private static async Task InNewBrowserAsync(Func<IPage, Task> use)
    {
        await using var browser = await TabScenario.LaunchAsync();
        var page = await browser.NewPageAsync();
        page.DefaultTimeout = 0;
        await use(page);
    }

    private static async Task StartAsync(IPage page, Uri address, string selector)
    {
        await page.GoToAsync(address.AbsoluteUri, timeout: 0);
        await page.WaitForSelectorAsync(selector);
    }

    private static Task<int> CallAsync(IPage page, string method, params object?[] arguments) =>
        page.EvaluateFunctionAsync<int>("(method, args) => DotNet.invokeMethodAsync('Hhs.BlazorLab', method, ...args)", method, arguments);

    private static void Print(Report report, OrderedDictionary<string, List<UiTasks>> rows)
    {
        foreach (var (name, rounds) in rows.Where(row => row.Key != EmptyStart))
        {
            string aim = name.StartsWith("first sync", StringComparison.Ordinal) ? "1x" : "";
            Row("longest task, processor ms", tasks => tasks.LongestMs, aim);
            Row("all tasks, processor ms", tasks => tasks.TotalMs);
            Row("elapsed ms", tasks => tasks.ElapsedMs);

            void Row(string what, Func<UiTasks, double> figure, string rowAim = "") =>
                report.Row($"{name}, {what}", Median(rounds.Select(figure)), rowAim, EmptyStart, Median(rows[EmptyStart].Select(figure)));
        }
    }

    private static double Median(IEnumerable<double> values) => values.Order().ElementAt(values.Count() / 2);

    private const string EmptyStart = "an empty app's start";
    private const int PageSize = 50;
}
