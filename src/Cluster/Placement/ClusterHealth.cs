using System.Diagnostics;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Sharding;

namespace Hhs.Cluster;

/// <summary>Finds out whether a node can reach its cluster's objects. Any thread may call it.</summary>
/// <remarks>Membership is not enough: Akka's shard coordinator must answer too, because it decides which node loads an object.</remarks>
internal sealed class ClusterHealth(ActorSystem system) : IExtension
{
    private readonly Akka.Cluster.Cluster _cluster = Akka.Cluster.Cluster.Get(system);
    private readonly ClusterSettings _settings = ClusterSettings.Of(system);
    private readonly NodeDirectory _directory = NodeDirectory.Of(system);
    private volatile Answer? _lastAnswer;

    private sealed record Answer(IActorRef Region, long Timestamp);

    public static ClusterHealth Of(ActorSystem system) => system.WithExtension<ClusterHealth, Provider>();

    /// <summary>Returns the reason why this node cannot use its cluster, or null if it can.</summary>
    public async Task<string?> WhyNotReadyAsync()
    {
        var self = _cluster.SelfMember.Status;
        if (self != MemberStatus.Up) return $"the node is not up in its cluster ({self})";
        if (NodeLease.Of(system).IsCutOff) return "the node cannot reach the node that holds the cluster's lease";
        if (ObjectRegion.Of(system).Current is not { } region) return "the node's shard region has not started";
        var holders = _cluster.State.Members.Where(_settings.HoldsObjects).Where(member => member.Status is MemberStatus.Up or MemberStatus.Leaving);
        if (holders.Order(Member.AgeOrdering).FirstOrDefault() is not { } oldest)
            return $"no member of the cluster has the role '{_settings.Role}' (hhs.cluster.role)";
        // All nodes lose the coordinator together. They stay ready, because a load balancer would otherwise have no node left for the known shards.
        if (_cluster.State.Unreachable.Contains(oldest)) return null;
        if (await CoordinatorAnswersAsync(region).ConfigureAwait(false)) return null;
        return _directory.LacksNode(oldest)
            ? $"no object can be loaded: the oldest member {oldest.Address} runs no Hhs node. So set hhs.cluster.role to a role that only the nodes have"
            : $"the shard coordinator on {oldest.Address} does not answer yet";
    }

    /// <summary>Returns the reason why some objects are out of reach, or null if none are.</summary>
    public string? WhyDegraded()
    {
        var unreachable = _cluster.State.Unreachable.Intersect(_directory.OtherMembers).Where(_settings.HoldsObjects).ToArray();
        if (unreachable.Length == 0) return null;
        return $"the objects on {string.Join(", ", unreachable.Select(member => member.Address))} are out of reach, until the cluster removes that member";
    }

    private async Task<bool> CoordinatorAnswersAsync(IActorRef region)
    {
        try
        {
            // A region that has not found the coordinator answers by itself, with no regions.
            var known = await region.Ask<CurrentRegions>(GetCurrentRegions.Instance, AnswerTimeout).ConfigureAwait(false);
            if (known.Regions.Count == 0) return HasAnsweredRecently(region);
            _lastAnswer = new(region, Stopwatch.GetTimestamp());
            return true;
        }
        catch (AskTimeoutException)
        {
            return HasAnsweredRecently(region);
        }
    }

    // The coordinator is silent while it moves to another node. Calls wait meanwhile, and do not fail.
    private bool HasAnsweredRecently(IActorRef region) =>
        _lastAnswer is { } last && last.Region.Equals(region) && Stopwatch.GetElapsedTime(last.Timestamp) < MoveTimeout;

    private sealed class Provider : ExtensionIdProvider<ClusterHealth>
    {
        public override ClusterHealth CreateExtension(ExtendedActorSystem system) => new(system);
    }

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(2), MoveTimeout = TimeSpan.FromSeconds(20);
}
