using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Bounds;
using Hhs.Protocols.Swarm;
using Hhs.Protocols.Tracker;

namespace Hhs.Protocols.PeerExchange;

/// <summary>Dial of a member for an object, as he or somebody else has told his address.</summary>
/// <param name="Object">The object.</param>
/// <param name="Candidate">Whom, and where.</param>
/// <param name="IsForDirect">Whether he is connected through a door, and is to be reached without it.</param>
internal readonly record struct AcquaintanceDial(ContentHash Object, SwarmCandidate Candidate, bool IsForDirect);

/// <summary>Introductions of one node: whom it tells of whom, and which addresses that it was told it dials.</summary>
/// <remarks>
/// Each peer is told, for each object that it shares with this node, of a few others who took part in it: where there is news, and seldom.
/// Who they are follows from the keys and from chance: in a crowd everybody knows some, and nobody is known to all. A teller who lies has this node dial
/// around: a few times a minute, and never where <see cref="ToldAddress"/> forbids it. Source: docs/protocol/peer-exchange.md.
/// </remarks>
/// <param name="self">This node's key id.</param>
/// <param name="peersWanted">With so many peers of an object, no further member is dialled for it.</param>
internal sealed class Introducer(KeyId self, int peersWanted)
{
    private readonly Dictionary<KeyId, Acquaintance> _known = [];
    private readonly Dictionary<ContentHash, Circle> _circles = [];
    private readonly Dictionary<PeerId, Companion> _company = [];
    private readonly Dictionary<ContentHash, int> _peers = [];   // connections that carry an object
    private readonly RequestQuota<KeyId> _dials = new(DialsPerMinuteMax, TimeSpan.FromMinutes(1));
    private readonly RequestQuota<KeyId> _hearsayRedials = new(DialsPerMinuteMax / 2, TimeSpan.FromMinutes(1));   // the rest is for the teller's news
    private readonly RequestQuota<KeyId> _provenDials = new(ProvenDialsPerMinuteMax, TimeSpan.FromMinutes(1));
    private readonly RequestQuota<KeyId> _told = new(ToldPerMinuteMax, TimeSpan.FromMinutes(1));
    private HashSet<ContentHash> _carried = [];
    private IReadOnlyList<string> _own = [];
    private long _news;
    private int _today;

    /// <summary>Whether this node speaks to the local network.</summary>
    /// <remarks>There a key is enough to find a member, so members without an address are introduced, too.</remarks>
    public bool IsNear { get; set; }

    /// <summary>The keys of all members that are known.</summary>
    public IEnumerable<KeyId> Keys => _known.Keys;

    /// <summary>Members that are known.</summary>
    public int Count => _known.Count;

    /// <summary>Members of whom there was news since the caller last emptied this: to be stored, or removed where <see cref="Find"/> has none.</summary>
    public HashSet<KeyId> Changed { get; } = [];

    /// <summary>What is known of a member; null for nothing.</summary>
    public Acquaintance? Find(KeyId key) => _known.GetValueOrDefault(key);

    /// <summary>Takes up what an earlier run has stored.</summary>
    public void Restore(Acquaintance member, int today)
    {
        bool isKept = today - member.Day <= DaysMax && _known.Count < KnownMax && _known.TryAdd(member.Key, member);
        if (!isKept) Changed.Add(member.Key);   // so it is removed
        else if (member.Said.TryGetValue(self, out var seen)) foreach (var id in seen.Objects) CircleOf(id).Members.Add(member);
    }

    /// <summary>These objects are carried now.</summary>
    public void Carry(IEnumerable<ContentHash> objects, TimeSpan now)
    {
        var before = _carried;
        _carried = [.. objects];
        foreach (var member in _known.Values) if (member.Objects.Any(id => _carried.Contains(id) && !before.Contains(id))) DialSoon(member, now);
    }

    /// <summary>The object is not here any more, and who took part in it is nobody's business.</summary>
    public void Forget(ContentHash id)
    {
        _circles.Remove(id);
        foreach (var member in _known.Values.Where(member => member.Forget(id)).ToList())
        {
            Changed.Add(member.Key);
            if (!member.Objects.Any()) _known.Remove(member.Key);
        }
    }

