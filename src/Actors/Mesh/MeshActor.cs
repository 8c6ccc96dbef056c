using System.Collections.Immutable;
using System.Diagnostics;
using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Transport;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Connection manager of a node. Listens, dials peers, and starts one session actor for each connection.</summary>
/// <remarks>
/// The <see cref="Dialler"/> decides when to dial and which connections to close.
/// The mesh also tracks the topics that the node syncs, in <see cref="MeshTopics"/>. It sends every change of an offered topic to the sessions of peers.
/// The session of a logged-in device hears only of its own topics, through <see cref="LoginTopics"/>.
/// </remarks>
internal sealed class MeshActor : HandlerActor, IWithTimers
{
    private readonly MeshSetup _setup;
    private readonly NodeInstance _instance;
    private readonly Dialler _dialler;
    private readonly SmallLogs? _logs;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly MeshSessions _sessions;
    private readonly Listeners _listeners = new();
    private readonly MeshTopics _topics;
    // The sessions of peers that wait until the stored objects are listed. Otherwise this node would decline objects that it has.
    private readonly List<IActorRef> _heldSessions = [];
    private readonly HashSet<string> _versionWarnings = [];
    private readonly CancellationTokenSource _stopping = new();
    private readonly NetworkMonitor _network;
    private IActorRef _watcher = ActorRefs.Nobody;
    private RelayAccess? _relay;
    private IActorRef? _presence;
    private long _sessionNumber;
    private int _runningListings;
    private bool _hasListed, _hasListedHidden;

    /// <summary>Returns the props that start a node's mesh.</summary>
    public static Props Props(MeshSetup setup) => Akka.Actor.Props.Create(() => new MeshActor(setup));

    /// <summary>Creates the actor. Start it through <see cref="Props"/> instead of calling this constructor.</summary>
    public MeshActor(MeshSetup setup)
    {
        ActorNote.Begin(Context, "listens, dials, pools connections, knows what is carried");
        (_setup, _topics, _sessions) = (setup, new(setup.Logins), new(setup.Logins, setup.Settings));
        _instance = NodeInstance.Make(setup.Random);
        _dialler = new(setup.Handshake.Own.KeyId, _instance, setup.Settings.Dialling, setup.Random);
        _network = new(Self);
        _logs = setup.Journal is { } journal ? new(journal) : null;
        ReceiveTopics();
        ReceiveUnsharedTopics();
        ReceiveStoredTopics();
        ReceiveSessions();
        ReceiveVisits();
        Receive<MeshProtocol.AddPeer>(OnAddPeer);
        Receive<MeshProtocol.ForgetPeer>(forget => _dialler.Forget(forget.KeyId));
        Receive<MeshProtocol.Block>(block => _dialler.Block(block.KeyId));
        Receive<MeshProtocol.Unblock>(unblock => _dialler.Unblock(unblock.KeyId, Now));
        Receive<MeshProtocol.Connect>(OnConnect);
        Receive<MeshProtocol.LeaveTopic>(leave => { if (_sessions.TryFind(leave.Peer, out var session)) session.Actor.Tell(leave); });
        Receive<MeshProtocol.GetPeers>(_ => OnGetPeers());
        Receive<Listen>(listen => OnListen(listen.Address));
        Receive<DialTick>(_ => _dialler.TimerFired(Now));
        Receive<Dialled>(OnDialled);
        Receive<DialFailed>(OnDialFailed);
        Receive<object>(TryHandlePresence);
    }

