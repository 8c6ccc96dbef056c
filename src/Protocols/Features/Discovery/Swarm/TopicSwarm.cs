using Hhs.Model.Identity;

namespace Hhs.Protocols.Swarm;

/// <summary>Swarm of one topic: dials candidates, again after a pause that grows, and asks discovery for more while peers are few.</summary>
/// <remarks>
/// The original discovers once and never replaces a lost peer; so whoever wants to stay connected must dial
/// again, which this does. Nodes that were parted, and found enough peers on their side meanwhile, would never meet again;
/// so now and then one that is not connected is tried although there are enough. Several addresses of one peer are dialled with a short head start each.
/// No clock, socket or thread in here.
/// </remarks>
/// <param name="self">Our own key id, which is never dialled.</param>
/// <param name="settings">Sizes and paces.</param>
[EditorBrowsable(Never)] public sealed class TopicSwarm(KeyId self, SwarmSettings settings)
{
    private readonly Dictionary<SwarmCandidate, Attempts> _candidates = [];
    private readonly SortedDictionary<PeerId, Connection> _peers = [];
    private TimeSpan _discoverAt, _discoverPause, _exploreAt, _explorePause;

    /// <summary>Whether the topic is wanted.</summary>
    public bool IsActive { get; private set; }

    /// <summary>The connections that carry the topic.</summary>
    public IReadOnlyCollection<PeerId> Peers => _peers.Keys;

    /// <summary>Takes one input; answers what is to be done, in order.</summary>
    public IReadOnlyList<SwarmEffect> Advance(SwarmInput input)
    {
        switch (input)
        {
            case SwarmInput.Activated when !IsActive:
                IsActive = true;
                (_discoverAt, _discoverPause) = (input.Now, settings.DiscoverEvery);
                ExploreSoon(input.Now);
                break;
            case SwarmInput.CandidatesFound i:
                foreach (var candidate in i.Candidates) Learn(candidate, input.Now);
                break;
            case SwarmInput.Deactivated: IsActive = false; break;
            case SwarmInput.Declined i when Dialling(i.KeyId) is { } declined: Failed(declined, input.Now); break;
            case SwarmInput.DialFailed i: Failed(i.Candidate, input.Now); break;
            case SwarmInput.PeerClosed i when _peers.Remove(i.Peer, out var peer):
                Lost(peer, input.Now);
                if (_peers.Count < settings.TargetPeers) ExploreSoon(input.Now);
                break;
            case SwarmInput.PeerOpened i: Opened(i); break;
            case SwarmInput.Reachable i:
                foreach (var (candidate, attempts) in _candidates) if (candidate.KeyId == i.KeyId) (attempts.Failures, attempts.NotBefore) = (0, input.Now);
                _exploreAt = input.Now;
                break;
        }
        return IsActive ? Seek(input.Now) : [];
    }

    private void Learn(SwarmCandidate candidate, TimeSpan now)
    {
        if (candidate.KeyId == self) return;
        if (_candidates.TryGetValue(candidate, out var known))
        {
            known.NamedAt = now;
            return;
        }
        // After a night a neighbour would have dozens, and dialling them would keep all others waiting.
        foreach (var (old, attempts) in _candidates) if (!attempts.IsDialling && candidate.Renews(old)) _candidates.Remove(old);
        if (_candidates.Count >= settings.CandidatesMax)
        {
            var worst = _candidates.Where(c => !c.Value.IsDialling && c.Value.Failures > 0).OrderByDescending(c => c.Value.Failures).FirstOrDefault();
            if (worst.Value is null) return;
            _candidates.Remove(worst.Key);
        }
        _candidates.Add(candidate, new() { NamedAt = now });
        _discoverPause = settings.DiscoverEvery;
    }

    // Whoever dialled: the peer may have reached us while we tried to reach it.
    private void Opened(SwarmInput.PeerOpened input)
    {
        var dialled = input.Dialled is { } address ? new SwarmCandidate(input.KeyId, address)
            : Dialling(input.KeyId) ?? _peers.GetValueOrDefault(input.Peer).Dialled;
        // One that was tried although there were enough is left again where there are many: it has told us what it has.
        bool visit = dialled is { } c && _candidates.GetValueOrDefault(c) is { IsExplored: true } && _peers.Count >= settings.PeersMax;
        _peers[input.Peer] = new(input.KeyId, dialled, input.Now, visit ? input.Now + settings.VisitFor : null);
        foreach (var (candidate, attempts) in _candidates) if (candidate.KeyId == input.KeyId) attempts.DialledAt = null;
    }

    private SwarmCandidate? Dialling(KeyId key)
    {
        foreach (var (candidate, attempts) in _candidates) if (candidate.KeyId == key && attempts.IsDialling) return candidate;
        return null;
    }

    private void Lost(Connection peer, TimeSpan now)
    {
        if (peer.Dialled is not { } candidate) return;
        // Only a connection that lasted shows that dialling was worth it: one that is closed at once pauses longer each time.
        if (now - peer.Since >= settings.DialPatience && _candidates.TryGetValue(candidate, out var attempts)) attempts.Failures = 0;
        Failed(candidate, now);
    }

    private void Failed(SwarmCandidate candidate, TimeSpan now)
    {
        if (!_candidates.TryGetValue(candidate, out var attempts)) return;
        attempts.DialledAt = null;
        attempts.NotBefore = now + Backoff.After(attempts.Failures++, settings.RedialMin, settings.RedialMax);
    }

    private List<SwarmEffect> Seek(TimeSpan now)
    {
        var effects = new List<SwarmEffect>();
        foreach (var (candidate, attempts) in _candidates) if (attempts.DialledAt is { } at && now - at >= settings.DialPatience) Failed(candidate, now);
        int dialling = _candidates.Values.Count(a => a.IsDialling);
        var underWay = UnderWay();
        int wanted = settings.TargetPeers - _peers.Count - underWay.Count;
        foreach (var (peer, visit) in _peers.Where(p => p.Value.LeaveAt <= now).ToList())
        {
            _peers[peer] = visit with { LeaveAt = null };
            effects.Add(new SwarmEffect.Leave(peer));
        }
        bool explores = wanted <= 0 && dialling == 0 && now >= _exploreAt;
        if (explores)
        {
            wanted = 1;
            _exploreAt = now + _explorePause;
            _explorePause = Backoff.Next(_explorePause, settings.ExploreMax);
        }
        if (wanted > 0 && now >= _discoverAt)
        {
            // Nobody new for long: ask less and less often, for a node may have thousands of topics that nobody else has.
            _discoverAt = now + _discoverPause;
            _discoverPause = Backoff.Next(_discoverPause, settings.DiscoverMax);
            effects.Add(new SwarmEffect.Discover());
        }

        var connected = Connected();
        IEnumerable<KeyValuePair<SwarmCandidate, Attempts>> inTurn = [];
        if (wanted > 0 || dialling != 0) inTurn = explores ? _candidates.OrderBy(c => c.Value.TriedAt) : InOrder();
        foreach (var (candidate, attempts) in inTurn)
        {
            if (dialling == settings.DialsMax) break;
            if (attempts.IsDialling || attempts.NotBefore > now || connected.Contains(candidate.KeyId)) continue;
            var other = underWay.GetValueOrDefault(candidate.KeyId);
            if (other is null ? wanted <= 0 : other.DialledAt + HeadStart > now) continue;
            if (other is null) wanted--;
            dialling++;
            (attempts.DialledAt, attempts.TriedAt, attempts.IsExplored) = (now, now, other?.IsExplored ?? explores);
            underWay[candidate.KeyId] = attempts;
            effects.Add(new SwarmEffect.Dial(candidate, attempts.Failures));
        }
        effects.Add(new SwarmEffect.ArmTimer(NextWake(now, dialling, underWay) - now));
        return effects;
    }

    // Who has failed least comes first. Of one peer's addresses, that is the one that was named last: he may have moved.
    private IEnumerable<KeyValuePair<SwarmCandidate, Attempts>> InOrder() =>
        _candidates.GroupBy(c => c.Key.KeyId).OrderBy(one => one.Min(c => c.Value.Failures))
            .SelectMany(one => one.OrderBy(c => c.Value.Failures).ThenByDescending(c => c.Value.NamedAt));

    // The next moment at which there will be something to do. The swarm does not explore while peers are wanting.
    // The moment to explore then passes, and naming it would wake us at once, for ever.
    private TimeSpan NextWake(TimeSpan now, int dialling, Dictionary<KeyId, Attempts> underWay)
    {
        var moments = _peers.Values.Select(p => p.LeaveAt).Concat(_candidates.Values.Select(a => a.DialledAt + settings.DialPatience)).OfType<TimeSpan>();
        bool isWanting = _peers.Count + underWay.Count < settings.TargetPeers;
        if (isWanting) moments = moments.Append(_discoverAt);
        else if (dialling == 0) moments = moments.Append(_exploreAt);
        var connected = Connected();
        foreach (var (candidate, attempts) in _candidates)
        {
            if (attempts.IsDialling || connected.Contains(candidate.KeyId)) continue;
            if (underWay.TryGetValue(candidate.KeyId, out var other)) moments = moments.Append(Later(attempts.NotBefore, other.DialledAt!.Value + HeadStart));
            else if (isWanting) moments = moments.Append(attempts.NotBefore);
        }
        return moments.Where(at => at > now).Min();
    }

    // One connection a key is enough.
    private HashSet<KeyId> Connected() => [.. _peers.Values.Select(p => p.KeyId)];

    // For each key that is being dialled, the dial that began last.
    private Dictionary<KeyId, Attempts> UnderWay()
    {
        var last = new Dictionary<KeyId, Attempts>();
        foreach (var (candidate, attempts) in _candidates.Where(c => c.Value.IsDialling).OrderBy(c => c.Value.DialledAt)) last[candidate.KeyId] = attempts;
        return last;
    }

    private static TimeSpan Later(TimeSpan one, TimeSpan other) => one > other ? one : other;

    private void ExploreSoon(TimeSpan now) => (_exploreAt, _explorePause) = (now + settings.ExploreEvery, settings.ExploreEvery);

    private sealed class Attempts
    {
        public int Failures { get; set; }

        public TimeSpan? DialledAt { get; set; }

        public bool IsDialling => DialledAt is not null;

        public TimeSpan NotBefore { get; set; }

        public TimeSpan NamedAt { get; set; }

        public TimeSpan TriedAt { get; set; }

        public bool IsExplored { get; set; }
    }

    private readonly record struct Connection(KeyId KeyId, SwarmCandidate? Dialled, TimeSpan Since, TimeSpan? LeaveAt);

    // An address that is dead costs as long as a dial may take. Source: RFC 8305, section 5.
    private static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(250);
}
