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

    /// <summary>Who asks, for logs and quotas: behind a trusted proxy, whom that names.</summary>
    public string Remote { get; } = $"{new IPEndPoint(context.Connection.RemoteIpAddress ?? IPAddress.None, context.Connection.RemotePort)}";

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

    private sealed class WatchedUpgrade(IHttpUpgradeFeature upgrade) : IHttpUpgradeFeature
    {
        public WatchedStream? Stream { get; private set; }

        public bool IsUpgradableRequest => upgrade.IsUpgradableRequest;

        public async Task<Stream> UpgradeAsync() => Stream = new(await upgrade.UpgradeAsync().ConfigureAwait(false));
    }
}
