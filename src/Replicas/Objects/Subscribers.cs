using Hhs.Actors.Objects;
using Hhs.Model.Parts;

namespace Hhs.Replicas;

/// <summary>The subscribers of one object. Each subscriber receives every change once, after the change is durable.</summary>
/// <param name="foreign">Looks up the objects that this object depends on. A change that needs a missing one is sent later.</param>
/// <param name="send">Sends a subscriber a change, or the <see cref="ObjectProtocol.Refused"/> that ends its subscription.</param>
/// <typeparam name="T">The type that identifies a subscriber.</typeparam>
internal sealed class Subscribers<T>(IForeignObjects foreign, Action<T, object> send) where T : notnull
{
    private readonly Dictionary<T, Subscription> _subscriptions = [];

    private sealed class Subscription(IObjectDelta delta, ReplicatedObject? target, DagVersion lastSent)
    {
        public IObjectDelta Delta => delta;

        // The object instance as of the last notification. A partial copy gets a new instance when it switches to another snapshot.
        public ReplicatedObject? Target { get; set; } = target;

        public DagVersion LastSent { get; set; } = lastSent;

        public bool IsPaused { get; set; }
    }

    public int Count => _subscriptions.Count;

    /// <summary>All subscribers, each with the last version sent to it.</summary>
    public IReadOnlyList<(T Subscriber, IObjectDelta Delta, Position Told)> All =>
        [.. _subscriptions.Select(pair => (pair.Key, pair.Value.Delta, pair.Value.Target?.Scope.Log.PositionOf(pair.Value.LastSent) ?? Position.Empty))];

    /// <summary>Adds a subscriber, which receives the changes after <paramref name="since"/>, or after the current durable version if that is null.</summary>
    public void Add(T subscriber, IObjectDelta delta, LocalObject local, Position? since = null)
    {
        var contents = local.Replica.Object is null ? null : DurableContents(local, NeedsContents(delta));
        var lastSent = contents?.At;
        var log = contents?.Object.Scope.Log ?? local.Replica.Log;
        if (since is not null) lastSent = log.TryVersion(since, out var known) ? known : null;
        _subscriptions[subscriber] = new(delta, contents?.Object, lastSent ?? DagVersion.Empty);
    }

    /// <summary>Adds a subscriber of another log, after sending it the changes that lead to the current durable version of this log.</summary>
    public void Resume(T subscriber, IObjectDelta delta, LocalObject local, Func<IReadOnlyList<object>> changes)
    {
        try
        {
            foreach (object change in changes()) send(subscriber, change);
            Add(subscriber, delta, local);
        }
        catch (Exception failure) when (local.IsCallFailure(failure))
        {
            send(subscriber, local.RefuseCall(failure));
        }
    }

    /// <summary>Pauses or resumes a subscription, and returns whether it was paused. The notification after a pause covers all its changes.</summary>
    public bool SetPaused(T subscriber, bool isPaused)
    {
        if (!_subscriptions.TryGetValue(subscriber, out var subscription)) return false;
        bool wasPaused = subscription.IsPaused;
        subscription.IsPaused = isPaused;
        return wasPaused;
    }

    /// <summary>Resumes all paused subscriptions, and sends them their changes.</summary>
    public void CatchUp(LocalObject local)
    {
        if (!_subscriptions.Values.Any(subscription => subscription.IsPaused)) return;
        foreach (var subscription in _subscriptions.Values) subscription.IsPaused = false;
        Notify(local);
    }

    public void Remove(T subscriber) => _subscriptions.Remove(subscriber);

    /// <summary>Removes and returns all subscribers, each with the last version sent to it, so that another instance can resume the subscriptions.</summary>
    public IReadOnlyList<(T Subscriber, IObjectDelta Delta, Position Told)> TakeAll()
    {
        var taken = All;
        _subscriptions.Clear();
        return taken;
    }

    /// <summary>Sends each subscriber the changes that became durable since its last notification.</summary>
    public void Notify(LocalObject local)
    {
        if (_subscriptions.Count == 0 || local.Replica.Object is not { } root || root.References.Any(IsMissing)) return;
        bool needsContents = local.Members is null || _subscriptions.Values.Any(one => NeedsContents(one.Delta));
        if (DurableContents(local, needsContents) is not var (now, version)) return;
        (DagVersion From, PartialCopyDiff Change)? rebased = null;
        foreach (var (subscriber, subscription) in _subscriptions)
        {
            // A partial copy does not pause, because it lacks the history from which the change would be computed later.
            if (subscription.IsPaused && now.Scope.PartialData is null) continue;
            try
            {
                if (ChangeFor(subscription) is { } change) send(subscriber, change);
                (subscription.Target, subscription.LastSent) = (now, version);
            }
            catch (MissingDependencyException) when (local.Replica.References.Any(IsMissing))
            {
                // A nested object lacks its permissions. Only this subscriber waits, because any writer can name permissions that never arrive.
            }
            catch (NotHeldException missing)   // The subscriber's change cannot be computed, because it needs data that this partial copy lacks.
            {
                _subscriptions.Remove(subscriber);
                send(subscriber, new ObjectProtocol.Refused(new(RejectCode.Declined, missing.Message)));
            }
            catch (Exception failure) when (local.IsCallFailure(failure))
            {
                _subscriptions.Remove(subscriber);
                send(subscriber, local.RefuseCall(failure));
            }
        }

        object? ChangeFor(Subscription subscription)
        {
            if (!NeedsContents(subscription.Delta)) return true;
            // Two versions of the same log instance can be compared directly. Only a partial copy ever gets a new log.
            // The test uses the log and not the object instance, because an object is recreated on the same log once its protocol rules are known.
            if (subscription.Target is null || subscription.Target.Scope.Log == now.Scope.Log)
                return subscription.Delta.Between(now, subscription.LastSent, version);
            if (rebased?.From != subscription.LastSent)
                rebased = (subscription.LastSent, PartialCopyDiff.Between(subscription.Target, subscription.LastSent, now));
            var (_, between) = rebased.Value;
            return subscription.Delta.Between(between.Object, between.Before, between.After);
        }
    }

    /// <summary>Ends all subscriptions.</summary>
    public void End(ObjectProtocol.Refused why)
    {
        foreach (var subscriber in _subscriptions.Keys) send(subscriber, why);
        _subscriptions.Clear();
    }

    private static bool NeedsContents(IObjectDelta delta) => delta is not ObjectMessages.Something;

    // Presence and the stream of access changes need only to know that the log has grown. For them, a private object stays encrypted.
    private static (ReplicatedObject Object, DagVersion At)? DurableContents(LocalObject local, bool needsContents)
    {
        if (!needsContents && local.Members?.TypeId is not null) return (local.Replica.Object!, local.Durable.Version);
        return local.ContentsAt(local.Durable.Version);
    }

    private bool IsMissing(ContentHash id) => !foreign.TryGet(id, out _);
}
