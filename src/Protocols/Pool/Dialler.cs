namespace Hhs.Protocols;

/// <summary>
/// Connection manager of a node or web page. It decides which addresses to dial and when, which sessions to keep, and which topics (object
/// ids) to request from each peer.
/// </summary>
/// <remarks>
/// A persistent address (see <see cref="AddPersistent"/>) is redialled with back-off. An address passed to <see cref="RequestTopic"/> is dialled only once,
/// because discovery has its own back-off.
/// This class uses no clock, socket or thread. Each method handles one input, and <see cref="TryTake"/> returns the resulting effects in order.
/// Source: docs/internals/sync.md#when-a-peer-is-dialled.
/// </remarks>
internal sealed class Dialler(KeyId self, NodeInstance instance, DialSettings settings, IRandomSource random)
{
    private readonly ConnectionPool _pool = new(self, instance, settings.SessionsPerKeyMax);
    private readonly DialQueue<DialTarget> _queue = new(settings.DialsMax, settings.DialsPerSecondMax);
    private readonly Dictionary<Destination, DialTarget> _targets = [];
    private readonly List<DialTarget> _persistent = [];
    private readonly Dictionary<PeerId, TrackedSession> _sessions = [];
    private readonly HashSet<KeyId> _lostInNetworkChange = [];
    private readonly Queue<DialEffect> _effects = new();
    private TimeSpan? _timerAt, _wokenAt;
    private Reject? _offline;

    /// <summary>The state of one session: the target that was dialled for it (null if inbound), and the targets that use it.</summary>
    private sealed record TrackedSession(DialTarget? Dialled, List<DialTarget> Targets)
    {
        public KeyId? Admitted { get; set; }

        public bool IsClosedLocally { get; set; }
    }

    /// <summary>The persistent addresses, in the order in which they were added.</summary>
    public IReadOnlyList<DialTarget> PersistentTargets => _persistent;

    public IReadOnlySet<KeyId> Blocked => _pool.Blocked;

    public bool IsOnline => _offline is null;

    /// <summary>The total number of addresses and sessions that the dialler tracks.</summary>
    public int Count => _targets.Count + _sessions.Count;

    public bool TryTake(out DialEffect effect) => _effects.TryDequeue(out effect!);

    /// <summary>Returns true if a target's key no longer answers at its address, and another known key may, such as that of a reinstalled relay.</summary>
    /// <remarks>
    /// The handshake decides, because anybody can write an invitation with a false key. A replaced key is still dialled,
    /// because a restored backup brings it back, and an impostor on one network must not cut the device off for good.
    /// </remarks>
    public bool IsReplaced(DialTarget target) =>
        target.IsWrongKey && _targets.Values.Any(other => !other.IsWrongKey && other.Where.Endpoint == target.Where.Endpoint);

    /// <summary>Makes an address persistent: the dialler stays connected to it, and asks the peer there to sync all objects.</summary>
    public void AddPersistent(Destination where, TimeSpan now)
    {
        var target = TargetAt(where);
        if (target.IsPersistent) return;
        target.IsPersistent = true;
        _persistent.Add(target);
        if (target.Session is { } session) Emit(new DialEffect.Offer(session, null));
        ScheduleDials([target], now);
    }

    /// <summary>Undoes <see cref="AddPersistent"/>. Also closes the address's session, unless another persistent address uses that session.</summary>
    public void RemovePersistent(Destination where)
    {
        if (!_targets.TryGetValue(where, out var target) || !_persistent.Remove(target)) return;
        target.IsPersistent = false;
        FailTopics(target);
        if (!target.IsDialling || _queue.Remove(target)) _targets.Remove(where);
        if (target.Session is not { } session) return;
        var served = _sessions[session].Targets;
        served.Remove(target);
        if (!served.Exists(other => other.IsPersistent)) Close(session, Declined("the peer was removed"));
    }

