using Akka.Actor;
using Hhs.Actors.Journal;

namespace Hhs.Actors;

/// <summary>The objects that currently have an actor, ordered from the least to the most recently used.</summary>
internal sealed class ActiveObjects
{
    private readonly Dictionary<ContentHash, ActiveObject> _byId = [];
    private readonly Dictionary<IActorRef, ActiveObject> _byActor = [];
    // The active objects, with the least recently used first. Objects that are being passivated are not in this list.
    private readonly LinkedList<ActiveObject> _byUse = [];

    /// <summary>The number of active objects, including the objects that are being passivated.</summary>
    public int Count => _byId.Count;

    /// <summary>The number of objects that were asked to passivate, and have neither stopped nor declined yet.</summary>
    public int PassivatingCount => _byId.Count - _byUse.Count;

    public ActiveObject? Find(ContentHash id) => _byId.GetValueOrDefault(id);

    public ActiveObject? Find(IActorRef actor) => _byActor.GetValueOrDefault(actor);

    public ActiveObject Add(ContentHash id, IActorRef actor, TimeSpan now)
    {
        var added = new ActiveObject(id, actor) { LastUsed = now };
        _byId.Add(id, added);
        _byActor.Add(actor, added);
        _byUse.AddLast(added.UseNode);
        return added;
    }

    public void Touch(ActiveObject active, TimeSpan now)
    {
        active.LastUsed = now;
        if (active.QueuedMessages is not null) return;
        _byUse.Remove(active.UseNode);
        _byUse.AddLast(active.UseNode);
    }

    /// <summary>Returns up to <paramref name="countMax"/> objects that have not been used after the given time, the least recently used first.</summary>
    public IReadOnlyList<ActiveObject> UnusedSince(TimeSpan since, int countMax) => [.. _byUse.TakeWhile(active => active.LastUsed <= since).Take(countMax)];

    /// <summary>Marks the object as being passivated. From now on, its messages are queued.</summary>
    public void BeginPassivation(ActiveObject active)
    {
        active.QueuedMessages = new();
        _byUse.Remove(active.UseNode);
    }

    /// <summary>
    /// Marks an object as active again after a cancelled passivation. The object counts as just used, so other objects are passivated before it.
    /// </summary>
    public void CancelPassivation(ActiveObject active, TimeSpan now)
    {
        (active.QueuedMessages, active.IsBeingReplaced) = (null, false);
        active.LastUsed = now;
        _byUse.AddLast(active.UseNode);
    }

    public ActiveObject? Remove(ContentHash id)
    {
        if (!_byId.Remove(id, out var removed)) return null;
        _byActor.Remove(removed.Actor);
        if (removed.QueuedMessages is null) _byUse.Remove(removed.UseNode);
        return removed;
    }
}

/// <summary>The registry's record of an object that currently has an actor.</summary>
internal sealed class ActiveObject
{
    public ActiveObject(ContentHash id, IActorRef actor) => (Id, Actor, UseNode) = (id, actor, new(this));

    public ContentHash Id { get; }

    public IActorRef Actor { get; }

    public LinkedListNode<ActiveObject> UseNode { get; }

    public TimeSpan LastUsed { get; set; }

    /// <summary>
    /// The messages that wait while the actor is being passivated or replaced, or after it has failed.
    /// They later go to this actor or its successor. Null at all other times.
    /// </summary>
    public Queue<(object Message, IActorRef Sender)>? QueuedMessages { get; set; }

    /// <summary>
    /// Whether the actor is being stopped on purpose, for example because no peer supplied the object that it was fetching.
    /// The messages that are queued meanwhile then go to a new actor.
    /// </summary>
    public bool IsBeingReplaced { get; set; }

    /// <summary>The object's entry count and frontier, as its actor reported them on passivation. Null if the actor has not passivated.</summary>
    public ObjectSummary? FinalSummary { get; set; }
}
