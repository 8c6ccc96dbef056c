using Hhs.Actors.Mesh;
using Hhs.Model.Hashing;
using Hhs.Protocols.Mux;
using Hhs.Protocols.Relay;

namespace Hhs.Protocols.Session;

/// <summary>Topics of one session: what each side has asked for, and in which ones the peer takes part.</summary>
/// <remarks>
/// A topic that is not here and one that is not open to the peer are treated alike in everything: whoever asks learns
/// nothing. We name a topic only to a peer that is to be asked for it, or that has named it itself.
/// Telling all topics under a salted hash would be cheaper than asking for each, but shows how many there are, and lets a peer test for those it can guess.
/// Source: docs/protocol/topics.md, docs/protocol/original.md#connections-and-topics.
/// </remarks>
internal sealed class SessionTopics
{
    private readonly PeerSession _session;
    private readonly int _declinedMax;
    private readonly InterestQueue _questions;
    private readonly ChangedTopics _changed;
    private readonly TopicVisits _visits;
    private readonly HashSet<string> _joined = new(StringComparer.Ordinal), _wanted = new(StringComparer.Ordinal), _declinedByUs = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _left = new(StringComparer.Ordinal);   // how often the peer has left a topic of late
    private readonly Dictionary<string, bool> _awaited = new(StringComparer.Ordinal);   // of the relay; whether the peer is owed an answer
    private readonly HashSet<string> _noRoom = new(StringComparer.Ordinal);   // of our own topics alone, which bounds it
    private IOpenTopics? _open;
    private bool _hasDeclinedAll;

    public SessionTopics(PeerSession session, MeshSettings settings)
    {
        (_session, _declinedMax, _changed) = (session, settings.DeclinedTopicsMax, new(settings));
        _visits = new(session, this);
        _questions = new(topic => _session.Send(new MuxFrame.Interest(topic)), topic => _joined.Contains(topic) || !IsOpen(topic) || IsQuiet(topic));
    }

    /// <summary>Number of topics in which the peer takes part.</summary>
    public int Count => _joined.Count;

    /// <summary>Whether the peer is asked for all topics that are open to it, now and later.</summary>
    public bool WantsAll { get; private set; }

    /// <summary>Topics that the peer was asked for, or is to be, and has not answered.</summary>
    public IEnumerable<string> Unanswered => _questions.Topics;

    public bool IsJoined(string topic) => _joined.Contains(topic);

    /// <summary>The session is open: asks for what is wanted.</summary>
    /// <param name="open">The topics that are open to the peer.</param>
    /// <param name="first">The one that was agreed on already.</param>
    public void Open(IOpenTopics open, string? first)
    {
        _open = open;
        if (first is not null) TryJoin(first);
        AskAgain();
    }

    /// <summary>Asks for these, now and again.</summary>
    public void Want(IEnumerable<string> topics)
    {
        foreach (string topic in topics)
        {
            if (_joined.Contains(topic)) continue;
            _wanted.Add(topic);
            Ask(topic);
        }
    }

    public void WantAll()
    {
        if (WantsAll) return;
        WantsAll = true;
        AskAgain();
    }

    /// <summary>Asks for what is wanted and was declined before, or never answered.</summary>
    public void AskAgain()
    {
        if (_open is null) return;
        _questions.AskAgain();
        foreach (string topic in WantsAll ? _open.All : _wanted) if (!_joined.Contains(topic)) Ask(topic);
    }

    /// <summary>Asks again for the wanted topics that have changed of late, each in its turn.</summary>
    public void AskForChanged(TimeSpan now)
    {
        foreach (string topic in _changed.TakeDue(now)) Ask(topic);
    }

    // An original sends on every topic that it has, unasked. Any peer that knows the id may have the object.
    private bool TryJoin(string topic)
    {
        if (_joined.Contains(topic)) return true;
        if (!MayJoin(topic)) return false;
        _joined.Add(topic);
        _changed.Remove(topic);
        ForgetNoRoom(topic);
        if (IsQuiet(topic)) _visits.Track(topic);
        _session.Add(new SessionEffect.Joined(topic));
        return true;
    }