    /// <summary>Calls <see cref="RemovePersistent"/> for each address of a key.</summary>
    public void Forget(KeyId key)
    {
        foreach (var target in _persistent.FindAll(target => target.Where.KeyId == key)) RemovePersistent(target.Where);
    }

    /// <summary>Asks a peer to sync a topic (an object's id) over the existing connections, or dials the peer if there are none.</summary>
    /// <param name="where">The peer's key id and address.</param>
    /// <param name="topic">The topic to request.</param>
    /// <param name="isFresh">True to reuse only a connection to exactly this address.</param>
    /// <param name="isQuiet">True if a third party supplied the address. A failure is then not reported to the user.</param>
    /// <param name="now">The current time.</param>
    public void RequestTopic(Destination where, string topic, bool isFresh, bool isQuiet, TimeSpan now)
    {
        var existing = _pool.Of(where.KeyId).Where(one => !isFresh || one.Dialled == where.Endpoint.OriginalString).ToList();
        foreach (var connection in existing) Emit(new DialEffect.Offer(connection.Peer, [topic]));
        if (existing.Count > 0) return;
        if (!MayDialOnce(where))
        {
            Emit(new DialEffect.TopicUnreachable(where, topic));
            return;
        }
        var target = TargetAt(where);
        target.Topics.Add(topic);
        target.ReportsFailures |= !isQuiet;
        if (target.Session is { } session) Emit(new DialEffect.Offer(session, [topic]));
        ScheduleDials([target], now);
    }

    /// <summary>
    /// Redials peers after this node has opened new objects.
    /// A TypeScript peer that declined the earlier objects is redialled, because it may have one of the new objects.
    /// If these are the node's first objects (<paramref name="areFirst"/>), all persistent peers are redialled.
    /// </summary>
    public void TopicsOpened(bool areFirst, TimeSpan now) => ScheduleDials(_persistent.Where(target => areFirst || target.IsDeclined), now);

    /// <summary>Handles a successful dial. Returns the target of the new session, or null if the caller must close the connection.</summary>
    public DialTarget? Connected(Destination where, PeerId session, TimeSpan now)
    {
        var target = EndDial(where);
        bool isNeeded = IsOnline && (target.IsPersistent || target.Topics.Count > 0);
        if (isNeeded)
        {
            target.Session = session;
            _sessions.Add(session, new(target, [target]));
        }
        else Abandon(target);
        StartDueDials(now);
        return isNeeded ? target : null;
    }

    /// <summary>Handles a failed dial.</summary>
    public void Failed(Destination where, string why, TimeSpan now)
    {
        var target = EndDial(where);
        // Clear the flag that makes a newly opened object trigger a redial. The peer is unreachable, so that would not help.
        target.IsDeclined = false;
        target.FailedAt = now;
        Report(target, null, why, isRefusedLocally: false);
        ScheduleRedial(target, target.Failures + 1, now);
        StartDueDials(now);
    }

    /// <summary>Registers a session on an inbound connection.</summary>
    public void Accepted(PeerId session) => _sessions.Add(session, new(null, []));

    /// <summary>Decides whether to keep or close a session, after its peer has been authenticated.</summary>
    public void Identified(PeerId session, KeyId key, NodeInstance? node, bool isRelayed, TimeSpan now)
    {
        if (!_sessions.TryGetValue(session, out var tracked) || tracked.IsClosedLocally) return;
        if (tracked.Dialled is { } dialled)
        {
            (dialled.IsAttemptStale, dialled.IsWrongKey) = (false, false);
            // If the address led back to this node, try it again later. By then it may lead to another device with the same key.
            dialled.IsSelf = _pool.IsSelf(key, node);
            if (dialled.IsSelf) dialled.NotBefore = now + SelfRedialDelay;
        }
        switch (_pool.Admit(new(session, key, node, tracked.Dialled?.Where.Endpoint.OriginalString, now) { IsRelayed = isRelayed }))
        {
            case PoolVerdict.Kept(var replaced):
                tracked.Admitted = key;
                _lostInNetworkChange.Remove(key);
                Emit(new DialEffect.Admit(session));
                if (replaced is { } old) Replace(old, session, "a newer connection to the same node serves both ways");
                break;
            case PoolVerdict.Duplicate(var other):
                // Check that the existing connection is alive. The peer may have dialled again because it lost that connection.
                Emit(new DialEffect.Probe(other));
                Replace(session, other, "another connection to the same node serves both ways");
                break;
            case PoolVerdict.Refused(var why): Close(session, why); break;
        }
    }

