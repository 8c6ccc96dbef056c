using System.Diagnostics;
using Hhs.Actors.Mesh;
using Hhs.Protocols.Relay;

namespace Hhs.Protocols;

/// <summary>State machine for one connection to a peer, from the handshake until it closes. It carries the topics of many objects.</summary>
/// <remarks>
/// <para>
/// After the handshake, Hhs.Actors nodes exchange hello frames (greeting), and close if their versions differ.
/// The caller then decides whether to keep the connection (admitting).
/// A TypeScript peer must also agree on a first topic (negotiating). An open session routes messages by topic, pings the peer, repeats declined
/// topic requests, counts penalty points, and closes when it is idle.
/// </para>
/// <para>
/// The inputs are method calls for received frames, fired timers, changed topics and outgoing messages. The outputs are <see cref="SessionEffect"/>
/// values. After each call, the caller takes them from <see cref="SecureLink.TryTakeEffect"/> and carries them out in order.
/// The class has no clock, socket or thread, and is not thread-safe. The caller supplies the time.
/// </para>
/// <para>
/// Invariants: messages are sent and delivered only for joined topics. A peer cannot tell a topic that is closed to it from one that does not exist.
/// A peer's misbehaviour ends only this session. A closed session adds no more effects.
/// </para>
/// <para>
/// The base class <see cref="SecureLink"/> handles the handshake and encryption, and <see cref="MuxCodec"/> encodes the frames.
/// <see cref="SessionTopics"/> tracks the joined topics, and <see cref="AttachmentSender"/> throttles attachments.
/// Between a device and its login server, <see cref="FrameBundler"/> combines frames, and <see cref="JoinResponder"/> sends small logs whole.
/// The session does not sync objects: the caller passes each topic's messages to that object's state machine.
/// </para>
/// <para>Source: docs/protocol/topics.md, docs/protocol/original.md#connections-and-topics.</para>
/// </remarks>
internal sealed class PeerSession : SecureLink
{
    private readonly MeshSettings _settings;
    private readonly MuxFrame.Hello _localHello;
    private readonly bool _hasDialled;
    private readonly PenaltyMeter _penalties;
    private readonly KeepAlive _keepAlive;
    private readonly FrameBundler _bundler = new();
    private bool _isFlushScheduled;
    private SessionPhase _phase;
    private IOpenTopics _openTopics = null!;
    private ITopicNegotiation _negotiation = null!;
    private NegotiationState _negotiationState = null!;
    private TimeSpan _now, _idleSince, _retryTopicsAt, _retryTopicsDelay;
    private TimeSpan? _probedAt;
    private (Reject Why, int Points, TimeSpan Since)? _postponedPenalty;

    /// <summary>Creates a session. Call <see cref="SecureLink.Start"/> to begin the handshake.</summary>
    /// <param name="handshake">This node's side of the handshake.</param>
    /// <param name="localHello">The hello frame that describes this node.</param>
    /// <param name="settings">The limits and intervals.</param>
    public PeerSession(IHandshake handshake, MuxFrame.Hello localHello, MeshSettings settings)
        : base(handshake, settings.HandshakeTimeout)
    {
        (_settings, _localHello, _hasDialled) = (settings, localHello, handshake is InitiatorHandshake);
        (Topics, Quiet) = (new(this, settings), new(this));
        _penalties = new(settings.ChargesMax, settings.ChargesForgivenPerMinute);
        _keepAlive = new(settings.PingEvery, settings.PingTimeout);
    }

    public SessionPhase Phase => IsClosed ? SessionPhase.Closed : _phase;

    /// <summary>
    /// The features that the peer announced in its hello frame.
    /// A flag is set only if this node has set it too. No flag is set for a TypeScript peer.
    /// </summary>
    public MuxFrame.Hello Abilities { get; private set; } = new(default(NodeInstance));

    public SessionTopics Topics { get; }

    public AttachmentSender Quiet { get; }

    /// <summary>Whether the peer runs this library. A TypeScript peer knows no attachments, groups, partial sync or pings.</summary>
    public bool IsNative => Remote?.Kind == PeerKind.Native;

    /// <summary>Whether the peer can be asked for attachments now.</summary>
    public bool SupportsAttachments => Phase == SessionPhase.Open && IsNative;

