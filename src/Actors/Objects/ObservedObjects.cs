using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Types;

namespace Hhs.Actors.Objects;

/// <summary>Private copies of the objects that one object refers to, so that it can validate entries without asking another actor.</summary>
/// <remarks>
/// A copy is read from the journal, and then receives the entries that the referenced object stores. So it holds only entries that the referenced
/// object has admitted. The copies are cheap, because permissions objects are small and their payloads stay in the journal.
/// </remarks>
internal sealed class ObservedObjects(ObjectServices services) : IForeignObjects
{
    private readonly Dictionary<ContentHash, Replica> _copies = [];

    /// <summary>The ids of the observed objects.</summary>
    public IReadOnlyCollection<ContentHash> Ids => _copies.Keys;

    /// <inheritdoc/>
    public bool TryGet(ContentHash id, [NotNullWhen(true)] out ReplicatedObject? obj)
    {
        obj = _copies.TryGetValue(id, out var copy) ? copy.Object : null;
        return obj is not null;
    }

    /// <summary>Starts to observe the objects. Returns true if at least one of them was added.</summary>
    public bool Observe(IEnumerable<ContentHash> ids)
    {
        bool anyAdded = false;
        foreach (var id in ids) anyAdded |= Observe(id);
        return anyAdded;
    }

    /// <summary>Starts to observe the object. Returns false if it is already observed, or if the limit is reached.</summary>
    public bool Observe(ContentHash id)
    {
        // A set of nested objects that anybody may write to can name any number of objects. Entries that need an object beyond the limit stay deferred.
        if (_copies.ContainsKey(id) || _copies.Count >= ObservedMax) return false;
        Load(id);
        return true;
    }

    /// <summary>Asks the registry to open the observed objects, and to report their new entries to the actor of <paramref name="observer"/>.</summary>
    public void Follow(ContentHash observer, IActorRef registry)
    {
        foreach (var id in Ids) registry.Tell(new ObjectsProtocol.Follow(id, observer));
    }

    /// <summary>Adds an observed object's newly stored entries to its copy. Returns true if the copy was behind.</summary>
    public bool CatchUp(ObjectProtocol.Grew grew)
    {
        var (id, count, newEntries) = grew;
        if (!_copies.TryGetValue(id, out var copy) || copy.Log.Count >= count) return false;
        if (copy.Object is null || copy.Log.Count < count - newEntries.Count)
        {
            Load(id);   // The copy has missed entries that were stored between its load and the first notification.
            return true;
        }
        var keys = new TagCode.KeyPool();
        bool namesRules = false;
        foreach (var entry in newEntries)
        {
            if (copy.Log.Contains(entry.Entry)) continue;
            var tags = ReplicaStorage.DecodeTags(id, entry.Header, entry.Tags, keys);
            copy.Log.Append(entry.Header, tags);
            namesRules |= RuleSetResolver.FindInTags(tags) is not null;
        }
        if (namesRules) Load(id);   // A new entry names a rule set, so the object may have to be read by other rules.
        return true;
    }

    internal const int ObservedMax = 64;

    private void Load(ContentHash id)
    {
        var payloads = new PayloadStore(id, services.Journal, services.Settings.PayloadCacheBytesMax / 16);
        _copies[id] = ReplicaStorage.Load(id, services.Journal, payloads, services.Types);
    }
}
