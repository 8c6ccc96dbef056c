using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>
/// Holds one object's own in-memory copies of the objects that it depends on, such as its permissions object.
/// With these copies, it can validate entries without asking another actor.
/// </summary>
/// <remarks>
/// A copy is read from the store, and then receives each entry that the copied object stores.
/// So it holds only entries that have already been validated.
/// The copies are cheap, because permissions objects are small and their payloads stay in the store.
/// </remarks>
internal sealed class ObservedObjects(ObjectServices services) : IForeignObjects
{
    private readonly Dictionary<ContentHash, Replica> _copies = [];

    /// <summary>The ids of the objects of which this instance keeps a copy.</summary>
    public IReadOnlyCollection<ContentHash> Ids => _copies.Keys;

    /// <inheritdoc/>
    public bool TryGet(ContentHash id, [NotNullWhen(true)] out ReplicatedObject? obj)
    {
        obj = _copies.TryGetValue(id, out var copy) ? copy.Object : null;
        return obj is not null;
    }

    /// <summary>Starts to keep an in-memory copy of each of the objects. Returns true if at least one copy was added.</summary>
    public bool Observe(IEnumerable<ContentHash> ids)
    {
        bool anyAdded = false;
        foreach (var id in ids) anyAdded |= Observe(id);
        return anyAdded;
    }

    /// <summary>
    /// Starts to keep an in-memory copy of the object. Returns false if there is a copy already, or if the number of copies has reached its limit.
    /// </summary>
    public bool Observe(ContentHash id)
    {
        // Limit the number of copies, because anybody who may write to a set of nested objects can make it refer to any number of objects.
        // An entry that needs an object beyond the limit keeps waiting, and is not validated.
        if (_copies.ContainsKey(id) || _copies.Count >= ObservedMax) return false;
        Load(id);
        return true;
    }

    /// <summary>
    /// Subscribes the calling actor to the new entries of every copied object.
    /// The requests go to <paramref name="registry"/>, which opens those objects. <paramref name="observer"/> is the id of the caller's own object.
    /// </summary>
    public void Follow(ContentHash observer, IActorRef registry)
    {
        foreach (var id in Ids) registry.Tell(new ObjectsProtocol.Follow(id, observer));
    }

    /// <summary>
    /// Adds the entries that another object has just stored to the in-memory copy of that object. Returns true if the copy lacked any entries.
    /// </summary>
    public bool CatchUp(ObjectProtocol.Grew grew)
    {
        var (id, count, newEntries) = grew;
        if (!_copies.TryGetValue(id, out var copy) || copy.Log.Count >= count) return false;
        if (copy.Object is null || copy.Log.Count < count - newEntries.Count)
        {
            // The copy has missed entries that were stored after it was loaded, but before the subscription began.
            // `newEntries` does not include those, so reload the copy from the store.
            Load(id);
            return true;
        }
        var keys = new TagCode.KeyPool();
        foreach (var entry in newEntries)
        {
            if (copy.Log.Contains(entry.Entry)) continue;
            copy.Log.Append(entry.Header, ReplicaStorage.DecodeTags(id, entry.Header, entry.Tags, keys));
        }
        return true;
    }

    internal const int ObservedMax = ObjectMachine.DependenciesMax;

    private void Load(ContentHash id)
    {
        var payloads = new PayloadStore(id, services.Journal, services.Settings.PayloadCacheBytesMax / 16);
        _copies[id] = ReplicaStorage.Load(id, services.Journal, payloads, services.Types);
    }
}