    private void ReceiveTopics()
    {
        Receive<MeshProtocol.OpenTopic>(open =>
        {
            _topics.Open([open.Topic], open.Channel, _ => open.IsQuiet);
            UpdateTopics(open.Topic);
        });
        Receive<MeshProtocol.OpenTopics>(open =>
        {
            _topics.Open(open.Topics, open.Channel, id => open.Quiet?.Contains(id) == true, open.OnlyIfClosed);
            UpdateTopics(open.Topics);
        });
        Receive<MeshProtocol.CloseTopic>(close => { if (_topics.TryClose(close.Topic, close.Channel)) UpdateTopics(close.Topic); });
        Receive<MeshProtocol.SetPolicy>(set =>
        {
            _topics.SetPolicy(set.Topic, set.Policy);
            UpdateTopics(set.Topic);
        });
        Receive<MeshProtocol.SetPolicies>(set =>
        {
            foreach (var (id, policy) in set.Policies) _topics.SetPolicy(id, policy);
            UpdateTopics(set.Policies.Select(one => one.Topic));
        });
        Receive<MeshProtocol.SetDormant>(set =>
        {
            _topics.SetDormant(set.Topic, set.Dormant);
            UpdateTopics(set.Topic);
        });
        Receive<MeshProtocol.SetRelay>(set => _relay = set.Access);
        Receive<MeshProtocol.SetMembers>(set =>
        {
            _sessions.Members = set.Keys;
            Send(_sessions.Peers.Where(session => session.Info is { } peer && set.Added.Contains(peer.KeyId)), new MeshProtocol.AskRelayAgain());
        });
        Receive<MeshProtocol.OfferToPool>(offer => Send(_sessions.Peers, new MeshProtocol.Offer([offer.Topic.ToString()])));
        Receive<MeshProtocol.Watch>(_ =>
        {
            _watcher = Sender;
            var discoverable = _topics.Offered.Unrestricted.Concat(_topics.Offered.Restricted).Where(topic => topic.Value.IsAnnounced);
            _watcher.Tell(new MeshProtocol.TopicsOpened([.. discoverable.Select(topic => ContentHash.Parse(topic.Key))]));
        });
    }

    private void ReceiveUnsharedTopics()
    {
        Receive<MeshProtocol.SetSharingSource>(set => _topics.SharingSource = set);
        Receive<MeshProtocol.JoinedById>(joined => _topics.SharingSource?.Source.Tell(joined));
        Receive<MeshProtocol.SetUnshared>(set =>
        {
            foreach (var (id, isUnshared) in set.Topics) _topics.SetUnshared(id, isUnshared);
            UpdateTopics(set.Topics.Select(one => one.Topic));
        });
    }

    // Registers the handlers for an app's server, which reads objects and allow lists from the store only when it needs them.
    private void ReceiveStoredTopics()
    {
        Receive<MeshProtocol.SetPolicySource>(set => _topics.PolicySource = set.Source);
        Receive<MeshProtocol.SetStoredChannel>(set => UpdateTopics(_topics.SetStoredChannel(set.Channel)));
        Receive<MeshProtocol.ListStored>(ListStored);
        Receive<MeshProtocol.StoredListed>(_ =>
        {
            if (--_runningListings > 0) return;
            foreach (var session in _heldSessions) session.Tell(new MeshProtocol.Admitted());
            _heldSessions.Clear();
        });
    }

    private void ListStored(MeshProtocol.ListStored list)
    {
        if (_topics.PolicySource is not { } source || (list.WithHidden ? _hasListedHidden : _hasListed)) return;
        _hasListed = true;
        _hasListedHidden |= list.WithHidden;
        _runningListings++;
        source.Tell(list);
    }

    private void ReceiveSessions()
    {
        Receive<Accepted>(OnAccepted);
        Receive<MeshProtocol.Admit>(OnAdmit);
        Receive<MeshProtocol.RoundTripMeasured>(measured =>
        {
            if (_sessions.TryFind(SenderId, out var session) && session.Info is { } info) session.Info = info with { RoundTrip = measured.RoundTrip };
        });
        Receive<MeshProtocol.PeerNoted>(noted =>
        {
            if (_sessions.TryFind(SenderId, out var session) && session.Info is { } info) session.Info = info with { Note = noted.Note };
        });
        Receive<MeshProtocol.RoomChanged>(OnRelayCapacityChanged);
        Receive<MeshProtocol.SessionEnded>(OnSessionEnded);
        Receive<MeshProtocol.ProbePeer>(probe => _dialler.ProbeSessions(probe.KeyId));
        Receive<NetworkMonitor.Changed>(_ => _dialler.Woken(Now));
    }

