using System.Collections.Concurrent;
using Hhs.Actors.Collections;
using static Hhs.Browser.Tests.Chromium.CheckedSite;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>A page downloads the login's assembly only if it needs it.</summary>
[Trait("Category", "Long")]
public sealed class LoginCodeTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_page_without_a_server_uses_a_group_and_a_map_and_signs_out_without_the_logins_code()
    {
        var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        var requests = new ConcurrentQueue<string>();
        await using var site = await Site.StartAsync(before: http =>
        {
            requests.Enqueue(http.Request.Path);
            return Task.FromResult(false);
        });
        await page.GoToAsync($"{site.Address}blank.html");

        await RunAsync(page, """
            const h = await hhs.open(), todos = await h.map('todos');
            const club = await h.group('club', { rules: { maps: { Notes: { fields: { text: 'string' }, add: {} } } } });
            await club.transact({ do: [['Notes', 'put', 'a', { text: 'hello' }]] });
            await Promise.all([todos.add({ title: 'milk' }), todos.add({ title: 'tea' })]);
            same([(await stateOf(todos)).status, (await stateOf(h)).status], ['offline', 'offline']);
            same((await failureOf(h.signOut())).includes('on this device only'), true);
            await h.signOut({ lose: true });
            """);

        Assert.Contains(requests, path => path.Contains("/Hhs.Groups.", StringComparison.Ordinal));
        Assert.DoesNotContain(requests, path => path.Contains("/Hhs.Login.", StringComparison.Ordinal));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_page_without_a_server_loads_the_logins_code_for_a_store_that_has_a_login()
    {
        await using var site = new CheckedSite(chromium);
        var page = await site.LogInAsync("ann");
        await RunAsync(page, """
            await use('map', 'jobs');
            await saved(jobs);
            await h.close();
            const files = await Array.fromAsync((await navigator.storage.getDirectory()).keys());
            const store = decodeURIComponent(files.find(name => name.endsWith('.made')).slice(0, -'.made'.length));

            const alone = await hhs.open({ store });
            await (await alone.map('jobs/a')).put('a', { title: 'without a server' });
            await alone.close();

            window.h = null;
            await use('map', 'jobs');
            await saved(jobs);
            """);

        Assert.Equal("without a server", (await site.App.Get<IReplicatedMaps<Job>>()["a"].GetAsync("a"))?.Title);
    }
}
