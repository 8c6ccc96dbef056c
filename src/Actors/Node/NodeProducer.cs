using Akka.Actor;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;

namespace Hhs.Actors;

/// <summary>Creates a <see cref="NodeActor"/>, and says how its failures are reported.</summary>
/// <param name="Settings">The node's settings.</param>
/// <param name="IsSupervised">Whether the node is the child of an app's actor, which gets its failures. Otherwise only callers get them.</param>
/// <param name="Receiver">The actor that gets an <see cref="HhsNode"/> after each start, or null.</param>
internal sealed record NodeProducer(HhsSettings Settings, bool IsSupervised, IActorRef? Receiver = null) : IIndirectActorProducer
{
    public Type ActorType => typeof(NodeActor);

    public Props ToProps()
    {
        var props = Props.CreateBy(this with { Settings = Settings.WithAbsolutePaths() });
        if (!IsSupervised) return props;
        // The app creates this actor, before the node can add its dispatcher. Opening the store blocks, and Akka has a dispatcher for that.
        return props.WithDeploy(Deploy.Local)
            .WithDispatcher("akka.actor.default-blocking-io-dispatcher")
            .WithMailbox("akka.actor.mailbox.unbounded-deque-based")
            .WithStashCapacity(int.MaxValue);
    }

    public ActorBase Produce() => new NodeActor(this);

    public void Release(ActorBase actor)
    {
    }
}
