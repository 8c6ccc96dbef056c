using Microsoft.AspNetCore.Http;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>Signing out while the browser's file system (OPFS) fails.</summary>
[Trait("Category", "Long")]
public sealed class SignOutStorageTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>, IAsyncDisposable
{
    private LoginSite? _site;
    private IPage? _page;
    private volatile bool _failsInWorker;

    public async ValueTask DisposeAsync()
    {
        if (_page is not null) await _page.CloseAsync();
        if (_site is not null) await _site.DisposeAsync();
    }

    [Fact(Timeout = Hang.Test)]
    public Task Files_that_cannot_be_deleted_fail_the_sign_out_and_the_next_open_deletes_them() => RunAsync("""
        const h = await open();
        breakOpfs();
        hideUsageDetails();
        same([await outcome(h.signOut()), await hasFiles()], ['NotStored', true]);
        repairOpfs();
        same([await outcome(open()), await hasFiles(), await caches.keys()], ['SignedOut', false, []]);
        """);

    [Fact(Timeout = Hang.Test)]
    public Task Files_that_cannot_be_deleted_fail_the_sign_out_although_the_app_has_cleared_localStorage_and_the_caches() => RunAsync("""
        const h = await open();
        localStorage.clear();
        same(await Promise.all((await caches.keys()).map(name => caches.delete(name))), [true]);
        breakOpfs();
        hideUsageDetails();
        same([await outcome(h.signOut()), await hasFiles()], ['NotStored', true]);
        """);

    [Fact(Timeout = Hang.Test)]
    public Task Signing_out_succeeds_in_a_browser_whose_OPFS_never_worked()
    {
        _failsInWorker = true;
        return RunAsync("""
            breakOpfs();
            hideUsageDetails();
            const h = await open();
            same((await indexedDB.databases()).length, 1);
            same([await outcome(h.signOut()), await indexedDB.databases()], ['done', []]);
            """);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_page_that_fell_back_to_memory_refuses_to_sign_out_while_stored_writes_cannot_be_checked()
    {
        await RunAsync("""
            const h = await open();
            await (await h.map('drafts', { local: true })).put('only copy', {});
            await h.close();
            localStorage.clear();   // earlier releases did not note where the store is
            for (const name of await caches.keys()) await caches.delete(name);
            """);
        _failsInWorker = true;
        await RunAsync("""
            const h = await hhs.open({ server: '/sync', allowMemory: true });
            same([!!h.notKept, await outcome(h.signOut()), await hasFiles()], [true, 'Declined', true]);
            breakOpfs();
            same([await outcome(h.signOut()), await outcome(h.signOut({ lose: true }))], ['Declined', 'NotStored']);
            """);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_deletion_that_failed_at_sign_out_is_not_retried_on_the_data_of_a_later_login()
    {
        await RunAsync("const h = await open(); await h.map('boards/a'); breakOpfs(); same(await outcome(h.signOut()), 'NotStored');");
        _site!.AgeCookies(0.1);   // so that the next login has another time
        await RunAsync("""
            await fetch('/login/ann');
            const h = await open();
            await (await h.map('drafts', { local: true })).put('only copy', {});
            await h.close();
            repairOpfs();
            same((await (await (await open()).map('drafts', { local: true })).all()).size, 1);
            """);
    }

    private async Task RunAsync(string script) => await (_page ??= await LogInAsync()).EvaluateFunctionAsync($"async () => {{ {Functions}\n{script}\n}}");

    private async Task<IPage> LogInAsync()
    {
        var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        _site = await LoginSite.StartAsync(chromium.Origin);
        _site.Intercept = (http, next) => http.Request.Path == "/sync/worker.js" ? ServeWorkerAsync(http.Response) : next(http);
        await page.GoToAsync(_site.Address);
        await page.EvaluateFunctionAsync(PageAsserts.Define, Hang.Wait.TotalMilliseconds);
        await page.EvaluateFunctionAsync("async () => { await fetch('/login/ann'); }");
        return page;
    }

    private async Task ServeWorkerAsync(HttpResponse response)
    {
        response.ContentType = "text/javascript";
        await response.WriteAsync((_failsInWorker ? BreakOpfs : "") + await File.ReadAllTextAsync(Path.Combine(Site.Folder!, "worker.js")));
    }

    private const string BreakOpfs = "navigator.storage.getDirectory = () => Promise.reject(new DOMException('says the test', 'UnknownError'));";
    private const string Functions = $$"""
        const open = () => hhs.open({ server: '/sync' });
        const outcome = call => call.then(() => 'done', ({ code }) => code);
        const breakOpfs = () => { {{BreakOpfs}} };
        const repairOpfs = () => delete navigator.storage.getDirectory;
        const hideUsageDetails = () => { navigator.storage.estimate = async () => ({ usage: 1000 }); };   // as in Firefox and Safari
        const hasFiles = async () => !(await (await StorageManager.prototype.getDirectory.call(navigator.storage)).keys().next()).done;
        """;
}
