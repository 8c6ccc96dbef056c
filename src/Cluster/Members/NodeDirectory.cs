using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster;
using Hhs.Actors;

namespace Hhs.Cluster;

/// <summary>Knows which members of the Akka cluster run a node of this Hhs cluster, and at which actor path.</summary>
/// <remarks>
/// An actor system has one directory. <see cref="NodeDirectoryActor"/> fills it, and any thread may read it.
/// Until a member has answered, the directory expects a node at this node's own path, if the member has the role.
/// </remarks>
internal sealed class NodeDirectory(ExtendedActorSystem system) : IExtension
{
    /// <summary>The name of a system actor that passes messages to the <see cref="NodeDirectoryActor"/>, wherever the app has put its node.</summary>
    public const string ContactName = "hhs-contact";

    private readonly Akka.Cluster.Cluster _cluster = Akka.Cluster.Cluster.Get(system);
    // Null stands for a member without a node of this cluster.
    private readonly ConcurrentDictionary<Address, ActorPath?> _nodes = [];
    private volatile ActorPath? _actor;
    private IActorRef? _contact;

    public static NodeDirectory Of(ActorSystem system) => system.WithExtension<NodeDirectory, Provider>();

    /// <summary>The other members that run a node, or probably do.</summary>
    public IEnumerable<Member> OtherMembers =>
        _cluster.State.Members.Where(member => member.Address != _cluster.SelfAddress && NodeOn(member) is not null);

    /// <summary>Whether another node can take over the objects and the singletons of this one.</summary>
    public bool HasSuccessor => OtherMembers.Where(ClusterSettings.Of(system).HoldsObjects).Any(IsUp);

    /// <summary>Returns the root actors of the other nodes that are up and reachable.</summary>
    public IEnumerable<ActorSelection> OtherNodes()
    {
        var reachable = OtherMembers.Except(_cluster.State.Unreachable).Where(IsUp);
        return reachable.Select(NodeOn).OfType<ActorPath>().Select(system.ActorSelection);
    }

    /// <summary>Sends a message to the actor that has the same place as the given one on each other node. The message can be lost.</summary>
    public void Broadcast(IActorRef from, object message)
    {
        var place = from.Path.Elements.Skip(RootOf(_actor!).Elements.Count).ToArray();
        foreach (var node in OtherMembers.Except(_cluster.State.Unreachable).Select(NodeOn).OfType<ActorPath>())
            system.ActorSelection(node / place).Tell(message, ActorRefs.NoSender);
    }

    /// <summary>Returns true if the member has answered that it runs no node of this cluster.</summary>
    public bool LacksNode(Member member) => _nodes.TryGetValue(member.Address, out var node) && node is null;

    /// <summary>Begins anew for a node that starts. Call it with the path of the <see cref="NodeDirectoryActor"/>, before that starts.</summary>
    public void Attach(ActorPath actor)
    {
        _nodes.Clear();
        _actor = actor;
        _contact ??= system.SystemActorOf(Props.Create(() => new Contact(this)).In(system), ContactName);
    }

    /// <summary>Records a member's node, by the <see cref="NodeDirectoryActor"/> there.</summary>
    public void AddNode(IActorRef actor) => _nodes[actor.Path.Address] = RootOf(actor.Path);

    public void AddMemberWithoutNode(Address member) => _nodes[member] = null;

    public void Remove(Address member) => _nodes.TryRemove(member, out _);

    private ActorPath? NodeOn(Member member)
    {
        if (_nodes.TryGetValue(member.Address, out var node)) return node;
        if (_actor is not { } own || !ClusterSettings.Of(system).HoldsObjects(member)) return null;
        return new RootActorPath(member.Address) / RootOf(own).Elements;
    }

    private static bool IsUp(Member member) => member.Status is MemberStatus.Up or MemberStatus.WeaklyUp;

    // The directory's actor is NODE/objects/kin.
    private static ActorPath RootOf(ActorPath actor) => actor.Parent.Parent;

    private sealed class Contact : ReceiveActor
    {
        public Contact(NodeDirectory directory) => Receive<string>(text => Context.ActorSelection(directory._actor).Tell(text, Sender));
    }

    private sealed class Provider : ExtensionIdProvider<NodeDirectory>
    {
        public override NodeDirectory CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
