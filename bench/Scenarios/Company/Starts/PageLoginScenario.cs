using System.Text.Json;
using Hhs.Bench.Peers;
using Hhs.CompanyApp;
using PuppeteerSharp;

namespace Hhs.Bench.Company;

/// <summary>The runtime's start and a page's adds with a login and a check, beside the same page without a login, which syncs with nobody.</summary>
internal static class PageLoginScenario
{
    public static async Task RunAsync(TextWriter output, int awaited, int unawaited, int rounds, CompanyOptions options)
    {
        var report = new Report(output, "a page with a login");
        using var server = new CompanyServer(options);
        await server.StartAsync();
        await using var browser = await CompanyBrowser.LaunchAsync(server);
        await CompareStartsAsync(report, browser, rounds);

        var items = Enumerable.Range(0, awaited + unawaited).Select(Item.Of);
        string json = JsonSerializer.Serialize(items, JsonSerializerOptions.Web);
        AddTimes withLogin = new(), withoutLogin = new();
        for (int round = 0; round < rounds; round++)
        {
            string name = $"shared/adds-{Guid.NewGuid():N}";
            await browser.VisitAsync(WithLogin(name), async page =>
            {
                await withLogin.MeasureAsync(page, json, awaited);
                await RequireSavedAsync(page, server, name, awaited + unawaited);
            });
            await browser.VisitAsync(WithoutLogin(name), page => withoutLogin.MeasureAsync(page, json, awaited));
        }
        report.Row("an awaited add, ms", withLogin.Awaited.Median, "1.5x", Baseline, withoutLogin.Awaited.Median);
        report.Row($"{unawaited} unawaited adds, ms", withLogin.Unawaited.Median, "2x", Baseline, withoutLogin.Unawaited.Median);
    }

    private static async Task CompareStartsAsync(Report report, CompanyBrowser browser, int rounds)
    {
        const string Name = "shared/empty";
        // The first visits download the runtime, and create the stores.
        await browser.VisitAsync(WithLogin(Name));
        await browser.VisitAsync(WithoutLogin(Name));

        var (ours, baseline) = await Visit.CompareAsync(rounds, () => browser.VisitAsync(WithLogin(Name)), () => browser.VisitAsync(WithoutLogin(Name)));
        report.Row("the runtime's start, ms to an empty list", ours.Current, "1x", Baseline, baseline.Current);
        report.Row("the runtime's start, peak MiB", ours.PeakMiB, "", Baseline, baseline.PeakMiB);
    }

    // Waiting also keeps the server's work out of the next measurement.
    private static async Task RequireSavedAsync(IPage page, CompanyServer server, string name, int items)
    {
        await page.EvaluateExpressionAsync("new Promise(resolve => map.onSync(state => state.status === 'online' && state.unsaved === 0 && resolve()))");
        int saved = await server.CallAsync<int>($"count/{name}");
        if (saved != items) throw new InvalidOperationException($"the server has {saved} of {items} items");
    }

    private static string WithLogin(string name) => $"hhs.html?map={name}&no-view";

    private static string WithoutLogin(string name) => $"{WithLogin(name)}&no-login";

    private sealed class AddTimes
    {
        public Figures Awaited { get; } = new();

        public Figures Unawaited { get; } = new();

        public async Task MeasureAsync(IPage page, string items, int awaited)
        {
            double[] times = await page.EvaluateFunctionAsync<double[]>(Adds, items, awaited);
            Awaited.Add(times[0]);
            Unawaited.Add(times[1]);
        }
    }

    private const string Baseline = "no login";

    private const string Adds = """
        async (json, awaited) => {
          const items = JSON.parse(json), start = performance.now();
          for (const item of items.slice(0, awaited)) await map.add(item);
          const middle = performance.now();
          await Promise.all(items.slice(awaited).map(item => map.add(item)));
          return [(middle - start) / awaited, performance.now() - middle];
        }
        """;
}
