using Hhs.Actors.Mesh;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Peer.Objects;
using Hhs.Protocols;
using Hhs.Protocols.Doors;
using Hhs.Protocols.Pool;
using Hhs.Protocols.Swarm;

namespace Hhs.Peer.Sessions;

/// <summary>Makes a connection to an address.</summary>
internal delegate Task<IFrames> Connect(Uri address);

/// <summary>State of the connection to a peer that the tab stays connected to.</summary>
/// <param name="Address">Where it is, and who it must prove to be.</param>
/// <param name="IsConnected">Whether its connection is open.</param>
/// <param name="Trouble">Why the last attempt failed, or why an object cannot be synced with the connected peer; null where nothing is wrong.</param>
public sealed record PeerState(string Address, bool IsConnected, string? Trouble);

/// <summary>The connections of a tab: stays connected to the peers that it was given, and takes others that come.</summary>
internal sealed class Connections
{
    private readonly EventLoop _loop;
    private readonly LoopObjects _objects;
    private readonly Connect _connect;
    private readonly Action _changed;
    private readonly ConnectionPool _pool;
    private readonly Dictionary<PeerAddress, Dial> _dials = [];
    private readonly List<Session> _sessions = [];
    private int _made, _calling;

    /// <param name="objects">What there is to sync.</param>
    /// <param name="connect">Makes connections.</param>
    /// <param name="clock">The wall clock, where members are introduced to one another; null where they are not.</param>
    /// <param name="changed">Told when one has opened or ended.</param>
    public Connections(LoopObjects objects, Connect connect, TimeProvider? clock, Action changed)
    {
        (_loop, _objects, _connect, _changed, Instance) = (objects.Loop, objects, connect, changed, NodeInstance.Make(objects.Random));
        _pool = new(objects.Identity.KeyId, Instance, new MeshSettings().SessionsPerKeyMax);
        if (clock is not null) Introductions = new(objects, clock, Call);
    }

    public EventLoop Loop => _loop;

    public LoopObjects Objects => _objects;

    /// <summary>Which of those who have the key this is.</summary>
    public NodeInstance Instance { get; }

    public Introductions? Introductions { get; }

    /// <summary>How a peer is dialled.</summary>
    private sealed class Dial
    {
        public Session? Session { get; set; }

        public IDisposable? Again { get; set; }

        public TimeSpan Pause { get; set; } = RedialMin;

        public string? Trouble { get; set; }

        public bool IsUnderWay { get; set; }

        public bool IsConnected => Session?.IsOpen == true;

        /// <summary>An original hangs up when it does not have the object that it is asked for first: what it was asked for in this round.</summary>
        public HashSet<string> Declined { get; } = new(StringComparer.Ordinal);

        /// <summary>Whether it is an original that has had nothing of what is here.</summary>
        public bool IsDeclined { get; set; }

        /// <summary>Until when it rests, since it has led to this very page. Later it may lead to another device with the same key.</summary>
        public TimeSpan RestsUntil { get; set; }
    }

    /// <summary>Whether there are connections: a switch for who wants to be left alone.</summary>
    public bool IsOnline { get; private set; } = true;

    public IReadOnlyList<Session> Sessions => _sessions;

    /// <summary>How the peers stand that it stays connected to. Anybody may ask.</summary>
    public IReadOnlyList<PeerState> States { get; private set; } = [];

    /// <summary>The peers of these that take part in an object.</summary>
    public IReadOnlyList<PeerAddress> WhoHas(ContentHash id) => [.. _dials.Keys.Where(address => SessionWith(address.KeyId)?.Has(id.ToString()) == true)];

    /// <summary>Stays connected to a peer from now on.</summary>
    public void Add(PeerAddress address)
    {
        if (!_dials.TryAdd(address, new())) return;
        Changed();
        Begin(address);
    }

    /// <summary>Forgets a peer.</summary>
    public void Remove(PeerAddress address)
    {
        if (!_dials.Remove(address, out var dial)) return;
        dial.Again?.Dispose();
        dial.Session?.Close(new(RejectCode.Declined, "the peer was removed"));
        Changed();
    }

    /// <summary>Takes a connection that somebody else has made.</summary>
    public void Take(IFrames frames, Way way)
    {
        if (IsOnline) Begin(frames, way, _ => Changed());
        else frames.Close("offline");
    }

