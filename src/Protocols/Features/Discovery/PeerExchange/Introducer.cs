using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Bounds;
using Hhs.Protocols.Swarm;
using Hhs.Protocols.Tracker;

namespace Hhs.Protocols.PeerExchange;

/// <summary>A request to dial a member for an object, at an address known through peer exchange.</summary>
/// <param name="Object">The object to sync.</param>
/// <param name="Candidate">The member's key id and address.</param>
/// <param name="IsForDirect">True if the member is connected through a blind relay, and the dial is an attempt to connect directly.</param>
internal readonly record struct AcquaintanceDial(ContentHash Object, SwarmCandidate Candidate, bool IsForDirect);

/// <summary>Peer exchange of one node. It decides which members to introduce to which peers, and which reported addresses to dial.</summary>
/// <remarks>
/// For each shared object, a peer receives introductions to a few other members. They are sent only after a change, and at a limited rate.
/// The choice is a pseudo-random function of the keys, so in a large group every node knows some members and no member is known to all.
/// A lying peer can cause only a few dials a minute, and none to an address that <see cref="ToldAddress"/> forbids.
/// Source: docs/protocol/peer-exchange.md.
/// </remarks>
/// <param name="self">This node's key id.</param>
/// <param name="peersWanted">The number of connected peers at which no further member is dialled for an object.</param>
internal sealed class Introducer(KeyId self, int peersWanted)
{
    private readonly Dictionary<KeyId, Acquaintance> _known = [];
    private readonly Dictionary<ContentHash, Circle> _circles = [];
    private readonly Dictionary<PeerId, Companion> _company = [];
    private readonly Dictionary<ContentHash, int> _peers = [];   // The number of connections that sync each object.
    private readonly RequestQuota<KeyId> _dials = new(DialsPerMinuteMax, TimeSpan.FromMinutes(1));
    // Redials of third-party addresses may use only half of a source's quota. The other half is reserved for its new reports.
    private readonly RequestQuota<KeyId> _hearsayRedials = new(DialsPerMinuteMax / 2, TimeSpan.FromMinutes(1));
    private readonly RequestQuota<KeyId> _provenDials = new(ProvenDialsPerMinuteMax, TimeSpan.FromMinutes(1));
    private readonly RequestQuota<KeyId> _told = new(ToldPerMinuteMax, TimeSpan.FromMinutes(1));
    private HashSet<ContentHash> _carried = [];
    private IReadOnlyList<string> _own = [];
    private long _news;
    private int _today;

    /// <summary>Whether this node uses local network discovery.</summary>
    /// <remarks>On the local network a key is enough to find a member, so members without an address are introduced too.</remarks>
    public bool IsNear { get; set; }

    /// <summary>The key ids of all known members.</summary>
    public IEnumerable<KeyId> Keys => _known.Keys;

    /// <summary>The number of known members.</summary>
    public int Count => _known.Count;

    /// <summary>
    /// The members that changed since the caller last cleared this set. The caller stores each, or deletes it if <see cref="Find"/> returns null.
    /// </summary>
    public HashSet<KeyId> Changed { get; } = [];

    /// <summary>Returns the member with this key id, or null if the member is unknown.</summary>
    public Acquaintance? Find(KeyId key) => _known.GetValueOrDefault(key);

    /// <summary>Adds a member that was stored before a restart, unless the member has expired or the table is full.</summary>
    public void Restore(Acquaintance member, int today)
    {
        bool isKept = today - member.Day <= DaysMax && _known.Count < KnownMax && _known.TryAdd(member.Key, member);
        if (!isKept) Changed.Add(member.Key);   // This makes the caller delete the stored member.
        else if (member.Said.TryGetValue(self, out var seen)) foreach (var id in seen.Objects) CircleOf(id).Members.Add(member);
    }

    /// <summary>Sets the objects that this node syncs, and schedules dials to the members of newly added objects.</summary>
    public void Carry(IEnumerable<ContentHash> objects, TimeSpan now)
    {
        var before = _carried;
        _carried = [.. objects];
        foreach (var member in _known.Values) if (member.Objects.Any(id => _carried.Contains(id) && !before.Contains(id))) DialSoon(member, now);
    }

    /// <summary>Forgets which members synced an object, because this node has dropped the object and must not reveal them.</summary>
    public void Forget(ContentHash id)
    {
        _circles.Remove(id);
        foreach (var member in _known.Values.Where(member => member.Forget(id)).ToList())
        {
            Changed.Add(member.Key);
            if (!member.Objects.Any()) _known.Remove(member.Key);
        }
    }

