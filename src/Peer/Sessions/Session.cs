using System.Diagnostics;
using Hhs.Actors.Attachments;
using Hhs.Actors.Mesh;
using Hhs.Actors.Private;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Peer.Objects;
using Hhs.Protocols;
using Hhs.Protocols.Handshake;
using Hhs.Protocols.PeerExchange;
using Hhs.Protocols.Presence;
using Hhs.Protocols.Relay;
using Hhs.Protocols.Session;
using Hhs.Protocols.Sync;

namespace Hhs.Peer.Sessions;

/// <summary>Drives one connection to one peer on the event loop, by executing the effects of its <see cref="PeerSession"/>.</summary>
/// <remarks>The session offers every object whose allow list admits the remote peer.</remarks>
internal sealed class Session : ISyncLink, IOpenTopics, ILink
{
    private readonly Connections _owner;
    private readonly EventLoop _loop;
    private readonly IFrames _frames;
    private readonly LoopObjects _objects;
    private readonly IReadOnlySet<string> _declined;
    private readonly PeerSession _session;
    private readonly EffectPump<SessionEffect> _pump;
    private readonly Dictionary<string, LoopReplica> _joined = new(StringComparer.Ordinal);
    private readonly Dictionary<SessionTimer, IDisposable> _timers = [];
    private readonly Dictionary<string, RelayLimit> _noRoom = new(StringComparer.Ordinal);
    private string? _misfit, _firstTopic, _hiddenTopic;
    private TimeSpan? _openSince;
    private bool _wasOfUse;

    /// <summary>Prepares the session. <see cref="Start"/> begins the handshake.</summary>
    /// <param name="owner">The manager of all sessions.</param>
    /// <param name="peer">The unique id of this session.</param>
    /// <param name="frames">The connection.</param>
    /// <param name="way">How the connection was established.</param>
    /// <param name="declined">The topics that the remote peer, if it runs the TypeScript version, has declined on earlier connections.</param>
    public Session(Connections owner, PeerId peer, IFrames frames, Way way, IReadOnlySet<string> declined)
    {
        (_owner, _loop, _objects, Peer, _frames, Way, _declined) = (owner, owner.Loop, owner.Objects, peer, frames, way, declined);
        var side = HandshakeSettings.For(_objects.Identity);
        IHandshake handshake = way.Dialled is { } expected ? new InitiatorHandshake(side, _objects.Random, expected)
            : new ResponderHandshake(side, _objects.Random);
        _session = new(handshake, new(owner.Instance)
        {
            TakesEntries = true, TakesParts = true, TakesWide = true, TakesRfc8785 = true, TakesIntroductions = owner.Introductions is not null,
            TakesPresence = true, TakesAttachments = true, Rank = _objects.Rank,
        }, new MeshSettings());
        _pump = new(() => _session.TryTake(out var effect) ? effect : null, CarryOut);
        if (way.Wanted is null) _session.Topics.WantAll();
        else _session.Topics.Want(way.Wanted);
    }

    public Way Way { get; }

    public PeerId Peer { get; }

    /// <summary>The remote peer; null until the handshake has proved its key.</summary>
    public VerifiedPeer? Remote => _session.Remote;

    public bool IsOpen => _session.Phase == SessionPhase.Open;

    /// <summary>See <see cref="PeerSession.Charged"/>.</summary>
    public int Charged => _session.Charged;

    public bool TakesPresence => _session.Abilities.TakesPresence;

    /// <summary>See <see cref="PeerSession.TakesVisits"/>.</summary>
    public bool TakesVisits => _session.TakesVisits;

    /// <summary>Returns whether the session is open and the remote peer has joined the topic.</summary>
    public bool Has(string topic) => IsOpen && _joined.ContainsKey(topic);

    /// <summary>A message that explains which objects cannot sync with the remote peer, and why; null if there is no problem.</summary>
    public string? Note => _misfit ?? NoRoomNote();

    public void Start()
    {
        Do(_session.Start);
        _ = _frames.ReceiveAllAsync(_loop, frame => Do(() => _session.FrameArrived(frame, _loop.Now)), Close);
    }

    public void Admit() => Do(() => _session.Admitted(this, _loop.Now));

