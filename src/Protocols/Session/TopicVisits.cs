namespace Hhs.Protocols;

/// <summary>Tracks the attachments that are being requested or synced in one session.</summary>
/// <remarks>
/// Unlike other objects, an attachment is not synced with peers automatically, so its topic (its id on the connection) is called quiet.
/// It is requested from a peer only on demand. Such a request is called a visit, and lasts until the caller ends it or it times out.
/// Source: docs/protocol/quiet-topics.md.
/// </remarks>
internal sealed class TopicVisits(PeerSession session, SessionTopics topics)
{
    private readonly Dictionary<string, VisitedTopic> _visited = new(StringComparer.Ordinal);

    /// <summary>
    /// Starts or continues a visit (an on-demand request to the peer for one attachment), and returns its state.
    /// The visit ends by itself after five minutes without a call to this method or a data transfer.
    /// </summary>
    public Visit Visit(string topic, VisitKind kind)
    {
        var visited = GetOrAdd(topic);
        visited.IdleFor = TimeSpan.Zero;
        if (visited.Kind is null || (visited.Kind, kind) is (VisitKind.Reminder, VisitKind.Transfer))
        {
            (visited.Kind, visited.IsRequested, visited.Retries) = (kind, false, 0);
            visited.State = visited.State with { Answer = topics.IsJoined(topic) ? VisitAnswer.Accepted : VisitAnswer.None };
        }
        RequestIfVisited(topic);
        return visited.State;
    }

    /// <summary>
    /// Ends a visit (an on-demand request for one attachment) if it is of the given kind. Ending a transfer also stops syncing the attachment with the peer.
    /// </summary>
    public void End(string topic, VisitKind kind)
    {
        if (!_visited.TryGetValue(topic, out var visited) || visited.Kind != kind) return;
        visited.Kind = null;
        if (!topics.IsJoined(topic))
        {
            _visited.Remove(topic);
            // Withdraw the request, because the peer may already have accepted it, with the accept frame still in transit.
            if (visited.IsRequested) session.Send(new MuxFrame.Reject(topic));
        }
        else if (kind == VisitKind.Transfer && topics.IsQuiet(topic)) topics.LeaveAndNotify(topic);
    }

    /// <summary>
    /// Records a message received for an attachment. A large message counts as a data transfer, and resets the idle time.
    /// If a small message announces the peer's frontier, that frontier is saved.
    /// </summary>
    public void OnMessage(string topic, ReadOnlyMemory<byte> message)
    {
        if (!_visited.TryGetValue(topic, out var visited)) return;
        if (message.Length > FrontierBytesMax) visited.IdleFor = TimeSpan.Zero;
        else if (FrontierIn(message) is { } frontier) visited.State = visited.State with { Told = frontier };
    }

    /// <summary>
    /// Records an outgoing message on a joined topic. Returns true if the topic belongs to an attachment, so that the message must be throttled.
    /// </summary>
    public bool OnSending(string topic, int bytes)
    {
        if (!_visited.TryGetValue(topic, out var visited)) return false;
        if (bytes > FrontierBytesMax) visited.IdleFor = TimeSpan.Zero;
        visited.State = visited.State with { SentBytes = visited.State.SentBytes + bytes };
        return topics.IsQuiet(topic);
    }

    /// <summary>Ends the requests and transfers of attachments that have been idle too long, because the peer or the local caller may be gone.</summary>
    public void EndIdle(TimeSpan elapsed)
    {
        foreach (var (topic, visited) in _visited.ToArray())
        {
            if ((visited.IdleFor += elapsed) < IdleMax) continue;
            if (visited.Kind is { } kind) End(topic, kind);
            else if (topics.IsQuiet(topic)) topics.LeaveAndNotify(topic);
            else _visited.Remove(topic);
        }
    }

    public void RequestIfVisited(string topic)
    {
        if (!_visited.TryGetValue(topic, out var visited) || visited is not { Kind: { } kind, IsRequested: false, State.Answer: VisitAnswer.None }) return;
        if (topics.IsJoined(topic) || !session.IsNative || (kind == VisitKind.Transfer && !topics.IsOpen(topic))) return;
        visited.IsRequested = kind == VisitKind.Reminder || topics.MayJoin(topic);
        if (visited.IsRequested) session.Send(new MuxFrame.Interest(topic));
        else visited.State = visited.State with { Answer = VisitAnswer.Rejected };
    }