    /// <summary>Sets this node's addresses. They are sent to all peers again, and disconnected members are redialled.</summary>
    /// <param name="own">The addresses at which others can dial this node.</param>
    /// <param name="now">The current time.</param>
    public void Move(IReadOnlyList<string> own, TimeSpan now)
    {
        _own = own;
        _news++;
        foreach (var companion in _company.Values) companion.Told.Clear();
        foreach (var member in _known.Values) DialSoon(member, now);
    }

    /// <summary>Records that a connected peer has started to sync an object.</summary>
    /// <param name="peer">The connection.</param>
    /// <param name="key">The peer's key id.</param>
    /// <param name="id">The object.</param>
    /// <param name="dialled">The address that this node dialled, or null for an inbound connection.</param>
    /// <param name="isThroughDoor">Whether the connection runs through a blind relay.</param>
    /// <param name="now">The current time.</param>
    /// <param name="today">The current day number.</param>
    /// <param name="takesIntroductions">Whether the peer's hello message announced support for peer exchange.</param>
    public void Joined(PeerId peer, KeyId key, ContentHash id, string? dialled, bool isThroughDoor, TimeSpan now, int today, bool takesIntroductions = false)
    {
        if (key == self) return;
        if (!_company.TryGetValue(peer, out var companion)) _company.Add(peer, companion = new(key, isThroughDoor) { TellAt = now + TellFirstAfter });
        if (companion.Objects.Count >= Introduction.ObjectsMax || !companion.Objects.Add(id)) return;
        _peers[id] = _peers.GetValueOrDefault(id) + 1;
        var member = MemberOf(key, today);
        if (See(member, id, dialled) || member.Day != today) Changed.Add(key);
        if (IsNear && takesIntroductions && member.Agree()) Changed.Add(key);
        (member.Day, member.Tried) = (today, null);
        var circle = CircleOf(id);
        circle.Members.Add(member);
        circle.Version++;   // Other peers should also learn that a known member is back.
        _news++;
    }

    /// <summary>Records that a peer has stopped syncing an object, or has disconnected.</summary>
    public void Left(PeerId peer, ContentHash id, TimeSpan now)
    {
        if (!_company.TryGetValue(peer, out var companion) || !companion.Objects.Remove(id)) return;
        if (--_peers[id] == 0) _peers.Remove(id);
        if (companion.Objects.Count > 0) return;
        _company.Remove(peer);
        if (!_known.TryGetValue(companion.Key, out var member)) return;
        member.LeftAt = now;
        DialSoon(member, now + LostAgainAfter);
    }

    /// <summary>
    /// Marks all connected members as seen today. Otherwise a member that was connected for a month would expire as soon as it disconnects.
    /// </summary>
    public void DayIs(int today)
    {
        if (today == _today) return;
        _today = today;
        foreach (var member in _company.Values.Select(one => Find(one.Key)).OfType<Acquaintance>().Where(member => member.Day != today))
        {
            member.Day = today;
            Changed.Add(member.Key);
        }
    }

    /// <summary>Handles an introduction from a peer, about another member or about the peer itself.</summary>
    public void Heard(PeerId from, Introduction said, TimeSpan now, int today)
    {
        if (said.Key == self || !_company.TryGetValue(from, out var teller) || !_told.TryTake(teller.Key, now)) return;
        bool isOwnWord = said.Key == teller.Key;
        // Ignore the objects that a peer lists for itself, because this node sees directly which objects the peer syncs.
        var about = isOwnWord ? new(said.Key, said.Addresses, []) : new Introduction(said.Key, said.Addresses, said.Objects.Where(_carried.Contains));
        if (!isOwnWord && about.Objects.Count == 0) return;
        var member = MemberOf(said.Key, today);
        DialSoon(member, now);   // Dial even if the report is unchanged, because the member may be back online.
        bool isNews = isOwnWord && about.Addresses.Count == 0 ? member.Agree() : member.Take(teller.Key, self, about);
        if (!isNews) return;
        member.Day = today;
        Changed.Add(member.Key);
        if (!isOwnWord) return;
        foreach (var id in teller.Objects) if (_circles.TryGetValue(id, out var circle)) circle.Version++;
        _news++;
    }

