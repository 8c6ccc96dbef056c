using System.Text.Json;
using Hhs.Bench.Tab;
using PuppeteerSharp;

namespace Hhs.Bench.RuledSpaces;

/// <summary>Measures visits of a site that has a group-page.mjs, each in a new tab. The time is that of all the browser's processes.</summary>
internal sealed class GroupBrowser(IBrowser browser, Uri site, bool isMap)
{
    public async Task<GroupVisit> VisitAsync(VisitKind kind, string secret)
    {
        await using var page = await browser.NewPageAsync();
        page.DefaultTimeout = 0;
        await IdleWait.ForAsync(quietSeconds: 1, ProcessorSeconds);

        double start = ProcessorSeconds();
        await page.GoToAsync(new Uri(site, "blank.html").AbsoluteUri, timeout: 0);
        await page.EvaluateFunctionAsync(Visit, isMap ? "visitMap" : "visitSpace", $"{kind}", secret);
        double shown = ProcessorSeconds(), idle = await IdleWait.AfterAsync(kind, ProcessorSeconds);

        string report = await page.EvaluateExpressionAsync<string>("report().then(JSON.stringify)");
        return JsonSerializer.Deserialize<GroupVisit>(report, JsonSerializerOptions.Web)! with { Seconds = shown - start, SecondsUntilIdle = idle - start };
    }

    private double ProcessorSeconds() => BrowserProcesses.SecondsOf(browser.Process.Id);

    private const string Visit = "async (name, kind, secret) => { window.report = await (await import('/group-page.mjs'))[name](kind, secret); }";
}
