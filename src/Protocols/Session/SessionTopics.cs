using Hhs.Actors.Mesh;
using Hhs.Protocols.Relay;

namespace Hhs.Protocols;

/// <summary>Tracks the topics (object ids) of one session: which topics each side has requested, and which are joined, that is, being synced.</summary>
/// <remarks>
/// A topic that does not exist and a topic that the peer may not sync get the same response, so the peer learns nothing by asking.
/// This node reveals a topic only to a peer that it is meant to sync with, or that has sent that topic itself.
/// Sending salted hashes of all topics would be cheaper than requesting each topic, but would reveal their number and let a peer test
/// guessed ids. Source: docs/protocol/topics.md, docs/protocol/original.md#connections-and-topics.
/// </remarks>
internal sealed class SessionTopics
{
    private readonly PeerSession _session;
    private readonly int _declinedMax;
    private readonly InterestQueue _requests;
    private readonly ChangedTopics _changed;
    private readonly TopicVisits _visits;
    private readonly HashSet<string> _joined = new(StringComparer.Ordinal), _wanted = new(StringComparer.Ordinal), _declinedByUs = new(StringComparer.Ordinal);
    // How often the peer has left each topic since the last periodic check.
    private readonly Dictionary<string, int> _leaveCounts = new(StringComparer.Ordinal);
    // The topics that the local relay is fetching. The value is true if the peer is waiting for an accept or reject frame.
    private readonly Dictionary<string, bool> _awaitingRelay = new(StringComparer.Ordinal);
    // The topics for which the peer, a relay, has reported that it has no capacity.
    // Only topics that exist on this node are added, so the peer cannot grow the set without limit.
    private readonly HashSet<string> _noCapacity = new(StringComparer.Ordinal);
    private IOpenTopics? _openTopics;
    private bool _hasDeclinedAll;

    public SessionTopics(PeerSession session, MeshSettings settings)
    {
        (_session, _declinedMax, _changed) = (session, settings.DeclinedTopicsMax, new(settings));
        _visits = new(session, this);
        Joins = new(session, this, settings.DeclinedTopicsMax);
        _requests = new(SendRequest, topic => _joined.Contains(topic) || !IsOpen(topic) || IsQuiet(topic));
    }

    public JoinResponder Joins { get; }

    /// <summary>The number of joined topics.</summary>
    public int Count => _joined.Count;

    /// <summary>Whether this node asks the peer to sync every object that the peer is allowed to sync, including objects opened later.</summary>
    public bool WantsAll { get; private set; }

    /// <summary>The requested or queued topics that the peer has not answered.</summary>
    public IEnumerable<string> Unanswered => _requests.Topics;

    public bool IsJoined(string topic) => _joined.Contains(topic);

    /// <summary>Requests the wanted topics. Called when the session opens.</summary>
    /// <param name="open">The topics that the peer may sync.</param>
    /// <param name="first">The topic that was already negotiated, or null.</param>
    public void Open(IOpenTopics open, string? first)
    {
        _openTopics = open;
        if (first is not null) TryJoin(first);
        RequestAgain();
    }

    /// <summary>Requests the topics from the peer now, and again later if the peer declines them.</summary>
    public void Want(IEnumerable<string> topics)
    {
        foreach (string topic in topics)
        {
            if (_joined.Contains(topic)) continue;
            _wanted.Add(topic);
            if (IsWanted(topic)) Request(topic);
        }
    }

    public void WantAll()
    {
        if (WantsAll) return;
        WantsAll = true;
        RequestAgain();
    }

    /// <summary>Requests all wanted topics that the peer has declined or not answered.</summary>
    public void RequestAgain()
    {
        if (_openTopics is null) return;
        _requests.RequeueUnanswered();
        foreach (string topic in WantsAll ? _openTopics.All : _wanted.Where(IsWanted)) if (!_joined.Contains(topic)) Request(topic);
    }

    /// <summary>Requests the recently changed topics whose back-off delay has passed.</summary>
    public void RequestChanged(TimeSpan now)
    {
        foreach (string topic in _changed.TakeDue(now)) Request(topic);
    }

    /// <summary>Starts to sync a topic if the peer is allowed to, and reports that with the given effect.</summary>
    /// <remarks>The peer need not have requested the topic, because a TypeScript peer sends messages on all its topics without a request.</remarks>
    public bool TryJoin(SessionEffect.Joined joined)
    {
        string topic = joined.Topic;
        if (_joined.Contains(topic)) return true;
        if (!MayJoin(topic)) return false;
        _joined.Add(topic);
        _changed.Remove(topic);
        ClearNoCapacity(topic);
        if (IsQuiet(topic)) _visits.Track(topic);
        _session.Emit(joined);
        return true;
    }

