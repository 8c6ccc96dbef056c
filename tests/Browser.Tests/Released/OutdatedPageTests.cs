using Hhs.Actors.Collections;
using Hhs.Browser.Tests.Chromium;
using Microsoft.AspNetCore.Http;
using static Hhs.Browser.Tests.Chromium.CheckedSite;

namespace Hhs.Browser.Tests.Released;

/// <summary>A page from before checks meets a server that has them.</summary>
/// <remarks>
/// Set <c>HHS_RELEASED_TAB</c> to the published <c>wwwroot</c> of release 0bc3fe50 to run that release.
/// Otherwise today's page stands in for it, without the message that announces its protocol version.
/// </remarks>
[Trait("Category", "Long"), Trait("Category", "Release")]
public sealed class OutdatedPageTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    public async Task An_outdated_page_syncs_unchecked_collections_and_its_checked_writes_wait_for_the_update()
    {
        await using var site = new CheckedSite(chromium) { HasChecks = false };
        var page = await site.LogInAsync("ann");
        site.App.Intercept = ServeOutdatedAsync;
        await page.ReloadAsync();
        await RunAsync(page, """
            await use('map', 'boards');
            await use('map', 'jobs');
            await jobs.put('a', { title: 'before' });
            await saved(jobs);
            await h.goOnline(false);
            await jobs.put('b', { title: '' });
            await jobs.put('c', { title: 'offline' });
            """);

        await site.DeployChecksAsync();
        var jobs = site.App.Get<IReplicatedMaps<Job>>()["a"];
        await RunAsync(page, """
            await h.goOnline();
            await until(async () => (await stateOf(jobs)).trouble?.includes('this app is out of date'));
            await jobs.put('d', { title: 'told' });
            await boards.add({ title: 'unchecked' });
            await saved(boards);
            const { access, unsaved, rejected } = await stateOf(jobs);
            same([access, unsaved, rejected], ['write', 3, []]);
            same((await failureOf(h.map('comments/a'))).includes('this app is out of date'), true);
            """);
        Assert.Equal(("unchecked", 1), (await site.App.TitlesAsync("a"), await jobs.CountAsync()));

        site.App.Intercept = null;
        await page.ReloadAsync();
        await RunAsync(page, """
            await use('map', 'jobs');
            same((await rejectedOf(jobs)).map(({ key, reason }) => [key, reason]), [['b', 'A job needs a title.']]);
            """);
        Assert.Equal(["before", "offline", "told"], (await jobs.ToDictionaryAsync()).Values.Select(job => job.Title).Order());
    }

    private static Task ServeOutdatedAsync(HttpContext http, RequestDelegate next)
    {
        if (!http.Request.Path.StartsWithSegments("/sync", out var rest) || !Path.HasExtension(rest.Value)) return next(http);
        string? released = Environment.GetEnvironmentVariable("HHS_RELEASED_TAB");
        string file = (released ?? Site.Folder) + rest.Value;
        http.Response.Headers.CacheControl = "no-store";
        http.Response.ContentType = Path.GetExtension(file) == ".wasm" ? "application/wasm" : "text/javascript";
        return released is null && rest == "/worker.js" ? http.Response.WriteAsync(DropHello + File.ReadAllText(file)) : http.Response.SendFileAsync(file);
    }

    private const string DropHello = """
        {
          const { send } = WebSocket.prototype;
          WebSocket.prototype.send = function (frame) { if (!new TextDecoder().decode(frame).startsWith('["hello"', 1)) send.call(this, frame); };
        }
        """;
}
