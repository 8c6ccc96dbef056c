namespace Hhs.Protocols;

/// <summary>Least-recently-used cache of the keys that local discovery recognizes, each with the objects that it syncs.</summary>
/// <param name="max">The maximum number of keys.</param>
internal sealed class KnownKeys(int max)
{
    private readonly LinkedList<KnownKey> _byUse = [];
    private readonly Dictionary<KeyId, LinkedListNode<KnownKey>> _all = [];

    public int Count => _all.Count;

    /// <summary>Records that a key syncs an object. Returns false if that was already known.</summary>
    public bool Add(KeyId key, ContentHash topic) => Touch(key).Topics.Add(topic);

    /// <summary>Records that the peer with this key id is assumed to sync every object, as a configured peer is.</summary>
    public void AddForAll(KeyId key) => Touch(key).IsForAll = true;

    /// <summary>Removes an object that this node has dropped, and the keys that were known only for that object.</summary>
    public void Forget(ContentHash topic)
    {
        foreach (var known in _byUse.Where(known => known.Topics.Remove(topic) && known is { Topics.Count: 0, IsForAll: false }).ToList()) Remove(known.Key);
    }

    public bool SyncsTopic(KeyId key, ContentHash topic) =>
        _all.TryGetValue(key, out var known) && (known.Value.IsForAll || known.Value.Topics.Contains(topic));

    public bool Contains(KeyId key) => _all.ContainsKey(key);

    /// <summary>Returns the first key that matches the predicate and marks it as recently used. Returns null if no key matches.</summary>
    public KeyId? Find(Func<KeyId, bool> predicate)
    {
        foreach (var known in _byUse) if (predicate(known.Key)) return Touch(known.Key).Key;
        return null;
    }

    private KnownKey Touch(KeyId key)
    {
        if (_all.TryGetValue(key, out var node)) _byUse.Remove(node);
        else _all.Add(key, node = new(new(key)));
        _byUse.AddFirst(node);
        if (_all.Count > max) Remove(_byUse.Last!.Value.Key);
        return node.Value;
    }

    private void Remove(KeyId key)
    {
        if (_all.Remove(key, out var node)) _byUse.Remove(node);
    }

    private sealed class KnownKey(KeyId key)
    {
        public KeyId Key => key;
        public HashSet<ContentHash> Topics { get; } = [];
        public bool IsForAll { get; set; }
    }
}
