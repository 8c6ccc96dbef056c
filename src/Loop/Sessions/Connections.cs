using Hhs.Actors.Mesh;
using Hhs.Loop;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Peer.Sessions;

/// <summary>Opens a connection to an address.</summary>
internal delegate Task<IFrameTransport> Connect(Uri address);

/// <summary>Creates the driver of a session. The parameters are those of the <see cref="SessionDriver"/> constructor.</summary>
internal delegate SessionDriver CreateSession(Connections owner, PeerId peer, IFrameTransport frames, ConnectionOrigin origin, IReadOnlySet<string> declined);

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
    private readonly OpenObjects _objects;
    private readonly Connect _connect;
    private readonly Action _onChanged;
    private readonly DialSettings _settings;
    private readonly LoopDialler _dialler;
    private readonly List<SessionDriver> _sessions = [];
    private int _sessionCount;

    /// <summary>Creates the dialler.</summary>
    /// <param name="objects">The objects to sync.</param>
    /// <param name="connect">Opens a connection to an address.</param>
    /// <param name="settings">The limits and intervals of dialling.</param>
    /// <param name="onChanged">Called when a connection has opened or closed, or its status has changed.</param>
    public Connections(OpenObjects objects, Connect connect, DialSettings settings, Action onChanged)
    {
        (_loop, _objects, _connect, _onChanged, Instance) = (objects.Loop, objects, connect, onChanged, NodeInstance.Make(objects.Random));
        _settings = settings;
        _dialler = NewDialler(Dial, id => _sessions.Find(session => session.Peer == id));
        objects.IsChosenPeer = key => PermanentTargets.Any(target => target.Where.KeyId == key);
    }

    /// <summary>
    /// Raised when a peer that supports attachments connects, or starts to sync an object. See <see cref="IAttachmentPeers.PeerJoined"/>.
    /// </summary>
    public event Action<KeyId>? PeerJoined;

    public EventLoop Loop => _loop;

    public OpenObjects Objects => _objects;

    /// <summary>A random id that distinguishes this peer from other running peers with the same key.</summary>
    public NodeInstance Instance { get; }

    /// <summary>The registered features, in the order in which they get each event.</summary>
    public IReadOnlyList<ConnectionFeature> Features { get; private set; } = [];

    /// <summary>Whether connections are allowed. It is false after the app or page has switched to offline.</summary>
    public bool IsOnline => _dialler.Machine.IsOnline;

    public IReadOnlyList<SessionDriver> Sessions => _sessions;

    /// <summary>The connection state of each peer that this peer stays connected to. Any thread may read it.</summary>
    public IReadOnlyList<PeerState> States { get; private set; } = [];

    /// <summary>The keys of the peers that this peer stays connected to.</summary>
    public IReadOnlyList<KeyId> PermanentKeys => [.. PermanentTargets.Select(target => target.Where.KeyId).Distinct()];

    /// <summary>Adds a feature, and returns it. Call it before the first session starts.</summary>
    public T Register<T>(T feature) where T : ConnectionFeature
    {
        Features = [.. Features, feature];
        return feature;
    }

    public LoopDialler NewDialler(Action<Destination> dial, Func<PeerId, IDialledConnection?> find) =>
        new(_loop, new(_objects.Identity.KeyId, Instance, _settings, _objects.Random), dial, find);

    /// <summary>
    /// Returns the addresses of the peers that are currently connected and sync the given object. Only peers that were added with <c>Add</c> are considered.
    /// </summary>
    public IReadOnlyList<PeerAddress> PeersWith(ContentHash id) =>
        [.. PermanentTargets.Where(target => SessionWith(target)?.HasJoined(id.ToString()) == true).Select(target => PeerAddress.Of(target.Where))];

    /// <summary>Stays connected to a peer from now on.</summary>
    public void Add(PeerAddress address) => UpdateDialler((dialler, now) => dialler.AddPersistent(address.ToDestination(), now));

    /// <summary>Stops dialling a peer.</summary>
    public void Remove(PeerAddress address) => UpdateDialler((dialler, _) => dialler.RemovePersistent(address.ToDestination()));

    /// <summary>Stops dialling a peer at all its addresses.</summary>
    public void Forget(KeyId key) => UpdateDialler((dialler, _) => dialler.Forget(key));

    /// <summary>Dials a peer to sync one object with it. See <see cref="Dialler.RequestTopic"/>.</summary>
    public void DialFor(ContentHash id, Destination where, bool isFresh) =>
        _dialler.Do((dialler, now) => dialler.RequestTopic(where, id.ToString(), isFresh, isQuiet: true, now));

    /// <summary>Starts a session on a connection that the dialler did not open. While offline, it closes the connection.</summary>
    public void Accept(IFrameTransport frames, ConnectionOrigin origin, CreateSession? create = null)
    {
        if (!IsOnline)
        {
            frames.Close(Offline);
            return;
        }
        var id = NextId();
        _dialler.Do((dialler, _) => dialler.Accepted(id));
        StartSession(id, frames, origin, [], create);
    }

    /// <summary>
    /// Starts a session on an incoming connection that a relay has forwarded.
    /// The remote peer may be a stranger, so this peer requests from it only the objects that it is still waiting for.
    /// </summary>
    public void AcceptRelayed(IFrameTransport frames) =>
        Accept(frames, new(null) { IsRelayed = true, RequestedTopics = [.. _objects.Open.Where(open => open.IsRequested).Select(open => open.Topic)] });

    /// <summary>Reports that the remote peer of a session has proved its key. The dialler then admits or closes the session.</summary>
    public void OnIdentified(SessionDriver session, NodeInstance? instance, bool takesIntroductions) =>
        _dialler.Do((dialler, now) => dialler.Identified(session.Peer, session.Remote!.KeyId, instance, session.Origin.IsRelayed && takesIntroductions, now));

    /// <summary>Reports that a session has opened, or that its remote peer has joined another object.</summary>
    public void OnJoined(SessionDriver session)
    {
        if (session.TakesVisits) PeerJoined?.Invoke(session.Remote!.KeyId);
    }

    public void OnEnded(SessionDriver session, SessionEnd end)
    {
        _sessions.Remove(session);
        UpdateDialler((dialler, now) => dialler.Ended(session.Peer, end, now));
    }

    public void SetOnline(bool isOnline)
    {
        if (IsOnline == isOnline) return;
        UpdateDialler(isOnline ? (dialler, now) => dialler.GoOnline(now) : (dialler, _) => dialler.GoOffline(Offline));
        if (!isOnline) return;
        foreach (var feature in Features) feature.DialNow();
    }

    /// <summary>Whether a connection attempt is still in progress to any of the peers that this peer stays connected to.</summary>
    public bool IsDialling => PermanentTargets.Any(target => target.IsActive && !_sessions.Exists(session => session.Peer == target.Session && session.IsOpen));

    /// <summary>Dials without waiting for the back-off. Call it when the network may be available again.</summary>
    public void DialNow()
    {
        _dialler.Do((dialler, now) => dialler.Woken(now));
        foreach (var feature in Features) feature.DialNow();
    }

    /// <summary>Updates all sessions after an object was opened or deleted, or its allow list has changed.</summary>
    public void OnObjectChanged(ContentHash id)
    {
        foreach (var session in _sessions.ToArray())
        {
            session.Offer(id.ToString());
            bool wantsAllTopics = session.Origin.RequestedTopics is null;
            if (!wantsAllTopics && IsRequested(id)) session.RequestTopics([id.ToString()]);
        }
        if (_objects.IsQuiet(id)) return;
        foreach (var feature in Features) feature.OnObjectChanged(id);
        _dialler.Do((dialler, now) => dialler.TopicsOpened(areFirst: false, now));
    }

    /// <summary>Offers an unshared object to peers from now on. Returns the error of the store, or null on success.</summary>
    public Reject? Share(ContentHash id)
    {
        if (!UnsharedObjects.Contains(_objects.Journal, id)) return null;
        IReadOnlyList<ContentHash> shared = [];
        // The dependencies are read from the store, so the object's entries must be there.
        var error = _objects.Commit() ?? OpenObjects.TryStore(() => shared = UnsharedObjects.Share(_objects.Journal, id));
        foreach (var each in shared) OnObjectChanged(each);
        return error;
    }

    /// <summary>Closes all sessions and delays redialling, because received data cannot be stored at present. See <see cref="Dialler.Suspend"/>.</summary>
    public void Pause(Reject why) => _dialler.Do((dialler, now) => dialler.Suspend(why, now));

    /// <summary>Restarts an object's sync after its log was replaced, so that peers forget the announced heads and their open requests.</summary>
    public void RestartSync(ContentHash id)
    {
        foreach (var session in _sessions.FindAll(session => session.HasJoined($"{id}"))) session.Reopen($"{id}");
    }

    /// <summary>Rebuilds <see cref="States"/> and notifies the owner, after a connection has opened or closed, or its status has changed.</summary>
    public void PublishStates()
    {
        States = (from target in PermanentTargets
                     where !_dialler.Machine.IsReplaced(target)
                     // Find the session that belongs to this particular address.
                     // Matching by key would show a failing address as connected when the same peer is reachable at another address.
                     let open = _sessions.Find(session => session.IsOpen && session.Peer == target.Session)
                     select new PeerState($"{PeerAddress.Of(target.Where)}", open is not null, open is null ? target.LastError : open.Warning)).ToArray();
        _onChanged();
    }

    private IReadOnlyList<DialTarget> PermanentTargets => _dialler.Machine.PersistentTargets;

    // Finds an open session with the target's key, regardless of which side dialled.
    private SessionDriver? SessionWith(DialTarget target) => _sessions.Find(session => session.IsOpen && session.Remote!.KeyId == target.Where.KeyId);

    private bool IsRequested(ContentHash id) => !_objects.IsQuiet(id) && _objects.FindOpen(id) is { IsRequested: true };

    private void UpdateDialler(Action<Dialler, TimeSpan> input)
    {
        _dialler.Do(input);
        PublishStates();
    }

    private void Dial(Destination where) => _ = _connect.DialAsync(_loop, where.Endpoint, frames => OnConnected(where, frames), why => OnFailed(where, why));

    private void OnConnected(Destination where, IFrameTransport frames) => _dialler.Do((dialler, now) =>
    {
        var id = NextId();
        if (dialler.Connected(where, id, now) is not { } target)
        {
            frames.Close("not needed any more");
            return;
        }
        var origin = new ConnectionOrigin(where.KeyId)
        {
            Address = where.Endpoint.OriginalString,
            IsRelayed = RelayedAddress.IsDoor(where.Endpoint),
            RequestedTopics = target.IsPersistent ? null : [.. target.Topics],
        };
        StartSession(id, frames, origin, target.DeclinedTopics);
    });

    private void OnFailed(Destination where, string why)
    {
        // The address leads through a relay. A browser hides the HTTP status of a failed WebSocket, so it is unknown whether the relay or
        // the peer behind it is down. The message names both.
        if (RelayedAddress.IsDoor(where.Endpoint)) why = "the peer behind this relay is offline, or the relay does not answer";
        _dialler.Do((dialler, now) => dialler.Failed(where, $"{where.Endpoint} cannot be reached: {why}", now));
        if (PermanentTargets.Any(target => target.Where == where)) PublishStates();
    }

    private PeerId NextId() => new($"session-{++_sessionCount}");

    private void StartSession(PeerId id, IFrameTransport frames, ConnectionOrigin origin, HashSet<string> declined, CreateSession? create = null)
    {
        var session = create?.Invoke(this, id, frames, origin, declined) ?? new SessionDriver(this, id, frames, origin, declined);
        _sessions.Add(session);
        session.Start();
    }

    private const string Offline = "offline";
}
