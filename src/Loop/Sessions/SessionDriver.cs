using System.Diagnostics;
using Hhs.Actors.Mesh;
using Hhs.Peer.Sessions;
using Hhs.Protocols;
using Hhs.Protocols.Relay;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>Drives one connection to one peer on the event loop, by executing the effects of its <see cref="PeerSession"/>.</summary>
/// <remarks>The remote peer may sync every object whose allow list permits that peer.</remarks>
internal class SessionDriver : ISyncConnection, IOpenTopics, IDialledConnection
{
    private readonly Connections _owner;
    private readonly EventLoop _loop;
    private readonly IFrameTransport _frames;
    private readonly OpenObjects _objects;
    private readonly IReadOnlySet<string> _declined;
    private readonly PeerSession _session;
    private readonly EffectPump<SessionEffect> _pump;
    private readonly Dictionary<string, ISyncTarget> _joined = new(StringComparer.Ordinal);
    private readonly Dictionary<SessionTimer, IDisposable> _timers = [];
    private readonly Dictionary<string, RelayLimit> _relayLimits = new(StringComparer.Ordinal);
    private string? _incompatibility, _firstTopic, _hiddenTopic;
    private TimeSpan? _openSince;
    private bool _hasJoinedTopic;

    /// <summary>Prepares the session. <see cref="Start"/> begins the handshake.</summary>
    /// <param name="owner">The manager of all sessions.</param>
    /// <param name="peer">The unique id of this session.</param>
    /// <param name="frames">The connection.</param>
    /// <param name="origin">How the connection was established.</param>
    /// <param name="declined">The topics that the remote peer, if it runs the TypeScript version, has declined on earlier connections.</param>
    public SessionDriver(Connections owner, PeerId peer, IFrameTransport frames, ConnectionOrigin origin, IReadOnlySet<string> declined)
    {
        (_owner, _loop, _objects, Peer, _frames, Origin, _declined) = (owner, owner.Loop, owner.Objects, peer, frames, origin, declined);
        var handshakeSettings = HandshakeSettings.For(_objects.Identity);
        IHandshake handshake = origin.ExpectedKey is { } expected ? new InitiatorHandshake(handshakeSettings, _objects.Random, expected)
            : new ResponderHandshake(handshakeSettings, _objects.Random);
        _session = new(handshake, new(owner.Instance)
        {
            TakesEntries = true,
            TakesIntroductions = owner.Features.Any(feature => feature.TakesIntroductions),
            TakesPresence = true, TakesJoins = frames.RemoteRole != PeerRole.Mesh, Rank = _objects.Rank,
        }, new MeshSettings());
        _pump = new(() => _session.TryTakeEffect(out var effect) ? effect : null, Execute);
        if (origin.RequestedTopics is null) _session.Topics.WantAll();
        else _session.Topics.Want(origin.RequestedTopics);
    }

    public ConnectionOrigin Origin { get; }

    public PeerId Peer { get; }

    /// <summary>The remote peer; null until the handshake has proved its key.</summary>
    public VerifiedPeer? Remote => _session.Remote;

    public KeyId? TrustedKey => RemoteRole == PeerRole.Server && !_objects.VerifiesAllSignatures ? Remote?.KeyId : null;

    public PeerRole RemoteRole => _frames.RemoteRole;

    public bool IsOpen => _session.Phase == SessionPhase.Open;

    /// <summary>The penalty points that the remote peer currently has for misbehaviour. See <see cref="PeerSession.PenaltyPoints"/>.</summary>
    public int PenaltyPoints => _session.PenaltyPoints;

    /// <inheritdoc cref="PeerSession.PongCount"/>
    public long PongCount => _session.PongCount;

    /// <summary>The number of sent and received messages with requested entries or headers. It grows during each download and upload.</summary>
    public long TransferCount { get; private set; }

    public bool TakesPresence => _session.Abilities.TakesPresence;

    /// <summary>Whether the remote peer can be asked for attachments now. See <see cref="PeerSession.SupportsAttachments"/>.</summary>
    public bool TakesVisits => _session.SupportsAttachments;

    /// <summary>Returns whether the session is open and syncs the object whose id is <paramref name="topic"/>.</summary>
    public bool HasJoined(string topic) => IsOpen && _joined.ContainsKey(topic);

    /// <summary>A message that explains which objects cannot sync with the remote peer, and why; null if there is no problem.</summary>
    public string? Warning => _incompatibility ?? DescribeRelayLimits();

