using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting;

/// <summary>Creates the server's Razor components, and refuses those that expect the browser's peer. Source: docs/platforms/blazor.md.</summary>
/// <remarks>
/// Prerendering and InteractiveAuto run the components of a WebAssembly project on the server.
/// There they would get the server's own collections, to which neither the access callback nor the rules apply.
/// </remarks>
internal sealed partial class BrowserComponentGuard(IServiceProvider services, BrowserDependencies dependencies) : IComponentActivator
{
    /// <summary>Adds the guard to an app that has the package Hhs.Blazor, through its client project.</summary>
    public static void AddIfNeeded(IServiceCollection services)
    {
        if (Type.GetType($"Microsoft.Extensions.DependencyInjection.HhsPeerServiceCollectionExtensions, {BrowserDependencies.Package}") is null) return;
        services.TryAddSingleton(new BrowserDependencies(services));
        services.TryAddTransient<IComponentActivator, BrowserComponentGuard>();
        services.AddHostedService<GuardCheckService>();
        // Without this, other code that asks for the peer would only learn that it is not registered.
        var peer = Type.GetType("Hhs.Peer.HhsPeer, Hhs.Peer", throwOnError: true)!;
        services.TryAddScoped(peer, _ => throw new InvalidOperationException($"HhsPeer is in the browser, but this code runs on the server. {Remedy}"));
    }

    public IComponent CreateInstance(Type componentType)
    {
        if (dependencies.FindPeerService(componentType) is not { } service) return (IComponent)ActivatorUtilities.CreateInstance(services, componentType);
        string why = $"{componentType.Name} needs the browser's {service.Name.Split('`')[0]}, but runs on the server (prerendering, InteractiveServer or "
            + $"InteractiveAuto), where it would not have the user's rights. {Remedy}";
        // Blazor ends a circuit whose first component cannot be created, and logs the reason only at the level Debug.
        LogRefused(services.GetRequiredService<ILogger<HhsUsers>>(), why);
        throw new InvalidOperationException(why);
    }

    [LoggerMessage(61, LogLevel.Error, "{Reason}")]
    private static partial void LogRefused(ILogger log, string reason);

    private const string Remedy = "Give the component \"@rendermode @(new InteractiveWebAssemblyRenderMode(prerender: false))\". "
        + "Or inject an interface of your own, whose implementation in the server's project checks the user's rights.";
}
