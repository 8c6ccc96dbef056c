namespace Hhs.Protocols;

/// <summary>First-in, first-out queue of the topics to look up at a tracker. Each topic is queued at most once.</summary>
internal sealed class TrackerQueryQueue
{
    private readonly Queue<string> _order = new();
    private readonly Dictionary<string, HashSet<string>> _schemes = new(StringComparer.Ordinal);

    public int Count => _order.Count;

    /// <summary>Queues a lookup of peers that have an address with one of the schemes. A topic that is already queued keeps its position.</summary>
    public void Add(string topic, IEnumerable<string> schemes)
    {
        if (!_schemes.TryGetValue(topic, out var queuedSchemes))
        {
            // The queue is full, so drop the lookup. That is safe, because the caller repeats its lookups periodically.
            if (_order.Count >= TopicsMax) return;
            _schemes.Add(topic, queuedSchemes = new(StringComparer.Ordinal));
            _order.Enqueue(topic);
        }
        foreach (string scheme in schemes) if (queuedSchemes.Count < TrackerLimits.SchemesMax) queuedSchemes.Add(scheme);
    }

    /// <summary>Removes up to <paramref name="topicsMax"/> topics from the queue and returns them as one query.</summary>
    public TrackerRequest.Query Take(int topicsMax)
    {
        var (topics, schemes) = (new List<string>(), new SortedSet<string>(StringComparer.Ordinal));
        while (topics.Count < topicsMax && _order.TryDequeue(out string? topic))
        {
            topics.Add(topic);
            _schemes.Remove(topic, out var queuedSchemes);
            schemes.UnionWith(queuedSchemes!);
        }
        return new(topics, [.. schemes.Take(TrackerLimits.SchemesMax)]);
    }

    // The maximum number of queued lookups. It only bounds memory.
    // It can be high, because a node looks up only its own objects, so strangers cannot fill the queue.
    private const int TopicsMax = 262_144;
}