    /// <summary>Handles the end of a session, and schedules a redial if one is needed.</summary>
    public void Ended(PeerId session, SessionEnd end, TimeSpan now)
    {
        if (!_sessions.Remove(session, out var tracked)) return;
        _pool.Remove(session);
        foreach (var target in tracked.Targets) HandleSessionLoss(target, end, tracked.IsClosedLocally, now);
        // A timeout soon after a network change is not the peer's fault, so discovery may retry the peer at once.
        bool isAfterNetworkChange = end.Why?.Code == RejectCode.TimedOut && now - _wokenAt < NetworkChangeWindow;
        if (isAfterNetworkChange && tracked is { Admitted: { } key, IsClosedLocally: false })
        {
            Emit(new DialEffect.Reachable(key));
            if (_lostInNetworkChange.Count < LostMax) _lostInNetworkChange.Add(key);
        }
        StartDueDials(now);
    }

    public void TimerFired(TimeSpan now)
    {
        _timerAt = null;
        ScheduleDials(_persistent.Where(target => target.DueAt <= now), now);
    }

    /// <summary>Pings all sessions and resets the back-off, because the network has changed or the device has woken from sleep.</summary>
    public void Woken(TimeSpan now)
    {
        (_wokenAt, _timerAt) = (now, null);   // Forget the timer, so that it is set again below. It may have been suspended while the device slept.
        foreach (var session in _sessions.Keys) Emit(new DialEffect.Probe(session));
        // A machine is often offline between two networks, for seconds or days.
        // So the retry after an earlier network change may have had no network. Let discovery retry the peers that were lost back then.
        foreach (var key in _lostInNetworkChange) Emit(new DialEffect.Reachable(key));
        foreach (var target in _persistent.Where(target => !target.IsSelf))
        {
            (target.Failures, target.NotBefore) = (0, now);
            target.IsAttemptStale = target.IsActive && !HasAdmittedSession(target);
        }
        ScheduleDials(_persistent, now);
    }

    /// <summary>Pings the sessions of a key, because the key was seen at another address and those sessions may be dead.</summary>
    public void ProbeSessions(KeyId key)
    {
        foreach (var connection in _pool.Of(key)) Emit(new DialEffect.Probe(connection.Peer));
    }

    public void Block(KeyId key)
    {
        foreach (var connection in _pool.Block(key)) Close(connection.Peer, ConnectionPool.BlockedReason);
    }

    public void Unblock(KeyId key, TimeSpan now)
    {
        _pool.Unblock(key);
        Emit(new DialEffect.Reachable(key));
        ScheduleDials(_persistent.Where(target => target.Where.KeyId == key), now);
    }

    /// <summary>Closes all sessions, and stops dialling until <see cref="GoOnline"/> is called.</summary>
    public void GoOffline(string why)
    {
        _offline = Declined(why);
        foreach (var session in _sessions.Keys) Close(session, _offline.Value);
        foreach (var waiting in _targets.Values.Where(_queue.Remove).ToList()) Abandon(waiting);
    }

    public void GoOnline(TimeSpan now)
    {
        _offline = null;
        Woken(now);
    }

    /// <summary>
    /// Closes all sessions and delays redialling, because received data cannot be stored at present.
    /// Peers at persistent addresses send the data again after they are redialled.
    /// </summary>
    public void Suspend(Reject why, TimeSpan now)
    {
        foreach (var session in _sessions.Keys) Close(session, why);
        foreach (var target in _persistent.Where(target => !target.IsSelf)) target.NotBefore = now + Backoff.WithJitter(SuspendDuration, random);
    }

