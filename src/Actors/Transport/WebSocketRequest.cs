using System.Net;
using System.Net.WebSockets;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Hhs.Actors;

/// <summary>An inbound WebSocket upgrade request that has not been accepted or refused yet.</summary>
internal sealed class WebSocketRequest(HttpContext context, Action accepted)
{
    /// <summary>The segments of the request's path.</summary>
    public string[] Path { get; } = (context.Request.Path.Value ?? "").Split('/', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>The client's address, for logs and quotas. Behind a trusted proxy, this is the address that the proxy forwarded.</summary>
    public string Remote { get; } = $"{new IPEndPoint(context.Connection.RemoteIpAddress ?? IPAddress.None, context.Connection.RemotePort)}";

    /// <summary>True if the request has an Origin header, which means that it comes from a web page. Other clients send no origin.</summary>
    public bool IsFromBrowser => context.Request.Headers.Origin.Count > 0;

    /// <summary>A token that is cancelled when the client disconnects.</summary>
    public CancellationToken Aborted => context.RequestAborted;

    public void Refuse(int status) => context.Response.StatusCode = status;

    /// <summary>Accepts the upgrade. The WebSocket stays usable only until the request handler returns.</summary>
    public async Task<(WebSocket Socket, ReadCountingStream Bytes)> AcceptAsync()
    {
        var socket = await context.WebSockets.AcceptWebSocketAsync().ConfigureAwait(false);
        accepted();
        return (socket, ((CapturingUpgrade)context.Features.GetRequiredFeature<IHttpUpgradeFeature>()).Stream!);
    }

    /// <summary>
    /// Wraps the request's upgrade feature to capture the connection's stream. Call this before the WebSocket middleware, which reads that feature.
    /// </summary>
    public static void CaptureStream(HttpContext context) =>
        context.Features.Set<IHttpUpgradeFeature>(new CapturingUpgrade(context.Features.GetRequiredFeature<IHttpUpgradeFeature>()));

    private sealed class CapturingUpgrade(IHttpUpgradeFeature upgrade) : IHttpUpgradeFeature
    {
        public ReadCountingStream? Stream { get; private set; }

        public bool IsUpgradableRequest => upgrade.IsUpgradableRequest;

        public async Task<Stream> UpgradeAsync() => Stream = new(await upgrade.UpgradeAsync().ConfigureAwait(false));
    }
}
