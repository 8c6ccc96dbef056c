using Akka.Actor;
using Hhs.Actors.Journal;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Objects;

/// <summary>The objects that currently have an actor, ordered from the least to the most recently used.</summary>
internal sealed class ActiveObjects
{
    private readonly Dictionary<ContentHash, ActiveObject> _byId = [];
    private readonly Dictionary<IActorRef, ActiveObject> _byActor = [];
    private readonly LinkedList<ActiveObject> _byUse = [];   // Excludes the objects that are being passivated.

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

    /// <summary>Marks the object as active again. It counts as just used, so that other objects are asked to passivate first.</summary>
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

    /// <summary>Messages queued while the actor is being passivated or replaced, or has failed, for this actor or the next. Null at other times.</summary>
    public Queue<(object Message, IActorRef Sender)>? QueuedMessages { get; set; }

    /// <summary>Whether the actor is being stopped on purpose, for example because no peer had the object. Queued messages then go to a new actor.</summary>
    public bool IsBeingReplaced { get; set; }

    /// <summary>The summary that the actor sent when it passivated, or null if it has not passivated.</summary>
    public ObjectSummary? FinalSummary { get; set; }
}