    private DialTarget TargetAt(Destination where) => _targets.GetValueOrDefault(where) ?? (_targets[where] = new(where));

    private bool MayDialOnce(Destination where)
    {
        if (!IsOnline || Blocked.Contains(where.KeyId)) return false;
        if (settings.OneTimeDialsMax is not { } limit || _targets.ContainsKey(where)) return true;
        return _targets.Values.Count(target => target.IsDialling && !target.IsPersistent) < limit;
    }

    private bool IsConnected(DialTarget target) => _pool.Of(target.Where.KeyId).Count > 0;

    private bool HasAdmittedSession(DialTarget target) => target.Session is { } session && _sessions[session] is { Admitted: not null, IsClosedLocally: false };

    // Queues a dial for each idle target, or schedules a later attempt if the target cannot be dialled now.
    private void ScheduleDials(IEnumerable<DialTarget> targets, TimeSpan now)
    {
        foreach (var target in targets.Where(target => IsOnline && !target.IsActive))
        {
            bool hasJustFailed = target.Failures > 0 && now - target.FailedAt < settings.SpareAddressDelay;
            bool isSkipped = hasJustFailed && target.Topics.Count == 0;
            if (now < target.NotBefore)
            {
                // The address leads to this node itself. Repeat that report, because the user does not see it while the node has no objects to sync.
                if (target.IsSelf) Report(target, ConnectionPool.SelfReason, ConnectionPool.SelfReason.Detail, isRefusedLocally: true);
                target.DueAt = target.NotBefore;
            }
            else if (isSkipped && IsConnected(target)) target.DueAt = now + settings.RedialMax;
            else if (Blocked.Contains(target.Where.KeyId))
            {
                Report(target, ConnectionPool.BlockedReason, ConnectionPool.BlockedReason.Detail, isRefusedLocally: true);
                ScheduleRedial(target, target.Failures + 1, now);
            }
            else
            {
                (target.IsDialling, target.DueAt) = (true, null);
                _queue.Add(target);
            }
        }
        StartDueDials(now);
    }

    // Starts the queued dials that the limits allow, and sets the single timer to the next due time.
    private void StartDueDials(TimeSpan now)
    {
        if (!IsOnline) return;
        while (_queue.TryTake(now, out var target))
        {
            target.IsAttemptStale = false;
            Emit(new DialEffect.Dial(target.Where));
        }
        var next = _queue.NextAt(now) ?? TimeSpan.MaxValue;
        foreach (var target in _persistent) if (target.DueAt < next) next = target.DueAt.Value;
        if (next >= (_timerAt ?? TimeSpan.MaxValue)) return;
        _timerAt = next;
        Emit(new DialEffect.ArmTimer(next > now ? next - now : TimeSpan.Zero));
    }

    private DialTarget EndDial(Destination where)
    {
        _queue.Done();
        var target = _targets[where];
        target.IsDialling = false;
        return target;
    }

    private void Abandon(DialTarget target)
    {
        (target.IsDialling, target.LastError) = (false, _offline?.Detail);
        FailTopics(target);
        if (!target.IsPersistent) _targets.Remove(target.Where);
    }

    // Closes a duplicate session, after moving the addresses that used it, and their requested topics, to the surviving session.
    private void Replace(PeerId replaced, PeerId surviving, string why)
    {
        foreach (var target in _sessions[replaced].Targets)
        {
            target.Session = surviving;
            _sessions[surviving].Targets.Add(target);
            Emit(new DialEffect.Offer(surviving, target.IsPersistent ? null : [.. target.Topics]));
        }
        _sessions[replaced].Targets.Clear();
        Close(replaced, Declined(why));
    }

    private void Close(PeerId session, Reject why)
    {
        _pool.Remove(session);
        _sessions[session].IsClosedLocally = true;
        Emit(new DialEffect.Close(session, why));
    }

