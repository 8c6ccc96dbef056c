using Hhs.Actors.Mesh;

namespace Hhs.Protocols.Session;

/// <summary>
/// Schedules repeated sync requests for topics (object ids) that were recently opened or changed on this node, and that the peer does not
/// sync yet. Each topic has its own back-off.
/// </summary>
/// <remarks>
/// A peer may get a new object shortly after declining it, so such a topic is requested again sooner than the others.
/// A topic is removed when its delay reaches the maximum, because the session requests all topics at that interval anyway.
/// </remarks>
internal sealed class ChangedTopics(MeshSettings settings)
{
    private readonly Dictionary<string, (TimeSpan At, TimeSpan Pause)> _next = new(StringComparer.Ordinal);

    /// <summary>Starts or restarts the topic's back-off with the shortest delay.</summary>
    public void Add(string topic, TimeSpan now) => _next[topic] = (now + settings.OfferAgainEvery, settings.OfferAgainEvery);

    public void Remove(string topic) => _next.Remove(topic);

    /// <summary>Returns the topics whose delay has passed, and starts their next delay.</summary>
    public List<string> TakeDue(TimeSpan now)
    {
        List<string> due = [.. _next.Where(next => next.Value.At <= now).Select(next => next.Key)];
        foreach (string topic in due)
        {
            var delay = Backoff.Next(_next[topic].Pause, settings.OfferAgainMax);
            if (delay < settings.OfferAgainMax) _next[topic] = (now + delay, delay);
            else _next.Remove(topic);
        }
        return due;
    }
}
