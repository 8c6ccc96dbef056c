using Hhs.Actors.Mesh;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Peer.Objects;
using Hhs.Protocols;
using Hhs.Protocols.Doors;
using Hhs.Protocols.PeerExchange;
using Hhs.Protocols.Pool;
using Hhs.Protocols.Session;

namespace Hhs.Peer.Sessions;

/// <summary>Makes a connection to an address.</summary>
internal delegate Task<IFrames> Connect(Uri address);

/// <summary>State of the connection to a peer that the tab stays connected to.</summary>
/// <param name="Address">Where it is, and who it must prove to be.</param>
/// <param name="IsConnected">Whether this address has led to a connection that is open.</param>
/// <param name="Trouble">Why the last attempt failed, or why an object cannot be synced with the connected peer; null where nothing is wrong.</param>
public sealed record PeerState(string Address, bool IsConnected, string? Trouble);

/// <summary>The connections of a tab: those that its <see cref="Dialler"/> asks for, and others that come.</summary>
internal sealed class Connections
{
    private readonly EventLoop _loop;
    private readonly LoopObjects _objects;
    private readonly Connect _connect;
    private readonly Action _changed;
    private readonly DialSettings _settings;
    private readonly LoopDialler _dialler;
    private readonly List<Session> _sessions = [];
    private int _made;

    /// <param name="objects">What there is to sync.</param>
    /// <param name="connect">Makes connections.</param>
    /// <param name="settings">Bounds and paces of dialling.</param>
    /// <param name="clock">The wall clock, where members are introduced to one another; null where they are not.</param>
    /// <param name="changed">Told when one has opened or ended.</param>
    public Connections(LoopObjects objects, Connect connect, DialSettings settings, TimeProvider? clock, Action changed)
    {
        (_loop, _objects, _connect, _changed, Instance) = (objects.Loop, objects, connect, changed, NodeInstance.Make(objects.Random));
        _settings = settings;
        _dialler = NewDialler(Dial, id => _sessions.Find(session => session.Peer == id));
        if (clock is not null) Introductions = new(objects, clock, Call);
    }

    /// <summary>See <see cref="Actors.Attachments.IAttachmentPeers.PeerJoined"/>.</summary>
    public event Action<KeyId>? PeerJoined;

    /// <summary>See <see cref="SessionEffect.Sought"/>.</summary>
    public Action<KeyId, ContentHash>? Sought { get; set; }

    public EventLoop Loop => _loop;

    public LoopObjects Objects => _objects;

    /// <summary>Which of those who have the key this is.</summary>
    public NodeInstance Instance { get; }

    public LoopPeerExchange? Introductions { get; }

    /// <summary>Null until presence is used, here or by a peer.</summary>
    public LoopPresence? Presence { get; private set; }

    /// <summary>Whether there are connections: a switch for who wants to be left alone.</summary>
    public bool IsOnline => _dialler.Machine.IsOnline;

    public IReadOnlyList<Session> Sessions => _sessions;

    /// <summary>How the peers stand that it stays connected to. Anybody may ask.</summary>
    public IReadOnlyList<PeerState> States { get; private set; } = [];

    public LoopPresence UsePresence() => Presence ??= new(this);

    public LoopDialler NewDialler(Action<Destination> dial, Func<PeerId, ILink?> find) =>
        new(_loop, new(_objects.Identity.KeyId, Instance, _settings, _objects.Random), dial, find);

    /// <summary>The peers of these that take part in an object.</summary>
    public IReadOnlyList<PeerAddress> WhoHas(ContentHash id) =>
        [.. Kept.Where(target => SessionWith(target)?.Has(id.ToString()) == true).Select(target => PeerAddress.Of(target.Where))];

    /// <summary>Stays connected to a peer from now on.</summary>
    public void Add(PeerAddress address) => Change((dialler, now) => dialler.Keep(address.ToDestination(), now));

    /// <summary>Forgets a peer.</summary>
    public void Remove(PeerAddress address) => Change((dialler, _) => dialler.Forget(address.ToDestination()));

    /// <summary>Takes a connection that somebody else has made.</summary>
    public void Take(IFrames frames, Way way)
    {
        if (!IsOnline)
        {
            frames.Close(Offline);
            return;
        }
        var id = NextId();
        _dialler.Do((dialler, _) => dialler.Accepted(id));
        Begin(id, frames, way, []);
    }

    /// <summary>Takes somebody who has called through a relay. He may be anybody: he is asked for nothing but what is looked for here.</summary>
    public void TakeCaller(IFrames frames) =>
        Take(frames, new(null) { IsThroughDoor = true, Wanted = [.. _objects.Open.Where(open => open.IsSought).Select(open => open.Topic)] });

