using System.Diagnostics.CodeAnalysis;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Loads objects from the store on demand, apart from their running instances.</summary>
internal sealed class StoredObjectLoader(IJournal journal) : IForeignObjects
{
    private readonly Dictionary<ContentHash, ReplicatedObject?> _loaded = [];

    public bool TryGet(ContentHash id, [NotNullWhen(true)] out ReplicatedObject? obj)
    {
        if (!_loaded.TryGetValue(id, out obj))
            _loaded[id] = obj = ReplicaStorage.Load(id, journal, new(id, journal, PayloadCacheBytes), TypeRegistry.BuiltIn, this).Object;
        return obj is not null;
    }

    public const int PayloadCacheBytes = 16 << 20;
}
