using Akka.Actor;

namespace Hhs.Actors.Singletons;

/// <summary>Starts actors that run once among all nodes that act as one peer.</summary>
internal interface ISingletonHost
{
    /// <summary>Whether there can be other nodes.</summary>
    bool IsShared { get; }

    /// <summary>Starts an actor by a name that is the same at all nodes; answers where to find it, wherever it runs.</summary>
    IActorRef Start(IActorContext context, string name, Props props);

    /// <summary>Whether another node goes on with what stops at this one.</summary>
    bool IsSucceeded(ActorSystem system);

    /// <summary>Why this node is none of them for the moment; null if it is one.</summary>
    string? WhyNotIn(ActorSystem system);

    /// <summary>The other nodes that can be reached.</summary>
    IEnumerable<Address> Others(ActorSystem system) => [];
}

/// <summary>On a node by itself a singleton is an ordinary child.</summary>
internal sealed class LocalSingletons : ISingletonHost
{
    public static readonly LocalSingletons Instance = new();

    public bool IsShared => false;

    public IActorRef Start(IActorContext context, string name, Props props) => context.ActorOf(props, name);

    public bool IsSucceeded(ActorSystem system) => false;

    public string? WhyNotIn(ActorSystem system) => null;
}

/// <summary>Messages to and from an actor that runs once. It may be in another process.</summary>
internal interface ISingletonMessage;
