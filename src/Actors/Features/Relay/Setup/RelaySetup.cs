using System.Collections.Concurrent;
using Akka.Actor;
using Hhs.Actors.Discovery;
using Hhs.Actors.Journal;
using Hhs.Actors.Relay;
using Hhs.Protocols.Relay;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Dependencies and settings of a relay and its desks.</summary>
/// <param name="Journal">The store, which supplies the sizes of objects and holds the relay's records.</param>
/// <param name="JournalActor">The actor that reports when an object has grown.</param>
/// <param name="Mesh">The mesh, which receives the allow lists of hosted objects.</param>
/// <param name="Discovery">The discovery actor, which receives the topic modes of hosted objects.</param>
/// <param name="Settings">The quotas and intervals of the relay.</param>
/// <param name="FetchTimeout">The timeout for fetching an object from peers.</param>
/// <param name="Clock">The clock by which retention is measured.</param>
/// <param name="Hosted">The objects that were hosted at startup, which the mesh and discovery already know.</param>
/// <param name="Singletons">The host that runs the relay actor as a singleton.</param>
internal sealed record RelaySetup(
    IJournal Journal, IActorRef JournalActor, IActorRef Mesh, IActorRef Discovery, RelaySettings Settings, TimeSpan FetchTimeout, TimeProvider Clock,
    IReadOnlyList<HostedObject> Hosted, ISingletonHost Singletons)
{
    /// <summary>The ids of the hosted objects that have exceeded a quota. See <see cref="RelayAccess.Stopped"/>.</summary>
    public ConcurrentDictionary<string, RelayLimit> Stopped { get; } = new(StringComparer.Ordinal);

    public NodeGroups Groups { get; init; } = new();

    /// <summary>Records whether a hosted object has exceeded a quota, and returns the mode of its topic on this node.</summary>
    /// <remarks>
    /// Call it before the syncing ends, because sessions read <see cref="Stopped"/> to tell their peers the reason.
    /// A full group keeps syncing, so that its members can still read it, remove others and make room.
    /// </remarks>
    public TopicMode Apply(ContentHash id, TopicMode mode)
    {
        bool isFullGroup = mode == TopicMode.Dormant && StoredGroups.IsGroup(Journal, id);
        Groups.SetFull(id, isFullGroup);
        if (isFullGroup) mode = TopicMode.Passive;
        if (mode == TopicMode.Dormant) Stopped[id.ToString()] = RelayLimit.Growth;
        else Stopped.TryRemove(id.ToString(), out _);
        return mode;
    }
}
