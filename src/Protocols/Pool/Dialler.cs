using Hhs.Model;
using Hhs.Model.Identity;

namespace Hhs.Protocols.Pool;

/// <summary>Dialler of a node or a page: whom to dial and when, which sessions stay, and what each is asked for.</summary>
/// <remarks>
/// A kept address is dialled again and again, with back-off. A wanted one is dialled once: discovery has pauses of its own.
/// No clock, socket or thread in here: each method takes an input, and the effects come out of <see cref="TryTake"/>, in order.
/// Source: docs/sync.md#when-a-peer-is-dialled.
/// </remarks>
internal sealed class Dialler(KeyId self, NodeInstance instance, DialSettings settings, IRandomSource random)
{
    private readonly ConnectionPool _pool = new(self, instance, settings.SessionsPerKeyMax);
    private readonly DialQueue<DialTarget> _queue = new(settings.DialsMax, settings.DialsPerSecondMax);
    private readonly Dictionary<Destination, DialTarget> _targets = [];
    private readonly List<DialTarget> _kept = [];
    private readonly Dictionary<PeerId, Link> _links = [];
    private readonly HashSet<KeyId> _lostByMove = [];
    private readonly Queue<DialEffect> _effects = new();
    private TimeSpan? _timerAt, _wokenAt;
    private Reject? _offline;

    /// <summary>One session: the address dialled for it, and the targets that it serves.</summary>
    private sealed record Link(DialTarget? Dialled, List<DialTarget> Targets)
    {
        public KeyId? Admitted { get; set; }

        public bool IsClosedHere { get; set; }
    }

    /// <summary>The addresses to stay connected to, in the order given.</summary>
    public IReadOnlyList<DialTarget> Kept => _kept;

    public IReadOnlySet<KeyId> Blocked => _pool.Blocked;

    public bool IsOnline => _offline is null;

    /// <summary>Addresses and sessions that it remembers.</summary>
    public int Count => _targets.Count + _links.Count;

    public bool TryTake(out DialEffect effect) => _effects.TryDequeue(out effect!);

    /// <summary>Stays connected to an address from now on, and offers it every topic.</summary>
    public void Keep(Destination where, TimeSpan now)
    {
        var target = TargetAt(where);
        if (target.IsKept) return;
        target.IsKept = true;
        _kept.Add(target);
        if (target.Session is { } session) Add(new DialEffect.Offer(session, null));
        Serve([target], now);
    }

    /// <summary>Ends what <see cref="Keep"/> began, and the session unless another kept address needs it.</summary>
    public void Forget(Destination where)
    {
        if (!_targets.TryGetValue(where, out var target) || !_kept.Remove(target)) return;
        target.IsKept = false;
        GiveUpTopics(target);
        if (!target.IsDialling || _queue.Remove(target)) _targets.Remove(where);
        if (target.Session is not { } session) return;
        var served = _links[session].Targets;
        served.Remove(target);
        if (!served.Exists(other => other.IsKept)) Close(session, Declined("the peer was removed"));
    }

    /// <summary>Asks a peer for a topic: over the connections that are there, else over a new one.</summary>
    /// <param name="where">The peer.</param>
    /// <param name="topic">The topic.</param>
    /// <param name="isFresh">Whether only a connection to this very address will do.</param>
    /// <param name="isQuiet">Whether the address is hearsay, so that nobody is told when it fails.</param>
    /// <param name="now">The time.</param>
    public void Want(Destination where, string topic, bool isFresh, bool isQuiet, TimeSpan now)
    {
        var there = _pool.Of(where.KeyId).Where(one => !isFresh || one.Dialled == where.Endpoint.OriginalString).ToList();
        foreach (var connection in there) Add(new DialEffect.Offer(connection.Peer, [topic]));
        if (there.Count > 0) return;
        if (!MayBeWanted(where))
        {
            Add(new DialEffect.Unreached(where, topic));
            return;
        }
        var target = TargetAt(where);
        target.Topics.Add(topic);
        target.IsNamed |= !isQuiet;
        if (target.Session is { } session) Add(new DialEffect.Offer(session, [topic]));
        Serve([target], now);
    }

