using System.Diagnostics;
using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Telemetry;
using Hhs.Actors.Transport;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols;
using Hhs.Protocols.Doors;
using Hhs.Protocols.Handshake;
using Hhs.Protocols.Pool;

namespace Hhs.Actors.Mesh;

/// <summary>Listens, dials, pools the connections, and knows which topics are carried and to whom each is open.</summary>
public sealed class MeshActor : HandlerActor, IWithTimers
{
    private readonly MeshSetup _setup;
    private readonly NodeInstance _instance;
    private readonly ConnectionPool _pool;
    private readonly DialTargets _targets;
    private readonly DialQueue<PeerAddress> _dials;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly long _started = Stopwatch.GetTimestamp();
    private readonly Dictionary<PeerId, Session> _sessions = [];
    private readonly Listeners _listeners = new();
    private readonly Dictionary<string, TopicPolicy> _policies = new(StringComparer.Ordinal);
    private readonly HashSet<string> _dormant = new(StringComparer.Ordinal);
    private readonly Dictionary<string, IActorRef> _channels = new(StringComparer.Ordinal);
    private CarriedTopics _topics = CarriedTopics.None;
    private readonly CancellationTokenSource _stopping = new();
    private readonly NetworkWatch _network;
    private IActorRef _watcher = ActorRefs.Nobody;
    private RelayAccess? _relay;
    private readonly HashSet<KeyId> _lostByMove = [];
    private TimeSpan _movedAt = TimeSpan.MinValue / 2;
    private long _sessionNumber, _topicNumber;
    private int _inbound;

    /// <summary>Props of a node's mesh.</summary>
    public static Props Props(MeshSetup setup) => Akka.Actor.Props.Create(() => new MeshActor(setup));

    /// <summary>Makes the actor; use <see cref="Props"/>.</summary>
    public MeshActor(MeshSetup setup)
    {
        ActorNote.Begin(Context, "listens, dials, pools connections, knows what is carried");
        _setup = setup;
        _instance = NodeInstance.Make(setup.Random);
        _pool = new(setup.Handshake.Own.KeyId, _instance, setup.Settings.SessionsPerKeyMax);
        _targets = new(setup.Random, setup.Settings.RedialMin, setup.Settings.RedialMax);
        _dials = new(setup.Settings.DialsMax, setup.Settings.DialsPerSecondMax);
        var self = Self;
        _network = new(() => self.Tell(NetworkChanged.Instance));
        ReceiveTopics();
        ReceiveSessions();
        Receive<MeshProtocol.AddPeer>(OnAddPeer);
        Receive<MeshProtocol.Block>(OnBlock);
        Receive<MeshProtocol.Unblock>(OnUnblock);
        Receive<MeshProtocol.Connect>(OnConnect);
        Receive<MeshProtocol.LeaveTopic>(leave => { if (_sessions.TryGetValue(leave.Peer, out var session)) session.Actor.Tell(leave); });
        Receive<MeshProtocol.GetPeers>(_ => Sender.Tell(new MeshProtocol.Peers(
            [.. _sessions.Values.Where(s => s.Info is not null).Select(s => s.Info! with { NoRoomFor = [.. s.NoRoomFor.Values] })], _listeners.Addresses, [.. _pool.Blocked])));
        Receive<Listen>(listen => OnListen(listen.Address));
        Receive<DialTick>(tick => Serve(tick.Address));
        Receive<QueueTick>(_ => DialWaiting());
        Receive<Dialled>(OnDialled);
        Receive<DialFailed>(OnDialFailed);
    }

    private void ReceiveTopics()
    {
        Receive<MeshProtocol.OpenTopic>(open =>
        {
            _channels[open.Topic.ToString()] = open.Channel;
            Update(open.Topic);
        });
        Receive<MeshProtocol.OpenTopics>(open =>
        {
            foreach (var topic in open.Topics) _channels[topic.ToString()] = open.Channel;
            Update([.. open.Topics]);
        });
        Receive<MeshProtocol.CloseTopic>(close =>
        {
            if (!_channels.TryGetValue(close.Topic.ToString(), out var channel) || !channel.Equals(close.Channel)) return;   // a successor has it
            _channels.Remove(close.Topic.ToString());
            Update(close.Topic);
        });
        Receive<MeshProtocol.SetPolicy>(set =>
        {
            if (set.Policy == TopicPolicy.Everyone) _policies.Remove(set.Topic.ToString());   // the default: nothing to remember
            else _policies[set.Topic.ToString()] = set.Policy;
            Update(set.Topic);
        });
        Receive<MeshProtocol.SetDormant>(set =>
        {
            if (set.Dormant ? _dormant.Add(set.Topic.ToString()) : _dormant.Remove(set.Topic.ToString())) Update(set.Topic);
        });
        Receive<MeshProtocol.SetRelay>(set => _relay = set.Access);
        Receive<MeshProtocol.OfferToPool>(offer => TellSessions(new MeshProtocol.Offer([offer.Topic.ToString()])));
        Receive<MeshProtocol.Watch>(_ =>
        {
            _watcher = Sender;
            _watcher.Tell(new MeshProtocol.TopicsOpened([.. _channels.Keys.Select(topic => ContentHash.Parse(topic))]));
        });
    }

