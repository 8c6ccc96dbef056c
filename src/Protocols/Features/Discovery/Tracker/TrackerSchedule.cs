using System.Diagnostics;
using Hhs.Protocols.Swarm;
using Hhs.Protocols.Tracker;

namespace Hhs.Protocols;

/// <summary>
/// State machine of a tracker client. It announces this node's topics (object ids), renews and withdraws the announcements, and looks up peers.
/// </summary>
/// <remarks>
/// <para>The tracker limits the request rate. So this client limits its own rate, sends one request at a time, and puts topics in batches.
/// A batch also takes the announcements that are due soon.</para>
/// <para>Lookups go first, because a caller waits for them. Withdrawals come next, and then announcements.
/// So that lookups cannot starve the rest, every second request may be a withdrawal or an announcement.</para>
/// <para>If the tracker does not respond, the client retries with back-off.
/// After an error response, the client continues with the next request. It repeats a rejected announcement only after a delay.</para>
/// <para>This class uses no clock, socket or thread. Source: docs/protocol/trackers.md.</para>
/// </remarks>
/// <param name="self">This node's key id and the addresses to announce. Without an address, nothing is announced.</param>
/// <param name="settings">The limits and intervals.</param>
/// <param name="random">The random source for jitter and for choosing candidates.</param>
internal sealed class TrackerSchedule(TrackerPeer self, TrackerClientSettings settings, IRandomSource random)
{
    // The topics to announce (_carried) and to withdraw (_leaving). Both are sorted, so that requests are deterministic instead of depending on hash order.
    private readonly SortedDictionary<string, AnnouncementState> _carried = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _leaving = new(StringComparer.Ordinal);
    private readonly TrackerQueryQueue _lookups = new();
    private readonly TokenBucket _rateLimit = TokenBucket.Allowing(BurstMax, RequestCost(settings));
    private readonly RandomChoices _choices = new(random);
    private TrackerPeer _self = self;
    private IReadOnlyCollection<string> _topics = [];
    private TimeSpan _lookupAt, _notBefore, _answeredAt;
    private TrackerRequest? _inFlight;
    private int _failures;
    private bool _lastWasLookup;
    private (bool IsKnown, TimeSpan? At) _firstDue;

    /// <summary>The name that distinguishes this program from others with the same key. If null, the tracker treats such programs as one.</summary>
    public string? Instance { get; init; }

    /// <summary>The number of failed requests since the last response.</summary>
    public int Failures => _failures;

    /// <summary>
    /// Returns the request to send at shutdown, which withdraws the announcements that the tracker may still hold. Returns null if there are none.
    /// </summary>
    public TrackerRequest? Goodbye()
    {
        string[] held = [.. _carried.Where(c => c.Value.MayBeStored).Select(c => c.Key).Concat(_leaving).Take(TrackerLimits.TopicsMax)];
        return held.Length == 0 ? null : new TrackerRequest.Leave(held) { Instance = Instance };
    }

    /// <summary>Handles one input and returns the effects to perform, in order.</summary>
    public IReadOnlyList<TrackerScheduleEffect> Advance(TrackerScheduleInput input)
    {
        var effects = new List<TrackerScheduleEffect>();
        switch (input)
        {
            case TrackerScheduleInput.Addresses i: OnAddresses(i.Announce, i.Now); break;
            case TrackerScheduleInput.Answered i when _inFlight is { } request:
                _inFlight = null;
                OnAnswer(request, i.Response, i.Now, effects);
                break;
            case TrackerScheduleInput.Answered: break;   // Ignore the response to an abandoned request.
            case TrackerScheduleInput.Carried i: OnCarried(i.Topics, i.Now); break;
            case TrackerScheduleInput.Failed i: OnFailed(i.Now); break;
            case TrackerScheduleInput.Find i: OnFind(i); break;
            case TrackerScheduleInput.TimerFired: break;
            default: throw new UnreachableException(input.GetType().Name);
        }
        SendOrWait(input.Now, effects);
        return effects;
    }

    private void OnAddresses(IReadOnlyList<string> addresses, TimeSpan now)
    {
        if (addresses.SequenceEqual(_self.Addresses)) return;
        _self = _self with { Addresses = addresses };
        OnCarried(_topics, now);
        foreach (var announced in _carried.Values) announced.Due = now;
    }

