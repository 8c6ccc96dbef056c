using Hhs.Protocols.Swarm;

namespace Hhs.Protocols;

/// <summary>A request to dial a member (another peer that syncs the same object), at an address learned through peer exchange.</summary>
/// <param name="Object">The object to sync.</param>
/// <param name="Candidate">The member's key id and address.</param>
/// <param name="IsForDirect">True if the member is connected through a blind relay, and the dial is an attempt to connect directly.</param>
internal readonly record struct MemberDial(ContentHash Object, SwarmCandidate Candidate, bool IsForDirect);

/// <summary>
/// Makes the decisions of peer exchange, in which connected peers tell each other about other members (peers that sync the same object).
/// It chooses whom to introduce to whom, and which reported addresses to dial.
/// </summary>
/// <remarks>
/// For each shared object, a peer is told about a few other members. Introductions are sent only after a change, and at a limited rate.
/// The members are chosen by a pseudo-random function of the keys, so in a large group every node knows some members and no member is known
/// to all. A lying peer can cause only a few dials a minute, and none to an address that <see cref="ReportedAddress"/> forbids.
/// Source: docs/protocol/peer-exchange.md.
/// </remarks>
/// <param name="self">This node's key id.</param>
/// <param name="peersWanted">The number of connected peers at which no further member is dialled for an object.</param>
internal sealed class Introducer(KeyId self, int peersWanted)
{
    private readonly Dictionary<KeyId, KnownMember> _known = [];
    private readonly Dictionary<ContentHash, MemberSet> _memberSets = [];
    private readonly Dictionary<PeerId, ExchangePeer> _connections = [];
    private readonly Dictionary<ContentHash, int> _peerCounts = [];   // The number of connections that sync each object.
    private readonly RequestQuota<KeyId> _dials = new(DialsPerMinuteMax, TimeSpan.FromMinutes(1));
    // If Ann reports an address of Bob, dials to that address count against Ann's dial quota.
    // Retries of such addresses may use only half of her quota, so that the other half remains for her new reports.
    private readonly RequestQuota<KeyId> _thirdPartyRedials = new(DialsPerMinuteMax / 2, TimeSpan.FromMinutes(1));
    private readonly RequestQuota<KeyId> _firstHandDials = new(FirstHandDialsPerMinuteMax, TimeSpan.FromMinutes(1));
    private readonly RequestQuota<KeyId> _receivedQuota = new(ReceivedPerMinuteMax, TimeSpan.FromMinutes(1));
    private HashSet<ContentHash> _carried = [];
    private IReadOnlyList<string> _ownAddresses = [];
    private long _changeCount;
    private int _today;

    /// <summary>Whether this node uses local network discovery.</summary>
    /// <remarks>On the local network a key is enough to find a member, so members without an address are introduced too.</remarks>
    public bool UsesLocalDiscovery { get; set; }

    /// <summary>The key ids of all known members.</summary>
    public IEnumerable<KeyId> Keys => _known.Keys;

    /// <summary>The number of known members.</summary>
    public int Count => _known.Count;

    /// <summary>
    /// The key ids of the known peers whose data has changed since the caller last cleared this set.
    /// The caller persists each of these peers, or deletes its stored data if <see cref="Find"/> returns null.
    /// </summary>
    public HashSet<KeyId> Changed { get; } = [];

    /// <summary>Returns the member with this key id, or null if the member is unknown.</summary>
    public KnownMember? Find(KeyId key) => _known.GetValueOrDefault(key);

    /// <summary>Adds a member that was stored before a restart, unless the member has expired or the table is full.</summary>
    public void Restore(KnownMember member, int today)
    {
        bool isRestored = today - member.LastSeenDay <= DaysMax && _known.Count < KnownMax && _known.TryAdd(member.Key, member);
        // The member was not restored. Marking it as changed makes the caller delete its stored data, because Find returns null for it.
        if (!isRestored) Changed.Add(member.Key);
        else if (member.Reports.TryGetValue(self, out var seen)) foreach (var id in seen.Objects) MemberSetOf(id).Members.Add(member);
    }

