using Hhs.Actors.Mesh;

namespace Hhs.Protocols.Session;

/// <summary>Back-off of the topics that have changed here of late, and in which the peer takes no part: each has its own.</summary>
/// <remarks>
/// The peer may get a new object a moment after it has declined it. That is no reason to ask for any other topic sooner.
/// Bound: a topic is forgotten when its pause has grown to the longest, at which the session asks for all.
/// </remarks>
internal sealed class ChangedTopics(MeshSettings settings)
{
    private readonly Dictionary<string, (TimeSpan At, TimeSpan Pause)> _next = new(StringComparer.Ordinal);

    /// <summary>Begins with the shortest pause.</summary>
    public void Add(string topic, TimeSpan now) => _next[topic] = (now + settings.OfferAgainEvery, settings.OfferAgainEvery);

    public void Remove(string topic) => _next.Remove(topic);

    /// <summary>The topics whose pause is over. Each begins its next one.</summary>
    public List<string> TakeDue(TimeSpan now)
    {
        List<string> due = [.. _next.Where(next => next.Value.At <= now).Select(next => next.Key)];
        foreach (string topic in due)
        {
            var pause = Backoff.Next(_next[topic].Pause, settings.OfferAgainMax);
            if (pause < settings.OfferAgainMax) _next[topic] = (now + pause, pause);
            else _next.Remove(topic);
        }
        return due;
    }
}
