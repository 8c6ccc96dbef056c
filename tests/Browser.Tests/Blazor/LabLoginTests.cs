using System.Collections.Concurrent;
using System.Net.Http.Json;
using System.Text.Json;
using Hhs.Actors.Tests;
using Hhs.Browser.Tests.Chromium;

namespace Hhs.Browser.Tests.Blazor;

/// <summary>The login of a Blazor app at its server.</summary>
[Trait("Category", "Long")]
public sealed class LabLoginTests(LabFixture lab) : IClassFixture<LabFixture>
{
    [Fact(Timeout = Hang.Test)]
    public async Task Writes_outlast_an_expired_cookie_without_repeated_challenges_and_another_user_is_refused()
    {
        await using var server = await LabServer.StartAsync();
        await using var page = await lab.OpenAsync(await lab.StartAsync(), server, "ann");
        await page.ReturnsAsync("Online", "State");
        await page.CallAsync("Put", "todos/a", "first");
        Assert.True(await page.CallAsync<bool>("Sync"));
        Assert.Contains("no access", await page.FailureOfAsync("Texts", "todos/b"), StringComparison.Ordinal);

        server.Site.ExpireCookies();
        var requests = RecordPaths(server);
        Disconnect(server);
        await page.ReturnsAsync("Expired 0", "State");
        await page.CallAsync("Put", "todos/a", "waiting");
        await Eventually.Holds(() => requests.Count(path => path == Probe) >= 3, "the page polls for a new login");
        Assert.DoesNotContain("/sync", requests.SkipWhile(path => path != Probe).Skip(1).SkipWhile(path => path != Probe));

        await LogInAsync(page, "bob");
        await page.ReturnsAsync("Expired 1 another user is logged in", "State");
        Assert.Contains("another user is logged in", await page.FailureOfAsync("Texts", "todos/a"), StringComparison.Ordinal);
        Assert.Equal("first", await server.TextsAsync());

        await LogInAsync(page, "ann");
        await page.ReturnsAsync("Online 0", "State");
        Assert.Equal("first,waiting", await server.TextsAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Writes_renew_a_sliding_cookie()
    {
        await using var server = await LabServer.StartAsync();
        server.Site.IsCookieSliding = true;
        await using var page = await lab.OpenAsync(await lab.StartAsync(), server, "ann");
        await page.ReturnsAsync("Online", "State");
        await page.CallAsync("Texts", "todos/a");
        string first = await CookieAsync();

        // The app reads its wall clock from Date.now.
        server.Site.AgeCookies(0.6);
        await page.Page.EvaluateExpressionAsync("{ const now = Date.now; Date.now = () => now() + 600_000; }");
        await page.CallAsync("Put", "todos/a", "bread");
        await Eventually.Holds(async () => await CookieAsync() != first, "the cookie is renewed");

        async Task<string> CookieAsync() => (await page.Page.GetCookiesAsync()).Single().Value;
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_app_of_another_origin_needs_a_token_and_syncs_with_it()
    {
        await using var files = await Site.StartAsync(folder: LabFixture.Folder);
        await using var server = await LabServer.StartAsync(otherOrigin: files.Origin);
        await using var page = await lab.OpenAsync(await lab.StartAsync(), new Uri(files.Address, $"?server={server.Site.Address}/sync"));
        await page.ReturnsAsync("Expired 0 nobody is logged in: log in first. A page of another origin", "State");

        await SetTokenAsync(page, await TokenAsync(server));
        await page.ReturnsAsync("Online 0", "State");
        await page.CallAsync("Put", "todos/a", "first");
        Assert.True(await page.CallAsync<bool>("Sync"));

        await SetTokenAsync(page, "expired");
        Disconnect(server);
        await page.ReturnsAsync("Expired 0 the server does not accept your token", "State");
        await page.CallAsync("Put", "todos/a", "waiting");
        await page.ReturnsAsync("Expired 1", "State");
        await SetTokenAsync(page, await TokenAsync(server));
        await page.ReturnsAsync("Online 0", "State");
        Assert.Equal("first,waiting", await server.TextsAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task With_RequireLogin_an_answer_without_CORS_headers_refuses_the_store_and_silence_does_not()
    {
        await using var files = await Site.StartAsync(folder: LabFixture.Folder);
        await using var server = await LabServer.StartAsync();
        await using var page = await lab.OpenAsync(await lab.StartAsync(), new Uri(files.Address, $"?server={server.Site.Address}/sync&requireLogin"));
        await Eventually.Holds(async () => (await RefusalAsync())?.Contains("CORS policy", StringComparison.Ordinal) == true, "the store is refused");
        server.Site.CutOff();
        await Eventually.Holds(async () => await RefusalAsync() is null, "the store opens offline");

        async Task<string?> RefusalAsync() => (await Record.ExceptionAsync(() => page.CallAsync("Texts", "private")))?.Message;
    }

    private static ConcurrentQueue<string> RecordPaths(LabServer server)
    {
        var paths = new ConcurrentQueue<string>();
        server.Site.Intercept = (http, next) =>
        {
            paths.Enqueue($"{http.Request.Path}");
            return next(http);
        };
        return paths;
    }

    private static void Disconnect(LabServer server)
    {
        server.Site.CutOff();
        server.Site.Reconnect();
    }

    private static Task LogInAsync(LabPage page, string user) =>
        page.Page.EvaluateFunctionAsync("async user => { await fetch(`/login/${user}`); }", user);

    private static Task SetTokenAsync(LabPage page, string token) => page.Page.EvaluateFunctionAsync("token => localStorage.setItem('token', token)", token);

    private static async Task<string> TokenAsync(LabServer server)
    {
        using var http = new HttpClient();
        return (await http.GetFromJsonAsync<JsonElement>($"{server.Site.Address}/token/ann")).GetProperty("accessToken").GetString()!;
    }

    private const string Probe = "/sync/hhs-login";
}
