using System.Collections.Concurrent;
using Microsoft.AspNetCore.Http;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>A page's login requests behind security headers, redirects and CORS policies. The server is a mock, and no runtime starts.</summary>
[Trait("Category", "Long")]
public sealed class LoginRequestTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(401, "cors resource-policy", "Error")]
    [InlineData(302, "cors", "Error")]
    [InlineData(302, "own-origin", "Error")]
    [InlineData(401, "own-origin", "TimeoutError")]
    [InlineData(502, "", "Error")]
    public async Task With_a_failing_token_function_the_store_opens_only_without_an_answer(int status, string setup, string error)
    {
        string[] features = setup.Split(' ');
        await RunAsync(features.Contains("own-origin"), AnswerAsync, $$"""
            const outcome = url => {
              localStorage[`hhs login ${url}`] = 'ann';
              const token = () => Promise.reject(new DOMException('no token', '{{error}}'));
              return new Login(url, token).findStore().then(() => 'open', ({ code }) => code);
            };
            same([await outcome(server), await outcome(`${server}/silent`)], ['SignedOut', 'open']);
            """);

        Task AnswerAsync(HttpContext http)
        {
            http.Response.StatusCode = status;
            http.Response.Headers.Location = "/sync/silent";
            if (features.Contains("cors")) http.Response.Headers.AccessControlAllowOrigin = chromium.Origin;
            if (features.Contains("resource-policy")) http.Response.Headers["Cross-Origin-Resource-Policy"] = "same-origin";
            if (http.Request.Path == "/sync/silent") http.Abort();
            return Task.CompletedTask;
        }
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(true, "", "application/json")]
    [InlineData(false, "Authorization,Content-Type", "application/json")]
    [InlineData(false, "Authorization", "text/plain;charset=UTF-8")]
    public async Task A_page_asks_for_its_access_with_JSON_if_the_CORS_policy_allows_that(bool isOwnOrigin, string allowedHeaders, string type)
    {
        var types = new ConcurrentQueue<string?>();
        await RunAsync(isOwnOrigin, AnswerAsync, """
            const login = new Login(server, () => 'token');
            await login.findStore();
            same(await login.askAccess(['boards/a']), { 'boards/a': { access: 'read' } });
            """);
        Assert.Equal(type, Assert.Single(types));

        Task AnswerAsync(HttpContext http)
        {
            http.Response.Headers.AccessControlAllowOrigin = chromium.Origin;
            http.Response.Headers.AccessControlAllowHeaders = allowedHeaders;
            if (HttpMethods.IsPost(http.Request.Method)) types.Enqueue(http.Request.ContentType);
            return http.Response.WriteAsync("""{ "user": "ann", "pass": "pass", "collections": { "boards/a": { "access": "read" } } }""");
        }
    }

    // Requests have no timeout, because a slow answer would count as being offline.
    private async Task RunAsync(bool isOwnOrigin, RequestDelegate answer, string script)
    {
        await using var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        await using var server = await Site.StartAsync(before: async http =>
        {
            if (!http.Request.Path.StartsWithSegments("/sync", StringComparison.Ordinal)) return false;
            await answer(http);
            return true;
        });
        await page.GoToAsync($"{(isOwnOrigin ? server.Origin : chromium.Origin)}/blank.html");
        await page.EvaluateFunctionAsync(PageAsserts.Define, Hang.Wait.TotalMilliseconds);
        await page.EvaluateFunctionAsync($$"""
            async server => {
              AbortSignal.timeout = () => new AbortController().signal;
              const { Login } = await import('/login.js');
              {{script}}
            }
            """, $"{server.Origin}/sync");
    }
}
