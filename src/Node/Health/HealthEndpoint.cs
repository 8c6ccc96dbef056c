using System.Net;
using System.Net.Sockets;
using Hhs.Actors;
using Hhs.Actors.Node;
using Microsoft.AspNetCore.Http;

namespace Hhs.Node;

/// <summary>
/// The HTTP endpoint for supervisors and Prometheus.
/// It serves /health/live, /health/ready, /metrics and /actors, and in a cluster also /cluster/members and /bootstrap/seed-nodes.
/// </summary>
internal sealed class HealthEndpoint : IAsyncDisposable
{
    private readonly HhsNode? _node;
    private readonly PrometheusMetrics _metrics;
    private readonly IPAddress _listening;
    private WebServer? _server;

    private HealthEndpoint(IPAddress listening, HhsNode? node, PrometheusMetrics metrics) => (_listening, _node, _metrics) = (listening, node, metrics);

    /// <summary>The endpoint's base URL, without a trailing slash.</summary>
    public string Address => $"{_server!.Address}".TrimEnd('/');

    public static async Task<HealthEndpoint> StartAsync(IPEndPoint address, HhsNode? node, PrometheusMetrics metrics)
    {
        var endpoint = new HealthEndpoint(address.Address, node, metrics);
        try
        {
            endpoint._server = await WebServer.StartAsync(kestrel =>
            {
                kestrel.AddServerHeader = false;
                kestrel.Limits.MaxConcurrentConnections = 64;
                kestrel.Listen(address);
            }, endpoint.RespondAsync);
        }
        catch (Exception failure) when (failure is IOException or SocketException)
        {
            string advice = ListenAddress.Advice((failure as SocketException)?.SocketErrorCode ?? SocketError.AddressAlreadyInUse, address.Port);
            throw new CommandException(ExitCode.Network, $"cannot listen on {address} for --health: {failure.Message.TrimEnd('.')}. {advice}");
        }
        return endpoint;
    }

    private async Task RespondAsync(HttpContext context)
    {
        string path = $"{context.Request.Path}".TrimEnd('/');
        string? refusal = WhyForbidden(_listening, context.Connection.RemoteIpAddress, context.Request.Host, path);
        var (status, type, text) = refusal switch
        {
            not null => (StatusCodes.Status403Forbidden, Plain, $"{refusal}\n"),
            _ when HttpMethods.IsGet(context.Request.Method) => await RespondAsync(path),
            _ => (StatusCodes.Status405MethodNotAllowed, Plain, ""),
        };
        context.Response.StatusCode = status;
        context.Response.ContentType = type;
        await context.Response.WriteAsync(text);
    }

    /// <summary>Returns the reason why a request is forbidden, or null if it is allowed.</summary>
    internal static string? WhyForbidden(IPAddress listening, IPAddress? caller, HostString host, string path)
    {
        // Allow these paths from other machines and under any host name, because health probes, Prometheus and joining cluster nodes need
        // them. Their responses reveal nothing about individual peers or objects.
        if (!IPAddress.IsLoopback(listening) && path is "/health/live" or "/health/ready" or "/metrics" or SeedsPath) return null;
        if (caller is null || !IPAddress.IsLoopback(caller)) return "other machines may request only /health/live, /health/ready and /metrics";
        return IsForThisMachine(host) ? null : "use an IP address or localhost as the host name";
    }

    // Returns whether the Host header is localhost or an IP address.
    // This prevents DNS rebinding, in which a web page points its own domain at 127.0.0.1 to read the responses.
    // A missing Host header is allowed, because such a request cannot come from a browser.
    private static bool IsForThisMachine(HostString host) => !host.HasValue || host.Host is "localhost" || IPAddress.TryParse(host.Host, out _);

    private async Task<(int Status, string Type, string Text)> RespondAsync(string path) => path switch
    {
        "/health/live" => (StatusCodes.Status200OK, Plain, "live\n"),
        "/health/ready" when await WhyNotReadyAsync() is { } why => (StatusCodes.Status503ServiceUnavailable, Plain, $"not ready: {why}\n"),
        // A node with damaged entries still responds with 200.
        // With 503, a load balancer would stop routing peers to it, and the node needs those peers to get the entries again.
        "/health/ready" when await WhyDegradedAsync() is { } why => (StatusCodes.Status200OK, Plain, $"degraded: {why}\n"),
        "/health/ready" => (StatusCodes.Status200OK, Plain, "ready\n"),
        "/metrics" => (StatusCodes.Status200OK, "text/plain; version=0.0.4", _metrics.Write()),
        "/cluster/members" when await MembersAsync() is { } members => (StatusCodes.Status200OK, Json, members),
        SeedsPath when _node is not null && Membership.SeedNodes(_node) is { } seeds => (StatusCodes.Status200OK, Json, seeds),
        _ when ActorsAt($"{path}/") is { } actors => (StatusCodes.Status200OK, Json, actors),
        _ => (StatusCodes.Status404NotFound, Plain, ""),
    };

    // Returns why the node is not ready, or null if it is ready. In 'hhs tracker' there is no node, and the result is always null.
    private async Task<string?> WhyNotReadyAsync() => _node is null ? null : await _node.WhyNotReadyAsync();

    private async Task<string?> WhyDegradedAsync()
    {
        if (_node is null) return null;
        return _node.Runtime.Settings.Singletons.WhyDegraded(_node.System)
            ?? await QuarantineHealth.DescribeAsync(_node.Journal, CancellationToken.None)
            ?? await RelayHealth.DescribeAsync(_node, CancellationToken.None);
    }

    private async Task<string?> MembersAsync() => _node is null ? null : await Membership.MembersAsync(_node);

    private string? ActorsAt(string path)
    {
        if (_node is null || !path.StartsWith(ActorsPath, StringComparison.Ordinal)) return null;
        var actors = _node.Actors(path[ActorsPath.Length..].TrimStart('/'));
        return actors is null ? null : JsonLine.Of(ActorTreeDisplay.Json(ActorTreeDisplay.WithoutIds(actors)));
    }

    public ValueTask DisposeAsync() => _server!.DisposeAsync();

    private const string ActorsPath = "/actors/";
    private const string Json = "application/json";
    private const string Plain = "text/plain; charset=utf-8";
    private const string SeedsPath = "/bootstrap/seed-nodes";
}
