using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Bench.Tab;
using Hhs.Browser.Tests.Chromium;
using PuppeteerSharp;

namespace Hhs.Bench.Company;

/// <summary>The tasks of a Blazor app's UI thread in an encrypted forum, beside those of the app's own start.</summary>
internal static class BlazorForumScenario
{
    /// <param name="output">Receives the table.</param>
    /// <param name="lab">The output folder of <c>dotnet publish tests/Support/BlazorLab</c>.</param>
    /// <param name="posts">The number of posts.</param>
    public static async Task<int> RunAsync(TextWriter output, string lab, int posts)
    {
        await using var site = await Site.StartAsync(folder: Path.GetFullPath(Path.Combine(lab, "wwwroot")));
        await using var founder = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Transport = new() { Origins = [site.Origin] } });
        string invitation = await FoundAsync(founder, posts);
        await using var browser = await TabScenario.LaunchAsync();
        var report = new Report(output, $"{posts} posts");

        var first = await browser.NewPageAsync();
        await StartAsync(first, site);
        var start = await UiTasks.MeasureAsync(first, () => StartAsync(first, site));
        await MeasureAsync("first sync", first, "ShowForum", invitation);
        await StartAsync(first, site);
        await MeasureAsync("next visit", first, "ShowForum", null);
        var second = await browser.NewPageAsync();
        await StartAsync(second, site);
        await MeasureAsync("a second tab", second, "ShowForum", null);
        foreach (var tab in (IPage[])[first, second]) await MeasureAsync("a switch of tabs, and a post", tab, "PostInForum", TextOf(++posts));
        return 0;

        async Task MeasureAsync(string name, IPage page, string method, string? argument)
        {
            var tasks = await UiTasks.MeasureAsync(page, async () =>
            {
                await page.BringToFrontAsync();
                string top = await page.EvaluateFunctionAsync<string>("(...all) => DotNet.invokeMethodAsync('Hhs.BlazorLab', ...all)", method, argument);
                if (top != TextOf(posts)) throw new InvalidOperationException($"after {name}, the newest post is '{top}'");
                await Task.Delay(TimeSpan.FromSeconds(2));   // The background work counts too, such as saving the snapshot.
            });
            report.Row($"{name}, longest task, processor ms", tasks.LongestMs, "2x", "the app's start", start.LongestMs);
            report.Row($"{name}, all tasks, processor ms", tasks.TotalMs, "", "the app's start", start.TotalMs);
        }
    }

    private static async Task<string> FoundAsync(HhsNode founder, int posts)
    {
        var forum = await founder.Groups.OpenAsync<Forum>("forum", Rules);
        var map = forum.Map(all => all.Posts);
        for (int i = 1; i <= posts; i++) await map.AddAsync(new(forum.Me, TextOf(i)));
        return await forum.InviteAsync(MemberRight.Write);
    }

    private static async Task StartAsync(IPage page, Site site)
    {
        page.DefaultTimeout = 0;
        await page.GoToAsync(site.Address.AbsoluteUri, timeout: 0);
        await page.WaitForSelectorAsync("#ready");
    }

    private static string TextOf(int number) => $"Post {number:D7}: who can lend me a long ladder on Saturday morning?";

    private sealed record Post(string By, string Text);

    private sealed record Forum(MapMember<Post> Posts);

    private const string Rules = """
        { "maps": { "Posts": { "fields": { "by": "string", "text": "string" }, "add": { "Post in your own name.": "after.by == author" } } } }
        """;
}