    /// <summary>Sets the objects that this node syncs, and schedules dials to the members of newly added objects.</summary>
    public void SetObjects(IEnumerable<ContentHash> objects, TimeSpan now)
    {
        var before = _carried;
        _carried = [.. objects];
        foreach (var member in _known.Values) if (member.Objects.Any(id => _carried.Contains(id) && !before.Contains(id))) DialSoon(member, now);
    }

    /// <summary>Forgets which peers synced an object. This node has deleted the object, and must no longer tell others who has it.</summary>
    public void Forget(ContentHash id)
    {
        _memberSets.Remove(id);
        foreach (var member in _known.Values.Where(member => member.Forget(id)).ToList())
        {
            Changed.Add(member.Key);
            if (!member.Objects.Any()) _known.Remove(member.Key);
        }
    }

    /// <summary>Sets this node's addresses. They are sent to all peers again, and disconnected members are redialled.</summary>
    /// <param name="own">The addresses at which others can dial this node.</param>
    /// <param name="now">The current time.</param>
    public void SetOwnAddresses(IReadOnlyList<string> own, TimeSpan now)
    {
        _ownAddresses = own;
        _changeCount++;
        foreach (var connection in _connections.Values) connection.SentVersions.Clear();
        foreach (var member in _known.Values) DialSoon(member, now);
    }

    /// <summary>Records that a connected peer has started to sync an object.</summary>
    /// <param name="peer">The connection.</param>
    /// <param name="key">The peer's key id.</param>
    /// <param name="id">The object.</param>
    /// <param name="dialled">The address that this node dialled, or null for an inbound connection.</param>
    /// <param name="isRelayed">Whether the connection runs through a blind relay.</param>
    /// <param name="now">The current time.</param>
    /// <param name="today">The current day number.</param>
    /// <param name="takesIntroductions">Whether the peer's hello message announced support for peer exchange.</param>
    public void Joined(PeerId peer, KeyId key, ContentHash id, string? dialled, bool isRelayed, TimeSpan now, int today, bool takesIntroductions = false)
    {
        if (key == self) return;
        if (!_connections.TryGetValue(peer, out var connection)) _connections.Add(peer, connection = new(key, isRelayed) { NextSendAt = now + FirstSendDelay });
        if (connection.Objects.Count >= Introduction.ObjectsMax || !connection.Objects.Add(id)) return;
        _peerCounts[id] = _peerCounts.GetValueOrDefault(id) + 1;
        var member = GetOrAddMember(key, today);
        if (RecordObservation(member, id, dialled) || member.LastSeenDay != today) Changed.Add(key);
        if (UsesLocalDiscovery && takesIntroductions && member.OptIn()) Changed.Add(key);
        (member.LastSeenDay, member.LastDial) = (today, null);
        var memberSet = MemberSetOf(id);
        memberSet.Members.Add(member);
        // Increase the version even if the peer was already in the set. This triggers new introductions, so that other peers learn that it is online again.
        memberSet.Version++;
        _changeCount++;
    }

    /// <summary>Records that a peer has stopped syncing an object, or has disconnected.</summary>
    public void Left(PeerId peer, ContentHash id, TimeSpan now)
    {
        if (!_connections.TryGetValue(peer, out var connection) || !connection.Objects.Remove(id)) return;
        if (--_peerCounts[id] == 0) _peerCounts.Remove(id);
        if (connection.Objects.Count > 0) return;
        _connections.Remove(peer);
        if (!_known.TryGetValue(connection.Key, out var member)) return;
        member.LeftAt = now;
        DialSoon(member, now + ReconnectDelay);
    }

    /// <summary>
    /// Marks all connected members as seen today. Otherwise a member that was connected for a month would expire as soon as it disconnects.
    /// </summary>
    public void SetDay(int today)
    {
        if (today == _today) return;
        _today = today;
        foreach (var member in _connections.Values.Select(one => Find(one.Key)).OfType<KnownMember>().Where(member => member.LastSeenDay != today))
        {
            member.LastSeenDay = today;
            Changed.Add(member.Key);
        }
    }

