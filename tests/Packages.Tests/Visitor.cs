using Hhs.Actors.Tests;
using Hhs.Browser.Tests.Chromium;
using PuppeteerSharp;

namespace Hhs.Packages.Tests;

/// <summary>A person's browser with one tab, and with cookies and data of its own.</summary>
internal sealed class Visitor(IBrowserContext browser, IPage page) : IAsyncDisposable
{
    public IPage Page => page;

    public static void SkipWithoutBrowser()
    {
        Assert.SkipWhen(SharedChromium.Executable is null, "no Chromium is installed");
        Assert.SkipWhen(Site.Folder is null, "the tab's files are not built: dotnet publish src/Tab -c Release -o artifacts/tab");
    }

    public static async Task<Visitor> StartAsync(SharedChromium chromium)
    {
        var browser = await chromium.NewContextAsync();
        var page = await browser.NewPageAsync();
        page.DefaultTimeout = page.DefaultNavigationTimeout = (int)Hang.Wait.TotalMilliseconds;
        return new(browser, page);
    }

    public Task ShowsAsync(string text) => UntilAsync($"document.body.textContent.includes('{text}')");

    /// <summary>Waits until an expression is true, also while the tab goes from one page to the next.</summary>
    public Task UntilAsync(string expression) => Eventually.Holds(async () =>
    {
        try
        {
            return await page.EvaluateExpressionAsync<bool>(expression);
        }
        catch (PuppeteerException)
        {
            return false;
        }
    }, expression);

    public ValueTask DisposeAsync() => browser.DisposeAsync();
}
