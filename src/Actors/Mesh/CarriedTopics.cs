using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;

namespace Hhs.Actors.Mesh;

/// <summary>Immutable set of all topics that a node syncs, split into unrestricted and restricted topics.</summary>
/// <remarks>
/// The split prevents a timing side channel. A session searches only the unrestricted topics and the few restricted topics that its peer
/// may sync. So the lookup of a forbidden topic takes as long as the lookup of a topic that this node does not have.
/// </remarks>
/// <param name="ToEveryone">The topics that any peer may sync.</param>
/// <param name="ToSome">The topics that only certain keys may sync, or that no peer may sync.</param>
internal sealed record CarriedTopics(ImmutableDictionary<string, CarriedTopic> ToEveryone, ImmutableDictionary<string, CarriedTopic> ToSome)
{
    private static readonly ImmutableDictionary<string, CarriedTopic> Empty = ImmutableDictionary.Create<string, CarriedTopic>(StringComparer.Ordinal);

    public static readonly CarriedTopics None = new(Empty, Empty);

    public int Count => ToEveryone.Count + ToSome.Count;

    public IEnumerable<string> Names => ToEveryone.Keys.Concat(ToSome.Keys);

    public bool Contains(string topic) => TryFind(topic, out _);

    public bool TryFind(string topic, [NotNullWhen(true)] out CarriedTopic? carried) =>
        ToEveryone.TryGetValue(topic, out carried) || ToSome.TryGetValue(topic, out carried);

    /// <summary>Returns a copy with the changes applied. A null value removes the topic.</summary>
    public CarriedTopics With(IEnumerable<(string Topic, CarriedTopic? Now)> changes)
    {
        var (toEveryone, toSome) = (ToEveryone.ToBuilder(), ToSome.ToBuilder());
        foreach (var (topic, now) in changes)
        {
            toEveryone.Remove(topic);
            toSome.Remove(topic);
            if (now is null) continue;
            var topics = now.Policy.Keys is null ? toEveryone : toSome;
            topics.Add(topic, now);
        }
        return new(toEveryone.ToImmutable(), toSome.ToImmutable());
    }
}
