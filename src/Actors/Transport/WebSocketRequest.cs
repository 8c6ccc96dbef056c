using System.Net;
using System.Net.WebSockets;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Hhs.Actors.Transport;

/// <summary>Request for a WebSocket that has not been answered yet.</summary>
internal sealed class WebSocketRequest(HttpContext context, Action accepted)
{
    /// <summary>The parts of its path.</summary>
    public string[] Path { get; } = (context.Request.Path.Value ?? "").Split('/', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Who asks, for logs and quotas: behind a proxy on this machine, whom that names.</summary>
    public string Remote { get; } = RemoteOf(context);

    /// <summary>Whether a browser asks, for a web page. Programs send no origin.</summary>
    public bool IsOfPage => context.Request.Headers.Origin.Count > 0;

    /// <summary>Whoever asked has gone.</summary>
    public CancellationToken Gone => context.RequestAborted;

    public void Refuse(int status) => context.Response.StatusCode = status;

    /// <summary>Grants it. The WebSocket lives only for as long as the request is being answered.</summary>
    public async Task<(WebSocket Socket, WatchedStream Bytes)> AcceptAsync()
    {
        var socket = await context.WebSockets.AcceptWebSocketAsync().ConfigureAwait(false);
        accepted();
        return (socket, ((WatchedUpgrade)context.Features.GetRequiredFeature<IHttpUpgradeFeature>()).Stream!);
    }

    /// <summary>For each request before the middleware for WebSockets, which takes the bytes of the connection from what it finds.</summary>
    public static void Watch(HttpContext context) =>
        context.Features.Set<IHttpUpgradeFeature>(new WatchedUpgrade(context.Features.GetRequiredFeature<IHttpUpgradeFeature>()));

    private static string RemoteOf(HttpContext context)
    {
        var connection = context.Connection;
        string? named = context.Request.Headers["X-Forwarded-For"].LastOrDefault()?.Split(',')[^1].Trim();
        bool isFromLocalProxy = connection.RemoteIpAddress is { } proxy && IPAddress.IsLoopback(proxy);
        if (isFromLocalProxy && IPAddress.TryParse(named, out var remote)) return $"{new IPEndPoint(remote, 0)}";
        return $"{connection.RemoteIpAddress}:{connection.RemotePort}";
    }

    private sealed class WatchedUpgrade(IHttpUpgradeFeature upgrade) : IHttpUpgradeFeature
    {
        public WatchedStream? Stream { get; private set; }

        public bool IsUpgradableRequest => upgrade.IsUpgradableRequest;

        public async Task<Stream> UpgradeAsync() => Stream = new(await upgrade.UpgradeAsync().ConfigureAwait(false));
    }
}
