using System.Text;
using System.Text.Json;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>Pages that sync with an app's own server, behind its login.</summary>
public sealed class LoginPageTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>, IAsyncDisposable
{
    private readonly List<IPage> _pages = [];
    private LoginSite? _site;

    private LoginSite App => _site!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        foreach (var page in _pages) await page.CloseAsync();   // else they go on dialling
        if (_site is not null) await _site.DisposeAsync();
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task No_call_lets_a_viewer_write_and_knowing_the_ids_gives_another_team_no_item_file_or_presence()
    {
        var (ann, vic, bob) = (await LogInAsync("ann", "a"), await LogInAsync("vic", "a"), await LogInAsync("bob", "b"));
        string known = await ann.EvaluateFunctionAsync<string>("""
            async () => {
              const file = await h.attach(new File(['plans'], 'plans.txt'));
              await Promise.all([board.put('first', { title: 'secret card', file }), board.presence.set({ name: 'ann' })]);
              await (await h.list('steps/a')).insert(0, { title: 'step' });
              await (await h.text('notes/a')).insert(0, 'note');
              return JSON.stringify({ id: board.id, file, ids: (await h.objects()).map(({ id }) => id), invitation: await board.invite() });
            }
            """);
        await RunAsync(bob, $$"""
            window.known = {{known}};
            const [taken, free] = await Promise.all(['boards/a', 'boards/z'].map(name => h.map(name).catch(({ code, message }) => code + message.slice(10))));
            same([taken, taken], ['Declined cannot be opened: you have no access to it', free]);
            window.theirs = await Promise.all(known.ids.map(id => h.open(id)));
            window.got = [];
            h.map('joined', { invitation: known.invitation }).then(() => got.push('by invitation'), () => {});
            h.blob(known.file).then(() => got.push('file'), () => {});
            theirs.find(({ id }) => id === known.id).presence.set({ name: 'bob' }).catch(() => {});
            await board.put('copy', { title: 'copied reference', file: known.file });
            """);

        await RunAsync(vic, """
            await board.presence.set({ name: 'vic' });
            const [steps, notes, log] = await Promise.all([h.list('steps/a'), h.text('notes/a'), h.log('logs/a')]);
            await until(async () => await board.get('first') && (await steps.all()).length === 1 && await notes.all() === 'note');
            same(await (await h.blob((await board.get('first')).file)).text(), 'plans');
            const card = { title: 'of vic' }, record = await h.open(board.id), [last] = (await board.status()).frontier;
            const forms = await h.map('boards/a', { version: '_rev' });
            const ids = (await h.objects()).map(({ id }) => id), permissions = (await Promise.all(ids.map(id => h.open(id)))).filter(it => it.grant);
            const writes = [
              () => board.add(card), () => board.put('first', card), () => board.update('first', card), () => forms.save('new', card),
              () => board.increment('first', { n: 1 }), () => board.remove('first'), () => board.restore([board.id]),
              () => board.revert({ version: [last], before: [board.id] }), () => record.set({ first: 1 }), () => record.do('set', 'first', 1),
              () => steps.insert(0, card), () => steps.delete(0), () => steps.update(steps.keys()[0], card),
              () => notes.insert(0, 'x'), () => notes.delete(0), () => log.append(card),
              async () => notes.edit({ at: (await notes.status()).frontier, splices: [{ index: 0, removed: 0, inserted: 'x' }] }),
              ...permissions.flatMap(it => [() => it.enroll(h.publicKey), () => it.grant(h.keyId, 'write')]),
            ];
            for (const write of writes) {
              const outcome = await write().then(() => 'done', ({ message }) => message);
              if (!/no right to write|is not an identity/.test(outcome)) throw new Error(`${write}: ${outcome}`);
            }
            same([permissions.length, state.access, state.unsaved], [4, 'read', 0]);
            """);
        await RunAsync(ann, """
            await until(() => board.presence.people.some(({ value }) => value.name === 'vic'));
            await board.put('second', { title: 'secret too' });
            """);
        await RunAsync(vic, "await until(async () => await board.get('second') && board.presence.people.some(({ value }) => value.name === 'ann'));");

        // Bob gets this card and its file after all that he has asked for.
        await SavedAsync("b", "copied reference");
        await App.Boards["b"].PutAsync("later", new("later", await App.Get<AttachmentStore>().AddAsync(new MemoryStream([1]), "1", cancel: Cancel)), Cancel);
        await RunAsync(bob, """
            await until(() => board.get('later'));
            same((await h.blob((await board.get('later')).file)).size, 1);
            same([got, (await h.attachment(known.file)).here, await search('secret')], [[], 0, []]);
            for (const it of theirs) same([await isMissing(it), it.presence.hasOthers], [true, false]);
            """);
        await RunAsync(ann, "same(board.presence.people.map(({ value }) => value.name).sort(), ['ann', 'vic']);");
        Assert.Equal("secret card,secret too", await App.TitlesAsync("a"));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_user_who_lost_access_sees_her_rejected_writes_and_they_stay_rejected_after_a_new_grant()
    {
        var ann = await LogInAsync("ann", "a");
        App.Rights[("ann", "b")] = Access.Write;
        await RunAsync(ann, "window.other = await h.map('boards/b'); await board.put('before', { title: 'before' });");
        await SavedAsync("a", "before");
        await RunAsync(ann, "await until(() => state.unsaved === 0); await h.goOnline(false); await board.put('late', { title: 'late' });");
        App.Rights[("ann", "a")] = Access.None;
        await App.Users.RefreshAsync("ann", Cancel);
        await App.Boards["a"].PutAsync("secret", new("secret"), Cancel);
        await RunAsync(ann, """
            await h.goOnline();
            await until(() => state.access === 'none' && state.rejected.length > 0);
            const [{ reason }] = state.rejected;
            same([state.unsaved, state.rejected], [0, [{ key: 'late', item: { title: 'late' }, removed: false, reason, code: 'not-allowed' }]]);
            same(reason.includes('right to write'), true);
            same(await board.add({ title: 'refused' }).then(() => 'done', () => 'refused'), 'refused');
            """);
        await App.Boards["b"].PutAsync("later", new("later"), Cancel);
        await RunAsync(ann, "await until(() => other.get('later')); same(await search('secret'), []);");

        App.Rights[("ann", "a")] = Access.Write;
        await App.Users.RefreshAsync("ann", Cancel);
        await RunAsync(ann, "await until(() => state.access === 'write'); await board.put('again', { title: 'again' });");
        await SavedAsync("a", "again,before,secret");
        await RunAsync(ann, """
            await until(() => state.unsaved === 0);
            same([await titles(), state.rejected.map(({ item }) => item.title)], ['again,before,secret', ['late']]);
            await board.dismissRejected();
            await until(() => state.rejected.length === 0);
            """);
        await App.Users.RevokeAsync("ann", Cancel);
        await RunAsync(ann, "await until(() => state.access === 'none' && state.status === 'expired');");
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Unsaved_writes_survive_an_offline_reload_an_expired_cookie_and_a_failing_access_callback()
    {
        var ann = await LogInAsync("ann", "a");
        await RunAsync(ann, "await hhs.keepOffline({ server: '/sync' });");
        App.CutOff();
        await RunAsync(ann, "await board.add({ title: 'evening', file: await h.attach(new File(['plans'], 'plans.txt')) });");
        await ann.ReloadAsync();
        await RunAsync(ann, """
            await begin('a', { requireLogin: false });
            same([await titles(), state.status, state.access, state.unsaved], ['evening', 'offline', 'write', 2]);
            same(await h.text('notes/a').catch(({ code }) => code), 'Declined');
            """);
        App.ExpireCookies();
        App.Reconnect();
        await RunAsync(ann, """
            dispatchEvent(new Event('online'));
            await until(() => state.status === 'expired');
            await board.add({ title: 'morning' });
            await until(() => state.unsaved === 3);
            """);
        Assert.Equal("", await App.TitlesAsync("a"));
        await RunAsync(ann, "await fetch('/login/ann'); await h.goOnline(); await until(() => state.status === 'online' && state.unsaved === 0);");
        Assert.Equal("evening,morning", await App.TitlesAsync("a"));
        var file = (await App.Boards["a"].ToDictionaryAsync(Cancel)).Values.Single(card => card.File is not null).File!;
        await RunAsync(ann, $"same((await h.attachment({JsonSerializer.Serialize(file)})).isElsewhere, true);");

        App.IsCallbackBroken = true;
        await Assert.ThrowsAsync<IOException>(() => App.Users.RefreshAsync("ann", Cancel));
        await RunAsync(ann, """
            await until(() => state.status === 'offline');
            await board.add({ title: 'noon' });
            same(await h.log('logs/a').catch(({ code }) => code), 'Declined');
            await until(() => state.unsaved === 1);
            same([state.access, state.trouble], ['write', 'the server cannot check your access now']);
            """);
        Assert.Equal("evening,morning", await App.TitlesAsync("a"));
        App.IsCallbackBroken = false;
        await RunAsync(ann, "await until(() => state.status === 'online' && state.unsaved === 0); same(state.rejected, []);");
        Assert.Equal("evening,morning,noon", await App.TitlesAsync("a"));
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Signing_out_closes_the_store_in_both_tabs_and_leaves_no_data_in_the_browser(bool isOnline)
    {
        var first = await LogInAsync("ann", "a");
        var second = await VisitAsync(first.BrowserContext);
        await RunAsync(second, """
            await begin('a');
            await hhs.keepOffline({ server: '/sync' });
            await board.add({ title: 'secret', file: await h.attach(new File(['plans'], 'plans.txt')) });
            """);
        await SavedAsync("a", "secret");
        await RunAsync(first, "await until(() => state.unsaved === 0 && cards.value?.size === 1); same((await search('secret')).length, 1);");
        if (!isOnline)
        {
            App.CutOff();
            await RunAsync(second, "await board.add({ title: 'secret, unsaved' }); same(await h.signOut().catch(({ code }) => code), 'Declined');");
        }

        // The first tab has the store's files open.
        await RunAsync(isOnline ? first : second, $"await h.signOut({(isOnline ? "" : "{ lose: true }")}); same(!!isSignedOut, false);");
        await RunAsync(second, "await until(() => state.status === 'signedOut'); same(state.unsaved, 0);");
        foreach (var tab in (IPage[])[first, second]) await RunAsync(tab, """
            await until(() => isSignedOut && state.status === 'signedOut' && cards.value === undefined);
            same([await search('secret'), await search('hhs login'), await board.all().catch(({ code }) => code)], [[], [], 'Closed']);
            same(await Array.fromAsync((await navigator.storage.getDirectory()).keys()), []);
            """);
        await RunAsync(second, "same(await begin('a').catch(({ code }) => code), 'SignedOut');");   // the app has not ended its cookie
        Assert.Equal("secret", await App.TitlesAsync("a"));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task The_next_user_of_a_browser_sees_no_data_of_the_first_user_whose_unsaved_write_is_kept_for_her_next_login()
    {
        var ann = await LogInAsync("ann", "a");
        await RunAsync(ann, "await h.goOnline(false); await board.add({ title: 'secret' }); await h.map('drafts', { local: true });");
        string known = await ann.EvaluateExpressionAsync<string>("JSON.stringify({ id: board.id, keyId: h.keyId })");
        var bob = await VisitAsync(ann.BrowserContext);
        await RunAsync(bob, $$"""
            const known = {{known}};
            await fetch('/login/bob');
            await begin('b');
            same([h.keyId === known.keyId, (await h.objects()).map(({ name }) => name).filter(Boolean)], [false, ['boards/b']]);
            same([await h.map('boards/a').catch(({ code }) => code), await isMissing(await h.open(known.id))], ['Declined', true]);
            """);
        await RunAsync(ann, "await until(() => isSignedOut && cards.value === undefined);");
        await RunAsync(bob, "await h.signOut();");
        await RunAsync(ann, "await fetch('/login/ann'); await begin('a');");
        await SavedAsync("a", "secret");
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_cross_origin_page_is_refused_with_a_cookie_and_syncs_with_a_token()
    {
        var own = await VisitAsync(await StartAsync());
        await App.Boards["a"].PutAsync("first", new("secret"), Cancel);
        string dial = $$"""
            const server = '{{App.Address}}/sync', dial = protocols => new Promise(done => {
              const socket = new WebSocket(server.replace('http', 'ws'), protocols);
              Object.assign(socket, { onopen: () => done('open', socket.close()), onerror: () => done('refused') });
            });
            """;
        await RunAsync(own, dial + """
            same(await begin('a').catch(({ code }) => code), 'SignedOut');
            await fetch('/login/ann');
            same(await dial([]), 'open');
            """);

        // Another port is another origin of the same site, so the browser sends the cookie. Without it the answer would be a redirection.
        var other = await chromium.OpenAsync(own.BrowserContext);
        _pages.Add(other);
        await RunAsync(other, dial + """
            same((await fetch(server, { credentials: 'include' })).status, 403);
            for (const protocols of [[], ['hhs'], ['hhs', 'hhs.pass.x'], ['hhs', 'hhs.token.eA']]) same(await dial(protocols), 'refused');
            for (const token of [undefined, () => 'x']) same(await begin('a', { server, token }).catch(({ code }) => code), 'SignedOut');

            const { accessToken } = await (await fetch(new URL('token/bob', server))).json();
            await begin('b', { server, token: async () => accessToken });
            same(await h.map('boards/a').catch(({ code }) => code), 'Declined');
            await board.add({ title: 'by token' });
            same([await search('secret'), await search(accessToken), (await search('by token')).length], [[], [], 1]);
            """);
        await SavedAsync("b", "by token");
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Release")]
    public async Task A_page_syncs_a_list_a_text_and_a_log_with_server_code_and_shows_the_list_with_React_hooks()
    {
        Assert.SkipWhen(Site.Libraries is null, Site.NoLibraries);
        var ann = await LogInAsync("ann", "a");
        var (steps, log) = (App.Get<IReplicatedLists<Card>>()["a"], App.Get<IReplicatedLogs<Card>>()["a"]);
        var notes = await App.Get<IReplicatedTexts>().OpenAsync("a", Cancel);
        await steps.AddRangeAsync([new("b"), new("c")], Cancel);
        await log.AppendAsync(new("of C#"), Cancel);
        await notes.InsertAsync(0, "world", Cancel);
        await RunAsync(ann, """
            const [React, { createRoot }, { useAll, useSync }] = await Promise.all(['react', 'react-dom/client', '/sync/react.js'].map(name => import(name)));
            const [steps, notes, log] = await Promise.all([h.list('steps/a'), h.text('notes/a'), h.log('logs/a')]);
            const Steps = () => `${useAll(steps)?.map(({ title }) => title).join('')} ${useSync(steps).status} ${useSync(steps).unsaved}`;
            createRoot(window.box = document.createElement('div')).render(React.createElement(React.StrictMode, null, React.createElement(Steps)));
            await until(() => box.textContent === 'bc online 0');
            same([await notes.all(), (await log.all()).map(({ value }) => value.title)], ['world', ['of C#']]);
            await h.goOnline(false);
            await Promise.all([steps.insert(0, { title: 'a' }), notes.insert(0, 'hello '), log.append({ title: 'of the page' })]);
            await until(() => /^abc offline [1-9]/.test(box.textContent));
            await steps.move(2, 0);
            await h.goOnline();
            await until(() => box.textContent === 'cab online 0');
            for (const call of [h.map('steps/a'), h.list('boards/a'), h.set('boards/a')]) same(await call.catch(({ code }) => code), 'InvalidOperation');
            """);
        Assert.Equal(["c", "a", "b"], (await steps.ToListAsync(Cancel)).Select(step => step.Item.Title));
        await Eventually.Holds(async () => await notes.TextAsync() == "hello world" && await log.CountAsync(Cancel) == 2, "the text and the log are saved");
        Assert.Equal(["of C#", "of the page"], (await log.ReadAsync(cancel: Cancel)).Select(record => record.Item?.Title));
        await steps.InsertAsync(1, new("x"), Cancel);
        await RunAsync(ann, "await until(() => box.textContent === 'cxab online 0');");
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long"), Trait("Category", "Release")]
    public async Task A_page_with_a_login_also_syncs_an_encrypted_map_through_a_relay_that_gets_no_server_collection()
    {
        var (ann, bob) = (await VisitAsync(await StartAsync()), await VisitAsync(await StartAsync()));
        await using var relay = await HhsNode.StartAsync(new()
        {
            Listen = [new("ws://127.0.0.1:0")], Transport = new() { Origins = [App.Address] }, Relay = new() { Enabled = true },
        });
        string peers = $"{{ peers: ['{relay.Address()}'] }}";
        await RunAsync(ann, $$"""
            await fetch('/login/ann');
            await begin('a', {{peers}});
            const diary = await h.map('diary', { private: true });
            await Promise.all([board.add({ title: 'for the server' }), diary.put('monday', { title: 'for Bob' })]);
            window.link = await diary.invite({ right: 'read' });
            """);
        await RunAsync(bob, $$"""
            await fetch('/login/bob');
            await begin('b', {{peers}});
            const diary = await h.map('diary', { private: true, invitation: '{{await ann.EvaluateExpressionAsync<string>("link")}}' });
            await until(async () => (await diary.get('monday'))?.title === 'for Bob');
            """);
        await SavedAsync("a", "for the server");
        string board = await ann.EvaluateExpressionAsync<string>("board.id");
        var stored = await relay.Objects.ListAsync(Cancel);
        Assert.NotEmpty(stored);
        Assert.DoesNotContain(stored, one => $"{one}".Contains(board, StringComparison.Ordinal));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_page_requests_a_fresh_token_for_each_connection_attempt_and_after_a_refusal()
    {
        var ann = await VisitAsync(await StartAsync());
        await RunAsync(ann, $$"""
            // The stale token passes the first GET only. Polling is off, so only a dial can request the next token.
            const { accessToken } = await (await fetch('/token/ann')).json(), { fetch: send, setInterval: start } = window, ticks = [];
            let requests = 0;
            window.token = accessToken;
            window.setInterval = (tick, ms) => ms === 5000 ? ticks.push(tick) && 0 : start(tick, ms);
            window.fetch = (url, how) => send(url, requests === 1 ? { ...how, headers: { authorization: `Bearer ${accessToken}` } } : how);
            const open = options => window.hhs.open({ ...options, requireLogin: false });
            const loginButton = {}, getAccessToken = () => requests++ ? window.token : 'stale';
            {{Assert.Single(Checkout.Samples("docs/server/authentication.md", "jsx"))}}
            hhs.onSync(({ status }) => loginButton.hidden = status !== 'expired');
            const board = await hhs.map('boards/a');
            await board.add({ title: 'by token' });
            await until(() => loginButton.hidden);
            Object.assign(window, { h: hhs, board, loginButton, poll: () => Promise.all(ticks.map(tick => tick())) });
            """);

        string expired = $"Bearer {await ann.EvaluateExpressionAsync<string>("token")}";
        App.Intercept = (http, next) =>
        {
            if (http.Request.Headers.Authorization == expired) http.Request.Headers.Authorization = "Bearer stale";
            return next(http);
        };
        await RunAsync(ann, """
            await h.goOnline(false);
            await h.goOnline();
            await until(() => !loginButton.hidden);
            await board.add({ title: 'waiting' });
            window.token = (await (await fetch('/token/ann')).json()).accessToken;
            """);
        await Eventually.Holds(async () =>
        {
            await ann.EvaluateExpressionAsync("poll()");
            return await App.TitlesAsync("a") == "by token,waiting";
        }, "the page syncs with its new token, without a focus event");
    }

    private async Task<IBrowserContext> StartAsync()
    {
        var browser = await chromium.StartAsync();
        _site ??= await LoginSite.StartAsync(chromium.Origin);
        return browser;
    }

    private async Task<IPage> VisitAsync(IBrowserContext browser)
    {
        var page = await ChromiumFixture.NewPageAsync(browser);
        _pages.Add(page);
        await page.GoToAsync(App.Address);
        return page;
    }

    private async Task<IPage> LogInAsync(string user, string team)
    {
        var page = await VisitAsync(await StartAsync());
        await RunAsync(page, $"await fetch('/login/{user}'); await begin('{team}'); await until(() => state.status === 'online');");
        return page;
    }

    private Task SavedAsync(string team, string titles) => Eventually.Holds(async () => await App.TitlesAsync(team) == titles, $"the server has {titles}");

    private static async Task RunAsync(IPage page, string script)
    {
        await page.BringToFrontAsync();   // the timers of a tab in the background are slow
        await page.EvaluateFunctionAsync(PageAsserts.Define, Hang.Wait.TotalMilliseconds);
        if (script.Contains("search(", StringComparison.Ordinal) && !await page.EvaluateExpressionAsync<bool>("'unpack' in window"))
            await page.ExposeFunctionAsync("unpack", (string base64) => Encoding.UTF8.GetString(PageStoreFile.Unpack(Convert.FromBase64String(base64))));
        await page.EvaluateFunctionAsync($$"""async () => { {{Helpers}} {{script}} }""");
    }

    // begin() leaves h, board, its live cards and its state in the page. search() names each place in the browser that has a text.
    private const string Helpers = """
        const begin = async (team, options) => {
          window.h = await hhs.open({ server: '/sync', ...options });
          Object.assign(window, { board: await h.map(`boards/${team}`), isSignedOut: false });
          h.onSignedOut(() => { isSignedOut = true; });
          (window.cards = hhs.live(board)).subscribe(() => {});
          await new Promise(told => board.onSync(now => told(window.state = now)));
        };
        const titles = async () => [...(await board.all()).values()].map(({ title }) => title).sort().join();
        const isMissing = object => object.status().then(() => false, ({ message }) => message.includes('is not here yet'));
        const search = async text => {
          const places = Object.entries(localStorage).concat(Object.entries(sessionStorage)), result = ask => new Promise(done => { ask.onsuccess = done; });
          const textOf = async file => {
            const bytes = new Uint8Array(await file.arrayBuffer()), plain = new TextDecoder().decode(bytes);
            return plain.startsWith('HHBLOCK1') ? unpack(btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join(''))) : plain;
          };
          // A file cannot be read if the peer writes to it meanwhile.
          const read = (name, file) => until(() => file.getFile().then(textOf).then(all => places.push([name, all]), () => false));
          const walk = async folder => {
            for await (const [name, one] of folder) await (one.kind === 'file' ? read(name, one) : walk(one));
          };
          await walk(await navigator.storage.getDirectory());
          for (const cache of await Promise.all((await caches.keys()).map(name => caches.open(name)))) {
            for (const { url } of await cache.keys()) if (!/\/sync\/.+\.(js|wasm)$/.test(url)) places.push([url, await (await cache.match(url)).text()]);
          }
          for (const { name } of await indexedDB.databases()) {
            const base = (await result(indexedDB.open(name))).target.result, all = store => result(base.transaction(store).objectStore(store).getAll());
            for (const store of base.objectStoreNames) places.push([name, JSON.stringify((await all(store)).target.result)]);
          }
          return places.filter(place => place.join().includes(text)).map(([name]) => name);
        };
        """;
}