    private void OnCarried(IReadOnlyCollection<string> topics, TimeSpan now)
    {
        _topics = topics;
        HashSet<string> carried = _self.Addresses.Count == 0 ? [] : topics.ToHashSet(StringComparer.Ordinal);
        foreach (var (topic, announced) in _carried.ToList())
        {
            if (carried.Contains(topic)) continue;
            _carried.Remove(topic);
            if (announced.MayBeStored) _leaving.Add(topic);
        }
        foreach (string topic in carried)
        {
            _leaving.Remove(topic);
            // Schedule the announcement of a new topic. Requests are sent one at a time, so it cannot overtake a withdrawal of the same
            // topic that is in flight.
            if (!_carried.ContainsKey(topic)) _carried.Add(topic, new() { Due = now });
        }
        _firstDue = default;
    }

    private void OnFind(TrackerScheduleInput.Find find)
    {
        if (_lookups.Count == 0) _lookupAt = find.Now + settings.GatherFor;
        _lookups.Add(find.Topic, find.Schemes);
    }

    private void OnFailed(TimeSpan now)
    {
        if (_inFlight is TrackerRequest.Query query) foreach (string topic in query.Topics) _lookups.Add(topic, query.Schemes);
        if (_inFlight is TrackerRequest.Leave leave) foreach (string topic in leave.Topics) if (!_carried.ContainsKey(topic)) _leaving.Add(topic);
        // If the tracker has not responded for longer than an announcement can live, drop the pending withdrawals.
        // The announcements have expired at the tracker anyway.
        if (now - _answeredAt > TimeSpan.FromSeconds(GrantedMax)) _leaving.Clear();
        _inFlight = null;
        _notBefore = now + RetryDelay(_failures++);
    }

    private void OnAnswer(TrackerRequest request, TrackerResponse response, TimeSpan now, List<TrackerScheduleEffect> effects)
    {
        switch (request, response)
        {
            case (TrackerRequest.Announce announce, TrackerResponse.AnnounceAck ack) when ack.Ttls.Count == announce.Entries.Count:
                // Ignore the acknowledgement if this node's addresses have changed since the request.
                // An announcement of the new addresses is already due, and must not be postponed.
                if (!ReferenceEquals(announce.Peer, _self)) break;
                for (int i = 0; i < ack.Ttls.Count; i++) OnConfirmed(announce.Entries[i].Topic, ack.Ttls[i], now);
                break;
            case (TrackerRequest.Announce announce, TrackerResponse.Error error):
                foreach (var entry in announce.Entries)
                    if (_carried.TryGetValue(entry.Topic, out var refused)) refused.Due = now + RetryDelay(refused.Refusals++) + (settings.Ttl / 3);
                _firstDue = default;
                effects.Add(new TrackerScheduleEffect.Refused(error.Message));
                break;
            case (TrackerRequest.Leave, TrackerResponse.LeaveAck): break;
            case (TrackerRequest.Query query, TrackerResponse.QueryResponse answer): OnPeers(query, answer, effects); break;
            case (_, TrackerResponse.Error error): effects.Add(new TrackerScheduleEffect.Refused(error.Message)); break;
            default:
                // The response does not match the request, which counts as a failure.
                _inFlight = request;
                OnFailed(now);
                return;
        }
        _failures = 0;
        _answeredAt = now;
    }

    // Schedules the renewal of an announcement that the tracker has confirmed.
    // The time to live that the tracker granted is clamped, because a tracker could otherwise make this node renew constantly or never.
    private void OnConfirmed(string topic, double ttl, TimeSpan now)
    {
        if (!_carried.TryGetValue(topic, out var announced)) return;
        var third = TimeSpan.FromSeconds(Math.Clamp(ttl, GrantedMin, GrantedMax) / 3);
        announced.Due = now + third - (third * 0.1 * _choices.Fraction());
        announced.Refusals = 0;
        _firstDue = default;
    }

