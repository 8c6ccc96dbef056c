using Microsoft.AspNetCore.Http;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>Apps in folders of one site. Each top folder has a copy of all files.</summary>
public sealed class FolderTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    private const string Page = "<!DOCTYPE html><title>app</title><script type=module>import * as hhs from '/app/hhs.js'; window.hhs = hhs;</script>";

    [Fact(Timeout = Hang.Test)]
    public async Task A_second_app_on_the_same_origin_gets_its_own_store_and_the_first_keeps_its_store_when_its_path_changes()
    {
        var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        string gone = "";
        await using var site = await StartAsync(folder => folder != gone);
        Assert.Equal("hhs", await StoreAsync("shop", "shop"));
        Assert.Equal("hhs /diary/", await StoreAsync("diary", "diary"));
        Assert.Equal("hhs", await StoreAsync("shop", "shop"));
        Assert.Equal("hhs", await StoreAsync("news", "v2"));   // the runtime is no part of its folder
        gone = "shop";
        Assert.Equal("hhs /diary/", await StoreAsync("diary", "diary"));
        Assert.Equal("hhs", await StoreAsync("market", "market"));
        Assert.Equal("hhs /news/", await StoreAsync("news", "news"));

        await page.EvaluateFunctionAsync("""
            async () => {
              const folder = await navigator.storage.getDirectory();
              for (const file of await Array.fromAsync(folder.keys())) if (file !== 'hhs.hhs') await folder.removeEntry(file);
            }
            """);
        Assert.Equal("hhs", await StoreAsync("diary", "diary"));   // as an earlier release has left it

        // An empty file stands for the store that a peer would make.
        async Task<string> StoreAsync(string app, string runtime)
        {
            await page.GoToAsync($"{site.Address}{app}/page");
            return await page.EvaluateFunctionAsync<string>("""
                async runtime => {
                  const store = await (await import('/app/tabs.js')).defaultStore(new URL(`/${runtime}/`, location));
                  await (await navigator.storage.getDirectory()).getFileHandle(`${encodeURIComponent(store)}.hhs`, { create: true });
                  return store;
                }
                """, runtime);
        }
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long"), Trait("Category", "Release")]
    public async Task Two_apps_on_one_origin_without_store_names_do_not_share_objects()
    {
        var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        await using var site = await StartAsync(_ => true);
        foreach (var (app, expected) in ((string, string)[])[("shop", "shop"), ("diary", "diary"), ("shop", "shop,shop")])
        {
            await page.GoToAsync($"{site.Address}{app}/blank.html");
            Assert.Equal(expected, await page.EvaluateFunctionAsync<string>(
                "async app => { const notes = await (await hhs.open()).list('notes'); await notes.insert(0, app); return (await notes.all()).join(); }", app));
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_start_page_opens_offline_after_a_first_visit_to_a_deeper_address()
    {
        var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        string app;
        await using (var site = await StartAsync(_ => true))
        {
            app = $"{site.Address}app/";
            await page.GoToAsync($"{app}list/5");
            await page.EvaluateFunctionAsync("() => hhs.keepOffline()");
        }
        foreach (string where in (string[])["", "list/6", "other/7"])
        {
            await page.GoToAsync(app + where);
            Assert.Equal("function", await page.EvaluateExpressionAsync<string>("typeof hhs.open"));
        }
    }

    // The start page of each folder sends people on, and every address without an ending is the app's page.
    private static Task<Site> StartAsync(Func<string, bool> isThere) => Site.StartAsync(before: async context =>
    {
        if (context.Request.Path.Value!.Split('/', 3) is not [_, var folder, var file]) return false;
        if (!isThere(folder)) context.Response.StatusCode = StatusCodes.Status404NotFound;
        else if (file.Length == 0) context.Response.Redirect("start");
        else if (!Path.HasExtension(file))
        {
            context.Response.ContentType = "text/html";
            await context.Response.WriteAsync(Page);
        }
        else
        {
            context.Request.Path = $"/{file}";
            return false;
        }
        return true;
    });
}
