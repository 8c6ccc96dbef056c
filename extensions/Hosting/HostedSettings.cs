using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Hhs.Actors;
using Hhs.Actors.Journal;
using Hhs.Actors.Settings;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Hhs.Hosting;

/// <summary>Finds the actor system and the settings of the host's node. It also supplies the first and the last step of <see cref="HhsOptions"/>.</summary>
/// <remarks>
/// The settings come from the app's HOCON, the section <c>Hhs</c> and the app's code, and a later source wins.
/// The HOCON is known only when the node starts: the app's code that builds it may itself read the options.
/// </remarks>
internal sealed partial class HostedSettings(IServiceProvider services, ILoggerFactory loggers)
{
    private readonly ILogger _log = loggers.CreateLogger<HostedNode>();
    private volatile ActorSystem? _system;
    private volatile bool _isSystemKnown;

    /// <summary>The node's settings, after <see cref="Resolve"/>.</summary>
    public HhsSettings Value { get; private set; } = null!;

    /// <summary>The app's actor system if the node runs in it, after <see cref="Resolve"/>.</summary>
    public ActorSystem? System => _system;

    private Config Hocon => _system?.Settings.Config ?? Config.Empty;

    private IConfigurationSection? Section => services.GetService<HhsSection>()?.Value;

    /// <exception cref="OptionsValidationException">A key is unknown, a value is invalid, or a restart would lose the data.</exception>
    public void Resolve()
    {
        _system = FindActorSystem();
        _isSystemKnown = true;
        var options = services.GetRequiredService<IOptions<HhsOptions>>().Value;
        if (options.IsPreliminary) options = services.GetRequiredService<IOptionsFactory<HhsOptions>>().Create(Options.DefaultName);
        Value = options.Settings;
        if (WhyNotDurable(Value) is { } why) throw Refusal(why);
        if (!Value.Singletons.IsShared && !string.IsNullOrEmpty(Hocon.GetString("hhs.cluster.listen"))) LogAlone();
    }

    /// <summary>Reads a section, and the HOCON as far as it is known.</summary>
    public void Read(HhsOptions options, IConfiguration section)
    {
        try
        {
            options.Settings = HostConfiguration.Read(section, WithDefaults(Hocon), LogIgnored);
        }
        catch (ConfigurationException wrong)
        {
            throw Refusal(wrong.Message);
        }
    }

    /// <summary>Reads only the HOCON, for an app that has no section. Settings that earlier code has made are kept.</summary>
    public void ReadHocon(HhsOptions options)
    {
        if (_system is not null && options.HasDefaultSettings) Read(options, new ConfigurationBuilder().Build());
    }

    /// <summary>Makes the node part of the cluster if the app has called <c>WithHhsCluster</c>.</summary>
    public void Complete(HhsOptions options)
    {
        options.IsPreliminary = !_isSystemKnown && services.GetService<IServiceProviderIsService>()?.IsService(typeof(AkkaConfigurationBuilder)) == true;
        if (_system?.Settings.Setup.Get<HostsClusterNodeSetup>() is { HasValue: true } cluster) options.Settings = cluster.Value.Join(options.Settings);
    }

    /// <summary>Returns true if the section describes a cluster, but the node would run by itself.</summary>
    public bool LacksJoin(HhsOptions options)
    {
        if (options.Settings.Singletons.IsShared || options.IsPreliminary) return false;
        return Section?.GetSection("cluster").Exists() == true;
    }

    /// <summary>Returns the reason if a restart would lose the node's data or key, and the app has not asked for that. Otherwise returns null.</summary>
    private static string? WhyNotDurable(HhsSettings settings) => settings switch
    {
        { DataDirectory: not null } or { Store: not null } => null,
        { Journal.Provider: JournalProvider.Sqlite } =>
            "Hhs:data-directory is not set, so all data would be lost when the app stops. Set it to a folder that survives deployments. "
            + "For a test or a demo, set Hhs:journal:provider to memory",
        { Journal.Provider: not JournalProvider.Memory, Identity: null, IdentityPath: null } =>
            "The server's private key would be lost when the app stops, and its database is of no use without that key. "
            + "Set Hhs:data-directory or Hhs:identity-file to a place that survives deployments",
        _ => null,
    };

    private static OptionsValidationException Refusal(string reason) => new(Options.DefaultName, typeof(HhsOptions), [reason]);

    private Config WithDefaults(Config hocon) =>
        services.GetService<HhsDefaults>() is { } defaults ? HoconSections.WithoutPlainHhs(hocon).WithFallback(defaults.Value) : hocon;

    // The system must be resolved to find out whether it is meant for the node, because Akka.Hosting runs the app's code only then.
    private ActorSystem? FindActorSystem()
    {
        if (services.GetService<AkkaConfigurationBuilder>() is not { } akka) return null;
        RestoreClusterSettings(akka);
        var system = services.GetRequiredService<ActorSystem>();
        var setup = system.Settings.Setup;
        return setup.Get<HostsNodeSetup>().HasValue || setup.Get<HostsClusterNodeSetup>().HasValue ? system : null;
    }

    // An environment variable HHS gives the section a value. Akka.Hosting's ToHocon then drops all its keys, so ClusterNode.Configure has not seen them.
    private void RestoreClusterSettings(AkkaConfigurationBuilder akka)
    {
        if (Section is not { Value: not null } section || !section.GetSection("cluster").Exists()) return;
        var hocon = akka.Configuration.GetOrElse(Config.Empty);
        if (hocon.HasPath("hhs.cluster")) return;
        var cluster = services.GetRequiredService<IOptions<HhsOptions>>().Value.Settings.Singletons;
        akka.AddHocon(cluster.HoconFor(section, hocon), HoconAddMode.Append);
    }

    [LoggerMessage(4, LogLevel.Warning, "{Key} in the HOCON is ignored, because the section Hhs leads to a store without it. To change it, set it there")]
    private partial void LogIgnored(string key);

    [LoggerMessage(64, LogLevel.Warning, "hhs.cluster.listen is in the HOCON, but the node runs by itself. To join the cluster, call WithHhsCluster")]
    private partial void LogAlone();
}

/// <summary>The section that the app has passed to <c>AddHhs</c>.</summary>
internal sealed record HhsSection(IConfigurationSection Value);

/// <summary>Settings that replace those of reference.conf. The section and the app's HOCON override them.</summary>
internal sealed record HhsDefaults(Config Value);