    /// <summary>Whether this side is a device that asks its login server for topics with join frames.</summary>
    public bool SendsJoins => Abilities.TakesJoins && _hasDialled;

    /// <summary>The peer's current penalty points.</summary>
    public int PenaltyPoints => _penalties.Points;

    /// <summary>The number of answered pings.</summary>
    internal long PongCount { get; private set; }

    private bool CanPing => Phase == SessionPhase.Open && IsNative;

    /// <summary>Describes the peer as a source of attachments. Returns null if the peer does not support attachments or does not sync the object.</summary>
    /// <remarks><paramref name="topic"/> is the object's id. Null means all objects: this node must then be set to sync everything with the peer.</remarks>
    public NearPeer? AsSource(string? topic, bool isThroughDoor)
    {
        bool isSource = SupportsAttachments && (topic is null ? Topics.WantsAll : Topics.IsJoined(topic));
        if (!isSource) return null;
        var roundTrip = Quiet.RoundTrip ?? TimeSpan.MaxValue;
        return new(Remote!.KeyId, isThroughDoor, roundTrip, Abilities.Rank, Abilities.Instance.Low);
    }

    /// <summary>Processes a received frame, which is decrypted in place.</summary>
    /// <returns>
    /// True if a <see cref="SessionEffect.Message"/> or presence effect refers to the frame's memory. Do not reuse the memory until that is handled.
    /// Also true for a bundle, whose bytes its effects account for.
    /// </returns>
    public bool OnFrame(Memory<byte> frame, TimeSpan now)
    {
        _now = now;
        if (!TryDecrypt(frame, out var message))
        {
            if (Phase == SessionPhase.Handshaking && Remote is not null) OnSecured(Remote.Kind);
            return false;
        }
        _keepAlive.Heard(now);
        var decoded = MuxCodec.Read(message);
        switch (_phase)
        {
            case SessionPhase.Greeting: OnGreeting(decoded); break;
            case SessionPhase.Negotiating: AdvanceNegotiation(new NegotiationInput.FrameArrived(decoded)); break;
            case SessionPhase.Open
                when decoded is MuxFrame.TopicData(var topic, var payload) && Topics.OnMessage(topic, payload):
                Emit(new SessionEffect.Message(topic, payload, frame.Length));
                return true;
            case SessionPhase.Open when decoded is MuxFrame.Presence(var encoded): return OnPresence(encoded, frame.Length);
            case SessionPhase.Open when decoded is MuxFrame.Bundle(var frames) && Abilities.TakesJoins:
                OnBundle(frames, frame.Length);
                return true;
            case SessionPhase.Open: OnControl(decoded); break;
            default: throw new InvalidOperationException($"the session cannot receive a frame in phase {_phase}");
        }
        return false;
    }

    /// <summary>Processes a timer that has fired.</summary>
    /// <param name="timer">The timer.</param>
    /// <param name="now">The current time.</param>
    /// <param name="isReading">False if back-pressure has paused reading. The periodic check then does not treat a silent peer as dead.</param>
    public void TimerFired(SessionTimer timer, TimeSpan now, bool isReading = true)
    {
        _now = now;
        if (!base.TimerFired(timer)) return;
        switch (timer, _phase)
        {
            case (SessionTimer.Deadline, SessionPhase.Greeting): Fail(RejectCode.TimedOut, "the peer sent no hello frame"); break;
            case (SessionTimer.Deadline, SessionPhase.Negotiating):
                AdvanceNegotiation(new NegotiationInput.DeadlinePassed());
                break;
            case (SessionTimer.Check, _): Check(isReading); break;
            case (SessionTimer.Probe, _):
                if (_keepAlive.LastReceivedAt < _probedAt) Close(new(RejectCode.TimedOut, "no answer to a ping"));
                _probedAt = null;
                break;
        }
    }

    /// <summary>Continues the session after the caller has decided to keep the connection.</summary>
    /// <param name="open">The topics that the peer may sync.</param>
    /// <param name="now">The current time.</param>
    public void OnAdmitted(IOpenTopics open, TimeSpan now)
    {
        if (Phase != SessionPhase.Admitting) return;
        (_openTopics, _now) = (open, now);
        if (IsNative) Open(null);
        else if (!_hasDialled) Negotiate(new ResponderNegotiation());
        else if (open.First is { } first) Negotiate(new InitiatorNegotiation(first));
        else Fail(RejectCode.Declined, "the peer runs the TypeScript version, and has none of the objects that this node has or needs");
    }

