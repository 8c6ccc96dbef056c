using Hhs.Actors.Tests;
using static Hhs.Browser.Tests.Blazor.LabScripts;

namespace Hhs.Browser.Tests.Blazor;

/// <summary>Two tabs of a Blazor app share one store. They are in one window, so one of them is hidden.</summary>
[Trait("Category", "Long")]
public sealed class SeveralTabsTests(LabFixture lab) : IClassFixture<LabFixture>, IAsyncLifetime
{
    private LabServer? _server;
    private LabPage _first = null!, _second = null!;

    private LabServer Server => _server!;

    public async ValueTask InitializeAsync()
    {
        _server = await LabServer.StartAsync();
        var browser = await lab.StartAsync();
        _first = await lab.OpenAsync(browser, Server, "ann");
        await _first.CallAsync("WatchPauses");
        await _first.CallAsync("Show", Todos);
        _second = await lab.OpenAsync(browser, Server);
        await _second.SwitchToAsync(from: _first);
        await _second.CallAsync("Show", Todos);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var started in (IAsyncDisposable?[])[_first, _second, _server])
        {
            if (started is not null) await started.DisposeAsync();
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Tabs_that_write_at_once_lose_and_double_nothing_even_if_one_freezes_during_a_commit()
    {
        await Task.WhenAll(_first.RunAsync("await addMany('a', 20);"), _second.RunAsync("await addMany('b', 20);"));

        var breakpoint = await Breakpoint.SetAsync(_first.Page);
        var frozen = _first.RunAsync("""
            const { commit } = IDBTransaction.prototype;
            const freeze = function () { IDBTransaction.prototype.commit = commit; commit.call(this); debugger; };
            await addMany('c', 6, count => { if (count === 3) IDBTransaction.prototype.commit = freeze; });
            """);
        await await Task.WhenAny(breakpoint.Reached, frozen);
        Assert.False(frozen.IsCompleted, "the tab did not freeze");
        await _second.RunAsync("await addMany('d', 3);");
        await breakpoint.ResumeAsync();
        await frozen;

        string all = Joined([.. Numbered("a", 20), .. Numbered("b", 20), .. Numbered("c", 6), .. Numbered("d", 3)]);
        Assert.Equal(all, await _first.CallAsync<string>("Texts", Todos));
        Assert.Equal(all, await _second.CallAsync<string>("Texts", Todos));
        await _second.ShowsAsync("#rows", all);
        await Eventually.Holds(async () => await Server.TextsAsync() == all, "the server has each write once");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_hidden_tab_is_paused_catches_up_when_it_becomes_visible_and_syncs_when_the_holder_is_closed()
    {
        await _second.CallAsync("Put", Todos, "second");
        await _first.ReturnsAsync("True True", "Paused");

        await _first.SwitchToAsync(from: _second);
        await _first.ShowsAsync("#rows", "second");
        await _first.ReturnsAsync("False False", "Paused");

        // Another site's tab keeps the second tab hidden, so it must notice by itself that the store is free.
        await using var elsewhere = new LabPage(await _first.Page.BrowserContext.NewPageAsync());
        await elsewhere.SwitchToAsync(from: _first);
        await _first.Page.CloseAsync();
        await Server.Todos["a"].PutAsync("server", new("server"));
        await _second.ShowsAsync("#rows", "second,server");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_sign_out_deletes_the_data_and_reloads_the_other_tab_which_downloads_nothing_until_the_user_returns()
    {
        await _first.CallAsync("Put", Todos, "secret");
        await _first.ShowsAsync("#rows", "secret");
        await _second.CallAsync<bool>("Sync");
        await _second.ReturnsAsync("Online 0", "State");
        var reloaded = _first.Page.WaitForNavigationAsync();

        await _second.CallAsync("SignOut", false);

        await reloaded;
        await _first.WhenReadyAsync();
        Assert.Equal("", await _first.TextAsync("#rows"));
        // The login is still valid. The peer's own query of the locks is its last step before it waits for the user.
        await _first.RunAsync("""
            await until(async () => (await navigator.locks.query()).held.length === 0);
            const { query } = LockManager.prototype;
            await new Promise(asked => {
              LockManager.prototype.query = function () { asked(); return query.call(this); };
              call('Show', 'todos/a');
            });
            for (let i = 0; i < 100; i++) same([await indexedDB.databases(), (await query.call(navigator.locks)).held], [[], []]);
            """);
        await _first.SwitchToAsync(from: _second);
        await _first.ShowsAsync("#rows", "secret");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Tabs_whose_components_read_on_each_pause_come_to_rest()
    {
        await _second.CallAsync("ShowReader");
        await _second.ShowsAsync("#read", "0");
        await _first.SwitchToAsync(from: _second);
        await _first.CallAsync("ShowReader");
        await _first.CallAsync("Put", Todos, "one");
        await _first.ShowsAsync("#read", "1");

        // Only a tab that does not want the store asks whether it is free.
        await _second.RunAsync("""
            const { request } = LockManager.prototype, probes = [];
            LockManager.prototype.request = function (name, options, use) {
              probes.push(options.ifAvailable === true);
              return request.call(this, name, options, use);
            };
            await until(() => probes.length > 0);
            same([document.hidden, probes[0], paused.textContent, read.textContent], [true, true, 'True', '0']);
            """);

        await _second.SwitchToAsync(from: _first);
        await _second.ShowsAsync("#read", "1");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_call_succeeds_although_its_tab_stalls_while_it_opens_the_store_and_loses_it()
    {
        var breakpoint = await Breakpoint.SetAsync(_first.Page);
        var stalled = _first.RunAsync("""
            const { transaction } = IDBDatabase.prototype;
            IDBDatabase.prototype.transaction = function (stores, mode, ...rest) {
              if (mode !== 'readwrite') { IDBDatabase.prototype.transaction = transaction; debugger; }
              return transaction.call(this, stores, mode, ...rest);
            };
            await addMany('a', 1);
            """);
        await breakpoint.Reached;
        await _second.RunAsync("await addMany('b', 1);");

        await breakpoint.ResumeAsync();

        await stalled;
        await _second.ShowsAsync("#rows", "a0,b0");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task After_the_browser_has_deleted_the_store_the_visible_tab_goes_on_as_a_new_device_without_a_click()
    {
        await _first.Page.CloseAsync();
        string key = await _second.CallAsync<string>("Open");
        var reloaded = _second.Page.WaitForNavigationAsync();

        await _second.Page.Client.SendAsync("Storage.clearDataForOrigin", new { origin = $"{Server.Site.Address}", storageTypes = "indexeddb" });
        await Server.Todos["a"].PutAsync("news", new("news"));

        await reloaded;
        await _second.WhenReadyAsync();
        await _second.CallAsync("Show", Todos);
        await _second.ShowsAsync("#rows", "news");
        Assert.NotEqual(key, await _second.CallAsync<string>("Open"));
        await _second.ReturnsAsync("the browser has deleted the data of this site", "Warnings");
    }

    // A runtime that schedules its thread pool in another way would make hidden tabs slow again, and no other test would notice.
    [Fact(Timeout = Hang.Test)]
    public async Task A_hidden_tab_writes_without_timers_that_have_no_delay_because_browsers_throttle_them() => await _first.RunAsync("""
        const realTimer = setTimeout;
        let immediate = 0;
        window.setTimeout = (work, ms, ...rest) => {
          if (!ms) immediate++;
          return realTimer(work, ms, ...rest);
        };
        await addMany('a', 3);
        same([document.hidden, immediate], [true, 0]);
        """);

    private const string Todos = "todos/a";
}
