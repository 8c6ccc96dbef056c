using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>Loops over changes: how many rounds they take, and what they hear when the data of the site are deleted.</summary>
public sealed class ChangesTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task JavaScript_loops_over_changes_skip_redundant_iterations_and_keep_running_after_site_data_is_cleared()
    {
        var page = await chromium.OpenAsync(await chromium.StartAsync());
        await page.EvaluateFunctionAsync("""
            async () => {
              window.h = await hhs.open();
              window.todos = await h.map('todos');
              for (const key of 'dcba') await todos.put(key, { text: key });
              // What a loop has seen when it is told of an item that is written in its first round.
              window.rounds = async (end, body) => {
                const seen = [];
                for await (const change of todos.changes({ all: true })) {
                  const isFirst = seen.length === 0;
                  seen.push(await body(change));
                  if (isFirst) await todos.put(end, { text: end });
                  if (JSON.stringify(seen).includes(end)) return seen.map(one => one.key ?? one).join(' ');
                }
              };
            }
            """);
        Assert.Equal("dcba dcba1", await TextAsync(page, "rounds('1', async () => [...(await todos.all()).keys()].join(''))"));
        Assert.Equal("d c b a 1 2", await TextAsync(page, "rounds('2', async change => { await todos.all(); return change.key; })"));
        Assert.Equal("d c b a 1 2 3", await TextAsync(page, "rounds('3', change => change)"));   // kept for later, unread

        Assert.Equal("ab0 0 3", await page.EvaluateFunctionAsync<string>("""
            async () => {
              const other = await h.map('other'), watching = other.watch(), next = async () => (await watching.next()).value, none = await next();
              await other.put('a', { n: 1 });
              await next();
              await other.put('b', { n: 2 });
              const { n } = (await next()).get('b');
              await other.remove('a');
              const kept = (await next()).get('b');
              await other.put('a', { n: 1 });
              const last = await next();
              return `${[...last.keys()].join('')}${+(last.get('b') !== kept)} ${none.size} ${n + last.get('a').n}`;
            }
            """));

        await page.EvaluateFunctionAsync("""
            async () => {
              window.note = await h.text('note');
              await note.insert(0, 'old');
              await note.all();
              const unnamed = await h.create('counter'), { keyId } = h;
              window.heard = Promise.all([
                new Promise(told => h.onCleared(() => told(h.keyId !== keyId))),
                (async () => { for await (const all of todos.watch()) if (all.size === 0) return 'empty'; })(),
                (async () => { for await (const { isAnew, splices } of note.changes()) if (isAnew) return splices.length; })(),
                unnamed.changes().next().catch(failure => failure.code),
              ]);
              await todos.all();
            }
            """);
        await page.Client.SendAsync("Storage.clearDataForOrigin", new { origin = chromium.Origin, storageTypes = "all" });
        Assert.Equal("true,empty,0,Cleared", await TextAsync(page, "heard.then(String)"));
        Assert.Equal("kept new", await page.EvaluateFunctionAsync<string>("""
            async () => {
              await Promise.all([todos.put('kept', {}), note.insert(0, 'new')]);
              return [...(await (await h.map('todos')).all()).keys(), await (await h.text('note')).all()].join(' ');
            }
            """));
    }

    private static Task<string> TextAsync(IPage page, string expression) => page.EvaluateExpressionAsync<string>(expression);
}