    /// <summary>Returns the limit because of which the remote peer, a relay, refuses an object; null if it does not.</summary>
    public RelayLimit? RefusalOf(string topic) => _relayLimits.TryGetValue(topic, out var limit) ? limit : null;

    public void Start()
    {
        Apply(_session.Start);
        _ = _frames.ReceiveAllAsync(_loop, frame => Apply(() => _session.OnFrame(frame, _loop.Now)), Close);
    }

    public void Admit() => Apply(() => _session.OnAdmitted(this, _loop.Now));

    /// <summary>Updates the session after an object was opened or deleted, or its allow list has changed.</summary>
    public void Offer(string topic)
    {
        // The object's driver may have been replaced, for example by a different partial copy. Attach this session to the new driver.
        // The remote peer is not told, because the object's id is unchanged.
        if (_joined.TryGetValue(topic, out var previous) && IsReplaced(previous))
        {
            previous.OnPeerLeft(Peer);
            Join(new(topic));
        }
        Apply(() => _session.OnTopicsChanged([topic], _loop.Now));
    }

    /// <summary>
    /// Stops and restarts the sync of one object, so that the remote peer forgets what it has sent.
    /// Use it after received entries were lost locally, because the remote peer would otherwise not send them again.
    /// </summary>
    public void Reopen(string topic)
    {
        _hiddenTopic = topic;
        Apply(() => _session.OnTopicsChanged([topic], _loop.Now));
        _hiddenTopic = null;
        Offer(topic);
    }

    public void Redirect(ISyncTarget target) => _joined[target.Id.ToString()] = target;

    public SyncInput.PeerJoined CreateJoinedInput(TimeSpan now)
    {
        var abilities = _session.Abilities;
        return new(Peer, Remote!.Kind, now)
        {
            TakesEntries = abilities.TakesEntries,
            TakesParts = _session.IsNative,
            IsRelay = abilities.Rank == CopyRank.Relay,
            KeyId = Remote.KeyId,
            Role = RemoteRole,
        };
    }

    public virtual void Send(string topic, ReadOnlyMemory<byte> message, Action onSent)
    {
        CountTransfer(message.Span);
        Apply(() => _session.TrySend(topic, message.Span, onSent));
    }

    /// <summary>Sends presence frames, and calls <paramref name="onSent"/> when they have been sent or dropped.</summary>
    public void Send(IReadOnlyList<PresenceFrame> frames, Action onSent) => Apply(() =>
    {
        if (!_session.TrySend(frames, onSent)) _loop.Post(onSent);
    });

    /// <summary>Checks that the remote peer still answers, and closes the connection on a timeout. Call it after a network change or a sleep.</summary>
    public void Probe() => Apply(() => _session.Probe(_loop.Now));

    /// <summary>Sends a ping that has no timeout. Its answer raises <see cref="PongCount"/>.</summary>
    public void SendPing() => Apply(() => _session.Send(new MuxFrame.Ping(0)));

    public void Penalize(Reject why, int points)
    {
        Apply(() => _session.Penalize(why, points, _loop.Now));
        if (why.Code != RejectCode.OtherVersion) return;
        _incompatibility = why.Detail;
        _owner.PublishStates();
    }

    /// <summary>Asks the remote peer to sync the objects with the given ids, even those that were requested before. Null requests all objects.</summary>
    public void RequestTopics(IReadOnlyCollection<string>? topics) => Apply(topics is null ? _session.Topics.WantAll : () => _session.Topics.Want(topics));

    /// <summary>Describes the remote peer as a source of attachments; null if it is not a suitable source. See <see cref="PeerSession.AsSource"/>.</summary>
    public NearPeer? AsSource(string? topic) => _session.AsSource(topic, Origin.IsRelayed);

    /// <summary>
    /// Starts or continues a request for one attachment on this session, and returns the request's state. See <see cref="SessionTopics.Visit"/>.
    /// </summary>
    public Visit Visit(string topic, VisitKind kind)
    {
        Visit visit = null!;
        Apply(() => visit = _session.Topics.Visit(topic, kind));
        return visit;
    }

    public void EndVisit(string topic, VisitKind kind) => Apply(() => _session.Topics.EndVisit(topic, kind));

    /// <summary>Tells the remote peer how to reach a peer, if the remote peer supports peer exchange.</summary>
    public void Introduce(Introduction introduction) => Apply(() => _session.Introduce(introduction));