    /// <summary>Topics are new, or open to others: an original that has declined all may have these. The first topics end every pause.</summary>
    public void TopicsOpened(bool areFirst, TimeSpan now) => Serve(_kept.Where(target => areFirst || target.IsDeclined), now);

    /// <summary>A dial has led to a connection. Answers the target that its session is to serve; null if the connection is to be closed.</summary>
    public DialTarget? Connected(Destination where, PeerId session, TimeSpan now)
    {
        var target = EndDial(where);
        bool isNeeded = IsOnline && (target.IsKept || target.Topics.Count > 0);
        if (isNeeded)
        {
            target.Session = session;
            _links.Add(session, new(target, [target]));
        }
        else Abandon(target);
        Proceed(now);
        return isNeeded ? target : null;
    }

    /// <summary>A dial has led to nothing.</summary>
    public void Failed(Destination where, string why, TimeSpan now)
    {
        var target = EndDial(where);
        target.IsDeclined = false;   // it is away now, and no new topic changes that
        Report(target, null, why, isRefusedHere: false);
        Pause(target, target.Failures + 1, now);
        Proceed(now);
    }

    /// <summary>A session has begun on a connection that came in.</summary>
    public void Accepted(PeerId session) => _links.Add(session, new(null, []));

    /// <summary>The other end of a session has proved its key. The session is admitted or closed.</summary>
    public void Identified(PeerId session, KeyId key, NodeInstance? node, bool isThroughDoor, TimeSpan now)
    {
        if (!_links.TryGetValue(session, out var link) || link.IsClosedHere) return;
        if (link.Dialled is { } dialled)
        {
            dialled.IsAttemptStale = false;
            // Later the address may lead to another device with the same key.
            dialled.IsOwn = _pool.IsSelf(key, node);
            if (dialled.IsOwn) dialled.RestsUntil = now + OwnAddressRest;
        }
        switch (_pool.Admit(new(session, key, node, link.Dialled?.Where.Endpoint.OriginalString, now) { IsThroughDoor = isThroughDoor }))
        {
            case PoolVerdict.Kept(var replaced):
                link.Admitted = key;
                _lostByMove.Remove(key);
                Add(new DialEffect.Admit(session));
                if (replaced is { } old) Replace(old, session, "a newer connection to the same node serves both ways");
                break;
            case PoolVerdict.Duplicate(var other):
                Add(new DialEffect.Probe(other));   // a peer that dials again may have lost it
                Replace(session, other, "another connection to the same node serves both ways");
                break;
            case PoolVerdict.Refused(var why): Close(session, why); break;
        }
    }

    /// <summary>A session is over.</summary>
    public void Ended(PeerId session, SessionEnd end, TimeSpan now)
    {
        if (!_links.Remove(session, out var link)) return;
        _pool.Remove(session);
        foreach (var target in link.Targets) Lose(target, end, link.IsClosedHere, now);
        // It is not the peer's fault that this machine has another address now.
        bool isByMove = end.Why?.Code == RejectCode.TimedOut && now - _wokenAt < MoveLasts;
        if (isByMove && link is { Admitted: { } key, IsClosedHere: false })
        {
            Add(new DialEffect.Reachable(key));
            if (_lostByMove.Count < LostMax) _lostByMove.Add(key);
        }
        Proceed(now);
    }

    public void TimerFired(TimeSpan now)
    {
        _timerAt = null;
        Serve(_kept.Where(target => target.DueAt <= now), now);
    }

    /// <summary>The network has changed, or the device has slept: sessions have to show that they live, and pauses begin anew.</summary>
    public void Woken(TimeSpan now)
    {
        (_wokenAt, _timerAt) = (now, null);   // the timer may have slept, too
        foreach (var session in _links.Keys) Add(new DialEffect.Probe(session));
        // Between two networks a machine is often in none, for seconds or for days.
        foreach (var key in _lostByMove) Add(new DialEffect.Reachable(key));
        foreach (var target in _kept.Where(target => !target.IsOwn))
        {
            (target.Failures, target.RestsUntil) = (0, now);
            target.IsAttemptStale = target.IsUnderWay && !HasAdmittedSession(target);
        }
        Serve(_kept, now);
    }

