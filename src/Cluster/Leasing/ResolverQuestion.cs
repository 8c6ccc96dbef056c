using Akka.Actor;

namespace Hhs.Cluster;

/// <summary>The question of Akka's split-brain resolver whether this half of the cluster goes on. The answer waits for the database.</summary>
/// <remarks>
/// The resolver ignores all membership events while it waits, and either answer makes it remove one half.
/// So an outdated question gets no answer. Its resolver is replaced by a new one, which observes the cluster for <c>stable-after</c> again.
/// </remarks>
/// <param name="view">The cluster at the time of the question.</param>
/// <param name="resolver">The actor that asks.</param>
/// <param name="operationTimeout">The longest call of the store that does not count as an outage.</param>
internal sealed class ResolverQuestion(ClusterView view, IActorRef? resolver, TimeSpan operationTimeout)
{
    private readonly TaskCompletionSource<bool> _goesOn = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task<bool> GoesOn => _goesOn.Task;

    /// <summary>Returns whether the resolver must look at the cluster again.</summary>
    /// <param name="now">The cluster at present.</param>
    /// <param name="waited">The time that this node has spent on the store since its previous read of the lease.</param>
    public bool IsOutdated(ClusterView now, TimeSpan waited)
    {
        // One fault can cut off both the database and the other half. After the repair, the database can answer before the heartbeats do.
        if (waited > operationTimeout) return true;
        return now.Size != SideSize.Half || !now.OtherSide.ToHashSet().SetEquals(view.OtherSide);
    }

    public void Answer(bool goesOn) => _goesOn.TrySetResult(goesOn);

    public void ReplaceResolver(Akka.Cluster.Cluster cluster)
    {
        if (resolver is null || cluster.IsTerminated) return;
        cluster.System.Stop(resolver);
        cluster.System.SystemActorOf(cluster.DowningProvider.DowningActorProps.WithDispatcher(cluster.Settings.UseDispatcher));
    }
}
