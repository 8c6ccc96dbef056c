namespace Hhs.Actors;

/// <summary>Lets each key pass once within a time. Thread-safe.</summary>
/// <param name="window">That time.</param>
/// <param name="capacity">The number of keys to remember. A further one displaces the oldest.</param>
/// <param name="clock">The clock.</param>
internal sealed class RecentKeys(TimeSpan window, int capacity, TimeProvider clock)
{
    private readonly HashSet<ContentHash> _keys = [];
    private readonly Queue<(ContentHash Key, long At)> _oldestFirst = [];

    /// <summary>Returns false if the key has passed within the time.</summary>
    public bool TryPass(string text)
    {
        var key = ContentHash.Of(System.Text.Encoding.UTF8.GetBytes(text));
        lock (_keys)
        {
            while (_oldestFirst.TryPeek(out var oldest) && clock.GetElapsedTime(oldest.At) >= window) ForgetOldest();
            if (!_keys.Add(key)) return false;
            _oldestFirst.Enqueue((key, clock.GetTimestamp()));
            if (_keys.Count > capacity) ForgetOldest();
            return true;
        }
    }

    private void ForgetOldest() => _keys.Remove(_oldestFirst.Dequeue().Key);
}
