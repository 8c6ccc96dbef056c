using Akka.Actor;
using Akka.Configuration;
using Hhs.Actors;
using Hhs.Actors.Settings;
using Microsoft.Extensions.Configuration;

namespace Hhs.Cluster;

/// <summary>Builds the actor system configuration of a cluster node. It refuses settings that would later fail without a clear error.</summary>
internal static class ClusterConfiguration
{
    /// <summary>See <see cref="ClusterNode.Reference"/>.</summary>
    public static Config Reference { get; } = ClusterDefaults.OwnCluster
        .WithFallback(ClusterDefaults.Required).WithFallback(ClusterDefaults.Hhs).WithFallback(ClusterDefaults.Modules);

    /// <summary>Builds the configuration of an actor system that runs only Hhs.</summary>
    /// <exception cref="ConfigurationException">See <see cref="ClusterNode.Configure"/>.</exception>
    public static Config ForOwnSystem(Config own) =>
        // No other region runs there, so Akka's own sections are meant for Hhs too.
        Build(own.SafeWithFallback(ClusterDefaults.ForHhs(own)), Reference, "hhs", isOwnCluster: true);

    /// <summary>See <see cref="ClusterNode.Configure"/>.</summary>
    public static Config ForApp(Config own, string system)
    {
        var guest = ClusterProvider.WithFallback(ClusterDefaults.Required).WithFallback(ClusterDefaults.Modules);
        // The section's keys were lost in a conversion. The host adds them later, so no default may hide them.
        if (HoconSections.HasPlainHhs(own)) return HoconSections.WithoutPlainHhs(own).WithFallback(guest);
        bool isOwnCluster = ClusterSettings.IsConfigured(own);
        return Build(own, isOwnCluster ? Reference : guest.WithFallback(ClusterDefaults.Hhs), system, isOwnCluster);
    }

    /// <summary>Returns the keys of <c>hhs.cluster</c> that a section of a host's configuration sets.</summary>
    public static Config ClusterKeys(IConfiguration section) => HoconSections.Only(Convert(section), "hhs.cluster");

    /// <summary>Returns the Akka settings to append to a host's HOCON.</summary>
    /// <remarks>The result has no defaults of <c>hhs</c>, because they would hide the settings that the app appends later.</remarks>
    public static Config ForHost(IConfiguration section, Config app, string system)
    {
        var own = Convert(section).WithFallback(HoconSections.WithoutPlainHhs(app));
        _ = ClusterSettings.FromConfig(own);   // The call throws if a setting is invalid.
        if (ClusterSettings.IsConfigured(own)) return HoconSections.Only(Build(own, Reference, system, isOwnCluster: true), "akka");
        if (ClusterTlsSettings.FromConfig(own) is null) return ClusterDefaults.Required;
        return HoconSections.Only(Build(own, ClusterDefaults.Required, system, isOwnCluster: false), "akka");
    }

    private static Config Convert(IConfiguration section) => SectionConverter.ToConfig(section, ClusterDefaults.Hhs.WithFallback(HhsSettings.Reference));

    private static Config Build(Config own, Config defaults, string system, bool isOwnCluster)
    {
        var all = own.WithFallback(defaults).WithFallback(HhsSettings.Reference);
        _ = ClusterSettings.FromConfig(all);   // The call throws if a setting is invalid.
        bool tls = ClusterTlsSettings.FromConfig(all) is { } settings && CheckCertificates(settings);
        string scheme = tls ? $"akka.{TlsTransport.Scheme}" : "akka.tcp";
        all = ClusterSettings.AkkaAddresses(all, scheme, system).WithFallback(all);
        RefuseOtherTls(all);
        RefuseSeedsOfAnotherScheme(all, scheme);
        all = LeaseConfiguration.AddTo(all, own);
        // The cluster of an app can have members without the identity, so it keeps the app's transport.
        return tls || isOwnCluster ? ConfigurationFactory.ParseString(Transport).WithFallback(all) : all;
    }

    private static bool CheckCertificates(ClusterTlsSettings settings)
    {
        _ = new NodeCertificate(settings);   // The constructor throws if a file is missing or invalid.
        return true;
    }

    // Akka's built-in TLS is refused, because its certificate checks are insufficient. See docs/internals/decisions.md.
    public static void RefuseOtherTls(Config all)
    {
        if (all.GetBoolean("akka.remote.dot-netty.tcp.enable-ssl", false))
        {
            throw new ConfigurationException(
                $"akka.remote.dot-netty.tcp.enable-ssl: TLS between nodes is configured by {ClusterTlsSettings.Section} (certificate, key, ca), and not here");
        }
        if (!all.GetStringList("akka.remote.enabled-transports", [Section]).SequenceEqual([Section], StringComparer.Ordinal))
            throw new ConfigurationException($"akka.remote.enabled-transports: nodes support only {Section}");
    }

    private static void RefuseSeedsOfAnotherScheme(Config all, string scheme)
    {
        foreach (string seed in all.GetStringList("akka.cluster.seed-nodes", []))
        {
            int end = seed.IndexOf("://", StringComparison.Ordinal);
            string expected = $"{scheme}://{(end < 0 ? "SYSTEM@HOST:PORT" : seed[(end + 3)..])}";
            if (seed != expected)
            {
                throw new ConfigurationException(
                    $"akka.cluster.seed-nodes: '{seed}' must be '{expected}', since {ClusterTlsSettings.Section} is {(scheme == "akka.tcp" ? "not " : "")}set");
            }
            if (!ActorPath.TryParseAddress(seed, out var address) || address.Host is null || address.Port is null)
                throw new ConfigurationException($"akka.cluster.seed-nodes: '{seed}' is not an address, such as {scheme}://hhs@10.0.0.1:4053");
        }
    }

    private static Config ClusterProvider => ConfigurationFactory.ParseString("akka.actor.provider = cluster");

    private const string Section = "akka.remote.dot-netty.tcp";

    private static readonly string Transport =
        $"{Section}.transport-class = \"{typeof(TlsTransport).FullName}, {typeof(TlsTransport).Assembly.GetName().Name}\"";
}
