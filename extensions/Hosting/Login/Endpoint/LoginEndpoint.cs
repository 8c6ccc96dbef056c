using System.Buffers.Text;
using System.Net;
using System.Net.WebSockets;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Hhs.Actors;
using Hhs.Actors.Attachments;
using Hhs.Actors.Node;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting;

/// <summary>
/// The endpoint of <c>MapHhs</c>. A GET returns the logged-in user, a POST an <see cref="AccessReport"/>, and a WebSocket request syncs.
/// Source: docs/protocol/login.md.
/// </summary>
internal sealed partial class LoginEndpoint(HostedNode host, HhsUsers users, ConnectionAdmission admission, IHostApplicationLifetime lifetime)
{
    public async Task HandleAsync(HttpContext http)
    {
        http.Response.Headers.CacheControl = "no-store";
        var login = http.Features.Get<IAuthenticateResultFeature>()?.AuthenticateResult?.Properties;
        string? id = http.User.Identity?.IsAuthenticated == true ? users.Options.UserId(http.User) : null;
        var (node, now) = (await host.NodeAsync(http.RequestAborted).ConfigureAwait(false), users.Time.GetUtcNow());
        var user = HhsUsers.HashOf(id ?? "");
        // `pass` is a secret that protects the WebSocket against cross-site requests. A page of another origin must present it to connect.
        // The page learns the secret from this endpoint's HTTP response.
        // To read that response, it needs a bearer token and the consent of the app's CORS policy.
        bool hasToken = http.Request.Headers.Authorization.Count > 0;
        string pass = Base64Url.EncodeToString(Convert.FromBase64String(NodeActor.SeedOf(node.Identity, $"\tpass {user} {hasToken}")));
        string origin = $"{http.Request.Headers.Origin}";
        bool isOwnOrigin = origin.Length == 0 || origin.Equals($"{http.Request.Scheme}://{http.Request.Host}", StringComparison.OrdinalIgnoreCase);
        bool isSocket = http.WebSockets.IsWebSocketRequest;
        bool asksForUser = !isSocket && !HttpMethods.IsPost(http.Request.Method);
        // Behind a proxy, the app's own pages can seem to have another origin. So a POST can show the pass too.
        bool hasPass = isSocket ? http.WebSockets.WebSocketRequestedProtocols.Contains($"hhs.pass.{pass}") : http.Request.Headers["Hhs-Pass"] == pass;
        bool isOriginAllowed = isOwnOrigin || hasPass || (hasToken && !isSocket);
        bool hasLoggedOut = users.Logouts.HasEnded(await LoginTimes.FindCookieIdAsync(http).ConfigureAwait(false));
        bool isLoggedIn = !string.IsNullOrEmpty(id) && !(login?.ExpiresUtc <= now) && !hasLoggedOut;
        if (!isLoggedIn) await RefuseAsync(http, 401, "nobody is logged in, or the login has no user id").ConfigureAwait(false);
        else if (!isOriginAllowed) await RefuseAsync(http, 403, "a page of another origin needs a token").ConfigureAwait(false);
        else if (asksForUser) await WriteLoginInfoAsync(http, user, node, pass, login?.ExpiresUtc - now).ConfigureAwait(false);
        else
        {
            var began = await LoginTimes.FindAsync(http, users.Options).ConfigureAwait(false);
            var device = new LoginDevice(user, default, http.User, began, now) { UserId = id };
            if (isSocket) await AdmitAsync(http, node, device, login?.ExpiresUtc).ConfigureAwait(false);
            else await ReportAccessAsync(http, node, device).ConfigureAwait(false);
        }
    }