    private void ReceiveSessions()
    {
        Receive<Accepted>(OnAccepted);
        Receive<MeshProtocol.Admit>(OnAdmit);
        Receive<MeshProtocol.RoundTripMeasured>(measured =>
        {
            if (_sessions.TryGetValue(SenderId, out var session) && session.Info is { } info) session.Info = info with { RoundTrip = measured.RoundTrip };
        });
        Receive<MeshProtocol.PeerNoted>(noted =>
        {
            if (_sessions.TryGetValue(SenderId, out var session) && session.Info is { } info) session.Info = info with { Note = noted.Note };
        });
        Receive<MeshProtocol.RoomChanged>(OnRoomChanged);
        Receive<MeshProtocol.SessionEnded>(OnSessionEnded);
        Receive<MeshProtocol.ProbePeer>(probe =>
        {
            foreach (var connection in _pool.Of(probe.KeyId)) _sessions[connection.Peer].Actor.Tell(new MeshProtocol.Probe());
        });
        Receive<NetworkChanged>(_ => OnNetworkChanged());
    }

    /// <summary>Listen there. Answered by <see cref="Listening"/>, or by a <see cref="Status.Failure"/> with a <see cref="TransportException"/>.</summary>
    internal sealed record Listen(Uri Address);

    /// <summary>Connections are accepted there.</summary>
    internal sealed record Listening(Uri Address);

    /// <summary>Somebody has connected: at a listener, or through a relay.</summary>
    internal sealed record Accepted(IFrameConnection Connection, bool IsThroughDoor = false);

    private sealed record DialTick(PeerAddress Address);

    private sealed record QueueTick
    {
        public static readonly QueueTick Instance = new();
    }

    private sealed record NetworkChanged
    {
        public static readonly NetworkChanged Instance = new();
    }

    private sealed record Dialled(PeerAddress Address, DialledConnection Connection);

    private sealed record DialFailed(PeerAddress Address, string Why);

    private sealed class Session(IActorRef actor, PeerAddress? dialled)
    {
        public IActorRef Actor => actor;
        public PeerAddress? Dialled => dialled;
        public MeshProtocol.PeerInfo? Info { get; set; }
        public bool IsRefusedHere { get; set; }
        public Dictionary<ContentHash, MeshProtocol.RefusedObject> NoRoomFor { get; } = [];
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <inheritdoc/>
    protected override void PostStop()
    {
        _stopping.Cancel();
        _network.Dispose();
        // The one place that waits: whoever has seen the node stop may listen on its ports again.
        _listeners.Close(ListenersStop);
    }

    // A session that dies of our own bug takes its connection with it, and nobody else's.
    /// <inheritdoc/>
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(failure =>
    {
        _log.Error(failure, "A session failed");
        return Directive.Stop;
    });

    private TimeSpan Now => Stopwatch.GetElapsedTime(_started);

    private PeerId SenderId => new(Sender.Path.Name);

    private void OnListen(Uri address)
    {
        if (!_setup.Transports.TryGetValue(address.Scheme, out var transport))
        {
            Sender.Tell(new Status.Failure(new TransportException($"cannot listen on {address}: no transport for '{address.Scheme}://', use one of {Schemes}")));
            return;
        }
        var (self, sender) = (Self, Sender);
        _listeners.Open(transport, address, connection => self.Tell(new Accepted(connection)))
            .PipeTo(sender, self, listener => new Listening(listener.Address), failure => new Status.Failure((failure as AggregateException)?.InnerException ?? failure));
    }

