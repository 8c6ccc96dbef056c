using System.Net;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Hhs.Actors;

namespace Hhs.Cluster;

/// <summary>Checks that a running actor system suits a cluster node. Only that system shows the result of all of an app's settings.</summary>
internal static class SystemCheck
{
    /// <param name="system">The node's actor system.</param>
    /// <param name="peerFrameBytesMax">The size of the largest message from a peer, which a node passes on to another node.</param>
    /// <exception cref="ConfigurationException">The app's settings and those of Hhs cannot agree. The message names the setting.</exception>
    public static void ThrowIfUnsuitable(ActorSystem system, int peerFrameBytesMax)
    {
        var config = HoconSections.WithoutPlainHhs(system.Settings.Config);
        if (!system.Settings.HasCluster)
            throw new ConfigurationException($"the actor system is in no cluster: {Advice}. Hhs forms the cluster only if hhs.cluster.listen is set");
        if (!config.HasPath("akka.actor.serializers.hhs-relay"))
            throw new ConfigurationException($"the actor system lacks what nodes of a cluster need: {Advice}");
        var settings = ClusterSettings.Of(system);
        SerializerCheck.ThrowIfConflict((ExtendedActorSystem)system, ClusterDefaults.Required);
        CheckTls(system);
        CheckFrameSize(system, peerFrameBytesMax);
        if (ClusterSettings.IsConfigured(config)) CheckAddresses(system);
        // With WithHhsCluster, Hhs inherits none of the app's settings.
        if (system.Settings.Setup.Get<HostsClusterNodeSetup>().HasValue) return;
        var log = Logging.GetLogger(system, typeof(SystemCheck));
        foreach (string warning in InheritedSettings.Warnings(config, settings.Role)) log.Warning("{0}", warning);
    }

    /// <summary>Returns a warning if anybody beyond the loopback interface can connect to the port of an app's own cluster. Otherwise returns null.</summary>
    public static string? ExposureWarning(ActorSystem system)
    {
        var config = system.Settings.Config;
        if (HasTlsTransport(config) || HasAkkasMutualTls(config)) return null;
        string host = config.GetString($"{Tcp}.hostname", "");
        if (IsLoopback(host)) return null;
        return $"THE PORT BETWEEN NODES IS OPEN: it listens on {(host.Length == 0 ? "every address" : host)} without TLS. "
            + "Anybody who reaches it can act as this node, with its identity and its store, and can very likely run code here. "
            + $"Set {ClusterTlsSettings.Section} (docs/operations/cluster-tls.md), or keep it on a network of the nodes alone.";
    }

    private static void CheckTls(ActorSystem system)
    {
        var config = system.Settings.Config;
        if (ClusterTlsSettings.FromConfig(config) is null) return;
        ClusterConfiguration.RefuseOtherTls(config);
        if (Akka.Cluster.Cluster.Get(system).SelfAddress.Protocol != $"akka.{TlsTransport.Scheme}")
            throw new ConfigurationException($"{ClusterTlsSettings.Section} is set, and the actor system listens without TLS: {Advice}");
    }

    private static void CheckFrameSize(ActorSystem system, int peerFrameBytesMax)
    {
        long needed = (long)peerFrameBytesMax + BatchBytesMax;
        long size = system.Settings.Config.GetByteSize($"{Tcp}.maximum-frame-size", null) ?? 0;
        if (size >= needed) return;
        throw new ConfigurationException(
            $"{Tcp}.maximum-frame-size is {size} bytes, and Hhs needs {needed} to pass on a peer's largest message (hhs.transport.frame-bytes-max). "
            + "Akka drops a larger message, and its object then cannot finish its sync. Set it to 64 MiB on each member that runs Hhs");
    }

    private static void CheckAddresses(ActorSystem system)
    {
        if (system.Settings.Config.GetString($"{Tcp}.hostname", "").Length == 0)
            throw new ConfigurationException($"hhs.cluster.listen was set too late to take effect: {Advice}, after you have added that setting");
        var cluster = Akka.Cluster.Cluster.Get(system);
        Address[] seeds = [.. cluster.Settings.SeedNodes, .. LeaseConfiguration.SeedsOf(cluster)];
        if (Array.Find(seeds, seed => seed.System != system.Name) is not { } other) return;
        throw new ConfigurationException(
            $"hhs.cluster.seeds is configured for an actor system named '{other.System}', but this one is named '{system.Name}': "
            + $"pass system: \"{system.Name}\" to WithHhsCluster or ClusterNode.Configure");
    }

    private static bool HasTlsTransport(Config config) => Type.GetType(config.GetString($"{Tcp}.transport-class", "")) == typeof(TlsTransport);

    private static bool HasAkkasMutualTls(Config config) => config.GetBoolean($"{Tcp}.enable-ssl", false)
        && config.GetBoolean($"{Tcp}.ssl.require-mutual-authentication", false)
        && !config.GetBoolean($"{Tcp}.ssl.suppress-validation", false);

    private static bool IsLoopback(string host) =>
        IPAddress.TryParse(host, out var address) ? IPAddress.IsLoopback(address) : string.Equals(host, "localhost", StringComparison.OrdinalIgnoreCase);

    private const string Advice = "build its configuration with ClusterNode.Configure, or call WithHhsCluster";
    private const string Tcp = "akka.remote.dot-netty.tcp";
    // A peer's message can share a batch with about 64 KiB of other messages, and Akka adds an envelope.
    private const int BatchBytesMax = 128 << 10;
}
