using Akka.Actor;

namespace Hhs.Actors.Singletons;

/// <summary>Starts singleton actors, which run on only one node of a cluster.</summary>
internal interface ISingletonHost
{
    /// <summary>Whether the node belongs to a cluster.</summary>
    bool IsShared { get; }

    /// <summary>Starts a singleton under a name that is the same on all nodes. Returns a reference that reaches it on any node.</summary>
    IActorRef Start(IActorContext context, string name, Props props);

    /// <summary>Returns true if another node will take over the singletons that stop on this node.</summary>
    bool HasSuccessor(ActorSystem system);

    /// <summary>Returns the reason why this node is not a working member of its cluster at the moment, or null if it is.</summary>
    string? WhyNotInCluster(ActorSystem system);

    /// <summary>Returns the addresses of the other reachable nodes.</summary>
    IEnumerable<Address> OtherNodes(ActorSystem system) => [];
}

/// <summary>Singleton host for a node without a cluster. It starts each singleton as an ordinary child actor.</summary>
internal sealed class LocalSingletons : ISingletonHost
{
    public static readonly LocalSingletons Instance = new();

    public bool IsShared => false;

    public IActorRef Start(IActorContext context, string name, Props props) => context.StartActor(props, name);

    public bool HasSuccessor(ActorSystem system) => false;

    public string? WhyNotInCluster(ActorSystem system) => null;
}

/// <summary>Marks messages to and from a singleton. They must be serializable, because the singleton may run in another process.</summary>
internal interface ISingletonMessage;
