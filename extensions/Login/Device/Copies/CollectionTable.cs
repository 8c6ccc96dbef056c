using Hhs.Loop;

namespace Hhs.Login;

/// <summary>The server's collections that are open on this device, by name and by id. Use it on the event loop.</summary>
internal sealed class CollectionTable
{
    private readonly OpenObjects _objects;
    private readonly Dictionary<string, ServerCollection> _byName = new(StringComparer.Ordinal);
    private readonly Dictionary<ContentHash, ServerCollection> _byId = [];

    /// <summary>Reads all collections that the store knows.</summary>
    public CollectionTable(OpenObjects objects)
    {
        _objects = objects;
        foreach (var (name, stored) in StoredCollection.ReadAll(objects.Journal))
            _byName[name] = _byId[stored.Id] = ServerCollection.FromStore(name, stored, objects);
    }

    /// <summary>All open collections, including those that have no id yet.</summary>
    public IEnumerable<ServerCollection> All => _byName.Values;

    /// <summary>The collections whose ids are known.</summary>
    public IReadOnlyDictionary<ContentHash, ServerCollection> ById => _byId;

    /// <summary>Returns the collection with a name, or null if it is not open.</summary>
    public ServerCollection? Find(string name) => _byName.GetValueOrDefault(name);

    /// <summary>Returns the collection with a valid name. A new one is not requested from the server yet.</summary>
    public ServerCollection GetOrAdd(string name) => Find(name) ?? (_byName[name] = new(name, _objects));

    /// <summary>Returns false for a closed collection, which timers and waiting callers can still hold.</summary>
    public bool IsOpen(ServerCollection collection) => Find(collection.Name) == collection;

    /// <summary>Registers a collection under its new id. <paramref name="dropped"/> is its former object, if that has left the store.</summary>
    public void OnIdChanged(ServerCollection collection, ContentHash? dropped)
    {
        if (dropped is { } oldId) _byId.Remove(oldId);
        _byId[collection.Id!.Value] = collection;
    }

    public void Remove(ServerCollection collection)
    {
        if (collection.Id is { } id) _byId.Remove(id);
        _byName.Remove(collection.Name);
    }
}
