namespace Hhs.Protocols.Session;

/// <summary>Queue of the topics to request from a peer. It limits the number of unanswered requests.</summary>
/// <remarks>
/// A node may have hundreds of thousands of topics. Requesting all at once would overflow the local send queue, and also that of the peer,
/// which sends a response and a frontier for each. <see cref="PeerSession"/> decides when unanswered requests are repeated.
/// </remarks>
/// <param name="send">Sends the request for a topic to the peer.</param>
/// <param name="isMoot">Returns true if a queued topic no longer needs to be requested.</param>
internal sealed class InterestQueue(Action<string> send, Func<string, bool> isMoot)
{
    private readonly HashSet<string> _asked = new(StringComparer.Ordinal);
    private readonly HashSet<string> _isWaiting = new(StringComparer.Ordinal);
    private readonly Queue<string> _waiting = new();   // The queue may contain stale topics, which are skipped.

    public int Count => _asked.Count + _isWaiting.Count;

    public IEnumerable<string> Topics => _asked.Concat(_isWaiting);

    public bool Contains(string topic) => _asked.Contains(topic) || _isWaiting.Contains(topic);

    /// <summary>Queues a request for the topic, even if an earlier request is unanswered.</summary>
    public void Ask(string topic)
    {
        _asked.Remove(topic);
        if (_isWaiting.Add(topic)) _waiting.Enqueue(topic);
        AskNext();
    }

    /// <summary>Records the peer's response, and sends the next request. Returns false if the topic was neither requested nor queued.</summary>
    public bool Answered(string topic)
    {
        if (!_asked.Remove(topic) && !_isWaiting.Remove(topic)) return false;
        AskNext();
        return true;
    }

    /// <summary>Queues all unanswered requests again, because they may have been lost.</summary>
    public void AskAgain()
    {
        foreach (string topic in _asked) if (_isWaiting.Add(topic)) _waiting.Enqueue(topic);
        _asked.Clear();
        AskNext();
    }

    private void AskNext()
    {
        while (_asked.Count < UnansweredMax && _waiting.TryDequeue(out string? topic))
        {
            if (!_isWaiting.Remove(topic) || isMoot(topic)) continue;
            _asked.Add(topic);
            send(topic);
        }
    }

    private const int UnansweredMax = 256;
}