    /// <summary>Handles the peer's request for a topic. Returns false if the topic is not an object id, which an honest peer never sends.</summary>
    public bool OnInterest(string topic)
    {
        if ((IsQuiet(topic) || !IsOpen(topic)) && ContentHash.TryParse(topic, out var id)) _session.Emit(new SessionEffect.AttachmentRequested(id));
        if (MayJoin(topic)) Accept(new(topic));
        // Do not remember a topic that is not an object id, because it could be text of any length.
        else if (!ContentHash.TryParse(topic, out _)) return false;
        else if (!TryAskRelay(topic, needsResponse: true)) Decline(topic);
        return true;
    }

    /// <summary>Handles a device's join frame. Returns false if the topic is not an object id.</summary>
    public bool OnJoin(string topic, Position heads)
    {
        if (IsQuiet(topic) || !ContentHash.TryParse(topic, out _)) return OnInterest(topic);
        Joins.OnJoin(topic, heads);
        return true;
    }

    /// <summary>Handles the server's acceptance of a topic, which comes with the object's whole log.</summary>
    public void OnLog(string topic, ReadOnlyMemory<byte> log)
    {
        if (_joined.Contains(topic)) _session.Emit(new SessionEffect.Message(topic, log, FrameBytes: 0) { IsBundled = true });
        else if (!IsQuiet(topic)) TryJoin(new SessionEffect.Joined(topic) { ReceivedLog = log });
        OnAccept(topic);
    }

    /// <summary>Handles the peer's acceptance of a topic.</summary>
    public void OnAccept(string topic)
    {
        bool isTransfer = _visits.OnAccepted(topic);
        if (!IsQuiet(topic) || _requests.Contains(topic) || isTransfer) TryJoin(topic);
        // This node has given up its request for the attachment, perhaps because it took the end of an earlier transfer for the answer.
        // Without a reject frame, the peer would go on syncing alone, and would not announce its frontier at the next request.
        else if (!_joined.Contains(topic) && !_visits.IsRequested(topic)) LeaveAndNotify(topic);
        // The topic may have closed here since the request. Without a reject frame, the peer would believe that it is being synced.
        // A device no longer has the request in that case, because a login server can accept a join long after it has rejected it.
        bool wasRequested = _session.SendsJoins || (_requests.Contains(topic) && !IsQuiet(topic));
        if (wasRequested && !_joined.Contains(topic) && !IsOpen(topic) && !_visits.Contains(topic)) LeaveAndNotify(topic);
        _requests.OnAnswered(topic);
    }

    /// <summary>
    /// Handles a reject frame, by which the peer declines or stops syncing a topic.
    /// Returns false if the peer has started and stopped syncing the topic so often that it wastes this node's work.
    /// </summary>
    public bool OnReject(string topic)
    {
        bool wasJoined = _joined.Contains(topic);
        int leaveCount = wasJoined && !_openTopics!.TryExcuseLeave() ? _leaveCounts[topic] = _leaveCounts.GetValueOrDefault(topic) + 1 : 0;
        Leave(topic);
        _visits.OnRejected(topic, wasJoined);
        _awaitingRelay.Remove(topic);
        Joins.Cancel(topic);
        if (!_requests.OnAnswered(topic)) return leaveCount <= LeavesMax;
        bool isAll = !_hasDeclinedAll && _requests.Count == 0 && _joined.Count == 0;
        _hasDeclinedAll |= isAll;
        _session.Emit(new SessionEffect.Declined(topic, isAll));
        return leaveCount <= LeavesMax;
    }

    /// <summary>
    /// Handles a relay's notice that it has no capacity for the topic.
    /// The relay repeats the notice at each request, but this method emits an effect only for the first one.
    /// </summary>
    public void OnNoCapacity(string topic, RelayLimit limit)
    {
        var answer = limit == RelayLimit.NotAdmitted ? VisitAnswer.NotAdmitted : VisitAnswer.NoRoom;
        if (_visits.TryRecordNoCapacity(topic, answer) || (!_joined.Contains(topic) && !_requests.Contains(topic))) return;
        if (!IsOpen(topic) || !_noCapacity.Add(topic)) return;
        _session.Emit(new SessionEffect.NoRoom(topic, limit));
    }

