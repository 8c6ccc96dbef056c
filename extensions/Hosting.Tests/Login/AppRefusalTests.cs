using System.Text.Json.Serialization;
using Hhs.Actors.Node;
using Hhs.Login;
using Hhs.Peer;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login;

/// <summary>An app whose server names another user, refuses the token, or cannot be reached.</summary>
public sealed partial class AppRefusalTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hhs-app").FullName;
    private volatile string? _token = TeamServer.TokenOf("ann");   // null makes the callback throw

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact(Timeout = Hang.Test)]
    public async Task A_devices_store_refuses_another_user_and_stays_locked_until_its_owner_logs_in_again()
    {
        var network = new Proxy();
        await using var server = await StartWithCardAsync(network);
        _token = TeamServer.TokenOf("eve");
        await using (var eve = Start(server))
        {
            await RefusedAsync("another user", eve.Map("boards/a", RefusalJson.Default.Card).AddAsync(new("of eve")));
            await RefusedAsync("another user", eve.Map("boards/a", RefusalJson.Default.Card).CountAsync());
            await RefusedAsync("another user", eve.CounterAsync("local", cancel: Cancel));
            Assert.Equal("another user is logged in", eve.Connections.Single().Trouble);
        }

        (network.IsDown, _token) = (true, TeamServer.TokenOf("ann"));
        await using var app = Start(server);
        var board = app.Map("boards/a", RefusalJson.Default.Card);
        await RefusedAsync("another user", board.CountAsync());
        network.IsDown = false;
        await board.AddAsync(new("second"));
        Assert.True(await app.SyncAsync(Hang.Wait, Cancel));
        Assert.Equal(["first", "second"], await server.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task RequireLogin_allows_an_offline_start_and_refuses_once_the_server_says_not_logged_in()
    {
        var network = new Proxy();
        await using var server = await StartWithCardAsync(network);
        (network.IsDown, _token) = (true, "expired");
        await using var app = Start(server, requireLogin: true);
        var board = app.Map("boards/a", RefusalJson.Default.Card);
        await board.AddAsync(new("offline"));

        network.IsDown = false;
        await app.SyncAsync(TimeSpan.Zero, Cancel);
        await app.SyncStatesAsync("boards/a", Cancel).FirstAsync(state => state.Status == SyncStatus.Expired, Cancel);
        await RefusedAsync("nobody is logged in", board.AddAsync(new("of a visitor")));
        await RefusedAsync("nobody is logged in", board.CountAsync());

        _token = TeamServer.TokenOf("ann");
        Assert.True(await app.SyncAsync(Hang.Wait, Cancel));
        Assert.Equal(2, await board.CountAsync());
        Assert.Equal(["first", "offline"], await server.TitlesAsync());
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("", 301, 302, 303, 307, 308, 401, 403)]
    [InlineData("<html>", 200, 400, 404)]
    [InlineData("null", 200)]
    [InlineData("""{ "user": null, "key": 1 }""", 200)]
    public async Task RequireLogin_refuses_after_a_redirect_or_another_page_even_offline_until_the_next_login(string body, params int[] statuses)
    {
        var proxy = new Proxy();
        await using var server = await StartWithCardAsync(proxy);
        foreach (int status in statuses)
        {
            proxy.Answer = Results.Text(body, statusCode: status);
            Assert.Equal(1, await RestartAndCountAsync(server, requireLogin: false));
            await RefusedAsync(body.Length == 0 ? "nobody is logged in" : $"answers {status}", RestartAndCountAsync(server));
            proxy.IsDown = true;
            await RefusedAsync("nobody is logged in", RestartAndCountAsync(server));
            (proxy.IsDown, proxy.Answer) = (false, null);
            Assert.Equal(1, await RestartAndCountAsync(server));
        }
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(408)]
    [InlineData(429)]
    [InlineData(502)]
    [InlineData(null)]
    public async Task RequireLogin_refuses_during_an_outage_of_the_server_or_the_token_provider_but_not_offline(int? status)
    {
        var proxy = new Proxy();
        await using var server = await StartWithCardAsync(proxy);
        if (status is null) _token = null;
        else proxy.Answer = Results.Text("<html>", statusCode: status);
        Assert.Equal(1, await RestartAndCountAsync(server, requireLogin: false));
        await RefusedAsync("your login cannot be checked", RestartAndCountAsync(server));

        proxy.IsDown = true;
        await using var app = Start(server, requireLogin: true);
        var board = app.Map("boards/a", RefusalJson.Default.Card);
        Assert.Equal(1, await board.CountAsync());
        proxy.IsDown = false;
        await Eventually.Holds(async () => await Record.ExceptionAsync(() => board.CountAsync()) is HhsException, "a dial meets the outage");

        (proxy.Answer, _token) = (null, TeamServer.TokenOf("ann"));
        Assert.True(await app.SyncAsync(Hang.Wait, Cancel));
        Assert.Equal(1, await board.CountAsync());
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task RequireLogin_keeps_a_confirmed_login_during_an_outage_but_not_after_another_page()
    {
        var proxy = new Proxy();
        await using var server = await StartWithCardAsync(proxy);
        await using var app = Start(server, requireLogin: true);
        var board = app.Map("boards/a", RefusalJson.Default.Card);
        Assert.True(await app.SyncAsync(Hang.Wait, Cancel));
        await ReconnectAsync(503);
        await board.AddAsync(new("during the outage"));
        await ReconnectAsync(404);
        await RefusedAsync("answers 404", board.CountAsync());

        proxy.Answer = null;
        Assert.True(await app.SyncAsync(Hang.Wait, Cancel));
        Assert.Equal(2, await board.CountAsync());
        Assert.Equal(["during the outage", "first"], await server.TitlesAsync());

        async Task ReconnectAsync(int status)
        {
            proxy.Answer = Results.StatusCode(status);
            var peer = (await app.Lifetime.OpenAsync(Cancel)).Peer;
            await peer.Loop.InvokeAsync(peer.Login.Reconnect);
            await Eventually.Holds(() => peer.Login.Error?.Contains($" {status}", StringComparison.Ordinal) == true, $"the status {status}");
        }
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("token", "does not accept your token")]
    [InlineData("server", "cannot be reached")]
    [InlineData("proxy", "a proxy probably does not forward WebSockets")]
    public async Task Connections_reports_why_the_first_connection_to_the_server_failed(string fault, string reason)
    {
        await using var server = await StartAsync(new() { IsDown = fault == "server", DropsUpgrade = fault == "proxy" });
        if (fault == "token") _token = "expired";
        await using var app = Start(server);
        await RefusedAsync(reason, app.Map("boards/a", RefusalJson.Default.Card).CountAsync());
        var connection = Assert.Single(app.Connections);
        Assert.False(connection.IsConnected);
        Assert.Contains(reason, connection.Trouble, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_first_read_succeeds_although_one_connection_to_a_busy_server_times_out()
    {
        await using var server = await StartAsync(new() { HoldsFirstSocket = true });
        await using var app = Start(server);
        Assert.Equal(0, await app.Map("boards/a", RefusalJson.Default.Card).CountAsync());
    }

    private static async Task RefusedAsync(string words, Task call) =>
        Assert.Contains(words, (await Assert.ThrowsAsync<HhsException>(() => call)).Message, StringComparison.Ordinal);

    private static Task<TeamServer> StartAsync(Proxy proxy) =>
        new TeamServer().StartAsync((builder, _) => builder.Services.AddTransient<IStartupFilter>(_ => proxy));

    private async Task<TeamServer> StartWithCardAsync(Proxy proxy)
    {
        var server = await StartAsync(proxy);
        await using var ann = Start(server);
        await ann.Map("boards/a", RefusalJson.Default.Card).AddAsync(new("first"));
        Assert.True(await ann.SyncAsync(Hang.Wait, Cancel));
        return server;
    }

    private async Task<int> RestartAndCountAsync(TeamServer server, bool requireLogin = true)
    {
        await using var app = Start(server, requireLogin);
        return await app.Map("boards/a", RefusalJson.Default.Card).CountAsync();
    }

    private HhsPeer Start(TeamServer server, bool requireLogin = false) => new()
    {
        Folder = _folder, Server = server.Address, RequireLogin = requireLogin, LoginTimeout = Hang.Wait,
        Token = _ => Task.FromResult<string?>(_token ?? throw new IOException("the provider is down")),
    };

    private sealed class Proxy : IStartupFilter
    {
        public bool IsDown { get; set; }

        /// <summary>The proxy's own answer to each request, or null to forward them.</summary>
        public IResult? Answer { get; set; }

        public bool DropsUpgrade { get; init; }

        public bool HoldsFirstSocket { get; set; }

        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app => next(app.Use(rest => http =>
        {
            if (HoldsFirstSocket && http.Request.Headers.Upgrade.Count > 0)
            {
                HoldsFirstSocket = false;
                return Task.Delay(Timeout.Infinite, http.RequestAborted);
            }
            if (DropsUpgrade) http.Request.Headers.Remove("Upgrade");
            if (!IsDown) return Answer?.ExecuteAsync(http) ?? rest(http);
            http.Abort();
            return Task.CompletedTask;
        }));
    }

    [JsonSerializable(typeof(Card))]
    private sealed partial class RefusalJson : JsonSerializerContext;
}