    private async Task WriteLoginInfoAsync(HttpContext http, ContentHash user, HhsNode node, string pass, TimeSpan? remaining)
    {
        var since = await LoginTimes.FindIssuedAsync(http).ConfigureAwait(false);
        CookieLogouts.DeleteMarker(http);
        // Unlike a dictionary, a JsonObject needs no serializer, whose first use would delay every device after a restart.
        var response = new JsonObject
        {
            ["user"] = StagingServer.UserFor(users.ListenOn(node).Host.Staging, user), ["key"] = $"{node.KeyId}", ["pass"] = pass,
            ["since"] = $"{since?.ToUnixTimeSeconds()}", ["expiresIn"] = $"{(long?)remaining?.TotalSeconds}",
        };
        await WriteJsonAsync(http, response).ConfigureAwait(false);
    }

    private async Task ReportAccessAsync(HttpContext http, HhsNode node, LoginDevice login)
    {
        if (await AccessReport.ReadNamesAsync(http.Request.Body, users.Options.NamesMax, http.RequestAborted).ConfigureAwait(false) is not { } names)
        {
            await RefuseAsync(http, 400, "the body must be a JSON array of names").ConfigureAwait(false);
            return;
        }
        var server = users.ListenOn(node).Host;
        if (await TryReportAsync(new(server, login), names, node, login.User, http.RequestAborted).ConfigureAwait(false) is not { } reports)
        {
            await RefuseAsync(http, 503, "the server cannot check your access now").ConfigureAwait(false);
            return;
        }
        await WriteJsonAsync(http, new() { ["user"] = StagingServer.UserFor(server.Staging, login.User), ["collections"] = reports }).ConfigureAwait(false);
    }

    // An access report calls the app's callback like a socket's first opening, so it also waits for a place in ConnectionAdmission.
    // A failure is not logged here, because the page's socket meets the same one, and logs it.
    private async Task<JsonObject?> TryReportAsync(AccessReport report, List<string> names, HhsNode node, ContentHash user, CancellationToken cancel)
    {
        using var place = await admission.EnterAsync(user, cancel).ConfigureAwait(false);
        if (place is null) return null;
        var building = node.Scheduler.RunAsync(() => report.BuildAsync(names, cancel));
        _ = place.ReleaseAfterAsync(building, isServerBusy: () => true);
        await ((Task)building).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return building.IsCompletedSuccessfully ? await building.ConfigureAwait(false) : null;
    }

    private static async Task WriteJsonAsync(HttpContext http, JsonObject response)
    {
        http.Response.ContentType = "application/json; charset=utf-8";
        using (var writer = new Utf8JsonWriter(http.Response.BodyWriter)) response.WriteTo(writer);
        await http.Response.BodyWriter.FlushAsync().ConfigureAwait(false);
    }