    /// <summary>
    /// Resets the counts of how often the peer has stopped syncing each topic, and ends idle attachment transfers. Called at each periodic check.
    /// </summary>
    public void OnPeriodicCheck(TimeSpan elapsed)
    {
        _leaveCounts.Clear();
        _visits.EndIdle(elapsed);
    }

    /// <summary>Asks the local relay to fetch a missing topic. Returns false if the peer may not use a relay, or too many topics are pending.</summary>
    /// <param name="topic">The topic.</param>
    /// <param name="needsResponse">Whether the peer is waiting for an accept or reject frame.</param>
    public bool TryAskRelay(string topic, bool needsResponse)
    {
        if (!_openTopics!.MayFetch(topic)) return false;
        if (_awaitingRelay.TryGetValue(topic, out bool alreadyNeedsResponse)) _awaitingRelay[topic] = alreadyNeedsResponse || needsResponse;
        else if (_awaitingRelay.Count >= _declinedMax) return false;
        else
        {
            _awaitingRelay.Add(topic, needsResponse);
            _session.Emit(new SessionEffect.AskRelay(topic));
        }
        return true;
    }

    /// <summary>Asks the local relay for the declined topics again, because the peer's rights have grown. The peer is asked for each one that opens.</summary>
    public void AskRelayAgain()
    {
        foreach (string topic in _declinedByUs.Where(topic => _openTopics!.MayFetch(topic))) _session.Emit(new SessionEffect.AskRelay(topic));
    }

    /// <summary>Joins or declines a topic after the local relay has fetched or refused it.</summary>
    public void OnRelayDone(string topic, RelayLimit? limit = null)
    {
        if (!_awaitingRelay.Remove(topic, out bool needsResponse)) return;
        if (!needsResponse) TryJoin(topic);
        else if (MayJoin(topic)) Accept(new(topic));
        else Decline(topic, limit);
    }

    /// <summary>
    /// Starts, requests or stops syncing a topic (an object's id), after the object was opened or closed on this node, or its allow list has changed.
    /// </summary>
    public void OnChanged(string topic, TimeSpan now)
    {
        if (!_joined.Contains(topic) && Joins.TryResume(topic)) return;
        bool isOpen = IsOpen(topic);   // On a device, each call reads the store.
        if (!_joined.Contains(topic) && isOpen && IsWanted(topic)) _changed.Add(topic, now);
        else _changed.Remove(topic);
        if (!isOpen) ClearNoCapacity(topic);
        if (!isOpen) _visits.LeaveUnshared();
        if (_awaitingRelay.ContainsKey(topic)) OnRelayDone(topic);
        else if (_joined.Contains(topic))
        {
            // Start tracking an attachment here too. A relay can start to sync an object before the first entry reveals that it is an attachment.
            if (IsQuiet(topic)) _visits.Track(topic);
            if (isOpen) return;
            // Remember the topic, so that the peer is asked to sync it again if it becomes available again. The peer already knows the id.
            if (!WantsAll) _declinedByUs.Add(topic);
            SendNoCapacity(topic, null);
            LeaveAndNotify(topic);
        }
        // Ask the peer to sync the topic if this node wants it, or if the peer requested it earlier.
        // In the second case the peer already knows the id, so asking reveals nothing.
        else if (isOpen && (_declinedByUs.Remove(topic) || IsWanted(topic))) Request(topic);
        // The topic has closed again before the peer's answer. Remember it again, because the peer may not repeat its own request.
        else if (!isOpen && !IsWanted(topic) && _requests.Contains(topic)) _declinedByUs.Add(topic);
        _visits.RequestIfVisited(topic);
    }

    /// <summary>
    /// Stops syncing the topic (an object's id) with the peer, and stops requesting it. Does nothing if this node syncs all objects with the peer.
    /// </summary>
    public void StopSyncing(string topic)
    {
        // Keep syncing with a TypeScript peer, because its protocol has no way to stop syncing a topic.
        if (!_joined.Contains(topic) || WantsAll || _session.Remote!.Kind != PeerKind.Native) return;
        _wanted.Remove(topic);
        LeaveAndNotify(topic);
    }

    /// <inheritdoc cref="TopicVisits.Visit"/>
    public Visit Visit(string topic, VisitKind kind) => _visits.Visit(topic, kind);

    /// <inheritdoc cref="TopicVisits.End"/>
    public void EndVisit(string topic, VisitKind kind) => _visits.End(topic, kind);