    /// <summary>Takes somebody who has called through a relay. He may be anybody: he is asked for nothing but what is looked for here.</summary>
    public void TakeCaller(IFrames frames) =>
        Take(frames, new(null) { IsThroughDoor = true, Wanted = [.. _objects.Open.Where(open => open.IsSought).Select(open => open.Topic)] });

    /// <summary>Judges a connection whose other end is known; null if it is to be kept.</summary>
    // Two who were introduced to each other call at the same time.
    public Reject? WhyNot(Session made, NodeInstance? instance, bool takesIntroductions)
    {
        if (_pool.IsSelf(made.Remote!.KeyId, instance) && _dials.Values.FirstOrDefault(dial => dial.Session == made) is { } own)
            own.RestsUntil = _loop.Now + RedialSelfAfter;
        var verdict = _pool.Admit(new(made.Peer, made.Remote.KeyId, instance, made.Way.Address, _loop.Now)
        {
            IsThroughDoor = made.Way.IsThroughDoor && takesIntroductions,
        });
        if (verdict is PoolVerdict.Kept { Replaces: { } old }) _sessions.Find(session => session.Peer == old)?.Close(Second);
        return verdict is PoolVerdict.Refused(var why) ? why : verdict is PoolVerdict.Duplicate ? Second : null;
    }

    public void SetOnline(bool isOnline)
    {
        if (IsOnline == isOnline) return;
        IsOnline = isOnline;
        if (!isOnline) CloseAll(new(RejectCode.Declined, "offline"));
        else DialNow();
        Changed();
    }

    /// <summary>Whether somebody is being dialled for whom it is not known yet whether that works.</summary>
    public bool IsDialling => _dials.Values.Any(dial => dial.IsUnderWay && !dial.IsConnected);

    // Calls somebody who was introduced here, once. He is asked for nothing but what he takes part in.
    private void Call(SwarmCandidate whom, IReadOnlyList<string> topics)
    {
        if (_sessions.Find(s => s.Remote?.KeyId == whom.KeyId && s.IsOpen && (!s.Way.IsThroughDoor || Door.IsDoor(new(whom.Address)))) is { } there)
        {
            foreach (string topic in topics) there.Want(topic);
            return;
        }
        if (!IsOnline || _calling >= CallsMax) return;
        _calling++;
        _ = CallAsync(new(whom.Address), new(whom.KeyId) { Address = whom.Address, IsThroughDoor = Door.IsDoor(new(whom.Address)), Wanted = topics });
    }

    private async Task CallAsync(Uri address, Way way)
    {
        IFrames? frames = null;
        try
        {
            frames = await _connect(address).ConfigureAwait(false);
        }
        catch (Exception)
        {
            // He is not there now, and is called again.
        }
        bool isTaken = _loop.Post(() =>
        {
            _calling--;
            if (frames is not null) Take(frames, way);
        });
        if (!isTaken) frames?.Close("not needed any more");
    }

    /// <summary>The network may be back: whoever is not connected is dialled at once, and whoever seems to be has to show it.</summary>
    public void DialNow()
    {
        foreach (var session in _sessions.ToArray()) session.Probe();
        foreach (var (address, dial) in _dials)
        {
            dial.Pause = RedialMin;
            Begin(address);
        }
        Introductions?.DialNow();
    }

    /// <summary>An object is here or is looked for from now on, or is offered to others than before.</summary>
    public void Offer(ContentHash id)
    {
        foreach (var session in _sessions.ToArray())
        {
            session.Offer(id.ToString());
            if (session.Way.Wanted is not null && _objects.Open.Any(open => open.Id == id && open.IsSought)) session.Want(id.ToString());
        }
        Introductions?.Changed(id);
        foreach (var (address, dial) in _dials.ToArray()) if (dial.IsDeclined) Begin(address);
    }

    /// <summary>What peers send cannot be taken for now: they are dialled again after a while, since all of them will send it again.</summary>
    public void Rest(Reject why)
    {
        CloseAll(why);
        foreach (var (address, dial) in _dials)
        {
            dial.Again?.Dispose();
            dial.Again = _loop.After(Backoff.Spread(RestFor, _objects.Random), () => Begin(address));
        }
    }

