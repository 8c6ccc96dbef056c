using Hhs.Actors.Objects;
using Hhs.Loop;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Types;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>Check that a subscriber of a peer's open objects hears of every change once, in the step in which it becomes durable.</summary>
internal sealed class SubscriberCheck(string peer)
{
    private readonly Dictionary<ContentHash, Subscriber?> _followed = [];

    /// <summary>The first thing that was wrong; null if nothing was.</summary>
    public Violation? Wrong { get; private set; }

    /// <summary>Subscribes to an object as soon as it is here.</summary>
    public void Follow(ContentHash id) => _followed.TryAdd(id, null);

    /// <summary>The peer starts anew.</summary>
    public void Clear() => _followed.Clear();

    /// <summary>To be called after each step, when all that was admitted is stored.</summary>
    public void Look(OpenObjects objects)
    {
        foreach (var (id, subscriber) in _followed.ToArray())
        {
            if (objects.Find(id) is not FullCopyDriver { IsStored: true } open) continue;
            // What members see of a private object has versions of its own.
            if (open.Object is PrivateObject || open.Local.WhyNotUsable() is not null) _followed.Remove(id);
            else if (subscriber is null || subscriber.HasEnded) _followed[id] = new(open);
            else if (subscriber.WhatIsWrong(open, objects) is { } wrong) Wrong ??= new("subscriber", $"one of {peer}'s {open.Object!.TypeId} {wrong}");
        }
    }

    private sealed class Subscriber : IObjectDelta
    {
        private readonly ChangeSubscription _reader = new(initialQuery: null);
        private Position _told;

        public Subscriber(FullCopyDriver of)
        {
            _told = of.Local.Durable.Frontier;
            of.Handle(new ObjectProtocol.Subscribe(this), _reader);
        }

        /// <summary>Whether the object was deleted.</summary>
        public bool HasEnded
        {
            get
            {
                if (!_reader.Changes.Reader.Completion.IsCompleted) return false;
                _ = _reader.Changes.Reader.Completion.Exception;
                return true;
            }
        }

        public object? Between(ReplicatedObject target, DagVersion before, DagVersion after) =>
            before.Tips.SequenceEqual(after.Tips) ? null : (target.Scope.Log.PositionOf(before), target.Scope.Log.PositionOf(after));

        public string? WhatIsWrong(FullCopyDriver open, OpenObjects objects)
        {
            while (_reader.Changes.Reader.TryRead(out object? change))
            {
                var (before, after) = ((Position, Position))change;
                if (!before.Equals(_told)) return "was told a change that does not begin where the last one ended";
                _told = after;
            }
            bool isReadable = open.References.All(id => objects.TryGet(id, out _));
            if (HasEnded || !isReadable || _told.Equals(open.Local.Durable.Frontier)) return null;
            return "was not told what is durable";
        }
    }
}
