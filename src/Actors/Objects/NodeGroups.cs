using System.Collections.Concurrent;
using Akka.Actor;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Tracks which objects of a node are groups, which groups are loaded, and which have reached a relay's quota.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class NodeGroups
{
    private readonly ConcurrentDictionary<ContentHash, bool> _known = [], _full = [];
    private readonly ConcurrentDictionary<ContentHash, IActorRef> _loaded = [];
    private int _loadedCount;

    public int LoadedCount => Volatile.Read(ref _loadedCount);

    /// <summary>Returns true for a group that had logs when the node started, or has been loaded since.</summary>
    public bool Contains(ContentHash id) => _known.ContainsKey(id);

    public bool IsFull(ContentHash id) => _full.ContainsKey(id);

    public void Add(ContentHash id) => _known[id] = true;

    public void Remove(ContentHash id) => _known.TryRemove(id, out _);

    public void OnLoaded(ContentHash id, IActorRef actor)
    {
        Add(id);
        if (_loaded.TryAdd(id, actor)) Interlocked.Increment(ref _loadedCount);
    }

    public void OnUnloaded(ContentHash id)
    {
        if (_loaded.TryRemove(id, out _)) Interlocked.Decrement(ref _loadedCount);
    }

    /// <summary>Gives each loaded group a step.</summary>
    public void WakeAll()
    {
        foreach (var actor in _loaded.Values) actor.Tell(ObjectTimer.Group, ActorRefs.NoSender);
    }

    /// <summary>Records whether a group has reached a quota, and tells its machine of a change.</summary>
    public void SetFull(ContentHash id, bool isFull)
    {
        bool hasChanged = isFull ? _full.TryAdd(id, true) : _full.TryRemove(id, out _);
        if (hasChanged && _loaded.TryGetValue(id, out var actor)) actor.Tell(ObjectTimer.Group);
    }
}
