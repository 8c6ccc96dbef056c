using Microsoft.AspNetCore.Http;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>A page with <c>requireLogin: false</c> whose cookie has expired, and whose user logs in again without a reload.</summary>
[Trait("Category", "Long")]
public sealed class ExpiredCookieTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>, IAsyncDisposable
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
    public async Task After_a_login_redirect_the_page_detects_a_new_login_without_triggering_more_login_challenges()
    {
        await ExpireAsync();
        await RunAsync("""
            await poll();
            await poll();
            same(requests, ['/sync/hhs-login', '/sync/hhs-login']);
            await fetch('/login/ann');
            await poll();
            same(requests.slice(2, 5), ['/login/ann', '/sync/hhs-login', '/sync']);
            await saved(boards);
            """);
        Assert.Equal("waiting", await App.TitlesAsync("a"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task After_a_401_the_page_keeps_polling_and_syncs_once_the_user_has_logged_in_again()
    {
        await ExpireAsync((http, next) =>
        {
            http.Request.Headers.XRequestedWith = "XMLHttpRequest";   // the cookie handler then answers 401
            // Without sockets, no dial can notice the login.
            return http.Request.Headers.Upgrade.Count > 0 && !http.Request.Cookies.ContainsKey("dial") ? Task.Run(http.Abort) : next(http);
        });
        await RunAsync("""
            await fetch('/login/ann');
            await poll();
            same(requests.slice(0, 2), ['/login/ann', '/sync']);
            document.cookie = 'dial=1';
            await saved(boards);
            """);
        Assert.Equal("waiting", await App.TitlesAsync("a"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_page_stops_polling_behind_a_proxy_that_redirects_every_request_and_asks_again_on_focus()
    {
        await ExpireAsync((http, next) => http.Request.Path == "/sync/hhs-login" ? Results.Redirect("/").ExecuteAsync(http) : next(http));
        await RunAsync("""
            await poll();
            await poll();
            same(requests, ['/sync/hhs-login']);
            await fetch('/login/ann');
            dispatchEvent(new Event('focus'));
            await saved(boards);
            """);
    }

    // The test calls poll() in place of the page's timer. Requests have no timeout, because a slow answer would count as being offline.
    private async Task ExpireAsync(Func<HttpContext, RequestDelegate, Task>? intercept = null)
    {
        _page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        _site = await LoginSite.StartAsync(chromium.Origin);
        await _page.GoToAsync(App.Address);
        await RunAsync("""
            const { fetch: send, setInterval: start } = window;
            window.requests = [];
            window.fetch = (url, how) => {
              requests.push(new URL(url, location).pathname);
              return send(url, { ...how, signal: null });
            };
            window.setInterval = (tick, ms) => ms === 5000 ? (window.poll = tick) && 0 : start(tick, ms);
            await fetch('/login/ann');
            window.h = await hhs.open({ server: '/sync', requireLogin: false });
            await use('map', 'boards');
            await h.goOnline(false);
            await boards.add({ title: 'waiting' });
            """);
        App.ExpireCookies();
        App.Intercept = intercept;
        await RunAsync("""
            await h.goOnline();
            await until(async () => (await stateOf(boards)).status === 'expired');
            requests.length = 0;
            """);
    }

    private Task RunAsync(string script) => CheckedSite.RunAsync(_page!, script);
}
