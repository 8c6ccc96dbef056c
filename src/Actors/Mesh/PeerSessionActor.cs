using System.Diagnostics;
using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Telemetry;
using Hhs.Actors.Transport;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Protocols;
using Hhs.Protocols.Handshake;
using Hhs.Protocols.Presence;
using Hhs.Protocols.Relay;
using Hhs.Protocols.Session;

namespace Hhs.Actors.Mesh;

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
    private readonly PeerId _self;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly UnsentFrames _unsent = new();
    private readonly Dictionary<string, (IActorRef Channel, TopicCredit Credit, bool IsQuiet)> _joined = new(StringComparer.Ordinal);
    private readonly HashSet<string> _misfits = new(StringComparer.Ordinal);   // The topics that cannot be synced with this peer.
    private CarriedTopics _carried;
    private PeerTopics? _topics;
    private TimeSpan? _openSince;
    private bool _wasOfUse, _isFault;
    private Reject? _ending;

    public static Props Props(SessionSetup setup) => Akka.Actor.Props.Create(() => new PeerSessionActor(setup));

    public PeerSessionActor(SessionSetup setup)
    {
        (_setup, _connection, _carried, _self) = (setup, setup.Connection, setup.Topics, new(Self.Path.Name));
        (_note.About, _note.Phase) = (_connection.Remote, nameof(SessionPhase.Handshaking));
        IHandshake handshake = setup.Dialled is { } address
            ? new InitiatorHandshake(setup.Handshake, setup.Random, new(address.KeyId))
            : new ResponderHandshake(setup.Handshake, setup.Random);
        _session = new(handshake, new(setup.Instance)
        {
            TakesEntries = true, TakesParts = true, TakesWide = true, TakesRfc8785 = true, TakesIntroductions = setup.TakesIntroductions,
            TakesPresence = setup.TakesPresence, TakesAttachments = true, Rank = setup.Rank,
        }, setup.Settings);
        _presence = new(setup, _session, Self);
        if (setup.WantsAll) _session.Topics.WantAll();
        else _session.Topics.Want(setup.Wanted);
        ReceiveFrames();
        ReceiveTopics();
        Receive<SessionTimer>(timer => _session.TimerFired(timer, Now, isReading: !_connection.IsPaused));
        Receive<MeshProtocol.Admitted>(_ =>
        {
            _topics = new(_session.Remote!.KeyId, _setup, _carried);
            _session.Admitted(_topics, Now);
            (_connection as ILoginConnection)?.Identified(_session.Remote.Key, Self);
        });
        Receive<AllowList>(list => _session.TopicsChanged(_topics!.Allow(list.Topics), Now));
        Receive<MeshProtocol.Probe>(_ =>
        {
            if (_connection.IsStranded) _session.Close(new(RejectCode.TimedOut, "this machine has another address now"));
            else _session.Probe(Now);
        });
        Receive<MeshProtocol.Introduce>(introduce => _session.Introduce(introduce.Whom));
        Receive<MeshProtocol.Charge>(OnCharge);
        Receive<MeshProtocol.CloseSession>(close => _session.Close(close.Why, close.IsFault));
        Receive<object>(TryPresence);
    }

    public IStash Stash { get; set; } = null!;

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        _connection.Start(Self);
        _session.Start();
        CarryOut();
    }

    protected override bool AroundReceive(Receive receive, object message)
    {
        bool handled = base.AroundReceive(receive, message);
        CarryOut();
        return handled;
    }

    protected override void PostStop()
    {
        _connection.Close("the session ended");
        foreach (string topic in _joined.Keys.ToArray()) Leave(topic);
        _presence.LeaveAll();
        foreach (string topic in _session.Topics.Unanswered) _setup.Watcher.Tell(new MeshProtocol.TopicDeclined(topic, _session.Remote!.KeyId), Self);
        _session.Dispose();
        SyncMetrics.SessionClosed(_openSince is not null, _ending?.Code.ToString() ?? "Remote");
        _setup.Mesh.Tell(new MeshProtocol.SessionEnded(new(_ending, Now - _openSince, _wasOfUse, _isFault, _topics?.Asked)));
    }

    private void ReceiveFrames()
    {
        Receive<FrameReceived>(frame =>
        {
            // A stashed frame is not reported as consumed, so the receive window limits the stash.
            if (_session.Phase == SessionPhase.Admitting) Stash.Stash();
            else if (!_session.FrameArrived(frame.Bytes, Now)) _connection.Consumed(frame.Bytes.Length);
        });
        Receive<FramesSent>(sent =>
        {
            foreach (var (channel, bytes) in _unsent.Sent(sent.Bytes)) channel.Tell(new MeshProtocol.TopicDrained(_self, bytes));
        });
        Receive<ConnectionClosed>(closed =>
        {
            _log.Info("The connection to {0} has ended: {1}", _connection.Remote, closed.Reason);
            if (closed.Fault is { } fault)
            {
                _ending = new(fault, closed.Reason);
                SyncMetrics.Misbehaved(fault);
            }
            Context.Stop(Self);
        });
    }

    private void ReceiveTopics()
    {
        Receive<MeshProtocol.SendOnTopic>(send =>
        {
            // Report a discarded message as drained, because the channel counts its bytes in flight and would otherwise wait for them.
            if (!_session.TrySend(send.TopicText, send.Message.Span, Sender)) Sender.Tell(new MeshProtocol.TopicDrained(_self, send.Message.Length));
        });
        Receive<MeshProtocol.Offer>(offer =>
        {
            foreach (string topic in _topics is null ? [] : offer.Topics)   // Nothing is shared before the handshake is complete.
            {
                var key = _session.Remote!.KeyId;
                if (_misfits.Contains(topic)) _setup.Watcher.Tell(new MeshProtocol.TopicDeclined(topic, key));
                else if (_joined.ContainsKey(topic)) _setup.Watcher.Tell(new MeshProtocol.TopicJoined(topic, _self, key));
            }
            _session.Topics.Want(offer.Topics);
        });
        Receive<VisitProtocol.GetSources>(get =>
            Sender.Tell(new VisitProtocol.Sources(_session.AsSource(get.TakingPartIn?.ToString(), _setup.IsThroughDoor) is { } peer ? [peer] : [])));
        Receive<VisitProtocol.Look>(look =>
            Sender.Tell(new VisitProtocol.Seen(_session.TakesVisits ? _session.Topics.Visit(look.Id.ToString(), look.Kind) : null)));
        Receive<VisitProtocol.EndVisit>(end => _session.Topics.EndVisit(end.Id.ToString(), end.Kind));
        Receive<MeshProtocol.OfferAll>(_ => _session.Topics.WantAll());
        Receive<MeshProtocol.LeaveTopic>(leave => _session.Topics.Forgo(leave.Topic.ToString()));
        Receive<MeshProtocol.RelayDone>(done => _session.RelayDone(done.Topic, Now, done.Limit));
        Receive<MeshProtocol.TopicsChanged>(changed =>
        {
            _carried = changed.Topics;
            if (_topics is null) return;
            _topics.Change(changed.Topics, changed.Changed);
            foreach (string topic in changed.Changed) HandOver(topic);
            _session.TopicsChanged(changed.Changed, Now);
        });
    }

    private bool TryPresence(object message)
    {
        switch (message)
        {
            case PresenceEffect.Send send:
                if (!_session.TrySend(send.Frames, Sender)) Sender.Tell(new MeshProtocol.TopicDrained(_self, 0));
                return true;
            case MeshActor.RoomsChanged(var topics, var changed):
                _presence.TopicsChanged(topics, changed);
                return true;
            default: return false;
        }
    }

    private void OnCharge(MeshProtocol.Charge charge)
    {
        if (charge.Points == 0) _setup.Mesh.Tell(new MeshProtocol.PeerNoted(charge.Why.Detail));
        if (charge.IsMisfitIn is { } topic) OnMisfit(topic, charge.Why);
        _session.Charge(charge.Why, charge.Points, Now);
    }

    private void OnMisfit(string topic, Reject why)
    {
        if (!_joined.ContainsKey(topic) || !_misfits.Add(topic)) return;
        _log.Warning("Peer {0} ({1}): {2}", _session.Remote!.KeyId.Short, _connection.Remote, why.Detail);
        Leave(topic);   // Leave only locally: a TypeScript peer cannot be notified, and continues to send.
    }

    private void Closing()
    {
        Receive<ConnectionClosed>(_ => Context.Stop(Self));
        Receive<VisitProtocol.GetSources>(_ => Sender.Tell(new VisitProtocol.Sources([])));
        Receive<VisitProtocol.Look>(_ => Sender.Tell(new VisitProtocol.Seen(null)));
        ReceiveAny(_ => { });   // All other messages arrive too late, and are ignored.
    }

    private void CarryOut()
    {
        while (_session.TryTake(out var effect)) CarryOut(effect);
    }

    private void CarryOut(SessionEffect effect)
    {
        switch (effect)
        {
            case SessionEffect.Admit(var instance):
                _note.About = $"{_session.Remote!.KeyId.Short} {(_setup.Dialled is null ? "from" : "at")} {_connection.Remote}";
                _setup.Mesh.Tell(new MeshProtocol.Admit(_session.Remote.KeyId, instance, _session.Remote.Kind, _connection.Remote)
                {
                    IsThroughDoor = _setup.IsThroughDoor && _session.Abilities.TakesIntroductions,
                    TakesAttachments = _session.Abilities.TakesAttachments,
                });
                break;
            case SessionEffect.ArmTimer(var timer, var after): Timers.StartSingleTimer(timer, timer, after); break;
            case SessionEffect.AskRelay(var topic):
                _setup.Relay!.Actor.Tell(new MeshProtocol.AskRelay(ContentHash.Parse(topic), _session.Remote!.KeyId));
                break;
            case SessionEffect.Close(var why, var isFault): OnClose(why, isFault); break;
            case SessionEffect.Declined(var topic, var isAll): OnDeclined(topic, isAll); break;
            case SessionEffect.Dropped(var reason): SyncMetrics.FrameDropped(reason); break;
            case SessionEffect.Entered(var phase): OnEntered(phase); break;
            case SessionEffect.Introduced(var whom): _setup.Watcher.Tell(new MeshProtocol.Introduced(_self, whom), Self); break;
            case SessionEffect.Issue(var what): _log.Info("Peer {0} ({1}): {2}", _session.Remote!.KeyId.Short, _connection.Remote, what); break;
            case SessionEffect.Joined(var topic):
                Join(topic);
                _presence.Join(topic);
                if (!_topics!.IsQuiet(topic)) RaiseJoined();
                break;
            case SessionEffect.Left(var topic):
                if (_misfits.Remove(topic) && _misfits.Count == 0) _setup.Mesh.Tell(new MeshProtocol.PeerNoted(null));
                Leave(topic);
                _presence.Leave(topic);
                break;
            case SessionEffect.Measured(var roundTrip): _setup.Mesh.Tell(new MeshProtocol.RoundTripMeasured(roundTrip)); break;
            case SessionEffect.Message message: PassOn(message); break;
            case SessionEffect.NoRoom(var topic, var limit): OnNoRoom(ContentHash.Parse(topic), limit); break;
            case SessionEffect.Presence received: _presence.Forward(received); break;
            case SessionEffect.Send(var frame, var messageBytes, var from):
                _unsent.Add(frame.Length, messageBytes, from as IActorRef);
                _connection.Send(frame);
                break;
            case SessionEffect.Sought(var id): _setup.Joins?.RaiseSought(_session.Remote!.KeyId, id); break;
            default: throw new UnreachableException(effect.GetType().Name);   // Every new effect needs a case above.
        }
    }

    private void OnClose(Reject why, bool isFault)
    {
        if (isFault) SyncMetrics.Misbehaved(why.Code);
        (_ending, _isFault) = (why, isFault);
        _log.Info("Closing the connection to {0}: {1}", _connection.Remote, why);
        _connection.Close(why.ToString());
        if (why.Code == RejectCode.TimedOut) Context.Stop(Self);   // The peer has stopped responding, so do not wait for a graceful close.
        else Become(_note.Enter(Closing));
    }

    private void OnDeclined(string topic, bool isAll)
    {
        _setup.Watcher.Tell(new MeshProtocol.TopicDeclined(topic, _session.Remote!.KeyId));
        if (!isAll || _setup.Dialled is not { } dialled) return;
        var why = new Reject(RejectCode.Declined, "the topics were rejected");
        Context.System.EventStream.Publish(new MeshProtocol.PeerFailed(dialled, why, why.Detail));
    }

    private void PassOn(SessionEffect.Message message)
    {
        if (_misfits.Contains(message.Topic))
        {
            _connection.Consumed(message.FrameBytes);
            return;
        }
        var (channel, credit, _) = _joined[message.Topic];
        credit.Passed(message.FrameBytes);
        channel.Tell(new MeshProtocol.TopicMessage(message.Topic, _self, message.Payload, () => credit.Processed(message.FrameBytes)));
    }

    private void OnNoRoom(ContentHash id, RelayLimit? limit)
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
        if (_session.TakesVisits) _setup.Joins?.Raise(_session.Remote!.KeyId);
    }

    private void Join(string topic, IActorRef? before = null)
    {
        if (!_topics!.TryFind(topic, out var carried)) return;
        _joined.Add(topic, (carried.Channel, new(_connection), carried.IsQuiet));
        _wasOfUse = true;
        var (remote, abilities) = (_session.Remote!, _session.Abilities);
        carried.Channel.Tell(new MeshProtocol.PeerJoined(topic, _self, remote.KeyId, remote.Kind, Self, before)
        {
            TakesEntries = abilities.TakesEntries,
            TakesParts = abilities.TakesParts,
            TakesWide = abilities.TakesWide,
            TakesRfc8785 = abilities.TakesRfc8785,
        });
        TellWatchers(JoinedTo(topic), carried.IsQuiet);
    }

    private MeshProtocol.TopicJoined JoinedTo(string topic) => new(topic, _self, _session.Remote!.KeyId)
    {
        Dialled = _setup.Dialled?.Endpoint.OriginalString, IsThroughDoor = _setup.IsThroughDoor, TakesIntroductions = _session.Abilities.TakesIntroductions,
    };

    private void Leave(string topic, IActorRef? next = null)
    {
        if (!_joined.Remove(topic, out var left)) return;
        left.Channel.Tell(new MeshProtocol.PeerLeft(topic, _self, next), Self);
        TellWatchers(new MeshProtocol.TopicLeft(topic, _self), left.IsQuiet);
        left.Credit.Abandon();
    }

    // Moves a joined topic to its new channel, if the channel has changed. The peer is not notified.
    private void HandOver(string topic)
    {
        if (!_joined.TryGetValue(topic, out var joined)) return;
        if (!_topics!.TryFind(topic, out var now)) return;
        if (now.IsQuiet != joined.IsQuiet)   // A relay learns only from the first entry that a topic belongs to an attachment.
        {
            _joined[topic] = joined with { IsQuiet = now.IsQuiet };
            _setup.Watcher.Tell(now.IsQuiet ? new MeshProtocol.TopicLeft(topic, _self) { IsQuiet = true } : JoinedTo(topic), Self);
        }
        if (now.Channel.Equals(joined.Channel)) return;
        Leave(topic, now.Channel);
        Join(topic, joined.Channel);
    }

    private void TellWatchers(object what, bool isQuiet)
    {
        if (!isQuiet) _setup.Watcher.Tell(what, Self);
        _setup.Relay?.Actor.Tell(what, Self);
    }
}