    // Channel, policy and whether it sleeps are told in any order; what sessions see is the three together.
    private void Update(params IReadOnlyList<ContentHash> ids)
    {
        bool none = _topics.Count == 0;
        var (changed, opened, closed) = (new Dictionary<string, CarriedTopic?>(StringComparer.Ordinal), new List<ContentHash>(), new List<ContentHash>());
        foreach (var id in ids)
        {
            string topic = id.ToString();
            _topics.TryFind(topic, out var before);
            var policy = _dormant.Contains(topic) ? TopicPolicy.Nobody : _policies.GetValueOrDefault(topic, TopicPolicy.Everyone);
            var now = _channels.TryGetValue(topic, out var channel) ? new CarriedTopic(channel, policy, before?.Rank ?? ++_topicNumber) : null;
            if (before == now || !changed.TryAdd(topic, now)) continue;
            if (before is null) opened.Add(id);
            if (now is null) closed.Add(id);
        }
        if (changed.Count == 0) return;
        _topics = _topics.With(changed.Select(c => (c.Key, c.Value)));
        TellSessions(new MeshProtocol.TopicsChanged(_topics, [.. changed.Keys]));
        if (opened.Count > 0) _watcher.Tell(new MeshProtocol.TopicsOpened(opened));
        foreach (var id in closed) _watcher.Tell(new MeshProtocol.TopicClosed(id));
        if (none && _topics.Count > 0) foreach (var (address, target) in _targets.All) if (target.IsKept) Serve(address);
    }

    private void TellSessions(object message)
    {
        foreach (var session in _sessions.Values) session.Actor.Tell(message);
    }

    private void OnAddPeer(MeshProtocol.AddPeer add)
    {
        if (!_targets.Keep(add.Address)) return;
        if (_targets.All[add.Address].Session is { } session) _sessions[session].Actor.Tell(new MeshProtocol.OfferAll());
        else Serve(add.Address);
    }

    private void OnUnblock(MeshProtocol.Unblock unblock)
    {
        _pool.Unblock(unblock.KeyId);
        _watcher.Tell(new MeshProtocol.Unblocked(unblock.KeyId));
        foreach (var address in _targets.All.Keys.Where(a => a.KeyId == unblock.KeyId.Hash).ToList()) Serve(address);
    }

    private void OnBlock(MeshProtocol.Block block)
    {
        foreach (var connection in _pool.Block(block.KeyId)) Close(connection.Peer, new(RejectCode.Declined, "the peer is blocked here"));
    }

    private void OnConnect(MeshProtocol.Connect connect)
    {
        string topic = connect.Topic.ToString();
        var candidate = connect.Candidate;
        if (_pool.Blocked.Contains(candidate.KeyId) || !Uri.TryCreate(candidate.Address, UriKind.Absolute, out var endpoint) || !_setup.Transports.ContainsKey(endpoint.Scheme))
        {
            _watcher.Tell(new MeshProtocol.ConnectFailed(connect.Topic, candidate));
            return;
        }
        var there = _pool.Of(candidate.KeyId).Where(c => !connect.Fresh || c.Dialled == candidate.Address).ToList();
        if (there.Count > 0)
        {
            foreach (var connection in there) _sessions[connection.Peer].Actor.Tell(new MeshProtocol.Offer([topic]));
            return;
        }
        var address = new PeerAddress(candidate.KeyId.Hash, endpoint);
        var target = _targets.Want(address, topic);
        target.IsNamed |= !connect.IsQuiet;
        if (target.Session is { } session && _sessions.TryGetValue(session, out var serving)) serving.Actor.Tell(new MeshProtocol.Offer([topic]));
        else Serve(address);
    }

    // Has the address dialled, unless it is connected, waits for its turn, or there is nothing to talk about. One that was named is dialled once before
    // there is: whoever starts a node with an address is about to open something.
    private void Serve(PeerAddress address)
    {
        if (!_targets.All.TryGetValue(address, out var target) || target.IsDialling || target.Session is not null) return;
        if (_topics.Count == 0 && !(target.IsKept && target.Failures == 0)) return;
        if (!_setup.Transports.ContainsKey(address.Endpoint.Scheme))
        {
            _log.Error("Cannot dial {0}: no transport for '{1}://', use one of {2}", address, address.Endpoint.Scheme, Schemes);
            return;
        }
        if (WhyNotDialled(address) is { } why)
        {
            Failed(address, new(RejectCode.Declined, why), why, isRefusedHere: true);
            return;
        }
        target.IsDialling = true;
        Timers.Cancel(address);
        _dials.Add(address);
        DialWaiting();
    }

    private string? WhyNotDialled(PeerAddress address)
    {
        if (_targets.Own.Contains(address)) return "this is the node itself";
        return _pool.Blocked.Contains(new(address.KeyId)) ? "the peer is blocked here" : null;
    }

