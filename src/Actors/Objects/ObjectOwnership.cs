using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Acquires and releases the objects of a cluster node, which shares its store with other nodes. A node without a cluster has no instance.</summary>
/// <remarks>
/// <para>
/// Each object has an entity actor in Akka Cluster Sharding. The entity acquires the object before it forwards any message, and releases it when the
/// object moves to another node. In between, the registry passivates and activates the object as usual.
/// </para>
/// <para>
/// Acquiring reads the store on a store thread, so that a database outage does not block the registry.
/// Releasing stops the object's actor, and then waits until its pending writes are stored. Only then may another node read the object.
/// </para>
/// <para>
/// If another node takes over writing the object (fencing), this node notifies the entity, and delays the next acquisition.
/// If the cause is that this node was cut off from the cluster, the delay gives it time to notice that.
/// </para>
/// <para>Threading: the class runs on the thread of <see cref="ObjectsActor"/>, and uses that actor's mailbox and timers.</para>
/// </remarks>
internal sealed class ObjectOwnership(IObjectRegistry registry, IActorContext context, ITimerScheduler timers, ObjectServices services)
{
    private readonly ILoggingAdapter _log = context.GetLogger();
    private readonly Dictionary<ContentHash, IActorRef> _acquiring = [];
    private readonly Dictionary<ContentHash, OwnedObject> _owned = [];
    private readonly Dictionary<ContentHash, IActorRef> _releasing = [];
    private readonly Dictionary<ContentHash, TimeSpan> _fencedUntil = [];
    // Null if an object is loaded as soon as this node owns it.
    private readonly FencingBatches? _fencing = services is { IsAppServer: true, Journal.Batches: { } batches } ? new(batches) : null;

    public bool Owns(ContentHash id) => _owned.ContainsKey(id);

    public bool IsReleasing(ContentHash id) => _releasing.ContainsKey(id);

    /// <summary>Handles a message of the registry, and returns true, if the message is about ownership.</summary>
    public bool TryHandle(object message)
    {
        switch (message)
        {
            case ObjectsProtocol.Acquire acquire: BeginAcquire(acquire.Id); break;
            case CheckStored check: CheckIfStored(check.Id); break;
            case CheckFailed failed: CheckAgainLater(failed); break;
            case BatchFenced batch: OnBatchFenced(batch); break;
            case StoredChecked result: CompleteAcquire(result); break;
            case ObjectsProtocol.Release release: BeginRelease(release.Id); break;
            case JournalProtocol.Drained drained: CompleteRelease(drained.ObjectId); break;
            case PassivationProtocol.NobodyTakesPart alone: ReportIfUnused(alone.Id); break;
            // The registry's parent finds the node that owns the object.
            case ObjectsProtocol.Follow follow when !Owns(follow.Id): context.Parent.Forward(follow); break;
            default: return false;
        }
        return true;
    }

    /// <summary>Call it when an object's actor has stopped. Returns true if the reason is that the object moves to another node.</summary>
    public bool TryContinueRelease(ContentHash id)
    {
        if (!IsReleasing(id)) return false;
        Drain(id);
        return true;
    }

    /// <summary>Call it when an object's actor has failed. If another node now writes the object, it gives the object up and returns true.</summary>
    public bool TryGiveUpFenced(ContentHash id, Exception failure)
    {
        if (failure is not ObjectActor.NotStoredException { Fault: JournalFault.Fenced }) return false;
        if (!_owned.Remove(id, out var owned)) return true;
        var now = registry.Now;
        foreach (var expired in _fencedUntil.Where(f => f.Value <= now).Select(f => f.Key).ToArray()) _fencedUntil.Remove(expired);
        _fencedUntil[id] = now + services.FencedDelay;
        owned.Entity.Tell(new ObjectsProtocol.Lost(id));
        return true;
    }

    /// <summary>
    /// Looks for objects that this node owns but no longer needs.
    /// For each object that has long been inactive, asks the passivation actor whether a peer still syncs it.
    /// </summary>
    /// <remarks>
    /// Unused objects must be released, or every object that was ever requested would use memory forever.
    /// Releasing loses no messages, because Akka's shard region buffers them until the object is started again.
    /// </remarks>
    public void CheckUnused()
    {
        var now = registry.Now;
        foreach (var (id, owned) in _owned)
        {
            if (registry.IsActive(id)) owned.InactiveSince = null;
            else owned.InactiveSince ??= now;
            if (!IsUnused(id, owned, now) || owned.NextCheckAt > now) continue;
            // Wait before asking about this object again, because peers can stay subscribed to a passivated object for a long time.
            owned.NextCheckAt = now + services.Settings.PassivateAfter;
            services.Passivation.Tell(new PassivationProtocol.WhoTakesPart(id));
        }
    }

