namespace Hhs.Replicas;

/// <summary>Thread-safe set that collects items until the consumer takes them all as one batch.</summary>
/// <param name="capacity">The largest size of a batch. Further items are dropped.</param>
internal sealed class BatchSet<T>(int capacity = int.MaxValue)
{
    private readonly HashSet<T> _items = [];

    /// <summary>Adds an item. Returns true only for the first item of a batch, so that the caller schedules the consumer once.</summary>
    public bool AddAndCheckFirst(T item)
    {
        lock (_items) return _items.Count < capacity && _items.Add(item) && _items.Count == 1;
    }

    /// <summary>Removes and returns all items.</summary>
    public List<T> TakeAll()
    {
        lock (_items)
        {
            List<T> all = [.. _items];
            _items.Clear();
            return all;
        }
    }
}
