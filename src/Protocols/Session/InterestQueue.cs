namespace Hhs.Protocols;

/// <summary>Queue of the topics to request from a peer. It limits the number of unanswered requests.</summary>
/// <remarks>
/// A node may have hundreds of thousands of topics. Requesting all at once would overflow the local send queue, and also that of the peer,
/// which sends a response and a frontier for each. <see cref="PeerSession"/> decides when unanswered requests are repeated.
/// </remarks>
/// <param name="send">Sends the request for a topic to the peer.</param>
/// <param name="isObsolete">Returns true if a queued topic no longer needs to be requested.</param>
internal sealed class InterestQueue(Action<string> send, Func<string, bool> isObsolete)
{
    private readonly HashSet<string> _unanswered = new(StringComparer.Ordinal);
    private readonly HashSet<string> _queued = new(StringComparer.Ordinal);
    // The order of the requests. It may contain topics that are no longer in _queued, which are skipped.
    private readonly Queue<string> _order = new();

    public int Count => _unanswered.Count + _queued.Count;

    public IEnumerable<string> Topics => _unanswered.Concat(_queued);

    public bool Contains(string topic) => _unanswered.Contains(topic) || _queued.Contains(topic);

    /// <summary>Queues a request for the topic, even if an earlier request is unanswered.</summary>
    public void Request(string topic)
    {
        _unanswered.Remove(topic);
        if (_queued.Add(topic)) _order.Enqueue(topic);
        SendNext();
    }

    /// <summary>Records the peer's response, and sends the next request. Returns false if the topic was neither requested nor queued.</summary>
    public bool OnAnswered(string topic)
    {
        if (!_unanswered.Remove(topic) && !_queued.Remove(topic)) return false;
        SendNext();
        return true;
    }

    /// <summary>Queues all unanswered requests again, because they may have been lost.</summary>
    public void RequeueUnanswered()
    {
        foreach (string topic in _unanswered) if (_queued.Add(topic)) _order.Enqueue(topic);
        _unanswered.Clear();
        SendNext();
    }

    private void SendNext()
    {
        while (_unanswered.Count < UnansweredMax && _order.TryDequeue(out string? topic))
        {
            if (!_queued.Remove(topic) || isObsolete(topic)) continue;
            _unanswered.Add(topic);
            send(topic);
        }
    }

    private const int UnansweredMax = 256;
}
