namespace Hhs.Cluster;

/// <summary>Subscribers of topics, indexed in both directions. The cost of removing a subscriber depends only on the number of its own topics.</summary>
/// <typeparam name="T">The type of a subscriber.</typeparam>
internal sealed class TopicSubscribers<T> where T : notnull
{
    private readonly Dictionary<ContentHash, HashSet<T>> _subscribers = [];
    private readonly Dictionary<T, HashSet<ContentHash>> _topics = [];

    public IEnumerable<T> Of(ContentHash topic) => _subscribers.TryGetValue(topic, out var subscribers) ? subscribers : [];

    public void Add(ContentHash topic, T subscriber)
    {
        if (!_subscribers.TryGetValue(topic, out var subscribers)) _subscribers.Add(topic, subscribers = []);
        if (!_topics.TryGetValue(subscriber, out var topics)) _topics.Add(subscriber, topics = []);
        subscribers.Add(subscriber);
        topics.Add(topic);
    }

    public void RemoveTopic(ContentHash topic)
    {
        if (!_subscribers.Remove(topic, out var subscribers)) return;
        foreach (var subscriber in subscribers) _topics[subscriber].Remove(topic);
    }

    public void RemoveSubscriber(T subscriber)
    {
        if (!_topics.Remove(subscriber, out var topics)) return;
        foreach (var topic in topics)
        {
            _subscribers[topic].Remove(subscriber);
            if (_subscribers[topic].Count == 0) _subscribers.Remove(topic);
        }
    }
}
