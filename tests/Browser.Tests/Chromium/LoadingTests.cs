using System.Text;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>How the files of the runtime get to a page: with a network, without, and while they change.</summary>
[Trait("Category", "Long")]
public sealed partial class LoadingTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    private const string Loader = "/_framework/dotnet.js";
    private const string Add = "async element => { const set = await (await hhs.open()).set('notes'); await set.add(element); return (await set.all()).sort().join(); }";

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Release")]
    public async Task An_app_that_calls_keepOffline_at_each_start_loads_with_all_its_files_while_its_server_is_down()
    {
        var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        // More files than a browser remembers by itself.
        string many = """<!DOCTYPE html><script type="module">import * as hhs from './hhs.js'; for (let i = 0; i < 300; i++) document.body.append(Object.assign(new Image(), { src: `${i}.gif` })); window.hhs = hhs;</script><body>""";
        await using (var site = await Site.StartAsync(before: context => Path.GetExtension(context.Request.Path) switch
        {
            ".gif" => AnswerAsync(context, "image/gif", Convert.FromBase64String("R0lGODlhAQABAAAAACH5BAEKAAEALAAAAAABAAEAAAICTAEAOw==")),
            ".html" => AnswerAsync(context, "text/html", many),
            _ => Task.FromResult(false),
        }))
        {
            await page.GoToAsync($"{site.Address}many.html");
            await page.EvaluateFunctionAsync("() => hhs.keepOffline()");
            Assert.Equal("kept", await page.EvaluateFunctionAsync<string>(Add, "kept"));
        }
        await page.ReloadAsync();
        await page.EvaluateFunctionAsync("() => hhs.keepOffline()");
        Assert.Equal("again,kept", await page.EvaluateFunctionAsync<string>(Add, "again"));
        Assert.Equal(300, await page.EvaluateExpressionAsync<int>("[...document.images].filter(image => image.naturalWidth === 1).length"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_interrupted_update_leaves_the_cached_runtime_usable_offline()
    {
        bool isBroken = false;
        var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        await using (var site = await Site.StartAsync(before: async context => isBroken && context.Request.Path == Loader
            && await AnswerAsync(context, "text/javascript", ModelPart().Replace(await File.ReadAllTextAsync(Site.Folder + Loader), "Hhs.Model.0123456789.wasm"))))
        {
            await page.GoToAsync($"{site.Address}blank.html");
            await page.EvaluateFunctionAsync("() => hhs.keepOffline()");
            isBroken = true;
            await page.ReloadAsync();
            Assert.Contains("Hhs.Model.0123456789.wasm", await page.EvaluateFunctionAsync<string>("() => hhs.open().then(() => 'opened', failure => failure.message)"), StringComparison.Ordinal);
        }
        await page.ReloadAsync();
        Assert.Equal("written", await page.EvaluateFunctionAsync<string>(Add, "written"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_page_still_loads_if_the_storage_quota_leaves_no_room_for_its_offline_cache()
    {
        var page = await chromium.OpenAsync(await chromium.StartAsync());
        await page.EvaluateFunctionAsync("() => hhs.keepOffline()");
        await page.EvaluateFunctionAsync("() => caches.delete('hhs offline')");
        await (await page.CreateCDPSessionAsync()).SendAsync("Storage.overrideQuotaForOrigin", new { origin = chromium.Origin, quotaSize = 1 });
        await page.ReloadAsync();
        Assert.Equal("it was asked for", await page.EvaluateFunctionAsync<string>("async () => (await hhs.open({ keep: false })).notKept"));
        Assert.StartsWith("NotStored", await page.EvaluateFunctionAsync<string>("() => hhs.keepOffline().then(() => 'kept', failure => failure.code)"), StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Under_the_documented_CSP_a_page_loads_the_newest_runtime_reports_progress_and_shows_attachments()
    {
        string policy = Policy().Match(await File.ReadAllTextAsync(Path.Combine(Site.Folder!, "../../../docs/platforms/browser.md"))).Groups["policy"].Value;
        int loads = 0;
        await using var site = await Site.StartAsync(before: context =>
        {
            context.Response.Headers.ContentSecurityPolicy = policy;
            context.Response.Headers.CacheControl = "max-age=1000";   // as a browser assumes where a server says nothing
            if (context.Request.Path == Loader) Interlocked.Increment(ref loads);
            return (string?)context.Request.Path switch
            {
                "/app.html" => AnswerAsync(context, "text/html", "<!DOCTYPE html><script type=module src=app.js></script>"),
                "/app.js" => AnswerAsync(context, "text/javascript", "import * as hhs from './hhs.js'; window.hhs = hhs;"),
                _ => Task.FromResult(false),
            };
        });
        var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        for (int visit = 1; visit <= 2; visit++)
        {
            await page.GoToAsync($"{site.Address}app.html");
            double[] parts = await page.EvaluateFunctionAsync<double[]>(
                "async () => { const parts = []; window.h = await hhs.open({ onLoading: part => parts.push(part) }); return parts; }");
            Assert.Equal(parts.Order(), parts);
            Assert.InRange(parts[^1], 0.9, 1);
            Assert.True(loads >= visit, "the browser took the loader of the last visit without a question");
        }
        Assert.Equal(["load", "loadedmetadata"], await page.EvaluateFunctionAsync<string[]>("""
            () => Promise.all([
              [new Image(), 'image/gif', 'R0lGODlhAQABAAAAACH5BAEKAAEALAAAAAABAAEAAAICTAEAOw=='],
              [new Audio(), 'audio/wav', 'UklGRigAAABXQVZFZm10IBAAAAABAAEAQB8AAEAfAAABAAgAZGF0YQQAAACAgICA'],
            ].map(async ([element, type, bytes]) => {
              element.src = await h.url(await h.attach(new Blob([Uint8Array.from(atob(bytes), byte => byte.charCodeAt())], { type })));
              return new Promise(done => { element.onload = element.onloadedmetadata = element.onerror = event => done(event.type); });
            }))
            """));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(0)]   // no answer at all
    [InlineData(200)]
    [InlineData(404)]
    [Trait("Category", "Release")]
    public async Task The_offline_cache_survives_a_network_that_hangs_or_answers_with_a_captive_portal_page(int status)
    {
        bool isBroken = false;
        var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        var released = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using (var site = await Site.StartAsync(before: async context =>
        {
            if (!isBroken) return false;
            if (status == 0) await released.Task;
            context.Response.StatusCode = status == 0 ? StatusCodes.Status503ServiceUnavailable : status;
            context.Response.Headers.CacheControl = "no-store";
            return await AnswerAsync(context, "text/html", "<title>portal</title>");
        }))
        {
            try
            {
                await page.GoToAsync($"{site.Address}blank.html");
                await page.EvaluateFunctionAsync("() => hhs.keepOffline()");
                await (await page.CreateCDPSessionAsync()).SendAsync("Network.clearBrowserCache");
                isBroken = true;
                await page.EvaluateFunctionAsync("() => hhs.keepOffline()");
                await page.ReloadAsync();
                // A page with status 200 may ask the user to log in, so it is shown.
                if (status == 200) Assert.Equal("portal", await page.GetTitleAsync());
                else Assert.Equal("first", await page.EvaluateFunctionAsync<string>(Add, "first"));
            }
            finally
            {
                released.SetResult();
            }
        }
        await page.ReloadAsync();
        Assert.Equal("function", await page.EvaluateExpressionAsync<string>("typeof hhs.open"));
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Release")]
    public async Task The_offline_cache_is_used_if_a_response_stalls_after_its_headers()
    {
        bool isStalling = false;
        var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        var released = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var site = await Site.StartAsync(before: async context =>
        {
            if (!isStalling || context.Request.Path != "/blank.html") return false;
            await AnswerAsync(context, "text/html", "<!DOCTYPE html>");
            await context.Response.Body.FlushAsync();
            await released.Task;
            return true;
        });
        try
        {
            await page.GoToAsync($"{site.Address}blank.html");
            await page.EvaluateFunctionAsync("() => hhs.keepOffline()");
            await (await page.CreateCDPSessionAsync()).SendAsync("Network.clearBrowserCache");
            isStalling = true;
            await page.ReloadAsync();
            Assert.Equal("kept", await page.EvaluateFunctionAsync<string>("() => hhs.keepOffline().then(() => 'kept')"));
        }
        finally
        {
            released.SetResult();
        }
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("WebAssembly.instantiate = WebAssembly.instantiateStreaming = () => Promise.reject(new RangeError('no memory'));")]
    [InlineData("WebAssembly.compile = WebAssembly.compileStreaming = () => { Promise.reject(new Error('no memory')); return new Promise(() => {}); };")]
    public async Task Open_rejects_when_the_runtime_fails_to_start_in_the_worker(string fault)
    {
        var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        await using var site = await Site.StartAsync(fault);
        await page.GoToAsync($"{site.Address}blank.html");
        string outcome = await page.EvaluateFunctionAsync<string>("() => hhs.open().then(() => 'opened', ({ code, message }) => `${code} ${message}`)");
        Assert.Matches("^Failed .*no memory", outcome);
    }

    [Fact]
    public void The_published_site_has_a_nojekyll_file_for_GitHub_Pages()
    {
        Assert.SkipWhen(Site.Folder is null, "the tab's files are not built");
        Assert.True(File.Exists(Path.Combine(Site.Folder!, ".nojekyll")));
    }

    private static Task<bool> AnswerAsync(HttpContext context, string type, string text) => AnswerAsync(context, type, Encoding.UTF8.GetBytes(text));

    private static async Task<bool> AnswerAsync(HttpContext context, string type, byte[] content)
    {
        context.Response.ContentType = type;
        await context.Response.Body.WriteAsync(content);
        return true;
    }

    [GeneratedRegex(@"Hhs\.Model\.\w{10}\.wasm")]
    private static partial Regex ModelPart();

    [GeneratedRegex(@"^Content-Security-Policy: (?<policy>.+)$", RegexOptions.Multiline)]
    private static partial Regex Policy();
}
