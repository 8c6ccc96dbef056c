using System.Diagnostics.CodeAnalysis;

namespace Hhs.Protocols;

/// <summary>Queue of the objects that a relay must fetch. It serves key ids round-robin, so that a key with many objects does not delay others.</summary>
/// <param name="max">The maximum number of concurrent fetches.</param>
/// <param name="perKeyMax">The maximum number of concurrent fetches for one key id.</param>
internal sealed class FetchQueue(int max, int perKeyMax)
{
    private readonly Dictionary<KeyId, Queue<ContentHash>> _waiting = [];
    private readonly Queue<KeyId> _roundRobin = new();
    private readonly Dictionary<KeyId, int> _running = [];
    private int _total;

    /// <summary>Queues an object that a key id has requested.</summary>
    public void Add(KeyId key, ContentHash id)
    {
        if (!_waiting.TryGetValue(key, out var waiting))
        {
            _waiting.Add(key, waiting = new());
            _roundRobin.Enqueue(key);
        }
        waiting.Enqueue(id);
    }

    /// <summary>Takes the next object to fetch, which counts as running until <see cref="Done"/>. Returns false if no queued fetch may start now.</summary>
    public bool TryTake([NotNullWhen(true)] out ContentHash? id)
    {
        id = null;
        if (_total >= max) return false;
        for (int i = _roundRobin.Count; i > 0; i--)
        {
            var key = _roundRobin.Dequeue();
            var waiting = _waiting[key];
            if (_running.GetValueOrDefault(key) < perKeyMax)
            {
                id = waiting.Dequeue();
                _total++;
                _running[key] = _running.GetValueOrDefault(key) + 1;
            }
            if (waiting.Count > 0) _roundRobin.Enqueue(key);
            else _waiting.Remove(key);
            if (id is not null) return true;
        }
        return false;
    }

    /// <summary>Records that a fetch for the key id has ended.</summary>
    public void Done(KeyId key)
    {
        _total--;
        if (--_running[key] == 0) _running.Remove(key);
    }
}
