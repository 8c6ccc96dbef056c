using System.Globalization;
using System.Net;
using System.Text;
using Hhs.Actors;
using Hhs.Actors.Node;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting;

/// <summary>The routes by which an operator manages groups and handles a restore. Source: docs/operations/relays.md#only-your-groups.</summary>
/// <remarks>The secret travels in a header, which no access log has, and which a page of another site cannot send.</remarks>
internal static class OperatorRoutes
{
    public static void MapOperatorRoutes(this IEndpointRouteBuilder routes)
    {
        routes.MapPost("/operator/admit", http => RunAsync(http, AdmitAsync, NeedsNoLink));
        routes.MapPost("/operator/list", http => RunAsync(http, ListAsync));
        routes.MapPost("/operator/drop", http => RunAsync(http, DropAsync));
        routes.MapPost("/operator/status", http => RunAsync(http, (relay, _) => ShowWaitsAsync(relay, after: Task.CompletedTask)));
        routes.MapPost("/operator/wait", http => RunAsync(http, (relay, _) => ShowWaitsAsync(relay, after: relay.Peers.DeclareRestoreAsync())));
        routes.MapPost("/operator/resume", http => RunAsync(http, (relay, _) => ShowWaitsAsync(relay, after: relay.Peers.ResumeSealingAsync())));
    }

    private static async Task RunAsync(HttpContext http, Func<HhsNode, string, Task<IResult>> run, Func<HhsNode, HttpContext, bool>? isExempt = null)
    {
        var (relay, secret) = (http.RequestServices.GetRequiredService<HhsNode>(), http.RequestServices.GetRequiredService<OperatorSecret>());
        string header = http.Request.Headers.Authorization.ToString();
        string? given = header.StartsWith(Scheme, StringComparison.Ordinal) ? header[Scheme.Length..].Trim() : null;
        bool isAllowed = given is not null && (secret.Matches(given) || isExempt?.Invoke(relay, http) == true);
        var result = isAllowed ? await run(relay, await ReadBodyAsync(http).ConfigureAwait(false)).ConfigureAwait(false) : Results.StatusCode(403);
        await result.ExecuteAsync(http).ConfigureAwait(false);
    }

    // Without a device, the page only asks whether it may found a group.
    private static async Task<IResult> AdmitAsync(HhsNode relay, string body)
    {
        if (body.Length == 0) return Results.NoContent();
        if (!KeyId.TryParse(body, out var device)) return Results.BadRequest();
        await relay.Peers.AdmitGroupsOfAsync(device).ConfigureAwait(false);
        return Results.NoContent();
    }

    private static async Task<IResult> ListAsync(HhsNode relay, string _) =>
        Results.Text(string.Concat((await relay.Peers.AdmittedAsync().ConfigureAwait(false)).Select(Line)));

    private static async Task<IResult> DropAsync(HhsNode relay, string body) =>
        ContentHash.TryParse(body, out var id) && await relay.Peers.RevokeAsync(id).ConfigureAwait(false) ? Results.NoContent() : Results.NotFound();

    private static async Task<IResult> ShowWaitsAsync(HhsNode relay, Task after)
    {
        await after.ConfigureAwait(false);
        return Results.Text(string.Concat((await relay.Peers.ReadWaitsAsync().ConfigureAwait(false)).Lines().Select(line => line + '\n')));
    }

    private static string Line(AdmissionProtocol.Admitted one) => one.LastUsed is not { } lastUse ? $"{one.Id}  {one.Kind}\n" : string.Create(
        CultureInfo.InvariantCulture, $"{one.Id}  {one.Kind}, members: {one.Members}, size: {(one.Bytes + 1023) / 1024} KiB, last use: {lastUse:yyyy-MM-dd}\n");

    // A proxy on this machine need not say that it is one. But a site behind it works only if its pages get a public address of the relay.
    private static bool NeedsNoLink(HhsNode relay, HttpContext http)
    {
        var settings = relay.Runtime.Settings;
        if (!settings.Relay.MembersOnly) return true;
        bool isLocalRelay = settings.Announce.Concat(settings.Listen).All(address => address is { Scheme: "ws", IsLoopback: true });
        bool isForwarded = settings.Transport.TrustedProxies.Count > 0 || http.Request.Headers.Keys.Any(IsProxyHeader);
        bool isLocalCaller = http.Connection.RemoteIpAddress is { } caller && IPAddress.IsLoopback(caller);
        bool isLocalHost = Uri.TryCreate($"http://{http.Request.Host}", UriKind.Absolute, out var site) && site.IsLoopback;
        return isLocalRelay && !isForwarded && isLocalCaller && isLocalHost;
    }

    // ASP.NET Core renames the headers that it has applied to X-Original-*.
    private static bool IsProxyHeader(string name) => Array.Exists(ProxyHeaders, start => name.StartsWith(start, StringComparison.OrdinalIgnoreCase));

    // A longer body is cut, and is then no id.
    private static async Task<string> ReadBodyAsync(HttpContext http)
    {
        byte[] body = new byte[BodyBytesMax];
        int length = await http.Request.Body.ReadAtLeastAsync(body, body.Length, throwOnEndOfStream: false, http.RequestAborted).ConfigureAwait(false);
        return Encoding.UTF8.GetString(body, 0, length).Trim();
    }

    private const string Scheme = "Bearer";
    private const int BodyBytesMax = 64;
    private static readonly string[] ProxyHeaders = ["Forwarded", "Via", "X-Forwarded-", "X-Original-", "X-Real-IP"];
}
