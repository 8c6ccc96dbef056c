using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using Hhs.Actors.Transport;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.AspNetCore.WebSockets;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace Hhs.Actors;

/// <summary>WebSocket transport, which sends each protocol message as one binary WebSocket message.</summary>
/// <remarks>
/// Kestrel accepts connections. Outbound connections use ClientWebSocket for TLS, and <see cref="PlainUpgrade"/> otherwise.
/// Compression is neither offered nor accepted. Path, query and subprotocol are ignored, except for the paths of a blind relay.
/// Text frames are treated as bytes, as in the TypeScript version. Source: docs/protocol/transports.md.
/// </remarks>
/// <param name="limits">The limits of each connection.</param>
/// <param name="tls">The certificate settings for <c>wss://</c>, or null for <c>ws://</c>.</param>
internal sealed class WebSocketTransport(ConnectionLimits limits, TlsSettings? tls = null) : ITransport
{
    private readonly HashSet<string> _refusedOrigins = [];

    /// <inheritdoc/>
    public string Scheme => tls is null ? "ws" : "wss";

    /// <summary>
    /// A socket that is already listening, to use instead of binding the requested address. Null to bind normally. The caller must dispose the socket.
    /// </summary>
    internal Socket? BoundSocket { get; init; }

    /// <summary>
    /// An optional handler that sees each WebSocket request before its Origin header is checked, so that it can serve special paths.
    /// It returns a task if it takes the request, or null to let the request become an ordinary peer connection.
    /// </summary>
    internal Func<WebSocketRequest, Task?>? PathHandler { get; init; }

    /// <summary>
    /// Receives a warning if a renewed certificate cannot be used, or if a browser's connection is refused because of its origin.
    /// Called on a connection's thread.
    /// </summary>
    internal Action<string>? Warn { get; init; }

    /// <inheritdoc/>
    public async Task<ITransportListener> ListenAsync(Uri address, Action<IFrameConnection> accepted)
    {
        var certificate = tls is null ? null : new ServerCertificate(tls, Warn);
        var (quota, pending) = (new AddressQuota(limits), new PendingUpgrades(PendingUpgrades.MaxFor(limits)));
        var proxies = new TrustedProxies(limits.TrustedProxies);
        var sockets = new WebSocketMiddleware(context => AcceptAsync(context, pending, accepted),
            Options.Create(new WebSocketOptions { KeepAliveInterval = limits.KeepAlive, KeepAliveTimeout = DisabledPongTimeout }), NullLoggerFactory.Instance);
        try
        {
            var server = await WebServer.StartAsync(kestrel =>
            {
                kestrel.AddServerHeader = false;
                kestrel.Limits.MaxConcurrentUpgradedConnections = limits.InboundMax;
                // Allow for established WebSockets, for connections that await their upgrade, and for 16 more that are still closing.
                kestrel.Limits.MaxConcurrentConnections = limits.InboundMax + PendingUpgrades.MaxFor(limits) + 16;
                kestrel.Limits.RequestHeadersTimeout = limits.RequestTimeout;
                // Kestrel's keep-alive timeout also covers the time before the first request.
                // So a client cannot keep a connection open without sending a request.
                kestrel.Limits.KeepAliveTimeout = limits.RequestTimeout;
                kestrel.Limits.MaxRequestBodySize = 0;
                if (BoundSocket is null) kestrel.Listen(ListenAddress.Of(address), address.Port, Serve);
                else kestrel.ListenHandle((ulong)BoundSocket.Handle, Serve);
            }, context =>
            {
                WebSocketRequest.CaptureStream(context);
                return AdmitClientAsync(quota, proxies, context, sockets.Invoke);
            }).ConfigureAwait(false);
            return new Listener(server, BoundSocket is null ? new UriBuilder(address) { Port = server.Address.Port }.Uri : address);
        }
        catch (IOException failure)
        {
            throw new TransportException($"cannot listen on {address}: {failure.Message} Choose another port or stop the program that uses it.", failure);
        }
        catch (SocketException failure)
        {
            string advice = ListenAddress.Advice(failure.SocketErrorCode, address.Port);
            throw new TransportException($"cannot listen on {address}: {failure.Message}. {advice}", failure);
        }

        void Serve(ListenOptions endpoint)
        {
            endpoint.Protocols = HttpProtocols.Http1;
            endpoint.Use(next => connection => AdmitAsync(quota, proxies, pending, connection, next));
            if (certificate is null) return;
            endpoint.UseHttps(new TlsHandshakeCallbackOptions { HandshakeTimeout = limits.RequestTimeout, OnConnection = _ => new(certificate.Current()) });
        }
    }

