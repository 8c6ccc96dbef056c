using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Sharding;

namespace Hhs.Cluster;

/// <summary>A cluster member, as the reporting node sees it.</summary>
/// <param name="Address">The address at which the other nodes reach the member.</param>
/// <param name="Uid">The id that distinguishes this process from earlier processes at the same address.</param>
/// <param name="Status">The membership state: Joining, WeaklyUp, Up, Leaving, Exiting or Down.</param>
/// <param name="Roles">The member's configured roles.</param>
/// <param name="Reachable">False if the failure detector considers the member unreachable.</param>
/// <param name="Shards">The number of shards on the member, or null if it did not respond in time.</param>
/// <param name="Objects">The number of objects on the member, or null if it did not respond in time.</param>
internal sealed record ClusterMember(Address Address, long Uid, MemberStatus Status, IReadOnlyList<string> Roles, bool Reachable, int? Shards, int? Objects);

/// <summary>State of the cluster, as one of its nodes sees it.</summary>
/// <param name="Self">The address of the reporting node.</param>
/// <param name="Members">All members, with the oldest first.</param>
/// <param name="Leader">The node that admits and removes members, or null if there is no leader.</param>
/// <param name="Oldest">The node that runs the cluster singletons, or null if no node is up.</param>
internal sealed record ClusterStatus(Address Self, IReadOnlyList<ClusterMember> Members, Address? Leader, Address? Oldest)
{
    /// <summary>Queries the state of an actor system's cluster.</summary>
    /// <remarks>Completes within a few seconds. Members that do not respond in time are listed without shard and object counts.</remarks>
    public static async Task<ClusterStatus> OfAsync(ActorSystem system)
    {
        var cluster = Akka.Cluster.Cluster.Get(system);
        var state = cluster.State;
        var settings = ClusterSettings.Of(system);
        var members = await Task.WhenAll(state.Members.Order(Member.AgeOrdering).Select(async m =>
        {
            bool reachable = !state.Unreachable.Contains(m);
            var stats = reachable && settings.HoldsObjects(m) ? await StatsAsync(system, m.Address).ConfigureAwait(false) : null;
            var roles = m.Roles.Order(StringComparer.Ordinal);
            return new ClusterMember(m.Address, m.UniqueAddress.Uid, m.Status, [.. roles], reachable, stats?.Count, stats?.Values.Sum());
        })).ConfigureAwait(false);
        var holders = state.Members.Where(settings.HoldsObjects).Order(Member.AgeOrdering);
        return new(cluster.SelfAddress, members, state.Leader, holders.FirstOrDefault(m => m.Status is MemberStatus.Up or MemberStatus.Leaving)?.Address);
    }

    /// <summary>Returns the ids of the objects that currently run on an actor system's node.</summary>
    /// <exception cref="AskTimeoutException">The node's shard region did not respond in time.</exception>
    public static async Task<IReadOnlyList<ContentHash>> ObjectsHereAsync(ActorSystem system)
    {
        if (ObjectRegion.Of(system).Current is not { } region) return [];
        var regionState = await region.Ask<CurrentShardRegionState>(GetShardRegionState.Instance, ResponseTimeout).ConfigureAwait(false);
        return [.. regionState.Shards.SelectMany(s => s.EntityIds).Select(ObjectMessageExtractor.IdOf).Order()];
    }

    // Returns the number of objects in each shard of a node, or null on a timeout.
    // It asks that node's shard region directly, because Akka's shard coordinator would wait for the slowest node and is sometimes unavailable.
    private static async Task<IImmutableDictionary<string, int>?> StatsAsync(ActorSystem system, Address node)
    {
        string guardian = system.Settings.Config.GetString("akka.cluster.sharding.guardian-name");
        string region = $"/system/{guardian}/{Uri.EscapeDataString(ClusterSettings.Of(system).RegionName)}";
        try
        {
            var remoteRegion = system.ActorSelection($"{node}{region}");
            var response = await remoteRegion.Ask<ShardRegionStats>(GetShardRegionStats.Instance, ResponseTimeout).ConfigureAwait(false);
            return response.Stats;
        }
        catch (AskTimeoutException)
        {
            return null;
        }
    }

    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(1);
}