    /// <summary>
    /// Handles a message on a topic (an object's id), and starts to sync the topic if necessary. Returns false if the message must be dropped.
    /// </summary>
    /// <remarks>
    /// A message never starts the sync of an attachment.
    /// The message may have been in transit when this node ended the transfer, and would make both sides start again.
    /// </remarks>
    public bool OnMessage(string topic, ReadOnlyMemory<byte> message)
    {
        _visits.OnMessage(topic, message);
        return _joined.Contains(topic) || (!IsQuiet(topic) && TryJoin(topic));
    }

    /// <inheritdoc cref="TopicVisits.OnSending"/>
    public bool OnSending(string topic, int bytes) => _visits.OnSending(topic, bytes);

    /// <summary>Returns whether the topic (an object's id) exists on this node and the peer may sync it.</summary>
    /// <remarks>A TypeScript peer may not sync an attachment, because it would take it for an ordinary object.</remarks>
    public bool IsOpen(string topic) => _openTopics?.Contains(topic) == true && (_session.IsNative || !IsQuiet(topic));

    /// <summary>Returns whether the topic belongs to an attachment.</summary>
    public bool IsQuiet(string topic) => _openTopics?.IsQuiet(topic) == true;

    /// <summary>
    /// Returns whether the peer is allowed to sync the topic (an object's id).
    /// For an attachment, this also checks that the peer is allowed to receive that file.
    /// </summary>
    public bool MayJoin(string topic) =>
        IsOpen(topic) && (!IsQuiet(topic) || _openTopics!.Shares(topic, isVisited: _visits.IsTransfer(topic)));

    /// <summary>Leaves the topic, and notifies the peer if it is an Hhs.Actors node.</summary>
    public void LeaveAndNotify(string topic)
    {
        Leave(topic);
        if (_session.Remote!.Kind == PeerKind.Native) _session.Send(new MuxFrame.Reject(topic));
    }

    /// <summary>Accepts the peer's request for a topic. The accept frame is sent before syncing starts, so that it precedes the first sync messages.</summary>
    public void Accept(SessionEffect.Joined joined)
    {
        _session.Send(new MuxFrame.Accept(joined.Topic));
        TryJoin(joined);
    }

    private void Leave(string topic)
    {
        if (!_joined.Remove(topic)) return;
        _visits.OnLeft(topic);
        _session.Emit(new SessionEffect.Left(topic));
    }

    private bool TryJoin(string topic) => TryJoin(new SessionEffect.Joined(topic));

    private void SendRequest(string topic)
    {
        var heads = _session.SendsJoins ? _openTopics!.HeadsOf(topic) : null;
        _session.Send(heads is { Count: <= MuxFrame.Join.HeadsMax } ? new MuxFrame.Join(topic, heads) : new MuxFrame.Interest(topic));
    }

    private void Decline(string topic, RelayLimit? limit = null)
    {
        SendNoCapacity(topic, limit);
        _session.Send(new MuxFrame.Reject(topic));
        _session.Emit(new SessionEffect.Dropped("interest in a topic that is not here"));
        // Declining causes no penalty, because an honest peer with many objects may request all of them.
        if (_declinedByUs.Count >= _declinedMax || !_declinedByUs.Add(topic)) return;
        if (_declinedByUs.Count == _declinedMax)
            _session.Emit(new SessionEffect.Issue($"has requested {_declinedMax} unavailable topics; further ones are not remembered"));
    }

    private void SendNoCapacity(string topic, RelayLimit? limit)
    {
        limit = (_openTopics as IStoppedTopics)?.WhyStopped(topic) ?? limit;
        if (limit is { } reached && _session.Remote!.Kind == PeerKind.Native) _session.Send(new MuxFrame.NoRoom(topic, reached));
    }

    private void ClearNoCapacity(string topic)
    {
        if (_noCapacity.Remove(topic)) _session.Emit(new SessionEffect.NoRoom(topic, null));
    }

    private void Request(string topic)
    {
        if (IsQuiet(topic)) return;
        if (!_requests.Contains(topic) && IsOpen(topic)) _requests.Request(topic);
    }

    private bool IsWanted(string topic) => (WantsAll || _wanted.Contains(topic)) && !IsQuiet(topic) && _openTopics?.IsUnshared(topic) != true;

    // A peer is penalized if it leaves one topic more often than this between two periodic checks.
    // An honest peer stays far below this, because it syncs a topic for at least half a minute.
    private const int LeavesMax = 8;
}
