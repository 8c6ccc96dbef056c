using Akka.Actor;
using Hhs.Actors.Passivation;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Objects;

/// <summary>Tracks which objects of a shared store this node owns. Only the registry uses it, on the registry's own thread.</summary>
/// <remarks>
/// In a cluster, an object's sharding entity acquires the object before it forwards any message, and releases it when the object moves to another node.
/// In between, the registry passivates and activates the object like any other. If another writer takes the object (fencing), this node does not take
/// it back: it notifies the entity, and delays the next acquisition. A node that is cut off from the cluster finds that out during the delay.
/// </remarks>
internal sealed class ObjectOwnership(ActiveObjects active, ObjectSettings settings)
{
    private readonly Dictionary<ContentHash, IActorRef> _acquiring = [];
    private readonly Dictionary<ContentHash, OwnedObject> _owned = [];
    private readonly Dictionary<ContentHash, IActorRef> _releasing = [];
    private readonly Dictionary<ContentHash, TimeSpan> _fencedUntil = [];

    public bool Owns(ContentHash id) => _owned.ContainsKey(id);

    public bool IsReleasing(ContentHash id) => _releasing.ContainsKey(id);

    /// <summary>Records an entity's request for an object. Returns the remaining delay after fencing, which is zero or less if there is none.</summary>
    public TimeSpan BeginAcquire(ContentHash id, IActorRef entity, TimeSpan now)
    {
        _acquiring[id] = entity;
        return _fencedUntil.GetValueOrDefault(id) - now;
    }

    /// <summary>Ends the delay after fencing. Returns false if the object was released while the request waited.</summary>
    public bool TryContinueAcquire(ContentHash id)
    {
        if (!_acquiring.ContainsKey(id)) return false;
        _fencedUntil.Remove(id);
        return true;
    }

    /// <summary>Marks the object as owned, and returns the entity that asked for it. Returns null if the object was released meanwhile.</summary>
    public IActorRef? CompleteAcquire(ContentHash id)
    {
        if (!_acquiring.Remove(id, out var entity)) return null;
        _owned[id] = new(entity);
        return entity;
    }

    /// <summary>Gives up the object. The requester gets its reply from <see cref="CompleteRelease"/>.</summary>
    public void BeginRelease(ContentHash id, IActorRef requester)
    {
        _releasing[id] = requester;
        _owned.Remove(id);
        _acquiring.Remove(id);
    }

    /// <summary>Confirms the release to its requester. Call it after the journal has finished the object's pending writes.</summary>
    public void CompleteRelease(ContentHash id)
    {
        if (_releasing.Remove(id, out var requester)) requester.Tell(new ObjectsProtocol.Released(id));
    }

    /// <summary>Notifies the entity that another writer has taken its object, and delays the next acquisition.</summary>
    public void OnFenced(ContentHash id, TimeSpan now, TimeSpan delay)
    {
        if (!_owned.Remove(id, out var owned)) return;
        foreach (var expired in _fencedUntil.Where(f => f.Value <= now).Select(f => f.Key).ToArray()) _fencedUntil.Remove(expired);
        _fencedUntil[id] = now + delay;
        owned.Entity.Tell(new ObjectsProtocol.Lost(id));
    }

    /// <summary>Asks the passivation actor whether peers still sync the objects that have long been inactive.</summary>
    /// <remarks>
    /// Unused objects must be released, or every object that was ever requested would use memory forever.
    /// Messages that arrive during a release wait in the shard region for the next entity.
    /// </remarks>
    public void CheckUnused(TimeSpan now, IActorRef passivation)
    {
        foreach (var (id, owned) in _owned)
        {
            if (active.Find(id) is not null) owned.InactiveSince = null;
            else owned.InactiveSince ??= now;
            if (!IsUnused(id, owned, now) || owned.NextCheckAt > now) continue;
            owned.NextCheckAt = now + settings.PassivateAfter;   // Peers can stay subscribed to a passivated object for a long time.
            passivation.Tell(new PassivationProtocol.WhoTakesPart(id));
        }
    }

    /// <summary>Notifies the entity that it may release its object, if the object is still unused. Call it when no peer syncs the object.</summary>
    public void ReportIfUnused(ContentHash id, TimeSpan now)
    {
        if (_owned.TryGetValue(id, out var owned) && IsUnused(id, owned, now)) owned.Entity.Tell(new ObjectsProtocol.Unused(id));
    }

    private bool IsUnused(ContentHash id, OwnedObject owned, TimeSpan now)
    {
        if (active.Find(id) is not null || owned.InactiveSince is not { } since) return false;
        return now - since >= settings.PassivateAfter;
    }

    private sealed class OwnedObject(IActorRef entity)
    {
        public IActorRef Entity => entity;
        public TimeSpan? InactiveSince { get; set; }
        public TimeSpan NextCheckAt { get; set; }
    }
}