    /// <summary>The other end of a session is known: the session is admitted or closed.</summary>
    public void Identified(Session made, NodeInstance? instance, bool takesIntroductions) =>
        _dialler.Do((dialler, now) => dialler.Identified(made.Peer, made.Remote!.KeyId, instance, made.Way.IsThroughDoor && takesIntroductions, now));

    /// <summary>A session is open, or its peer takes part in one more object.</summary>
    public void Joined(Session session)
    {
        if (session.TakesVisits) PeerJoined?.Invoke(session.Remote!.KeyId);
    }

    public void Ended(Session session, SessionEnd end)
    {
        _sessions.Remove(session);
        Change((dialler, now) => dialler.Ended(session.Peer, end, now));
    }

    public void SetOnline(bool isOnline)
    {
        if (IsOnline == isOnline) return;
        Change(isOnline ? (dialler, now) => dialler.GoOnline(now) : (dialler, _) => dialler.GoOffline(Offline));
        if (isOnline) Introductions?.DialNow();
    }

    /// <summary>Whether somebody is being dialled for whom it is not known yet whether that works.</summary>
    public bool IsDialling => Kept.Any(target => target.IsUnderWay && !_sessions.Exists(session => session.Peer == target.Session && session.IsOpen));

    /// <summary>The network may be back.</summary>
    public void DialNow()
    {
        _dialler.Do((dialler, now) => dialler.Woken(now));
        Introductions?.DialNow();
    }

    /// <summary>An object is here or is looked for from now on, or is offered to others than before.</summary>
    public void Offer(ContentHash id)
    {
        foreach (var session in _sessions.ToArray())
        {
            session.Offer(id.ToString());
            bool isAskedForAll = session.Way.Wanted is null;
            if (!isAskedForAll && IsSought(id)) session.Want([id.ToString()]);
        }
        if (_objects.IsQuiet(id)) return;
        Introductions?.Changed(id);
        _dialler.Do((dialler, now) => dialler.TopicsOpened(areFirst: false, now));
    }

    /// <summary>See <see cref="Dialler.Rest"/>.</summary>
    public void Rest(Reject why) => _dialler.Do((dialler, now) => dialler.Rest(why, now));

    /// <summary>A connection has opened, ended, or has something to say of its peer.</summary>
    public void Changed()
    {
        States = [.. from target in Kept
                     let open = _sessions.Find(session => session.IsOpen && session.Peer == target.Session)   // another address of the key may work
                     select new PeerState($"{PeerAddress.Of(target.Where)}", open is not null, open is null ? target.Trouble : open.Note)];
        _changed();
    }

    private IReadOnlyList<DialTarget> Kept => _dialler.Machine.Kept;

    // Whichever side has dialled.
    private Session? SessionWith(DialTarget target) => _sessions.Find(session => session.IsOpen && session.Remote!.KeyId == target.Where.KeyId);

    private bool IsSought(ContentHash id) => !_objects.IsQuiet(id) && _objects.Open.Any(open => open.Id == id && open.IsSought);

    private void Change(Action<Dialler, TimeSpan> input)
    {
        _dialler.Do(input);
        Changed();
    }

    private void Call(AcquaintanceDial call)
    {
        var where = new Destination(call.Candidate.KeyId, new(call.Candidate.Address));
        _dialler.Do((dialler, now) => dialler.Want(where, call.Object.ToString(), isFresh: call.IsForDirect, isQuiet: true, now));
    }

    private void Dial(Destination where) => _ = _connect.DialAsync(_loop, where.Endpoint, frames => OnConnected(where, frames), why => OnFailed(where, why));

    private void OnConnected(Destination where, IFrames frames) => _dialler.Do((dialler, now) =>
    {
        var id = NextId();
        if (dialler.Connected(where, id, now) is not { } target)
        {
            frames.Close("not needed any more");
            return;
        }
        var way = new Way(where.KeyId)
        {
            Address = where.Endpoint.OriginalString,
            IsThroughDoor = RelayedAddress.IsDoor(where.Endpoint),
            Wanted = target.IsKept ? null : [.. target.Topics],
        };
        Begin(id, frames, way, target.Declined);
    });

    private void OnFailed(Destination where, string why)
    {
        // A browser does not tell what the relay has answered.
        if (RelayedAddress.IsDoor(where.Endpoint)) why = "the peer behind this relay is offline, or the relay does not answer";
        _dialler.Do((dialler, now) => dialler.Failed(where, $"{where.Endpoint} cannot be reached: {why}", now));
        if (Kept.Any(target => target.Where == where)) Changed();
    }

    private PeerId NextId() => new($"session-{++_made}");

    private void Begin(PeerId id, IFrames frames, Way way, HashSet<string> declined)
    {
        var session = new Session(this, id, frames, way, declined);
        _sessions.Add(session);
        session.Start();
    }

    private const string Offline = "offline";
}