    /// <summary>Updates the session after an object was opened or deleted, or its allow list has changed.</summary>
    public void Offer(string topic)
    {
        // Another partial copy may have replaced the joined one. The session switches over without notifying the remote peer.
        if (_joined.TryGetValue(topic, out var before) && IsReplaced(before, topic))
        {
            before.Left(Peer);
            Join(topic);
        }
        Do(() => _session.TopicsChanged([topic], _loop.Now));
    }

    /// <summary>Leaves a topic and joins it again. Otherwise the remote peer would assume that all entries that it has sent are still stored.</summary>
    public void Reopen(string topic)
    {
        _hiddenTopic = topic;
        Do(() => _session.TopicsChanged([topic], _loop.Now));
        _hiddenTopic = null;
        Offer(topic);
    }

    public SyncInput.PeerJoined JoinedAt(TimeSpan now)
    {
        var abilities = _session.Abilities;
        return new(Peer, Remote!.Kind, now)
        {
            TakesEntries = abilities.TakesEntries,
            TakesParts = abilities.TakesParts,
            TakesWide = abilities.TakesWide,
            TakesRfc8785 = abilities.TakesRfc8785,
            KeyId = Remote.KeyId,
        };
    }

    public void Send(string topic, ReadOnlyMemory<byte> message, Action drained) => Do(() => _session.TrySend(topic, message.Span, drained));

    /// <summary>Sends presence frames, and calls <paramref name="drained"/> when they have been sent or dropped.</summary>
    public void Send(IReadOnlyList<PresenceFrame> frames, Action drained) => Do(() =>
    {
        if (!_session.TrySend(frames, drained)) _loop.Post(drained);
    });

    /// <summary>Checks that the remote peer still answers, and closes the connection on a timeout. Call it after a network change or a sleep.</summary>
    public void Probe() => Do(() => _session.Probe(_loop.Now));

    public void Charge(Reject why, int points)
    {
        Do(() => _session.Charge(why, points, _loop.Now));
        if (why.Code != RejectCode.OtherVersion) return;
        _misfit = why.Detail;
        _owner.Changed();
    }

    /// <summary>Requests topics from the remote peer, including topics that were requested before; null requests all topics.</summary>
    public void Want(IReadOnlyCollection<string>? topics) => Do(topics is null ? _session.Topics.WantAll : () => _session.Topics.Want(topics));

    /// <summary>See <see cref="PeerSession.AsSource"/>.</summary>
    public NearPeer? AsSource(string? topic) => _session.AsSource(topic, Way.IsThroughDoor);

    /// <summary>See <see cref="SessionTopics.Visit"/>.</summary>
    public Visit Visit(string topic, VisitKind kind)
    {
        Visit visit = null!;
        Do(() => visit = _session.Topics.Visit(topic, kind));
        return visit;
    }

    public void EndVisit(string topic, VisitKind kind) => Do(() => _session.Topics.EndVisit(topic, kind));

    /// <summary>Sends the introduction of another peer, if the remote peer supports peer exchange.</summary>
    public void Introduce(Introduction whom) => Do(() => _session.Introduce(whom));

    public void Close(Reject why) => Do(() => _session.Close(why));

    // The index of private objects comes first, then the open objects, then the stored objects from small to large.
    // A relay that runs out of space then has the data that the recovery phrase needs, and the data that the page shows.
    IEnumerable<string> IOpenTopics.All
    {
        get
        {
            var home = PrivateObjects.HomeIn(_objects.Journal);
            var stored = _objects.Journal.Objects.OrderBy(one => one.EntryCount).Select(one => one.ObjectId);
            return _objects.Open.Select(open => open.Id).Concat(stored).Where(IsAskedFor).OrderBy(id => id != home).Select(id => id.ToString());
        }
    }

    // Prefers an object that this peer is still missing.
    string? IOpenTopics.First
    {
        get
        {
            var sought = _objects.Open.Where(open => open.IsSought && IsAskedFor(open.Id)).Select(open => open.Topic);
            return _firstTopic = sought.Concat(((IOpenTopics)this).All).FirstOrDefault(topic => !_declined.Contains(topic));
        }
    }

    bool IOpenTopics.Contains(string topic) => topic != _hiddenTopic && ContentHash.TryParse(topic, out var id) && IsOffered(id) && _objects.Has(id);

