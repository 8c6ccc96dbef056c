using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Management.Cluster.Bootstrap;
using Akka.Management.Dsl;
using static Akka.Management.Cluster.Bootstrap.ContactPoint.HttpBootstrapJsonProtocol;

namespace Hhs.Node;

/// <summary>
/// Lets a node that has no configured seed nodes find its cluster, with Akka.Management's Cluster Bootstrap.
/// Nodes contact each other at the HTTP port of <c>--health</c> (decision 066).
/// </summary>
internal static class Bootstrap
{
    public static bool IsNeeded(Config config) => config.GetStringList("hhs.cluster.seeds", []).Count == 0;

    /// <summary>Starts discovering the cluster with the method in <c>akka.discovery.method</c>.</summary>
    public static async Task StartAsync(ActorSystem system, string? health)
    {
        if (health is null) throw CommandException.BadInput("nodes without seeds find each other at their health ports: give --health ADDRESS:PORT");
        var self = new UriBuilder(health) { Host = Akka.Cluster.Cluster.Get(system).SelfAddress.Host };
        try
        {
            // Routes() is called only for its side effect. It is the only way to tell Cluster Bootstrap the HTTP address of this node.
            _ = ClusterBootstrap.Get(system).Routes(ManagementRouteProviderSettings.Create(self.Uri, readOnly: true));
            await ClusterBootstrap.Get(system).Start();
        }
        catch (ArgumentException error)
        {
            throw CommandException.BadInput($"akka.discovery.method cannot be used: {error.Message}");
        }
    }

    /// <summary>Returns the JSON response of /bootstrap/seed-nodes, which lists the members that a new node can join.</summary>
    public static string SeedNodesOf(ActorSystem system)
    {
        var cluster = Akka.Cluster.Cluster.Get(system);
        var seeds = cluster.State.Members.Except(cluster.State.Unreachable)
            .Where(m => m.Status is MemberStatus.Joining or MemberStatus.WeaklyUp or MemberStatus.Up)
            .Select(m => new ClusterMember(m.Address, m.UniqueAddress.Uid, m.Status, m.Roles));
        return Newtonsoft.Json.JsonConvert.SerializeObject(new SeedNodes(cluster.SelfAddress, [.. seeds]));
    }

    // The default settings for Cluster Bootstrap. They are not in cluster.conf, because apps that embed the library load that file too, and
    // their own Akka.Management settings would change.
    public const string Defaults =
        """
        # Without a fallback port, Bootstrap looks up this machine's name. Several nodes may share a host.
        akka.management.cluster.bootstrap.contact-point { fallback-port = 4080, filter-on-fallback-port = off }
        # Bootstrap looks only once. If the nodes that it found have died since, this one must be started again.
        akka.cluster.shutdown-after-unsuccessful-join-seed-nodes = 60s
        """;
}