    /// <summary>Returns true if the connection is tracked, which means that it syncs at least one object.</summary>
    public bool Has(PeerId peer) => _company.ContainsKey(peer);

    /// <summary>Returns the connections that may have pending introductions and whose next send is due.</summary>
    public IReadOnlyList<PeerId> ToTell(TimeSpan now) => [.. _company.Where(one => one.Value.Heard != _news && one.Value.TellAt <= now).Select(one => one.Key)];

    /// <summary>
    /// Returns the objects whose members changed since the last send to a peer, each with whether it has others to introduce. Schedules the next send.
    /// </summary>
    public IReadOnlyList<(ContentHash Object, bool HasOthers)> NewsFor(PeerId peer, TimeSpan now, int today)
    {
        if (!_company.TryGetValue(peer, out var to)) return [];
        if (!to.IsJudgedAgain) to.Pace.Spend(TellEvery, now);
        (to.LookedAt, to.IsJudgedAgain) = (now, false);
        to.Looks++;
        (to.Heard, to.TellAt) = (_news, to.Pace.NextAt > now + TellAgainAfter ? to.Pace.NextAt : now + TellAgainAfter);
        return [.. from id in to.Objects
                   where HasNews(to, id)
                   select (id, _circles[id].Members.Any(member => member.Key != to.Key && IsToldOf(member, today)))];
    }

    /// <summary>Returns the introductions to send to a peer.</summary>
    /// <param name="peer">The connection.</param>
    /// <param name="objects">The objects to cover, chosen from the result of <see cref="NewsFor"/>.</param>
    /// <param name="isMember">Returns whether a key may learn of an object's other members, and be introduced to them.</param>
    /// <param name="today">The current day number.</param>
    public IReadOnlyList<Introduction> Tell(PeerId peer, IEnumerable<ContentHash> objects, Func<ContentHash, KeyId, bool> isMember, int today)
    {
        if (!_company.TryGetValue(peer, out var to)) return [];
        var (about, maySeeUs) = (new Dictionary<Acquaintance, List<ContentHash>>(), false);
        foreach (var id in objects)
        {
            if (!_circles.TryGetValue(id, out var circle)) continue;
            bool mayKnow = isMember(id, to.Key);
            // Check again soon, because an invited guest connects first and becomes a member a moment later.
            if (!mayKnow && isMember(id, self) && to.Looks <= GuestLooksMax) (to.IsJudgedAgain, to.TellAt) = (true, to.LookedAt + TellFirstAfter);
            else to.Told[id] = circle.Version;
            if (!mayKnow) continue;
            maySeeUs = true;
            var others = circle.Members.Where(member => member.Key != to.Key && IsToldOf(member, today) && isMember(id, member.Key));
            foreach (var member in others.OrderBy(member => (member.ProvenAddresses(self).Count == 0, Distance(member.Key, to.Key))).Take(OthersMax))
            {
                if (!about.TryGetValue(member, out var shared)) about.Add(member, shared = []);
                shared.Add(id);
            }
        }
        if (to.Objects.Any(id => HasNews(to, id))) to.Heard = -1;   // The remaining objects are sent later.
        Introduction[] us = maySeeUs && (_own.Count > 0 || IsNear) ? [new(self, _own, [])] : [];
        return [.. us, .. about.Select(one => new Introduction(one.Key.Key, one.Key.ProvenAddresses(self), one.Value))];
    }

    /// <summary>Returns the dials that are due, and schedules their retries.</summary>
    /// <param name="networks">The networks that this machine is in.</param>
    /// <param name="now">The current time.</param>
    public IReadOnlyList<AcquaintanceDial> Dial(IReadOnlyList<AddressRange> networks, TimeSpan now)
    {
        var dials = new List<AcquaintanceDial>();
        foreach (var member in _known.Values.Where(member => member.DialAt <= now).ToList()) Dial(member, networks, now, dials);
        HastenMissed();
        return dials;
    }

    /// <summary>The time at which the next introduction or dial is due, or null if nothing is scheduled.</summary>
    public TimeSpan? NextAt
    {
        get
        {
            var moments = _known.Values.Select(member => member.DialAt).Concat(_company.Values.Where(one => one.Heard != _news).Select(one => one.TellAt));
            var next = moments.DefaultIfEmpty(TimeSpan.MaxValue).Min();
            return next == TimeSpan.MaxValue ? null : next;
        }
    }

