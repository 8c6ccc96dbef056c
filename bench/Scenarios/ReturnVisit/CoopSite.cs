using System.Net;
using System.Net.Sockets;
using Hhs.Browser.Tests;
using Hhs.Browser.Tests.Chromium;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.ResponseCompression;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Hhs.Bench.ReturnVisit;

/// <summary>The site and the relay of samples/Coop, with the probe in front of the page's first script.</summary>
/// <remarks>With <paramref name="other"/>, the site has that build's page and relay.</remarks>
internal sealed class CoopSite(string name, string folder, VisitTimer timer, OtherBuild? other = null) : IAsyncDisposable
{
    private WebApplication? _app;
    private int _requests;
    private long _bytes;

    public string Name => name;

    public string Address { get; } = $"http://127.0.0.1:{FreePort()}/";

    /// <summary>A script that runs after the probe, and can use its functions.</summary>
    public string FurtherProbe { get; set; } = "";

    private string WebRoot => Path.Combine(folder, name);

    private string WebFolder => other?.WebFolder ?? Site.Folder!;

    public Task StartAsync(string posts)
    {
        CopyToWebRoot(other?.AppFiles ?? Checkout.At("samples/Coop/wwwroot"));
        File.Copy(Path.Combine(WebFolder, Loader), Path.Combine(WebRoot, Loader));
        return ServeAsync(posts);
    }

    /// <summary>Returns the number of requests, and the bytes of their answers, since the last call.</summary>
    public (int Requests, long Bytes) TakeTraffic() => (Interlocked.Exchange(ref _requests, 0), Interlocked.Exchange(ref _bytes, 0));

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _app, null) is not { } app) return;
        await app.StopAsync();
        await app.DisposeAsync();
    }

    private async Task ServeAsync(string posts)
    {
        string probed = Path.Combine(WebRoot, Loader);
        await File.WriteAllTextAsync(probed, $"{{ {timer.Script("visit-probe.mjs")};\n{FurtherProbe} }}\n{await File.ReadAllTextAsync(probed)}");
        await File.WriteAllTextAsync(Path.Combine(WebRoot, "found.js"), timer.Script("visit-founder.mjs"));
        await File.WriteAllTextAsync(Path.Combine(WebRoot, "found.html"), """<!DOCTYPE html><script type="module" src="found.js"></script>""");
        await File.WriteAllTextAsync(Path.Combine(WebRoot, "posts.json"), posts);
        if (other is not null) await other.StartAsync($"http://127.0.0.1:{FreePort()}/", WebRoot, Settings());

        var builder = WebApplication.CreateBuilder(new WebApplicationOptions { EnvironmentName = "Production", WebRootPath = WebRoot });
        builder.Logging.ClearProviders();
        builder.Configuration.AddInMemoryCollection(Settings());
        if (other is null) builder.Services.AddHhsGroupApp(builder.Configuration);

        // As in deploy/group/nginx.conf, the files that the app sends uncompressed get gzip.
        builder.Services.AddResponseCompression(options => options.Providers.Add<GzipCompressionProvider>());
        _app = builder.Build();
        _app.Urls.Add(Address);
        _app.Use(CountAsync).UseResponseCompression();
        if (other is null) _app.MapHhsGroupApp();
        else _app.Run(other.ForwardAsync);
        await _app.StartAsync();
    }

    private async Task CountAsync(HttpContext http, RequestDelegate next)
    {
        Interlocked.Increment(ref _requests);
        var sent = http.Response.Body;
        using var body = new MemoryStream();
        http.Response.Body = body;
        await next(http);
        http.Response.Body = sent;
        Interlocked.Add(ref _bytes, body.Length);
        if (body.Length > 0) await sent.WriteAsync(body.ToArray());
    }

    private Dictionary<string, string?> Settings() => new()
    {
        ["GroupApp:WebFolder"] = WebFolder,
        ["Hhs:data-directory"] = "",
        ["Hhs:journal:provider"] = "memory",
        ["Hhs:listen:0"] = $"ws://127.0.0.1:{FreePort()}",
        ["Hhs:transport:origins:0"] = Address.TrimEnd('/'),
        ["Hhs:relay:members-only"] = "false",
    };

    private void CopyToWebRoot(string source)
    {
        foreach (string file in Directory.EnumerateFiles(source, "*", SearchOption.AllDirectories))
        {
            string copy = Path.Combine(WebRoot, Path.GetRelativePath(source, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy, overwrite: true);
        }
    }

    // The relay's settings must name the site's origin before either listens.
    private static int FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }

    private const string Loader = "group-app-loader.js";
}
