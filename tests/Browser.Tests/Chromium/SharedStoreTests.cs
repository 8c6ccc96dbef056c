using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>Several tabs of a browser with one store, and tabs that are killed.</summary>
public sealed class SharedStoreTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Tabs_see_each_others_writes_and_continue_when_the_tab_that_holds_the_store_crashes_or_closes()
    {
        var browser = await chromium.StartAsync();
        var (first, second, third) = (await OpenAsync(browser), await OpenAsync(browser), await OpenAsync(browser));
        await second.EvaluateFunctionAsync("() => { window.seen = (async () => { for await (const c of set.changes({ all: true })) if (c.added.includes('of the first')) return 'seen'; })(); }");
        await first.EvaluateFunctionAsync("() => set.add('of the first')");
        Assert.Equal("seen", await second.EvaluateFunctionAsync<string>("() => seen"));

        // Who listens hears all anew from the tab that takes over, and is told so.
        await second.EvaluateFunctionAsync("""
            () => { window.seen = (async () => {
              let shown = [];
              for await (const c of set.changes({ all: true })) {
                shown = [...(c.isAnew ? [] : shown), ...c.added];
                if (shown.includes('of the third')) return shown.sort();
              }
            })(); }
            """);
        await CrashAsync(first);
        await third.EvaluateFunctionAsync("() => set.add('of the third')");
        Assert.Equal(["of the first", "of the third"], await second.EvaluateFunctionAsync<string[]>("() => seen"));

        await second.CloseAsync();
        Assert.Equal(["of the first", "of the third"], await third.EvaluateFunctionAsync<string[]>("async () => (await set.all()).sort()"));
        await third.EvaluateFunctionAsync("() => h.close()");
        Assert.Equal(2, await third.EvaluateFunctionAsync<int>("async () => (await (await (await hhs.open()).set('shared')).all()).length"));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_browser_that_is_killed_while_writing_keeps_every_acknowledged_write()
    {
        string profile = Directory.CreateTempSubdirectory("hhs-profile-").FullName;
        try
        {
            int acknowledged = 0;
            for (int round = 0; round < 3; round++)
            {
                await using var browser = await chromium.StartAsync(profile);
                var page = await OpenAsync(browser.DefaultContext);
                int found = await page.EvaluateFunctionAsync<int>("async count => { const all = new Set(await set.all()); for (let i = 0; i < count; i++) if (!all.has(i)) return -i - 1; return all.size; }", acknowledged);
                Assert.True(found >= acknowledged, $"round {round}: {acknowledged} were acknowledged, and there is {found}");

                var enough = new TaskCompletionSource();
                await page.ExposeFunctionAsync("stored", (int number) =>
                {
                    acknowledged = Math.Max(acknowledged, number + 1);
                    if (number >= found + 100) enough.TrySetResult();
                    return true;
                });
                // Several under way at any time; each is told when it is stored, in order.
                _ = page.EvaluateFunctionAsync("async from => { for (let i = from; ; i += 8) { const some = Array.from({ length: 8 }, (_, j) => set.add(i + j)); for (const [j, one] of some.entries()) { await one; stored(i + j); } } }", found);
                await enough.Task;
                browser.Process.Kill(entireProcessTree: true);
                await browser.Process.WaitForExitAsync();
            }
        }
        finally
        {
            Directory.Delete(profile, recursive: true);
        }
    }

    [Theory(Timeout = Hang.Test)]
    [Trait("Category", "Long"), Trait("Category", "Release")]
    [InlineData("a/b")]
    [InlineData("Küche ..")]
    public async Task A_store_with_special_characters_in_its_name_reopens_with_a_write_that_was_pending_at_close(string name)
    {
        var page = await chromium.OpenAsync(await chromium.StartAsync());
        string found = await page.EvaluateFunctionAsync<string>("""
            async store => {
              const first = await hhs.open({ store }), beside = await hhs.open({ store });
              if (first.keyId !== beside.keyId) return 'two stores in one page';
              await beside.close();
              const set = await first.set('x');
              const write = set.add('written').then(() => 'stored');
              first.close();                                         // in the middle of a call
              const second = await hhs.open({ store });
              return [await write, second.notKept, await (await second.set('x')).all()].join();
            }
            """, name);
        Assert.Equal("stored,,written", found);
    }

    private static async Task CrashAsync(IPage page)
    {
        var crashed = new TaskCompletionSource();
        page.Error += (_, _) => crashed.TrySetResult();
        _ = (await page.CreateCDPSessionAsync()).SendAsync("Page.crash");   // nobody is left to answer
        await crashed.Task;
    }

    private async Task<IPage> OpenAsync(IBrowserContext browser)
    {
        var page = await chromium.OpenAsync(browser);
        await page.EvaluateFunctionAsync("async () => { window.h = await hhs.open(); window.set = await h.set('shared'); }");
        return page;
    }
}