    // Registers the handlers for attachment transfers.
    // A request identifies a peer by its key, and is passed to that peer's sessions, which hold the transfer state.
    private void ReceiveVisits()
    {
        Receive<VisitProtocol.GetSources>(get =>
        {
            var sessions = get.TakingPartIn is { } id ? _sessions.Of(id.ToString()) : _sessions.Peers;
            var sources = sessions.Where(session => session is { Info: not null, AttachmentKey: not null });
            var replies = sources.Select(session => AskAsync(session.Actor, get, new VisitProtocol.Sources([]))).ToArray();
            Task.WhenAll(replies).PipeTo(Sender, success: all => new VisitProtocol.Sources([.. all.SelectMany(some => some.Peers)]));
        });
        Receive<VisitProtocol.Look>(poll =>
        {
            // A peer can have several sessions, but all polls of one transfer must reach the same session. So always ask the oldest.
            // After a timeout, the caller gets an empty transfer state and polls again.
            if (_sessions.WithAttachments(poll.Peer).FirstOrDefault() is not { } oldest) Sender.Tell(new VisitProtocol.Seen(null));
            else AskAsync(oldest.Actor, poll, new VisitProtocol.Seen(new Visit())).PipeTo(Sender);
        });
        Receive<VisitProtocol.EndVisit>(end => Send(_sessions.WithAttachments(end.Peer), end));
    }

    /// <summary>
    /// Asks the mesh to listen on an address. The reply is <see cref="Listening"/>, or a <see cref="Status.Failure"/> with a
    /// <see cref="TransportException"/>.
    /// </summary>
    internal sealed record Listen(Uri Address);

    /// <summary>Reply to <see cref="Listen"/>: the mesh accepts connections on this address.</summary>
    internal sealed record Listening(Uri Address);

    /// <summary>Reports an inbound connection, either from a listener or through a blind relay.</summary>
    internal sealed record Accepted(IFrameConnection Connection, bool IsRelayed = false);

    /// <summary>
    /// Tells the sessions for which objects this node tracks presence (who is online).
    /// <paramref name="Changed"/> is the object that was just added or removed.
    /// </summary>
    internal sealed record PresenceTopicsChanged(ImmutableHashSet<string> Topics, string Changed);

    private sealed record DialTick;

    private sealed record Dialled(Destination Destination, DialledConnection Connection);

    private sealed record DialFailed(Destination Destination, string Reason);

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <inheritdoc/>
    protected override bool AroundReceive(Receive receive, object message)
    {
        bool handled = base.AroundReceive(receive, message);
        while (_dialler.TryTake(out var effect)) Execute(effect);
        return handled;
    }

    /// <inheritdoc/>
    protected override void PostStop()
    {
        _stopping.Cancel();
        _network.Dispose();
        // Block until the listeners have closed, so that the ports can be reused as soon as the node has stopped.
        _listeners.Close(ListenerStopTimeout);
    }

    // A session that throws is stopped, which closes only its own connection.
    // The presence actor is resumed instead, because it could not rebuild its state after a restart.
    /// <inheritdoc/>
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(failure =>
    {
        bool isPresence = Sender.Equals(_presence);
        _log.Error(failure, isPresence ? "Presence failed" : "A session failed");
        return isPresence ? Directive.Resume : Directive.Stop;
    });

    private PeerId SenderId => new(Sender.Path.Name);

    private void Execute(DialEffect effect)
    {
        switch (effect)
        {
            case DialEffect.Admit(var id) when _runningListings > 0 && !_sessions[id].IsLogin: _heldSessions.Add(_sessions[id].Actor); break;
            case DialEffect.Admit(var id): _sessions[id].Actor.Tell(new MeshProtocol.Admitted()); break;
            case DialEffect.ArmTimer(var after): Timers.StartSingleTimer(nameof(DialTick), new DialTick(), after); break;
            case DialEffect.Close(var id, var reason):
                _sessions[id].Info = null;
                _sessions[id].Actor.Tell(new MeshProtocol.CloseSession(reason, IsFault: false));
                break;
            case DialEffect.Dial(var destination):
                DialledConnection.DialAsync(_setup.Transports[destination.Endpoint.Scheme], destination.Endpoint, _stopping.Token)
                    .PipeTo(Self, success: connection => new Dialled(destination, connection), failure: reason => new DialFailed(destination, reason.Message));
                break;
            case DialEffect.Offer(var id, null): _sessions[id].Actor.Tell(new MeshProtocol.OfferAll()); break;
            case DialEffect.Offer(var id, { } topics): _sessions[id].Actor.Tell(new MeshProtocol.Offer(topics)); break;
            case DialEffect.Probe(var id): _sessions[id].Actor.Tell(new MeshProtocol.Probe()); break;
            case DialEffect.Reachable(var key): _watcher.Tell(new MeshProtocol.Unblocked(key)); break;
            // Do not report a failed connection while the node has no objects to sync. All peers are dialled again when the first object is opened.
            case DialEffect.ReportFailure when _topics.Offered.Count == 0: break;
            case DialEffect.ReportFailure(var destination, var reason, var detail, var isRefusedHere) failure:
                var failed = new MeshProtocol.PeerFailed(PeerAddress.Of(destination), reason, detail);
                Context.System.EventStream.Publish(failed with { IsRefusedHere = isRefusedHere, IsReplaced = failure.IsReplaced });
                break;
            case DialEffect.TopicUnreachable(var destination, var topic):
                _watcher.Tell(new MeshProtocol.ConnectFailed(ContentHash.Parse(topic), new(destination.KeyId, destination.Endpoint.OriginalString)));
                break;
            default: throw new UnreachableException(effect.GetType().Name);   // Every new effect needs a case above.
        }
    }

