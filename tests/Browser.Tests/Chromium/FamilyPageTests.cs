using Hhs.Actors.Collections;
using Hhs.Hosting;
using Microsoft.Extensions.Options;
using static Hhs.Browser.Tests.Chromium.CheckedSite;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>Pages whose collections arrive, leave, lose their history and are deleted.</summary>
[Trait("Category", "Long")]
public sealed class FamilyPageTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>, IAsyncDisposable
{
    private readonly CheckedSite _site = new(chromium);

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Release")]
    public async Task A_page_watches_and_searches_all_maps_under_one_prefix_together_also_offline_and_after_a_tab_takes_over()
    {
        Assert.SkipWhen(Site.Libraries is null, Site.NoLibraries);
        _site.Kept = ["a", "b"];
        var first = await _site.LogInAsync("ann");
        _site.App.Rights[("ann", "b")] = _site.App.Rights[("ann", "c")] = Access.Write;
        await RunAsync(first, """
            await use('map', 'tours');
            for (const [name, key, title] of [['a', '2', 'PÜMP'], ['a', '3', 'valve'], ['b', '1', 'PÜMP'], ['b', '2', 'Old pümp']]) {
              await (await h.map(`tours/${name}`)).put(key, { title });
            }
            await saved(h);
            """);
        var second = await _site.OpenTabAsync(first.BrowserContext);
        await RunAsync(second, """
            window.h = await hhs.open({ server: '/sync' });
            window.family = await h.maps('tours');
            const places = found => found?.map(({ name, key }) => name.at(-1) + key).join('');
            const search = { where: { title: { $contains: 'pümp' } }, orderBy: 'title', take: 3 };
            const all = await family.find(search);
            same([places(all), places(await family.find({ ...search, skip: 1, take: 1 }))], ['b2a2b1', 'a2']);
            same((await Promise.all(all.map(after => family.find({ ...search, after })))).map(places), ['a2b1', 'b1', '']);
            same([(await failureOf(h.maps('boards'))).split(':')[0], (await family.all()).size], ['Declined', 2]);
            same(await new Promise(done => family.live(search).subscribe(found => found && done(found))), all);
            same((await family.watch(search).next()).value, all);
            same(await new Promise(done => h.onSync(state => state.status === 'online' && done(state))),
              { status: 'online', trouble: null, unsaved: 0, loading: 0, rejected: [], progress: null, downloads: {} });

            const [React, { createRoot }, hooks] = await Promise.all(['react', 'react-dom/client', '/sync/react.js'].map(name => import(name)));
            const Views = () => {
              window.maps = hooks.useAll(family);
              const { unsaved, rejected } = hooks.useSync(h), one = hooks.useMap(h, 'tours/a');
              const names = [...maps?.keys() ?? []].map(name => name.at(-1)).join('');
              const ofOne = `${hooks.useAll(one)?.size} ${hooks.useSync(one).access}`;
              return [names, places(hooks.useAll(family, search)), ofOne, unsaved, rejected.map(({ name, reason }) => `${name} ${reason}`)].join('|');
            };
            const box = document.createElement('div');
            createRoot(box).render(React.createElement(React.StrictMode, null, React.createElement(Views)));
            window.shows = text => until(() => box.textContent === text).catch(() => same(box.textContent, text));
            await shows('ab|b2a2b1|2 write|0|');
            await h.goOnline(false);
            """);

        await RunAsync(first, "await h.close();");
        await RunAsync(second, """
            const unchanged = maps.get('tours/b');
            await (await h.map('tours/a')).update('2', { title: '' });
            await shows('ab|b2b1|2 write|1|');
            same(maps.get('tours/b') === unchanged, true);
            """);
        _site.Kept = ["b", "c"];
        await RunAsync(second, """
            await h.goOnline();
            await saved(h);
            await (await h.map('tours/c')).put('1', { title: 'A pümp' });
            await shows('abc|c1b2a2|2 write|0|tours/a A job needs a title.');
            await h.dismissRejected('tours/a');
            await shows('bc|c1b2b1|0 none|0|');
            """);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Live_views_keep_updating_after_history_is_forgotten_and_become_empty_after_a_close_deletion_or_wipe()
    {
        var ann = await _site.LogInAsync("ann");
        var (app, notes) = (_site.App, _site.App.Get<IReplicatedTexts>());
        app.Get<IOptions<HhsLoginOptions>>().Value.WipeOnLostAccess = true;
        await RunAsync(ann, """
            await use('map', 'boards', { version: '_rev' });
            await Promise.all([use('list', 'steps'), use('text', 'notes')]);
            const views = [hhs.live(boards), hhs.live(boards, { orderBy: 'title', take: 1 }), hhs.live(steps)];
            for (const view of views) view.subscribe(() => {});
            const { bindText } = await import('/sync/textarea.js'), area = document.body.appendChild(document.createElement('textarea'));
            bindText(notes, area, { onTrouble: trouble => { window.trouble = trouble.message; } });
            window.type = text => { area.value += text; area.dispatchEvent(new InputEvent('input')); };
            const shown = () => [...views.map(view => view.error?.message ?? titles(view.value)), window.trouble ?? area.value].join('|');
            window.shows = text => until(() => shown() === text).catch(() => same(shown(), text));
            for (const title of ['a', 'b']) await boards.put(title, { title });
            await Promise.all([steps.insert(0, { title: 'x' }), notes.insert(0, 'one')]);
            await shows('a,b|a|x|one');
            await saved(h);
            await h.goOnline(false);
            window.form = await boards.get('b');
            await Promise.all([boards.put('c', { title: 'c' }), steps.insert(1, { title: 'y' })]);
            same((await failureOf(steps.close())).split(':')[0], 'Declined');
            """);

        await app.Boards["a"].RemoveAsync("a");
        await Task.WhenAll(app.Boards.ForgetHistoryAsync("a"), app.Get<IReplicatedLists<Card>>().ForgetHistoryAsync("a"), notes.ForgetHistoryAsync("a"));
        await RunAsync(ann, """
            await h.goOnline();
            for (const each of [boards, steps, notes]) await saved(each);
            type(' two');
            await steps.move(1, 0);
            await shows('b,c|b|y,x|one two');
            same((await failureOf(boards.save('b', form))).includes('history was erased'), true);
            await until(async () => await notes.all() === 'one two');
            await saved(h);

            await steps.close();
            await shows('b,c|b||one two');
            same((await failureOf(steps.all())).split(':')[0], 'Dropped');
            await use('list', 'steps');
            await until(async () => titles(await steps.all()) === 'y,x');
            await saved(steps);
            const [closing] = await Promise.all([failureOf(steps.close()), use('list', 'steps')]);
            same(/^done$|opened again/.test(closing), true);
            same(titles(await steps.all()), 'y,x');

            window.file = await h.attach(new File(['plans'], 'plans.txt'));
            await boards.update('b', { file });
            same(window.url = await h.url(file), await h.url(file));
            await saved(boards);
            """);

        await app.Boards.DeleteAsync("a");
        await RunAsync(ann, """
            await shows('|||one two');
            await until(async () => (await h.attachment(file)).here === 0);
            h.url(file).catch(() => {});
            await until(() => fetch(url).then(() => false, () => true));
            """);
        app.Rights[("ann", "a")] = Access.None;
        await app.Users.RefreshAsync("ann");
        await RunAsync(ann, "await shows('|||');");
    }
}
