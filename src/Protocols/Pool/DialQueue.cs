namespace Hhs.Protocols;

/// <summary>First-in, first-out queue that limits the number of concurrent dials and the number of dials started per second.</summary>
/// <typeparam name="T">The type of a dial's target. Each target is in the queue at most once.</typeparam>
/// <param name="atOnceMax">The maximum number of concurrent dials.</param>
/// <param name="perSecondMax">The maximum number of dials started in any second.</param>
internal sealed class DialQueue<T>(int atOnceMax, int perSecondMax) where T : notnull
{
    private readonly LinkedList<T> _waiting = new();
    private readonly Dictionary<T, LinkedListNode<T>> _nodes = [];
    private readonly Queue<TimeSpan> _startTimes = new();
    private int _running;

    /// <summary>The number of queued dials.</summary>
    public int Waiting => _nodes.Count;

    /// <summary>Adds a dial to the end of the queue. A target that is already queued keeps its position.</summary>
    public void Add(T target)
    {
        if (!_nodes.ContainsKey(target)) _nodes.Add(target, _waiting.AddLast(target));
    }

    /// <summary>Removes a dial that has not started. Returns false if the target is not queued.</summary>
    public bool Remove(T target)
    {
        if (!_nodes.Remove(target, out var node)) return false;
        _waiting.Remove(node);
        return true;
    }

    /// <summary>Records that a dial from <see cref="TryTake"/> has ended, successfully or not.</summary>
    public void Done() => _running--;

    /// <summary>Takes the next dial to start. Returns false if the queue is empty or a limit is reached.</summary>
    public bool TryTake(TimeSpan now, out T target)
    {
        DropOldStartTimes(now);
        target = default!;
        if (_waiting.First is not { } first || _running >= atOnceMax || _startTimes.Count >= perSecondMax) return false;
        target = first.Value;
        Remove(target);
        _running++;
        _startTimes.Enqueue(now);
        return true;
    }

    /// <summary>
    /// Returns the earliest time at which the next dial may start. Returns null if the queue is empty, or if a running dial must end first.
    /// </summary>
    public TimeSpan? NextAt(TimeSpan now)
    {
        DropOldStartTimes(now);
        if (_nodes.Count == 0 || _running >= atOnceMax) return null;
        return _startTimes.Count < perSecondMax ? now : _startTimes.Peek() + Second;
    }

    private void DropOldStartTimes(TimeSpan now)
    {
        while (_startTimes.TryPeek(out var first) && now - first >= Second) _startTimes.Dequeue();
    }

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
}
