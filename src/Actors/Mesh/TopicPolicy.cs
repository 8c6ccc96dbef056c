using System.Collections.Immutable;
using Akka.Actor;
using Hhs.Model.Identity;

namespace Hhs.Actors.Mesh;

/// <summary>Allow list of a topic. To peers with other keys, the node behaves as if it did not have the topic.</summary>
/// <param name="Keys">The key ids that may sync the topic, or null to allow every key.</param>
internal sealed record TopicPolicy(ImmutableHashSet<KeyId>? Keys)
{
    public static readonly TopicPolicy Everyone = new((ImmutableHashSet<KeyId>?)null);

    public static readonly TopicPolicy Nobody = new([]);

    public bool Admits(KeyId key) => Keys is null || Keys.Contains(key);
}

/// <summary>A topic that this node syncs.</summary>
/// <param name="Channel">The actor that handles the topic's messages.</param>
/// <param name="Policy">The keys that may sync the topic.</param>
/// <param name="Rank">The topic's position in the order of opening. Peers are asked for topics in that order.</param>
internal sealed record CarriedTopic(IActorRef Channel, TopicPolicy Policy, long Rank = 0)
{
    /// <summary>True if the topic belongs to an attachment.</summary>
    /// <remarks>A quiet topic is open to the peers that may access the file. It is requested only for a transfer, and is hidden from discovery.</remarks>
    public bool IsQuiet { get; init; }
}
