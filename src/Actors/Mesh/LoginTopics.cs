using System.Collections.Immutable;
using Akka.Actor;

namespace Hhs.Actors;

/// <summary>A node's topics as the sessions of logged-in devices see them, with the sessions that have subscribed to each topic.</summary>
/// <remarks>
/// <para>
/// A server has many devices and many topics, but a device syncs only a few topics. So its session subscribes to those, and hears of no others.
/// The mesh publishes each change, and the subscribers get the changes in that order, as <see cref="Changed"/> messages.
/// </para>
/// <para>Any thread may call this class. A session reads a topic and subscribes to it in one step, so that it misses no change.</para>
/// </remarks>
internal sealed class LoginTopics
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, CarriedTopic> _open = new(StringComparer.Ordinal);
    private readonly HashSet<string> _attachments = new(StringComparer.Ordinal);
    private readonly Dictionary<string, HashSet<IActorRef>> _subscribers = new(StringComparer.Ordinal);
    private volatile ImmutableHashSet<string>? _presenceTopics;
    private volatile int _sessionCount;
    private CarriedTopic? _stored;
    private long _version;

    /// <summary>The state of a topic after the change with the number <c>Version</c>. <c>Carried</c> is null if the topic is closed.</summary>
    internal sealed record Changed(string Topic, CarriedTopic? Carried, long Version);

    /// <summary>The number of sessions of logged-in devices. The mesh sets it.</summary>
    public int SessionCount { get => _sessionCount; set => _sessionCount = value; }

    /// <summary>The topics for which the node tracks presence. The mesh sets them.</summary>
    public ImmutableHashSet<string>? PresenceTopics { get => _presenceTopics; set => _presenceTopics = value; }

    /// <summary>Subscribes a session to a topic, and returns the topic's present state.</summary>
    public Changed Subscribe(string topic, IActorRef session)
    {
        lock (_lock)
        {
            if (!_subscribers.TryGetValue(topic, out var sessions)) _subscribers.Add(topic, sessions = []);
            sessions.Add(session);
            return new(topic, _open.GetValueOrDefault(topic) ?? _stored, _version);
        }
    }

    public void Unsubscribe(string topic, IActorRef session)
    {
        lock (_lock)
        {
            if (_subscribers.TryGetValue(topic, out var sessions) && sessions.Remove(session) && sessions.Count == 0) _subscribers.Remove(topic);
        }
    }

    public IActorRef[] SubscribersOf(string topic)
    {
        lock (_lock) return [.. _subscribers.GetValueOrDefault(topic) ?? []];
    }

    /// <summary>Returns true for an open attachment without an allow list. It searches no other topics, so its duration does not reveal them.</summary>
    public bool IsAttachment(string topic)
    {
        lock (_lock) return _attachments.Contains(topic);
    }

    /// <summary>Sets the state of a topic, which is null for a closed one, and tells the subscribers.</summary>
    public void Publish(string topic, CarriedTopic? carried)
    {
        lock (_lock)
        {
            if (carried is not null && carried == _open.GetValueOrDefault(topic)) return;
            _open.Remove(topic);
            _attachments.Remove(topic);
            if (carried is not null && carried != _stored) _open.Add(topic, carried);
            if (carried is { IsQuiet: true, Policy.Keys: null }) _attachments.Add(topic);
            Notify(topic, carried);
        }
    }

    /// <summary>Sets the state of all topics that were never published. Their objects are only in the store.</summary>
    public void SetStored(CarriedTopic stored)
    {
        lock (_lock)
        {
            _stored = stored;
            foreach (string topic in _subscribers.Keys.Where(topic => !_open.ContainsKey(topic))) Notify(topic, stored);
        }
    }

    private void Notify(string topic, CarriedTopic? carried)
    {
        _version++;
        if (!_subscribers.TryGetValue(topic, out var sessions)) return;
        var changed = new Changed(topic, carried, _version);
        foreach (var session in sessions) session.Tell(changed, ActorRefs.NoSender);
    }
}