    private void DialWaiting()
    {
        while (_dials.TryTake(Now, out var address))
        {
            DialledConnection.DialAsync(_setup.Transports[address.Endpoint.Scheme], address.Endpoint, _stopping.Token).PipeTo(
                Self, success: connection => new Dialled(address, connection), failure: why => new DialFailed(address, why.Message));
        }
        var now = Now;   // by a later look it could be over, and a timer takes no time that is
        if (_dials.NextAt(now) is { } at) Timers.StartSingleTimer(nameof(QueueTick), QueueTick.Instance, at - now);
    }

    private static void Refuse(IFrameConnection connection, string why)
    {
        connection.Start(ActorRefs.Nobody);
        connection.Close(why);
    }

    private void OnDialled(Dialled dialled)
    {
        _dials.Done();
        var target = _targets.All[dialled.Address];
        target.IsDialling = false;
        target.Session = StartSession(dialled.Connection.Take(), dialled.Address, target, Door.IsDoor(dialled.Address.Endpoint));
        DialWaiting();
    }

    private void OnDialFailed(DialFailed failed)
    {
        _dials.Done();
        _log.Info("Peer {0}: {1}", failed.Address, failed.Why);
        Failed(failed.Address, null, failed.Why);
        DialWaiting();
    }

    private void Failed(PeerAddress address, Reject? why, string detail, bool isRefusedHere = false)
    {
        var target = _targets.All[address];
        bool isOwn = _targets.Own.Contains(address);
        bool isMissed = _topics.Count > 0 && (target.IsKept || (target.IsNamed && !isOwn)) && _pool.Of(new(address.KeyId)).Count == 0;
        if (isMissed) Context.System.EventStream.Publish(new MeshProtocol.PeerFailed(address, why, detail) { IsRefusedHere = isRefusedHere });
        target.IsDialling = false;
        foreach (string topic in target.Topics) _watcher.Tell(new MeshProtocol.ConnectFailed(ContentHash.Parse(topic), new(new(address.KeyId), address.Endpoint.OriginalString)));
        target.Topics.Clear();
        if (!target.IsKept) _targets.Remove(address);
        else if (!isOwn) Timers.StartSingleTimer(address, new DialTick(address), _targets.PauseAfter(++target.Failures));
    }

    private void OnAccepted(Accepted accepted)
    {
        var connection = accepted.Connection;
        if (_inbound >= _setup.Settings.SessionsMax)
        {
            _log.Info("The connection from {0} is refused: there are {1} sessions already", connection.Remote, _inbound);
            SyncMetrics.ConnectionRefused("too many sessions");
            Refuse(connection, "too many sessions");
            return;
        }
        _inbound++;
        StartSession(connection, null, null, accepted.IsThroughDoor);
    }

    private PeerId StartSession(IFrameConnection connection, PeerAddress? dialled, DialTarget? why, bool isThroughDoor)
    {
        // An original hangs up when it does not share the topic that it is asked for first: the next time another one is.
        string first = why is null ? "" : why.Topics.FirstOrDefault() ?? (_topics.Count == 0 ? "" : _topics.Names.OrderBy(t => t, StringComparer.Ordinal).ElementAt(why.NextTopic % _topics.Count));
        var wanted = why is null || why.IsKept ? null : why.Topics.ToArray();
        var id = new PeerId($"session-{++_sessionNumber}");
        var setup = new SessionSetup(
            connection, Self, _watcher, _setup.Handshake, _instance, _setup.Random, _setup.Settings, _topics, dialled, first, wanted, _relay)
        {
            TakesIntroductions = _setup.TakesIntroductions, IsThroughDoor = isThroughDoor,
        };
        _sessions[id] = new(Context.ActorOf(PeerSessionActor.Props(setup), id.Text), dialled);
        return id;
    }

    private void OnAdmit(MeshProtocol.Admit admit)
    {
        if (!_sessions.TryGetValue(SenderId, out var session)) return;
        if (session.Dialled is { } dialled && _pool.IsSelf(admit.KeyId, admit.Instance)) _targets.Own.Add(dialled);
        switch (_pool.Admit(new(SenderId, admit.KeyId, admit.Instance, session.Dialled?.Endpoint.OriginalString, Now) { IsThroughDoor = admit.IsThroughDoor }))
        {
            case PoolVerdict.Kept(var replaced):
                _lostByMove.Remove(admit.KeyId);
                session.Info = new(Sender.Path.Name, admit.KeyId, admit.Kind, admit.Remote, session.Dialled is null, null);
                Sender.Tell(new MeshProtocol.Admitted());
                if (replaced is { } old) Replace(old, SenderId, "a newer connection to the same node serves both ways");
                break;
            case PoolVerdict.Duplicate(var other):
                _sessions[other].Actor.Tell(new MeshProtocol.Probe());   // whoever dials again may have lost it
                Replace(SenderId, other, "another connection to the same node serves both ways");
                break;
            case PoolVerdict.Refused(var why): Close(SenderId, why); break;
        }
    }