    private void HandleSessionLoss(DialTarget target, SessionEnd end, bool isRefusedLocally, TimeSpan now)
    {
        string detail = end.Why?.Detail ?? "closed by the remote";
        (target.Session, target.IsDeclined, target.LastError) = (null, end.IsDeclined, detail);
        target.IsWrongKey |= end.Why?.Code == RejectCode.UnexpectedRemote;
        // The session did sync, so do not report its topics as unreachable. Discovery has already been notified that the peer left them.
        if (end.WasOfUse) target.Topics.Clear();
        else Report(target, end.Why, detail, isRefusedLocally);
        if (target.IsPersistent && end.IsDeclined && HasNextTopic(target, end.FirstTopic)) target.DueAt = now + NextTopicDelay;
        else ScheduleRedial(target, FailuresAfter(end, target.Failures), now);
    }

    // Records that a TypeScript peer declined a topic (an object's id).
    // Returns true if the peer should be redialled for the next topic, without back-off.
    // A failure is counted only after the peer has declined every topic.
    private static bool HasNextTopic(DialTarget target, string? declined)
    {
        if (declined is not null && target.DeclinedTopics.Count < DeclinedMax && target.DeclinedTopics.Add(declined)) return true;
        target.DeclinedTopics.Clear();
        return false;
    }

    private static int FailuresAfter(SessionEnd end, int before)
    {
        if (end.IsExpelled) return FailuresMax;
        if (end.OpenFor >= StableSessionDuration) return 0;
        // On a bad network, sessions are short but still deliver data. So a session that synced anything causes only a short back-off.
        // Without any back-off, a peer that disconnects at once would be dialled twice a second forever.
        return end.WasOfUse ? Math.Min(before + 1, BriefFailuresMax) : before + 1;
    }

    private void Report(DialTarget target, Reject? why, string detail, bool isRefusedLocally)
    {
        target.LastError = detail;
        bool shouldReport = (target.IsPersistent || target.ReportsFailures) && !IsConnected(target);
        if (shouldReport) Emit(new DialEffect.ReportFailure(target.Where, why, detail, isRefusedLocally) { IsReplaced = IsReplaced(target) });
    }

    // Schedules a redial with exponential back-off and up to 25 % jitter. A target that is not persistent is removed instead.
    private void ScheduleRedial(DialTarget target, int failures, TimeSpan now)
    {
        FailTopics(target);
        if (!target.IsPersistent)
        {
            _targets.Remove(target.Where);
            return;
        }
        if (target.IsAttemptStale)
        {
            (target.IsAttemptStale, target.DueAt) = (false, now);
            return;
        }
        target.Failures = Math.Min(failures, FailuresMax);
        Span<byte> jitter = stackalloc byte[1];
        random.Fill(jitter);
        var delay = Backoff.After(Math.Max(0, target.Failures - 1), settings.RedialMin, settings.RedialMax);
        target.DueAt = now + (delay * (0.75 + (jitter[0] / 1024.0)));
    }

    private void FailTopics(DialTarget target)
    {
        foreach (string topic in target.Topics) Emit(new DialEffect.TopicUnreachable(target.Where, topic));
        target.Topics.Clear();
    }

    private void Emit(DialEffect effect) => _effects.Enqueue(effect);

    private static Reject Declined(string why) => new(RejectCode.Declined, why);

    private const int FailuresMax = 32;   // The cap on the failure count. It is more than enough to reach the longest back-off.
    // The cap on the failure count after a short session that synced data. It gives four times the initial back-off.
    private const int BriefFailuresMax = 3;
    // The most declined topics remembered per address. At this count they are forgotten, and all topics are tried again.
    private const int DeclinedMax = 100_000;
    // The most peers remembered as lost in a network change. Further peers are retried only after discovery's normal back-off.
    private const int LostMax = 1024;
    private static readonly TimeSpan StableSessionDuration = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan NetworkChangeWindow = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan NextTopicDelay = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan SelfRedialDelay = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan SuspendDuration = TimeSpan.FromSeconds(10);
}