    /// <inheritdoc/>
    public async Task<IFrameConnection> DialAsync(Uri address, CancellationToken cancel)
    {
        var trust = tls is null ? null : new ServerTrust(address.IdnHost, tls.Ca);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(limits.DialTimeout);
        try
        {
            if (trust is not null) return await DialSecurelyAsync(address, trust, deadline.Token).ConfigureAwait(false);
            var stream = await PlainUpgrade.DialAsync(address, deadline.Token).ConfigureAwait(false);
            var bytes = new ReadCountingStream(stream);
            var socket = WebSocket.CreateFromStream(bytes, new() { KeepAliveInterval = limits.KeepAlive, KeepAliveTimeout = DisabledPongTimeout });
            return new WebSocketConnection(socket, bytes, address.Authority, limits) { Local = LocalAddresses.Of(stream.Socket) };
        }
        catch (Exception failure) when (failure is WebSocketException or SocketException or IOException or OperationCanceledException)
        {
            string reason = trust?.RejectionReason ?? failure switch
            {
                _ when cancel.IsCancellationRequested => "the dial was cancelled",
                OperationCanceledException => $"no answer in {limits.DialTimeout.TotalSeconds} s",
                _ => DialFailure.Describe(failure, address),
            };
            throw new TransportException($"cannot connect to {address}: {reason}", failure);
        }
    }

    private async Task<IFrameConnection> DialSecurelyAsync(Uri address, ServerTrust trust, CancellationToken cancel)
    {
        var socket = new ClientWebSocket();
        socket.Options.KeepAliveInterval = limits.KeepAlive;
        socket.Options.KeepAliveTimeout = DisabledPongTimeout;
        socket.Options.CollectHttpResponseDetails = true;
        ReadCountingStream? bytes = null;
        IPAddress? local = null;
        // The invoker can be disposed when this method returns, because the WebSocket owns the connection after the upgrade.
        using var invoker = new HttpMessageInvoker(new SocketsHttpHandler
        {
            UseProxy = false, AllowAutoRedirect = false, UseCookies = false, SslOptions = trust.Options(),
            ConnectCallback = async (context, token) =>
            {
                var stream = await PlainUpgrade.ConnectAsync(context.DnsEndPoint.Host, context.DnsEndPoint.Port, token).ConfigureAwait(false);
                local = LocalAddresses.Of(stream.Socket);
                return stream;
            },
            PlaintextStreamFilter = (connected, _) => new(bytes = new(connected.PlaintextStream)),
        });
        try
        {
            await socket.ConnectAsync(address, invoker, cancel).ConfigureAwait(false);
        }
        catch
        {
            string? explanation = DescribeStatus(socket.HttpStatusCode);
            socket.Dispose();
            if (explanation is not null) throw new WebSocketException(explanation);
            throw;
        }
        return new WebSocketConnection(socket, bytes!, address.Authority, limits) { Local = local };
    }

    // A relay or a proxied node can refuse a WebSocket with an HTTP status.
    // Returns a message that explains the status to the user, or null for other statuses.
    internal static string? DescribeStatus(HttpStatusCode status) => status switch
    {
        HttpStatusCode.NotFound => "the peer behind this relay is offline: it has to run, and be connected to the relay",
        HttpStatusCode.TooManyRequests or HttpStatusCode.ServiceUnavailable => "the server has too many requests to connect: it is tried again",
        _ => null,
    };

    private static async Task AdmitAsync(
        AddressQuota quota, TrustedProxies proxies, PendingUpgrades pending, ConnectionContext connection, ConnectionDelegate next)
    {
        var remote = (connection.RemoteEndPoint as IPEndPoint)?.Address ?? IPAddress.None;
        bool isCounted = !proxies.IsListed(remote);
        if (isCounted && !quota.TryEnter(remote))
        {
            SyncMetrics.ConnectionRefused(TooManyFromAddress);
            connection.Abort();
            return;
        }
        var pendingNode = pending.Enter(connection);
        connection.Items[PendingNodeKey] = pendingNode;
        try
        {
            await next(connection).ConfigureAwait(false);
        }
        finally
        {
            pending.Leave(pendingNode);
            if (isCounted) quota.Leave(remote);
            // Count a connection that ended without requesting a WebSocket as refused. Otherwise it would appear in no metric.
            if (!connection.Items.ContainsKey(RequestedKey)) SyncMetrics.ConnectionRefused("no WebSocket request");
        }
    }