    /// <summary>Updates the session after topics were opened or closed on this node, or their allow lists have changed.</summary>
    public void OnTopicsChanged(IReadOnlyList<string> topics, TimeSpan now)
    {
        if (Phase != SessionPhase.Open)
        {
            foreach (string topic in topics) OnRelayDone(topic, now);
            return;
        }
        foreach (string topic in topics) Topics.OnChanged(topic, now);
    }

    /// <summary>
    /// Tells the session that the relay on this node has fetched the object with this topic, or has refused it.
    /// <paramref name="limit"/> is set if a quota caused the refusal.
    /// </summary>
    public void OnRelayDone(string topic, TimeSpan now, RelayLimit? limit = null)
    {
        _now = now;
        if (Phase == SessionPhase.Open) Topics.OnRelayDone(topic, limit);
        else if (IsAwaitingVerdict(topic)) Decide(topic);
    }

    /// <summary>Sends a frame. <paramref name="from"/> is a token that is passed back in <see cref="SessionEffect.Send"/>.</summary>
    public void Send(MuxFrame frame, object? from = null)
    {
        byte[] bytes = MuxCodec.Write(frame);
        Array.Resize(ref bytes, bytes.Length + SecureChannel.Overhead);
        SendOrBundle(bytes, messageBytes: 0, from);
    }

    /// <summary>Sends a frame by itself, after the bundled frames.</summary>
    public override void SendInPlace(byte[] frame, int messageBytes = 0, object? from = null)
    {
        SendBundle();
        base.SendInPlace(frame, messageBytes, from);
    }

    /// <summary>Asks the caller for a call of <see cref="Flush"/>, unless one is pending.</summary>
    public void ScheduleFlush()
    {
        if (!_isFlushScheduled) Emit(new SessionEffect.ScheduleFlush());
        _isFlushScheduled = true;
    }

    /// <summary>Sends the frames, and reads the requested logs, that were collected since the last call.</summary>
    public void Flush()
    {
        _isFlushScheduled = false;
        SendBundle();
        Topics.Joins.ReadNext();
    }

    public override void Close(Reject why, bool isFault = false)
    {
        SendBundle();
        base.Close(why, isFault);
    }

    /// <summary>Sends a message on a topic. Returns false if the session is not open or the peer has not joined the topic.</summary>
    /// <param name="topic">The topic.</param>
    /// <param name="message">The message.</param>
    /// <param name="from">A token that is passed back in <see cref="SessionEffect.Send"/>.</param>
    /// <param name="mayWait">Whether the message may wait in the bundle for the next one. The caller must then call <see cref="Flush"/> later.</param>
    public bool TrySend(string topic, ReadOnlySpan<byte> message, object? from, bool mayWait = false)
    {
        if (Phase != SessionPhase.Open || !Topics.IsJoined(topic)) return false;
        byte[] frame = new byte[MuxCodec.DataLength(topic, message.Length) + SecureChannel.Overhead];
        MuxCodec.WriteData(topic, message, frame);
        if (Topics.OnSending(topic, message.Length)) Quiet.Send(topic, frame, message.Length, from, _now);
        else SendOrBundle(frame, message.Length, from, mayWait);
        return true;
    }

    /// <summary>Sends the presence frames of the objects whose topics the peer has joined. Returns false if no frame was sent.</summary>
    /// <param name="frames">The presence frames.</param>
    /// <param name="from">A token that is passed back in the last <see cref="SessionEffect.Send"/>.</param>
    public bool TrySend(IReadOnlyList<PresenceFrame> frames, object from)
    {
        if (Phase != SessionPhase.Open || !Abilities.TakesPresence) return false;
        PresenceFrame[] allowed = [.. frames.Where(frame => Topics.IsJoined(frame.Object.ToString()))];
        for (int i = 0; i < allowed.Length; i++)
        {
            byte[] frame = MuxCodec.Write(new MuxFrame.Presence(allowed[i].Write()));
            Array.Resize(ref frame, frame.Length + SecureChannel.Overhead);
            SendInPlace(frame, from: i == allowed.Length - 1 ? from : null);
        }
        return allowed.Length > 0;
    }