    private void OnGetPeers()
    {
        var admitted = from session in _sessions.All
                       where session.Info is not null
                       select session.Info! with { NoRoomFor = session.RefusedObjects.Values.ToArray() };
        Sender.Tell(new MeshProtocol.Peers(admitted.ToArray(), _listeners.Addresses, _dialler.Blocked.ToArray()));
    }

    private void OnListen(Uri address)
    {
        if (!_setup.Transports.TryGetValue(address.Scheme, out var transport))
        {
            string reason = $"cannot listen on {address}: no transport for '{address.Scheme}://', use one of {Schemes}";
            Sender.Tell(new Status.Failure(new TransportException(reason)));
            return;
        }
        var (self, sender) = (Self, Sender);
        _listeners.Open(transport, address, connection => self.Tell(new Accepted(connection))).PipeTo(
            sender,
            self,
            success: listener => new Listening(listener.Address),
            failure: reason => new Status.Failure((reason as AggregateException)?.InnerException ?? reason));
    }

    // Tells sessions, discovery and the dialler what has changed in these topics.
    private void UpdateTopics(params IEnumerable<ContentHash> ids)
    {
        bool hadNoTopics = !_topics.HasShared, isOffered = false;
        var changes = _topics.Update(ids);
        if (changes.Count == 0) return;
        List<ContentHash> opened = [], closed = [];
        foreach (var (id, before, current) in changes)
        {
            bool wasDiscoverable = before is { IsAnnounced: true }, isDiscoverable = current is { IsAnnounced: true };
            if (isDiscoverable != wasDiscoverable) (isDiscoverable ? opened : closed).Add(id);
            isOffered |= isDiscoverable && (!wasDiscoverable || current!.Policy != before!.Policy);
        }
        Send(_sessions.Peers, new MeshProtocol.TopicsChanged(_topics.Offered, [.. changes.Select(change => change.Id.ToString())]));
        if (opened.Count > 0) _watcher.Tell(new MeshProtocol.TopicsOpened(opened));
        foreach (var id in closed) _watcher.Tell(new MeshProtocol.TopicClosed(id));
        if (isOffered) _dialler.TopicsOpened(areFirst: hadNoTopics, Now);
    }

    private static void Send(IEnumerable<MeshSession> sessions, object message)
    {
        foreach (var session in sessions) session.Actor.Tell(message);
    }

    private void OnAddPeer(MeshProtocol.AddPeer add)
    {
        string scheme = add.Address.Endpoint.Scheme;
        if (_setup.Transports.ContainsKey(scheme)) _dialler.AddPersistent(add.Address.ToDestination(), Now);
        else _log.Error("Cannot dial {0}: no transport for '{1}://', use one of {2}", add.Address, scheme, Schemes);
    }

    private void OnConnect(MeshProtocol.Connect connect)
    {
        var (topic, candidate, isFresh) = connect;
        if (Uri.TryCreate(candidate.Address, UriKind.Absolute, out var endpoint) && _setup.Transports.ContainsKey(endpoint.Scheme))
            _dialler.RequestTopic(new(candidate.KeyId, endpoint), topic.ToString(), isFresh, connect.IsQuiet, Now);
        else _watcher.Tell(new MeshProtocol.ConnectFailed(topic, candidate));
    }

