using System.Diagnostics;
using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Mesh;
using Hhs.Actors.Transport;
using Hhs.Protocols;
using Hhs.Protocols.Relay;

namespace Hhs.Actors;

/// <summary>
/// Actor for one connection to one peer. Passes received frames to its <see cref="PeerSession"/> state machine, and executes the resulting effects.
/// </summary>
internal sealed class PeerSessionActor : HandlerActor, IWithTimers, IWithUnboundedStash
{
    private readonly ActorNote _note = ActorNote.Begin(Context, "one connection to one peer");
    private readonly SessionSetup _setup;
    private readonly IFrameConnection _connection;
    private readonly PeerSession _session;
    private readonly SessionPresence _presence;
    private readonly PeerId _peerId;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly UnsentFrames _unsent = new();
    private readonly Dictionary<string, (IActorRef Channel, TopicCredit Credit, bool IsQuiet)> _joined = new(StringComparer.Ordinal);
    private readonly HashSet<string> _incompatibleTopics = new(StringComparer.Ordinal);   // The topics that cannot be synced with this peer.
    private readonly TopicSubscriptions? _subscriptions;   // Null unless the peer is a logged-in device.
    private CarriedTopics _nodeTopics;
    private PeerTopics? _peerTopics;
    private TimeSpan? _openSince;
    private bool _hasJoinedTopic, _hasNewTopics, _isFault;
    private Reject? _closeReason;

    public static Props Props(SessionSetup setup) => Akka.Actor.Props.Create(() => new PeerSessionActor(setup)).OnStoreThreads(setup.Journal);

    public PeerSessionActor(SessionSetup setup)
    {
        (_setup, _connection, _nodeTopics, _peerId) = (setup, setup.Connection, setup.Topics, new(Self.Path.Name));
        (_note.About, _note.Phase) = (_connection.Remote, nameof(SessionPhase.Handshaking));
        IHandshake handshake = setup.Dialled is { } address
            ? new InitiatorHandshake(setup.Handshake, setup.Random, new(address.KeyId))
            : new ResponderHandshake(setup.Handshake, setup.Random);
        _session = new(handshake, new(setup.Instance)
        {
            TakesEntries = true,
            TakesIntroductions = setup.TakesIntroductions,
            TakesPresence = setup.TakesPresence,
            TakesJoins = setup.Logs is not null,
            Rank = setup.Rank,
        }, SettingsOf(setup));
        _presence = new(setup, _session, Self, IsUploadOnly);
        _subscriptions = setup.Logins is { } logins ? new(logins, Self) : null;
        if (setup.WantsAll) _session.Topics.WantAll();
        else _session.Topics.Want(setup.Wanted);
        ReceiveFrames();
        ReceiveTopics();
        ReceiveLogs();
        Receive<SessionTimer>(timer => _session.TimerFired(timer, Now, isReading: !_connection.IsPaused));
        Receive<MeshProtocol.Admitted>(_ =>
        {
            _peerTopics = new(_session.Remote!.KeyId, _setup, _nodeTopics, _subscriptions);
            _session.OnAdmitted(_peerTopics, Now);
            (_connection as ILoginConnection)?.Identified(_session.Remote.Key, Self);
        });
        Receive<AllowList>(list =>
        {
            _subscriptions!.SetAllowList(list);
            _session.OnTopicsChanged(list.Changed, Now);
        });
        Receive<MeshProtocol.Probe>(_ =>
        {
            if (_connection.IsStranded) _session.Close(new(RejectCode.TimedOut, "this machine has another address now"));
            else _session.Probe(Now);
        });
        Receive<MeshProtocol.Introduce>(introduce => _session.Introduce(introduce.Whom));
        Receive<MeshProtocol.Charge>(OnCharge);
        Receive<MeshProtocol.CloseSession>(close => _session.Close(close.Why, close.IsFault));
        Receive<object>(TryHandlePresence);
    }

    public IStash Stash { get; set; } = null!;

    public ITimerScheduler Timers { get; set; } = null!;

    private bool IsLogin => _connection is ILoginConnection;

    // Waiting messages may add frames to the bundle.
    private static bool HasMoreMessages => ((ActorCell)Context).HasMessages;

    protected override void PreStart()
    {
        _connection.Start(Self);
        _session.Start();
        Execute();
    }

    protected override bool AroundReceive(Receive receive, object message)
    {
        bool handled = base.AroundReceive(receive, message);
        Execute();
        return handled;
    }

