using System.Net;
using Hhs.Login;
using Hhs.Model.Identity;
using Hhs.Peer.Tests.Attachments.Storage;

namespace Hhs.Peer.Tests.Login;

/// <summary>The requests of a Blazor app, with a handler in place of the browser's <c>fetch</c>.</summary>
public sealed class BrowserChannelTests : IDisposable
{
    private readonly SteppedClock _clock = new();
    private readonly Fetch _fetch = new();
    private readonly BrowserChannel _channel;

    public BrowserChannelTests() => _channel = new(new("https://app.example/sync"), new(_fetch), new(_clock));

    public void Dispose() => _channel.Dispose();

    [Fact]
    public async Task A_login_gives_the_pass_and_the_life_of_the_cookie_and_allows_a_dial()
    {
        Assert.False(_channel.CanDial);
        var answer = await AskAsync();
        Assert.Equal(("ann", "secret", TimeSpan.FromMinutes(8), true), (answer.Welcome!.User, answer.Pass, answer.ExpiresIn, _channel.CanDial));
        _fetch.Status = HttpStatusCode.Unauthorized;
        Assert.StartsWith("nobody is logged in", (await AskAsync()).Why, StringComparison.Ordinal);
        Assert.Equal(LoginAnswer.TokenRefused, (await AskAsync("old")).Why);
        Assert.False(_channel.CanDial);
    }

    [Fact]
    public async Task After_a_redirect_only_a_new_login_causes_another_challenge()
    {
        _fetch.Status = Redirect;
        await AskThriceAsync();
        Assert.Equal(["/sync", Probe, Probe], _fetch.Take());

        _fetch.Login = "1";   // The app refuses this user too.
        await AskThriceAsync();
        Assert.Equal([Probe, "/sync", Probe, Probe], _fetch.Take());

        (_fetch.Login, _fetch.Status) = ("2", HttpStatusCode.OK);
        await AskThriceAsync();
        Assert.Equal([Probe, "/sync", "/sync", "/sync"], _fetch.Take());
        Assert.True(_channel.CanDial);
    }

    [Fact]
    public async Task Behind_a_proxy_that_redirects_every_request_the_page_asks_again_after_a_pause_or_with_another_token()
    {
        (_fetch.Status, _fetch.Login) = (Redirect, null);
        await AskThriceAsync();
        Assert.Equal(["/sync", Probe], _fetch.Take());
        _clock.Pass(ChallengeLimiter.Pause);
        await AskThriceAsync();
        Assert.Equal(["/sync"], _fetch.Take());
        await AskThriceAsync("new");
        Assert.Equal(["/sync"], _fetch.Take());
    }

    [Fact]
    public async Task An_answer_without_CORS_headers_fails_with_a_hint_and_is_found_by_a_ping()
    {
        _fetch.LacksCors = true;
        Assert.Contains("CORS", (await Assert.ThrowsAsync<HttpRequestException>(() => AskAsync("token"))).Message, StringComparison.Ordinal);
        await _channel.PingAsync(CancellationToken.None);
        Assert.Equal(3, _fetch.Take().Length);
    }

    [Theory]
    [InlineData(null, 300), InlineData(0, 5), InlineData(480, 60), InlineData(86_400, 300)]
    public void A_cookie_is_renewed_after_an_eighth_of_its_life_within_limits(int? life, int interval) =>
        Assert.Equal(interval, BrowserLoginKeeper.RenewalInterval(life is { } seconds ? TimeSpan.FromSeconds(seconds) : null).TotalSeconds);

    private Task<LoginAnswer> AskAsync(string? token = null) => _channel.AskAsync(token, CancellationToken.None);

    private async Task AskThriceAsync(string? token = null)
    {
        var expected = _fetch.Status == Redirect ? LoginOutcome.NotLoggedIn : LoginOutcome.LoggedIn;
        for (int i = 0; i < 3; i++) Assert.Equal(expected, (await AskAsync(token)).Outcome);
    }

    private const HttpStatusCode Redirect = 0;
    private const string Probe = "/sync/hhs-login";

    private sealed class Fetch : HttpMessageHandler
    {
        private readonly List<string> _paths = [];

        public HttpStatusCode Status { get; set; } = HttpStatusCode.OK;

        /// <summary>The answer of the probe; null for a redirect.</summary>
        public string? Login { get; set; } = "";

        public bool LacksCors { get; set; }

        public string[] Take()
        {
            string[] paths = [.. _paths];
            _paths.Clear();
            return paths;
        }

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            _paths.Add(request.RequestUri!.AbsolutePath);
            var options = (IDictionary<string, object>)request.Options.Single().Value!;
            if (LacksCors && !options.Contains(new("mode", "no-cors"))) throw new HttpRequestException("TypeError: Failed to fetch");
            var (status, body) = _paths[^1] == Probe
                ? (Login is null ? Redirect : HttpStatusCode.OK, $$"""{ "login": "{{Login}}" }""")
                : (Status, $$"""{ "user": "ann", "key": "{{default(KeyId)}}", "pass": "secret", "expiresIn": "480" }""");
            return Task.FromResult(new HttpResponseMessage(status) { Content = new StringContent(body) });
        }
    }
}