    /// <summary>Sends the peer an introduction to another peer (peer exchange), if both sides support introductions.</summary>
    public void Introduce(Introduction introduction)
    {
        if (Phase == SessionPhase.Open && Abilities.TakesIntroductions) Send(new MuxFrame.Introduce(introduction.Write()));
    }

    /// <summary>
    /// Pings the peer, and closes the session if nothing arrives within a few seconds. Use it after a network change or after the device has slept.
    /// </summary>
    public void Probe(TimeSpan now)
    {
        _now = now;
        if (!CanPing || _probedAt is not null) return;
        _probedAt = now;
        Ping();
        // Assume that a pong is lost if it takes ten times the last round trip.
        var timeout = _keepAlive.RoundTrip is { } roundTrip && 10 * roundTrip < ProbeMax ? 10 * roundTrip : ProbeMax;
        Emit(new SessionEffect.ArmTimer(SessionTimer.Probe, timeout > ProbeMin ? timeout : ProbeMin));
    }

    /// <summary>Adds penalty points to the peer, and closes the session if they reach the limit.</summary>
    /// <remarks>
    /// A timeout may be due to a stalled connection, which is not the peer's fault.
    /// So the penalty for a timeout is postponed until the peer answers a ping, which shows that the connection works.
    /// </remarks>
    public void Penalize(Reject why, int points, TimeSpan now)
    {
        bool mayBeConnectionFault = why.Code == RejectCode.TimedOut && CanPing;
        if (!mayBeConnectionFault) PenalizeNow(why, points, now);
        else if (_postponedPenalty is not { } before)
        {
            _postponedPenalty = (why, points, now);
            _now = now;
            Ping();
        }
        else if (now - before.Since < _settings.PingEvery + _settings.PingTimeout)
        {
            // Merge this timeout into the postponed penalty.
            // When a phone is suspended, one request per object times out, and all those timeouts should count as one.
            _postponedPenalty = before with { Points = Math.Max(before.Points, points) };
        }
        // The ping is still unanswered, so stop waiting and apply the penalty. An honest peer closes a stalled connection sooner than this.
        else ApplyPostponedPenalty(now);
    }

    private void SendOrBundle(byte[] frame, int messageBytes, object? from, bool mayWait = false)
    {
        if (!Abilities.TakesJoins)
        {
            SendInPlace(frame, messageBytes, from);
            return;
        }
        if (!_bundler.HasRoomFor(frame)) SendBundle();
        _bundler.Add(frame, messageBytes, from);
        if (!mayWait) ScheduleFlush();
    }

    private void SendBundle()
    {
        if (_bundler.IsEmpty) return;
        var (frame, senders) = _bundler.Take();
        Encrypt(frame, new(frame) { Bundled = senders });
    }

    // Each message is copied, because one that waits for its object would otherwise keep the whole bundle in memory.
    private void OnBundle(IReadOnlyList<ReadOnlyMemory<byte>> frames, int bytes)
    {
        foreach (var frame in frames)
        {
            var decoded = MuxCodec.Read(frame);
            if (decoded is MuxFrame.TopicData(var topic, var payload) && Topics.OnMessage(topic, payload))
            {
                Emit(new SessionEffect.Message(topic, payload.ToArray(), frame.Length) { IsBundled = true });
                bytes -= frame.Length;
            }
            else OnControl(decoded);
        }
        Emit(new SessionEffect.Unbundled(bytes));
    }

    private void ApplyPostponedPenalty(TimeSpan now)
    {
        if (_postponedPenalty is not { } postponed) return;
        _postponedPenalty = null;
        PenalizeNow(postponed.Why, postponed.Points, now);
    }

    private void PenalizeNow(Reject why, int points, TimeSpan now)
    {
        bool isOverLimit = _penalties.Charge(points, now);
        Emit(new SessionEffect.Issue($"{why} (charged {points}, {_penalties.Points} in all)"));
        if (isOverLimit) Close(why, isFault: true);
    }

    private void OnSecured(PeerKind kind)
    {
        if (kind == PeerKind.Original)
        {
            Admit(null);
            return;
        }
        Enter(SessionPhase.Greeting);
        Send(_localHello);
        ArmDeadline(NegotiationLimits.Deadline);
    }

