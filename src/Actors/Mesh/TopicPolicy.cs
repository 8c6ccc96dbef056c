using System.Collections.Immutable;
using Akka.Actor;
using Hhs.Model.Identity;

namespace Hhs.Actors.Mesh;

/// <summary>Keys that a topic is open to. To others it is as if it were not here.</summary>
/// <param name="Keys">The key ids that may have it; null for everyone.</param>
internal sealed record TopicPolicy(ImmutableHashSet<KeyId>? Keys)
{
    public static readonly TopicPolicy Everyone = new((ImmutableHashSet<KeyId>?)null);

    public static readonly TopicPolicy Nobody = new([]);

    public bool Admits(KeyId key) => Keys is null || Keys.Contains(key);
}

/// <summary>A topic that this node takes part in.</summary>
/// <param name="Channel">Who handles its messages.</param>
/// <param name="Policy">To whom it is open.</param>
/// <param name="Rank">Its place in the order in which topics were opened. Peers are asked in that order.</param>
internal sealed record CarriedTopic(IActorRef Channel, TopicPolicy Policy, long Rank = 0)
{
    /// <summary>Whether it is an attachment's: open to peers that may have the file, asked for only in visits, and unheard of by discovery.</summary>
    public bool IsQuiet { get; init; }
}
