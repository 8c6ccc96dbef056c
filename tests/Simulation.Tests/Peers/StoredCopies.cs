using System.Diagnostics.CodeAnalysis;
using Hhs.Actors.Journal;
using Hhs.Loop;
using Hhs.Model.Hashing;
using Hhs.Model.Types;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>Lets checks read a peer's objects without making the peer load them, which would hide an unloaded object that fails to sync.</summary>
internal sealed class StoredCopies(OpenObjects objects) : IForeignObjects
{
    private readonly Dictionary<ContentHash, (UnloadedObject Of, LocalObject Copy)> _copies = [];

    /// <summary>Returns the loaded object, or a separate copy of the unloaded one. Returns null for any other object.</summary>
    public LocalObject? Find(ContentHash id)
    {
        if (objects.Unloaded.Find(id) is not { } unloaded) return objects.FindOpen(id)?.Local;
        if (_copies.TryGetValue(id, out var known) && known.Of == unloaded) return known.Copy;
        try
        {
            _copies[id] = (unloaded, Load(id));
            return _copies[id].Copy;
        }
        catch (JournalException damage) when (damage.Fault == JournalFault.DamagedRecord)
        {
            // The store reports a damaged block only to its first reader. So the peer loads the object now, as if it had been that reader.
            return objects.GetOrOpen(id).Local;
        }
    }

    public bool TryGet(ContentHash id, [NotNullWhen(true)] out ReplicatedObject? obj) => (obj = Find(id)?.Replica.Object) is not null;

    private LocalObject Load(ContentHash id)
    {
        var payloads = new PayloadStore(id, objects.Journal, 1 << 20);
        var replica = ReplicaStorage.Load(id, objects.Journal, payloads, objects.Types, this);
        var copy = new LocalObject(replica, payloads) { DecryptionKey = objects.Identity };
        copy.Durable.AdvanceTo(replica.Log.Count);
        return copy;
    }
}