    private void OnGreeting(MuxFrame frame)
    {
        if (frame is not MuxFrame.Hello hello)
        {
            Fail(RejectCode.UnexpectedMessage, "the first frame is not a hello frame");
            return;
        }
        if (hello.Version != _localHello.Version)
        {
            Close(VersionMismatch(isPeerOlder: hello.Version < _localHello.Version));
            return;
        }
        Abilities = hello with
        {
            TakesEntries = hello.TakesEntries && _localHello.TakesEntries,
            TakesIntroductions = hello.TakesIntroductions && _localHello.TakesIntroductions,
            TakesPresence = hello.TakesPresence && _localHello.TakesPresence,
            TakesJoins = hello.TakesJoins && _localHello.TakesJoins,
        };
        Admit(hello.Instance);
    }

    private Reject VersionMismatch(bool isPeerOlder) => new(RejectCode.OtherVersion, isPeerOlder
        ? $"{Remote!.KeyId.Short} runs an older release of Hhs.Actors: update that peer"
        : $"{Remote!.KeyId.Short} runs a newer release of Hhs.Actors: update this program");

    private void Admit(NodeInstance? instance)
    {
        Enter(SessionPhase.Admitting);
        Emit(new SessionEffect.Admit(instance));
    }

    private void Negotiate(ITopicNegotiation negotiation)
    {
        _negotiation = negotiation;
        Enter(SessionPhase.Negotiating);
        ApplyStep(negotiation.Start());
    }

    private void ApplyStep(NegotiationStep step)
    {
        _negotiationState = step.Next;
        foreach (var effect in step.Effects)
        {
            switch (effect)
            {
                case NegotiationEffect.ArmDeadline(var after): ArmDeadline(after); break;
                case NegotiationEffect.AskVerdict(var topic):
                    // If the relay on this node may fetch the object, accept or reject the topic only after the relay has answered.
                    // The negotiation's deadline keeps running meanwhile.
                    if (_openTopics.MayFetch(topic)) Emit(new SessionEffect.AskRelay(topic));
                    else Decide(topic);
                    break;
                case NegotiationEffect.CloseTransport(var why): Close(why, isFault: true); break;
                case NegotiationEffect.Opened(var topic):
                    // Delay the next frames, because a TypeScript peer loses frames that arrive in the same socket read as the accept frame.
                    if (!_hasDialled) Hold(NegotiationLimits.AcceptHold);
                    Open(topic);
                    break;
                case NegotiationEffect.SendFrame(var frame): Send(frame); break;
                default: throw new UnreachableException(effect.GetType().Name);
            }
        }
    }

    private void AdvanceNegotiation(NegotiationInput input) => ApplyStep(_negotiation.Advance(_negotiationState, input));

    private void Decide(string topic) => AdvanceNegotiation(new NegotiationInput.Decided(_openTopics.Contains(topic)));

    private bool IsAwaitingVerdict(string topic) =>
        Phase == SessionPhase.Negotiating
        && _negotiationState is NegotiationState.AwaitingVerdict(var awaited)
        && awaited == topic;

    private void Open(string? first)
    {
        Enter(SessionPhase.Open);
        Topics.Open(_openTopics, first);
        _idleSince = _now;
        _retryTopicsDelay = _settings.OfferAgainEvery;
        _retryTopicsAt = _now + _settings.OfferAgainEvery;
        if (IsNative) Ping();
        Emit(new SessionEffect.ArmTimer(SessionTimer.Check, _settings.CheckEvery));
    }

