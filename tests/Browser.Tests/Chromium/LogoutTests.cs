using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>The app logs Ann out, without a call of <c>signOut</c>. The pages pass no option.</summary>
[Trait("Category", "Long")]
public sealed class LogoutTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>, IAsyncDisposable
{
    private readonly CheckedSite _site = new(chromium);

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Fact(Timeout = Hang.Test)]
    public async Task A_logout_closes_the_open_store_and_the_next_visitor_cannot_open_it()
    {
        var page = await StartAsync();
        await CheckedSite.RunAsync(page, """
            await fetch('/logout');
            await until(() => isSignedOut);
            same(await boards.all().catch(({ code }) => code), 'Closed');
            same(await hhs.open({ server: '/sync' }).catch(({ code }) => code), 'SignedOut');
            """);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task After_a_logout_on_another_page_the_store_does_not_open_offline_and_keeps_its_unsaved_write_for_the_next_login()
    {
        var page = await StartAsync();
        await CheckedSite.RunAsync(page, "await h.goOnline(false); await boards.add({ title: 'unsaved' }); await h.close(); await fetch('/logout');");
        _site.App.CutOff();
        await CheckedSite.RunAsync(page, "same(await tryToOpen(), 'SignedOut');");

        _site.App.Reconnect();
        await CheckedSite.RunAsync(page, "await fetch('/login/ann'); window.h = null; await use('map', 'boards'); await saved(boards);");
        Assert.Equal("unsaved", await _site.App.TitlesAsync("a"));
        _site.App.CutOff();
        await CheckedSite.RunAsync(page, "same(await tryToOpen(), 'open');");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_page_notices_a_logout_at_another_instance_of_the_server_although_its_socket_stays_open()
    {
        var page = await StartAsync();
        await using var other = await LoginSite.StartAsync(chromium.Origin, keys: _site.App.Keys);
        await CheckedSite.RunAsync(page, $$"""
            await fetch('{{other.Address}}/logout', { mode: 'no-cors', credentials: 'include' });   // the ports of a host share their cookies
            await poll();
            await until(() => isSignedOut);
            """);
    }

    // The test calls poll() in place of the page's timer. Requests have no timeout, because a slow answer would count as being offline.
    private async Task<IPage> StartAsync()
    {
        var page = await _site.LogInAsync("ann");
        await CheckedSite.RunAsync(page, """
            const { fetch: send, setInterval: start } = window;
            window.fetch = (url, how) => send(url, { ...how, signal: null });
            window.setInterval = (tick, ms) => ms === 5000 ? (window.poll = tick) && 0 : start(tick, ms);
            const { Login } = await import('/sync/login.js');   // open() would also need the runtime, which is not cached
            window.tryToOpen = () => new Login('/sync').findStore().then(() => 'open', ({ code }) => code);
            await use('map', 'boards');
            await saved(boards);
            window.isSignedOut = false;
            h.onSignedOut(() => { isSignedOut = true; });
            """);
        return page;
    }
}
