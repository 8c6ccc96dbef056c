using Microsoft.AspNetCore.Http;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>The service worker keeps the app, and no answer of a user. Each answer that is Ann's has her name in it.</summary>
[Trait("Category", "Long")]
public sealed class OfflineTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    // The service worker's answer to a message is no sign that it has finished with earlier requests. So it counts its work.
    private const string Counting = """
        const { waitUntil } = ExtendableEvent.prototype, work = [];
        ExtendableEvent.prototype.waitUntil = function (promise) { work.push(promise); waitUntil.call(this, promise); };
        addEventListener('message', event => {
          if (event.data !== 'idle') return;
          event.stopImmediatePropagation();
          waitUntil.call(event, Promise.allSettled(work).then(() => event.ports[0].postMessage('')));
        });

        """;

    private const string Kept = """
        async () => {
          const { port1, port2 } = new MessageChannel(), cache = await caches.open('hhs offline');
          (await navigator.serviceWorker.ready).active.postMessage('idle', [port2]);
          await new Promise(idle => { port1.onmessage = idle; });
          const files = (await cache.keys()).filter(({ url }) => !url.includes('_framework') && url.split('/')[3].includes('my'));
          return (await Promise.all(files.map(async file => `${file.url.split('/my')[1]} ${await (await cache.match(file)).text()}`))).sort();
        }
        """;

    private const string App = "<!DOCTYPE html><title>app</title><script type=module src=/blank.js></script>";

    private static readonly string[] Pages = ["no-store", "private", "vary", "unmarked", "redirected", "anybody?user=ann", "help"];

    private bool _isEarlierRelease;

    [Fact(Timeout = Hang.Test)]
    public async Task Offline_the_app_and_public_pages_load_from_the_cache_and_no_user_specific_response_is_cached()
    {
        var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        string origin;
        await using (var site = await StartAsync())
        {
            await LogInAsync(page, origin = site.Origin, "/app?from=mail");
            await LoadFilesAsync(page, "early");
            await page.EvaluateFunctionAsync("() => hhs.keepOffline()");
            await page.ReloadAsync();
            await LoadFilesAsync(page, "late");
            foreach (string path in Pages) await page.GoToAsync($"{origin}/my-{path}");
            await page.GoToAsync($"{origin}/my-help?topic=1");
            string[] kept = await page.EvaluateFunctionAsync<string[]>(Kept);
            Assert.DoesNotContain(kept, file => file.Contains("Ann", StringComparison.Ordinal));
            var files = kept.Select(file => file.Split(' ')[0]).Where(Path.HasExtension);
            Assert.Equal(["-code-early.js", "-code-late.js", "-logo-early.svg", "-logo-late.svg"], files);
        }
        var titles = new List<string>();
        foreach (string path in (string[])["app", "app?from=chat", "my-help", "my-anybody?user=bob", "my-no-store", "my-unmarked"])
        {
            await page.GoToAsync($"{origin}/{path}");
            titles.Add(await page.GetTitleAsync());
        }
        Assert.Equal(["app", "app", "help", "app", "app", "app"], titles);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task User_specific_responses_cached_by_an_earlier_release_are_deleted_and_the_app_stays_cached()
    {
        var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        await using (var site = await StartAsync())
        {
            await LogInAsync(page, site.Origin, "/app");
            _isEarlierRelease = true;
            await page.EvaluateFunctionAsync("""
                async paths => {
                  await navigator.serviceWorker.register('offline.js');
                  await navigator.serviceWorker.ready;
                  const cache = await caches.open('hhs offline');
                  for (const path of paths) await cache.put(`/my-${path}`, await fetch(`/my-${path}`));
                }
                """, (object)(string[])[.. Pages, "photo-old.svg", "settings-old.js", "code-old.js"]);
            _isEarlierRelease = false;
            await page.EvaluateFunctionAsync("() => hhs.keepOffline()");
            string[] kept = await page.EvaluateFunctionAsync<string[]>(Kept);
            Assert.DoesNotContain(kept, file => file.Contains("Ann", StringComparison.Ordinal));
            Assert.Equal(["-anybody?user=ann", "-code-old.js", "-help"], kept.Select(file => file.Split(' ')[0]));
        }
        await page.ReloadAsync();
        Assert.Equal("function", await page.EvaluateExpressionAsync<string>("typeof hhs.open"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task KeepOffline_fails_on_a_no_store_page_if_no_start_page_can_replace_it()
    {
        var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        await using var site = await StartAsync();
        await LogInAsync(page, site.Origin, "/my-no-store");
        string told = await page.EvaluateFunctionAsync<string>("() => hhs.keepOffline().then(() => 'kept', why => why.message)");
        Assert.Contains("no-store", told, StringComparison.Ordinal);
        Assert.Empty(await page.EvaluateFunctionAsync<string[]>(Kept));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Offline_a_request_for_a_range_of_a_cached_sound_gets_that_range()
    {
        var page = await chromium.OpenAsync(await chromium.StartAsync());
        // A page cannot read the response that its audio element gets. So it runs the service worker's script itself, without a network.
        await page.EvaluateFunctionAsync("""
            async content => {
              await (await caches.open('hhs offline')).put('/sound.mp3', new Response(content));
              const script = await (await fetch('/offline.js')).text(), offline = () => Promise.reject(new TypeError('offline'));
              window.handle = new Function('fetch', `let oninstall, onactivate, onmessage, onfetch; ${script}; return onfetch;`)(offline);
            }
            """, RangeRequests.Content);
        await RangeRequests.AssertAnsweredAsync(page, """
            headers => new Promise(respondWith => {
              const request = Object.defineProperty(new Request('/sound.mp3', { headers }), 'destination', { value: 'audio' });
              handle({ request, respondWith });
            })
            """);
    }

    private static async Task LogInAsync(IPage page, string origin, string path)
    {
        await page.SetCookieAsync(new CookieParam { Name = "user", Value = "Ann", Url = origin });
        await page.GoToAsync(origin + path);
    }

    private static async Task LoadFilesAsync(IPage page, string when) => await page.EvaluateFunctionAsync("""
        when => Promise.all([
          ...['code', 'settings'].map(name => import(`/my-${name}-${when}.js`)),
          ...['logo', 'photo'].map(name => Object.assign(new Image(), { src: `/my-${name}-${when}.svg` }).decode()),
        ]).then(() => {})
        """, when);

    // The app needs the login, too.
    private Task<Site> StartAsync() => Site.StartAsync(before: async context =>
    {
        var (path, answer, user) = (context.Request.Path.Value!, context.Response, context.Request.Cookies["user"]);
        string name = Path.GetFileNameWithoutExtension(path).Replace("my-", "", StringComparison.Ordinal);
        string kind = Path.HasExtension(path) ? name.Split('-')[0] : name;
        if (path != "/offline.js" && path is not ("/" or "/app") && !path.StartsWith("/my-", StringComparison.Ordinal)) return false;
        bool isPublic = kind is "offline" or "help" or "anybody" or "logo";
        if (user is null && !isPublic)
        {
            if (kind == "redirected") answer.Redirect("/my-help");
            else answer.StatusCode = StatusCodes.Status401Unauthorized;
            return true;
        }
        answer.Headers.CacheControl = kind switch { "no-store" or "settings" => "no-store", "private" => "max-age=0, Private", _ => "no-cache" };
        if (kind == "vary") answer.Headers.Vary = "Cookie";
        string text = kind is "help" or "logo" or "code" ? kind : $"{user} {context.Request.Query["user"]}";
        (answer.ContentType, string body) = Path.GetExtension(path) switch
        {
            _ when kind == "offline" => ("text/javascript", _isEarlierRelease ? "" : Counting + await File.ReadAllTextAsync(Site.Folder + path)),
            ".js" => ("text/javascript", $"// {text}"),
            ".svg" => ("image/svg+xml", $"<svg xmlns='http://www.w3.org/2000/svg' width='1' height='1'><title>{text}</title></svg>"),
            _ => ("text/html", kind is "" or "app" ? App : App.Replace("app", text, StringComparison.Ordinal)),
        };
        await answer.WriteAsync(body);
        return true;
    });
}
