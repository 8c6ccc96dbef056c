using System.Text.Json;
using Hhs.Actors.Collections;
using Hhs.Actors.Tests;
using Hhs.Hosting.Tests.Login;
using PuppeteerSharp;
using static Hhs.Browser.Tests.Chromium.CheckedSite;
using static Hhs.Hosting.Tests.Login.RandomOrders;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>A page's queries, against the same queries in C#. Hosting.Tests has many more of them, without a browser.</summary>
[Trait("Category", "Long")]
public sealed class QueryPageTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>, IAsyncDisposable
{
    private LoginSite? _site;
    private IPage? _page;

    public async ValueTask DisposeAsync()
    {
        if (_page is not null) await _page.CloseAsync();
        if (_site is not null) await _site.DisposeAsync();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Random_queries_find_the_same_items_as_in_CSharp_also_live_and_after_a_reload_offline()
    {
        var page = await StartAsync();
        var (random, orders) = (new RandomOrders(seed: 4), _site!.Get<IReplicatedMaps<Order>>()["a"]);
        for (int i = 0; i < 15; i++) await orders.PutAsync($"server {i}", random.NextOrder());
        await RunAsync(page, $$"""
            await use('map', 'orders');
            await h.maps('orders');
            await Promise.all([{{string.Join(',', Enumerable.Range(0, 15).Select(_ => random.NextJson()))}}].map((item, i) => orders.put(`page ${i}`, item)));
            """);
        await Eventually.Holds(async () => (await orders.ToDictionaryAsync()).Count == 30, "the server can read all items");
        var cases = new List<string>();
        for (int i = 0; i < 40; i++)
        {
            var (query, keys) = await random.NextQueryAsync(orders);
            cases.Add($"[{query},{JsonSerializer.Serialize(keys)}]");
        }
        string compare = $$"""
            await use('map', 'orders');
            const family = await h.maps('orders');
            const shown = query => new Promise(done => { const stop = hhs.live(orders, query).subscribe(items => items && done([items, stop])); });
            for (const [query, keys] of [{{string.Join(',', cases)}}]) {
              const [live, stop] = await shown(query);
              stop();
              const found = [[...(await orders.find(query)).keys()], [...live.keys()], (await family.find(query)).map(({ key }) => key)];
              same([query, found, await orders.count(query)], [query, [keys, keys, keys], keys.length]);
            }
            """;
        await RunAsync(page, compare);

        // The files still arrive, as from a service worker.
        _site.Intercept = (http, next) => http.Request.Path == "/sync" ? Task.Run(http.Abort) : next(http);
        await page.ReloadAsync();
        await RunAsync(page, $"{compare} same((await stateOf(orders)).status, 'offline');");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_compareAs_option_orders_queries_on_a_map_on_all_maps_under_one_prefix_and_in_a_React_hook()
    {
        Assert.SkipWhen(Site.Libraries is null, Site.NoLibraries);
        await RunAsync(await StartAsync(), """
            const compareAs = { tip: 'number' }, query = { orderBy: 'tip', take: 5 };
            await use('map', 'orders', { compareAs });
            const local = await h.map('tips', { local: true, compareAs }), plain = await h.map('tips', { local: true });
            for (const map of [orders, local]) await Promise.all([map.put('low', { tip: '3' }), map.put('high', { tip: 100 })]);
            same([...(await orders.find(query)).keys()], ['low', 'high']);
            same((await (await h.maps('orders', { compareAs })).find(query)).map(({ key }) => key), ['low', 'high']);

            const [React, { createRoot }, { useAll }] = await Promise.all(['react', 'react-dom/client', '/sync/react.js'].map(name => import(name)));
            const Keys = ({ map }) => [...useAll(map, query)?.keys() ?? []].join();
            const box = document.createElement('div'), root = createRoot(box);
            for (const [map, text] of [[plain, 'high,low'], [local, 'low,high']]) {
              root.render(React.createElement(Keys, { map }));
              await until(() => box.textContent === text);
            }
            """);
    }

    private async Task<IPage> StartAsync()
    {
        _page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        _site = await LoginSite.StartAsync(chromium.Origin, hhs => hhs.AddMaps<Order>("orders").Keep(() => (string[])["a"]));
        await _page.GoToAsync(_site.Address);
        await RunAsync(_page, "await fetch('/login/ann');");
        return _page;
    }
}
