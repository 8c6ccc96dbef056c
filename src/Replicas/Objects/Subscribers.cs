using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Parts;
using Hhs.Model.Types;

namespace Hhs.Actors.Objects;

/// <summary>The subscribers of one object. Each subscriber receives every change once, after the change is durable.</summary>
/// <param name="foreign">Looks up the objects that this object depends on. No change is sent while one of them is missing.</param>
/// <param name="tell">Sends a subscriber a change, or the <see cref="ObjectProtocol.Refused"/> that ends its subscription.</param>
/// <typeparam name="T">The type that identifies a subscriber.</typeparam>
internal sealed class Subscribers<T>(IForeignObjects foreign, Action<T, object> tell) where T : notnull
{
    private readonly Dictionary<T, Subscription> _all = [];

    private sealed class Subscription(IObjectDelta delta, ReplicatedObject? of, DagVersion told)
    {
        public IObjectDelta Delta => delta;

        public ReplicatedObject? Of { get; set; } = of;   // A partial copy gets a new instance when it moves to another snapshot.

        public DagVersion Told { get; set; } = told;
    }

    public int Count => _all.Count;

    /// <summary>Adds a subscriber, which receives the changes after <paramref name="since"/>, or after the current durable version if that is null.</summary>
    public void Add(T subscriber, IObjectDelta delta, LocalObject local, Position? since = null)
    {
        var shown = local.Replica.Object is null ? null : local.ShownAt(local.Durable.Version);
        var told = shown?.At;
        var log = shown?.Object.Scope.Log ?? local.Replica.Log;
        if (since is not null) told = log.TryVersion(since, out var known) ? known : null;
        _all[subscriber] = new(delta, shown?.Object, told ?? DagVersion.Empty);
    }

    public void Remove(T subscriber) => _all.Remove(subscriber);

    /// <summary>Removes and returns all subscribers, each with the last version sent to it, so that another instance can resume the subscriptions.</summary>
    public IReadOnlyList<(T Subscriber, IObjectDelta Delta, Position Told)> Take()
    {
        (T, IObjectDelta, Position)[] them =
            [.. _all.Select(one => (one.Key, one.Value.Delta, one.Value.Of?.Scope.Log.PositionOf(one.Value.Told) ?? Position.Empty))];
        _all.Clear();
        return them;
    }

    /// <summary>Sends each subscriber the changes that became durable since its last notification.</summary>
    public void Tell(LocalObject local)
    {
        if (_all.Count == 0 || local.Replica.Object is null || local.Replica.References.Any(id => !foreign.TryGet(id, out _))) return;
        if (local.ShownAt(local.Durable.Version) is not var (now, version)) return;
        (DagVersion From, PartChange Change)? moved = null;
        foreach (var (subscriber, its) in _all)
        {
            try
            {
                if (ChangeFor(its) is { } change) tell(subscriber, change);
                (its.Of, its.Told) = (now, version);
            }
            catch (NotHeldException missing)   // The subscription needs data outside the partial copy.
            {
                _all.Remove(subscriber);
                tell(subscriber, new ObjectProtocol.Refused(new(RejectCode.Declined, missing.Message)));
            }
            catch (Exception failure) when (local.IsOfCall(failure))
            {
                _all.Remove(subscriber);
                tell(subscriber, local.RefuseCall(failure));
            }
        }

        object? ChangeFor(Subscription its)
        {
            // Compare the logs, not the objects: an object is reopened on the same log once its rule set is known.
            // Only a partial copy gets a new log.
            if (its.Of is null || its.Of.Scope.Log == now.Scope.Log) return its.Delta.Between(now, its.Told, version);
            if (moved?.From != its.Told) moved = (its.Told, PartChange.Between(its.Of, its.Told, now));
            var (_, between) = moved.Value;
            return its.Delta.Between(between.Object, between.Before, between.After);
        }
    }

    /// <summary>Ends all subscriptions.</summary>
    public void End(ObjectProtocol.Refused why)
    {
        foreach (var subscriber in _all.Keys) tell(subscriber, why);
        _all.Clear();
    }
}
