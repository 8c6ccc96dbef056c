using Akka.Actor;
using Akka.Coordination;

namespace Hhs.Cluster;

/// <summary>Tells Akka's strategy <c>lease-majority</c> whether this side of a network partition goes on. Akka creates it by its name.</summary>
/// <remarks>
/// Only two equal halves need the lease. A majority goes on and a minority ends, also while the database is down.
/// The cluster keeps the lease for as long as it runs, so a node that wakes up late cannot acquire it.
/// </remarks>
internal sealed class ResolverLease(LeaseSettings settings, ExtendedActorSystem system) : Lease(settings)
{
    public override Task<bool> Acquire()
    {
        var cluster = Akka.Cluster.Cluster.Get(system);
        var view = ClusterView.Of(cluster);
        if (view.Size != SideSize.Half) return Task.FromResult(view.Size == SideSize.Majority);

        // The resolver calls this method while it processes a message, so it is the current actor.
        var question = new ResolverQuestion(view, ActorCell.GetCurrentSelfOrNoSender(), Settings.TimeoutSettings.OperationTimeout);
        if (NodeLease.Of(system).TryAsk(question)) return question.GoesOn;

        // Without a lease, the rule is that of keep-majority: the half with the lowest address goes on.
        return Task.FromResult(HasLowestAddress(cluster, view));
    }

    public override Task<bool> Acquire(Action<Exception> leaseLostCallback) => Acquire();

    public override Task<bool> Release() => Task.FromResult(true);

    // Each failure needs a new decision.
    public override bool CheckLease() => false;

    private static bool HasLowestAddress(Akka.Cluster.Cluster cluster, ClusterView view)
    {
        var ids = cluster.State.Members.Select(member => LeaseRecord.IdOf(member.UniqueAddress));
        return ids.FirstOrDefault(view.Members.Contains) is { } lowest && view.Side.Contains(lowest);
    }
}