    /// <summary>The key was heard of somewhere else: its sessions have to show that they live.</summary>
    public void Doubt(KeyId key)
    {
        foreach (var connection in _pool.Of(key)) Add(new DialEffect.Probe(connection.Peer));
    }

    public void Block(KeyId key)
    {
        foreach (var connection in _pool.Block(key)) Close(connection.Peer, ConnectionPool.BlockedHere);
    }

    public void Unblock(KeyId key, TimeSpan now)
    {
        _pool.Unblock(key);
        Add(new DialEffect.Reachable(key));
        Serve(_kept.Where(target => target.Where.KeyId == key), now);
    }

    /// <summary>Closes all sessions, and dials nobody until <see cref="GoOnline"/>.</summary>
    public void GoOffline(string why)
    {
        _offline = Declined(why);
        foreach (var session in _links.Keys) Close(session, _offline.Value);
        foreach (var waiting in _targets.Values.Where(_queue.Remove).ToList()) Abandon(waiting);
    }

    public void GoOnline(TimeSpan now)
    {
        _offline = null;
        Woken(now);
    }

    /// <summary>Nothing that peers send can be stored for now. All sessions are closed, and kept peers send it again after a while.</summary>
    public void Rest(Reject why, TimeSpan now)
    {
        foreach (var session in _links.Keys) Close(session, why);
        foreach (var target in _kept.Where(target => !target.IsOwn)) target.RestsUntil = now + Backoff.Spread(RestFor, random);
    }

    private DialTarget TargetAt(Destination where) => _targets.GetValueOrDefault(where) ?? (_targets[where] = new(where));

    private bool MayBeWanted(Destination where)
    {
        if (!IsOnline || Blocked.Contains(where.KeyId)) return false;
        if (settings.WantedDialsMax is not { } most || _targets.ContainsKey(where)) return true;
        return _targets.Values.Count(target => target.IsDialling && !target.IsKept) < most;
    }

    private bool IsConnected(DialTarget target) => _pool.Of(target.Where.KeyId).Count > 0;

    private bool HasAdmittedSession(DialTarget target) => target.Session is { } session && _links[session] is { Admitted: not null, IsClosedHere: false };

    // Has these dialled now, or says when to look at them again.
    private void Serve(IEnumerable<DialTarget> targets, TimeSpan now)
    {
        foreach (var target in targets.Where(target => IsOnline && !target.IsUnderWay))
        {
            bool isSpared = settings.SparesFailedAddresses && target.Failures > 0 && target.Topics.Count == 0;
            if (now < target.RestsUntil)
            {
                // A node without topics has told nobody the first time.
                if (target.IsOwn) Report(target, ConnectionPool.Itself, ConnectionPool.Itself.Detail, isRefusedHere: true);
                target.DueAt = target.RestsUntil;
            }
            else if (isSpared && IsConnected(target)) target.DueAt = now + settings.RedialMax;
            else if (Blocked.Contains(target.Where.KeyId))
            {
                Report(target, ConnectionPool.BlockedHere, ConnectionPool.BlockedHere.Detail, isRefusedHere: true);
                Pause(target, target.Failures + 1, now);
            }
            else
            {
                (target.IsDialling, target.DueAt) = (true, null);
                _queue.Add(target);
            }
        }
        Proceed(now);
    }