    private async Task AdmitAsync(HttpContext http, HhsNode node, LoginDevice login, DateTimeOffset? expires)
    {
        using var abandoned = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, lifetime.ApplicationStopping);
        using var place = await admission.EnterAsync(login.User, abandoned.Token).ConfigureAwait(false);
        if (http.RequestAborted.IsCancellationRequested) return;
        if (place is null) await TurnAwayAsync(http, node).ConfigureAwait(false);
        else if (users.SocketsOf(login.User).Count >= 2 * users.Options.DevicesMax) await RefuseAsync(http, 429, "too many connections").ConfigureAwait(false);
        else await SyncAsync(http, node, login, expires - users.Time.GetUtcNow(), place).ConfigureAwait(false);
    }

    // A browser hides the status of a refused WebSocket, so a page would take 503 for a failure, as would released apps.
    // After a socket that opens and closes, all devices dial again with their back-off, and report nothing.
    private async Task TurnAwayAsync(HttpContext http, HhsNode node)
    {
        LogTurnedAway(users.ListenOn(node).Host.Log, http.Connection.RemoteIpAddress);
        using var socket = await AcceptAsync(http, node).ConfigureAwait(false);
        using var timeout = new CancellationTokenSource(CloseTimeout);
        await socket.CloseAsync(TryAgainLater, "the server is busy", timeout.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    // Accepts the WebSocket and syncs over it. Authentication happens only when a socket opens.
    // So the socket is closed after SocketLifeMax even if the login lasts longer, which forces the device to authenticate again.
    private async Task SyncAsync(HttpContext http, HhsNode node, LoginDevice login, TimeSpan? remaining, ConnectionAdmission.Place place)
    {
        // The login can have expired while the connection waited for its place.
        var life = TimeSpan.FromTicks(Math.Clamp((remaining ?? SocketLifeMax).Ticks, 0, SocketLifeMax.Ticks));
        using var expiry = new CancellationTokenSource(life, users.Time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(expiry.Token, lifetime.ApplicationStopping);
        string? cookieId = await LoginTimes.FindCookieIdAsync(http).ConfigureAwait(false);
        using var socket = await AcceptAsync(http, node).ConfigureAwait(false);
        // Let the server download attached files of any size, unless the app has set its own limit.
        // The device that has a file is often offline, so other devices must be able to get the file from the server.
        if (node.Runtime.Settings.Attachments.FetchMax == new AttachmentSettings().FetchMax) node.Kept.SetFetchMax(PieceCodec.FileBytesMax);
        var target = new RequestTarget(DeviceVisit.Clean($"{http.Request.Host}{http.Request.PathBase}{http.Request.Path}"), http.Connection.LocalPort);
        var connection = new LoginWebSocket(socket, $"{http.Connection.RemoteIpAddress}", login, node, users.ListenOn(node)) { Target = target };
        _ = place.ReleaseAfterAsync(connection.Session.FirstOpening, () => connection.Session.IsBusy);
        await users.Logouts.RunUntilLogoutAsync(cookieId, end, connection.RunAsync).ConfigureAwait(false);
    }

    private static Task<WebSocket> AcceptAsync(HttpContext http, HhsNode node) => http.WebSockets.AcceptWebSocketAsync(new WebSocketAcceptContext
    {
        SubProtocol = http.WebSockets.WebSocketRequestedProtocols.Contains("hhs") ? "hhs" : null,
        KeepAliveInterval = node.LoginKeepAlive(),
    });

    private static Task RefuseAsync(HttpContext http, int status, string why) => Results.Text(why, statusCode: status).ExecuteAsync(http);

    [LoggerMessage(13, LogLevel.Information, "Too many devices are connecting, so the one at {Address} has to come back later")]
    private static partial void LogTurnedAway(ILogger log, IPAddress? address);

    private const WebSocketCloseStatus TryAgainLater = (WebSocketCloseStatus)1013;
    private static readonly TimeSpan SocketLifeMax = TimeSpan.FromHours(1), CloseTimeout = TimeSpan.FromSeconds(2);
}

/// <summary>
/// Middleware that moves the bearer token of a browser's WebSocket request into the Authorization header, before the app authenticates the request.
/// </summary>
/// <remarks>
/// A browser cannot set headers on a WebSocket, and a token in the URL would be logged. So the page sends the token as the name of a subprotocol.
/// </remarks>
internal sealed class TokenFilter : IStartupFilter
{
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app => next(app.Use((http, nextMiddleware) =>
    {
        var headers = http.Request.Headers;
        var protocols = headers.GetCommaSeparatedValues("Sec-WebSocket-Protocol").ToLookup(name => name.StartsWith(Prefix, StringComparison.Ordinal));
        if (protocols[true].FirstOrDefault()?[Prefix.Length..] is not { } token || !Base64Url.IsValid(token)) return nextMiddleware(http);
        headers.Authorization = $"Bearer {Encoding.UTF8.GetString(Base64Url.DecodeFromChars(token))}";
        headers.SecWebSocketProtocol = string.Join(", ", protocols[false]);
        // Remove the cookie, so that only the token can authenticate this request.
        // Otherwise a foreign site could send an invalid token, and be authenticated by the cookie that the browser adds.
        headers.Remove("Cookie");
        return nextMiddleware(http);
    }));

    private const string Prefix = "hhs.token.";
}
