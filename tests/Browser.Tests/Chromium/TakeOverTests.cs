using Hhs.Actors.Node;
using Microsoft.AspNetCore.Http;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>What becomes of a store when the tab that has it open is suspended, left or without a network.</summary>
[Trait("Category", "Long")]
public sealed class TakeOverTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    private const string Open = "async () => { window.h = await hhs.open(); window.set = await h.set('shared'); }";

    [Fact(Timeout = Hang.Test)]
    public async Task A_suspended_tab_acknowledges_no_write_that_is_lost_when_another_tab_takes_over()
    {
        var browser = await chromium.StartAsync();
        var suspended = await OpenAsync(browser);
        await suspended.EvaluateFunctionAsync("() => set.add('before')");
        var other = await OpenAsync(browser);
        await other.BringToFrontAsync();

        await suspended.EvaluateFunctionAsync("() => { window.answers = Promise.all(Array.from({ length: 20 }, (_, i) => set.add(i).then(() => 'stored', refused => refused.code))); }");
        var session = await suspended.CreateCDPSessionAsync();
        await session.SendAsync("Page.setWebLifecycleState", new { state = "frozen" });
        Assert.Contains("after", await other.EvaluateFunctionAsync<string[]>("async () => { await set.add('after'); return (await set.all()).map(String); }"));
        await session.SendAsync("Page.setWebLifecycleState", new { state = "active" });

        string[] answers = await suspended.EvaluateFunctionAsync<string[]>("() => answers");
        string[] all = await suspended.EvaluateFunctionAsync<string[]>("async () => { await set.add('again'); return (await set.all()).map(String); }");
        Assert.Equal(["after", "again", "before"], all.Where(element => !int.TryParse(element, out _)).Order());
        Assert.All(answers.Index().Where(answer => answer.Item == "stored"), stored => Assert.Contains($"{stored.Index}", all));
        Assert.All(answers, answer => Assert.Contains(answer, (string[])["stored", "Unknown"]));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_page_in_the_back_forward_cache_releases_the_store_and_resumes_when_it_is_shown_again()
    {
        var browser = await chromium.StartAsync();
        var left = await OpenAsync(browser);
        await left.EvaluateFunctionAsync("""
            async () => {
              await set.add('before');
              window.seen = (async () => { for await (const change of set.changes({ all: true })) if (change.isAnew && change.added.includes('meanwhile')) return 'told anew'; })();
            }
            """);
        await left.EvaluateFunctionAsync("() => { dispatchEvent(new PageTransitionEvent('pagehide', { persisted: true })); }");
        var other = await OpenAsync(browser);
        Assert.Equal("before", await other.EvaluateFunctionAsync<string>("async () => { const found = await set.all(); await set.add('meanwhile'); return found.join(); }"));
        await left.EvaluateFunctionAsync("() => { dispatchEvent(new PageTransitionEvent('pageshow', { persisted: true })); }");
        Assert.Equal("told anew", await left.EvaluateFunctionAsync<string>("() => seen"));
        Assert.Equal(3, await left.EvaluateFunctionAsync<int>("async () => { await set.add('after'); return (await set.all()).length; }"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Another_tab_can_take_over_the_store_while_the_site_is_offline()
    {
        var browser = await chromium.StartAsync();
        IPage first, second;
        await using (var site = await Site.StartAsync(before: ForbidCaching))
        {
            (first, second) = (await OpenAsync(browser, site.Address), await ChromiumFixture.NewPageAsync(browser));
            await second.GoToAsync($"{site.Address}blank.html");
            // On a busy machine, open() would stop waiting for the runtime's download.
            await second.EvaluateExpressionAsync("{ const later = setTimeout; window.setTimeout = (work, ms) => ms >= 5000 ? 0 : later(work, ms); }");
            await second.EvaluateFunctionAsync(Open);
        }
        await first.CloseAsync();
        Assert.Equal("written", await second.EvaluateFunctionAsync<string>("async () => { await set.add('written'); return (await set.all()).join(); }"));

        static Task<bool> ForbidCaching(HttpContext http)
        {
            http.Response.Headers.CacheControl = "no-store";
            return Task.FromResult(false);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_store_opens_when_garbage_is_collected_while_its_files_open()
    {
        // The collection has a task of its own, so no stack holds the handle. It is queued before the browser is asked.
        const string Collect = """
            const { createSyncAccessHandle } = FileSystemFileHandle.prototype;
            FileSystemFileHandle.prototype.createSyncAccessHandle = function () {
              gc({ type: 'major', execution: 'async' });
              return createSyncAccessHandle.call(this);
            };

            """;
        var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        await using var site = await Site.StartAsync(Collect);
        await page.GoToAsync(new Uri(site.Address, "blank.html").ToString());
        await page.EvaluateFunctionAsync(Open).WaitAsync(Hang.Wait, TestContext.Current.CancellationToken);
        Assert.Null(await page.EvaluateExpressionAsync<string?>("h.notKept"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_tab_takes_over_even_if_its_preloaded_worker_hangs_and_a_write_made_meanwhile_counts_once()
    {
        var browser = await chromium.StartAsync();
        var (first, second) = (await OpenAsync(browser), await chromium.OpenAsync(browser));
        await second.EvaluateFunctionAsync("""
            async () => {
              const { postMessage } = Worker.prototype, { query } = LockManager.prototype, later = setTimeout;
              let stuck, ready, write;
              window.written = new Promise(done => { write = () => done(counter.add(1)); });
              window.setTimeout = (work, ms) => later(work, ms >= 5000 ? 0 : ms);   // no patience
              LockManager.prototype.query = async function () { await ready; return query.call(this); };
              Worker.prototype.postMessage = function (message, ...rest) {
                if (message.load) stuck ??= this;
                if (this === stuck) return;
                postMessage.call(this, message, ...rest);
                if (!message.start) return;
                // The question whether the store is ours is answered only after the store has opened.
                ready = new Promise(done => this.addEventListener('message', ({ data }) => data.ready && later(done)));
                write();
              };
              window.counter = await (await hhs.open()).counter('visits');
            }
            """);
        await first.CloseAsync();
        Assert.Equal(1, await second.EvaluateFunctionAsync<int>("async () => { await written; return Number(await counter.all()); }"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task After_site_data_is_cleared_no_write_to_the_deleted_store_is_acknowledged()
    {
        var page = await OpenAsync(await chromium.StartAsync());
        await page.Client.SendAsync("Storage.clearDataForOrigin", new { origin = chromium.Origin, storageTypes = "all" });
        // The page may have noticed already: then the write goes into the new store.
        string answer = await page.EvaluateFunctionAsync<string>("() => set.add('first').then(() => 'stored', refused => refused.code)");
        string all = await page.EvaluateFunctionAsync<string>("async () => { await set.add('kept'); return (await (await h.set('shared')).all()).sort().join(); }");
        Assert.Contains((answer, all), ((string, string)[])[("Unknown", "kept"), ("stored", "first,kept")]);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task After_site_data_is_cleared_objects_joined_by_invitation_become_empty_or_report_Cleared()
    {
        var page = await OpenAsync(await chromium.StartAsync());
        await page.EvaluateFunctionAsync(PageAsserts.Define, Hang.Wait.TotalMilliseconds);
        await using (var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Transport = new() { Origins = [chromium.Origin] } }))
        {
            var board = await node.MapAsync<string>("board");
            await board.AddAsync("secret");
            await page.EvaluateFunctionAsync("""
                async invitation => {
                  await (window.own = await h.map('board')).add('own');
                  window.board = await h.map('board', { invitation });
                  window.joined = await h.join(invitation);
                  window.shown = [own, board, joined].map(hhs.live);
                  for (const store of shown) store.subscribe(() => {});
                  await until(() => shown.every(({ value }) => value));
                }
                """, await board.InviteAsync());
        }
        await page.Client.SendAsync("Storage.clearDataForOrigin", new { origin = chromium.Origin, storageTypes = "all" });
        await page.EvaluateFunctionAsync("""
            async () => {
              await until(() => shown[0].value.size === 0 && shown[1].value.size === 0 && shown[2].error);
              await own.add('new');
              same([(await board.all()).size, shown[2].value ?? null, await joined.all().catch(why => why.code)], [0, null, 'Cleared']);
            }
            """);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_newer_page_takes_over_the_store_from_a_tab_of_an_older_release_and_that_tab_keeps_working()
    {
        var browser = await chromium.StartAsync();
        await using var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        var older = await chromium.OpenAsync(browser);
        await older.EvaluateFunctionAsync("""
            () => {
              const ask = Worker.prototype.postMessage, tell = BroadcastChannel.prototype.postMessage;
              Worker.prototype.postMessage = function (message) { ask.call(this, message.call === 'set.has' ? { ...message, call: 'unknown' } : message); };
              BroadcastChannel.prototype.postMessage = function ({ release, ...data }) { tell.call(this, { ...data, ...(data.leads && window.says) }); };
            }
            """);
        await older.EvaluateFunctionAsync(Open);
        await older.EvaluateFunctionAsync("async peer => { await h.connect(peer); await set.add('old'); }", $"{node.Address()}");
        var newer = await chromium.OpenAsync(browser);
        foreach (string says in (string[])["{ notKept: 'in memory' }", "{ idempotent: undefined }"])
        {
            await older.EvaluateExpressionAsync($"window.says = {says}");
            string told = await newer.EvaluateExpressionAsync<string>("hhs.open().then(() => 'opens', why => why.message)");
            Assert.Contains("close the other tab", told, StringComparison.Ordinal);
        }
        await older.EvaluateExpressionAsync("window.says = null");
        await newer.EvaluateFunctionAsync(Open);
        Assert.Equal("true 1", await newer.EvaluateFunctionAsync<string>("async () => `${await set.has('old')} ${(await h.peers()).length}`"));
        Assert.Equal("old,still", await older.EvaluateFunctionAsync<string>("async () => { await set.add('still'); return (await set.all()).sort().join(); }"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Tabs_opened_before_and_after_site_data_is_cleared_share_one_store()
    {
        var browser = await chromium.StartAsync();
        var (first, second) = (await OpenAsync(browser), await OpenAsync(browser));
        foreach (var page in (IPage[])[first, second])
            await page.EvaluateFunctionAsync("() => { window.cleared = new Promise(told => h.onCleared(told)); }");
        await first.Client.SendAsync("Storage.clearDataForOrigin", new { origin = chromium.Origin, storageTypes = "all" });
        IPage[] pages = [first, second, await OpenAsync(browser)];
        foreach (var (i, page) in pages.Index()) await page.EvaluateFunctionAsync("async i => { await window.cleared; await set.add(i); }", i);
        foreach (var page in pages) Assert.Equal("0,1,2", await page.EvaluateFunctionAsync<string>("async () => (await set.all()).sort().join()"));
    }

    private async Task<IPage> OpenAsync(IBrowserContext browser, Uri? site = null)
    {
        var page = await ChromiumFixture.NewPageAsync(browser);
        await page.GoToAsync(new Uri(site ?? chromium.Address, "blank.html").ToString());
        await page.EvaluateFunctionAsync(Open);
        return page;
    }
}
