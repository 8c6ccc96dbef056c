using Akka.Actor;
using Akka.Cluster;
using Hhs.Actors;

namespace Hhs.Cluster;

/// <summary>Tracks how many of the cluster's nodes are up or unreachable, and reports the counts to <see cref="ClusterMetrics"/>.</summary>
internal sealed class NodeCountActor : ReceiveActor
{
    private readonly Akka.Cluster.Cluster _cluster = Akka.Cluster.Cluster.Get(Context.System);
    private readonly HashSet<UniqueAddress> _up = [], _unreachable = [];
    private (int Up, int Unreachable) _reported;

    public static Props Props() => Akka.Actor.Props.Create(() => new NodeCountActor());

    public NodeCountActor()
    {
        ActorNote.Begin(Context, "counts the nodes of the cluster");
        Receive<ClusterEvent.IMemberEvent>(change =>
        {
            if (change.Member.Status == MemberStatus.Up) _up.Add(change.Member.UniqueAddress);
            else _up.Remove(change.Member.UniqueAddress);
            if (change is ClusterEvent.MemberRemoved) _unreachable.Remove(change.Member.UniqueAddress);
            Report(_up.Count, _unreachable.Count);
        });
        Receive<ClusterEvent.UnreachableMember>(gone =>
        {
            _unreachable.Add(gone.Member.UniqueAddress);
            Report(_up.Count, _unreachable.Count);
        });
        Receive<ClusterEvent.ReachableMember>(back =>
        {
            _unreachable.Remove(back.Member.UniqueAddress);
            Report(_up.Count, _unreachable.Count);
        });
    }

    protected override void PreStart() =>
        _cluster.Subscribe(
            Self,
            ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents,
            typeof(ClusterEvent.IMemberEvent),
            typeof(ClusterEvent.IReachabilityEvent));

    protected override void PostStop()
    {
        _cluster.Unsubscribe(Self);
        Report(0, 0);
    }

    private void Report(int up, int unreachable)
    {
        ClusterMetrics.AddNodes(up - _reported.Up, unreachable - _reported.Unreachable);
        _reported = (up, unreachable);
    }
}