    protected override void PostStop()
    {
        _connection.Close("the session ended");
        foreach (string topic in _joined.Keys.ToArray()) Leave(topic);
        _presence.LeaveAll();
        _subscriptions?.UnsubscribeAll();
        foreach (string topic in _session.Topics.Unanswered) _setup.Watcher.Tell(new MeshProtocol.TopicDeclined(topic, _session.Remote!.KeyId), Self);
        _session.Dispose();
        SyncMetrics.SessionClosed(_openSince is not null, _closeReason?.Code.ToString() ?? "Remote");
        _setup.Mesh.Tell(new MeshProtocol.SessionEnded(new(_closeReason, Now - _openSince, _hasJoinedTopic, _isFault, _peerTopics?.FirstRequested)));
    }

    // A logged-in device requests all its objects before they are allowed. The session must remember them, to start each one when it is allowed.
    private static MeshSettings SettingsOf(SessionSetup setup) => setup.Connection is ILoginConnection login
        ? setup.Settings with { DeclinedTopicsMax = int.CreateSaturating(setup.Settings.DeclinedTopicsMax + login.TopicsMax) }
        : setup.Settings;

    private void ReceiveFrames()
    {
        Receive<FrameReceived>(frame =>
        {
            // Stash frames until the mesh (the connection manager) has accepted this connection.
            // The stash stays small, because the connection stops reading when too many frames are unprocessed.
            if (_session.Phase == SessionPhase.Admitting) Stash.Stash();
            else if (!_session.OnFrame(frame.Bytes, Now)) _connection.Consumed(frame.Bytes.Length);
        });
        Receive<SessionEffect.ScheduleFlush>(_ => _session.Flush());
        Receive<FramesSent>(sent =>
        {
            foreach (var (channel, bytes) in _unsent.MarkSent(sent.Bytes)) channel.Tell(new MeshProtocol.TopicDrained(_peerId, bytes));
        });
        Receive<ConnectionClosed>(closed =>
        {
            _log.Info("The connection to {0} has ended: {1}", _connection.Remote, closed.Reason);
            if (closed.Fault is { } fault)
            {
                _closeReason = new(fault, closed.Reason);
                SyncMetrics.Misbehaved(fault);
            }
            Context.Stop(Self);
        });
    }

    private void ReceiveTopics()
    {
        Receive<MeshProtocol.SendOnTopic>(OnSendOnTopic);
        Receive<MeshProtocol.Offer>(offer =>
        {
            // Before the handshake is complete, _peerTopics is null and the peer syncs no topic, so there is nothing to report.
            foreach (string topic in _peerTopics is null ? [] : offer.Topics)
            {
                var key = _session.Remote!.KeyId;
                if (_incompatibleTopics.Contains(topic)) _setup.Watcher.Tell(new MeshProtocol.TopicDeclined(topic, key));
                else if (_joined.ContainsKey(topic)) _setup.Watcher.Tell(new MeshProtocol.TopicJoined(topic, _peerId, key));
            }
            _session.Topics.Want(offer.Topics);
        });
        Receive<VisitProtocol.GetSources>(get =>
            Sender.Tell(new VisitProtocol.Sources(_session.AsSource(get.TakingPartIn?.ToString(), _setup.IsRelayed) is { } peer ? [peer] : [])));
        Receive<VisitProtocol.Look>(poll =>
        {
            _subscriptions?.Subscribe(poll.Id.ToString());   // The topic of a download opens later.
            Sender.Tell(new VisitProtocol.Seen(_session.SupportsAttachments ? _session.Topics.Visit(poll.Id.ToString(), poll.Kind) : null));
        });
        Receive<VisitProtocol.EndVisit>(end => _session.Topics.EndVisit(end.Id.ToString(), end.Kind));
        Receive<MeshProtocol.OfferAll>(_ => _session.Topics.WantAll());
        Receive<MeshProtocol.LeaveTopic>(leave => _session.Topics.StopSyncing(leave.Topic.ToString()));
        Receive<MeshProtocol.RelayDone>(done => _session.OnRelayDone(done.Topic, Now, done.Limit));
        Receive<MeshProtocol.AskRelayAgain>(_ => _session.Topics.AskRelayAgain());
        Receive<MeshProtocol.TopicsChanged>(changed =>
        {
            _nodeTopics = changed.Topics;
            if (_peerTopics is null) return;
            _peerTopics.Update(changed.Topics, changed.Changed);
            foreach (string topic in changed.Changed) HandOver(topic);
            _session.OnTopicsChanged(changed.Changed, Now);
        });
        Receive<LoginTopics.Changed>(changed =>
        {
            if (!_subscriptions!.TryApply(changed)) return;
            HandOver(changed.Topic);
            _session.OnTopicsChanged([changed.Topic], Now);
        });
    }