    public void Close(Reject why) => Apply(() => _session.Close(why));

    // The ids of the objects to announce to the remote peer.
    // That peer may be a relay with little space, so the most important objects come first.
    // The user's index of encrypted objects leads, because account recovery needs it.
    // The open objects follow, because the app is showing them. The other stored objects come last, from small to large.
    IEnumerable<string> IOpenTopics.All
    {
        get
        {
            var indexId = PrivateObjects.HomeIn(_objects.Journal);
            var stored = _objects.Journal.ReplicatedObjects().OrderBy(summary => summary.EntryCount).Select(summary => summary.ObjectId);
            return _objects.Open.Select(open => open.Id).Concat(stored).Where(IsAnnounced).OrderBy(id => id != indexId).Select(id => id.ToString());
        }
    }

    // The id of the object to request first on this connection. An object that this peer is still waiting for is preferred.
    string? IOpenTopics.First
    {
        get
        {
            var requested = _objects.Open.Where(open => open.IsRequested && IsAnnounced(open.Id)).Select(open => open.Topic);
            return _firstTopic = requested.Concat(((IOpenTopics)this).All).FirstOrDefault(topic => !_declined.Contains(topic));
        }
    }

    bool IOpenTopics.Contains(string topic) => topic != _hiddenTopic && ContentHash.TryParse(topic, out var id) && IsOffered(id) && _objects.Has(id);

    Position? IOpenTopics.HeadsOf(string topic)
    {
        var id = ContentHash.Parse(topic);
        return _objects.Unloaded.Find(id)?.Heads ?? (_objects.FindOpen(id) as FullCopyDriver)?.Local.Durable.Frontier;
    }

    bool IOpenTopics.IsQuiet(string topic) => ContentHash.TryParse(topic, out var id) && _objects.IsQuiet(id);

    bool IOpenTopics.IsUnshared(string topic) => ContentHash.TryParse(topic, out var id) && IsUnshared(id);

    bool IOpenTopics.Shares(string topic, bool isVisited) =>
        AttachmentAudience.MayDownload(_objects.Journal, ContentHash.Parse(topic), isVisited, id => IsOffered(id) && _objects.Has(id));

    bool IOpenTopics.MayFetch(string topic) => false;

    /// <summary>Returns the logs for a device that joins without a copy. Only a server reads them; without logs, the objects sync as usual.</summary>
    protected virtual IReadOnlyList<(string Topic, EncodedLog? Log)> ReadLogs(IReadOnlyList<string> topics) =>
        [.. topics.Select(topic => (topic, (EncodedLog?)null))];

    /// <summary>Called before a log from <see cref="ReadLogs"/> is sent.</summary>
    protected virtual void OnSendingLog(string topic, Position heads)
    {
    }

    /// <summary>Passes a sync message of the remote peer to its object.</summary>
    protected virtual void OnMessage(string topic, ReadOnlyMemory<byte> message)
    {
        CountTransfer(message.Span);
        _joined[topic].OnMessage(Peer, message);
    }

    private void CountTransfer(ReadOnlySpan<byte> message)
    {
        if (message is [EntriesMessage.Response or EntriesMessage.Headers, ..]) TransferCount++;
    }

    private bool IsReplaced(ISyncTarget joined) => joined is not ArrivingLog && _objects.Has(joined.Id) && TargetOf(joined.Id) != joined;

    private ISyncTarget TargetOf(ContentHash id) =>
        _objects.Unloaded.Find(id) is { } unloaded && UnloadedObject.Supports(this) ? unloaded : _objects.GetOrOpen(id);

    private bool IsOffered(ContentHash id) => _objects.AllowLists.Admits(Remote!.KeyId, id);

    private bool IsAnnounced(ContentHash id) => !_objects.IsQuiet(id) && IsOffered(id) && !IsUnshared(id);

    private bool IsUnshared(ContentHash id) => UnsharedObjects.Contains(_objects.Journal, id);

    // Passes an input to the session, and executes its effects. If an effect causes another input, the new effects run after those already queued.
    private void Apply(Action input) => _pump.Apply(input);

