using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Hhs.Actors;
using Microsoft.AspNetCore.Http;

namespace Hhs.Node;

/// <summary>The web server of the playground on 127.0.0.1. It also serves <c>/peer.json</c>, with the address of the node through which pages sync.</summary>
internal sealed class PlaygroundSite : IAsyncDisposable
{
    private readonly PlaygroundFiles _files;
    private WebServer? _server;

    private PlaygroundSite(PlaygroundFiles files) => _files = files;

    /// <summary>The URL to open in a browser.</summary>
    public string Address => $"{_server!.Address}";

    /// <summary>The origins that a browser sends for the page, for both 127.0.0.1 and localhost.</summary>
    public IEnumerable<string> Origins => [$"http://127.0.0.1:{_server!.Address.Port}", $"http://localhost:{_server.Address.Port}"];

    /// <summary>The peer address of the node, or null while no node is running.</summary>
    public string? Peer { get; set; }

    public static async Task<PlaygroundSite> StartAsync(PlaygroundFiles files, int port)
    {
        var site = new PlaygroundSite(files);
        try
        {
            site._server = await WebServer.StartAsync(kestrel =>
            {
                kestrel.AddServerHeader = false;
                kestrel.Listen(IPAddress.Loopback, port);
            }, site.RespondAsync);
        }
        catch (Exception failure) when (failure is IOException or SocketException)
        {
            string advice = ListenAddress.Advice((failure as SocketException)?.SocketErrorCode ?? SocketError.AddressAlreadyInUse, port);
            throw new CommandException(ExitCode.Network, $"cannot listen on 127.0.0.1:{port}: {failure.Message.TrimEnd('.')}. {advice}");
        }
        return site;
    }

    private async Task RespondAsync(HttpContext context)
    {
        var (request, response) = (context.Request, context.Response);
        bool isGet = HttpMethods.IsGet(request.Method);
        response.Headers.CacheControl = "no-cache";
        response.Headers.XContentTypeOptions = "nosniff";
        if (!isGet && !HttpMethods.IsHead(request.Method)) response.StatusCode = StatusCodes.Status405MethodNotAllowed;
        else if (request.Path == "/peer.json" && Peer is { } peer)
        {
            response.ContentType = "application/json";
            if (isGet) await response.WriteAsync(JsonLine.Of(new JsonObject { ["peers"] = new JsonArray(peer) }));
        }
        else if (_files.Resolve($"{request.Path}") is var (file, type)) await SendAsync(context, new(file), type, isGet);
        else response.StatusCode = StatusCodes.Status404NotFound;
    }

    // Sends a file with an ETag, or status 304 if the browser's cached copy is still current.
    private static async Task SendAsync(HttpContext context, FileInfo file, string type, bool isGet)
    {
        string tag = $"\"{file.LastWriteTimeUtc.Ticks:x}-{file.Length:x}\"";
        context.Response.Headers.ETag = tag;
        if (context.Request.Headers.IfNoneMatch == tag)
        {
            context.Response.StatusCode = StatusCodes.Status304NotModified;
            return;
        }
        (context.Response.ContentType, context.Response.ContentLength) = (type, file.Length);
        if (isGet) await context.Response.SendFileAsync(file.FullName);
    }

    public ValueTask DisposeAsync() => _server!.DisposeAsync();
}
