using System.Collections;

namespace Hhs.Protocols;

/// <summary>A set with a fixed capacity. When the set is full, adding a value evicts the oldest value.</summary>
internal sealed class BoundedSet<T>(int countMax) : IEnumerable<T> where T : notnull
{
    private readonly HashSet<T> _set = [];
    private readonly Queue<T> _order = new();

    public bool Contains(T value) => _set.Contains(value);

    public void Add(T value)
    {
        if (!_set.Add(value)) return;
        _order.Enqueue(value);
        if (_order.Count > countMax) _set.Remove(_order.Dequeue());
    }

    public IEnumerator<T> GetEnumerator() => _order.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