    private void OnDialled(Dialled dialled)
    {
        var (id, connection) = (NextSessionId(), dialled.Connection.Take());
        if (_dialler.Connected(dialled.Destination, id, Now) is { } target)
            StartSession(id, connection, target, RelayedAddress.IsDoor(dialled.Destination.Endpoint));
        else connection.Refuse("not needed any more");
    }

    private void OnDialFailed(DialFailed failed)
    {
        _log.Info("Peer {0}: {1}", PeerAddress.Of(failed.Destination), failed.Reason);
        _dialler.Failed(failed.Destination, failed.Reason, Now);
    }

    private void OnAccepted(Accepted accepted)
    {
        var connection = accepted.Connection;
        bool hasMadeRoom = TryEvictStranger();
        if (!hasMadeRoom && _sessions.ReachedLimit(connection is ILoginConnection) is { } limit)
        {
            _log.Info("The connection from {0} is refused: there are {1} sessions already", connection.Remote, limit);
            SyncMetrics.ConnectionRefused("too many sessions");
            connection.Refuse("too many sessions");
            return;
        }
        var id = NextSessionId();
        _dialler.Accepted(id);
        StartSession(id, connection, null, accepted.IsRelayed);
    }

    // A new connection may be a member's or a guest's, so strangers must not keep all places of a members-only relay.
    private bool TryEvictStranger()
    {
        // The listeners refuse at their own limit, and an evicted connection takes a moment to close. So an eighth of their places is kept free.
        int places = Math.Min(_setup.Settings.SessionsMax, _setup.InboundMax - (_setup.InboundMax / 8));
        if (_sessions.TakeOldestStranger(places) is not { } stranger) return false;
        stranger.Actor.Tell(new MeshProtocol.CloseSession(new(RejectCode.TimedOut, "the relay needs this place for its members"), IsFault: false));
        return true;
    }

    private PeerId NextSessionId() => new($"session-{++_sessionNumber}");

    private void StartSession(PeerId id, IFrameConnection connection, DialTarget? target, bool isRelayed)
    {
        var setup = new SessionSetup(connection, Self, _watcher, _setup.Handshake, _instance, _setup.Random, _setup.Settings, _topics.Offered, _relay)
        {
            Dialled = target is null ? null : PeerAddress.Of(target.Where),
            Wanted = [.. target?.Topics ?? []],
            WantsAll = target is { IsPersistent: true },
            Declined = [.. target?.DeclinedTopics ?? []],
            TakesIntroductions = _setup.TakesIntroductions,
            TakesPresence = _setup.TakesPresence,
            Rank = _setup.Rank,
            PresenceTopics = _setup.Logins.PresenceTopics,
            HasHiddenTopics = _topics.PolicySource is not null,
            PeerEvents = _setup.Joins,
            Journal = _setup.Journal,
            IsRelayed = isRelayed,
        };
        // A connection from a user who logged in to the host app only syncs. It takes no part in peer exchange, discovery or relay hosting.
        bool isLogin = connection is ILoginConnection;
        if (isLogin)
        {
            setup = setup with
            {
                Watcher = ActorRefs.Nobody, Relay = null, TakesIntroductions = false, Rank = CopyRank.Listening,
                Topics = CarriedTopics.None, Logins = _setup.Logins, Logs = _logs,
            };
        }
        _sessions.Add(id, new(Context.StartActor(PeerSessionActor.Props(setup), id.Text), isInbound: target is null, isLogin));
    }

    private void OnAdmit(MeshProtocol.Admit admit)
    {
        if (!_sessions.TryFind(SenderId, out var session)) return;
        // Record the peer's details now. If the dialler decides below not to keep the connection, they are cleared again.
        session.Info = new(Sender.Path.Name, admit.KeyId, admit.Kind, admit.Remote, session.IsInbound, null);
        if (admit.Kind == PeerKind.Native) _sessions.AddWithAttachments(session, admit.KeyId);
        // The allow list of a hidden collection names this node's key, so another node with that key may sync it.
        bool hasOwnKey = !session.IsLogin && admit.KeyId == _setup.Handshake.Own.KeyId && admit.Instance != _instance;
        if (hasOwnKey) ListStored(new(WithHidden: true));
        _dialler.Identified(SenderId, admit.KeyId, admit.Instance, admit.IsThroughDoor, Now);
    }