    private void CloseAll(Reject why)
    {
        foreach (var session in _sessions.ToArray()) session.Close(why);
    }

    /// <summary>A connection has opened, ended, or has something to say of its peer.</summary>
    public void Changed()
    {
        States = [.. from one in _dials
                     let open = SessionWith(one.Key.KeyId)
                     select new PeerState($"{one.Key}", open is not null, open is null ? one.Value.Trouble : open.Note)];
        _changed();
    }

    // Whoever of them has dialled.
    private Session? SessionWith(ContentHash key) => _sessions.Find(session => session.IsOpen && session.Remote!.KeyId.Hash == key);

    private void Begin(PeerAddress address)
    {
        if (!IsOnline || !_dials.TryGetValue(address, out var dial) || dial.IsUnderWay || dial.Session is not null) return;
        dial.Again?.Dispose();
        // The same peer by another address would only close the one connection for the other.
        if (SessionWith(address.KeyId) is not null || _loop.Now < dial.RestsUntil)
        {
            dial.Again = _loop.After(RedialMax, () => Begin(address));
            return;
        }
        dial.IsUnderWay = true;
        _ = DialAsync(address, dial);
    }

    private async Task DialAsync(PeerAddress address, Dial dial)
    {
        try
        {
            var frames = await _connect(address.Endpoint).ConfigureAwait(false);
            _loop.Post(() => OnConnected(address, dial, frames));
        }
        catch (Exception failure)
        {
            // A browser does not tell what the relay has answered.
            string why = !Door.IsDoor(address.Endpoint) ? failure.Message
                : "whoever is called there has no page open, or no node running, or the relay does not answer";
            _loop.Post(() => OnEnded(address, dial, $"{address.Endpoint} cannot be reached: {why}"));
        }
    }

    private void OnConnected(PeerAddress address, Dial dial, IFrames frames)
    {
        if (!IsOnline || !_dials.ContainsKey(address))
        {
            dial.IsUnderWay = false;
            frames.Close("not needed any more");
            return;
        }
        var way = new Way(new(address.KeyId)) { Address = address.Endpoint.OriginalString, IsThroughDoor = Door.IsDoor(address.Endpoint) };
        dial.Session = Begin(frames, way, ended =>
        {
            // Who takes a connection and ends it at once is not dialled twice a second for ever.
            if (ended.HasLasted) dial.Pause = RedialMin;
            if (ended.IsExpelled) dial.Pause = RedialMax;
            dial.IsDeclined = ended.IsDeclined;
            // Only a whole round of objects that it does not have is a failure.
            bool hasNext = ended.IsDeclined && ended.FirstTopic is not null && dial.Declined.Add(ended.FirstTopic);
            if (ended.IsDeclined && !hasNext) dial.Declined.Clear();   // after a connection it is asked for what it had
            OnEnded(address, dial, ended.Ending?.Detail, hasNext ? NextTopicAfter : null);
        }, dial.Declined);
    }

    private void OnEnded(PeerAddress address, Dial dial, string? why, TimeSpan? again = null)
    {
        (dial.IsUnderWay, dial.Session, dial.Trouble) = (false, null, why);
        if (IsOnline && _dials.ContainsKey(address))
        {
            dial.Again = _loop.After(again ?? Backoff.Spread(dial.Pause, _objects.Random), () => Begin(address));
            if (again is null) dial.Pause = Backoff.Next(dial.Pause, RedialMax);
        }
        Changed();
    }

    private Session Begin(IFrames frames, Way way, Action<Session> ended, IReadOnlySet<string>? declined = null)
    {
        var session = new Session(this, new($"session-{++_made}"), frames, way, declined ?? NothingDeclined, over =>
        {
            _sessions.Remove(over);
            _pool.Remove(over.Peer);
            ended(over);
        });
        _sessions.Add(session);
        session.Start();
        return session;
    }

    private static readonly HashSet<string> NothingDeclined = [];
    private static readonly Reject Second = new(RejectCode.Declined, "another connection to the same peer serves both ways");
    private const int CallsMax = 16;
    private static readonly TimeSpan NextTopicAfter = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan RestFor = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RedialSelfAfter = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RedialMin = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan RedialMax = TimeSpan.FromSeconds(30);
}