    /// <summary>Handles an introduction from a peer, about another member or about the peer itself.</summary>
    public void Receive(PeerId from, Introduction introduction, TimeSpan now, int today)
    {
        if (introduction.Key == self || !_connections.TryGetValue(from, out var source) || !_receivedQuota.TryTake(source.Key, now)) return;
        bool isSelfReport = introduction.Key == source.Key;
        // Ignore the objects that a peer lists for itself, because this node sees directly which objects the peer syncs.
        var report = isSelfReport ? new(introduction.Key, introduction.Addresses, [])
            : new Introduction(introduction.Key, introduction.Addresses, introduction.Objects.Where(_carried.Contains));
        if (!isSelfReport && report.Objects.Count == 0) return;
        var member = GetOrAddMember(introduction.Key, today);
        // Schedule a dial even if the introduction contains nothing new, because it may mean that the introduced peer is back online.
        DialSoon(member, now);
        bool hasChanged = isSelfReport && report.Addresses.Count == 0 ? member.OptIn() : member.SetReport(source.Key, self, report);
        if (!hasChanged) return;
        member.LastSeenDay = today;
        Changed.Add(member.Key);
        if (!isSelfReport) return;
        foreach (var id in source.Objects) if (_memberSets.TryGetValue(id, out var memberSet)) memberSet.Version++;
        _changeCount++;
    }

    /// <summary>Returns true if the connection is tracked, which means that it syncs at least one object.</summary>
    public bool Has(PeerId peer) => _connections.ContainsKey(peer);

    /// <summary>Returns the connections that may have pending introductions and whose next send is due.</summary>
    public IReadOnlyList<PeerId> PeersDueForSend(TimeSpan now) =>
        [.. _connections.Where(one => one.Value.SentChangeCount != _changeCount && one.Value.NextSendAt <= now).Select(one => one.Key)];

    /// <summary>
    /// Returns the objects that need new introductions on a connection, and schedules the next send.
    /// An object needs them if its known peers have changed since the last send.
    /// <c>HasOthers</c> is true if the object has a third peer to introduce.
    /// </summary>
    public IReadOnlyList<(ContentHash Object, bool HasOthers)> ChangesFor(PeerId peer, TimeSpan now, int today)
    {
        if (!_connections.TryGetValue(peer, out var to)) return [];
        if (!to.NeedsRecheck) to.SendBudget.Spend(SendInterval, now);
        (to.CheckedAt, to.NeedsRecheck) = (now, false);
        to.CheckCount++;
        (to.SentChangeCount, to.NextSendAt) = (_changeCount, to.SendBudget.NextAt > now + MinSendInterval ? to.SendBudget.NextAt : now + MinSendInterval);
        return [.. from id in to.Objects
                   where HasChanges(to, id)
                   select (id, _memberSets[id].Members.Any(member => member.Key != to.Key && MayIntroduce(member, today)))];
    }