    // Applies the per-address connection limit to a request that came through a configured proxy.
    // This must wait for the request, because only its X-Forwarded-For header names the real client.
    // If the header names no client, the connection counts against the proxy's own address.
    private static async Task AdmitClientAsync(AddressQuota quota, TrustedProxies proxies, HttpContext context, RequestDelegate next)
    {
        bool isCounted = proxies.IsListed(context.Connection.RemoteIpAddress ?? IPAddress.None);
        proxies.ApplyForwardedFor(context);
        var client = context.Connection.RemoteIpAddress ?? IPAddress.None;
        if (isCounted && !quota.TryEnter(client))
        {
            SyncMetrics.ConnectionRefused(TooManyFromAddress);
            context.Features.GetRequiredFeature<IConnectionItemsFeature>().Items[RequestedKey] = true;
            context.Response.StatusCode = StatusCodes.Status429TooManyRequests;
            return;
        }
        try
        {
            await next(context).ConfigureAwait(false);
        }
        finally
        {
            if (isCounted) quota.Leave(client);
        }
    }

    private async Task AcceptAsync(HttpContext context, PendingUpgrades pending, Action<IFrameConnection> accepted)
    {
        if (!context.WebSockets.IsWebSocketRequest)
        {
            context.Response.StatusCode = StatusCodes.Status426UpgradeRequired;
            return;
        }
        var items = context.Features.GetRequiredFeature<IConnectionItemsFeature>().Items;
        items[RequestedKey] = true;
        var request = new WebSocketRequest(context, () => pending.Leave((LinkedListNode<ConnectionContext>)items[PendingNodeKey]!));
        if (PathHandler?.Invoke(request) is { } handling)
        {
            await handling.ConfigureAwait(false);
            return;
        }
        // Browsers let any page open a WebSocket to this machine or its network, so check the page's origin. Other clients send no origin.
        if (context.Request.Headers.Origin is { Count: > 0 } origin && !limits.Origins.Contains("*") && !limits.Origins.Contains($"{origin}"))
        {
            SyncMetrics.ConnectionRefused("a web page whose origin is not listed");
            WarnOnce($"{origin}");
            context.Response.StatusCode = StatusCodes.Status403Forbidden;
            return;
        }
        var (socket, bytes) = await request.AcceptAsync().ConfigureAwait(false);
        using var owned = socket;
        var connection = new WebSocketConnection(socket, bytes, request.Remote, limits) { Local = context.Connection.LocalIpAddress };
        accepted(connection);
        // Wait until the connection has ended, because Kestrel closes the socket as soon as this handler returns.
        await connection.Ended.ConfigureAwait(false);
    }

    // Logs that a web page was refused because of its origin. The browser does not tell the page why, so the page keeps reconnecting.
    // Each origin is therefore logged only once.
    // The origin is untrusted input, so the number of remembered origins is limited, and only printable characters are logged.
    private void WarnOnce(string origin)
    {
        string printable = string.Concat(origin.Take(OriginLengthMax).Select(unit => unit is > ' ' and <= '~' ? unit : '?'));
        lock (_refusedOrigins)
        {
            if (_refusedOrigins.Count == RefusedOriginsMax || !_refusedOrigins.Add(printable)) return;
        }
        Warn?.Invoke($"A web page of {printable} was refused. If that site is yours, add it to hhs.transport.origins.");
    }

    private const int OriginLengthMax = 300, RefusedOriginsMax = 100;
    private const string TooManyFromAddress = "too many from one address";
    private static readonly object RequestedKey = new(), PendingNodeKey = new();

    // A pong timeout so long that it never expires. The WebSocket sends pings only if some timeout is set.
    // But a real timeout would close a healthy connection while this side has paused reading and cannot see the pongs.
    // WebSocketConnection detects dead peers instead.
    private static readonly TimeSpan DisabledPongTimeout = TimeSpan.FromDays(20);

    private sealed class Listener(WebServer server, Uri address) : ITransportListener
    {
        private bool _disposed;

        public Uri Address => address;

        public async ValueTask DisposeAsync()
        {
            if (!Interlocked.Exchange(ref _disposed, true)) await server.DisposeAsync().ConfigureAwait(false);
        }
    }
}
