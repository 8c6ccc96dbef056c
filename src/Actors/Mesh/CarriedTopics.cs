using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;

namespace Hhs.Actors;

/// <summary>Immutable set of all topics (object ids) that a node syncs, split by whether they have an allow list.</summary>
/// <remarks>
/// The split keeps a peer from learning through timing that this node has an object which the peer may not sync.
/// A session searches only the unrestricted topics and the few restricted topics that its peer may sync.
/// So the lookup of a forbidden topic takes as long as the lookup of a topic that this node does not have.
/// </remarks>
/// <param name="Unrestricted">The topics that any peer may sync.</param>
/// <param name="Restricted">The topics that only certain keys may sync, or that no peer may sync.</param>
internal sealed record CarriedTopics(ImmutableDictionary<string, CarriedTopic> Unrestricted, ImmutableDictionary<string, CarriedTopic> Restricted)
{
    private static readonly ImmutableDictionary<string, CarriedTopic> Empty = ImmutableDictionary.Create<string, CarriedTopic>(StringComparer.Ordinal);

    public static readonly CarriedTopics None = new(Empty, Empty);

    public int Count => Unrestricted.Count + Restricted.Count;

    public IEnumerable<string> Names => Unrestricted.Keys.Concat(Restricted.Keys);

    public bool Contains(string topic) => TryFind(topic, out _);

    public bool TryFind(string topic, [NotNullWhen(true)] out CarriedTopic? carried) =>
        Unrestricted.TryGetValue(topic, out carried) || Restricted.TryGetValue(topic, out carried);

    /// <summary>Returns a copy with the changes applied. A null value removes the topic.</summary>
    public CarriedTopics With(IEnumerable<(string Topic, CarriedTopic? Now)> changes)
    {
        var (unrestricted, restricted) = (Unrestricted.ToBuilder(), Restricted.ToBuilder());
        foreach (var (topic, current) in changes)
        {
            unrestricted.Remove(topic);
            restricted.Remove(topic);
            if (current is null) continue;
            var topics = current.Policy.Keys is null ? unrestricted : restricted;
            topics.Add(topic, current);
        }
        return new(unrestricted.ToImmutable(), restricted.ToImmutable());
    }
}
