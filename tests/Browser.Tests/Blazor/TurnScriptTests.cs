using Hhs.Browser.Tests.Chromium;
using Hhs.Browser.Tests.Engines;
using Microsoft.AspNetCore.Http;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Blazor;

/// <summary>The scripts of src/Blazor, without .NET. A peer repeats a call whose commit was taken over, so these results must be exact.</summary>
[Trait("Category", "Long")]
public sealed class TurnScriptTests(LabFixture lab) : IClassFixture<LabFixture>, IAsyncLifetime
{
    private Site _site = null!;

    public async ValueTask InitializeAsync() => _site = await Site.StartAsync(folder: Checkout.At("src/Tab/wwwroot"), before: ServeAsync);

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Fact(Timeout = Hang.Test)]
    public async Task A_commit_after_another_turn_has_opened_is_reported_as_taken_over_and_is_not_stored() => await RunAsync(await OpenAsync(), TakeOver);

    [Fact(Timeout = Hang.Test), Trait("Category", "Release")]
    public async Task Firefox_too_refuses_a_commit_after_another_turn_has_opened()
    {
        await using var firefox = new Firefox();
        await firefox.StartAsync();
        await firefox.GoToAsync(new(_site.Address, "page"));
        Assert.Equal("done", await firefox.RunAsync($"async () => {{ {Prelude} {TakeOver} return 'done'; }}"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_later_failure_does_not_affect_an_earlier_write_and_an_aborted_commit_is_no_takeover() => await RunAsync(await OpenAsync(), """
        const store = await open(), { commit } = IDBTransaction.prototype;
        append(store, 'a');
        const first = store.committed();
        await null;   // the first commit has started
        IDBTransaction.prototype.commit = IDBTransaction.prototype.abort;
        append(store, 'b');
        same([await first, await store.committed(), await store.committed(), store.isCommitted], [true, false, false, false]);
        same([store.failure.isTakenOver, store.failure.reason.includes('cannot write to IndexedDB (AbortError')], [false, true]);
        IDBTransaction.prototype.commit = commit;
        await store.close();
        same(text(await open()), 'a');
        """);

    [Fact(Timeout = Hang.Test)]
    public async Task A_commit_on_a_lost_connection_says_that_the_write_may_be_stored() => await RunAsync(await OpenAsync(), """
        const store = await open();
        IDBDatabase.prototype.transaction = () => { throw new DOMException('lost', 'UnknownError'); };
        append(store, 'a');
        same([await store.committed(), store.failure.isTakenOver, store.failure.reason.includes('may be stored')], [false, false, true]);
        """);

    [Fact(Timeout = Hang.Test)]
    public async Task A_store_opens_although_the_browser_closes_its_connection_at_any_step() => await RunAsync(await OpenAsync(), """
        const { transaction } = IDBDatabase.prototype;
        for (const step of [1, 2, 3]) {
          let count = 0;
          IDBDatabase.prototype.transaction = function (...all) {
            if (++count === step) this.close();
            return transaction.apply(this, all);
          };
          const store = await open();
          append(store, 'a');
          same([await store.committed(), text(store).length], [true, step]);
          await store.close();
        }
        """);

    [Fact(Timeout = Hang.Test)]
    public async Task A_tab_that_freezes_during_a_commit_blocks_no_other_tab_and_learns_that_its_write_is_stored()
    {
        var frozen = await OpenAsync();
        var other = await OpenAsync(frozen.BrowserContext);
        var breakpoint = await Breakpoint.SetAsync(frozen);
        var writing = RunAsync(frozen, """
            const store = await open();
            append(store, 'a');
            await null;   // the commit has started
            debugger;
            same(await store.committed(), true);
            append(store, 'lost');
            same([await store.committed(), store.failure.isTakenOver], [false, true]);
            """);
        await breakpoint.Reached;

        await RunAsync(other, "const store = await open(); append(store, 'b'); same([await store.committed(), text(store)], [true, 'ab']);");
        await breakpoint.ResumeAsync();

        await writing;
        await RunAsync(other, "same(text(await open()), 'ab');");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Erasing_deletes_the_database_or_empties_it_while_a_frozen_tab_has_it_open()
    {
        var frozen = await OpenAsync();
        var other = await OpenAsync(frozen.BrowserContext);
        var breakpoint = await Breakpoint.SetAsync(frozen);
        var writing = RunAsync(frozen, """
            const store = await open();
            append(store, 'secret');
            await store.committed();
            debugger;
            append(store, 'late');
            same([await store.committed(), store.failure.isTakenOver], [false, true]);
            await store.close();
            """);
        await breakpoint.Reached;

        await RunAsync(other, "await TurnStore.erase('store'); const next = await open(); same(text(next), ''); await next.close();");
        await breakpoint.ResumeAsync();
        await writing;

        await RunAsync(other, """
            const next = await open();
            same(text(next), '');
            await next.close();
            await TurnStore.erase('store');
            same([await indexedDB.databases(), (await navigator.locks.query()).held], [[], []]);
            """);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_lock_reports_each_answer_and_nothing_after_its_release() => await RunAsync(await OpenAsync(), """
        const { StoreLock } = await import('./store-lock.js'), events = { a: [], b: [] };
        const [a, b] = ['a', 'b'].map(name => new StoreLock('store', event => events[name].push(event)));
        const ask = async (lock, mode, total) => { lock.request(mode); await until(() => events.a.length + events.b.length >= total); };
        await ask(a, 'Wait', 1);
        await ask(a, 'IfAvailable', 2);   // its own earlier request does not count
        await ask(b, 'IfAvailable', 3);
        b.request('Wait');
        await until(async () => (await navigator.locks.query()).pending.length === 1);
        await ask(b, 'Steal', 5);
        a.request('Wait');
        await until(async () => (await navigator.locks.query()).pending.length === 1);
        b.release();
        a.release();
        await ask(b, 'Wait', 6);
        same(events, { a: ['LockGranted', 'LockGranted', 'LockLost'], b: ['LockUnavailable', 'LockGranted', 'LockGranted'] });
        """);

    private async Task<IPage> OpenAsync(IBrowserContext? browser = null)
    {
        var page = await ChromiumFixture.NewPageAsync(browser ?? await lab.StartAsync());
        await page.GoToAsync($"{_site.Address}page");
        return page;
    }

    private static Task RunAsync(IPage page, string script) => page.EvaluateFunctionAsync($"async () => {{ {Prelude} {script} }}");

    // The package serves the scripts of both projects from one folder.
    private static async Task<bool> ServeAsync(HttpContext http)
    {
        string script = Checkout.At($"src/Blazor/wwwroot{http.Request.Path}");
        bool isPage = http.Request.Path == "/page";
        if (!isPage && !File.Exists(script)) return false;
        http.Response.ContentType = isPage ? "text/html" : "text/javascript";
        await http.Response.WriteAsync(isPage ? "<!DOCTYPE html>" : await File.ReadAllTextAsync(script));
        return true;
    }

    private static readonly string Prelude = $$"""
        ({{PageAsserts.Define}})({{(int)Hang.Wait.TotalMilliseconds}});
        const { TurnStore } = await import(new URL('turn-store.js', location).href);
        const open = async () => {
          const store = await TurnStore.open('store', (reason, isTakenOver) => { store.failure = { reason, isTakenOver }; });
          return store;
        };
        const append = ({ calls }, text) => same(calls.write(0, new TextEncoder().encode(text), calls.size(0)), '');
        const text = ({ calls }) => {
          const bytes = new Uint8Array(calls.size(0));
          calls.read(0, bytes, 0);
          return new TextDecoder().decode(bytes);
        };
        """;

    // The large write is there because browsers store large values in another way.
    private const string TakeOver = """
        const first = await open();
        append(first, 'a');
        same(await first.committed(), true);
        const second = await open();
        append(first, 'lost'.repeat(100_000));
        same([await first.committed(), first.failure.isTakenOver], [false, true]);
        await first.close();
        same(text(await open()), 'a');
        append(second, 'lost');
        same([await second.committed(), second.failure.isTakenOver, text(await open())], [false, true, 'a']);
        """;
}