    bool IOpenTopics.IsQuiet(string topic) => ContentHash.TryParse(topic, out var id) && _objects.IsQuiet(id);

    bool IOpenTopics.Shares(string topic, bool isVisited) =>
        AttachmentAudience.Admits(_objects.Journal, ContentHash.Parse(topic), isVisited, id => IsOffered(id) && _objects.Has(id));

    bool IOpenTopics.MayFetch(string topic) => false;

    private bool IsReplaced(LoopReplica joined, string topic) => _objects.Find(ContentHash.Parse(topic)) is { } now && now != joined;

    private bool IsOffered(ContentHash id) => _objects.Audiences.Admits(Remote!.KeyId, id);

    private bool IsAskedFor(ContentHash id) => !_objects.IsQuiet(id) && IsOffered(id);

    // If an object sends an input while an effect runs, the new effects run after the effects that are already queued.
    private void Do(Action input) => _pump.Do(input);

    private void CarryOut(SessionEffect effect)
    {
        switch (effect)
        {
            case SessionEffect.Admit(var node): _owner.Identified(this, node, _session.Abilities.TakesIntroductions); break;
            case SessionEffect.ArmTimer(var timer, var after): Arm(timer, after); break;
            case SessionEffect.Close(var why, var isFault): OnClose(why, isFault); break;
            case SessionEffect.Entered(SessionPhase.Open):
                _openSince = _loop.Now;
                _owner.Changed();
                _owner.Joined(this);
                break;
            case SessionEffect.Joined(var topic): Join(topic); break;
            case SessionEffect.Introduced(var whom): _owner.Introductions?.Heard(this, whom); break;
            case SessionEffect.Left(var topic): Leave(topic); break;
            case SessionEffect.Message(var topic, var payload, _): _joined[topic].Arrived(Peer, payload); break;
            case SessionEffect.NoRoom(var topic, var limit): OnNoRoom(topic, limit); break;
            case SessionEffect.Presence(var heard, _): _owner.UsePresence().Heard(this, heard); break;
            case SessionEffect.Send(var frame, _, var drained): _ = _frames.SendAsync(_loop, frame, drained as Action, Close); break;
            case SessionEffect.Sought(var id): _owner.Sought?.Invoke(Remote!.KeyId, id); break;
            case SessionEffect.Declined or SessionEffect.Dropped or SessionEffect.Entered or SessionEffect.Issue or SessionEffect.Measured: break;
            default: throw new UnreachableException(effect.GetType().Name);   // Every new effect needs a case above.
        }
    }

    private void Join(string topic)
    {
        var joined = _joined[topic] = _objects.Get(ContentHash.Parse(topic));   // This opens a stored object that was not needed before.
        _wasOfUse = true;
        joined.Joined(this);
        if (_objects.IsQuiet(joined.Id)) return;
        _owner.Joined(this);
        _owner.Introductions?.Joined(this, topic);
        _owner.Presence?.Joined(this, joined.Id);
    }

    private void Leave(string topic)
    {
        if (!_joined.Remove(topic, out var left)) return;
        left.Left(Peer);
        _owner.Introductions?.Left(this, topic);
        _owner.Presence?.Left(this, left.Id);
    }

    private void OnNoRoom(string topic, RelayLimit? limit)
    {
        if (limit is { } reached) _noRoom[topic] = reached;
        else _noRoom.Remove(topic);
        _owner.Changed();
    }

    private string? NoRoomNote()
    {
        if (_noRoom.Count == 0) return null;
        return $"the relay has no room for {_noRoom.Count} {(_noRoom.Count == 1 ? "object" : "objects")}: {_noRoom.Values.First().Reason()}";
    }

    private void Arm(SessionTimer timer, TimeSpan after)
    {
        if (_timers.TryGetValue(timer, out var before)) before.Dispose();
        _timers[timer] = _loop.After(after, () => Do(() => _session.TimerFired(timer, _loop.Now)));
    }

    private void OnClose(Reject why, bool isFault)
    {
        foreach (var timer in _timers.Values) timer.Dispose();
        _frames.Close(why.ToString());
        foreach (string topic in _joined.Keys.ToArray()) Leave(topic);
        _session.Dispose();
        _owner.Ended(this, new(why, _loop.Now - _openSince, _wasOfUse, isFault, _firstTopic));
    }
}
