extern alias Coop;

using System.Collections.Concurrent;
using Hhs.Actors.Node;
using Hhs.Browser.Tests.Chromium;
using Hhs.Hosting.Tests.Stress;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Browser.Tests.Coop;

/// <summary>The site and the relay of samples/Coop, at addresses that a test can cut off.</summary>
internal sealed class CoopApp : WebApplicationFactory<Coop::Program>
{
    private readonly PortForwarder _site = new();
    private readonly PortForwarder _relay = new();

    public string Address => $"http://127.0.0.1:{_site.Port}";

    public string RelayUrl => $"ws://127.0.0.1:{_relay.Port}";

    /// <summary>The relay's folder. By default, it keeps its data in memory.</summary>
    public string DataDirectory { get; init; } = "";

    /// <summary>Gets the path of each request, which waits for the result.</summary>
    public Func<string, Task> BeforeRequest { get; set; } = _ => Task.CompletedTask;

    /// <summary>Texts that the site serves instead of its files, by their paths, as after a developer's edit.</summary>
    public ConcurrentDictionary<string, string> Edits { get; } = new();

    public string RelayQuota { get; init; } = "256 MiB";

    /// <summary>In development, a page asks for a new release before it starts. In production, it starts from its kept release.</summary>
    public string Environment { get; init; } = "Development";

    public string? WebFolder { get; init; } = Site.Folder;

    /// <summary>A deployment whose addresses this one takes, with a new relay.</summary>
    public CoopApp Replaces
    {
        init
        {
            _site.Dispose();
            _relay.Dispose();
            (_site, _relay) = (value._site, value._relay);
        }
    }

    /// <summary>Settings of the app that replace those of this class.</summary>
    public (string Key, string Value)[] Settings { get; init; } = [];

    public void Start()
    {
        UseKestrel(0);
        StartServer();
        Connect();
    }

    public void Connect() => ForwardTo(ClientOptions.BaseAddress.Port, RelayPort);

    public void Disconnect() => ForwardTo(0, 0);

    /// <summary>Lets the devices send so many bytes to the relay, and then cuts it off.</summary>
    public Task ConnectForAsync(long bytes) => _relay.ForwardSomeAsync(RelayPort, bytes);

    public void ForwardTo(int sitePort, int relayPort)
    {
        _site.ForwardTo(sitePort);
        _relay.ForwardTo(relayPort);
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        _site.Dispose();
        _relay.Dispose();
    }

    private int RelayPort => Services.GetRequiredService<HhsNode>().Peers.Listening[0].Port;

    protected override void ConfigureWebHost(IWebHostBuilder builder) => builder
        .UseEnvironment(Environment)
        .UseContentRoot(Checkout.At("samples/Coop"))
        .UseSetting("GroupApp:WebFolder", WebFolder)
        .ConfigureServices((host, _) => host.HostingEnvironment.WebRootFileProvider = new EditedFiles(Edits, host.HostingEnvironment.WebRootFileProvider))
        .ConfigureServices(services => services.AllowMemoryStore().AddSingleton<IStartupFilter>(new RequestHook(this)))
        .UseSetting("Hhs:relay:object-bytes-max", RelayQuota)
        .UseSetting("Hhs:data-directory", DataDirectory)
        .UseSetting("Hhs:listen:0", "ws://127.0.0.1:0")
        .UseSetting("Hhs:announce:0", RelayUrl)
        .UseSetting("Hhs:transport:origins:0", Address)
        .UseSetting("Logging:LogLevel:Default", "Error")
        .UseSetting("Logging:LogLevel:Microsoft.Hosting.Lifetime", "Error")
        .UseConfiguration(new ConfigurationBuilder().AddInMemoryCollection(Settings.ToDictionary(one => one.Key, string? (one) => one.Value)).Build());

    private sealed class RequestHook(CoopApp coop) : IStartupFilter
    {
        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app => next(app.Use(async (context, serve) =>
        {
            await coop.BeforeRequest(context.Request.Path);
            await serve(context);
        }));
    }
}
