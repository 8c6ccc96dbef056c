namespace Hhs.Browser.Tests.Chromium;

/// <summary>The playground's self-test, on a phone's screen.</summary>
[Trait("Category", "Long"), Trait("Category", "Release")]
public sealed class SelfTestPageTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Theory(Timeout = Hang.Test)]
    [InlineData("", "All checks passed", "| Open a store | passed | OPFS")]
    [InlineData("delete FileSystemFileHandle.prototype.createSyncAccessHandle;", "All checks passed", "| Open a store | passed | IndexedDB")]
    [InlineData("delete StorageManager.prototype.getDirectory; delete WorkerGlobalScope.prototype.indexedDB;", "2 of 6 checks failed", "0 of 20 items")]
    public async Task The_self_test_page_reports_the_right_results_and_leaves_no_data_behind(string workerBegins, string status, string reported)
    {
        var browser = await chromium.StartAsync();
        await using var site = await Site.StartAsync(workerBegins);
        await using var page = await ChromiumFixture.NewPageAsync(browser);
        await page.SetViewportAsync(new() { Width = 320, Height = 600 });
        await page.GoToAsync($"{site.Address}blank.html");
        await page.EvaluateFunctionAsync("async () => { await (await navigator.storage.getDirectory()).getFileHandle('hhs.hhs', { create: true }); }");

        await page.GoToAsync($"{site.Address}playground/self-test.html");
        await page.WaitForSelectorAsync("#finished:not([hidden])", new() { Timeout = Hang.Test });

        Assert.Contains(reported, await page.EvaluateExpressionAsync<string>("report.value"), StringComparison.Ordinal);
        Assert.Equal(status, await page.EvaluateExpressionAsync<string>("document.getElementById('status').textContent"));
        Assert.True(await page.EvaluateExpressionAsync<bool>("document.documentElement.scrollWidth <= innerWidth"));
        Assert.Equal("hhs.hhs", await page.EvaluateFunctionAsync<string>(
            "async () => [...await Array.fromAsync((await navigator.storage.getDirectory()).keys()), ...await indexedDB.databases()].join()"));
    }
}