    private void OnRelayCapacityChanged(MeshProtocol.RoomChanged changed)
    {
        if (!_sessions.TryFind(SenderId, out var session)) return;
        if (changed.Limit is { } limit) session.RefusedObjects[changed.Id] = new(changed.Id, limit);
        else session.RefusedObjects.Remove(changed.Id);
    }

    private void OnSessionEnded(MeshProtocol.SessionEnded ended)
    {
        if (_sessions.TryFind(SenderId, out var session) && session.IsInbound) WarnOfOtherVersion(ended.End.Why);
        if (_sessions.Remove(SenderId)) _dialler.Ended(SenderId, ended.End, Now);
    }

    // The dialler reports only the peers that this node has dialled. A refused peer dials again and again, so it is named once.
    private void WarnOfOtherVersion(Reject? why)
    {
        if (why is not { Code: RejectCode.OtherVersion } mismatch || _versionWarnings.Count >= VersionWarningsMax) return;
        if (_versionWarnings.Add(mismatch.Detail)) _log.Warning("A connection was refused, because {0}", mismatch.Detail);
    }

    private static async Task<T> AskAsync<T>(IActorRef session, object request, T fallback)
    {
        try
        {
            return await session.Ask<T>(request, SessionReplyTimeout).ConfigureAwait(false);
        }
        catch (AskTimeoutException)
        {
            return fallback;
        }
    }

    // Handles the messages about presence (who is online in an object). It starts the presence actor on first use.
    // It also tells the sessions which objects use presence, so that they send no presence reports for other objects.
    private bool TryHandlePresence(object message)
    {
        switch (message)
        {
            case PresenceActor.FromSession or PresenceRequest:
                _presence ??= Context.StartActor(PresenceActor.Props(_setup.Random), "presence");
                _presence.Forward(message);
                return true;
            case PresenceActor.PresenceTopicChanged(var id, var isOpen):
                string topic = id.ToString();
                var topics = _setup.Logins.PresenceTopics ?? ImmutableHashSet.Create<string>(StringComparer.Ordinal);
                topics = _setup.Logins.PresenceTopics = isOpen ? topics.Add(topic) : topics.Remove(topic);
                Send(_sessions.Of(topic), new PresenceTopicsChanged(topics, topic));
                return true;
            default: return false;
        }
    }

    private string Schemes => string.Join(", ", _setup.Transports.Keys.Order(StringComparer.Ordinal).Select(s => s + "://"));

    private const int VersionWarningsMax = 1024;
    private static readonly TimeSpan ListenerStopTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan SessionReplyTimeout = TimeSpan.FromSeconds(5);
}

/// <summary>Dependencies and settings of a <see cref="MeshActor"/>.</summary>
/// <param name="Handshake">This node's identity and key agreement algorithms.</param>
/// <param name="Random">The source of randomness for handshakes and jitter.</param>
/// <param name="Transports">The transports, by address scheme.</param>
/// <param name="Settings">The limits and intervals of sessions and dialling.</param>
internal sealed record MeshSetup(HandshakeSettings Handshake, IRandomSource Random, IReadOnlyDictionary<string, ITransport> Transports, MeshSettings Settings)
{
    /// <summary>Whether this node advertises support for introductions (peer exchange) to its peers.</summary>
    internal bool TakesIntroductions { get; init; }

    /// <summary>Whether this node advertises support for presence to its peers.</summary>
    internal bool TakesPresence { get; init; }

    /// <summary>
    /// How this node ranks as a holder of attachments: a relay ranks highest, then a node that accepts connections, then any other.
    /// The node advertises its rank, because a device that is out of space deletes an attachment only if a peer of higher rank has a copy.
    /// </summary>
    internal CopyRank Rank { get; init; }

    /// <summary>The number of connections that a listener accepts.</summary>
    internal int InboundMax { get; init; } = int.MaxValue;

    /// <summary>The events that sessions raise when a peer may have attachments or asks for an attachment.</summary>
    internal AttachmentPeerEvents Joins { get; init; } = new();

    /// <summary>The store, which is used to find the objects that refer to an attachment. Null if there is no store.</summary>
    internal IJournal? Journal { get; init; }

    /// <summary>The topics as the sessions of logged-in devices see them.</summary>
    internal LoginTopics Logins { get; init; } = new();
}
