using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Hhs.Actors;

namespace Hhs.Cluster;

/// <summary>Settings of a cluster. HOCON: <c>hhs.cluster</c>; cluster.conf explains each key.</summary>
internal sealed record ClusterSettings(int NumberOfShards, TimeSpan PollInterval, TimeSpan LostAfter, TimeSpan LeftAfterFenced, TimeSpan LeaseTimeout)
    : IExtension
{
    /// <summary>The delays of reports to other nodes. No key sets them.</summary>
    public BatchDelays BatchDelays { get; init; } = BatchDelays.Default;

    /// <summary>The role of the members that hold objects and singletons, or null for all members.</summary>
    public string? Role { get; init; }

    public string RegionName { get; init; } = "";

    /// <summary>The section that has the keys of <c>akka.cluster.sharding</c>.</summary>
    public Config Sharding { get; init; } = Config.Empty;

    /// <summary>The section that has the keys of <c>akka.cluster.singleton</c>.</summary>
    public Config Singleton { get; init; } = Config.Empty;

    public bool HoldsObjects(Member member) => Role is null || member.HasRole(Role);

    /// <summary>Returns the settings of a running actor system. They are read once.</summary>
    /// <exception cref="ConfigurationException">A key is unknown, or a value is invalid. The message names the key.</exception>
    public static ClusterSettings Of(ActorSystem system) => system.WithExtension<ClusterSettings, Provider>();

    /// <summary>Returns true if the configuration sets <c>hhs.cluster.listen</c>.</summary>
    public static bool IsConfigured(Config config) => config.GetString("hhs.cluster.listen") is { Length: > 0 };

    /// <summary>Translates <c>hhs.cluster.listen</c> and <c>hhs.cluster.seeds</c> to Akka's keys. The result is empty if <c>listen</c> is not set.</summary>
    /// <param name="config">The configuration to read.</param>
    /// <param name="scheme">The address scheme: <c>akka.tcp</c> or <c>akka.ssl.tcp</c>.</param>
    /// <param name="system">The name of the nodes' actor systems.</param>
    /// <exception cref="ConfigurationException">An address is invalid, or there are neither seeds nor a discovery method.</exception>
    public static Config AkkaAddresses(Config config, string scheme, string system)
    {
        if (!IsConfigured(config)) return Config.Empty;
        var self = ClusterAddress.Parse(config.GetString("hhs.cluster.listen"), "hhs.cluster.listen");
        var seeds = config.GetStringList("hhs.cluster.seeds").Select(seed => ClusterAddress.Parse(seed, "hhs.cluster.seeds")).ToArray();
        if (seeds.Length == 0 && !config.HasPath("akka.discovery.method"))
        {
            throw new ConfigurationException(
                $"hhs.cluster.seeds is empty: name the seed nodes ({self}, if this is the first node of all), or set akka.discovery.method");
        }
        return ConfigurationFactory.ParseString(
            $$"""
            akka.remote.dot-netty.tcp { hostname = "{{self.Host}}", port = {{self.Port}} }
            akka.cluster.seed-nodes = [{{string.Join(", ", seeds.Select(seed => $"\"{scheme}://{system}@{seed}\""))}}]
            """);
    }

    /// <summary>Reads the settings from the section <c>hhs.cluster</c> of a configuration.</summary>
    /// <exception cref="ConfigurationException">A key is unknown, or a value is invalid. The message names the key.</exception>
    public static ClusterSettings FromConfig(Config config)
    {
        config = HoconSections.WithoutPlainHhs(config);
        UnknownKeys.ThrowIfAny(config, ClusterDefaults.Hhs, "hhs.cluster", "cluster.conf");
        config = config.WithFallback(ClusterDefaults.Hhs);
        var read = new ConfigReader(config);
        return new(
            read.Count("hhs.cluster.number-of-shards"),
            read.Time("hhs.cluster.look-again"),
            read.Time("hhs.cluster.lost-after"),
            read.Time("hhs.cluster.left-after-fenced"),
            read.Time("hhs.cluster.lease-timeout"))
        {
            Role = config.GetString("hhs.cluster.role") is { Length: > 0 } role ? role : DefaultRole(config),
            RegionName = config.GetString("hhs.cluster.region-name") is { Length: > 0 } name
                ? name
                : throw new ConfigurationException("hhs.cluster.region-name is empty: give a name, such as hhs-objects"),
            Sharding = config.GetConfig("hhs.cluster.sharding"),
            Singleton = config.GetConfig("hhs.cluster.singleton"),
        };
    }

    // The app's default role for shard regions also applies to Hhs if hhs.cluster.role is empty.
    private static string? DefaultRole(Config config) => config.GetString("akka.cluster.sharding.role") is { Length: > 0 } role ? role : null;

    private sealed class Provider : ExtensionIdProvider<ClusterSettings>
    {
        public override ClusterSettings CreateExtension(ExtendedActorSystem system)
        {
            var setup = system.Settings.Setup.Get<HostsClusterNodeSetup>();
            var config = HoconSections.WithoutPlainHhs(system.Settings.Config);
            var overrides = setup.HasValue ? setup.Value.Overrides : InheritedSettings.Tuning(config);
            return FromConfig(overrides.WithFallback(config));
        }
    }
}
