using System.Collections.Immutable;
using Akka.Actor;

namespace Hhs.Actors;

/// <summary>Allow list of a topic. To peers with other keys, the node behaves as if it did not have the topic.</summary>
/// <param name="Keys">The key ids that may sync the topic, or null to allow every key.</param>
internal sealed record TopicPolicy(ImmutableHashSet<KeyId>? Keys)
{
    public static readonly TopicPolicy Everyone = new((ImmutableHashSet<KeyId>?)null);

    public static readonly TopicPolicy Nobody = new([]);

    public bool Admits(KeyId key) => Keys is null || Keys.Contains(key);
}

/// <summary>Describes how this node syncs one topic, that is, one object, with its peers.</summary>
/// <param name="Channel">The actor that handles the topic's messages.</param>
/// <param name="Policy">The keys that may sync the topic.</param>
/// <param name="Rank">The topic's position in the order in which topics were opened. Peers are asked for topics in that order.</param>
internal sealed record CarriedTopic(IActorRef Channel, TopicPolicy Policy, long Rank = 0)
{
    /// <summary>True if the synced object is an attachment (a file).</summary>
    /// <remarks>
    /// Any peer that may access the file may sync it.
    /// Unlike other objects, it is requested only when the file is to be transferred, and it is not announced through peer discovery.
    /// </remarks>
    public bool IsQuiet { get; init; }

    /// <summary>True if the user has not shared the object. Only a peer that already has its id can sync it.</summary>
    public bool IsUnshared { get; init; }

    /// <summary>True if the node requests the topic from its peers, and announces it through peer discovery.</summary>
    public bool IsAnnounced => !IsQuiet && !IsUnshared;
}
