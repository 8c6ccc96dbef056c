using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>A page with <c>keepOffline({ cacheFirst: true })</c>. It and its two scripts have the number of their release.</summary>
[Trait("Category", "Long")]
public sealed class CachedReleaseTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    private const string Keep = "hhs.keepOffline({ cacheFirst: true }).then(() => 'kept', failure => failure.code)";

    private readonly ConcurrentQueue<string> _requests = [];
    private int _release = 1;
    private bool _isHalfDeployed, _checksFirst, _isDown, _hasList = true;

    [Fact(Timeout = Hang.Test)]
    public async Task A_visit_takes_one_whole_release_from_the_cache_and_a_new_release_counts_only_when_all_its_files_have_arrived()
    {
        await using var site = await Site.StartAsync(before: ServeAsync);
        var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        Assert.Equal("1 1 1", await VisitAsync(page, site));
        Assert.Equal("kept", await page.EvaluateExpressionAsync<string>(Keep));

        _requests.Clear();
        Assert.Equal("1 1 1", await VisitAsync(page, site, "?from=mail#tab"));
        Assert.Empty(_requests.Except(["/offline-first.js", "/release.json", "/favicon.ico"]));

        // The worker asks the HTTP cache for the native runtime, because only that has its compiled code. The release must not answer instead.
        await page.Client.SendAsync("Network.clearBrowserCache");
        const string IsInHttpCache = "fetch('data.json', { cache: 'only-if-cached', mode: 'same-origin' }).then(answer => answer.ok, () => false)";
        Assert.False(await page.EvaluateExpressionAsync<bool>(IsInHttpCache));

        (_release, _isHalfDeployed) = (2, true);
        Assert.Equal("NotStored", await page.EvaluateExpressionAsync<string>(Keep));
        Assert.Equal("1 1 1", await VisitAsync(page, site));
        Assert.Contains("(2)", await page.EvaluateExpressionAsync<string>("fetch('data.json', { cache: 'no-cache' }).then(answer => answer.text())"));

        _isHalfDeployed = false;
        _requests.Clear();
        Assert.Equal("kept", await page.EvaluateExpressionAsync<string>(Keep));
        Assert.DoesNotContain("/hhs.js", _requests);
        _isDown = true;
        Assert.Equal("2 2 2", await VisitAsync(page, site));
        Assert.Equal("kept", await page.EvaluateExpressionAsync<string>(Keep));

        (_release, _checksFirst, _isDown) = (3, true, false);
        await page.ReloadAsync();
        Assert.Equal("3 3 3", await ShownAsync(page));
        _release = 4;
        Assert.Equal("4 4 4", await VisitAsync(page, site));
        Assert.Equal(2, await page.EvaluateExpressionAsync<int>("caches.keys().then(names => names.length)"));

        (_release, _hasList) = (5, false);
        Assert.Equal("5 5 5", await VisitAsync(page, site));
        Assert.Empty(await page.EvaluateExpressionAsync<string[]>("caches.keys()"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_open_page_keeps_its_release_through_two_updates_although_the_service_worker_was_stopped()
    {
        await using var site = await Site.StartAsync(before: ServeAsync);
        var browser = await chromium.StartAsync();
        var (first, second) = (await ChromiumFixture.NewPageAsync(browser), await ChromiumFixture.NewPageAsync(browser));
        foreach (var page in (IPage[])[first, second])
        {
            await VisitAsync(page, site);
            Assert.Equal("kept", await page.EvaluateExpressionAsync<string>(Keep));
            _release++;
            Assert.Equal("kept", await page.EvaluateExpressionAsync<string>(Keep));
        }
        _release++;
        Assert.Equal("kept", await second.EvaluateExpressionAsync<string>(Keep));

        await second.Client.SendAsync("ServiceWorker.enable");
        await second.Client.SendAsync("ServiceWorker.stopAllWorkers");

        const string Data = "fetch('data.json').then(answer => answer.json())";
        Assert.Equal(("(1)", "(2)"), (await first.EvaluateExpressionAsync<string>(Data), await second.EvaluateExpressionAsync<string>(Data)));
        Assert.Equal("4 4 4", await VisitAsync(second, site));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_request_for_a_range_of_a_cached_file_gets_that_range()
    {
        await using var site = await Site.StartAsync(before: ServeAsync);
        var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        await VisitAsync(page, site);
        Assert.Equal("kept", await page.EvaluateExpressionAsync<string>(Keep));
        _isDown = true;
        await VisitAsync(page, site);
        await RangeRequests.AssertAnsweredAsync(page, "headers => fetch('sound.mp3', { headers })");
    }

    private static async Task<string> VisitAsync(IPage page, Site site, string rest = "")
    {
        await page.GoToAsync("about:blank");
        await page.GoToAsync($"{site.Origin}/{rest}");
        return await ShownAsync(page);
    }

    private static Task<string> ShownAsync(IPage page) => page.EvaluateExpressionAsync<string>("[document.title, first, second].join(' ')");

    private static Dictionary<string, string> FilesOf(int release) => new()
    {
        ["/"] = $"<!DOCTYPE html><title>{release}</title><script type=module src=blank.js></script><script src=1.js></script><script src=2.js></script>",
        ["/1.js"] = $"var first = {release};",
        ["/2.js"] = $"var second = {release};",
        ["/data.json"] = $"\"({release})\"",
        ["/sound.mp3"] = RangeRequests.Content,
        ["/blank.js"] = File.ReadAllText(Path.Combine(Site.Folder!, "blank.js")),
        ["/hhs.js"] = File.ReadAllText(Path.Combine(Site.Folder!, "hhs.js")),
    };

    private async Task<bool> ServeAsync(HttpContext http)
    {
        string path = http.Request.Path.Value!;
        _requests.Enqueue(path);
        var files = FilesOf(_isHalfDeployed && path == "/2.js" ? _release - 1 : _release);
        var hashes = files.ToDictionary(file => $".{file.Key}", file => $"sha256-{Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(file.Value)))}");
        if (_hasList) files["/release.json"] = JsonSerializer.Serialize(new { files = hashes, checkFirst = _checksFirst });
        if (_isDown) http.Abort();
        if (_isDown || !files.TryGetValue(path, out string? text)) return _isDown;
        http.Response.Headers.CacheControl = "no-cache";
        http.Response.ContentType = path == "/" ? "text/html" : "text/javascript";
        await http.Response.WriteAsync(text);
        return true;
    }
}
