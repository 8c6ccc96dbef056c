using Hhs.Protocols.Swarm;

namespace Hhs.Protocols;

/// <summary>
/// State machine that keeps enough peers connected for one object (the topic). It dials candidate addresses with back-off, and asks discovery for more.
/// </summary>
/// <remarks>
/// A peer that runs the TypeScript implementation never replaces a lost connection, so this side must redial.
/// The machine occasionally dials an extra candidate even if it has enough peers.
/// Otherwise, after a network partition, two groups that each found enough peers would never reconnect.
/// Several addresses of one peer are dialled with a short delay between them. This class uses no clock, socket or thread.
/// </remarks>
/// <param name="self">The key id of this node, which is never dialled.</param>
/// <param name="settings">The limits and intervals.</param>
internal sealed class TopicSwarm(KeyId self, SwarmSettings settings)
{
    private readonly Dictionary<SwarmCandidate, Attempts> _candidates = [];
    private readonly SortedDictionary<PeerId, Connection> _peers = [];
    private TimeSpan _discoverAt, _discoverDelay, _exploreAt, _exploreDelay;

    /// <summary>Whether the swarm is currently finding peers for the topic.</summary>
    public bool IsActive { get; private set; }

    /// <summary>The connections that sync the topic.</summary>
    public IReadOnlyCollection<PeerId> Peers => _peers.Keys;

    /// <summary>Handles one input and returns the effects to perform, in order.</summary>
    public IReadOnlyList<SwarmEffect> Advance(SwarmInput input)
    {
        switch (input)
        {
            case SwarmInput.Activated when !IsActive:
                IsActive = true;
                (_discoverAt, _discoverDelay) = (input.Now, settings.DiscoverEvery);
                ExploreSoon(input.Now);
                break;
            case SwarmInput.CandidatesFound i:
                foreach (var candidate in i.Candidates) AddCandidate(candidate, input.Now);
                break;
            case SwarmInput.Deactivated: IsActive = false; break;
            case SwarmInput.Declined i when FindDialling(i.KeyId) is { } declined: OnFailed(declined, input.Now); break;
            case SwarmInput.DialFailed i: OnFailed(i.Candidate, input.Now); break;
            case SwarmInput.PeerClosed i when _peers.Remove(i.Peer, out var peer):
                OnLost(peer, input.Now);
                if (_peers.Count < settings.TargetPeers) ExploreSoon(input.Now);
                break;
            case SwarmInput.PeerOpened i: OnOpened(i); break;
            case SwarmInput.Reachable i:
                foreach (var (candidate, attempts) in _candidates) if (candidate.KeyId == i.KeyId) (attempts.Failures, attempts.NotBefore) = (0, input.Now);
                _exploreAt = input.Now;
                break;
        }
        return IsActive ? PlanDials(input.Now) : [];
    }

    private void AddCandidate(SwarmCandidate candidate, TimeSpan now)
    {
        if (candidate.KeyId == self) return;
        if (_candidates.TryGetValue(candidate, out var known))
        {
            known.DiscoveredAt = now;
            return;
        }
        // Remove the addresses that this one supersedes. An address on the local network ends in a token that changes every few minutes.
        // Dozens of stale addresses would otherwise accumulate overnight, and dialling them would delay all other candidates.
        foreach (var (old, attempts) in _candidates) if (!attempts.IsDialling && candidate.Renews(old)) _candidates.Remove(old);
        if (_candidates.Count >= settings.CandidatesMax)
        {
            var worst = _candidates.Where(c => !c.Value.IsDialling && c.Value.Failures > 0).OrderByDescending(c => c.Value.Failures).FirstOrDefault();
            if (worst.Value is null) return;
            _candidates.Remove(worst.Key);
        }
        _candidates.Add(candidate, new() { DiscoveredAt = now });
        _discoverDelay = settings.DiscoverEvery;
    }

    // Records a new connection, and ends all dials to that peer.
    // An inbound connection ends them too, because the peer may have connected while this node was dialling it.
    private void OnOpened(SwarmInput.PeerOpened input)
    {
        var dialled = input.Dialled is { } address ? new SwarmCandidate(input.KeyId, address)
            : FindDialling(input.KeyId) ?? _peers.GetValueOrDefault(input.Peer).Dialled;
        // This node sometimes dials an extra peer although it has enough peers.
        // If PeersMax is already reached, the extra peer stays just long enough to exchange changes.
        bool visit = dialled is { } c && _candidates.GetValueOrDefault(c) is { IsExplored: true } && _peers.Count >= settings.PeersMax;
        _peers[input.Peer] = new(input.KeyId, dialled, input.Now, visit ? input.Now + settings.VisitFor : null);
        foreach (var (candidate, attempts) in _candidates) if (candidate.KeyId == input.KeyId) attempts.DialledAt = null;
    }

    private SwarmCandidate? FindDialling(KeyId key)
    {
        foreach (var (candidate, attempts) in _candidates) if (candidate.KeyId == key && attempts.IsDialling) return candidate;
        return null;
    }

    private void OnLost(Connection peer, TimeSpan now)
    {
        if (peer.Dialled is not { } candidate) return;
        // Only a long-lived connection resets the back-off, so the delay keeps growing for a peer that disconnects at once.
        if (now - peer.Since >= settings.DialPatience && _candidates.TryGetValue(candidate, out var attempts)) attempts.Failures = 0;
        OnFailed(candidate, now);
    }

    private void OnFailed(SwarmCandidate candidate, TimeSpan now)
    {
        if (!_candidates.TryGetValue(candidate, out var attempts)) return;
        attempts.DialledAt = null;
        attempts.NotBefore = now + Backoff.After(attempts.Failures++, settings.RedialMin, settings.RedialMax);
    }