    private void OnSendOnTopic(MeshProtocol.SendOnTopic send)
    {
        var (topic, message) = (send.TopicText, send.Message);
        bool maySend = _subscriptions?.MaySend(topic, message.Span) != false;
        // A grant waits for its write, so that each device gets one message for both.
        bool mayWait = _subscriptions?.PushesPermissions(topic, message) == true;
        if (!maySend || !_session.TrySend(topic, message.Span, Sender, mayWait))
        {
            // The sending actor counts its unsent bytes, and waits for TopicDrained before it sends more.
            // So report a discarded message as drained too, or the sender would wait forever.
            Sender.Tell(new MeshProtocol.TopicDrained(_peerId, message.Length));
            return;
        }
        (_connection as ILoginConnection)?.OnSending(topic, message);
        if (mayWait && !Timers.IsTimerActive(nameof(GrantDelay))) Timers.StartSingleTimer(nameof(GrantDelay), new SessionEffect.ScheduleFlush(), GrantDelay);
    }

    // The session is itself the sender of the logs that it reads from the store, so it is told when they have been sent.
    private void ReceiveLogs()
    {
        Receive<LogsRead>(read => _session.Topics.Joins.OnLogsRead([.. read.Logs.Select(log => IsUploadOnly(log.Topic) ? (log.Topic, null) : log)], Self));
        Receive<MeshProtocol.TopicDrained>(_ => _session.Topics.Joins.OnLogsSent());
    }

    private void ReadLogs(IReadOnlyList<string> topics) => StoreThreads.RunAsync(Context.System, () => _setup.Logs!.Read(topics)).PipeTo(
        Self,
        success: logs => new LogsRead(logs),
        failure: cause => new MeshProtocol.CloseSession(new(RejectCode.NotStored, $"the store cannot be read: {cause.Message}"), IsFault: false));

    private bool TryHandlePresence(object message)
    {
        switch (message)
        {
            case PresenceEffect.Send send:
                if (!_session.TrySend(send.Frames, Sender)) Sender.Tell(new MeshProtocol.TopicDrained(_peerId, 0));
                return true;
            case MeshActor.PresenceTopicsChanged(var topics, var changed):
                _presence.TopicsChanged(topics, changed);
                return true;
            default: return false;
        }
    }

    private void OnCharge(MeshProtocol.Charge charge)
    {
        if (charge.Points == 0) _setup.Mesh.Tell(new MeshProtocol.PeerNoted(charge.Why.Detail));
        if (charge.IsMisfitIn is { } topic) OnIncompatibleTopic(topic, charge.Why);
        _session.Penalize(charge.Why, charge.Points, Now);
    }

    private void OnIncompatibleTopic(string topic, Reject reason)
    {
        if (!_joined.ContainsKey(topic) || !_incompatibleTopics.Add(topic)) return;
        _log.Warning("Peer {0} ({1}): {2}", _session.Remote!.KeyId.Short, _connection.Remote, reason.Detail);
        // Stop syncing the object on this side only. A peer that runs the TypeScript implementation cannot be notified, and continues to send.
        Leave(topic);
    }

    private void Closing()
    {
        Receive<ConnectionClosed>(_ => Context.Stop(Self));
        Receive<VisitProtocol.GetSources>(_ => Sender.Tell(new VisitProtocol.Sources([])));
        Receive<VisitProtocol.Look>(_ => Sender.Tell(new VisitProtocol.Seen(null)));
        ReceiveAny(_ => { });   // All other messages arrive too late, and are ignored.
    }

    private void Execute()
    {
        while (_session.TryTakeEffect(out var effect)) Execute(effect);
        // One event covers all topics of a bundle.
        if (_hasNewTopics) RaiseJoined();
        _hasNewTopics = false;
    }

