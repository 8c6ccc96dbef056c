extern alias Coop;

using System.Collections.Concurrent;
using Hhs.Actors.Node;
using Hhs.Browser.Tests.Chromium;
using Hhs.Hosting.Tests.Stress;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Browser.Tests.Coop;

/// <summary>The site and the relay of samples/Coop, at addresses that a test can cut off.</summary>
internal sealed class CoopApp : WebApplicationFactory<Coop::Program>
{
    private readonly PortForwarder _site = new();
    private readonly PortForwarder _relay = new();

    public string Address => $"http://127.0.0.1:{_site.Port}";

    /// <summary>Texts that the site serves instead of its files, by their paths, as after a developer's edit.</summary>
    public ConcurrentDictionary<string, string> Edits { get; } = new();

    public string RelayQuota { get; init; } = "256 MiB";

    public void Start()
    {
        UseKestrel(0);
        StartServer();
        Connect();
    }

    public void Connect()
    {
        _site.ForwardTo(ClientOptions.BaseAddress.Port);
        _relay.ForwardTo(Services.GetRequiredService<HhsNode>().Peers.Listening[0].Port);
    }

    public void Disconnect()
    {
        _site.ForwardTo(0);
        _relay.ForwardTo(0);
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        _site.Dispose();
        _relay.Dispose();
    }

    protected override void ConfigureWebHost(IWebHostBuilder builder) => builder
        .UseContentRoot(Checkout.At("samples/Coop"))
        .UseSetting("WebFolder", Site.Folder)
        .ConfigureServices(services => services.AddSingleton<IStartupFilter>(new EditedFiles(Edits)))
        .UseSetting("Hhs:relay:object-bytes-max", RelayQuota)
        .UseSetting("Hhs:data-directory", "")
        .UseSetting("Hhs:listen:0", "ws://127.0.0.1:0")
        .UseSetting("Hhs:announce:0", $"ws://127.0.0.1:{_relay.Port}")
        .UseSetting("Hhs:transport:origins:0", Address)
        .UseSetting("Logging:LogLevel:Default", "Error")
        .UseSetting("Logging:LogLevel:Microsoft.Hosting.Lifetime", "Error");

    private sealed class EditedFiles(IReadOnlyDictionary<string, string> edits) : IStartupFilter
    {
        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app => next(app.Use(ServeAsync));

        private Task ServeAsync(HttpContext context, RequestDelegate next)
        {
            string path = context.Request.Path;
            if (!edits.TryGetValue(path, out string? text)) return next(context);
            context.Response.Headers.CacheControl = "no-cache";
            context.Response.ContentType = Path.GetExtension(path) == ".js" ? "text/javascript" : "application/json";
            return context.Response.WriteAsync(text);
        }
    }
}
