using Akka.Actor;
using Akka.Configuration;
using Microsoft.Extensions.Configuration;

namespace Hhs.Actors;

/// <summary>A node's view of its cluster. It also starts singleton actors, which run on only one node of the cluster.</summary>
internal interface ISingletonHost
{
    /// <summary>Whether the node belongs to a cluster.</summary>
    bool IsShared { get; }

    /// <summary>Lets the actor system connect to the other nodes, which admit only a node with this identity.</summary>
    void UseIdentity(ActorSystem system, SecretKey identity)
    {
    }

    /// <summary>Starts a singleton under a name that is the same on all nodes. Returns a reference that reaches it on any node.</summary>
    IActorRef Start(IActorContext context, string name, Props props);

    /// <summary>Returns true if another node will take over the singletons that stop on this node.</summary>
    bool HasSuccessor(ActorSystem system);

    /// <summary>Returns the reason why this node cannot use its cluster at the moment, or null if it can.</summary>
    Task<string?> WhyNotReadyAsync(ActorSystem system) => Task.FromResult<string?>(null);

    /// <summary>Returns the reason why a ready node cannot reach some objects, or null if it can reach all.</summary>
    string? WhyDegraded(ActorSystem system) => null;

    /// <summary>Throws if the app takes one of the cluster's actors for its own.</summary>
    /// <exception cref="ConfigurationException">The message names the setting that resolves the conflict.</exception>
    void CheckAppActors(ActorSystem system, IEnumerable<IActorRef> actors)
    {
    }

    /// <summary>Returns the settings that an app's actor system needs for the cluster that a section describes.</summary>
    Config HoconFor(IConfiguration section, Config app) => Config.Empty;

    /// <summary>Returns the root actors of the other reachable nodes.</summary>
    IEnumerable<ActorSelection> OtherNodes(ActorSystem system) => [];
}

/// <summary>Singleton host for a node without a cluster. It starts each singleton as an ordinary child actor.</summary>
internal sealed class LocalSingletons : ISingletonHost
{
    public static readonly LocalSingletons Instance = new();

    public bool IsShared => false;

    public IActorRef Start(IActorContext context, string name, Props props) => context.StartActor(props, name);

    public bool HasSuccessor(ActorSystem system) => false;
}

/// <summary>Marks messages to and from a singleton. They must be serializable, because the singleton may run in another process.</summary>
internal interface ISingletonMessage;