    private void Execute(SessionEffect effect)
    {
        switch (effect)
        {
            case SessionEffect.Admit(var instance):
                _note.About = $"{_session.Remote!.KeyId.Short} {(_setup.Dialled is null ? "from" : "at")} {_connection.Remote}";
                _setup.Mesh.Tell(new MeshProtocol.Admit(_session.Remote.KeyId, instance, _session.Remote.Kind, _connection.Remote)
                {
                    IsThroughDoor = _setup.IsRelayed && _session.Abilities.TakesIntroductions,
                });
                break;
            case SessionEffect.ArmTimer(SessionTimer.Check, var interval) when _subscriptions is not null:
                Timers.StartSingleTimer(SessionTimer.Check, SessionTimer.Check, CheckTimes.DelayUntilNext(Stopwatch.GetElapsedTime(0), interval));
                break;
            case SessionEffect.ArmTimer(var timer, var after): Timers.StartSingleTimer(timer, timer, after); break;
            case SessionEffect.AskRelay(var topic):
                _setup.Relay!.Actor.Tell(new MeshProtocol.AskRelay(ContentHash.Parse(topic), _session.Remote!.KeyId));
                break;
            case SessionEffect.Close(var reason, var isFault): OnClose(reason, isFault); break;
            case SessionEffect.Declined(var topic, var isAll): OnDeclined(topic, isAll); break;
            case SessionEffect.Dropped(var reason): SyncMetrics.FrameDropped(reason); break;
            case SessionEffect.Entered(var phase): OnEntered(phase); break;
            case SessionEffect.Introduced(var introduction): _setup.Watcher.Tell(new MeshProtocol.Introduced(_peerId, introduction), Self); break;
            case SessionEffect.Issue(var issue): _log.Info("Peer {0} ({1}): {2}", _session.Remote!.KeyId.Short, _connection.Remote, issue); break;
            case SessionEffect.Joined joined: OnJoined(joined); break;
            case SessionEffect.Left(var topic):
                if (_incompatibleTopics.Remove(topic) && _incompatibleTopics.Count == 0) _setup.Mesh.Tell(new MeshProtocol.PeerNoted(null));
                Leave(topic);
                _presence.Leave(topic);
                break;
            case SessionEffect.Measured(var roundTrip): _setup.Mesh.Tell(new MeshProtocol.RoundTripMeasured(roundTrip)); break;
            case SessionEffect.Message message: ForwardToChannel(message); break;
            case SessionEffect.NoRoom(var topic, var limit): OnRelayFull(ContentHash.Parse(topic), limit); break;
            case SessionEffect.Presence received: _presence.Forward(received); break;
            case SessionEffect.ReadLogs(var topics): ReadLogs(topics); break;
            case SessionEffect.ScheduleFlush when HasMoreMessages: Self.Tell(effect); break;
            case SessionEffect.ScheduleFlush: _session.Flush(); break;
            case SessionEffect.Send send:
                _unsent.Add(send.Frame.Length, send.MessageBytes, send.From as IActorRef);
                foreach (var (messageBytes, from) in send.Bundled) _unsent.Add(frameBytes: 0, messageBytes, from as IActorRef);
                _connection.Send(send.Frame);
                break;
            case SessionEffect.Unbundled(var bytes): _connection.Consumed(bytes); break;
            case SessionEffect.AttachmentRequested(var id): _setup.PeerEvents?.RaiseAttachmentRequested(_session.Remote!.KeyId, id); break;
            // Reached only if a new kind of SessionEffect was added without a case in this switch.
            default: throw new UnreachableException(effect.GetType().Name);
        }
    }

    private void OnClose(Reject reason, bool isFault)
    {
        if (isFault) SyncMetrics.Misbehaved(reason.Code);
        (_closeReason, _isFault) = (reason, isFault);
        _log.Info("Closing the connection to {0}: {1}", _connection.Remote, reason);
        _connection.Close(reason.ToString());
        if (reason.Code == RejectCode.TimedOut) Context.Stop(Self);   // The peer has stopped responding, so do not wait for a graceful close.
        else Become(_note.Enter(Closing));
    }

    private void OnDeclined(string topic, bool isAll)
    {
        _setup.Watcher.Tell(new MeshProtocol.TopicDeclined(topic, _session.Remote!.KeyId));
        if (!isAll || _setup.Dialled is not { } dialled) return;
        var reason = new Reject(RejectCode.Declined, "the topics were rejected");
        Context.System.EventStream.Publish(new MeshProtocol.PeerFailed(dialled, reason, reason.Detail));
    }

    private void ForwardToChannel(SessionEffect.Message message)
    {
        int frames = message.IsBundled ? 0 : 1;
        if (_incompatibleTopics.Contains(message.Topic))
        {
            _connection.Consumed(message.FrameBytes, frames);
            return;
        }
        (_connection as ILoginConnection)?.OnReceived(message.Topic, message.Payload);
        var (channel, credit, _) = _joined[message.Topic];
        credit.Add(message.FrameBytes, frames);
        channel.Tell(new MeshProtocol.TopicMessage(message.Topic, _peerId, message.Payload, () => credit.Release(message.FrameBytes, frames)));
    }

    private void OnRelayFull(ContentHash id, RelayLimit? limit)
    {
        _setup.Mesh.Tell(new MeshProtocol.RoomChanged(id, limit));
        if (limit is { } reached) Context.System.EventStream.Publish(new MeshProtocol.RelayFull(_session.Remote!.KeyId, new(id, reached)));
    }

