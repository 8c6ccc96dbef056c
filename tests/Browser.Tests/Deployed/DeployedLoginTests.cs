using System.Net;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Browser.Tests.Chromium;
using Hhs.Peer;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Deployed;

/// <summary>An app with a login as docs/server/hosting.md runs it: behind nginx, and on several instances.</summary>
[Trait("Category", "Long"), Trait("Category", "Release")]
public sealed class DeployedLoginTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Pages_behind_nginx_lose_nothing_when_their_instance_is_killed()
    {
        Assert.SkipWhen(Deployment.Nginx is null, "no nginx is installed (Debian: apt-get install nginx-light)");
        Assert.SkipWhen(SharedChromium.Executable is null, "no Chromium is installed");
        Assert.SkipWhen(Site.Folder is null, "the tab's files are not built: dotnet publish src/Tab -c Release -o artifacts/tab");
        await using var otherSite = await Site.StartAsync();
        using var app = new Deployment();
        await app.StartAsync(otherSite.Origin);
        var proxy = await app.StartProxyAsync();

        // The forwarded scheme decides which origin is the app's own.
        using var login = await app.Http.GetAsync(new Uri(proxy, "login/Cookies/ann"));
        string cookie = login.Headers.GetValues("Set-Cookie").Single().Split(';')[0];
        Assert.Equal(HttpStatusCode.OK, await AskAsync(proxy, $"https://{proxy.Authority}"));
        Assert.Equal(HttpStatusCode.Forbidden, await AskAsync(proxy, $"http://{proxy.Authority}"));
        Assert.Equal(HttpStatusCode.Forbidden, await AskAsync(proxy, otherSite.Origin));
        Assert.Equal(HttpStatusCode.Forbidden, await AskAsync(app.Survivor, $"https://{proxy.Authority}"));

        // Ann has a cookie, Bob a token, and Eve a token at another origin.
        await using var browser = await SharedChromium.LaunchAsync(null, app.Trust);
        var ann = await OpenAsync(proxy, "/sync/hhs.js", "boards/a", token: null);
        var bob = await OpenAsync(proxy, "/sync/hhs.js", "boards/b", await app.TokenAsync(proxy, "bob"));
        var eve = await OpenAsync(new(otherSite.Address, "blank.html"), "/hhs.js", "boards/a", await app.TokenAsync(proxy, "eve"));
        await RunAsync(ann, "await save('ann before')");
        await RunAsync(eve, "await save('eve before')");
        await RunAsync(bob, "await save('bob before'); same(await store.map('boards/a').catch(refusal => refusal.code), 'Declined')");

        await app.Http.GetStringAsync(new Uri(app.Survivor, "revoke/bob"));
        await RunAsync(bob, "await until(() => state.access === 'none' && state.status === 'expired'); same(await titles(), ['bob before'])");

        await RunAsync(ann, "await board.put('ann under way', { title: 'ann under way' })");
        await app.KillAsync();
        await Task.WhenAll(RunAsync(ann, "await save('ann after')"), RunAsync(eve, "await save('eve after')"));

        string[] all = ["ann after", "ann before", "ann under way", "eve after", "eve before"];
        Assert.Equal(all, await app.TitlesAsync("a"));
        Assert.Equal(["bob before"], await app.TitlesAsync("b"));
        foreach (var page in new[] { ann, eve })
        {
            await RunAsync(page, "await until(async () => (await titles()).length >= 5); same(state.rejected, [])");
            Assert.Equal(all, await page.EvaluateExpressionAsync<string[]>("titles()"));
        }
        await RunAsync(eve, "same(await store.map('boards/b').catch(refusal => refusal.code), 'Declined')");

        async Task<HttpStatusCode> AskAsync(Uri at, string origin)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(at, "sync")) { Headers = { { "Cookie", cookie }, { "Origin", origin } } };
            request.Headers.Host = proxy.Authority;
            using var answer = await app.Http.SendAsync(request);
            return answer.StatusCode;
        }

        async Task<IPage> OpenAsync(Uri address, string module, string name, string? token)
        {
            var page = await ChromiumFixture.NewPageAsync(await browser.CreateBrowserContextAsync());
            await page.GoToAsync(address.ToString());
            await page.EvaluateFunctionAsync(PageAsserts.Define, Hang.Wait.TotalMilliseconds);
            await page.EvaluateFunctionAsync("""
                async (module, server, name, token) => {
                  if (!token) await fetch('/login/Cookies/ann');
                  const { open } = await import(module);
                  window.store = await open(token ? { server, token: () => token } : { server });
                  window.board = await store.map(name);
                  await new Promise(told => board.onSync(now => told(window.state = now)));
                  window.titles = async () => [...(await board.all()).values()].map(card => card.title).sort();
                  // A new listener begins with the state after the write.
                  window.save = async title => {
                    await board.put(title, { title });
                    let now;
                    const stop = board.onSync(told => now = told);
                    await until(() => now?.status === 'online' && now.unsaved === 0).catch(() => { throw new Error(JSON.stringify(now)); });
                    stop();
                  };
                }
                """, module, new Uri(proxy, "sync").ToString(), name, token ?? "");
            return page;
        }

        static Task RunAsync(IPage page, string script) => page.EvaluateFunctionAsync($"async () => {{ {script} }}");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Two_server_instances_share_collections_and_rights_and_one_continues_after_the_other_is_killed()
    {
        using var app = new Deployment();
        await app.StartAsync();
        await using var ann = await DeviceAsync(app.Victim, "ann", "boards/a");
        await using var annsPhone = await DeviceAsync(app.Survivor, "ann", "boards/a");
        await using var eve = await DeviceAsync(app.Victim, "eve", "boards/a");
        await using var bob = await DeviceAsync(app.Survivor, "bob", "boards/b");
        await using var spy = await DeviceAsync(app.Victim, "bob", "boards/a");

        // Both instances create the board at once.
        await Task.WhenAll(new[] { ann, annsPhone, eve, bob }.Select(device => device.OpenAsync(app.Http))).WaitAsync(Hang.Wait);
        Assert.Contains("no access", (await Assert.ThrowsAsync<HhsException>(() => spy.OpenAsync(app.Http))).Message, StringComparison.Ordinal);
        await Task.WhenAll(SaveAsync(ann, "ann before"), SaveAsync(eve, "eve before"), SaveAsync(bob, "bob before"));
        await Eventually.Holds(async () => await annsPhone.Board.CountAsync() == 2, "the cards reach the other instance's device");

        app.SetMember("a", "eve", false);
        await app.Http.GetStringAsync(new Uri(app.Survivor, "refresh/eve"));
        await eve.WhenAsync(state => state.Access == Access.None, Hang.Wait);
        app.SetMember("a", "eve", true);
        await app.Http.GetStringAsync(new Uri(app.Survivor, "refresh/eve"));
        await eve.WhenAsync(state => state is { Access: Access.Write, Status: SyncStatus.Online }, Hang.Wait);
        await SaveAsync(eve, "eve again");

        // Eve is removed while her instance is dead, and writes before she hears of it.
        await ann.Board.AddAsync(new("ann under way"));
        await app.KillAsync();
        app.SetMember("a", "eve", false);
        await eve.Board.AddAsync(new("eve removed"));
        ann.Server = eve.Server = annsPhone.Server;
        await Task.WhenAll(SaveAsync(ann, "ann after"), SaveAsync(annsPhone, "phone after"), SaveAsync(bob, "bob after"));
        await eve.WhenAsync(state => state is { Access: Access.None, Rejected.Count: 1 }, Hang.Wait);

        Assert.Equal(["ann after", "ann before", "ann under way", "eve again", "eve before", "phone after"], await app.TitlesAsync("a"));
        Assert.Equal(["bob after", "bob before"], await app.TitlesAsync("b"));

        async Task<TokenDevice> DeviceAsync(Uri at, string user, string name) => new(new(at, "sync"), await app.TokenAsync(at, user), name);

        static async Task SaveAsync(TokenDevice device, string title)
        {
            await device.Board.AddAsync(new(title));
            await device.WhenAsync(state => state is { Status: SyncStatus.Online, Unsaved: 0 }, Hang.Wait);
        }
    }
}
