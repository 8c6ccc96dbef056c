using System.Text.Json;
using Hhs.Bench.Tab;
using PuppeteerSharp;

namespace Hhs.Bench.Company;

/// <summary>A new Chromium with its storage on the disk, whose user is logged in at a <see cref="CompanyServer"/>.</summary>
/// <remarks>Each visit has a new tab, so it also has a new renderer, whose peak memory belongs to that visit alone.</remarks>
internal sealed class CompanyBrowser(IBrowser browser, Uri site) : IAsyncDisposable
{
    public static async Task<CompanyBrowser> LaunchAsync(CompanyServer server)
    {
        var site = new Uri(server.AddressFor(0), "/");
        var browser = await TabScenario.LaunchAsync();
        await using (var page = await browser.NewPageAsync())
            await page.SetCookieAsync(new CookieParam { Name = "user", Value = "page-user", Url = site.AbsoluteUri });
        await Task.Delay(LaunchPause);
        return new(browser, site);
    }

    /// <summary>Opens a page of bench/CompanyApp until it has its list. Then it runs <paramref name="use"/>, and closes the tab.</summary>
    public async Task<Visit> VisitAsync(string address, Func<IPage, Task>? use = null)
    {
        await using var page = await browser.NewPageAsync();
        page.DefaultTimeout = 0;
        await Task.Delay(TabPause);
        await page.GoToAsync(new Uri(site, address).AbsoluteUri, timeout: 0);
        var result = await page.EvaluateExpressionAsync<JsonElement>("visit");
        double peak = BrowserProcesses.PeakMiBOf(await RenderersAsync());
        if (use is not null) await use(page);
        string[] titles = result.GetProperty("titles").Deserialize<string[]>()!;
        return new(result.GetProperty("shown").GetDouble(), result.GetProperty("current").GetDouble(), titles, peak);
    }

    public ValueTask DisposeAsync() => browser.DisposeAsync();

    private async Task<int[]> RenderersAsync()
    {
        var session = await browser.CreateCDPSessionAsync();
        var processes = (await session.SendAsync("SystemInfo.getProcessInfo"))!.Value.GetProperty("processInfo").EnumerateArray();
        await session.DetachAsync();
        return [.. processes.Where(process => process.GetProperty("type").GetString() == "renderer").Select(process => process.GetProperty("id").GetInt32())];
    }

    // The browser's own start, and the closing and opening of tabs, would take processor time from the page.
    private static readonly TimeSpan LaunchPause = TimeSpan.FromSeconds(1), TabPause = TimeSpan.FromMilliseconds(500);
}
