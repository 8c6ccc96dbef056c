using Microsoft.AspNetCore.Http;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>A page's requests that ask the server who is logged in, and what the page does with each answer.</summary>
[Trait("Category", "Long")]
public sealed class LoginCheckTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>, IAsyncDisposable
{
    private LoginSite? _site;
    private IPage? _page;

    private LoginSite App => _site!;

    public async ValueTask DisposeAsync()
    {
        if (_page is not null) await _page.CloseAsync();
        if (_site is not null) await _site.DisposeAsync();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Writes_renew_a_sliding_cookie_by_an_occasional_request()
    {
        await StartAsync();
        App.IsCookieSliding = true;
        await RunAsync("""
            const { fetch: send } = window;
            window.time = Date.now();
            Date.now = () => time;
            await begin();
            window.requests = [];
            window.fetch = (...args) => requests[requests.push(send(...args)) - 1];
            time += 60_000;   // short for a cookie of eight hours
            for (const title of ['a', 'b']) await board.add({ title });
            same(requests.length, 0);
            """);
        App.AgeCookies(0.6);
        await RunAsync("""
            time += 3_600_000;
            await board.all();
            same(requests.length, 0);
            await Promise.all(['c', 'd'].map(title => board.add({ title })));
            same(requests.length, 1);
            await requests[0];
            """);
        App.AgeCookies(0.6);
        await RunAsync("same((await fetch('/sync', { redirect: 'manual' })).status, 200);");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_store_closes_and_is_refused_while_nobody_is_logged_in()
    {
        await StartAsync();
        await RunAsync("await begin(); await h.goOnline(false); await board.add({ title: 'unsaved' });");
        App.ExpireCookies();
        await RunAsync("""
            dispatchEvent(new Event('focus'));
            same(await begin().catch(({ code }) => code), 'SignedOut');
            await until(() => state.status === 'signedOut');
            same(await board.all().catch(({ code }) => code), 'Closed');
            """);
        App.CutOff();
        await RunAsync("same(await begin().catch(({ code }) => code), 'SignedOut');");
        App.Reconnect();
        await RunAsync("await fetch('/login/ann'); await begin();");
        Assert.Equal("unsaved", await App.TitlesAsync("a"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_unsaved_write_does_not_show_as_saved_to_a_returning_subscriber_or_after_the_login_has_ended()
    {
        await StartAsync();
        await RunAsync("""
            await begin();
            h.onSync(now => window.storeState = now);
            const keys = board.unsavedKeys(), stop = keys.subscribe(() => {});
            await until(() => keys.value?.size === 0);
            stop();
            await h.goOnline(false);
            await board.add({ title: 'unsaved' });
            window.keyCount = await new Promise(done => keys.subscribe(now => now && done(now.size)));
            await until(() => state.unsaved > 0 && window.storeState?.unsaved > 0);
            """);
        App.ExpireCookies();
        await RunAsync("""
            dispatchEvent(new Event('focus'));
            await until(() => state.status === 'signedOut' && storeState.status === 'signedOut');
            same([keyCount, state.unsaved > 0, storeState.unsaved > 0], [1, true, true]);
            """);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task No_answer_counts_as_offline_and_an_outage_closes_no_confirmed_store()
    {
        const string Open = "const outcome = options => hhs.open({ server: '/sync', ...options }).then(() => 'open', ({ code }) => code);";
        await StartAsync();
        await RunAsync("await begin(); window.stored = { ...localStorage };");
        await RunAsync(Open + "same(await outcome({ token: () => Promise.reject(new Error('log in again')) }), 'SignedOut');");
        foreach (int status in (int[])[500, 502, 429])
        {
            AnswerWith(status, "<html>");
            await RunAsync(Open + "same(await outcome(), 'SignedOut'); await h.goOnline(); await board.all();");
        }
        await RunAsync("same(Object.keys(localStorage).sort(), Object.keys(stored).sort());");

        AnswerWith(404, "");
        await RunAsync("dispatchEvent(new Event('focus')); await until(() => state.status === 'signedOut');");
        foreach (var (status, body) in ((int, string)[])[(404, ""), (400, "{}"), (200, "<html>"), (200, "null")])
        {
            AnswerWith(status, body);
            await RunAsync(Open + "Object.assign(localStorage, stored); same(await outcome(), 'SignedOut');");
        }

        void AnswerWith(int status, string body) =>
            App.Intercept = (http, next) => http.Request.Path == "/sync" ? Results.Text(body, statusCode: status).ExecuteAsync(http) : next(http);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Signing_out_without_keep_refuses_while_the_stored_data_has_an_unsaved_write()
    {
        await StartAsync();
        await RunAsync("await begin(); await h.goOnline(false); await board.add({ title: 'unsaved' });");
        await RunAsync("""
            const memory = await hhs.open({ server: '/sync', keep: false });
            await memory.goOnline(false);   // so that a refusal does not wait for the server
            const refusal = () => memory.signOut().then(() => '', ({ code, message }) => `${code} ${message}`);
            same((await refusal()).split(' of your')[0], 'Declined the server has not saved 1');
            await h.goOnline();
            await until(() => state.status === 'online' && state.unsaved === 0);

            // The handle's own data counts too, and a refusal leaves the stored data.
            const files = async () => (await Array.fromAsync((await navigator.storage.getDirectory()).keys())).length;
            const drafts = await memory.map('drafts', { local: true });
            await drafts.add({ title: 'draft' });
            same([(await refusal()).split(' may be')[0], await files() > 0], ["Declined 'drafts'", true]);
            await h.close();
            await drafts.drop();
            await until(async () => await refusal() === '');   // a busy server may confirm the stored data too late for one attempt
            same(await files(), 0);
            """);
        Assert.Equal("unsaved", await App.TitlesAsync("a"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_error_of_a_failed_WebSocket_names_the_proxy_the_network_or_the_login_as_its_cause()
    {
        const string Trouble = """
            const trouble = words => until(async () => {
              await h.goOnline();
              const [peer] = await h.peers();
              if (peer.trouble?.includes('origins')) window.advice = peer.trouble;
              return window.advice || peer.trouble?.includes(words);
            }).then(() => same(window.advice ?? '', ''));
            """;
        await StartAsync();
        App.DropsUpgrade = true;
        await RunAsync("window.h = await hhs.open({ server: '/sync', requireLogin: false });");
        await RunAsync(Trouble + "await trouble('a proxy probably does not forward WebSockets');");
        App.CutOff();
        await RunAsync(Trouble + "await trouble('you are offline');");

        // After a redirection to the login page, a dial must fail without a request, which would set more cookies.
        await Assert.Single(_page!.Workers).EvaluateFunctionAsync("() => { globalThis.WebSocket = function () { throw new Error('requested'); }; }");
        App.ExpireCookies();
        App.Reconnect();
        await RunAsync(Trouble + "await trouble('log in again');");
    }

    // Polling is off, so that only the test causes requests. They have no timeout, because a slow answer would count as being offline.
    private async Task StartAsync()
    {
        _page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        _site = await LoginSite.StartAsync(chromium.Origin);
        await _page.GoToAsync(App.Address);
        await _page.EvaluateFunctionAsync(PageAsserts.Define, Hang.Wait.TotalMilliseconds);
        await RunAsync("""
            const { fetch: send, setInterval: start } = window;
            window.fetch = (url, how) => send(url, { ...how, signal: null });
            window.setInterval = (tick, ms) => ms === 5000 ? 0 : start(tick, ms);
            await fetch('/login/ann');
            """);
    }

    private async Task RunAsync(string script) => await _page!.EvaluateFunctionAsync($$"""async () => { {{Begin}} {{script}} }""");

    private const string Begin = """
        const begin = async options => {
          window.h = await hhs.open({ server: '/sync', ...options });
          window.board = await h.map('boards/a');
          await new Promise(done => board.onSync(now => (window.state = now).status === 'online' && now.unsaved === 0 && done()));
        };
        """;
}
