using Akka.Actor;
using Akka.Cluster.SBR;
using Akka.Configuration;
using Akka.Coordination;

namespace Hhs.Cluster;

/// <summary>Adds the lease to a node's configuration, and reads back which of those settings the app has kept.</summary>
/// <remarks>An app can put its own settings over the result of <see cref="ClusterNode.Configure"/>, so only the running system shows them all.</remarks>
internal static class LeaseConfiguration
{
    /// <summary>Adds the lease if the node has <c>hhs.cluster.seeds</c> and a PostgreSQL store, and the app has chosen no way to resolve a split.</summary>
    /// <param name="all">The whole configuration, with Akka's addresses.</param>
    /// <param name="own">The app's part of it.</param>
    public static Config AddTo(Config all, Config own)
    {
        bool hasSeeds = ClusterSettings.IsConfigured(all) && all.GetStringList("hhs.cluster.seeds").Count > 0;
        bool isOnPostgres = string.Equals(all.GetString("hhs.journal.provider"), "postgresql", StringComparison.OrdinalIgnoreCase);
        if (!hasSeeds || !isOnPostgres || OwnChoices.Any(own.HasPath)) return all;

        // Akka lets a node form a cluster if it is the first of its own seeds. Here only the lease may do that.
        string[] seeds = [.. all.GetStringList("akka.cluster.seed-nodes")];
        string self = $"@{PublicAddress(all)}";
        var contacts = seeds.Where(seed => !seed.EndsWith(self, StringComparison.OrdinalIgnoreCase));
        var lease = ConfigurationFactory.ParseString(
            $$"""
            akka.cluster.seed-nodes = {{ListOf(contacts)}}
            {{Resolver}} {
              active-strategy = {{Strategy}}
              {{Strategy}} { lease-implementation = "{{LeaseSection}}", acquire-lease-delay-for-minority = 0s }
            }
            {{LeaseSection}} {
              lease-class = "{{typeof(ResolverLease).FullName}}, {{typeof(ResolverLease).Assembly.GetName().Name}}"
              seed-nodes = {{ListOf(seeds)}}
            }
            """);
        // Akka would otherwise add these defaults while the node adds others, and one of the two changes could be lost.
        return lease.WithFallback(all).WithFallback(LeaseProvider.DefaultConfig());
    }

    /// <summary>Returns whether the split-brain resolver uses the lease.</summary>
    public static bool IsActive(Config config) =>
        config.GetString(Provider, "").StartsWith(typeof(SplitBrainResolverProvider).FullName!, StringComparison.Ordinal)
        && config.GetString($"{Resolver}.active-strategy") == Strategy
        && config.GetString($"{Resolver}.{Strategy}.lease-implementation") == LeaseSection;

    /// <summary>Returns all seeds, including this node. The list is empty without the lease, or if the app has replaced the seeds afterwards.</summary>
    public static Address[] SeedsOf(Akka.Cluster.Cluster cluster)
    {
        var config = cluster.System.Settings.Config;
        if (!config.HasPath(LeaseSection)) return [];
        Address[] seeds = [.. config.GetStringList($"{LeaseSection}.seed-nodes").Select(Address.Parse)];
        Address[] self = [cluster.SelfAddress];
        return cluster.Settings.SeedNodes.Except(self).SequenceEqual(seeds.Except(self)) ? seeds : [];
    }

    private static ClusterAddress PublicAddress(Config config)
    {
        var listen = ClusterAddress.Parse(config.GetString("hhs.cluster.listen"), "hhs.cluster.listen");
        string host = config.GetString($"{Tcp}.public-hostname", "").Trim('[', ']');
        int port = config.GetInt($"{Tcp}.public-port", 0);
        return new(host.Length > 0 ? host : listen.Host, port > 0 ? port : listen.Port);
    }

    private static string ListOf(IEnumerable<string> addresses) => $"[{string.Join(", ", addresses.Select(address => $"\"{address}\""))}]";

    private const string Provider = "akka.cluster.downing-provider-class";
    private const string Resolver = "akka.cluster.split-brain-resolver";
    private const string LeaseSection = "akka.coordination.hhs-lease";
    private const string Strategy = "lease-majority";
    private const string Tcp = "akka.remote.dot-netty.tcp";
    private static readonly string[] OwnChoices = [Provider, $"{Resolver}.active-strategy", $"{Resolver}.keep-majority.role", "akka.discovery.method"];
}