    private void Dial(Acquaintance member, IReadOnlyList<AddressRange> networks, TimeSpan now, List<AcquaintanceDial> dials)
    {
        var connections = ConnectionsOf(member.Key).ToList();
        bool isForDirect = connections.Count > 0 && connections.All(one => one.IsThroughDoor);
        ContentHash[] wanted = isForDirect ? [.. connections.SelectMany(one => one.Objects).Distinct()]
            : [.. member.Objects.Where(id => _carried.Contains(id) && !connections.Any(one => one.Objects.Contains(id)))];
        (member.DialAt, member.Tried) = (TimeSpan.MaxValue, null);
        if (wanted.Length == 0) return;   // The member has no object in common with this node, or all common objects are already syncing.
        if (connections.Count == 0) wanted = [.. wanted.Where(id => _peers.GetValueOrDefault(id) < peersWanted)];
        var addresses = AcquaintanceAddresses.Of(member, self, _own, networks).Where(one => !(isForDirect && one.IsDoor)).ToList();
        if (addresses.Count == 0) return;
        // One address is enough, because the request will use the existing connection.
        if (connections.Count > 0 && !isForDirect) addresses = [addresses.MinBy(one => one.IsDoor)];
        var allowed = wanted.Length == 0 ? [] : addresses.Where(one => MayDial(member, one.Teller, now)).ToList();
        foreach (var one in allowed.OrderBy(one => one.IsDoor))
            dials.AddRange(wanted.Select(id => new AcquaintanceDial(id, new(member.Key, one.Address), isForDirect)));
        // Use the shortest back-off if an address was skipped, because the object has enough peers or the source's dial quota is used up.
        var pause = Pauses[allowed.Count < addresses.Count ? 0 : Math.Min(member.Tries, Pauses.Length - 1)];
        member.DialAt = now + (pause * (1 + (Spread(member) / 4)));
        if (wanted.Length > 0) member.Tries++;
        if (connections.Count == 0) member.Tried = (now, addresses.Count);
    }

    private bool MayDial(Acquaintance member, KeyId teller, TimeSpan now)
    {
        if (teller == self) return _provenDials.TryTake(self, now);
        bool isHearsayAgain = teller != member.Key && member.Tries > 0;
        return (!isHearsayAgain || _hearsayRedials.TryTake(teller, now)) && _dials.TryTake(teller, now);
    }

    // Shortens the back-off for disconnected members whose objects have too few peers.
    // Having one other peer is not enough, because that peer may be cut off from the member too.
    private void HastenMissed()
    {
        bool canBeCalled = AcquaintanceAddresses.CanBeCalled(_own);
        var missed = from member in _known.Values
                     where member.Tried is not null
                     let peers = FewestPeers(member)
                     where peers < peersWanted
                     orderby member.Said.ContainsKey(self) descending, peers == 0 descending, member.LeftAt descending, member.Day descending
                     select member;
        foreach (var (rank, member) in missed.Index())
        {
            var (at, addresses) = member.Tried!.Value;
            var due = at + (RedialPace.Pause(rank, Math.Max(1, member.Tries), addresses, canBeCalled) * (1 - (Spread(member) / 16)));
            if (due < member.DialAt) member.DialAt = due;
        }
    }

    // Returns the smallest number of connected peers among the objects that the member shares with this node.
    private int FewestPeers(Acquaintance member) =>
        member.Objects.Where(_carried.Contains).Select(id => _peers.GetValueOrDefault(id)).DefaultIfEmpty(int.MaxValue).Min();

    // Returns a fixed pseudo-random number from 0 to 1, so that nodes do not all dial at the same moment.
    private double Spread(Acquaintance member) => Distance(self, member.Key) / (double)uint.MaxValue;

    // Stores this node's own observation of a member. Returns false if nothing changed.
    private bool See(Acquaintance member, ContentHash id, string? dialled)
    {
        var before = member.Said.GetValueOrDefault(self);
        var reached = before?.Addresses ?? [];
        if (dialled is not null && ToldAddress.MayBeTold(dialled)) reached = [dialled];
        if (before is not null && before.Objects.Contains(id) && reached.SequenceEqual(before.Addresses)) return false;
        var seen = new Introduction(member.Key, reached, [id, .. before?.Objects ?? []]);
        member.Take(self, self, seen);
        if (before?.Objects.Count == Introduction.ObjectsMax) Leave(member, before.Objects.Except(seen.Objects));
        return true;
    }

