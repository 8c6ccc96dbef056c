using Akka.Actor;
using Akka.Configuration;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;

namespace Hhs.Cluster;

/// <summary>Entry point for running several nodes of one operator as an Akka.NET cluster that acts as one peer.</summary>
/// <remarks>
/// The nodes share one identity (<see cref="HhsSettings.Identity"/>) and one store (PostgreSQL, or <see cref="HhsSettings.Store"/>).
/// Each object runs on one node at a time, but peers and the host app can reach every object through any node.
/// If all nodes have the same <see cref="HhsSettings.Relay"/> settings, they form one relay.
/// A single node then decides which objects the relay hosts, for which users and for how long. Source: docs/internals/decisions.md.
/// </remarks>
public static class ClusterNode
{
    /// <summary>
    /// The default configuration: cluster.conf, own-cluster.conf and the defaults of the Akka modules that they use.
    /// To create an actor system, use <see cref="Configure"/>.
    /// </summary>
    public static Config Reference => ClusterConfiguration.Reference;

    /// <summary>Builds the configuration for the actor system of a cluster node, including the defaults of all keys.</summary>
    /// <remarks>
    /// Pass the result to <c>ActorSystem.Create(name, config)</c> or <c>BootstrapSetup.Create().WithConfig(config)</c>. No other Setup is needed.
    /// With <c>hhs.cluster.listen</c>, Hhs forms the cluster, and adds own-cluster.conf. Otherwise the cluster is yours, and keeps Akka's defaults.
    /// Your timeouts and limits in <c>akka.cluster.sharding</c> and <c>akka.cluster.singleton</c> apply to Hhs too, unless you set them in <c>hhs.cluster</c>.
    /// A value that equals Akka's default counts as not set. A limit on rebalancing that Akka would ignore causes a warning.
    /// A cluster that Hhs forms uses TLS, and admits only nodes with the shared identity. So start the node right after its actor system.
    /// If <c>hhs.cluster.tls</c> is set, the nodes of any cluster use TLS, and accept only nodes with a certificate from the authority in that section.
    /// This method reads and checks the certificates.
    /// With <c>hhs.cluster.seeds</c> and the provider <c>postgresql</c>, a lease in the store decides which node forms the cluster, and which of two
    /// equal halves goes on. Your own split-brain strategy, downing provider or discovery method turns the lease off.
    /// </remarks>
    /// <param name="own">
    /// Your configuration with the cluster's addresses: <c>hhs.cluster.listen</c> and <c>seeds</c>, or <c>akka.remote</c> and <c>akka.cluster.seed-nodes</c>.
    /// </param>
    /// <param name="system">The name of the actor system, which must be the same on all nodes.</param>
    /// <exception cref="ConfigurationException">
    /// A key of <c>hhs.cluster</c> is unknown, a certificate cannot be used, or a seed node's scheme does not match the TLS setting.
    /// </exception>
    public static Config Configure(Config own, string system = "hhs") => ClusterConfiguration.ForApp(own, system);

    /// <summary>
    /// Returns a copy of the settings that makes the node part of a cluster.
    /// The node's objects are then sharded across the Akka cluster to which its actor system belongs.
    /// </summary>
    /// <remarks>Build the actor system's configuration with <see cref="Configure"/>. An actor system can run only one such node at a time.</remarks>
    /// <exception cref="ConfigurationException">The store cannot be shared between nodes, or no identity is set.</exception>
    public static HhsSettings Join(HhsSettings settings)
    {
        if (settings.Store is null && settings.Journal is { Provider: JournalProvider.AkkaPersistence, IsShared: false })
        {
            throw new ConfigurationException(
                "hhs.journal.akka-persistence: nodes of a cluster share a store, which is PostgreSQL; "
                + $"{settings.Journal.AkkaPersistence} can be used by only one process");
        }
        if (settings.Store is null && !settings.Journal.IsShared)
            throw new ConfigurationException("hhs.journal.provider: nodes of a cluster share a store, which is PostgreSQL; a data folder belongs to one node");
        if (settings.Identity is null && settings.IdentityPath is null)
            throw new ConfigurationException("nodes of a cluster must share one identity, and none is set");
        return settings with
        {
            Registry = services =>
            {
                var system = ((IInternalActorRef)services.Mesh).Provider.Settings.System;
                SystemCheck.ThrowIfUnsuitable(system, settings.Transport.FrameBytesMax);
                ObjectRegion.Of(system).ThrowIfUnavailable();
                return ClusterObjectsActor.Props(services);
            },
            Singletons = ClusterSingletons.Instance,
        };
    }

    /// <summary>Starts a cluster node in its own actor system, named <c>hhs</c>. Completes when the node is listening.</summary>
    /// <param name="settings">The node's settings, which must have a shared store and an identity.</param>
    /// <param name="config">
    /// The configuration with the cluster's addresses: <c>hhs.cluster.listen</c> and <c>seeds</c>, or <c>akka.remote</c> and <c>akka.cluster.seed-nodes</c>.
    /// </param>
    /// <exception cref="ConfigurationException">
    /// The store cannot be shared, no identity is set, or <see cref="Configure"/> refuses the configuration.
    /// </exception>
    /// <remarks>
    /// The nodes use TLS. Without <c>hhs.cluster.tls</c>, they admit only nodes with the same identity.
    /// Disposing of the node hands its objects over and leaves the cluster.
    /// If the other nodes remove this node, its actor system terminates by itself (<see cref="ActorSystem.WhenTerminated"/>).
    /// </remarks>
    public static Task<HhsNode> StartAsync(HhsSettings settings, Config config)
    {
        // Configure chooses the lease by the store's kind, which the caller may have set only in code.
        if (settings is { Store: null, Journal.Provider: JournalProvider.PostgreSql })
            config = ConfigurationFactory.ParseString("hhs.journal.provider = postgresql").WithFallback(config);
        return HhsNode.StartAsync(Join(settings), ClusterConfiguration.ForOwnSystem(RememberedEntities.AddAsFallback(config, settings.Journal)));
    }

    /// <summary>Returns true if a configuration sets <c>hhs.cluster.listen</c>, which makes the node part of a cluster.</summary>
    public static bool IsConfigured(Config config) => ClusterSettings.IsConfigured(config.WithFallback(Reference));
}
