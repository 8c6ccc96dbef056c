using System.Collections.Concurrent;
using Hhs.Actors.Collections;
using Hhs.BlazorClient;
using Hhs.Hosting;
using Hhs.Peer;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Hhs.Browser.Tests.Blazor;

/// <summary>The components of a WebAssembly project on a server, as prerendering and InteractiveAuto run them.</summary>
public sealed class PrerenderingTests
{
    private readonly EventLog _log = new();

    [Theory(Timeout = Hang.Test), InlineData(false), InlineData(true)]
    public async Task A_component_that_needs_the_peer_or_a_collection_fails_with_the_remedy(bool isRegistrationShared)
    {
        using var host = await StartAsync(services =>
        {
            if (isRegistrationShared) ClientServices.Add(services);
            services.AddScoped<INotes, BrowserNotes>();
        });
        await using var scope = host.Services.CreateAsyncScope();
        foreach (var component in (Type[])[typeof(WithPeer), typeof(WithMap), typeof(WithMapOfBase), typeof(WithService)])
            AssertRemedy(await Assert.ThrowsAsync<InvalidOperationException>(() => RenderAsync(scope.ServiceProvider, component)));
        AssertRemedy(Assert.Throws<InvalidOperationException>(scope.ServiceProvider.GetRequiredService<HhsPeer>));
        Assert.Equal([61, 61, 61, 61], _log.Ids);
        await host.StopAsync();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_servers_own_components_and_services_get_its_collections()
    {
        using var host = await StartAsync(services => services.AddScoped<INotes, ServerNotes>());
        await using var scope = host.Services.CreateAsyncScope();
        Assert.Equal("server", await RenderAsync(scope.ServiceProvider, typeof(WithService)));
        Assert.NotEmpty(await RenderAsync(scope.ServiceProvider, typeof(ServerPage)));
        await host.StopAsync();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_server_warns_if_another_library_creates_the_components()
    {
        using var host = await StartAsync(services => services.AddSingleton<IComponentActivator, OtherActivator>());
        Assert.Equal([62], _log.Ids);
        await host.StopAsync();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_shared_registration_fails_with_the_remedy_on_a_server_without_a_node()
    {
        var services = new ServiceCollection();
        ClientServices.Add(services);
        await using var provider = services.BuildServiceProvider();
        AssertRemedy(await Assert.ThrowsAsync<InvalidOperationException>(() => RenderAsync(provider, typeof(WithMap))));
    }

    private async Task<IHost> StartAsync(Action<IServiceCollection> addServices)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AllowMemoryStore().AddHhs(new ConfigurationBuilder().Build()).AddMap<Note>("notes");
        builder.Services.AddSingleton<ILogger<HhsUsers>>(_log);
        addServices(builder.Services);
        var host = builder.Build();
        await host.StartAsync();
        return host;
    }

    private static async Task<string> RenderAsync(IServiceProvider services, Type component)
    {
        await using var renderer = new HtmlRenderer(services, NullLoggerFactory.Instance);
        return await renderer.Dispatcher.InvokeAsync(async () => (await renderer.RenderComponentAsync(component)).ToHtmlString());
    }

    private static void AssertRemedy(Exception failure) => Assert.Contains("prerender: false", failure.Message, StringComparison.Ordinal);

    private sealed class EventLog : ILogger<HhsUsers>
    {
        public ConcurrentQueue<int> Ids { get; } = new();

        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Ids.Enqueue(eventId.Id);
    }

    private sealed class OtherActivator : IComponentActivator
    {
        public IComponent CreateInstance(Type componentType) => (IComponent)Activator.CreateInstance(componentType)!;
    }

    private sealed class ServerPage : WithMap;

    private sealed class ServerNotes(IReplicatedMap<Note> map) : INotes
    {
        public string Source => map is null ? "" : "server";
    }
}