    private void OnRoomChanged(MeshProtocol.RoomChanged changed)
    {
        if (!_sessions.TryGetValue(SenderId, out var session)) return;
        if (changed.Limit is { } limit) session.NoRoomFor[changed.Id] = new(changed.Id, limit);
        else session.NoRoomFor.Remove(changed.Id);
    }

    // What was wanted of the one is wanted of the other.
    private void Replace(PeerId gone, PeerId stays, string why)
    {
        foreach (var address in _targets.ServedBy(gone))
        {
            var target = _targets.All[address];
            _sessions[stays].Actor.Tell(target.IsKept ? new MeshProtocol.OfferAll() : new MeshProtocol.Offer([.. target.Topics]));
        }
        _targets.Move(gone, stays);
        if (_sessions.TryGetValue(gone, out var session)) session.Info = null;
        Close(gone, new(RejectCode.Declined, why));
    }

    private void Close(PeerId peer, Reject why)
    {
        if (!_sessions.TryGetValue(peer, out var session)) return;
        session.IsRefusedHere = true;
        session.Actor.Tell(new MeshProtocol.CloseSession(why, IsFault: false));
    }

    private void OnSessionEnded(MeshProtocol.SessionEnded ended)
    {
        var id = SenderId;
        _pool.Remove(id);
        if (!_sessions.Remove(id, out var session)) return;
        if (session.Dialled is null) _inbound--;
        foreach (var address in _targets.ServedBy(id)) OnLost(address, ended, session.IsRefusedHere);
        // That this machine has another address now is not the peer's fault.
        if (ended.Why?.Code != RejectCode.TimedOut || Now - _movedAt >= MoveLasts || session.Info is not { } lost) return;
        _watcher.Tell(new MeshProtocol.Unblocked(lost.KeyId));
        if (_lostByMove.Count < _setup.Settings.SessionsMax) _lostByMove.Add(lost.KeyId);
    }

    // Between two networks a machine is often in none, for seconds or for days: whoever was lost then, or is to be connected always, is dialled again at once.
    private void OnNetworkChanged()
    {
        _movedAt = Now;
        TellSessions(new MeshProtocol.Probe());
        foreach (var key in _lostByMove) _watcher.Tell(new MeshProtocol.Unblocked(key));
        foreach (var (address, target) in _targets.All.ToList()) if (target.IsKept) Serve(address);
    }

    private void OnLost(PeerAddress address, MeshProtocol.SessionEnded ended, bool isRefusedHere)
    {
        var target = _targets.All[address];
        target.Session = null;
        if (ended.WasOfUse)
        {
            target.Topics.Clear();   // who joined them has left them, and discovery knows
            target.Failures = 0;
            if (target.IsKept) Timers.StartSingleTimer(address, new DialTick(address), _targets.PauseAfter(0));
            else _targets.Remove(address);
            return;
        }
        // Topics that an original declines are tried in turn without delay; only a whole round of them counts as a failure.
        if (ended.Why?.Code == RejectCode.Declined && !isRefusedHere && target.IsKept && ++target.NextTopic % Math.Max(1, _topics.Count) != 0)
        {
            Context.System.EventStream.Publish(new MeshProtocol.PeerFailed(address, ended.Why, ended.Why.Value.Detail));
            Timers.StartSingleTimer(address, new DialTick(address), NextTopicAfter);
            return;
        }
        Failed(address, ended.Why, ended.Why?.Detail ?? "closed by the remote", isRefusedHere);
    }

    private static readonly TimeSpan ListenersStop = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MoveLasts = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan NextTopicAfter = TimeSpan.FromMilliseconds(50);

    private string Schemes => string.Join(", ", _setup.Transports.Keys.Order(StringComparer.Ordinal).Select(s => s + "://"));
}

/// <summary>Parts and settings of a mesh.</summary>
/// <param name="Handshake">Our identity and key agreements.</param>
/// <param name="Random">Randomness for handshakes and jitter.</param>
/// <param name="Transports">Transports by address scheme.</param>
/// <param name="Settings">Bounds and paces.</param>
public sealed record MeshSetup(HandshakeSettings Handshake, IRandomSource Random, IReadOnlyDictionary<string, ITransport> Transports, MeshSettings Settings)
{
    /// <summary>Whether peers are told that this node takes introductions.</summary>
    internal bool TakesIntroductions { get; init; }
}
