using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Parts;
using Hhs.Model.Types;

namespace Hhs.Actors.Objects;

/// <summary>Subscribers of one object: each is told of every change once, when it is durable.</summary>
/// <param name="foreign">The objects that this one is judged by: nobody is told anything while one of them is not here.</param>
/// <param name="tell">Passes a change on, or the <see cref="ObjectProtocol.Refused"/> that ends the subscription.</param>
/// <typeparam name="T">Whom to tell.</typeparam>
internal sealed class Subscribers<T>(IForeignObjects foreign, Action<T, object> tell) where T : notnull
{
    private readonly Dictionary<T, Subscription> _all = [];

    private sealed class Subscription(IObjectDelta delta, ReplicatedObject? of, DagVersion told)
    {
        public IObjectDelta Delta => delta;

        public ReplicatedObject? Of { get; set; } = of;   // a part that goes on from another state is another object

        public DagVersion Told { get; set; } = told;
    }

    public int Count => _all.Count;

    /// <summary>Tells of what becomes durable from now on; where <paramref name="since"/> is given, also of what did after that.</summary>
    public void Add(T subscriber, IObjectDelta delta, LocalObject local, Position? since = null)
    {
        var shown = local.Replica.Object is null ? null : local.ShownAt(local.Durable.Version);
        var told = shown?.At;
        var log = shown?.Object.Scope.Log ?? local.Replica.Log;
        if (since is not null) told = log.TryVersion(since, out var known) ? known : null;
        _all[subscriber] = new(delta, shown?.Object, told ?? DagVersion.Empty);
    }

    public void Remove(T subscriber) => _all.Remove(subscriber);

    /// <summary>Takes all of them away, for another object to go on with.</summary>
    public IReadOnlyList<(T Subscriber, IObjectDelta Delta, Position Told)> Take()
    {
        (T, IObjectDelta, Position)[] them =
            [.. _all.Select(one => (one.Key, one.Value.Delta, one.Value.Of?.Scope.Log.PositionOf(one.Value.Told) ?? Position.Empty))];
        _all.Clear();
        return them;
    }

    /// <summary>Tells each what has become durable since it heard last.</summary>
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
            catch (NotHeldException missing)   // it wants to hear of more than is here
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
            // An object that has found its rule set is opened anew on the same log. Only a part gets another log.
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
