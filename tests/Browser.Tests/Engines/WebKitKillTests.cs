using System.Threading.Channels;
using Hhs.Browser.Tests.Chromium;
using Microsoft.AspNetCore.Http;

namespace Hhs.Browser.Tests.Engines;

/// <summary>WebKitGTK with a profile on disk. Its WebDriver sessions keep data in memory only, so this page runs by itself and reports by HTTP.</summary>
[Trait("Category", "Long"), Trait("Category", "Release")]
public sealed class WebKitKillTests
{
    private readonly Channel<string> _reports = Channel.CreateUnbounded<string>();

    [Fact(Timeout = Hang.Test)]
    public async Task WebKit_keeps_each_acknowledged_write_across_a_kill()
    {
        Assert.SkipWhen(Site.Folder is null, "the tab's files are not built");
        await using var site = await Site.StartAsync(before: AnswerAsync);
        await using var browser = new WebKit();
        for (int kills = 0; kills <= Edition.Of(5, small: 2); kills++)
        {
            await browser.StartWithoutDriverAsync(new(site.Address, "writer"));
            string report = await _reports.Reader.ReadAsync().AsTask().WaitAsync(Hang.Wait);
            await browser.KillAsync();
            Assert.True(report == $"{kills} intact", $"after {kills} kills: {report}");
        }
    }

    private async Task<bool> AnswerAsync(HttpContext http)
    {
        if (http.Request.Path == "/report") return _reports.Writer.TryWrite($"{http.Request.Query["text"]}");
        if (http.Request.Path != "/writer") return false;
        await Results.Content(Writer, "text/html").ExecuteAsync(http);
        return true;
    }

    // Counts the items of earlier starts that have this store's key and their file, and adds one.
    private const string Writer = """
        <!DOCTYPE html>
        <script type="module">
          async function write() {
            const h = await (await import('/hhs.js')).open(), items = await h.map('items'), text = h.keyId.repeat(2000);
            let intact = 0;
            for (const { file } of (await items.all()).values()) if (await (await h.blob(file)).text() === text) intact++;
            await items.add({ file: await h.attach(new Blob([text])) });
            return h.notKept ?? `${intact} intact`;
          }
          fetch(`/report?text=${encodeURIComponent(await write().catch(String))}`);
        </script>
        """;
}