    private void OnPeers(TrackerRequest.Query query, TrackerResponse.QueryResponse answer, List<TrackerScheduleEffect> effects)
    {
        var peersByTopic = new Dictionary<string, IReadOnlyList<TrackerPeer>>(StringComparer.Ordinal);
        foreach (var (topic, peers) in answer.Results) peersByTopic[topic] = peers;
        foreach (string topic in query.Topics)
        {
            var peers = peersByTopic.GetValueOrDefault(topic, []).Where(p => p.KeyId != _self.KeyId).ToList();
            _choices.Shuffle(peers);
            var candidates = peers.SelectMany(
                p => p.Addresses.Where(a => DialAddress.HasScheme(a, query.Schemes)).Select(a => new SwarmCandidate(p.KeyId, a)));
            effects.Add(new TrackerScheduleEffect.Found(topic, [.. candidates.Distinct().Take(settings.CandidatesMax)]));
        }
    }

    private static TimeSpan RequestCost(TrackerClientSettings settings) => TimeSpan.FromMinutes(1) / settings.RequestsPerMinuteMax;

    private void SendOrWait(TimeSpan now, List<TrackerScheduleEffect> effects)
    {
        if (_inFlight is not null) return;
        var notBefore = _notBefore > _rateLimit.NextAt ? _notBefore : _rateLimit.NextAt;
        if (now >= notBefore && TakeRequest(now) is { } request)
        {
            _inFlight = request;
            _rateLimit.Spend(RequestCost(settings), now);
            effects.Add(new TrackerScheduleEffect.Exchange(request));
            return;
        }
        if (NextWakeAt() is not { } wake) return;
        if (wake < notBefore) wake = notBefore;
        effects.Add(new TrackerScheduleEffect.ArmTimer(wake > now ? wake - now : TimeSpan.Zero));
    }

    private TimeSpan? NextWakeAt()
    {
        TimeSpan? wake = _lookups.Count > 0 ? _lookupAt : null;
        if (_leaving.Count > 0) wake = _notBefore;
        if (FirstDue() is not { } due) return wake;
        return wake is null || due < wake ? due : wake;
    }

    // Returns the earliest time at which an announcement must be renewed.
    // The result is cached, because this is called for every input, and a node may have very many topics to scan.
    private TimeSpan? FirstDue()
    {
        if (!_firstDue.IsKnown) _firstDue = (true, _carried.Count == 0 ? null : _carried.Values.Min(a => a.Due));
        return _firstDue.At;
    }

    private TrackerRequest? TakeRequest(TimeSpan now)
    {
        bool isDue = _leaving.Count > 0 || FirstDue() <= now;
        if (_lookups.Count > 0 && now >= _lookupAt && !(_lastWasLookup && isDue))
        {
            _lastWasLookup = true;
            return _lookups.Take(settings.TopicsPerRequestMax);
        }
        _lastWasLookup = false;
        if (!isDue) return null;
        if (_leaving.Count > 0)
        {
            string[] left = [.. _leaving.Take(settings.TopicsPerRequestMax)];
            _leaving.ExceptWith(left);
            return new TrackerRequest.Leave(left) { Instance = Instance };
        }
        var due = _carried.Where(c => c.Value.Due <= now + RenewAheadWindow).OrderBy(c => c.Value.Due).Take(settings.TopicsPerRequestMax).ToList();
        // Mark the announcements as possibly stored before sending them, so that they are withdrawn later even if the tracker's response is lost.
        foreach (var (_, announced) in due) announced.MayBeStored = true;
        return new TrackerRequest.Announce([.. due.Select(d => new AnnouncedTopic(d.Key, settings.Ttl.TotalSeconds))], _self) { Instance = Instance };
    }

    private TimeSpan RetryDelay(int failures) => Backoff.After(failures, settings.RetryMin, settings.RetryMax) * (0.75 + (0.5 * _choices.Fraction()));

    private sealed class AnnouncementState
    {
        public TimeSpan Due { get; set; }
        public bool MayBeStored { get; set; }
        public int Refusals { get; set; }
    }

    private const int BurstMax = 30;
    private const double GrantedMin = 60, GrantedMax = 600;

    // Announcements that are due within this time are sent together with those that are due now.
    private static readonly TimeSpan RenewAheadWindow = TimeSpan.FromSeconds(10);
}