    /// <summary>Returns the introductions to send to a peer.</summary>
    /// <param name="peer">The connection.</param>
    /// <param name="objects">The objects to cover, chosen from the result of <see cref="ChangesFor"/>.</param>
    /// <param name="isMember">Returns whether a key may learn of an object's other members, and be introduced to them.</param>
    /// <param name="today">The current day number.</param>
    public IReadOnlyList<Introduction> BuildIntroductions(PeerId peer, IEnumerable<ContentHash> objects, Func<ContentHash, KeyId, bool> isMember, int today)
    {
        if (!_connections.TryGetValue(peer, out var to)) return [];
        var (objectsByMember, maySeeUs) = (new Dictionary<KnownMember, List<ContentHash>>(), false);
        foreach (var id in objects)
        {
            if (!_memberSets.TryGetValue(id, out var memberSet)) continue;
            bool mayKnow = isMember(id, to.Key);
            // If the peer is not a member of the encrypted object, check again shortly, a few times.
            // An invited user connects first, and is added as a member a moment later.
            if (!mayKnow && isMember(id, self) && to.CheckCount <= GuestChecksMax) (to.NeedsRecheck, to.NextSendAt) = (true, to.CheckedAt + FirstSendDelay);
            else to.SentVersions[id] = memberSet.Version;
            if (!mayKnow) continue;
            maySeeUs = true;
            var others = memberSet.Members.Where(member => member.Key != to.Key && MayIntroduce(member, today) && isMember(id, member.Key));
            foreach (var member in others.OrderBy(member => (member.FirstHandAddresses(self).Count == 0, Distance(member.Key, to.Key))).Take(OthersMax))
            {
                if (!objectsByMember.TryGetValue(member, out var shared)) objectsByMember.Add(member, shared = []);
                shared.Add(id);
            }
        }
        // If some objects still have unsent changes, mark the connection as out of date, so that another send is scheduled.
        if (to.Objects.Any(id => HasChanges(to, id))) to.SentChangeCount = -1;
        Introduction[] us = maySeeUs && (_ownAddresses.Count > 0 || UsesLocalDiscovery) ? [new(self, _ownAddresses, [])] : [];
        return [.. us, .. objectsByMember.Select(one => new Introduction(one.Key.Key, one.Key.FirstHandAddresses(self), one.Value))];
    }

    /// <summary>Returns the dials that are due, and schedules their retries.</summary>
    /// <param name="networks">The networks that this machine is in.</param>
    /// <param name="now">The current time.</param>
    public IReadOnlyList<MemberDial> Dial(IReadOnlyList<AddressRange> networks, TimeSpan now)
    {
        var dials = new List<MemberDial>();
        foreach (var member in _known.Values.Where(member => member.DialAt <= now).ToList()) Dial(member, networks, now, dials);
        ShortenBackoffs();
        return dials;
    }

    /// <summary>The time at which the next introduction or dial is due, or null if nothing is scheduled.</summary>
    public TimeSpan? NextAt
    {
        get
        {
            var moments = _known.Values.Select(member =>
                member.DialAt).Concat(_connections.Values.Where(one => one.SentChangeCount != _changeCount).Select(one => one.NextSendAt));
            var next = moments.DefaultIfEmpty(TimeSpan.MaxValue).Min();
            return next == TimeSpan.MaxValue ? null : next;
        }
    }

    private void Dial(KnownMember member, IReadOnlyList<AddressRange> networks, TimeSpan now, List<MemberDial> dials)
    {
        var connections = ConnectionsOf(member.Key).ToList();
        bool isForDirect = connections.Count > 0 && connections.All(one => one.IsRelayed);
        ContentHash[] wanted = isForDirect ? [.. connections.SelectMany(one => one.Objects).Distinct()]
            : [.. member.Objects.Where(id => _carried.Contains(id) && !connections.Any(one => one.Objects.Contains(id)))];
        (member.DialAt, member.LastDial) = (TimeSpan.MaxValue, null);
        if (wanted.Length == 0) return;   // The member has no object in common with this node, or all common objects are already syncing.
        if (connections.Count == 0) wanted = [.. wanted.Where(id => _peerCounts.GetValueOrDefault(id) < peersWanted)];
        var addresses = MemberAddresses.Of(member, self, _ownAddresses, networks).Where(one => !(isForDirect && one.IsDoor)).ToList();
        if (addresses.Count == 0) return;
        // The member is already connected, so the "dial" only requests more objects over the existing connection. One address is enough for that.
        if (connections.Count > 0 && !isForDirect) addresses = [addresses.MinBy(one => one.IsDoor)];
        var allowed = wanted.Length == 0 ? [] : addresses.Where(one => MayDial(member, one.Source, now)).ToList();
        foreach (var one in allowed.OrderBy(one => one.IsDoor))
            dials.AddRange(wanted.Select(id => new MemberDial(id, new(member.Key, one.Address), isForDirect)));
        // Choose the delay until the next dial. An address is skipped above if the objects have enough peers, or if the dial quota is used
        // up. A skipped address has not failed, so use the shortest delay in that case.
        var pause = RedialDelays[allowed.Count < addresses.Count ? 0 : Math.Min(member.FailedDials, RedialDelays.Length - 1)];
        member.DialAt = now + (pause * (1 + (JitterOf(member) / 4)));
        if (wanted.Length > 0) member.FailedDials++;
        if (connections.Count == 0) member.LastDial = (now, addresses.Count);
    }

