using System.Collections.Concurrent;
using Microsoft.AspNetCore.Http;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>The published hhs.js contains its modules, and their own addresses forward to it.</summary>
[Trait("Category", "Long")]
public sealed class BundleTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    private static string Sources => Checkout.At("src/Tab/wwwroot");

    [Fact(Timeout = Hang.Test)]
    public async Task A_page_starts_with_one_request_for_its_modules_and_three_scripts_for_the_worker()
    {
        Assert.SkipWhen(Site.Libraries is null, Site.NoLibraries);   // then there may be no npm, and so no bundle
        var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        var requests = new ConcurrentQueue<string>();
        await using var site = await Site.StartAsync(before: http =>
        {
            string path = http.Request.Path.Value!;
            if (Path.GetExtension(path) == ".js" && !http.Request.Path.StartsWithSegments("/_framework")) requests.Enqueue(path);
            return Task.FromResult(false);
        });

        await page.GoToAsync($"{site.Address}blank.html");
        Assert.Equal(["/blank.js", "/hhs.js"], requests);

        await page.EvaluateFunctionAsync("async () => { await hhs.open(); }");
        Assert.Equal(["/blank.js", "/hhs.js", "/noble.js", "/store.js", "/worker.js"], requests.Distinct().Order());
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("/hhs.js")]
    [InlineData("/hhs.js?v=2")]
    public async Task Each_module_exports_the_names_of_its_source_and_shares_its_classes_with_hhs_js(string address)
    {
        var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        await using var site = await Site.StartAsync(before: async http =>
        {
            if (http.Request.Path.StartsWithSegments("/sources", out var file)) return await SendSourceAsync(http, file);
            return http.Request.Path == "/" && await SendAsync(http, "text/html", "<!DOCTYPE html>");
        });
        await page.GoToAsync($"{site.Address}");

        string[] faults = await page.EvaluateFunctionAsync<string[]>("""
            async address => {
              const hhs = await import(address), faults = [];
              await import('/sources/hhs.js');
              const sources = performance.getEntriesByType('resource').map(({ name }) => name).filter(name => name.includes('/sources/'));
              if (!sources.some(source => source.endsWith('/link.js'))) faults.push('the sources were not found');
              for (const source of sources) {
                const published = await import(source.replace('/sources/', '/'));
                for (const name of Object.keys(await import(source))) if (published[name] === undefined) faults.push(`${source} lacks ${name}`);
              }
              if ((await import('/link.js')).HhsError !== hhs.HhsError) faults.push('there are two classes HhsError');
              if (!((await import('/map.js')).ReplicatedMap.prototype instanceof hhs.ReplicatedObject)) faults.push('a map is no ReplicatedObject');
              return faults;
            }
            """, address);
        Assert.Empty(faults);
    }

    // Only the editor's page imports link.js. If the cache kept the whole module of the earlier release, that page would have two copies of it offline.
    [Fact(Timeout = Hang.Test)]
    public async Task KeepOffline_updates_the_cached_modules_of_an_earlier_release_that_the_page_no_longer_loads()
    {
        bool isUpdated = false;
        var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        await using (var site = await Site.StartAsync(before: async http =>
        {
            http.Response.Headers.CacheControl = "no-cache";
            return !isUpdated && http.Request.Path != "/offline.js" && await SendSourceAsync(http, http.Request.Path);
        }))
        {
            await page.GoToAsync($"{site.Address}blank.html");
            await page.EvaluateFunctionAsync("async () => { await import('./textarea.js'); await hhs.keepOffline(); }");
            isUpdated = true;
            await page.ReloadAsync();
            await page.EvaluateFunctionAsync("() => hhs.keepOffline()");
        }

        await page.ReloadAsync();
        Assert.True(await page.EvaluateFunctionAsync<bool>("""
            async () => {
              await import('./textarea.js');
              return (await import('./link.js')).HhsError === hhs.HhsError;
            }
            """));
    }

    /// <summary>Sends a script as a separate module, as earlier releases did. False if the sources have no such script.</summary>
    private static async Task<bool> SendSourceAsync(HttpContext http, PathString path)
    {
        string file = Sources + path.Value;
        if (Path.GetExtension(file) != ".js" || !File.Exists(file)) return false;
        return await SendAsync(http, "text/javascript", await File.ReadAllTextAsync(file));
    }

    private static async Task<bool> SendAsync(HttpContext http, string type, string text)
    {
        http.Response.ContentType = type;
        await http.Response.WriteAsync(text);
        return true;
    }
}
