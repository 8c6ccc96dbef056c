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

/// <summary>Opens a connection to an address.</summary>
internal delegate Task<IFrames> Connect(Uri address);

/// <summary>The state of the connection to a peer that this device stays connected to.</summary>
/// <param name="Address">The peer's address, with the id of the key that the peer must prove to have.</param>
/// <param name="IsConnected">Whether a connection to this address is open.</param>
/// <param name="Trouble">The reason why the last attempt failed, or why an object cannot sync with the connected peer; null if there is no problem.</param>
public sealed record PeerState(string Address, bool IsConnected, string? Trouble);

/// <summary>
/// Manages the sessions of a peer on the event loop: the outgoing connections that its <see cref="Dialler"/> requests, and incoming connections.
/// </summary>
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

    /// <summary>Creates the dialler, and starts peer exchange if there is a clock.</summary>
    /// <param name="objects">The objects to sync.</param>
    /// <param name="connect">Opens a connection to an address.</param>
    /// <param name="settings">The limits and intervals of dialling.</param>
    /// <param name="clock">The wall clock for peer exchange; null to turn peer exchange off.</param>
    /// <param name="changed">Called when a connection has opened or closed, or its status has changed.</param>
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

    /// <summary>A random id that distinguishes this peer from other running peers with the same key.</summary>
    public NodeInstance Instance { get; }

    public LoopPeerExchange? Introductions { get; }

    /// <summary>The presence driver; null until this peer or a remote peer uses presence.</summary>
    public LoopPresence? Presence { get; private set; }

    /// <summary>Whether connections are allowed. It is false after the app or page has switched to offline.</summary>
    public bool IsOnline => _dialler.Machine.IsOnline;

    public IReadOnlyList<Session> Sessions => _sessions;

    /// <summary>The connection state of each peer that this peer stays connected to. Any thread may read it.</summary>
    public IReadOnlyList<PeerState> States { get; private set; } = [];

    public LoopPresence UsePresence() => Presence ??= new(this);

    public LoopDialler NewDialler(Action<Destination> dial, Func<PeerId, ILink?> find) =>
        new(_loop, new(_objects.Identity.KeyId, Instance, _settings, _objects.Random), dial, find);

    /// <summary>Returns the addresses of the permanent peers that are connected and sync an object.</summary>
    public IReadOnlyList<PeerAddress> WhoHas(ContentHash id) =>
        [.. Kept.Where(target => SessionWith(target)?.Has(id.ToString()) == true).Select(target => PeerAddress.Of(target.Where))];

    /// <summary>Stays connected to a peer from now on.</summary>
    public void Add(PeerAddress address) => Change((dialler, now) => dialler.Keep(address.ToDestination(), now));

    /// <summary>Stops dialling a peer.</summary>
    public void Remove(PeerAddress address) => Change((dialler, _) => dialler.Forget(address.ToDestination()));

    /// <summary>Starts a session on a connection that the dialler did not open. While offline, it closes the connection.</summary>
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

    /// <summary>
    /// Starts a session with a caller from a blind relay. The caller may be a stranger, so it is asked only for the objects that this peer is missing.
    /// </summary>
    public void TakeCaller(IFrames frames) =>
        Take(frames, new(null) { IsThroughDoor = true, Wanted = [.. _objects.Open.Where(open => open.IsSought).Select(open => open.Topic)] });

    /// <summary>Reports that the remote peer of a session has proved its key. The dialler then admits or closes the session.</summary>
    public void Identified(Session made, NodeInstance? instance, bool takesIntroductions) =>
        _dialler.Do((dialler, now) => dialler.Identified(made.Peer, made.Remote!.KeyId, instance, made.Way.IsThroughDoor && takesIntroductions, now));

    /// <summary>Reports that a session has opened, or that its remote peer has joined another object.</summary>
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

    /// <summary>Whether a connection attempt to a permanent peer is still in progress.</summary>
    public bool IsDialling => Kept.Any(target => target.IsUnderWay && !_sessions.Exists(session => session.Peer == target.Session && session.IsOpen));

    /// <summary>Dials without waiting for the back-off. Call it when the network may be available again.</summary>
    public void DialNow()
    {
        _dialler.Do((dialler, now) => dialler.Woken(now));
        Introductions?.DialNow();
    }

    /// <summary>Updates all sessions after an object was opened or deleted, or its allow list has changed.</summary>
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

    /// <summary>Rebuilds <see cref="States"/> and notifies the owner, after a connection has opened or closed, or its status has changed.</summary>
    public void Changed()
    {
        States = [.. from target in Kept
                     // Match by session and not by key, because another address with the same key may work.
                     let open = _sessions.Find(session => session.IsOpen && session.Peer == target.Session)
                     select new PeerState($"{PeerAddress.Of(target.Where)}", open is not null, open is null ? target.Trouble : open.Note)];
        _changed();
    }

    private IReadOnlyList<DialTarget> Kept => _dialler.Machine.Kept;

    // Finds an open session with the target's key, regardless of which side dialled.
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
        // A browser does not reveal the relay's response, so the message names both possible causes.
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