    /// <summary>The peer asks for a topic. False when it is no object's id, which nobody honest asks for.</summary>
    public bool OnInterest(string topic)
    {
        if ((IsQuiet(topic) || !IsOpen(topic)) && ContentHash.TryParse(topic, out var id)) _session.Add(new SessionEffect.Sought(id));
        if (MayJoin(topic)) Accept(topic);
        else if (!ContentHash.TryParse(topic, out _)) return false;   // text of any length
        else if (!TryAskRelay(topic, owesAnswer: true)) Decline(topic);
        return true;
    }

    /// <summary>The peer shares the topic.</summary>
    public void OnAccept(string topic)
    {
        bool isTransfer = _visits.OnAccepted(topic);
        // An accept that comes after the visit has ended was answered by a reject already.
        if (!IsQuiet(topic) || _questions.Contains(topic) || isTransfer) TryJoin(topic);
        _questions.Answered(topic);
    }

    /// <summary>The peer does not share the topic, or does so no more. False when it has left it so often that it has us begin anew for nothing.</summary>
    public bool OnReject(string topic)
    {
        int left = _joined.Contains(topic) ? _left[topic] = _left.GetValueOrDefault(topic) + 1 : 0;
        Leave(topic);
        _visits.OnRejected(topic, wasJoined: left > 0);
        _awaited.Remove(topic);
        if (!_questions.Answered(topic)) return left <= LeftMax;
        bool isAll = !_hasDeclinedAll && _questions.Count == 0 && _joined.Count == 0;
        _hasDeclinedAll |= isAll;
        _session.Add(new SessionEffect.Declined(topic, isAll));
        return left <= LeftMax;
    }

    /// <summary>The peer says that it has no room for the topic. It repeats that each time it is asked.</summary>
    public void OnNoRoom(string topic, RelayLimit limit)
    {
        if (_visits.TryRecordNoRoom(topic) || (!_joined.Contains(topic) && !_questions.Contains(topic))) return;
        if (!IsOpen(topic) || !_noRoom.Add(topic)) return;
        _session.Add(new SessionEffect.NoRoom(topic, limit));
    }

    /// <summary>Some time has passed: what the peer has left by now it may leave again.</summary>
    public void TimePassed(TimeSpan passed)
    {
        _left.Clear();
        _visits.EndIdle(passed);
    }

    /// <summary>Asks the relay, if there is one for this peer, for a topic that is not here.</summary>
    /// <param name="topic">The topic.</param>
    /// <param name="owesAnswer">Whether the peer waits to be accepted or rejected.</param>
    public bool TryAskRelay(string topic, bool owesAnswer)
    {
        if (!_open!.MayFetch(topic)) return false;
        if (_awaited.TryGetValue(topic, out bool owed)) _awaited[topic] = owed || owesAnswer;
        else if (_awaited.Count >= _declinedMax) return false;
        else
        {
            _awaited.Add(topic, owesAnswer);
            _session.Add(new SessionEffect.AskRelay(topic));
        }
        return true;
    }

    /// <summary>The relay has the topic here now, or will not.</summary>
    public void OnRelayDone(string topic, RelayLimit? limit = null)
    {
        if (!_awaited.Remove(topic, out bool owesAnswer)) return;
        if (!owesAnswer) TryJoin(topic);
        else if (MayJoin(topic)) Accept(topic);
        else Decline(topic, limit);
    }

    /// <summary>A topic was opened or closed here, or is open to others than before.</summary>
    public void OnChanged(string topic, TimeSpan now)
    {
        if (!_joined.Contains(topic) && IsOpen(topic) && IsWanted(topic)) _changed.Add(topic, now);
        else _changed.Remove(topic);
        if (!IsOpen(topic)) ForgetNoRoom(topic);
        if (!IsOpen(topic)) _visits.LeaveUnshared();
        if (_awaited.ContainsKey(topic)) OnRelayDone(topic);
        else if (_joined.Contains(topic))
        {
            if (IsQuiet(topic)) _visits.Track(topic);   // a relay learns that from the first entry
            if (IsOpen(topic)) return;
            _declinedByUs.Add(topic);   // the peer knows of it: should it come back, it is offered again
            TellNoRoom(topic, null);
            Part(topic);
        }
        // What the peer has named itself is no secret to it.
        else if (IsOpen(topic) && (_declinedByUs.Remove(topic) || IsWanted(topic))) Ask(topic);
        _visits.AskIfVisited(topic);
    }

