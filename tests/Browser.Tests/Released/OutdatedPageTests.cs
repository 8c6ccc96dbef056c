using Hhs.Actors.Collections;
using Hhs.Browser.Tests.Chromium;
using Microsoft.AspNetCore.Http;
using static Hhs.Browser.Tests.Chromium.CheckedSite;

namespace Hhs.Browser.Tests.Released;

/// <summary>A page of an earlier release meets today's server. <c>HHS_RELEASED_TAB</c> names the published <c>wwwroot</c> of the previous release.</summary>
[Trait("Category", "Long"), Trait("Category", "Compatibility")]
public sealed class OutdatedPageTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    private static string? ReleasedFolder => Environment.GetEnvironmentVariable("HHS_RELEASED_TAB") is { Length: > 0 } folder ? folder : null;

    [Fact(Timeout = Hang.Test)]
    public async Task A_page_of_an_earlier_release_syncs_checked_writes_and_keeps_unsaved_and_refused_ones_when_updated()
    {
        Assert.SkipWhen(ReleasedFolder is null, "HHS_RELEASED_TAB names no page of a released version: see .ci/released");
        await using var site = new CheckedSite(chromium);
        var page = await site.LogInAsync("ann");
        var jobs = site.App.Get<IReplicatedMaps<Job>>()["a"];
        await jobs.PutAsync("a", new("by the server"));
        site.App.Intercept = (http, next) => ServeAsync(http, next, ReleasedFolder!, workerPrefix: "");
        await page.ReloadAsync();
        await RunAsync(page, """
            await use('map', 'jobs');
            await until(async () => titles(await jobs.all()) === 'by the server');
            await jobs.put('b', { title: '' });
            await jobs.put('c', { title: 'saved' });
            same((await rejectedOf(jobs)).map(({ key, reason }) => [key, reason]), [['b', 'A job needs a title.']]);
            await h.goOnline(false);
            await jobs.put('d', { title: '' });
            await jobs.put('e', { title: 'unsaved' });
            """);
        Assert.Equal(["by the server", "saved"], await TitlesAsync(jobs));

        site.App.Intercept = null;
        await page.ReloadAsync();
        await RunAsync(page, """
            await use('map', 'jobs');
            same((await rejectedOf(jobs)).map(({ key }) => key).sort(), ['b', 'd']);
            """);
        Assert.Equal(["by the server", "saved", "unsaved"], await TitlesAsync(jobs));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_new_page_has_transactions_and_unsaved_keys_while_a_tab_of_an_earlier_release_is_open()
    {
        Assert.SkipWhen(ReleasedFolder is null, "HHS_RELEASED_TAB names no page of a released version: see .ci/released");
        await using var site = new CheckedSite(chromium);
        var older = await site.LogInAsync("ann");
        site.App.Intercept = (http, next) => ServeAsync(http, next, ReleasedFolder!, workerPrefix: "");
        await older.ReloadAsync();
        await RunAsync(older, "await use('map', 'jobs'); await saved(jobs); await h.goOnline(false);");

        site.App.Intercept = null;
        await RunAsync(await site.OpenTabAsync(older.BrowserContext), """
            await use('map', 'jobs');
            const key = await jobs.transact(tx => tx.add(jobs.table('Job'), { title: 'new' })), unsaved = jobs.unsavedKeys();
            unsaved.subscribe(() => {});
            await until(() => unsaved.value?.has(key));
            """);
        await RunAsync(older, "await until(async () => titles(await jobs.all()) === 'new');");
    }

    // A page from before checks does not announce its protocol version. So a later page that drops this message stands in for it.
    [Fact(Timeout = Hang.Test)]
    public async Task An_outdated_page_syncs_unchecked_collections_and_its_checked_writes_wait_for_the_update()
    {
        await using var site = new CheckedSite(chromium) { HasChecks = false };
        var page = await site.LogInAsync("ann");
        site.App.Intercept = (http, next) => ServeAsync(http, next, ReleasedFolder ?? Site.Folder!, DropHello);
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
        Assert.Equal(["before", "offline", "told"], await TitlesAsync(jobs));
    }

    private static async Task<string[]> TitlesAsync(IReplicatedMap<Job> jobs) => [.. (await jobs.ToDictionaryAsync()).Values.Select(job => job.Title).Order()];

    private static Task ServeAsync(HttpContext http, RequestDelegate next, string folder, string workerPrefix)
    {
        if (!http.Request.Path.StartsWithSegments("/sync", out var rest) || !Path.HasExtension(rest.Value)) return next(http);
        string file = folder + rest.Value;
        http.Response.Headers.CacheControl = "no-store";
        http.Response.ContentType = Path.GetExtension(file) == ".wasm" ? "application/wasm" : "text/javascript";
        return rest == "/worker.js" ? http.Response.WriteAsync(workerPrefix + File.ReadAllText(file)) : http.Response.SendFileAsync(file);
    }

    private const string DropHello = """
        {
          const { send } = WebSocket.prototype;
          WebSocket.prototype.send = function (frame) { if (!new TextDecoder().decode(frame).startsWith('["hello"', 1)) send.call(this, frame); };
        }
        """;
}
