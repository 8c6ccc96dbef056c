namespace Hhs.Groups;

/// <summary>A dictionary of bounded size, which drops the value that was set longest ago.</summary>
internal sealed class RecentCache<TKey, TValue>(int capacity) where TKey : notnull where TValue : class
{
    private readonly Dictionary<TKey, LinkedListNode<(TKey Key, TValue Value)>> _byKey = [];
    private readonly LinkedList<(TKey Key, TValue Value)> _byAge = [];

    public IEnumerable<TValue> Values => _byAge.Select(each => each.Value);

    public TValue? Find(TKey key) => _byKey.GetValueOrDefault(key)?.Value.Value;

    public void Set(TKey key, TValue value)
    {
        if (_byKey.TryGetValue(key, out var node)) _byAge.Remove(node);
        else if (_byKey.Count == capacity) Remove(_byAge.First!.Value.Key);
        node ??= _byKey[key] = new(default);
        node.Value = (key, value);
        _byAge.AddLast(node);
    }

    /// <summary>Replaces each value, and keeps its age.</summary>
    public void Replace(Func<TValue, TValue> replace)
    {
        foreach (var node in _byKey.Values) node.Value = (node.Value.Key, replace(node.Value.Value));
    }

    public void Remove(TKey key)
    {
        if (_byKey.Remove(key, out var node)) _byAge.Remove(node);
    }
}