    /// <summary>Takes part in the topic with this peer no more, for now.</summary>
    public void Forgo(string topic)
    {
        if (!_joined.Contains(topic) || WantsAll || _session.Remote!.Kind != PeerKind.Native) return;   // an original cannot be told, and stays
        _wanted.Remove(topic);
        Part(topic);
    }

    /// <inheritdoc cref="TopicVisits.Visit"/>
    public Visit Visit(string topic, VisitKind kind) => _visits.Visit(topic, kind);

    /// <inheritdoc cref="TopicVisits.End"/>
    public void EndVisit(string topic, VisitKind kind) => _visits.End(topic, kind);

    /// <summary>A message has come on a topic: whether the peer takes part in it.</summary>
    /// <remarks>A message joins no quiet topic. It may have been on its way when we left, and would bring both sides back.</remarks>
    public bool OnMessage(string topic, ReadOnlyMemory<byte> message)
    {
        _visits.OnMessage(topic, message);
        return _joined.Contains(topic) || (!IsQuiet(topic) && TryJoin(topic));
    }

    /// <inheritdoc cref="TopicVisits.OnSending"/>
    public bool OnSending(string topic, int bytes) => _visits.OnSending(topic, bytes);

    /// <summary>Returns whether the topic exists on this node and the peer may sync it.</summary>
    /// <remarks>An attachment is closed to a peer without attachment support, because an older relay would count it as an ordinary object.</remarks>
    public bool IsOpen(string topic) => _open?.Contains(topic) == true && (_session.Abilities.TakesAttachments || !IsQuiet(topic));

    /// <summary>Returns whether the topic belongs to an attachment.</summary>
    public bool IsQuiet(string topic) => _open?.IsQuiet(topic) == true;

    /// <summary>Returns whether the topic is open to the peer and, for an attachment, whether the peer may have that attachment.</summary>
    public bool MayJoin(string topic) =>
        IsOpen(topic) && (!IsQuiet(topic) || _open!.Shares(topic, isVisited: _visits.IsTransfer(topic)));

    /// <summary>Leaves the topic, and notifies the peer if it is an Hhs.Actors node.</summary>
    public void Part(string topic)
    {
        Leave(topic);
        if (_session.Remote!.Kind == PeerKind.Native) _session.Send(new MuxFrame.Reject(topic));
    }

    private void Leave(string topic)
    {
        if (!_joined.Remove(topic)) return;
        _visits.OnLeft(topic);
        _session.Add(new SessionEffect.Left(topic));
    }

    // Said first: what we send as soon as the peer takes part must not come before it.
    private void Accept(string topic)
    {
        _session.Send(new MuxFrame.Accept(topic));
        TryJoin(topic);
    }

    private void Decline(string topic, RelayLimit? limit = null)
    {
        TellNoRoom(topic, limit);
        _session.Send(new MuxFrame.Reject(topic));
        _session.Add(new SessionEffect.Dropped("interest in a topic that is not here"));
        // No charge: whoever has many objects may offer them all.
        if (_declinedByUs.Count >= _declinedMax || !_declinedByUs.Add(topic)) return;
        if (_declinedByUs.Count == _declinedMax)
            _session.Add(new SessionEffect.Issue($"has asked for {_declinedMax} topics that are not here; further ones are forgotten"));
    }

    private void TellNoRoom(string topic, RelayLimit? limit)
    {
        if (_open!.IsStopped(topic)) limit = RelayLimit.Growth;
        if (limit is { } reached && _session.Remote!.Kind == PeerKind.Native) _session.Send(new MuxFrame.NoRoom(topic, reached));
    }

    private void ForgetNoRoom(string topic)
    {
        if (_noRoom.Remove(topic)) _session.Add(new SessionEffect.NoRoom(topic, null));
    }

    private void Ask(string topic)
    {
        if (IsQuiet(topic)) return;
        if (IsOpen(topic) && !_questions.Contains(topic)) _questions.Ask(topic);
    }

    private bool IsWanted(string topic) => (WantsAll || _wanted.Contains(topic)) && !IsQuiet(topic);

    private const int LeftMax = 8;   // between two checks; whoever only visits a topic stays for half a minute
}