    private void OnControl(MuxFrame frame)
    {
        switch (frame)
        {
            case MuxFrame.Interest(var asked):
                if (!Topics.OnInterest(asked)) Penalize(NoObjectId, 1, _now);
                break;
            case MuxFrame.Join(var asked, var heads) when Abilities.TakesJoins && !_hasDialled:
                if (!Topics.OnJoin(asked, heads)) Penalize(NoObjectId, 1, _now);
                break;
            case MuxFrame.Log(var accepted, var log) when SendsJoins: Topics.OnLog(accepted, log); break;
            case MuxFrame.Accept(var accepted): Topics.OnAccept(accepted); break;
            case MuxFrame.Reject(var rejected):
                if (!Topics.OnReject(rejected))
                    Penalize(new(RejectCode.UnexpectedMessage, "the peer repeatedly joins and leaves a topic"), 1, _now);
                break;
            case MuxFrame.NoRoom(var refused, var limit): Topics.OnNoCapacity(refused, limit); break;
            case MuxFrame.Introduce(var encoded) when Abilities.TakesIntroductions:
                if (Introduction.TryRead(encoded.Span, out var introduction, out var why)) Emit(new SessionEffect.Introduced(introduction));
                else Penalize(why, 1, _now);
                break;
            case MuxFrame.Ping(var number) when IsNative: Send(new MuxFrame.Pong(number)); break;
            case MuxFrame.Pong(var number):
                PongCount++;
                if (Quiet.TryAcknowledge(number, _now)) break;
                var before = _keepAlive.RoundTrip;
                _keepAlive.Answered(number, _now);
                if (_keepAlive.RoundTrip is { } measured && measured != before)
                {
                    Quiet.OnRoundTrip(measured);
                    Emit(new SessionEffect.Measured(measured));
                }
                ApplyPostponedPenalty(_now);
                break;
            case MuxFrame.Dropped(var reason): Emit(new SessionEffect.Dropped(reason)); break;
            // Treat data for an unknown topic as a request that the relay fetch the object.
            // A TypeScript peer that reuses a connection sends data without requesting the topic first.
            case MuxFrame.TopicData(var unknown, _)
                when Remote!.Kind == PeerKind.Original && Topics.TryAskRelay(unknown, needsResponse: false):
                break;
            case MuxFrame.TopicData: Emit(new SessionEffect.Dropped("topic not joined")); break;
        }
    }

    // Delivers a presence frame if the peer already syncs the frame's object. Otherwise the frame is dropped, and does not start a sync.
    // A forbidden object and a missing object are treated alike, so the peer cannot tell them apart.
    private bool OnPresence(ReadOnlyMemory<byte> encoded, int frameBytes)
    {
        if (!Abilities.TakesPresence) Emit(new SessionEffect.Dropped("unknown control frame"));
        else if (!PresenceFrame.TryRead(encoded, out var frame, out var why)) Penalize(why, PresenceLimits.PenaltyPoints, _now);
        else if (!Topics.IsJoined(frame.Object.ToString())) Emit(new SessionEffect.Dropped("topic not joined"));
        else
        {
            Emit(new SessionEffect.Presence(frame, frameBytes));
            return true;
        }
        return false;
    }

    private void Check(bool isReading)
    {
        switch (IsNative ? _keepAlive.Check(_now, isReading) : KeepAliveStep.Wait)
        {
            case KeepAliveStep.Dead: Close(new(RejectCode.TimedOut, "no answer to a ping")); return;
            case KeepAliveStep.Ping: Send(new MuxFrame.Ping(_keepAlive.Number)); break;
        }
        Topics.OnPeriodicCheck(_settings.CheckEvery);
        if (Topics.Count > 0 || Topics.WantsAll) _idleSince = _now;
        else if (_now - _idleSince >= _settings.IdleTimeout)
        {
            Close(new(RejectCode.TimedOut, "idle: no topic is shared"));
            return;
        }
        if (_now >= _retryTopicsAt)
        {
            Topics.RequestAgain();
            // Back off, so that topics that the peer keeps declining are requested less often.
            _retryTopicsDelay = Backoff.Next(_retryTopicsDelay, _settings.OfferAgainMax);
            _retryTopicsAt = _now + _retryTopicsDelay;
        }
        Topics.RequestChanged(_now);
        Emit(new SessionEffect.ArmTimer(SessionTimer.Check, _settings.CheckEvery));
    }

    private void Ping()
    {
        _keepAlive.AskNow(_now);
        Send(new MuxFrame.Ping(_keepAlive.Number));
    }

    private void Enter(SessionPhase phase)
    {
        _phase = phase;
        Emit(new SessionEffect.Entered(phase));
    }

    private void Fail(RejectCode code, string detail) => Close(new(code, detail), isFault: true);

    private static readonly Reject NoObjectId = new(RejectCode.Malformed, "the requested topic is not an object id");
    private static readonly TimeSpan ProbeMin = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ProbeMax = TimeSpan.FromSeconds(5);
}
