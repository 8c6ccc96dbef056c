using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Bench.Peers;
using Hhs.Browser.Tests.Chromium;
using Microsoft.AspNetCore.Http;
using PuppeteerSharp;

namespace Hhs.Bench.Tab;

/// <summary>A query in a tab: the first 20 open items of one owner by their dates, beside Dexie with a compound index.</summary>
/// <remarks>Also all items, beside Dexie's <c>toArray()</c>.</remarks>
internal static class FindScenario
{
    public static async Task<int> RunAsync(TextWriter output, int items)
    {
        if (TabScenario.FilesOrComplain() is null) return 2;
        if (await Library.InstallAsync(output) is { } why)
        {
            await Console.Error.WriteLineAsync($"this takes Dexie from npm: {why}");
            return 2;
        }
        await using var site = await Site.StartAsync(before: ServeDexieAsync);
        await using var browser = await TabScenario.LaunchAsync();
        await FillAsync(browser, site, items);
        Figures all = new(), again = new(), array = new(), arrayAgain = new(), first = new(), ours = new(), theirs = new();
        Figures start = new(), dexieStart = new();
        for (int round = 0; round < Rounds; round++)
        {
            start.Add(await TimeStartAsync(browser, site, OurStart));
            dexieStart.Add(await TimeStartAsync(browser, site, DexieStart));
            // Each is the first read of a new peer, which has loaded the map and has read no item.
            await InNewTabAsync(async page =>
            {
                double[] taken = await page.EvaluateFunctionAsync<double[]>(ReadAll, items);
                all.Add(taken[0]);
                array.Add(taken[1]);
                again.Add(taken[2]);
                arrayAgain.Add(taken[3]);
            });
            await InNewTabAsync(async page =>
            {
                first.Add(await page.EvaluateFunctionAsync<double>("() => timed(() => ours('owner 0'))"));
                double[][] taken = await page.EvaluateFunctionAsync<double[][]>(ByTurns, Queries, Owners);
                foreach (double[] pair in taken)
                {
                    ours.Add(pair[0]);
                    theirs.Add(pair[1]);
                }
            });
        }
        Comparison.PrintTo(output,
        [
            new("a new page opens its store and finds 20, ms", "", start, ("Dexie", dexieStart)),
            new($"find: 20 of {items} items, p50, ms", "1.5 x", ours, ("Dexie", theirs)),
            new("find, p99, ms", "", ours.Percentile(99), ("Dexie", theirs.Percentile(99))),
            new("the first find in a loaded map, ms", "1.5 x", first, ("all()", all)),
            new($"the first all() of {items} loaded items, ms", "", all, ("Dexie", array)),
            new("all() again, ms", "", again, ("Dexie", arrayAgain)),
        ]);
        return 0;

        async Task InNewTabAsync(Func<IPage, Task> measure)
        {
            await using var page = (await TabScenario.OpenAsync(browser, site)).Page;
            await page.EvaluateFunctionAsync(Open);
            await measure(page);
        }
    }

    // The other rows begin with the map in memory, while Dexie reads from the disk. This row includes the cost of loading it.
    private static async Task<double> TimeStartAsync(IBrowser browser, Site site, string script)
    {
        await using var page = await browser.NewPageAsync();
        await page.GoToAsync(new Uri(site.Address, "blank.html").ToString());
        return await page.EvaluateFunctionAsync<double>($"async () => {{ const from = performance.now(); {script} return performance.now() - from; }}");
    }

    private static async Task FillAsync(IBrowser browser, Site site, int items)
    {
        var settings = new HhsSettings { Listen = [new("ws://127.0.0.1:0")], Transport = new() { Origins = [site.Origin] } };
        await using var node = await HhsNode.StartAsync(settings);
        var todos = await node.MapAsync<Todo>("todos");
        var random = new Random(1);
        await todos.PutAsync(Enumerable.Range(0, items).Select(i => KeyValuePair.Create($"{i}", TodoOf(i, random))));
        await using var page = (await TabScenario.OpenAsync(browser, site)).Page;
        await page.EvaluateFunctionAsync("async link => (await h.map('todos', { invitation: link })).whenSynced()", await todos.InviteAsync());
        await page.EvaluateFunctionAsync(Open);
        // IndexedDB has no booleans in an index.
        int stored = await page.EvaluateFunctionAsync<int>("""
            async () => {
              await db.todos.bulkAdd([...await todos.all()].map(([key, todo]) => ({ key, ...todo, Done: +todo.Done })));
              return db.todos.count();
            }
            """);
        if (stored != items) throw new InvalidOperationException($"{stored} items have come, not {items}");
        await page.EvaluateFunctionAsync("async () => { for (const { address } of await h.peers()) await h.disconnect(address); }");
    }

    private static Todo TodoOf(int number, Random random) =>
        new($"Thing {number} to do", $"owner {random.Next(Owners)}", random.Next(2) == 0, new DateOnly(2027, 1, 1).AddDays(random.Next(1000)));

    private static async Task<bool> ServeDexieAsync(HttpContext context)
    {
        if (context.Request.Path != "/dexie.js") return false;
        context.Response.ContentType = "text/javascript";
        await context.Response.SendFileAsync(Path.Combine(Library.Folder, "node_modules", "dexie", "dist", "modern", "dexie.min.mjs"));
        return true;
    }

    private sealed record Todo(string Text, string Owner, bool Done, DateOnly Due);

    private const string OurStart = """
        const todos = await (await hhs.open()).map('todos');
        await todos.find({ where: { Owner: 'owner 0', Done: false }, orderBy: 'Due', take: 20 });
        """;

    private const string DexieStart = """
        const { Dexie } = await import('/dexie.js'), db = await new Dexie('todos').open();
        await db.table('todos').where('[Owner+Done+Due]').between(['owner 0', 0, Dexie.minKey], ['owner 0', 0, Dexie.maxKey]).limit(20).toArray();
        """;

    private const string Open = """
        async () => {
          const { Dexie } = await import('/dexie.js');
          [window.todos, window.db] = [await h.map('todos'), new Dexie('todos')];
          db.version(1).stores({ todos: 'key, [Owner+Done+Due]' });
          await Promise.all([db.open(), todos.status()]);
          window.ours = Owner => todos.find({ where: { Owner, Done: false }, orderBy: 'Due', take: 20 });
          window.theirs = owner => db.todos.where('[Owner+Done+Due]').between([owner, 0, Dexie.minKey], [owner, 0, Dexie.maxKey]).limit(20).toArray();
          window.timed = async ask => {
            const from = performance.now();
            window.answer = await ask();
            return performance.now() - from;
          };
        }
        """;

    private const string ReadAll = """
        async items => {
          const taken = [], here = () => todos.all(), there = () => db.todos.toArray();
          for (const read of [here, there, here, there]) {
            taken.push(await timed(read));
            if ((answer.size ?? answer.length) !== items) throw new Error('items are missing');
          }
          return taken;
        }
        """;

    private const string ByTurns = """
        async (queries, owners) => {
          const taken = [];
          for (let i = 0; i < queries; i++) {
            const owner = `owner ${i % owners}`, here = await timed(() => ours(owner)), keys = [...answer.keys()], there = await timed(() => theirs(owner));
            if (`${keys}` !== `${answer.map(todo => todo.key)}`) throw new Error(`the answers for ${owner} differ`);
            taken.push([here, there]);
          }
          return taken;
        }
        """;

    private const int Owners = 100;
    private const int Queries = 300;
    private const int Rounds = 3;
}
