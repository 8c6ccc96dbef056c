using PuppeteerSharp;

namespace Hhs.Bench.Company;

/// <summary>Times the pages of bench/CompanyApp, from the navigation to the list.</summary>
internal sealed class PageStarts(Report report, CompanyServer server, CompanyBrowser browser, MeasuredMap map, int starts)
{
    /// <summary>Measures the first sync, the store and the next starts. Returns the baseline's next start.</summary>
    public async Task<Visit> CompareOnlineAsync(double appStoreMegabytes)
    {
        await using var plain = await CompanyBrowser.LaunchAsync(server);
        double ourStore = 0, plainStore = 0;
        var (firstSync, download) = await Visit.CompareAsync(
            rounds: 1,
            () => browser.VisitAsync($"{OurPage}&items={map.Items}", async page => ourStore = await StoreMegabytesAsync(page)),
            () => plain.VisitAsync($"{PlainPage}?items={map.Items}", async page => plainStore = await StoreMegabytesAsync(page)));
        report.Row("page, first sync, ms", firstSync.Current, map.PageAim, Baseline, download.Current);
        report.Row("page, first sync, peak MiB", firstSync.PeakMiB, "", Baseline, download.PeakMiB);
        report.Row("page, store MB", ourStore, "1.3x", "HhsPeer", appStoreMegabytes);
        report.Row("page, store MB", ourStore, "", Baseline, plainStore);

        var (ours, baseline) = await Visit.CompareAsync(starts, () => browser.VisitAsync(OurPage), () => plain.VisitAsync(PlainPage));
        PrintNextStart("next start", ours, baseline);
        report.Row("page, next start, peak MiB", ours.PeakMiB, "", Baseline, baseline.PeakMiB);
        return baseline;
    }

    /// <summary>Measures a query without a stored result, and a write after it, against a browser with an empty store.</summary>
    /// <param name="baseline">The next start of the plain page, which has the right list.</param>
    public async Task CompareEmptyPageAsync(Visit baseline)
    {
        const string Empty = "an empty page";
        string fullPage = $"hhs.html?map={map.Name}&no-view", emptyPage = $"hhs.html?map=shared/empty-{Guid.NewGuid():N}&no-view";
        await using var empty = await CompanyBrowser.LaunchAsync(server);
        await empty.VisitAsync(emptyPage);

        var (ours, theirs) = await Visit.AlternateAsync(starts, () => browser.VisitAsync(fullPage), () => empty.VisitAsync(emptyPage));
        ours.RequireSameList(baseline);
        report.Row("page, a new query, ms", ours.Current, "1.5x", Empty, theirs.Current);
        if (!map.IsWritable) return;

        // These visits also get the right to write, and give the empty page an item to change.
        (fullPage, emptyPage) = ($"{fullPage}&write", $"{emptyPage}&write");
        await browser.VisitAsync(fullPage);
        await empty.VisitAsync(emptyPage);
        (ours, theirs) = await Visit.AlternateAsync(starts, () => browser.VisitAsync(fullPage), () => empty.VisitAsync(emptyPage));
        report.Row("page, a new query and a write, ms", ours.Current, "1.5x", Empty, theirs.Current);
    }

    /// <summary>Measures the runtime's answer for a small map beside the large one, against a browser that has only the small map.</summary>
    public async Task CompareSmallMapAsync()
    {
        const string SmallPage = $"hhs.html?map={SmallMap}", Empty = "an empty store";
        if (await server.CallAsync<int>($"count/{SmallMap}") == 0) await server.CallAsync($"fill/{SmallMap}/{SmallMapItems}");
        await using var empty = await CompanyBrowser.LaunchAsync(server);
        await empty.VisitAsync($"{SmallPage}&items={SmallMapItems}");
        await browser.VisitAsync($"{SmallPage}&items={SmallMapItems}");

        var (ours, baseline) = await Visit.CompareAsync(starts, () => browser.VisitAsync(SmallPage), () => empty.VisitAsync(SmallPage));
        report.Row("page, a small map beside it, ms", ours.Current, "1.2x", Empty, baseline.Current);
        report.Row("page, a small map beside it, peak MiB", ours.PeakMiB, "1.2x", Empty, baseline.PeakMiB);
    }

    /// <summary>Installs the service worker, and measures the next starts with the server and without it. The server stays stopped.</summary>
    /// <param name="baseline">The next start of the plain page, which is online and has no service worker.</param>
    public async Task CompareOfflineAsync(Visit baseline)
    {
        await browser.VisitAsync(OurPage, page => page.EvaluateExpressionAsync("keepOffline()"));
        PrintNextStart("next start with keepOffline", await Visit.RepeatAsync(starts, () => browser.VisitAsync(OurPage)), baseline);
        await server.StopAsync();
        PrintNextStart("next start offline", await Visit.RepeatAsync(starts, () => browser.VisitAsync(OurPage)), baseline);
    }

    private string OurPage => $"hhs.html?map={map.Name}&stored-results";

    private void PrintNextStart(string work, Visit ours, Visit baseline)
    {
        ours.RequireSameList(baseline);
        report.Row($"page, {work}, ms to the first list", ours.Shown, "3x", Baseline, baseline.Shown);
        report.Row($"page, {work}, ms to the runtime's answer", ours.Current, "", Baseline, baseline.Current);
    }

    private static async Task<double> StoreMegabytesAsync(IPage page)
    {
        await Task.Delay(ReadingPause);
        return await page.EvaluateFunctionAsync<double>("async () => (await navigator.storage.estimate()).usage / 1e6");
    }

    private const string Baseline = "IndexedDB", PlainPage = "indexeddb.html", SmallMap = "catalogue/small";
    private const int SmallMapItems = 20;

    // A user reads the list before closing the tab. Meanwhile the page stores its results.
    private static readonly TimeSpan ReadingPause = TimeSpan.FromSeconds(2);
}
