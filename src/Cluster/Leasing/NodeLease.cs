using Akka;
using Akka.Actor;
using Akka.Cluster;

namespace Hhs.Cluster;

/// <summary>The actor system's extension that connects the <see cref="LeaseActor"/> with the split-brain resolver, the health check and the shutdown.</summary>
/// <remarks>It outlives the actor, because a node that is a child actor can stop and start again in one system. Any thread may call it.</remarks>
internal sealed class NodeLease(ActorSystem system) : IExtension
{
    private readonly Lock _lock = new();
    private IActorRef? _actor;
    private volatile LeaseStore? _store;
    private volatile ResolverQuestion? _question;
    private volatile bool _isCutOff;

    /// <summary>Whether this node has no majority, and a node that it cannot reach renews the lease.</summary>
    public bool IsCutOff { get => _isCutOff; set => _isCutOff = value; }

    /// <summary>The resolver's open question, or null. The actor clears it before it answers.</summary>
    public ResolverQuestion? Question { get => _question; set => _question = value; }

    public static NodeLease Of(ActorSystem system) => system.WithExtension<NodeLease, Provider>();

    public void Attach(IActorRef actor, LeaseStore store)
    {
        lock (_lock)
        {
            if (_store is null) CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseClusterExitingDone, "release-lease", ReleaseIfLastAsync);
            (_actor, _store) = (actor, store);
        }
    }

    /// <summary>Returns the question that the stopping actor leaves without an answer, or null.</summary>
    public ResolverQuestion? Detach(IActorRef actor)
    {
        lock (_lock)
        {
            if (!actor.Equals(_actor)) return null;
            var open = _question;
            (_actor, _question, _isCutOff) = (null, null, false);
            return open;
        }
    }

    /// <summary>Leaves a question for the actor's next read. Returns false if the node does not run, or uses no lease.</summary>
    public bool TryAsk(ResolverQuestion question)
    {
        lock (_lock)
        {
            if (_actor is not null) _question = question;
            return _actor is not null;
        }
    }

    // If other members remain, one of them takes the lease over. A free lease would let a starting node form a second cluster meanwhile.
    private async Task<Done> ReleaseIfLastAsync()
    {
        var cluster = Akka.Cluster.Cluster.Get(system);
        var others = cluster.State.Members.Where(member => member.UniqueAddress != cluster.SelfUniqueAddress);
        if (others.Any(member => member.Status is MemberStatus.Joining or MemberStatus.WeaklyUp or MemberStatus.Up)) return Done.Instance;

        // A failure is ignored, because the lease then expires.
        Task release = _store?.ReleaseAsync(LeaseRecord.IdOf(cluster.SelfUniqueAddress)) ?? Task.CompletedTask;
        await release.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return Done.Instance;
    }

    internal sealed class Provider : ExtensionIdProvider<NodeLease>
    {
        public override NodeLease CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