    private void OnEntered(SessionPhase phase)
    {
        _note.Phase = phase.ToString();
        if (phase is SessionPhase.Negotiating or SessionPhase.Open) Stash.UnstashAll();
        if (phase != SessionPhase.Open) return;
        _openSince = Now;
        SyncMetrics.SessionOpened();
        RaiseJoined();
    }

    private void RaiseJoined()
    {
        if (_session.SupportsAttachments) _setup.PeerEvents?.RaiseJoined(_session.Remote!.KeyId);
    }

    private void OnJoined(SessionEffect.Joined joined)
    {
        string topic = joined.Topic;
        // A receipt depends only on the heads, so the connection need not parse the log.
        if (joined.SentHeads is { } heads) (_connection as ILoginConnection)?.OnSending(topic, EntriesWriter.EncodeAnnouncement(heads, []));
        Join(topic, joined: joined);
        _presence.Join(topic);
        _hasNewTopics |= !_peerTopics!.IsQuiet(topic);
    }

    private bool IsUploadOnly(string topic) => _subscriptions?.IsUploadOnly(topic) == true;

    private void Join(string topic, IActorRef? before = null, SessionEffect.Joined? joined = null)
    {
        if (!_peerTopics!.TryFind(topic, out var carried)) return;
        _joined.Add(topic, (carried.Channel, new(_connection), carried.IsQuiet));
        _hasJoinedTopic = true;
        if (_peerTopics.IsUnshared(topic)) _setup.Mesh.Tell(new MeshProtocol.JoinedById(ContentHash.Parse(topic)));
        var (remote, abilities) = (_session.Remote!, _session.Abilities);
        carried.Channel.Tell(new MeshProtocol.PeerJoined(topic, _peerId, remote.KeyId, remote.Kind, Self, before)
        {
            TakesEntries = abilities.TakesEntries,
            IsRelay = abilities.Rank == CopyRank.Relay,
            IsAllowed = carried.Policy.Keys is not null || _setup.Relay?.ServesAll == true,
            IsLogin = IsLogin,
            PeerHeads = joined?.PeerHeads,
            SentHeads = joined?.SentHeads,
        });
        if (before is null || !IsLogin) NotifyWatchers(CreateTopicJoined(topic), carried.IsQuiet);
    }

    private MeshProtocol.TopicJoined CreateTopicJoined(string topic) => new(topic, _peerId, _session.Remote!.KeyId)
    {
        Dialled = _setup.Dialled?.Endpoint.OriginalString, IsThroughDoor = _setup.IsRelayed, TakesIntroductions = _session.Abilities.TakesIntroductions,
        IsOriginal = !_session.IsNative,
    };

    private void Leave(string topic, IActorRef? next = null)
    {
        if (!_joined.Remove(topic, out var left)) return;
        left.Channel.Tell(new MeshProtocol.PeerLeft(topic, _peerId, next), Self);
        // The watchers need not hear of a device's hand-over, which thousands can have at once.
        if (next is null || !IsLogin) NotifyWatchers(new MeshProtocol.TopicLeft(topic, _peerId), left.IsQuiet);
        left.Credit.Abandon();
    }

    // If another actor now handles the sync messages of a topic (an object's id), switches this session to that actor. The peer does not notice the switch.
    private void HandOver(string topic)
    {
        if (!_joined.TryGetValue(topic, out var joined)) return;
        if (!_peerTopics!.TryFind(topic, out var current)) return;
        // IsQuiet means that the synced object is an attachment.
        // The flag can change during a session, because a relay learns an object's kind only when its first entry arrives.
        if (current.IsQuiet != joined.IsQuiet)
        {
            _joined[topic] = joined with { IsQuiet = current.IsQuiet };
            _setup.Watcher.Tell(current.IsQuiet ? new MeshProtocol.TopicLeft(topic, _peerId) { IsQuiet = true } : CreateTopicJoined(topic), Self);
        }
        if (current.Channel.Equals(joined.Channel)) return;
        Leave(topic, current.Channel);
        Join(topic, joined.Channel);
    }

    private void NotifyWatchers(object message, bool isQuiet)
    {
        if (!isQuiet) _setup.Watcher.Tell(message, Self);
        _setup.Relay?.Actor.Tell(message, Self);
    }

    private sealed record LogsRead(IReadOnlyList<(string Topic, EncodedLog? Log)> Logs);

    private static readonly TimeSpan GrantDelay = TimeSpan.FromMilliseconds(50);
}