    // Begins the dials whose turn it is, and arms the one timer for whatever is next.
    private void Proceed(TimeSpan now)
    {
        if (!IsOnline) return;
        while (_queue.TryTake(now, out var target))
        {
            target.IsAttemptStale = false;
            Add(new DialEffect.Dial(target.Where));
        }
        var next = _queue.NextAt(now) ?? TimeSpan.MaxValue;
        foreach (var target in _kept) if (target.DueAt < next) next = target.DueAt.Value;
        if (next >= (_timerAt ?? TimeSpan.MaxValue)) return;
        _timerAt = next;
        Add(new DialEffect.ArmTimer(next > now ? next - now : TimeSpan.Zero));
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
        (target.IsDialling, target.Trouble) = (false, _offline?.Detail);
        GiveUpTopics(target);
        if (!target.IsKept) _targets.Remove(target.Where);
    }

    // The session that stays is asked for all that was wanted of the other.
    private void Replace(PeerId gone, PeerId stays, string why)
    {
        foreach (var target in _links[gone].Targets)
        {
            target.Session = stays;
            _links[stays].Targets.Add(target);
            Add(new DialEffect.Offer(stays, target.IsKept ? null : [.. target.Topics]));
        }
        _links[gone].Targets.Clear();
        Close(gone, Declined(why));
    }

    private void Close(PeerId session, Reject why)
    {
        _pool.Remove(session);
        _links[session].IsClosedHere = true;
        Add(new DialEffect.Close(session, why));
    }

    private void Lose(DialTarget target, SessionEnd end, bool isRefusedHere, TimeSpan now)
    {
        string detail = end.Why?.Detail ?? "closed by the remote";
        (target.Session, target.IsDeclined, target.Trouble) = (null, end.IsDeclined, detail);
        if (end.WasOfUse) target.Topics.Clear();   // the session has left them, and discovery knows
        else Report(target, end.Why, detail, isRefusedHere);
        if (target.IsKept && end.IsDeclined && HasNextTopic(target, end.FirstTopic)) target.DueAt = now + NextTopicAfter;
        else Pause(target, FailuresAfter(end, target.Failures), now);
    }

    // An original is asked for the topics in turn, without back-off. Only a whole round of them is a failure.
    private static bool HasNextTopic(DialTarget target, string? declined)
    {
        if (declined is not null && target.Declined.Count < DeclinedMax && target.Declined.Add(declined)) return true;
        target.Declined.Clear();
        return false;
    }

    private static int FailuresAfter(SessionEnd end, int before)
    {
        if (end.IsExpelled) return FailuresMax;
        if (end.OpenFor >= LastingFor) return 0;
        // Brief sessions over a bad link still bring news. But a peer that hangs up at once is not dialled twice a second for ever.
        return end.WasOfUse ? Math.Min(before + 1, BriefFailuresMax) : before + 1;
    }

    private void Report(DialTarget target, Reject? why, string detail, bool isRefusedHere)
    {
        target.Trouble = detail;
        bool isMissed = (target.IsKept || target.IsNamed) && !IsConnected(target);
        if (isMissed) Add(new DialEffect.Trouble(target.Where, why, detail, isRefusedHere));
    }

    // Pauses double with the failures, and a quarter of each is random. An address that is only wanted is forgotten.
    private void Pause(DialTarget target, int failures, TimeSpan now)
    {
        GiveUpTopics(target);
        if (!target.IsKept)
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
        var whole = Backoff.After(Math.Max(0, target.Failures - 1), settings.RedialMin, settings.RedialMax);
        target.DueAt = now + (whole * (0.75 + (jitter[0] / 1024.0)));
    }

    private void GiveUpTopics(DialTarget target)
    {
        foreach (string topic in target.Topics) Add(new DialEffect.Unreached(target.Where, topic));
        target.Topics.Clear();
    }

    private void Add(DialEffect effect) => _effects.Enqueue(effect);

    private static Reject Declined(string why) => new(RejectCode.Declined, why);

    private const int FailuresMax = 32;   // more than the longest pause needs
    private const int BriefFailuresMax = 3;   // four times the first pause
    private const int DeclinedMax = 100_000;   // then the round begins anew
    private const int LostMax = 1024;   // further keys wait out discovery's pauses
    private static readonly TimeSpan LastingFor = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MoveLasts = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan NextTopicAfter = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan OwnAddressRest = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RestFor = TimeSpan.FromSeconds(10);
}
