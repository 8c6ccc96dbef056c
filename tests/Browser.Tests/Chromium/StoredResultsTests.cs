using Hhs.Actors.Collections;
using Hhs.Actors.Tests;
using Hhs.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>Pages that show the results of their last visit before the runtime has started.</summary>
[Trait("Category", "Long")]
public sealed class StoredResultsTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>, IAsyncDisposable
{
    private readonly CheckedSite _site = new(chromium) { Kept = ["a"] };
    private readonly RuntimeGate _runtime = new();

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Fact(Timeout = Hang.Test)]
    public async Task A_later_visit_shows_the_last_results_without_the_runtime_and_keeps_the_writes_of_that_time_in_order()
    {
        const string views = """
            await Promise.all([use('map', 'boards', { version: '_rev' }), use('list', 'steps'), use('log', 'logs')]);
            window.family = await h.maps('tours');
            const first = { orderBy: 'title', take: 1 };
            window.views = [hhs.live(boards), hhs.live(boards, first), hhs.live(steps), hhs.live(logs), family.live(), family.live(first)];
            window.stops = views.map(view => view.subscribe(() => {}));
            const titlesOf = value => JSON.stringify(value ?? '', (_, part) => part instanceof Map ? [...part] : part).match(/(?<="title":")\w+/g);
            const shown = () => views.map(({ value }) => titlesOf(value) + (hhs.isCurrent(value) ? '' : '?')).join('|');
            window.shows = text => until(() => shown() === text).catch(() => same(shown(), text));
            """;
        var page = await LogInAsync("ann");
        await RunAsync(page, $$"""
            await start();
            {{views}}
            const diary = await h.map('diary', { private: true });
            await diary.put('1', { title: 'Confidential' });
            await new Promise(shown => hhs.live(diary).subscribe(items => items && shown()));
            await Promise.all([boards.put('b', { title: 'b' }), boards.put('a', { title: 'a' }), steps.insert(0, { title: 'x' }, { title: 'y' })]);
            await Promise.all([logs.append({ title: 'l' }), (await h.map('tours/a')).put('t', { title: 't' })]);
            await shows('b,a|a|x,y|l|t|t');
            // A view that ends in the task of a result is not stored, so no further result may be on its way.
            for (const collection of [boards, steps, logs]) await saved(collection).then(() => collection.all());

            // The stored results are now older than the store.
            await nextTask();
            stops.forEach(stop => stop());
            await Promise.all([steps.insert(0, { title: 'w' }), boards.update('a', { note: 'newer' })]);
            boards.onSync(() => {});
            await isStored('isState');
            await h.close();
            same(/Confidential|diary/.test(await readResults()), false);

            // Earlier releases refuse this format. Otherwise one of their tabs could receive an erasure, and leave the results behind.
            const [, store] = (await Array.fromAsync(await navigator.storage.getDirectory())).find(([name]) => name.endsWith('.hhs'));
            same(await (await store.getFile()).slice(0, 8).text(), 'HHBLOCK1');
            """);

        using (_runtime.Hold())
        {
            await page.ReloadAsync();
            await RunAsync(page, $$"""
                await start();
                {{views}}
                await shows('b,a?|a?|x,y?|l?|t?|t?');
                const state = await stateOf(boards);
                same([state.access, hhs.isCurrent(state), asksBeforeLeaving()], ['write', false, false]);
                window.writes = Promise.all([
                  boards.put('c', { title: 'c' }), boards.update('c', { title: 'd' }), steps.delete(0),
                  boards.save('a', { ...views[0].value.get('a'), title: 'A' }),
                ]);
                same(asksBeforeLeaving(), true);
                """);
        }
        await RunAsync(page, """
            await Promise.all([writes, h.ready]);
            await shows('b,A,d|A|w,y|l|t|t');
            same([(await boards.get('a')).note, asksBeforeLeaving()], ['newer', false]);
            """);

        _runtime.IsMissing = true;
        using (_runtime.Hold())
        {
            await page.ReloadAsync();
            await RunAsync(page, """
                await start();
                await use('map', 'boards', { version: '_rev' });
                const view = boards.watch();
                same(hhs.isCurrent((await view.next()).value), false);
                window.failures = Promise.all([boards.remove('a'), view.next(), h.ready].map(failureOf));
                """);
        }
        await RunAsync(page, "same((await failures).map(failure => failure.split(':')[0]), ['Failed', 'Failed', 'Failed']);");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_view_that_ends_during_a_read_keeps_its_last_result() => await RunAsync(await LogInAsync("ann"), """
        await start();
        await use('log', 'logs');
        const view = hhs.live(logs), stop = view.subscribe(() => {});
        await until(() => view.value);
        await logs.append({ title: 'Shown' });
        await until(() => view.value.length === 1);
        let finishRead;
        logs.all = () => new Promise(resolve => { finishRead = resolve; });
        await logs.append({ title: 'Later' });
        await until(() => finishRead);
        await nextTask();

        stop();
        await nextTask();
        finishRead([]);
        await nextTask();

        logs.onSync(() => {});
        await isStored('isState');
        await h.close();
        same((await readResults()).includes('Shown'), true);
        """);

    [Fact(Timeout = Hang.Test)]
    public async Task Erased_data_is_in_no_stored_result_after_a_kill_and_in_no_file_of_the_profile()
    {
        await LogInAsync("ann");
        var (app, tours) = (_site.App, _site.App.Get<IServiceProvider>().GetRequiredKeyedService<IReplicatedMaps<CheckedSite.Job>>("tours"));
        app.Get<IOptions<HhsLoginOptions>>().Value.WipeOnLostAccess = true;
        app.Rights[("ann", "b")] = app.Rights[("ann", "c")] = app.Rights[("ann", "d")] = Access.Write;
        foreach (var (key, title) in new[] { ("b", "Deleted"), ("c", "Wiped"), ("d", "Kept") }) await app.Boards[key].PutAsync("1", new($"{title}Secret"));
        await tours["a"].PutAsync("1", new("ForgottenSecret"));
        const string firstValues = """
            await start();
            const firstOf = async opening => (await opening).watch().next();
            window.reading = Promise.all([h.maps('tours'), ...['tours/a', 'boards/b', 'boards/c'].map(name => h.map(name))].map(firstOf));
            window.kept = await firstOf(h.map('boards/d'));
            """;
        using var profile = new Profile();

        await using var killed = await chromium.StartAsync(profile.Path);
        var page = await VisitAsync(killed);
        await RunAsync(page, $"{firstValues} await reading; await saved(h); await h.close();");
        Assert.Equal(["DeletedSecret", "WipedSecret", "ForgottenSecret", "KeptSecret"], profile.Find());

        // This page does not use the option, and has none of the views open.
        await RunAsync(page, "await start({ storedResults: false }); await saved(h);");
        await tours["a"].RemoveAsync("1");
        await Task.WhenAll(tours.ForgetHistoryAsync("a"), app.Boards.DeleteAsync("b"));
        app.Rights[("ann", "c")] = Access.None;
        await app.Users.RefreshAsync("ann");
        await RunAsync(page, """await until(async () => String((await readResults()).match(/[A-Z][a-z]+Secret/g)) === 'KeptSecret');""");
        killed.Process.Kill(entireProcessTree: true);
        await killed.Process.WaitForExitAsync();

        await using var restarted = await chromium.StartAsync(profile.Path);
        using (_runtime.Hold())
        {
            page = await VisitAsync(restarted);
            await RunAsync(page, """
                await start();
                window.first = (await h.maps('tours')).watch().next();
                same(hhs.isCurrent((await (await h.map('boards/d')).watch().next()).value), false);
                """);
        }
        await RunAsync(page, "const { value } = await first; same([hhs.isCurrent(value), value.get('tours/a').size], [true, 0]);");
        await Eventually.Holds(() => profile.Find() is ["KeptSecret"], "the store is scrubbed");

        await RunAsync(page, "await h.signOut();");
        await restarted.CloseAsync();
        Assert.Empty(profile.Find());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Stored_results_are_hidden_from_another_user_and_from_a_visitor_without_a_login()
    {
        var page = await LogInAsync("ann");
        await _site.App.Boards["a"].PutAsync("1", new("of Ann"));
        await RunAsync(page, "await start(); await use('map', 'boards'); await boards.watch().next(); await h.close();");

        using (_runtime.Hold())
        {
            await page.ReloadAsync();
            await RunAsync(page, """
                await start();
                await use('map', 'boards');
                window.view = hhs.live(boards);
                await new Promise(shown => view.subscribe(items => items && shown()));
                window.write = failureOf(boards.remove('1'));
                await fetch('/login/bob');
                dispatchEvent(new Event('focus'));
                await until(() => view.value === undefined);
                same((await write).split(':')[0], 'Closed');
                window.first = start().then(() => use('map', 'boards')).then(() => boards.watch().next());
                """);
        }
        await RunAsync(page, "same(hhs.isCurrent((await first).value), true); await h.close();");

        _site.App.ExpireCookies();
        await RunAsync(page, "same((await failureOf(start())).split(':')[0], 'SignedOut');");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_result_that_the_page_fails_to_show_does_not_come_back_at_the_next_visit()
    {
        var page = await LogInAsync("ann");
        await _site.App.Boards["a"].PutAsync("1", new("bad"));
        const string failingViews = """
            const failLoop = async query => { for await (const items of boards.watch(query)) throw new Error(hhs.isCurrent(items)); };
            // React renders in a microtask, and unsubscribes when an error boundary takes over.
            const failComponent = query => new Promise((_, failed) => {
              const stop = hhs.live(boards, query).subscribe(items => items && queueMicrotask(() => { stop(); failed(new Error(hhs.isCurrent(items))); }));
            });
            const wereCurrent = (...views) => Promise.all(views.map(view => view.catch(({ message }) => message)));
            const storedCount = count => until(async () => (await readResults()).match(/"isHandle":false/g)?.length === count);
            await start();
            await use('map', 'boards');
            """;
        await RunAsync(page, $$"""
            {{failingViews}}
            same(await wereCurrent(failLoop({ take: 1 }), failComponent({ take: 2 })), ['true', 'true']);
            for (const take of [3, 4, 5]) await boards.watch({ take }).next();
            await storedCount(3);
            await h.close();
            """);

        using (_runtime.Hold())
        {
            await page.ReloadAsync();
            await RunAsync(page, $$"""
                {{failingViews}}
                same(await wereCurrent(failLoop({ take: 3 }), failComponent({ take: 4 })), ['false', 'false']);
                window.removed = storedCount(1);
                """);
        }
        await RunAsync(page, "await removed;");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_early_sync_state_never_hides_an_unsaved_or_rejected_write()
    {
        var page = await LogInAsync("ann");
        await RunAsync(page, """
            await start();
            await Promise.all(['boards', 'jobs', 'comments'].map(family => use('map', family)));
            const stop = comments.onSync(() => {});
            await isStored('isState');
            stop();
            await jobs.put('refused', { title: '' });
            await until(async () => (await stateOf(jobs)).rejected.length > 0);
            await h.goOnline(false);

            // No view sees the write to the comments.
            await Promise.all([comments.put('1', { author: 'ann', text: 'unsaved' }), boards.put('1', { title: 'unsaved' })]);
            [jobs, boards].forEach(statesOf);
            await isStored('isState');
            await h.close();
            """);

        using (_runtime.Hold())
        {
            await page.ReloadAsync();
            await RunAsync(page, """
                await start();
                await Promise.all(['boards', 'jobs', 'comments'].map(family => use('map', family)));
                window.states = [comments, jobs, boards].map(statesOf);
                await until(() => states[2].length > 0);
                boards.put('2', { title: 'waiting' });
                await until(() => states[2].length > 1);
                same(states, [[], [], ['write 1 0?', 'write 2 0?']]);
                """);
        }
        await RunAsync(page, """
            await until(() => states.every(all => /^write 0 .$/.test(all.at(-1))));
            same(states.map(all => all.at(-1)), ['write 0 0', 'write 0 1', 'write 0 0']);
            """);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_page_shows_no_data_that_the_reachable_server_has_erased_and_no_access_that_it_has_lowered()
    {
        var page = await LogInAsync("ann");
        var (app, tours) = (_site.App, _site.App.Get<IServiceProvider>().GetRequiredKeyedService<IReplicatedMaps<CheckedSite.Job>>("tours"));
        app.Get<IOptions<HhsLoginOptions>>().Value.WipeOnLostAccess = true;
        foreach (string key in (string[])["wiped", "forgotten", "lowered"])
        {
            app.Rights[("ann", key)] = Access.Write;
            await app.Boards[key].PutAsync("1", new(key));
        }
        await tours["a"].PutAsync("1", new("deleted"));
        const string views = """
            const { setTimeout: startTimer } = window;
            window.setTimeout = (work, ms) => ms === 10_000 ? 0 : startTimer(work, ms);   // the page's limit for an erasure
            await start();
            window.shown = {};
            window.states = {};
            for (const key of ['wiped', 'forgotten', 'lowered']) {
              h.map(`boards/${key}`).then(map => { [states[key], shown[key]] = [statesOf(map), follow(map.watch())]; });
            }
            h.maps('tours').then(family => { shown.family = follow(family.watch()); });
            """;
        await RunAsync(page, $$"""
            {{views}}
            await until(async () => (await readResults()).match(/isState/g)?.length === 3);
            await until(() => Object.keys(shown).length === 4 && Object.values(shown).every(all => all.at(-1)));
            await isStored('deleted');
            await h.close();
            """);
        await Task.WhenAll(tours.DeleteAsync("a"), app.Boards.ForgetHistoryAsync("forgotten"));
        (app.Rights[("ann", "wiped")], app.Rights[("ann", "lowered")]) = (Access.None, Access.Read);

        using (_runtime.Hold())
        {
            await page.ReloadAsync();
            await RunAsync(page, $$"""
                {{views}}
                await until(() => shown.lowered?.length > 0);
                same([shown, states], [{ forgotten: [], lowered: ['lowered?'] }, { forgotten: [], lowered: [] }]);
                """);
        }
        await RunAsync(page, """
            await until(() => [shown.wiped, shown.family, states.wiped].every(all => all?.length > 0));
            same([shown.wiped, shown.family, states.wiped].map(all => [...new Set(all)]), [[''], [''], ['none 0 0']]);
            """);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Release")]
    public async Task Results_are_stored_within_their_bounds_and_an_open_view_is_stored_again_after_a_takeover_and_a_forgetting()
    {
        var first = await LogInAsync("ann");
        await RunAsync(first, "await start();");
        var second = await _site.OpenTabAsync(first.BrowserContext);
        await RunAsync(second, """
            await start();
            await use('map', 'boards');
            await boards.put('1', { title: 'small' });
            const readWhole = () => readResults().then(text => JSON.parse(text || '{}')).catch(readWhole);
            const results = async () => (await readWhole()).entries?.filter(entry => !entry.isHandle) ?? [];
            window.stored = (...expected) => until(async () => String((await results()).map(({ json }) => json.match(/small|again/))) === String(expected));
            window.showOnce = async query => {
              const ending = new AbortController(), view = boards.watch(query, ending);
              await view.next();
              const end = view.next();
              await nextTask().then(nextTask);
              ending.abort();
              await end;
            };
            for (let take = 1; take <= 110; take++) await showOnce({ take });
            await stored(...Array(100).fill('small'));
            hhs.live(boards).subscribe(() => {});
            """);
        await first.CloseAsync();
        await RunAsync(second, "await saved(boards);");
        await _site.App.Boards["a"].PutAsync("1", new("again"));
        await _site.App.Boards.ForgetHistoryAsync("a");
        await RunAsync(second, """
            await stored('again');
            const large = count => Promise.all(Array.from({ length: count }, () => boards.add({ title: 'x'.repeat(50_000) })));
            await large(11);
            await stored();
            for (let take = 8; take < 14; take++) await showOnce({ skip: 3, take });
            await until(async () => (await readResults()).length > 1_500_000);
            await h.close();
            same((await readResults()).length < 2.1 * 2 ** 20, true);
            """);
    }

    private static Task RunAsync(IPage page, string script) => CheckedSite.RunAsync(page, $$"""
        {{RuntimeGate.ReadResults}}
        const start = async options => { window.h = await hhs.open({ server: '/sync', storedResults: true, ...options }); };
        const asksBeforeLeaving = () => {
          const event = Object.defineProperty(new Event('beforeunload', { cancelable: true }), 'returnValue', { writable: true });
          return !dispatchEvent(event) && !!event.returnValue;   // Chrome before 119 asks only if that is set
        };
        const nextTask = () => new Promise(next => setTimeout(next));   // a view that ends in the task of its result is not stored
        const isStored = text => until(async () => (await readResults()).includes(text));
        const follow = view => {
          const shown = [];
          (async () => { for await (const value of view) shown.push(titlesIn(value) + (hhs.isCurrent(value) ? '' : '?')); })();
          return shown;
        };
        const titlesIn = items => [...items.values()].map(item => item instanceof Map ? titles(item) : item.title).join();
        const statesOf = object => {
          const states = [];
          object.onSync(state => states.push(`${state.access} ${state.unsaved} ${state.rejected.length}${hhs.isCurrent(state) ? '' : '?'}`));
          return states;
        };
        {{script}}
        """);

    private async Task<IPage> LogInAsync(string user)
    {
        var page = await _site.LogInAsync(user);
        _site.App.Intercept = _runtime.PassAsync;
        return page;
    }

    private async Task<IPage> VisitAsync(IBrowser browser)
    {
        var page = await ChromiumFixture.NewPageAsync(browser.DefaultContext);
        await page.GoToAsync(_site.App.Address);
        await RunAsync(page, "await fetch('/login/ann');");
        return page;
    }

    /// <summary>The folder in which a browser keeps all its storage.</summary>
    private sealed class Profile : IDisposable
    {
        public string Path { get; } = Directory.CreateTempSubdirectory("hhs-results").FullName;

        /// <summary>Returns the secrets that any file contains.</summary>
        public string[] Find()
        {
            var files = Directory.GetFiles(Path, "*", SearchOption.AllDirectories).Select(Read).Select(PageStoreFile.Unpack).ToList();
            string[] secrets = ["DeletedSecret", "WipedSecret", "ForgottenSecret", "KeptSecret"];
            return [.. secrets.Where(secret => files.Exists(bytes => new StoreTraces(secret).InBytes("", bytes).Length > 0))];
        }

        public void Dispose() => Directory.Delete(Path, recursive: true);

        private static byte[] Read(string file)
        {
            try
            {
                return File.ReadAllBytes(file);
            }
            catch (IOException)
            {
                return [];   // The browser has deleted the file meanwhile, or it is a socket or a lock.
            }
        }
    }
}
