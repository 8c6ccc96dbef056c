using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Protocols.LocalDiscovery;

/// <summary>Keys that are recognized when they are near, each with the objects in which it takes part: those last used.</summary>
/// <param name="max">How many.</param>
internal sealed class KnownKeys(int max)
{
    private readonly LinkedList<Known> _byUse = [];
    private readonly Dictionary<KeyId, LinkedListNode<Known>> _all = [];

    public int Count => _all.Count;

    /// <summary>A key takes part in an object; false if that was known.</summary>
    public bool Add(KeyId key, ContentHash topic) => Use(key).Topics.Add(topic);

    /// <summary>A key may be asked for every object.</summary>
    public void AddForAll(KeyId key) => Use(key).IsForAll = true;

    /// <summary>The object is not here any more.</summary>
    public void Forget(ContentHash topic)
    {
        foreach (var known in _byUse.Where(known => known.Topics.Remove(topic) && known is { Topics.Count: 0, IsForAll: false }).ToList()) Remove(known.Key);
    }

    public bool TakesPart(KeyId key, ContentHash topic) => _all.TryGetValue(key, out var known) && (known.Value.IsForAll || known.Value.Topics.Contains(topic));

    public bool Contains(KeyId key) => _all.ContainsKey(key);

    /// <summary>The key to which something applies, which counts as a use of it; null if there is none.</summary>
    public KeyId? Find(Func<KeyId, bool> isIt)
    {
        foreach (var known in _byUse) if (isIt(known.Key)) return Use(known.Key).Key;
        return null;
    }

    private Known Use(KeyId key)
    {
        if (_all.TryGetValue(key, out var place)) _byUse.Remove(place);
        else _all.Add(key, place = new(new(key)));
        _byUse.AddFirst(place);
        if (_all.Count > max) Remove(_byUse.Last!.Value.Key);
        return place.Value;
    }

    private void Remove(KeyId key)
    {
        if (_all.Remove(key, out var place)) _byUse.Remove(place);
    }

    private sealed class Known(KeyId key)
    {
        public KeyId Key => key;
        public HashSet<ContentHash> Topics { get; } = [];
        public bool IsForAll { get; set; }
    }
}
