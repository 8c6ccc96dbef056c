using System.Buffers.Text;
using System.Net;
using System.Net.Http.Json;
using System.Net.WebSockets;
using System.Text;
using Hhs.Actors.Collections;
using Hhs.Login;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The endpoint lets in only a logged-in user on a page that may ask.</summary>
public sealed class EndpointTests
{
    private const string OtherSite = "http://localhost:1";

    [Fact(Timeout = Hang.Test)]
    public async Task The_sync_WebSocket_needs_a_login_and_from_another_origin_also_a_bearer_token_and_a_pass_issued_for_that_token()
    {
        await using var server = await new TeamServer().StartAsync();
        string token = TeamServer.TokenOf("ann"), cookie = await server.LogInAsync("ann"), own = server.Address.GetLeftPart(UriPartial.Authority);
        string cookiePass = await PassAsync(server, ("Cookie", cookie));
        string tokenPass = await PassAsync(server, ("Authorization", $"Bearer {token}"), ("Origin", OtherSite));
        string bobsPass = await PassAsync(server, ("Authorization", $"Bearer {TeamServer.TokenOf("bob")}"));

        Assert.Equal(101, await StatusAsync(own, cookie: cookie));
        Assert.Equal(101, await StatusAsync(own, token));
        Assert.Equal(101, await StatusAsync(OtherSite, token, pass: tokenPass));
        Assert.Equal(401, await StatusAsync(own));
        Assert.Equal(401, await StatusAsync(own, "wrong"));
        Assert.Equal(401, await StatusAsync(own, TeamAuthentication.TokenOf("ann", DateTimeOffset.UtcNow.AddDays(-1))));   // has expired
        Assert.Equal(401, await StatusAsync(own, TeamServer.TokenOf("")));
        Assert.Equal(403, await StatusAsync(OtherSite, cookie: cookie));
        Assert.Equal(403, await StatusAsync("null", cookie: cookie));
        Assert.Equal(403, await StatusAsync(OtherSite, cookie: cookie, pass: tokenPass));
        Assert.Equal(401, await StatusAsync(OtherSite, "wrong", cookie: cookie, pass: tokenPass));
        Assert.Equal(403, await StatusAsync(OtherSite, token));
        Assert.Equal(403, await StatusAsync(OtherSite, token, pass: cookiePass));
        Assert.Equal(403, await StatusAsync(OtherSite, token, pass: bobsPass));

        var refused = await Assert.ThrowsAsync<HttpRequestException>(() => PassAsync(server, ("Cookie", cookie), ("Origin", OtherSite)));
        Assert.Equal(HttpStatusCode.Forbidden, refused.StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, (await Assert.ThrowsAsync<HttpRequestException>(() => PassAsync(server))).StatusCode);

        async Task<int> StatusAsync(string origin, string? token = null, string? cookie = null, string? pass = null)
        {
            using var socket = await ConnectAsync(server, origin, token, cookie, pass);
            return (int)socket.HttpStatusCode;
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_token_is_never_written_to_the_logs_or_the_stored_settings()
    {
        await using var server = await new TeamServer().StartAsync((builder, _) => builder.Logging.SetMinimumLevel(LogLevel.Trace));
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await ann.SaveAsync("bread");
        using var ofPage = await ConnectAsync(server, token: ann.Token);
        Assert.Equal("hhs", ofPage.SubProtocol);

        var claims = Assert.Single(new LoginRecords(server.Node.Journal).DevicesOf(HhsUsers.HashOf("ann"))).Claims.Claims;
        Assert.Equal(["exp", "iat", "sub"], claims.Select(claim => claim.Type).Order());
        var settings = server.Node.Journal.Settings("").Concat(ann.Peer.Journal.Settings("")).Select(one => one.Key + Encoding.UTF8.GetString(one.Value.Span));
        string all = string.Join('\n', server.Log.Lines.Select(line => line.Text).Concat(settings));
        Assert.Contains("/sync", all);
        Assert.Contains("boards/a", all);
        Assert.DoesNotContain(ann.Token, all);
        Assert.DoesNotContain(Encoded(ann.Token), all);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_invalid_message_closes_only_the_WebSocket_that_sent_it()
    {
        await using var server = await new TeamServer().StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await ann.SaveAsync("before");
        byte[][] messages =
        [
            [], [0], [0, 1, 2, 3], [1], [2, 0], [1, .. "[\"open\"]"u8], [1, .. "[\"open\",1]"u8], [1, .. "[\"open\",\""u8, 0xff, .. "\"]"u8],
            [1, .. Enumerable.Repeat((byte)'[', 4000)], new LoginMessage.Open(new('a', 5000)).ToBytes(),
            new LoginMessage.Opened("boards/a", Access.Write, "map", [ann.IdOf("boards/a")]).ToBytes(),
        ];

        await Task.WhenAll(messages.Select(async message =>
        {
            using var socket = await ConnectAsync(server, token: TeamServer.TokenOf("bob"));
            // The first message comes before any key is proved.
            await socket.SendAsync(new LoginMessage.Open("boards/b").ToBytes(), WebSocketMessageType.Binary, endOfMessage: true, CancellationToken.None);
            await socket.SendAsync(message, WebSocketMessageType.Binary, endOfMessage: true, CancellationToken.None);
            await Record.ExceptionAsync(async () =>
            {
                while (socket.State == WebSocketState.Open) await socket.ReceiveAsync(new byte[4096], default);
            });
        }));

        await server.AllGoneAsync("bob");
        await ann.SaveAsync("after");
        Assert.Single(ann.Heard.OfType<LoginMessage.Welcome>());
        Assert.Equal(["a"], await server.Boards.NamesAsync());
        Assert.DoesNotContain(server.Log.Lines, line => line.Level >= LogLevel.Error);
    }

    private static string Encoded(string token) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(token));

    private static async Task<string> PassAsync(TeamServer server, params (string Name, string Value)[] headers)
    {
        using var http = new HttpClient();
        foreach (var (name, value) in headers) http.DefaultRequestHeaders.Add(name, value);
        return (await http.GetFromJsonAsync<Dictionary<string, string>>(server.Address))!["pass"];
    }

    // As a browser does. A refused socket tells the status.
    private static async Task<ClientWebSocket> ConnectAsync(
        TeamServer server, string? origin = null, string? token = null, string? cookie = null, string? pass = null)
    {
        var socket = new ClientWebSocket { Options = { CollectHttpResponseDetails = true } };
        socket.Options.AddSubProtocol("hhs");
        if (origin is not null) socket.Options.SetRequestHeader("Origin", origin);
        if (cookie is not null) socket.Options.SetRequestHeader("Cookie", cookie);
        if (token is not null) socket.Options.AddSubProtocol($"hhs.token.{Encoded(token)}");
        if (pass is not null) socket.Options.AddSubProtocol($"hhs.pass.{pass}");
        await Record.ExceptionAsync(() => socket.ConnectAsync(new UriBuilder(server.Address) { Scheme = "ws" }.Uri, default));
        return socket;
    }
}
