using static Hhs.Browser.Tests.Chromium.CheckedSite;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>Pages that use the items of one map as several tables.</summary>
[Trait("Category", "Long")]
public sealed class MapTablePageTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>, IAsyncDisposable
{
    private readonly CheckedSite _site = new(chromium);
    private readonly RuntimeGate _runtime = new();

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Fact(Timeout = Hang.Test)]
    public async Task Each_table_has_its_own_hooks_queries_undo_rejected_writes_unsaved_keys_and_stored_results_also_in_a_second_tab()
    {
        Assert.SkipWhen(Site.Libraries is null, Site.NoLibraries);
        var first = await _site.LogInAsync("ann");
        _site.App.Intercept = _runtime.PassAsync;
        await RunAsync(first, $$"""
            {{Open}}
            await Promise.all([visits.put('Visit:1', { title: 'a', price: '10.50' }), visits.put('Visit:2', { title: 'b', price: '9.50' })]);
            await carers.put('marker', { title: 'marker' });
            """);
        var second = await _site.OpenTabAsync(first.BrowserContext);
        await RunAsync(second, $$"""
            {{Open}}
            const modules = await Promise.all(['react', 'react-dom/client', '/sync/react.js'].map(name => import(name)));
            const [React, { createRoot }, { useAll, useSync, useUnsavedKeys }] = modules;
            const View = ({ name }) => {
              const table = carers.table(name), cheapest = useAll(visits, { orderBy: 'price', take: 1 });
              return [titles(useAll(table)), titles(cheapest), useSync(table).rejected.length, useSync(carers).rejected.map(({ table }) => table)].join('|');
            };
            const box = document.createElement('div'), root = createRoot(box);
            const render = name => root.render(React.createElement(React.StrictMode, null, React.createElement(View, { name })));
            const shows = text => until(() => box.textContent === text).catch(() => same(box.textContent, text));
            render('Visit');
            await shows('a,b|b|0|');

            const undo = h.undo(visits);
            await visits.update('Visit:2', { title: 'c' });
            const keys = await Promise.all([tasks.add({ title: 't' }), tasks.add({ title: 'u' })]);
            same(keys.every(key => /^Task:n[0-9a-f]{32}$/.test(key)), true);
            await shows('a,c|c|0|');
            await undo.undo();
            await visits.update('Visit:1', { title: '' });
            await shows('a,b|b|1|Visit');
            render('Task');
            await shows('t,u|b|0|Visit');

            same([await tasks.count(), await tasks.get('Visit:1'), [...(await tasks.authors()).keys()].sort()], [2, null, keys]);
            same(await failureOf(tasks.remove('Visit:1')), "InvalidOperation: 'Visit:1' is not a key of the table Task, whose keys begin with 'Task:'");
            same((await failureOf(tasks.dismissRejected())).includes("make it on the map 'carers/a'"), true);
            await carers.dismissRejected();
            await shows('t,u|b|0|');

            const Unsaved = () => [useUnsavedKeys(carers), useUnsavedKeys(tasks)].map(keys => keys ? [...keys].sort() : '?').join('|');
            const allTitles = async () => [titles(await visits.all()), titles(await tasks.find({ orderBy: 'title' }))];
            root.render(React.createElement(React.StrictMode, null, React.createElement(Unsaved)));
            await shows('|');
            await h.goOnline(false);
            same((await failureOf(carers.transact(async tx => tx.remove(tasks, keys[0])))).includes('cannot be async'), true);
            const added = await undo.group(() => carers.transact(tx => {
              tx.update(visits, 'Visit:1', { title: 'd' });
              tx.remove(tasks, tx.add(tasks, { title: 'removed' }));
              const key = tx.add(tasks, { title: 'replaced' });
              tx.put(tasks, key, { title: 'v' });
              return key;
            }));
            await shows(`${added},Visit:1|${added}`);
            const unsaved = carers.unsavedKeys(), unsubscribe = unsaved.subscribe(() => {});
            await until(() => unsaved.value?.size === 2);
            same([...unsaved.value].sort(), [added, 'Visit:1']);
            unsubscribe();
            same(await allTitles(), ['d,b', 't,u,v']);
            await undo.undo();   // the undo of one table takes back the whole transaction
            same(await allTitles(), ['a,b', 't,u']);
            await h.goOnline();
            await shows('|');
            same(await allTitles(), ['a,b', 't,u']);
            root.unmount();
            await h.close();
            """);
        await RunAsync(first, $"{Show} await h.close();");

        using var held = _runtime.Hold();
        await first.ReloadAsync();
        await RunAsync(first, $"{Open} {Show} same(views.map(view => hhs.isCurrent(view.value)), [false, false]);");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Each_kind_of_read_of_a_table_that_the_server_lacks_warns_once_on_the_console()
    {
        await RunAsync(await _site.LogInAsync("ann"), """
            await use('map', 'carers');
            const warnings = [];
            console.warn = warning => warnings.push(warning);
            // Calls are answered in their order, so the second read ends after the check of the first.
            const readTwice = async table => [await table.all(), await table.all()];
            await readTwice(carers.table('Silent'));
            await carers.put('#version', { version: 1, tables: 'Task, Visit' });
            await readTwice(carers.table('Visit'));

            const reads = {
              All: readTwice, Got: table => table.get('Got:1'), Counted: table => table.count(), Found: table => table.find({ take: 1 }),
              Watched: table => table.watch().next(), Queried: table => table.watch({ take: 1 }).next(),
            };
            for (const [name, read] of Object.entries(reads)) {
              await read(carers.table(name));
              await until(() => warnings.length > 0);
              same(warnings.splice(0), [`hhs: 'carers/a': the server had no table '${name}' at the last sync. Its tables are Task, Visit`]);
            }
            await h.close();
            """);
    }

    private const string Open = """
        window.h = await hhs.open({ server: '/sync', storedResults: true });
        await use('map', 'carers');
        window.visits = carers.table('Visit', { compareAs: { price: 'number' } });
        window.tasks = carers.table('Task');
        """;

    private const string Show = """
        const views = [hhs.live(visits), hhs.live(tasks)], stops = views.map(view => view.subscribe(() => {}));
        await until(() => views.every(view => view.value));
        await new Promise(next => setTimeout(next));   // a view that ends in the task of its result is not stored
        same(views.map(view => titles(view.value)), ['a,b', 't,u']);
        stops.forEach(stop => stop());
        """;
}
