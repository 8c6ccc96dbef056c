using Akka.Actor;
using Hhs.Actors.Mesh;

namespace Hhs.Actors;

/// <summary>The mesh's table of topics: the channel of each, and the keys that may sync it. Only the mesh uses this class.</summary>
/// <remarks>
/// <para>
/// A topic's channel, allow list and dormancy can be set in any order. <see cref="Update"/> then combines them, publishes the result to
/// logged-in devices, and changes <see cref="Offered"/>, which all other peers and discovery see.
/// </para>
/// <para>
/// On an app's server, most objects are collections that only logged-in devices sync. The table does not offer them, and holds them only while they
/// are active. It reads an allow list when the topic opens, and offers the topic to no peer before that.
/// </para>
/// </remarks>
internal sealed class MeshTopics(LoginTopics logins)
{
    private readonly Dictionary<string, (IActorRef Actor, bool IsQuiet)> _channels = new(StringComparer.Ordinal);
    private readonly Dictionary<string, TopicPolicy> _policies = new(StringComparer.Ordinal);
    private readonly HashSet<string> _dormant = new(StringComparer.Ordinal), _hidden = new(StringComparer.Ordinal);
    private readonly HashSet<string> _unshared = new(StringComparer.Ordinal);
    private IActorRef? _storedChannel;
    private long _lastRank;
    private int _sharedCount;

    /// <summary>A change of a topic that peers may see. Null means that the topic is closed or hidden.</summary>
    internal readonly record struct Change(ContentHash Id, CarriedTopic? Before, CarriedTopic? Current);

    public CarriedTopics Offered { get; private set; } = CarriedTopics.None;

    /// <summary>Whether <see cref="Offered"/> has a topic besides the unshared ones.</summary>
    public bool HasShared => _sharedCount > 0;

    /// <summary>The actor that reads allow lists on request. Null if the mesh is told all of them at its start.</summary>
    public IActorRef? PolicySource { get; set; }

    /// <summary>The actor that stores which objects are unshared.</summary>
    public MeshProtocol.SetSharingSource? SharingSource { get; set; }

    /// <summary>Sets the channel of topics. With <paramref name="onlyIfClosed"/>, an open topic keeps its channel.</summary>
    public void Open(IReadOnlyList<ContentHash> ids, IActorRef channel, Predicate<ContentHash> isQuiet, bool onlyIfClosed = false)
    {
        List<ContentHash> unread = [], maybeUnshared = [];
        foreach (var id in ids)
        {
            string topic = id.ToString();
            bool isOpen = _channels.ContainsKey(topic);
            if (!isOpen || !onlyIfClosed) _channels[topic] = (channel, isQuiet(id));
            if (!isOpen && PolicyOf(topic) is null) unread.Add(id);
            if (!isOpen && !isQuiet(id) && SharingSource is { IsAskedOnOpen: true }) maybeUnshared.Add(id);
        }
        foreach (var id in maybeUnshared) SetUnshared(id, isUnshared: true);
        if (maybeUnshared.Count > 0) SharingSource!.Source.Tell(new MeshProtocol.ReadUnshared(maybeUnshared));
        if (unread.Count > 0) PolicySource!.Tell(new MeshProtocol.ReadPolicies(unread));
    }

    /// <summary>Closes a topic. Returns false if another channel has taken the topic over.</summary>
    public bool TryClose(ContentHash id, IActorRef channel)
    {
        string topic = id.ToString();
        var current = _channels.TryGetValue(topic, out var open) ? open.Actor : _storedChannel;
        if (!channel.Equals(current)) return false;
        Remove(topic);
        logins.Publish(topic, null);
        return true;
    }

    /// <summary>Sets a topic's allow list. Null hides the topic from all but logged-in devices.</summary>
    public void SetPolicy(ContentHash id, TopicPolicy? policy)
    {
        string topic = id.ToString();
        _policies.Remove(topic);
        _hidden.Remove(topic);
        if (policy is not null && policy != PolicyOf(topic)) _policies.Add(topic, policy);
        if (policy is null && _channels.ContainsKey(topic)) _hidden.Add(topic);
    }

    public void SetDormant(ContentHash id, bool isDormant)
    {
        if (isDormant) _dormant.Add(id.ToString());
        else _dormant.Remove(id.ToString());
    }

    public void SetUnshared(ContentHash id, bool isUnshared)
    {
        if (isUnshared) _unshared.Add(id.ToString());
        else _unshared.Remove(id.ToString());
    }

    /// <summary>Sets the channel of the stored objects that are not in this table. Returns the topics that it has taken over from its predecessor.</summary>
    public ContentHash[] SetStoredChannel(IActorRef channel)
    {
        string[] moved = [.. _channels.Where(open => open.Value.Actor.Equals(_storedChannel)).Select(open => open.Key)];
        foreach (string topic in moved) _channels[topic] = (channel, _channels[topic].IsQuiet);
        _storedChannel = channel;
        logins.SetStored(new(channel, TopicPolicy.Nobody));
        return [.. moved.Select(topic => ContentHash.Parse(topic))];
    }

    /// <summary>Applies what was set for these topics, and returns the changes of <see cref="Offered"/>.</summary>
    public List<Change> Update(IEnumerable<ContentHash> ids)
    {
        List<Change> changes = [];
        foreach (var id in ids.Distinct())
        {
            string topic = id.ToString();
            Offered.TryFind(topic, out var before);
            var current = Publish(topic, before);
            _sharedCount += (current is { IsUnshared: false } ? 1 : 0) - (before is { IsUnshared: false } ? 1 : 0);
            if (before != current) changes.Add(new(id, before, current));
        }
        if (changes.Count > 0) Offered = Offered.With(changes.Select(change => (change.Id.ToString(), change.Current)));
        return changes;
    }

    // Publishes a topic to logged-in devices, and returns it as other peers see it.
    private CarriedTopic? Publish(string topic, CarriedTopic? before)
    {
        if (!_channels.TryGetValue(topic, out var channel)) return null;
        if (PolicyOf(topic) is { } policy)
        {
            if (_dormant.Contains(topic)) policy = TopicPolicy.Nobody;
            var offered = new CarriedTopic(channel.Actor, policy, before?.Rank ?? ++_lastRank)
            {
                IsQuiet = channel.IsQuiet,
                IsUnshared = _unshared.Contains(topic),
            };
            logins.Publish(topic, offered);
            return offered;
        }

        // A device's request for an attachment need not wait for the allow list, because the login decides who gets the file.
        bool isHidden = _hidden.Contains(topic), isNewAttachment = channel.IsQuiet && !isHidden;
        logins.Publish(topic, new(channel.Actor, isNewAttachment ? TopicPolicy.Everyone : TopicPolicy.Nobody) { IsQuiet = channel.IsQuiet });
        if (isHidden && !channel.IsQuiet && channel.Actor.Equals(_storedChannel)) Remove(topic);
        return null;
    }

    // Returns null if the topic is hidden, or its allow list has not been read.
    private TopicPolicy? PolicyOf(string topic) => _policies.GetValueOrDefault(topic) ?? (PolicySource is null ? TopicPolicy.Everyone : null);

    private void Remove(string topic)
    {
        _channels.Remove(topic);
        _hidden.Remove(topic);
        if (PolicySource is not null) _policies.Remove(topic);
    }
}
