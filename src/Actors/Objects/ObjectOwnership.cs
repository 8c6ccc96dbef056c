using Akka.Actor;
using Hhs.Actors.Passivation;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Objects;

/// <summary>Tracks which objects this node owns when several cluster nodes share a store. Only <c>ObjectsActor</c> uses it, on that actor's thread.</summary>
/// <remarks>
/// Each object has an entity actor in Akka Cluster Sharding.
/// The entity acquires the object before it forwards any message, and releases it when the object moves to another node.
/// In between, the object is passivated and activated as usual.
/// If another node takes over writing the object (fencing), this node does not take it back at once.
/// It notifies the entity, and delays the next acquisition.
/// If the cause is that this node was cut off from the cluster, the delay gives it time to notice that.
/// </remarks>
internal sealed class ObjectOwnership(ActiveObjects active, ObjectSettings settings)
{
    private readonly Dictionary<ContentHash, IActorRef> _acquiring = [];
    private readonly Dictionary<ContentHash, OwnedObject> _owned = [];
    private readonly Dictionary<ContentHash, IActorRef> _releasing = [];
    private readonly Dictionary<ContentHash, TimeSpan> _fencedUntil = [];

    public bool Owns(ContentHash id) => _owned.ContainsKey(id);

    public bool IsReleasing(ContentHash id) => _releasing.ContainsKey(id);

    /// <summary>
    /// Records that a sharding entity wants this node to own an object.
    /// Returns how long the request must wait because another node has recently taken the object away. Zero or less means no wait.
    /// </summary>
    public TimeSpan BeginAcquire(ContentHash id, IActorRef entity, TimeSpan now)
    {
        _acquiring[id] = entity;
        return _fencedUntil.GetValueOrDefault(id) - now;
    }

    /// <summary>
    /// Resumes a request to own the object after its wait, and clears the object's waiting period. Returns false if the object was released during the wait.
    /// </summary>
    public bool TryContinueAcquire(ContentHash id)
    {
        if (!_acquiring.ContainsKey(id)) return false;
        _fencedUntil.Remove(id);
        return true;
    }

    /// <summary>
    /// Marks the object as owned by this node, and returns the sharding entity that requested ownership. Returns null if the object was released meanwhile.
    /// </summary>
    public IActorRef? CompleteAcquire(ContentHash id)
    {
        if (!_acquiring.Remove(id, out var entity)) return null;
        _owned[id] = new(entity);
        return entity;
    }

    /// <summary>
    /// Begins to give up this node's ownership of the object. <see cref="CompleteRelease"/> later sends the reply to <paramref name="requester"/>.
    /// </summary>
    public void BeginRelease(ContentHash id, IActorRef requester)
    {
        _releasing[id] = requester;
        _owned.Remove(id);
        _acquiring.Remove(id);
    }

    /// <summary>
    /// Tells the actor that requested the release that this node no longer owns the object.
    /// Call it after the journal has finished the object's pending writes.
    /// </summary>
    public void CompleteRelease(ContentHash id)
    {
        if (_releasing.Remove(id, out var requester)) requester.Tell(new ObjectsProtocol.Released(id));
    }

    /// <summary>
    /// Handles the loss of an object to another node, which now writes it (fencing).
    /// Notifies the object's sharding entity, and makes this node wait for <paramref name="delay"/> before it acquires the object again.
    /// </summary>
    public void OnFenced(ContentHash id, TimeSpan now, TimeSpan delay)
    {
        if (!_owned.Remove(id, out var owned)) return;
        foreach (var expired in _fencedUntil.Where(f => f.Value <= now).Select(f => f.Key).ToArray()) _fencedUntil.Remove(expired);
        _fencedUntil[id] = now + delay;
        owned.Entity.Tell(new ObjectsProtocol.Lost(id));
    }

    /// <summary>
    /// Looks for objects that this node owns but no longer needs.
    /// For each object that has long been inactive, asks the passivation actor whether a peer still syncs it.
    /// </summary>
    /// <remarks>
    /// Unused objects must be released, or every object that was ever requested would use memory forever.
    /// Releasing loses no messages, because Akka's shard region buffers them until the object is started again.
    /// </remarks>
    public void CheckUnused(TimeSpan now, IActorRef passivation)
    {
        foreach (var (id, owned) in _owned)
        {
            if (active.Find(id) is not null) owned.InactiveSince = null;
            else owned.InactiveSince ??= now;
            if (!IsUnused(id, owned, now) || owned.NextCheckAt > now) continue;
            // Wait before asking about this object again, because peers can stay subscribed to a passivated object for a long time.
            owned.NextCheckAt = now + settings.PassivateAfter;
            passivation.Tell(new PassivationProtocol.WhoTakesPart(id));
        }
    }

    /// <summary>
    /// If the object is still inactive, tells its sharding entity that this node may give up ownership. Call it after learning that no peer syncs the object.
    /// </summary>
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
