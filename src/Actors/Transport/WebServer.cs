using System.Diagnostics;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Hhs.Actors;

/// <summary>Standalone Kestrel server for a node's listeners.</summary>
/// <remarks>
/// It runs without the ASP.NET Core host. A host would take over Ctrl-C and SIGTERM, and would read the appsettings.json and environment of
/// the app that embeds the node. Development tools that look for the app's host could also pick this one by mistake.
/// </remarks>
internal sealed class WebServer : IAsyncDisposable
{
    private readonly ServiceProvider _services;
    private readonly IServer _server;

    private WebServer(ServiceProvider services) => (_services, _server) = (services, services.GetRequiredService<IServer>());

    /// <summary>The first listening address, with the port that was actually bound.</summary>
    public Uri Address => new(_server.Features.Get<IServerAddressesFeature>()!.Addresses.First());

    /// <summary>Starts the server. The task completes when the server is listening.</summary>
    /// <exception cref="IOException">An address is in use.</exception>
    /// <exception cref="System.Net.Sockets.SocketException">An address does not belong to this machine.</exception>
    public static async Task<WebServer> StartAsync(Action<KestrelServerOptions> configure, RequestDelegate handler)
    {
        var collector = new ServiceCollector();
        collector.Services.AddOptions().AddMetrics().AddSingleton<ILoggerFactory>(NullLoggerFactory.Instance);
        collector.Services.AddSingleton<DiagnosticSource>(new NullDiagnosticSource());
        collector.UseKestrelCore().ConfigureKestrel(configure);
        var server = new WebServer(collector.Services.BuildServiceProvider());
        try
        {
            await server._server.StartAsync(new Application(handler), CancellationToken.None).ConfigureAwait(false);
            return server;
        }
        catch
        {
            await server._services.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Stops listening, and aborts the connections that are still open after one second.</summary>
    public async ValueTask DisposeAsync()
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(1));
        await _server.StopAsync(timeout.Token).ConfigureAwait(false);
        await _services.DisposeAsync().ConfigureAwait(false);
    }

    private sealed class Application(RequestDelegate handler) : IHttpApplication<HttpContext>
    {
        public HttpContext CreateContext(IFeatureCollection features) => new DefaultHttpContext(features);

        public Task ProcessRequestAsync(HttpContext context) => handler(context);

        public void DisposeContext(HttpContext context, Exception? exception)
        {
        }
    }

    private sealed class NullDiagnosticSource : DiagnosticSource
    {
        public override bool IsEnabled(string name) => false;

        public override void Write(string name, object? value)
        {
        }
    }

    // Kestrel's services can be registered only through an IWebHostBuilder. This minimal builder just collects the registrations.
    private sealed class ServiceCollector : IWebHostBuilder
    {
        public ServiceCollection Services { get; } = [];

        public IWebHostBuilder ConfigureServices(Action<IServiceCollection> configure)
        {
            configure(Services);
            return this;
        }

        public IWebHostBuilder ConfigureServices(Action<WebHostBuilderContext, IServiceCollection> configure)
        {
            configure(new(), Services);
            return this;
        }

        public IWebHostBuilder ConfigureAppConfiguration(Action<WebHostBuilderContext, IConfigurationBuilder> configure) => throw new UnreachableException();

        public string? GetSetting(string key) => null;

        public IWebHostBuilder UseSetting(string key, string? value) => throw new UnreachableException();

#pragma warning disable ASPDEPR008   // The interface requires this obsolete member.
        public IWebHost Build() => throw new UnreachableException();
#pragma warning restore ASPDEPR008
    }
}