    private bool MayDial(KnownMember member, KeyId source, TimeSpan now)
    {
        if (source == self) return _firstHandDials.TryTake(self, now);
        bool isThirdPartyRedial = source != member.Key && member.FailedDials > 0;
        return (!isThirdPartyRedial || _thirdPartyRedials.TryTake(source, now)) && _dials.TryTake(source, now);
    }

    // Redials a disconnected peer sooner if one of its objects has too few connected peers.
    // A single connected peer is not enough, because that peer may be unable to reach the disconnected peer either.
    private void ShortenBackoffs()
    {
        bool isPubliclyReachable = MemberAddresses.IsPubliclyReachable(_ownAddresses);
        var missed = from member in _known.Values
                     where member.LastDial is not null
                     let peers = FewestPeers(member)
                     where peers < peersWanted
                     orderby member.Reports.ContainsKey(self) descending, peers == 0 descending, member.LeftAt descending, member.LastSeenDay descending
                     select member;
        foreach (var (rank, member) in missed.Index())
        {
            var (at, addresses) = member.LastDial!.Value;
            var due = at + (RedialBackoff.Delay(rank, Math.Max(1, member.FailedDials), addresses, isPubliclyReachable) * (1 - (JitterOf(member) / 16)));
            if (due < member.DialAt) member.DialAt = due;
        }
    }

    // Counts the connected peers of each object that this node shares with the member. Returns the lowest count.
    private int FewestPeers(KnownMember member) =>
        member.Objects.Where(_carried.Contains).Select(id => _peerCounts.GetValueOrDefault(id)).DefaultIfEmpty(int.MaxValue).Min();

    // Returns a fixed pseudo-random number from 0 to 1, so that nodes do not all dial at the same moment.
    private double JitterOf(KnownMember member) => Distance(self, member.Key) / (double)uint.MaxValue;

    // Records this node's own observation that the member syncs the object.
    // If a dial has reached the member, the dialled address is recorded too. Returns false if nothing changed.
    private bool RecordObservation(KnownMember member, ContentHash id, string? dialled)
    {
        var before = member.Reports.GetValueOrDefault(self);
        var reached = before?.Addresses ?? [];
        if (dialled is not null && ReportedAddress.MayBeShared(dialled)) reached = [dialled];
        if (before is not null && before.Objects.Contains(id) && reached.SequenceEqual(before.Addresses)) return false;
        var seen = new Introduction(member.Key, reached, [id, .. before?.Objects ?? []]);
        member.SetReport(self, self, seen);
        if (before?.Objects.Count == Introduction.ObjectsMax) RemoveFromSets(member, before.Objects.Except(seen.Objects));
        return true;
    }

    private void RemoveFromSets(KnownMember member, IEnumerable<ContentHash> objects)
    {
        foreach (var id in objects)
            if (_memberSets.TryGetValue(id, out var memberSet) && memberSet.Members.Remove(member) && memberSet.Members.Count == 0) _memberSets.Remove(id);
    }

    private bool HasChanges(ExchangePeer to, ContentHash id) =>
        _memberSets.TryGetValue(id, out var memberSet) && to.SentVersions.GetValueOrDefault(id) != memberSet.Version;

    // Returns whether this node may tell other peers about a member. The member must have been seen recently.
    // It must also support peer exchange, or have a first-hand address.
    // An address is first-hand if the member itself reported it, or if this node has dialled it successfully.
    private bool MayIntroduce(KnownMember member, int today) =>
        today - member.LastSeenDay <= DaysMax && (member.HasOptedIn || member.FirstHandAddresses(self).Count > 0);