    private List<SwarmEffect> PlanDials(TimeSpan now)
    {
        var effects = new List<SwarmEffect>();
        foreach (var (candidate, attempts) in _candidates) if (attempts.DialledAt is { } at && now - at >= settings.DialPatience) OnFailed(candidate, now);
        int dialling = _candidates.Values.Count(a => a.IsDialling);
        var activeDials = ActiveDials();
        int wanted = settings.TargetPeers - _peers.Count - activeDials.Count;
        foreach (var (peer, visit) in _peers.Where(p => p.Value.LeaveAt <= now).ToList())
        {
            _peers[peer] = visit with { LeaveAt = null };
            effects.Add(new SwarmEffect.Leave(peer));
        }
        bool explores = wanted <= 0 && dialling == 0 && now >= _exploreAt;
        if (explores)
        {
            wanted = 1;
            _exploreAt = now + _exploreDelay;
            _exploreDelay = Backoff.Next(_exploreDelay, settings.ExploreMax);
        }
        if (wanted > 0 && now >= _discoverAt)
        {
            // Back off while discovery finds no new candidate, because a node may have thousands of topics that no other node has.
            _discoverAt = now + _discoverDelay;
            _discoverDelay = Backoff.Next(_discoverDelay, settings.DiscoverMax);
            effects.Add(new SwarmEffect.Discover());
        }

        var connected = ConnectedKeys();
        IEnumerable<KeyValuePair<SwarmCandidate, Attempts>> ordered = [];
        if (wanted > 0 || dialling != 0) ordered = explores ? _candidates.OrderBy(c => c.Value.TriedAt) : InOrder();
        foreach (var (candidate, attempts) in ordered)
        {
            if (dialling == settings.DialsMax) break;
            if (attempts.IsDialling || attempts.NotBefore > now || connected.Contains(candidate.KeyId)) continue;
            var other = activeDials.GetValueOrDefault(candidate.KeyId);
            if (other is null ? wanted <= 0 : other.DialledAt + HeadStart > now) continue;
            if (other is null) wanted--;
            dialling++;
            (attempts.DialledAt, attempts.TriedAt, attempts.IsExplored) = (now, now, other?.IsExplored ?? explores);
            activeDials[candidate.KeyId] = attempts;
            effects.Add(new SwarmEffect.Dial(candidate, attempts.Failures));
        }
        effects.Add(new SwarmEffect.ArmTimer(NextWake(now, dialling, activeDials) - now));
        return effects;
    }

    // Orders the candidate addresses by fewest failures.
    // If two addresses of one peer have equally many failures, the more recently discovered comes first, because the peer may have moved.
    private IEnumerable<KeyValuePair<SwarmCandidate, Attempts>> InOrder() =>
        _candidates.GroupBy(c => c.Key.KeyId).OrderBy(one => one.Min(c => c.Value.Failures))
            .SelectMany(one => one.OrderBy(c => c.Value.Failures).ThenByDescending(c => c.Value.DiscoveredAt));

    // Returns the next time at which there is work to do. Some work is overdue but cannot run now.
    // For example, no extra peer is dialled while there are too few peers.
    // Such past times are skipped, because they would make the timer fire again and again.
    private TimeSpan NextWake(TimeSpan now, int dialling, Dictionary<KeyId, Attempts> activeDials)
    {
        var times = _peers.Values.Select(p => p.LeaveAt).Concat(_candidates.Values.Select(a => a.DialledAt + settings.DialPatience)).OfType<TimeSpan>();
        bool needsPeers = _peers.Count + activeDials.Count < settings.TargetPeers;
        if (needsPeers) times = times.Append(_discoverAt);
        else if (dialling == 0) times = times.Append(_exploreAt);
        var connected = ConnectedKeys();
        foreach (var (candidate, attempts) in _candidates)
        {
            if (attempts.IsDialling || connected.Contains(candidate.KeyId)) continue;
            if (activeDials.TryGetValue(candidate.KeyId, out var other)) times = times.Append(Later(attempts.NotBefore, other.DialledAt!.Value + HeadStart));
            else if (needsPeers) times = times.Append(attempts.NotBefore);
        }
        return times.Where(at => at > now).Min();
    }

    // Returns the connected keys. These are not dialled, because one connection per key is enough.
    private HashSet<KeyId> ConnectedKeys() => [.. _peers.Values.Select(p => p.KeyId)];

    // Returns the most recently started dial of each key that is being dialled.
    private Dictionary<KeyId, Attempts> ActiveDials()
    {
        var last = new Dictionary<KeyId, Attempts>();
        foreach (var (candidate, attempts) in _candidates.Where(c => c.Value.IsDialling).OrderBy(c => c.Value.DialledAt)) last[candidate.KeyId] = attempts;
        return last;
    }

    private static TimeSpan Later(TimeSpan one, TimeSpan other) => one > other ? one : other;

    private void ExploreSoon(TimeSpan now) => (_exploreAt, _exploreDelay) = (now + settings.ExploreEvery, settings.ExploreEvery);

    private sealed class Attempts
    {
        public int Failures { get; set; }

        public TimeSpan? DialledAt { get; set; }

        public bool IsDialling => DialledAt is not null;

        public TimeSpan NotBefore { get; set; }

        public TimeSpan DiscoveredAt { get; set; }

        public TimeSpan TriedAt { get; set; }

        public bool IsExplored { get; set; }
    }

    private readonly record struct Connection(KeyId KeyId, SwarmCandidate? Dialled, TimeSpan Since, TimeSpan? LeaveAt);

    // How long a dial runs before the same peer's next address is dialled in parallel.
    // Waiting for the first dial to fail would be slow, because a dead address fails only at the timeout. Source: RFC 8305, section 5.
    private static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(250);
}