    /// <summary>
    /// Records that the peer has agreed to sync an attachment. Returns true if this node had requested the attachment in order to transfer it.
    /// </summary>
    public bool OnAccepted(string topic)
    {
        bool isVisited = _visited.TryGetValue(topic, out var visited) && visited.IsRequested;
        if (isVisited && visited!.State.Answer == VisitAnswer.None) visited.State = visited.State with { Answer = VisitAnswer.Accepted };
        return isVisited && visited!.Kind == VisitKind.Transfer;
    }

    public void OnRejected(string topic, bool wasJoined)
    {
        if (!_visited.TryGetValue(topic, out var visited)) return;
        visited.IsRequested = false;
        if (visited.State.Answer is VisitAnswer.NoRoom or VisitAnswer.NotAdmitted) return;
        // The peer may finish its own download and stop syncing before it confirms that it has the whole attachment.
        // So if the peer stopped a running sync, request the attachment again, up to a few times.
        bool shouldRetry = wasJoined && visited.State.Told is not null && visited.Retries++ < RetriesMax;
        visited.State = visited.State with { Answer = shouldRetry ? VisitAnswer.None : VisitAnswer.Rejected };
        RequestIfVisited(topic);
    }

    /// <summary>Records that the peer has no capacity for an attachment. Returns false if the topic is not that of an attachment.</summary>
    /// <remarks>
    /// Reporting the refusal is left to the code that requested the attachment.
    /// In a report from the session, the attachment would look like an ordinary object that fails to sync.
    /// </remarks>
    public bool TryRecordNoCapacity(string topic, VisitAnswer answer)
    {
        if (!_visited.TryGetValue(topic, out var visited)) return topics.IsQuiet(topic);
        visited.State = visited.State with { Answer = answer };
        return true;
    }

    public void OnLeft(string topic)
    {
        if (!_visited.TryGetValue(topic, out var visited)) return;
        session.Quiet.Drop(topic);
        if (visited.Kind is null) _visited.Remove(topic);
        visited.IsRequested = false;
        if (visited.State.Answer == VisitAnswer.Accepted) visited.State = visited.State with { Answer = VisitAnswer.None };
    }

    public bool Contains(string topic) => _visited.ContainsKey(topic);

    public bool IsRequested(string topic) => _visited.GetValueOrDefault(topic)?.IsRequested == true;

    /// <summary>Returns whether this node has started a transfer of the attachment with the peer, and has not ended it yet.</summary>
    public bool IsTransfer(string topic) => _visited.GetValueOrDefault(topic)?.Kind == VisitKind.Transfer;

    /// <summary>Starts to track an attachment that the peer syncs, so that the sync is stopped when it becomes idle.</summary>
    public void Track(string topic) => GetOrAdd(topic);

    /// <summary>
    /// Stops syncing the attachments that the peer is no longer allowed to receive, even during a transfer. Called when the peer loses access to an object.
    /// </summary>
    public void LeaveUnshared()
    {
        string[] unshared = [.. _visited.Keys.Where(topic => topics.IsJoined(topic) && topics.IsOpen(topic) && !topics.MayJoin(topic))];
        foreach (string topic in unshared) topics.LeaveAndNotify(topic);
    }

    private VisitedTopic GetOrAdd(string topic) => _visited.TryGetValue(topic, out var visited) ? visited : _visited[topic] = new();

    private static Position? FrontierIn(ReadOnlyMemory<byte> message)
    {
        if (!EntriesMessage.IsAnnouncement(message.Span))
            return SyncMessage.TryDecode(message.Span, out var decoded, out _) ? (decoded as SyncMessage.NewFrontier)?.Frontier : null;
        return EntriesMessage.TryOpen(message, out var announcement, out _) && announcement.TryRead(out _, out var frontier, out _) ? frontier : null;
    }

    /// <summary>The state of one attachment that the peer syncs, or that this node is requesting from the peer.</summary>
    private sealed class VisitedTopic
    {
        public Visit State { get; set; } = new();

        /// <summary>The purpose for which this node is requesting the attachment from the peer, or null if it is not requesting it.</summary>
        public VisitKind? Kind { get; set; }

        /// <summary>Whether the topic was requested from the peer, and the peer has not rejected it.</summary>
        public bool IsRequested { get; set; }

        public int Retries { get; set; }

        public TimeSpan IdleFor { get; set; }
    }

    // The maximum size of a message that only announces a frontier. It is small, because an attachment is a chain of entries and so has only one head.
    private const int FrontierBytesMax = 256;
    private const int RetriesMax = 2;
    private static readonly TimeSpan IdleMax = TimeSpan.FromMinutes(5);
}
