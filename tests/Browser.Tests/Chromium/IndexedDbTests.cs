using Hhs.Actors.Node;
using Microsoft.AspNetCore.Http;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>Stores in IndexedDB. A script at the start of the worker takes OPFS away from Chromium.</summary>
public sealed class IndexedDbTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>, IAsyncDisposable
{
    private readonly Stack<IAsyncDisposable> _started = [];
    private volatile string _workerPrefix = NoSyncHandles;
    private volatile bool _isFallbackDownloaded;

    public async ValueTask DisposeAsync()
    {
        while (_started.TryPop(out var started)) await started.DisposeAsync();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_store_survives_a_reload_and_stays_in_IndexedDB_when_OPFS_appears()
    {
        var page = await StartAsync();
        await RunAsync(page, """
            await begin();
            await notes.put('first', { file: await h.attach(new Blob(['scan '.repeat(30_000)])) });
            sessionStorage.identity = h.keyId + await h.words();
            """);
        _workerPrefix = "";
        await page.ReloadAsync();
        await RunAsync(page, """
            await begin();
            same([h.notKept, h.keyId + await h.words(), await databases(), await files()], [null, sessionStorage.identity, ['hhs store hhs'], []]);
            same(await (await h.blob((await notes.get('first')).file)).text(), 'scan '.repeat(30_000));

            const keyChunks = async () => (await stored(IDBKeyRange.lowerBound([2]))).length;
            same(await keyChunks(), 1);
            await h.forgetWords();
            same(await keyChunks(), 0);
            """);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_write_whose_commit_fails_is_neither_reported_as_a_change_nor_sent_to_a_peer()
    {
        // The transaction with the word 'doomed' stays open until the peer has produced a frame, and then aborts.
        _workerPrefix += """
            const { put } = IDBObjectStore.prototype, { send } = WebSocket.prototype;
            let hasSent;
            WebSocket.prototype.send = function (frame) { hasSent = true; send.call(this, frame); };
            IDBObjectStore.prototype.put = function (value, key) {
              const wait = () => {
                if (hasSent || [...ports.values()].some(port => port.heldBytes > 0)) this.transaction.abort();
                else this.count().onsuccess = wait;
              };
              if (value.buffer && new TextDecoder().decode(value).includes('doomed')) this.count().onsuccess = wait;
              return put.call(this, value, key);
            };
            addEventListener('message', ({ data }) => { if (JSON.stringify(data).includes('doomed')) hasSent = false; });
            """;
        var page = await StartAsync();
        await using var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Transport = new() { Origins = [OriginOf(page)] } });
        var notes = await node.MapAsync<Card>("notes");
        await RunAsync(page, $$"""
            await begin({ invitation: '{{await notes.InviteAsync()}}' });
            await notes.put('before', { title: 'before' });
            await notes.whenSynced();
            const shown = new Set();
            (async () => { for await (const { key } of notes.changes({ all: true })) shown.add(key); })();
            await until(() => shown.has('before'));

            // The code is Unknown if the sync has committed something else since the call began.
            const { code, message } = await notes.put('doomed', { title: 'doomed' }).then(() => ({}), error => error);
            same([['NotStored', 'Unknown'].includes(code), message?.split(' (')[0]], [true, 'the browser cannot write to IndexedDB']);
            await notes.put('later', { title: 'later' });
            await until(() => shown.has('later'));
            same([shown.has('doomed'), await keys()], [false, ['before', 'later']]);
            """);
        await foreach (var change in notes.ChangesAsync(withAll: true)) if (change.Key == "later") break;
        Assert.Equal(["before", "later"], (await notes.ToDictionaryAsync()).Keys.Order(StringComparer.Ordinal));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Random_writes_to_IndexedDB_read_back_unchanged_and_a_tab_that_was_taken_over_cannot_commit()
    {
        await RunAsync(await StartAsync(), """
            const { StoreDatabase } = await import('/indexeddb-database.js'), { IndexedDbStore } = await import('/indexeddb-store.js');
            const failure = Promise.withResolvers(), load = async () => IndexedDbStore.load(await StoreDatabase.open('test'), false, failure.resolve);
            let seed = 1, size = 0, store = await load();
            const random = below => (seed = seed * 48271 % 2147483647) % below, expected = new Uint8Array(200_000), released = [];
            for (let step = 1; step <= 300; step++) {
              const at = random(8) * 16384 + [0, 1, 16383][random(3)], bytes = new Uint8Array(1 + random(40_000)).fill(step);
              if (random(3) === 0) {
                store.calls.cut(0, size = at);
                expected.fill(0, at);
              } else {
                store.calls.write(0, bytes, at);
                expected.set(bytes, at);
                size = Math.max(size, at + bytes.length);
              }
              store.afterCommit(() => released.push(step));
              await null;   // a commit starts, and the next writes overlap it
              if (step % 10 > 0) continue;
              await store.isOurs();
              store = await load();
              const actual = new Uint8Array(store.calls.size(0));
              store.calls.read(0, actual, 0);
              same([step, indexedDB.cmp(actual, expected.slice(0, size))], [step, 0]);
            }
            same(released, Array.from({ length: 300 }, (_, i) => i + 1));
            same(store.calls.write(1, new Uint8Array(1), 256 << 20), 'RangeError: a store in IndexedDB holds at most 256 MiB of attachments');

            await load();
            store.calls.write(0, new Uint8Array(1), size);
            const { reason } = await Promise.race([failure.promise, store.isOurs()]);
            same([reason?.includes('another tab has taken over'), (await load()).calls.size(0)], [true, size]);
            """);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long"), Trait("Category", "Release")]
    public async Task An_OPFS_or_IndexedDB_error_never_causes_an_existing_store_to_be_replaced_by_an_empty_one()
    {
        _workerPrefix = "";
        var page = await StartAsync();
        await RunAsync(page, "await begin(); await notes.put('in OPFS', {}); await h.close();");
        Assert.False(_isFallbackDownloaded);
        _workerPrefix = FailingOpfs;
        await RunAsync(page, """
            same(await begin().catch(({ code }) => code), 'NotStored');
            const h = await hhs.open({ allowMemory: true });
            same([h.notKept, await databases()], ['this browser keeps no files for this page (UnknownError)', []]);
            await h.close();
            """);
        _workerPrefix = "";
        await RunAsync(page, "await begin(); same(await keys(), ['in OPFS']);");

        // In a private window, the same error meets a site without data.
        _workerPrefix = FailingOpfs;
        page = await StartAsync();
        await RunAsync(page, "await begin(); await notes.put('in IndexedDB', {}); await h.close();");
        _workerPrefix = """
            const list = indexedDB.databases.bind(indexedDB);
            let failures = 2;
            indexedDB.databases = () => failures-- > 0 ? Promise.reject(new DOMException('says the test', 'UnknownError')) : list();
            """;
        await RunAsync(page, "await begin(); same([await keys(), await files()], [['in IndexedDB'], []]);");
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Calls_ask_for_a_reload_if_a_new_worker_cannot_reach_IndexedDB()
    {
        _workerPrefix += """
            new BroadcastChannel('crash').onmessage = () => { IDBDatabase.prototype.transaction = () => { throw new DOMException('lost', 'UnknownError'); }; };
            """;
        var page = await StartAsync();
        await RunAsync(page, "await begin(); await notes.put('before', {});");
        // Each attempt seems to take a minute, so the worker gives up at once.
        _workerPrefix = NoSyncHandles + """
            const now = performance.now.bind(performance);
            let late = 0;
            performance.now = () => now() + late;
            indexedDB.open = () => { late += 60_000; throw new DOMException('lost', 'UnknownError'); };
            """;
        await RunAsync(page, """
            new BroadcastChannel('crash').postMessage(null);
            let error;
            await until(() => notes.put('before', { time: Date.now() }).then(() => false, failure => (error = failure).code === 'Failed'));
            same(error.message, "the store 'hhs' does not open, its data is not touched: UnknownError: lost. Reload the page");
            """);
        _workerPrefix = NoSyncHandles;
        await page.ReloadAsync();
        await RunAsync(page, "await begin(); same(await keys(), ['before']);");
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long"), Trait("Category", "Release")]
    public async Task A_second_tab_takes_over_and_notices_cleared_site_data()
    {
        var first = await StartAsync();
        var second = await VisitAsync(first.BrowserContext, first.Url);
        await RunAsync(first, "await begin(); await notes.put('first', {});");
        await RunAsync(second, "await begin(); await notes.put('second', {}); window.cleared = new Promise(told => h.onCleared(told));");
        await first.CloseAsync();
        await RunAsync(second, "same(await keys(), ['first', 'second']);");
        await second.Client.SendAsync("Storage.clearDataForOrigin", new { origin = OriginOf(second), storageTypes = "all" });
        await RunAsync(second, "await cleared; await notes.put('new', {}); same([await keys(), await databases()], [['new'], ['hhs store hhs']]);");
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long"), Trait("Category", "Release")]
    public async Task An_app_cached_for_offline_use_creates_a_store_offline_and_signing_out_deletes_the_users_database()
    {
        var browser = await chromium.StartAsync();
        var app = await LoginSite.StartAsync(chromium.Origin);
        _started.Push(app);
        app.Intercept = async (http, next) =>
        {
            if (!await ServeWorkerAsync(http)) await next(http);
        };
        var page = await VisitAsync(browser, app.Address);
        await RunAsync(page, "await fetch('/login/ann'); await hhs.keepOffline({ server: '/sync' });");
        app.CutOff();
        await page.ReloadAsync();
        await RunAsync(page, "await (await hhs.open({ store: 'offline' })).close();");
        app.Reconnect();
        await RunAsync(page, """
            const h = await hhs.open({ server: '/sync' }), board = await h.map('boards/a');
            await h.goOnline(false);
            await board.add({ title: 'unsaved' });
            same([await h.signOut().catch(({ code }) => code), (await databases()).length], ['Declined', 2]);
            await h.signOut({ lose: true });
            same(await databases(), ['hhs store offline']);
            """);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long"), Trait("Category", "Release")]
    public async Task A_full_store_refuses_writes_opens_for_reading_and_recovers()
    {
        var page = await StartAsync();
        await RunAsync(page, "await begin(); await notes.put('before', {}); await h.close();");
        _workerPrefix += """
            const { put } = IDBObjectStore.prototype;
            let isFull = true;
            new BroadcastChannel('freed').onmessage = () => { isFull = false; };
            IDBObjectStore.prototype.put = function (value, key) {
              if (isFull && value.buffer) throw new DOMException('says the test', 'QuotaExceededError');
              return put.call(this, value, key);
            };
            """;
        await RunAsync(page, """
            await begin();
            const put = key => notes.put(key, {}).then(() => 'stored', ({ code }) => code);
            same([await put('restarts the worker'), await put('is refused at once'), await keys()], ['NotStored', 'NotStored', ['before']]);
            new BroadcastChannel('freed').postMessage(null);
            await until(async () => await put('later') === 'stored');
            same(await keys(), ['before', 'later']);
            """);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long"), Trait("Category", "Release")]
    public async Task Over_the_storage_quota_an_attachment_is_refused_and_no_item_is_lost()
    {
        var page = await StartAsync();
        await page.Client.SendAsync("Storage.overrideQuotaForOrigin", new { origin = OriginOf(page), quotaSize = 8 << 20 });
        await RunAsync(page, """
            await begin();
            await notes.put('before', {});
            const { code, message } = await h.attach(new Blob([new Uint8Array(12 << 20)])).catch(error => error);
            same([code, message?.includes('QuotaExceededError')], ['NotStored', true]);
            // Chromium returns the space of deleted data at a time of its own choice, so the next write may be refused too.
            const later = await notes.put('later', {}).then(() => ['later'], error => error.code === 'NotStored' ? [] : Promise.reject(error));
            same(await keys(), ['before', ...later]);
            """);
    }

    private async Task<IPage> StartAsync()
    {
        var browser = await chromium.StartAsync();
        var site = await Site.StartAsync(before: ServeWorkerAsync);
        _started.Push(site);
        return await VisitAsync(browser, $"{site.Address}blank.html");
    }

    private async Task<IPage> VisitAsync(IBrowserContext browser, string address)
    {
        var page = await ChromiumFixture.NewPageAsync(browser);
        _started.Push(page);
        await page.GoToAsync(address);
        return page;
    }

    private async Task<bool> ServeWorkerAsync(HttpContext http)
    {
        if (http.Request.Path == "/indexeddb.js") _isFallbackDownloaded = true;
        if (Path.GetFileName(http.Request.Path.Value) != "worker.js") return false;
        http.Response.ContentType = "text/javascript";
        await http.Response.WriteAsync($"{{ {_workerPrefix} }}\n{await File.ReadAllTextAsync(Path.Combine(Site.Folder!, "worker.js"))}");
        return true;
    }

    private static string OriginOf(IPage page) => new Uri(page.Url).GetLeftPart(UriPartial.Authority);

    private static async Task RunAsync(IPage page, string script) =>
        await page.EvaluateFunctionAsync($"async () => {{ ({PageAsserts.Define})({Hang.Wait.TotalMilliseconds}); {Functions} {script} }}");

    private const string NoSyncHandles = "delete FileSystemFileHandle.prototype.createSyncAccessHandle;";
    private const string FailingOpfs = "navigator.storage.getDirectory = () => Promise.reject(new DOMException('says the test', 'UnknownError'));";
    private const string Functions = """
        const begin = async options => {
          window.h = await hhs.open();
          window.notes = await window.h.map('notes', options);
        };
        const keys = async () => [...(await notes.all()).keys()].sort();
        const databases = async () => (await indexedDB.databases()).map(({ name }) => name);
        const files = async () => Array.fromAsync((await navigator.storage.getDirectory()).keys());
        const result = request => new Promise(done => { request.onsuccess = () => done(request.result); });
        const stored = async range => result((await result(indexedDB.open('hhs store hhs'))).transaction('chunks').objectStore('chunks').getAll(range));
        """;
}
