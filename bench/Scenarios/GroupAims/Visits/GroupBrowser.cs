using System.Text.Json;
using Hhs.Bench.Tab;
using PuppeteerSharp;

namespace Hhs.Bench.GroupAims;

/// <summary>Measures visits of a site that has a group-page.mjs, each in a new tab. The time is that of all the browser's processes.</summary>
/// <param name="browser">The browser.</param>
/// <param name="site">The site's address.</param>
/// <param name="function">The script's function that makes a visit.</param>
internal sealed class GroupBrowser(IBrowser browser, Uri site, string function)
{
    public async Task<GroupVisit> VisitAsync(VisitKind kind, string secret)
    {
        await using var page = await browser.NewPageAsync();
        page.DefaultTimeout = 0;
        await IdleWait.ForAsync(quietSeconds: 1, ProcessorSeconds);

        double start = ProcessorSeconds();
        await OpenAsync(page, kind, secret);
        double shown = ProcessorSeconds(), idle = await IdleWait.AfterAsync(kind, ProcessorSeconds);

        string report = await page.EvaluateExpressionAsync<string>("report().then(JSON.stringify)");
        return JsonSerializer.Deserialize<GroupVisit>(report, JsonSerializerOptions.Web)! with { Seconds = shown - start, SecondsUntilIdle = idle - start };
    }

    /// <summary>Keeps a group's page open, and returns its processor seconds for each removal by another device.</summary>
    public async Task<List<double>> MeasureRemovalsAsync(IEnumerable<int> guests, Func<int, Task> remove)
    {
        await using var page = await browser.NewPageAsync();
        page.DefaultTimeout = 0;
        await OpenAsync(page, VisitKind.Next, secret: "");
        List<double> seconds = [];
        foreach (int guest in guests)
        {
            await IdleWait.AfterAsync(VisitKind.Next, ProcessorSeconds);
            double start = ProcessorSeconds();
            await remove(guest);
            await Task.Delay(TimeForDuties);
            seconds.Add(await IdleWait.AfterAsync(VisitKind.Next, ProcessorSeconds) - start);

            // Only a page that has checked the new key can make a final write.
            await page.EvaluateExpressionAsync("postFinally()");
        }
        return seconds;
    }

    private async Task OpenAsync(IPage page, VisitKind kind, string secret)
    {
        await page.GoToAsync(new Uri(site, "blank.html").AbsoluteUri, timeout: 0);
        await page.EvaluateFunctionAsync(Visit, function, $"{kind}", secret);
    }

    private double ProcessorSeconds() => BrowserProcesses.SecondsOf(browser.Process.Id);

    // A member's device puts some work off for up to ten seconds after a change of the members.
    private static readonly TimeSpan TimeForDuties = TimeSpan.FromSeconds(10);

    private const string Visit = "async (name, kind, secret) => { window.report = await (await import('/group-page.mjs'))[name](kind, secret); }";
}
