using Akka.Configuration;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Hosting;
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

/// <summary>Adds a node to a host.</summary>
public static class HhsServiceCollectionExtensions
{
    /// <summary>Adds a node that starts and ends with the host, and can be injected as <see cref="HhsNode"/>.</summary>
    /// <param name="services">The host's services.</param>
    /// <param name="configuration">The section with the keys of reference.conf, or the whole configuration, of which the section <c>Hhs</c> is taken.</param>
    /// <remarks>
    /// A host with a key that is not known, or with a value that makes no sense, does not start: an <see cref="OptionsValidationException"/> names the key.
    /// </remarks>
    public static HhsBuilder AddHhs(this IServiceCollection services, IConfiguration configuration)
    {
        var section = configuration as IConfigurationSection ?? configuration.GetSection("Hhs");
        services.AddOptions<HhsOptions>().Validate(options => options.Settings.Singletons.IsShared || !section.GetSection("cluster").Exists(),
            "hhs.cluster alone puts no node into a cluster: add options.Settings = ClusterNode.Join(options.Settings), "
            + "and WithHhs() in an actor system that ClusterNode.Configure has configured");
        return services.AddHhs(options =>
        {
            try
            {
                options.Settings = HostConfiguration.Read(section);
            }
            catch (ConfigurationException wrong)
            {
                throw new OptionsValidationException(Options.Options.DefaultName, typeof(HhsOptions), [wrong.Message]);
            }
        });
    }

    /// <summary>Adds a node that starts and ends with the host, and can be injected as <see cref="HhsNode"/>.</summary>
    /// <param name="services">The host's services.</param>
    /// <param name="configure">Sets how it runs.</param>
    public static HhsBuilder AddHhs(this IServiceCollection services, Action<HhsOptions> configure)
    {
        services.AddOptions<HhsOptions>().Configure(configure).ValidateOnStart();
        services.AddLogging();
        // That a peer has come or gone is told to whoever asks for it; a rule of the host's own for this name comes later, and counts.
        services.Configure<LoggerFilterOptions>(filter => filter.Rules.Insert(0, new(null, "Hhs.Actors", LogLevel.Warning, null)));
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IExceptionHandler, RefusalHandler>());
        services.TryAddSingleton<HostedNode>();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IHostedService, HostedNode>(provider => provider.GetRequiredService<HostedNode>()));
        services.TryAddSingleton<ServedObjects>();
        services.TryAddSingleton<INamedObjects>(provider => provider.GetRequiredService<ServedObjects>());
        services.TryAddSingleton(provider => new HhsUsers(provider.GetRequiredService<HostedNode>(), provider.GetRequiredService<ServedObjects>(),
            provider.GetRequiredService<IOptions<HhsLoginOptions>>().Value, provider.GetService<TimeProvider>() ?? TimeProvider.System));
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupFilter, TokenFilter>());
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<CookieAuthenticationOptions>, CookieStamps>());
        // A constructor cannot wait otherwise. The container disposes of what it gives out, and the node is to end last.
        services.TryAddSingleton(provider => provider.GetRequiredService<HostedNode>().NodeAsync(CancellationToken.None).GetAwaiter().GetResult().Borrow());
        services.TryAddSingleton(provider => provider.GetRequiredService<HhsNode>().Attachments);
        return new(services);
    }

    /// <summary>Adds a check that the node is ready: it has started, its store takes writes, and it is up in its cluster, if it is one of several.</summary>
    /// <param name="checks">The host's health checks.</param>
    /// <param name="name">What the check is called.</param>
    /// <param name="failureStatus">What is told when the node is not ready; null for <see cref="HealthStatus.Unhealthy"/>.</param>
    /// <param name="tags">Tells checks apart, such as those for <c>/ready</c>.</param>
    /// <param name="timeout">How long the node may take to answer.</param>
    public static IHealthChecksBuilder AddHhs(
        this IHealthChecksBuilder checks,
        string name = "hhs",
        HealthStatus? failureStatus = null,
        IEnumerable<string>? tags = null,
        TimeSpan? timeout = null) =>
        checks.Add(new(name, provider => new NodeHealthCheck(provider.GetRequiredService<HostedNode>()), failureStatus, tags, timeout));
}
