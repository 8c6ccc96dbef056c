using Hhs.Model.Hashing;

namespace Hhs.Cluster.Sessions;

/// <summary>Members of topics, indexed both ways: a member that ends costs as much as its own topics, however many others there are.</summary>
/// <typeparam name="T">A member.</typeparam>
internal sealed class TopicMembers<T> where T : notnull
{
    private readonly Dictionary<ContentHash, HashSet<T>> _members = [];
    private readonly Dictionary<T, HashSet<ContentHash>> _topics = [];

    public IEnumerable<T> Of(ContentHash topic) => _members.TryGetValue(topic, out var members) ? members : [];

    public void Add(ContentHash topic, T member)
    {
        if (!_members.TryGetValue(topic, out var members)) _members.Add(topic, members = []);
        if (!_topics.TryGetValue(member, out var topics)) _topics.Add(member, topics = []);
        members.Add(member);
        topics.Add(topic);
    }

    public void RemoveTopic(ContentHash topic)
    {
        if (!_members.Remove(topic, out var members)) return;
        foreach (var member in members) _topics[member].Remove(topic);
    }

    public void RemoveMember(T member)
    {
        if (!_topics.Remove(member, out var topics)) return;
        foreach (var topic in topics)
        {
            _members[topic].Remove(member);
            if (_members[topic].Count == 0) _members.Remove(topic);
        }
    }
}
