using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Hosting;
using Hhs.Replicas;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Extension methods that add a node and its health check to a .NET host.</summary>
public static class HhsServiceCollectionExtensions
{
    /// <summary>Adds a node that starts and stops with the host, and can be injected as <see cref="HhsNode"/>.</summary>
    /// <param name="services">The host's services.</param>
    /// <param name="configuration">A section with the keys of reference.conf, or the whole configuration, whose section <c>Hhs</c> is then used.</param>
    /// <remarks>
    /// If the node runs in your actor system, the section <c>hhs</c> of its HOCON supplies the keys that this section lacks.
    /// If this section has an unknown key or an invalid value, the host does not start, and an <see cref="OptionsValidationException"/> names the key.
    /// The host also needs <c>data-directory</c>, unless <c>journal:provider</c> names another store, such as <c>memory</c>.
    /// </remarks>
    public static HhsBuilder AddHhs(this IServiceCollection services, IConfiguration configuration)
    {
        var section = SectionConverter.SectionOf(configuration);
        services.AddSingleton(new HhsSection(section));
        services.AddOptions<HhsOptions>().Configure<HostedSettings>((options, settings) => settings.Read(options, section));
        return AddNode(services);
    }

    /// <summary>Adds a node that starts and stops with the host, and can be injected as <see cref="HhsNode"/>.</summary>
    /// <param name="services">The host's services.</param>
    /// <param name="configure">Sets the node's options. They must name a store, such as a <c>DataDirectory</c>, or the host does not start.</param>
    public static HhsBuilder AddHhs(this IServiceCollection services, Action<HhsOptions> configure)
    {
        services.AddOptions<HhsOptions>().Configure<HostedSettings>((options, settings) => settings.ReadHocon(options)).Configure(configure);
        return AddNode(services);
    }

    private static HhsBuilder AddNode(IServiceCollection services)
    {
        services.TryAddSingleton<HostedSettings>();
        services.AddOptions<HhsOptions>()
            .PostConfigure<HostedSettings>((options, settings) => settings.Complete(options))
            .Validate<HostedSettings>(
                (options, settings) => !settings.LacksJoin(options),
                "hhs.cluster alone puts no node into a cluster: call WithHhsCluster in AddAkka, or use ClusterNode.Join and ClusterNode.Configure");
        services.AddLogging();
        // Log only warnings and errors by default, so that the log does not list every peer that connects.
        // This rule is inserted first, so an app's own rule for the category overrides it.
        services.Configure<LoggerFilterOptions>(filter => filter.Rules.Insert(0, new(null, "Hhs.Actors", LogLevel.Warning, null)));
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IExceptionHandler, RefusalHandler>());
        services.TryAddSingleton<HostedNode>();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IHostedService, HostedNode>(provider => provider.GetRequiredService<HostedNode>()));
        services.TryAddSingleton<ServedObjects>();
        services.TryAddSingleton(_ => ConnectionAdmission.ForThisMachine());
        services.TryAddSingleton<INamedObjects>(provider => provider.GetRequiredService<ServedObjects>());
        services.TryAddSingleton(provider => new HhsUsers(provider,
            provider.GetRequiredService<IOptions<HhsLoginOptions>>().Value, provider.GetService<TimeProvider>() ?? TimeProvider.System));
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupFilter, TokenFilter>());
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<CookieAuthenticationOptions>, CookieStamps>());
        // The factory blocks until the node runs, because constructor injection cannot await.
        // The container disposes of its services, but the node must outlive them all.
        // So the container gets a wrapper from Borrow(), and disposing of that wrapper does not stop the node.
        services.TryAddSingleton(provider => provider.GetRequiredService<HostedNode>().NodeAsync(CancellationToken.None).GetAwaiter().GetResult().Borrow());
        services.TryAddSingleton(provider => provider.GetRequiredService<HhsNode>().Attachments);
        services.TryAddSingleton(provider => new HhsStorage(provider.GetRequiredService<HostedNode>(), provider.GetServices<ScrubStep>()));
        services.AddHostedService<PendingStepsService>();
        BrowserComponentGuard.AddIfNeeded(services);
        return new(services);
    }

    /// <summary>Adds a readiness check: the node has started, its store accepts writes, and it can reach the objects of its cluster, if any.</summary>
    /// <param name="checks">The host's health checks.</param>
    /// <param name="name">The name of the check.</param>
    /// <param name="failureStatus">The status to report when the node is not ready, or null for <see cref="HealthStatus.Unhealthy"/>.</param>
    /// <param name="tags">Tags for filtering checks, for example for a <c>/ready</c> endpoint.</param>
    /// <param name="timeout">How long the node may take to respond.</param>
    public static IHealthChecksBuilder AddHhs(
        this IHealthChecksBuilder checks,
        string name = "hhs",
        HealthStatus? failureStatus = null,
        IEnumerable<string>? tags = null,
        TimeSpan? timeout = null) =>
        checks.Add(new(name, provider => new NodeHealthCheck(provider.GetRequiredService<HostedNode>()), failureStatus, tags, timeout));
}
