using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.Singleton;
using Akka.Configuration;
using Hhs.Actors;

namespace Hhs.Cluster;

/// <summary>The default settings of a cluster node, in parts, because an app with its own cluster must get as few as possible.</summary>
internal static class ClusterDefaults
{
    private static readonly Config ClusterConf = Read("cluster.conf");

    /// <summary>The defaults of the Akka modules that a node uses.</summary>
    public static Config Modules { get; } = ClusterSharding.DefaultConfig().WithFallback(ClusterSingleton.DefaultConfig());

    /// <summary>All keys of <c>hhs.cluster</c>.</summary>
    public static Config Hhs { get; } = HoconSections.Only(ClusterConf, "hhs").WithFallback(ForHhs(Modules));

    /// <summary>The Akka settings that every node needs.</summary>
    public static Config Required { get; } = HoconSections.Only(ClusterConf, "akka");

    /// <summary>The Akka settings of a cluster that Hhs forms itself.</summary>
    public static Config OwnCluster { get; } = Read("own-cluster.conf");

    /// <summary>Copies Akka's sections for sharding and singletons to those of <c>hhs.cluster</c>.</summary>
    public static Config ForHhs(Config akka) => HoconSections.Move(akka, "akka.cluster.sharding", "hhs.cluster.sharding")
        .SafeWithFallback(HoconSections.Move(akka, "akka.cluster.singleton", "hhs.cluster.singleton"));

    private static Config Read(string file) => ConfigurationFactory.FromResource($"Hhs.Cluster.{file}", typeof(ClusterDefaults).Assembly);
}