    private void Execute(SessionEffect effect)
    {
        switch (effect)
        {
            case SessionEffect.Admit(var node): _owner.OnIdentified(this, node, _session.Abilities.TakesIntroductions); break;
            case SessionEffect.ArmTimer(var timer, var after): Arm(timer, after); break;
            case SessionEffect.Close(var why, var isFault): OnClose(why, isFault); break;
            case SessionEffect.Entered(SessionPhase.Open):
                _openSince = _loop.Now;
                _owner.PublishStates();
                _owner.OnJoined(this);
                break;
            case SessionEffect.Joined joined: Join(joined); break;
            case SessionEffect.Left(var topic): Leave(topic); break;
            case SessionEffect.Message(var topic, var payload, _): OnMessage(topic, payload); break;
            case SessionEffect.NoRoom(var topic, var limit): OnRelayLimit(topic, limit); break;
            case SessionEffect.ReadLogs(var topics): _session.Topics.Joins.OnLogsRead(ReadLogs(topics), from: (Action)OnLogsSent); break;
            case SessionEffect.ScheduleFlush: _loop.Post(() => Apply(_session.Flush)); break;
            case SessionEffect.Send send: _ = _frames.SendAsync(_loop, send.Frame, CallbackOf(send), Close); break;
            case SessionEffect.AttachmentRequested or SessionEffect.Introduced or SessionEffect.Presence:
                foreach (var feature in _owner.Features) feature.OnEffect(this, effect);
                break;
            case SessionEffect.Declined or SessionEffect.Dropped or SessionEffect.Entered or SessionEffect.Issue or SessionEffect.Measured: break;
            case SessionEffect.Unbundled: break;
            default: throw new UnreachableException(effect.GetType().Name);   // Every new effect needs a case above.
        }
    }

    private static Action? CallbackOf(SessionEffect.Send send) => send.Bundled.Count == 0 ? send.From as Action : () =>
    {
        foreach (var (_, onSent) in send.Bundled) ((Action)onSent)();
    };

    private void OnLogsSent() => Apply(_session.Topics.Joins.OnLogsSent);

    private void Join(SessionEffect.Joined join)
    {
        var (topic, id) = (join.Topic, ContentHash.Parse(join.Topic));
        if (join.SentHeads is { } heads) OnSendingLog(topic, heads);
        var arriving = join.ReceivedLog is { } log ? _objects.Importer.TryAdd(id, log) : null;
        var joined = _joined[topic] = arriving ?? _objects.Importer.FindImporting(id, this) ?? TargetOf(id);
        _hasJoinedTopic = true;
        joined.OnPeerJoined(this);
        if (arriving is null && join.ReceivedLog is { } announcement) joined.OnMessage(Peer, announcement);
        if (_objects.IsQuiet(joined.Id)) return;
        // The peer has asked by id, so the user has passed that id on. If the store is full, the next join tries again.
        if (RemoteRole == PeerRole.Mesh && IsUnshared(id)) _loop.Post(() => _owner.Share(id));
        _owner.OnJoined(this);
        foreach (var feature in _owner.Features) feature.OnJoined(this, joined.Id);
    }

    private void Leave(string topic)
    {
        if (!_joined.Remove(topic, out var left)) return;
        left.OnPeerLeft(Peer);
        foreach (var feature in _owner.Features) feature.OnLeft(this, left.Id);
    }

    private void OnRelayLimit(string topic, RelayLimit? limit)
    {
        if (limit is { } reached) _relayLimits[topic] = reached;
        else _relayLimits.Remove(topic);
        _owner.PublishStates();
    }

    private string? DescribeRelayLimits()
    {
        if (_relayLimits.Count == 0) return null;
        // A quota comes first, because a page hides the refusal that each guest meets until she has joined.
        var limit = _relayLimits.Values.FirstOrDefault(limit => limit != RelayLimit.NotAdmitted, RelayLimit.NotAdmitted);
        return $"the relay has no room for {_relayLimits.Count} {(_relayLimits.Count == 1 ? "object" : "objects")}: {limit.Reason()}";
    }

    private void Arm(SessionTimer timer, TimeSpan after)
    {
        if (_timers.TryGetValue(timer, out var previous)) previous.Dispose();
        _timers[timer] = _loop.Schedule(after, () => Apply(() => _session.TimerFired(timer, _loop.Now)));
    }

    private void OnClose(Reject why, bool isFault)
    {
        foreach (var timer in _timers.Values) timer.Dispose();
        _frames.Close(why.ToString());
        foreach (string topic in _joined.Keys.ToArray()) Leave(topic);
        _session.Dispose();
        _owner.OnEnded(this, new(why, _loop.Now - _openSince, _hasJoinedTopic, isFault, _firstTopic));
    }
}
