using System.Net;
using System.Net.Sockets;
using Hhs.Browser.Tests;
using Hhs.Browser.Tests.Chromium;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;

namespace Hhs.Bench.ReturnVisit;

/// <summary>The site and the relay of the template <c>hhs-group</c>, with the probe in front of the page's first script.</summary>
internal sealed class TemplateSite(string name, string folder, VisitTimer timer) : IAsyncDisposable
{
    private WebApplication? _app;
    private int _requests;

    public string Name => name;

    public string Address { get; } = $"http://127.0.0.1:{FreePort()}/";

    private string WebRoot => Path.Combine(folder, name);

    public Task StartAsync(string posts)
    {
        CopyToWebRoot(Checkout.At(TemplateFiles));
        File.Copy(Path.Combine(Site.Folder!, Loader), Path.Combine(WebRoot, Loader));
        return ServeAsync(posts);
    }

    /// <summary>Returns the number of requests since the last call.</summary>
    public int TakeRequests() => Interlocked.Exchange(ref _requests, 0);

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _app, null) is not { } app) return;
        await app.StopAsync();
        await app.DisposeAsync();
    }

    private async Task ServeAsync(string posts)
    {
        string probed = Path.Combine(WebRoot, Loader);
        await File.WriteAllTextAsync(probed, $"{{ {timer.Script("visit-probe.mjs")} }}\n{await File.ReadAllTextAsync(probed)}");
        await File.WriteAllTextAsync(Path.Combine(WebRoot, "found.js"), timer.Script("visit-founder.mjs"));
        await File.WriteAllTextAsync(Path.Combine(WebRoot, "found.html"), """<!DOCTYPE html><script type="module" src="found.js"></script>""");
        await File.WriteAllTextAsync(Path.Combine(WebRoot, "posts.json"), posts);

        var builder = WebApplication.CreateBuilder(new WebApplicationOptions { EnvironmentName = "Production", WebRootPath = WebRoot });
        builder.Logging.ClearProviders();
        builder.Configuration.AddInMemoryCollection(SettingsFor(Site.Folder!));
        builder.Services.AddHhsGroupApp(builder.Configuration);
        _app = builder.Build();
        _app.Urls.Add(Address);
        _app.Use((http, next) =>
        {
            Interlocked.Increment(ref _requests);
            return next(http);
        });
        _app.MapHhsGroupApp();
        await _app.StartAsync();
    }

    private Dictionary<string, string?> SettingsFor(string library) => new()
    {
        ["GroupApp:WebFolder"] = library,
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
    private const string TemplateFiles = "samples/Templates/Group/wwwroot";
}