    private void BeginAcquire(ContentHash id)
    {
        _acquiring[id] = context.Sender;
        var delay = _fencedUntil.GetValueOrDefault(id) - registry.Now;
        if (delay > TimeSpan.Zero) timers.StartSingleTimer(id, new CheckStored(id), delay);
        else CheckIfStored(id);
    }

    private void CheckIfStored(ContentHash id)
    {
        if (!_acquiring.ContainsKey(id)) return;   // The object was released during the delay.
        _fencedUntil.Remove(id);
        if (_fencing is not null && !registry.IsActive(id))
        {
            _fencing.Add(id);
            FenceNextBatch();
            return;
        }
        StoreThreads.RunAsync(context.System, () => services.Journal.BytesOf(id) > 0)
            .PipeTo(context.Self, success: stored => new StoredChecked(id, stored), failure: cause => new CheckFailed(id, cause));
    }

    private void CheckAgainLater(CheckFailed failed)
    {
        _log.Warning("Object {0} cannot be acquired yet: {1}", failed.Id, failed.Cause.Message);
        timers.StartSingleTimer(failed.Id, new CheckStored(failed.Id), CheckRetryDelay);
    }

    private void FenceNextBatch()
    {
        if (_fencing!.TryStart() is not { } work) return;
        StoreThreads.RunAsync(context.System, work)
            .PipeTo(context.Self, success: all => new BatchFenced(all, null), failure: cause => new BatchFenced([], cause));
    }

    private void OnBatchFenced(BatchFenced batch)
    {
        foreach (var id in _fencing!.Complete())
        {
            if (IsReleasing(id)) Drain(id);
            else if (batch.Failure is { } cause) context.Self.Tell(new CheckFailed(id, cause));
            else CompleteAcquire(new(id, batch.Outcomes[id].IsStored, batch.Outcomes[id].Summary));
        }
        FenceNextBatch();
    }

    private void CompleteAcquire(StoredChecked result)
    {
        if (!_acquiring.Remove(result.Id, out var entity)) return;   // The object was released while the store was read.
        _owned[result.Id] = new(entity);
        if (result.IsStored && !registry.IsActive(result.Id)) registry.Serve(result.Id, result.Summary);
        entity.Tell(new ObjectsProtocol.Acquired(result.Id));
    }

    private void BeginRelease(ContentHash id)
    {
        _releasing[id] = context.Sender;
        _owned.Remove(id);
        _acquiring.Remove(id);
        registry.StopServing(id);
        // Otherwise the release continues when the object's actor has stopped, or when its batch is fenced.
        if (!registry.IsActive(id) && _fencing?.TryCancel(id) != false) Drain(id);
    }

    // Asks the journal actor to reply when the object's pending writes are stored.
    private void Drain(ContentHash id) => services.JournalActor.Tell(new JournalProtocol.Drain(id));

    private void CompleteRelease(ContentHash id)
    {
        if (_releasing.Remove(id, out var entity)) entity.Tell(new ObjectsProtocol.Released(id));
    }

    // No peer syncs the object. If it is still inactive, its entity may give it up.
    private void ReportIfUnused(ContentHash id)
    {
        if (_owned.TryGetValue(id, out var owned) && IsUnused(id, owned, registry.Now)) owned.Entity.Tell(new ObjectsProtocol.Unused(id));
    }

    private bool IsUnused(ContentHash id, OwnedObject owned, TimeSpan now)
    {
        if (registry.IsActive(id) || owned.InactiveSince is not { } since) return false;
        return now - since >= services.Settings.PassivateAfter;
    }

    private sealed class OwnedObject(IActorRef entity)
    {
        public IActorRef Entity => entity;
        public TimeSpan? InactiveSince { get; set; }
        public TimeSpan NextCheckAt { get; set; }
    }

    private sealed record CheckStored(ContentHash Id);

    private sealed record CheckFailed(ContentHash Id, Exception Cause);

    private sealed record BatchFenced(Dictionary<ContentHash, FencingBatches.Outcome> Outcomes, Exception? Failure);

    private sealed record StoredChecked(ContentHash Id, bool IsStored, ObjectSummary? Summary = null);

    private static readonly TimeSpan CheckRetryDelay = TimeSpan.FromSeconds(1);
}
