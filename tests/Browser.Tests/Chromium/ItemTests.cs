using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>Counters, forms and queries in a real browser.</summary>
public sealed class ItemTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task Two_tabs_edit_and_watch_an_encrypted_map_and_one_continues_after_the_other_is_closed()
    {
        var browser = await chromium.StartAsync();
        var (first, second) = (await OpenAsync(browser), await OpenAsync(browser));
        await RunAsync(first, """
            for (const [name, stock] of [['pen', 10], ['ink', 3], ['pad', 20], ['gum', 0]]) await products.put(name, { name, price: 2, stock });
            window.form = await products.get('pen');
            """);
        await RunAsync(second, """
            const query = { where: { stock: { $gt: 0 } }, orderBy: { price: 'asc', stock: 'desc' }, skip: 1, take: 2 };
            window.answers = [];
            window.shown = () => [...answers.at(-1) ?? []].map(([, { name, stock }]) => `${name} ${stock}`).join();
            window.ending = new AbortController();
            window.watching = (async () => { for await (const items of products.watch(query, ending)) answers.push(items); })();
            await until(() => shown() === 'pen 10,ink 3');
            same([...await products.find(query)], [...answers[0]]);
            same([await products.count(), await products.count({ where: { name: { $startsWith: 'p' } } })], [4, 2]);
            same([...(await products.find({ orderBy: { stock: 'asc', name: 'asc' } })).keys()], ['gum', 'ink', 'pen', 'pad']);
            query.take = 0;   // too late

            window.steps = h.undo(products);
            const sold = await steps.group(() => Promise.all([products.increment('pen', { stock: -1 }), products.increment('pen', { stock: -1 })]));
            same([...sold.map(pen => pen.stock), await products.increment('none', { stock: 1 })], [9, 8, null]);
            """);
        await RunAsync(first, """
            const saved = await products.save('pen', { ...form, name: 'blue pen' });
            same([saved.name, saved.stock, saved._rev !== form._rev], ['blue pen', 8, true]);
            await products.increment('pen', { stock: -3 });
            """);
        await RunAsync(second, "await until(() => shown() === 'blue pen 5,ink 3');");
        await first.CloseAsync();
        await RunAsync(second, """
            same(await steps.undo(), true);
            await until(() => shown() === 'blue pen 7,ink 3');
            same(answers.at(-1).get('ink') === answers[0].get('ink'), true);
            same(new Set(answers.map(items => JSON.stringify([...items]))).size, answers.length);
            same(Object.keys(await (await h.map('products', { private: true })).get('pen')), ['name', 'price', 'stock']);
            ending.abort();
            await watching;
            """);
    }

    private async Task<IPage> OpenAsync(IBrowserContext browser)
    {
        var page = await chromium.OpenAsync(browser);
        await page.EvaluateFunctionAsync(PageAsserts.Define, Hang.Wait.TotalMilliseconds);
        await RunAsync(page, "window.h = await hhs.open(); window.products = await h.map('products', { private: true, version: '_rev' });");
        return page;
    }

    private static Task RunAsync(IPage page, string script) => page.EvaluateFunctionAsync($"async () => {{\n{script}\n}}");
}
