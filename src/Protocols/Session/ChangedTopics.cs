using Hhs.Actors.Mesh;

namespace Hhs.Protocols;

/// <summary>Schedules early retries of sync requests for topics (object ids) that were recently opened or changed on this node.</summary>
/// <remarks>
/// A peer may decline a new object and get it shortly afterwards. So each such topic is requested again soon, with its own back-off.
/// At the maximum delay the topic is removed from this schedule, because the session repeats all requests at that interval anyway.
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