    private IEnumerable<ExchangePeer> ConnectionsOf(KeyId key) => _connections.Values.Where(one => one.Key == key);

    private static uint Distance(KeyId one, KeyId other) => (uint)(one.Hash.GetHashCode() ^ other.Hash.GetHashCode());

    private static void DialSoon(KnownMember member, TimeSpan at)
    {
        member.FailedDials = 0;
        if (at < member.DialAt) member.DialAt = at;
    }

    private MemberSet MemberSetOf(ContentHash id)
    {
        if (!_memberSets.TryGetValue(id, out var memberSet)) _memberSets.Add(id, memberSet = new());
        return memberSet;
    }

    // Gets or adds a member. If the table is full, this evicts a member known only from third parties, or else the member seen least recently.
    private KnownMember GetOrAddMember(KeyId key, int today)
    {
        if (_known.TryGetValue(key, out var member)) return member;
        if (_known.Count >= KnownMax)
        {
            var connected = _connections.Values.Select(one => one.Key).ToHashSet();
            var evicted = _known.Values.MinBy(one =>
                (connected.Contains(one.Key), one.FirstHandAddresses(self).Count > 0, one.Reports.ContainsKey(self), one.LastSeenDay))!;
            _known.Remove(evicted.Key);
            Changed.Add(evicted.Key);
            RemoveFromSets(evicted, evicted.Objects);
        }
        _known.Add(key, member = new(key) { LastSeenDay = today });
        return member;
    }

    /// <summary>The members that this node has seen syncing one object.</summary>
    private sealed class MemberSet
    {
        public HashSet<KnownMember> Members { get; } = [];
        public long Version { get; set; } = 1;
    }

    /// <summary>The peer exchange state of one connection.</summary>
    private sealed class ExchangePeer(KeyId key, bool isRelayed)
    {
        public KeyId Key => key;
        public bool IsRelayed => isRelayed;
        public HashSet<ContentHash> Objects { get; } = [];
        // For each object, the MemberSet.Version at the time that introductions were last sent on this connection.
        public Dictionary<ContentHash, long> SentVersions { get; } = [];
        public TokenBucket SendBudget { get; } = TokenBucket.Allowing(SendBurstMax, SendInterval);
        public TimeSpan NextSendAt { get; set; }
        public long SentChangeCount { get; set; } = -1;
        public long CheckCount { get; set; }
        public TimeSpan CheckedAt { get; set; }
        public bool NeedsRecheck { get; set; }
    }

    /// <summary>The maximum number of remembered members.</summary>
    public const int KnownMax = 1024;

    /// <summary>The number of days for which a member is remembered after it was last seen.</summary>
    public const int DaysMax = 30;

    /// <summary>The maximum number of members that are introduced to a peer per object.</summary>
    public const int OthersMax = 7;

    /// <summary>The maximum number of dials per minute to addresses that any one peer has reported.</summary>
    public const int DialsPerMinuteMax = 8;

    /// <summary>The maximum total number of dials per minute to addresses at which this node has reached a member before.</summary>
    public const int FirstHandDialsPerMinuteMax = 48;

    /// <summary>
    /// The maximum number of introductions that are accepted per minute from one peer.
    /// Further introductions are ignored, and that peer sends them again later.
    /// </summary>
    public const int ReceivedPerMinuteMax = 256;

    private const int GuestChecksMax = 5;
    // The number of batches of introductions that may be sent to a peer in quick succession, before the rate limit applies.
    private const int SendBurstMax = 3;
    private static readonly TimeSpan SendInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MinSendInterval = TimeSpan.FromSeconds(5);
    // The delay before the first introductions on a new connection. By then, the two sides have found most of the objects that they share.
    private static readonly TimeSpan FirstSendDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReconnectDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan[] RedialDelays = [TimeSpan.FromMinutes(1), TimeSpan.FromMinutes(10), TimeSpan.FromHours(1)];
}