    private void Leave(Acquaintance member, IEnumerable<ContentHash> objects)
    {
        foreach (var id in objects)
            if (_circles.TryGetValue(id, out var circle) && circle.Members.Remove(member) && circle.Members.Count == 0) _circles.Remove(id);
    }

    private bool HasNews(Companion to, ContentHash id) => _circles.TryGetValue(id, out var circle) && to.Told.GetValueOrDefault(id) != circle.Version;

    // A member is introduced to others only if it was seen recently, and has either a first-hand address or agreed to peer exchange.
    private bool IsToldOf(Acquaintance member, int today) => today - member.Day <= DaysMax && (member.HasAgreed || member.ProvenAddresses(self).Count > 0);

    private IEnumerable<Companion> ConnectionsOf(KeyId key) => _company.Values.Where(one => one.Key == key);

    private static uint Distance(KeyId one, KeyId other) => (uint)(one.Hash.GetHashCode() ^ other.Hash.GetHashCode());

    private static void DialSoon(Acquaintance member, TimeSpan at)
    {
        member.Tries = 0;
        if (at < member.DialAt) member.DialAt = at;
    }

    private Circle CircleOf(ContentHash id)
    {
        if (!_circles.TryGetValue(id, out var circle)) _circles.Add(id, circle = new());
        return circle;
    }

    // Gets or adds a member. If the table is full, this evicts a member known only from third parties, or else the member seen least recently.
    private Acquaintance MemberOf(KeyId key, int today)
    {
        if (_known.TryGetValue(key, out var member)) return member;
        if (_known.Count >= KnownMax)
        {
            var connected = _company.Values.Select(one => one.Key).ToHashSet();
            var gone = _known.Values.MinBy(one => (connected.Contains(one.Key), one.ProvenAddresses(self).Count > 0, one.Said.ContainsKey(self), one.Day))!;
            _known.Remove(gone.Key);
            Changed.Add(gone.Key);
            Leave(gone, gone.Objects);
        }
        _known.Add(key, member = new(key) { Day = today });
        return member;
    }

    /// <summary>The members that this node has seen syncing one object.</summary>
    private sealed class Circle
    {
        public HashSet<Acquaintance> Members { get; } = [];
        public long Version { get; set; } = 1;
    }

    /// <summary>The peer exchange state of one connection.</summary>
    private sealed class Companion(KeyId key, bool isThroughDoor)
    {
        public KeyId Key => key;
        public bool IsThroughDoor => isThroughDoor;
        public HashSet<ContentHash> Objects { get; } = [];
        public Dictionary<ContentHash, long> Told { get; } = [];   // For each object, the version of its member set that was last sent.
        public Pace Pace { get; } = Pace.Allowing(TellAtOnceMax, TellEvery);
        public TimeSpan TellAt { get; set; }
        public long Heard { get; set; } = -1;
        public long Looks { get; set; }
        public TimeSpan LookedAt { get; set; }
        public bool IsJudgedAgain { get; set; }
    }

    /// <summary>The maximum number of remembered members.</summary>
    public const int KnownMax = 1024;

    /// <summary>The number of days for which a member is remembered after it was last seen.</summary>
    public const int DaysMax = 30;

    /// <summary>The maximum number of members that are introduced to a peer per object.</summary>
    public const int OthersMax = 7;

    /// <summary>The maximum number of dials per minute to addresses from one source.</summary>
    public const int DialsPerMinuteMax = 8;

    /// <summary>The maximum total number of dials per minute to addresses at which this node has reached a member before.</summary>
    public const int ProvenDialsPerMinuteMax = 48;

    /// <summary>
    /// The maximum number of introductions accepted per minute from one source. Further ones are ignored, and the source repeats them later.
    /// </summary>
    public const int ToldPerMinuteMax = 256;

    private const int GuestLooksMax = 5;
    private const int TellAtOnceMax = 3;   // The number of sends to a peer that are allowed before the rate limit applies.
    private static readonly TimeSpan TellEvery = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan TellAgainAfter = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan TellFirstAfter = TimeSpan.FromSeconds(1);   // By then, most objects that both sides share are known.
    private static readonly TimeSpan LostAgainAfter = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan[] Pauses = [TimeSpan.FromMinutes(1), TimeSpan.FromMinutes(10), TimeSpan.FromHours(1)];
}
