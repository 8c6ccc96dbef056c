using Hhs.Actors.Node;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>Blazor apps of earlier releases have copied a C# wrapper of hhs.js. These are its calls, with the arguments as Blazor passes them.</summary>
[Trait("Category", "Long")]
public sealed class BlazorWrapperTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    public async Task The_calls_of_a_copied_wrapper_work_with_hhs_js_in_a_subfolder()
    {
        var browser = await chromium.StartAsync();
        await using var relay = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Relay = new() { Blind = true } });
        await using var site = await Site.StartAsync(before: http =>
        {
            if (http.Request.Path.StartsWithSegments("/hhs", out var rest)) http.Request.Path = rest;
            else if (http.Request.Path != "/blank.html") http.Request.Path = "/missing";
            return Task.FromResult(false);
        });
        var page = await chromium.OpenAsync(browser, $"{site.Address}blank.html");
        await page.EvaluateFunctionAsync(PageAsserts.Define, Hang.Wait.TotalMilliseconds);
        await page.EvaluateFunctionAsync("""
            async relay => {
              const { open } = await import('./hhs/hhs.js');
              const ann = await open({ store: 'ann', peers: [], via: [relay] }), todos = await ann.map('todos', { invitation: '' });
              const [bread, milk] = [await todos.add({ text: 'bread', done: false }), await todos.add({ text: 'milk', done: false })];
              const own = await ann.map('todos', { invitation: null });
              same([await own.update(bread, { done: true }), await own.remove(milk)], [true, true]);

              let invitation;
              await until(async () => invitation = await todos.invite().catch(() => null));   // the relay may not be connected yet
              const bob = await open({ store: 'bob', peers: [], via: [relay] }), joined = await bob.map('todos', { invitation: `#${invitation}` });
              const ending = new AbortController(), states = await joined.watch({ signal: ending.signal });
              await until(async () => {
                const all = Object.fromEntries((await states.next()).value);
                return Object.keys(all).length === 1 && all[bread]?.done && all[bread].text === 'bread';
              });
              ending.abort();
              same((await states.next()).done, true);
            }
            """, $"{relay.Address()}");
    }
}