    /// <summary>This node is somewhere else, or was nowhere before: others are told, and those who could not be reached are dialled again.</summary>
    /// <param name="own">Where others can dial it.</param>
    /// <param name="now">The time.</param>
    public void Move(IReadOnlyList<string> own, TimeSpan now)
    {
        _own = own;
        _news++;
        foreach (var companion in _company.Values) companion.Told.Clear();
        foreach (var member in _known.Values) DialSoon(member, now);
    }

    /// <summary>A peer takes part in an object.</summary>
    /// <param name="peer">The connection.</param>
    /// <param name="key">Who it is.</param>
    /// <param name="id">The object.</param>
    /// <param name="dialled">Where we have dialled him; null if he has.</param>
    /// <param name="isThroughDoor">Whether a relay passes on what is said.</param>
    /// <param name="now">The time.</param>
    /// <param name="today">The day.</param>
    /// <param name="takesIntroductions">Whether its hello says so.</param>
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
        circle.Version++;   // that he is here is news, too
        _news++;
    }

    /// <summary>A peer takes part in an object no more, or is gone.</summary>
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

    /// <summary>Connected members count as met today. Else one whose connection has lasted for a month would be forgotten when it ends.</summary>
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

    /// <summary>A peer has introduced somebody, or himself.</summary>
    public void Heard(PeerId from, Introduction said, TimeSpan now, int today)
    {
        if (said.Key == self || !_company.TryGetValue(from, out var teller) || !_told.TryTake(teller.Key, now)) return;
        bool isOwnWord = said.Key == teller.Key;
        // In what he takes part himself is seen.
        var about = isOwnWord ? new(said.Key, said.Addresses, []) : new Introduction(said.Key, said.Addresses, said.Objects.Where(_carried.Contains));
        if (!isOwnWord && about.Objects.Count == 0) return;
        var member = MemberOf(said.Key, today);
        DialSoon(member, now);   // also where it is no news: he may be back
        bool isNews = isOwnWord && about.Addresses.Count == 0 ? member.Agree() : member.Take(teller.Key, self, about);
        if (!isNews) return;
        member.Day = today;
        Changed.Add(member.Key);
        if (!isOwnWord) return;
        foreach (var id in teller.Objects) if (_circles.TryGetValue(id, out var circle)) circle.Version++;
        _news++;
    }

    /// <summary>Whether a connection counts.</summary>
    public bool Has(PeerId peer) => _company.ContainsKey(peer);

    /// <summary>The connections to which something may be told now.</summary>
    public IReadOnlyList<PeerId> ToTell(TimeSpan now) => [.. _company.Where(one => one.Value.Heard != _news && one.Value.TellAt <= now).Select(one => one.Key)];

    /// <summary>The objects about which there is news for a peer, each with whether others took part in it of whom he could be told.</summary>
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

    /// <summary>What a peer is told.</summary>
    /// <param name="peer">The connection.</param>
    /// <param name="objects">The objects of <see cref="NewsFor"/> that it is to be about.</param>
    /// <param name="isMember">Whether a key may know of the others in one of them, and they of it.</param>
    /// <param name="today">The day.</param>
    public IReadOnlyList<Introduction> Tell(PeerId peer, IEnumerable<ContentHash> objects, Func<ContentHash, KeyId, bool> isMember, int today)
    {
        if (!_company.TryGetValue(peer, out var to)) return [];
        var (about, maySeeUs) = (new Dictionary<Acquaintance, List<ContentHash>>(), false);
        foreach (var id in objects)
        {
            if (!_circles.TryGetValue(id, out var circle)) continue;
            bool mayKnow = isMember(id, to.Key);
            // An invited guest connects first, and comes in a moment later.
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
        if (to.Objects.Any(id => HasNews(to, id))) to.Heard = -1;   // the rest has its turn later
        Introduction[] us = maySeeUs && (_own.Count > 0 || IsNear) ? [new(self, _own, [])] : [];
        return [.. us, .. about.Select(one => new Introduction(one.Key.Key, one.Key.ProvenAddresses(self), one.Value))];
    }

    /// <summary>Whom to dial now, for what.</summary>
    /// <param name="networks">The networks that this machine is in.</param>
    /// <param name="now">The time.</param>
    public IReadOnlyList<AcquaintanceDial> Dial(IReadOnlyList<AddressRange> networks, TimeSpan now)
    {
        var dials = new List<AcquaintanceDial>();
        foreach (var member in _known.Values.Where(member => member.DialAt <= now).ToList()) Dial(member, networks, now, dials);
        HastenMissed();
        return dials;
    }

    /// <summary>When there is next something to tell or to dial; null if nothing is before there is news.</summary>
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
        if (wanted.Length == 0) return;   // nothing in common, or all of it is shared already
        if (connections.Count == 0) wanted = [.. wanted.Where(id => _peers.GetValueOrDefault(id) < peersWanted)];
        var addresses = AcquaintanceAddresses.Of(member, self, _own, networks).Where(one => !(isForDirect && one.IsDoor)).ToList();
        if (addresses.Count == 0) return;
        if (connections.Count > 0 && !isForDirect) addresses = [addresses.MinBy(one => one.IsDoor)];   // he is asked over the connection that is there
        var allowed = wanted.Length == 0 ? [] : addresses.Where(one => MayDial(member, one.Teller, now)).ToList();
        foreach (var one in allowed.OrderBy(one => one.IsDoor))
            dials.AddRange(wanted.Select(id => new AcquaintanceDial(id, new(member.Key, one.Address), isForDirect)));
        // Who has his turn later because there are peers enough, or his teller has caused dials enough, was not tried.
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

    // Another peer of an object is no reason to wait: it may be cut off from the member, too.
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

    // Of the objects that the member shares with this node.
    private int FewestPeers(Acquaintance member) =>
        member.Objects.Where(_carried.Contains).Select(id => _peers.GetValueOrDefault(id)).DefaultIfEmpty(int.MaxValue).Min();

    // From 0 to 1, so that not everybody dials at one moment.
    private double Spread(Acquaintance member) => Distance(self, member.Key) / (double)uint.MaxValue;

    // Keeps what this node itself has seen of a member; false if it knew that.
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

    // Only of whom this node can vouch for, and who was here lately.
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

    // For one more somebody gives way who was only told of, or was not met for longest.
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

    /// <summary>Members who took part in an object while this node was there.</summary>
    private sealed class Circle
    {
        public HashSet<Acquaintance> Members { get; } = [];
        public long Version { get; set; } = 1;
    }

    /// <summary>A connection to a member.</summary>
    private sealed class Companion(KeyId key, bool isThroughDoor)
    {
        public KeyId Key => key;
        public bool IsThroughDoor => isThroughDoor;
        public HashSet<ContentHash> Objects { get; } = [];
        public Dictionary<ContentHash, long> Told { get; } = [];   // by object: the version of its circle
        public Pace Pace { get; } = Pace.Allowing(TellAtOnceMax, TellEvery);
        public TimeSpan TellAt { get; set; }
        public long Heard { get; set; } = -1;
        public long Looks { get; set; }
        public TimeSpan LookedAt { get; set; }
        public bool IsJudgedAgain { get; set; }
    }

    /// <summary>Members that are remembered.</summary>
    public const int KnownMax = 1024;

    /// <summary>How long a member who is not met is remembered, in days.</summary>
    public const int DaysMax = 30;

    /// <summary>Others of whom a peer is told for each object.</summary>
    public const int OthersMax = 7;

    /// <summary>Dials for what one teller has told.</summary>
    public const int DialsPerMinuteMax = 8;

    /// <summary>Dials of addresses at which this node has reached a member before, all together.</summary>
    public const int ProvenDialsPerMinuteMax = 48;

    /// <summary>Introductions that are taken of one teller. Further ones are passed over: he tells them again.</summary>
    public const int ToldPerMinuteMax = 256;

    private const int GuestLooksMax = 5;
    private const int TellAtOnceMax = 3;   // times that a peer is told something, before the pace holds
    private static readonly TimeSpan TellEvery = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan TellAgainAfter = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan TellFirstAfter = TimeSpan.FromSeconds(1);   // most of what both share is known by then
    private static readonly TimeSpan LostAgainAfter = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan[] Pauses = [TimeSpan.FromMinutes(1), TimeSpan.FromMinutes(10), TimeSpan.FromHours(1)];
}
