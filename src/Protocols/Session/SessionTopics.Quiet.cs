using Hhs.Model.Dag;
using Hhs.Protocols.Mux;
using Hhs.Protocols.Wire;

namespace Hhs.Protocols.Session;

// Quiet topics, those of attachments: a peer is asked for one only during a visit. Source: docs/protocol/quiet-topics.md.
internal sealed partial class SessionTopics
{
    private readonly Dictionary<string, Stay> _stays = new(StringComparer.Ordinal);

    /// <summary>Begins a visit, or keeps it going; answers how it stands. A visit that nobody looks at for some minutes ends by itself.</summary>
    public Visit Visit(string topic, VisitKind kind)
    {
        var stay = StayIn(topic);
        stay.IdleFor = TimeSpan.Zero;
        if (stay.Kind is null || (stay.Kind, kind) is (VisitKind.Reminder, VisitKind.Transfer))
        {
            (stay.Kind, stay.IsAsked, stay.Returns) = (kind, false, 0);
            stay.State = stay.State with { Answer = _joined.Contains(topic) ? VisitAnswer.Accepted : VisitAnswer.None };
        }
        AskIfVisited(topic);
        return stay.State;
    }

    /// <summary>Ends a visit, and leaves its topic.</summary>
    public void EndVisit(string topic, VisitKind kind)
    {
        if (!_stays.TryGetValue(topic, out var stay) || stay.Kind != kind) return;
        stay.Kind = null;
        if (!_joined.Contains(topic))
        {
            _stays.Remove(topic);
            if (stay.IsAsked) _session.Send(new MuxFrame.Reject(topic));   // its accept may be on the way
        }
        else if (kind == VisitKind.Transfer && IsQuiet(topic)) Part(topic);
    }

    /// <summary>A message has come on a topic: whether the peer takes part in it.</summary>
    /// <remarks>A message joins no quiet topic. It may have been on its way when we left, and would bring both sides back.</remarks>
    public bool OnMessage(string topic, ReadOnlyMemory<byte> message)
    {
        if (_stays.TryGetValue(topic, out var stay))
        {
            if (message.Length > FrontierBytesMax) stay.IdleFor = TimeSpan.Zero;
            else if (FrontierIn(message) is { } told) stay.State = stay.State with { Told = told };
        }
        return _joined.Contains(topic) || (!IsQuiet(topic) && TryJoin(topic));
    }

    /// <summary>A message is to be sent on a topic in which the peer takes part: whether the topic is quiet.</summary>
    public bool OnSending(string topic, int bytes)
    {
        if (!_stays.TryGetValue(topic, out var stay)) return false;
        if (bytes > FrontierBytesMax) stay.IdleFor = TimeSpan.Zero;
        stay.State = stay.State with { SentBytes = stay.State.SentBytes + bytes };
        return IsQuiet(topic);
    }

    // The peer may have gone without leaving, and so may the caller of a visit.
    private void EndIdleStays(TimeSpan passed)
    {
        foreach (var (topic, stay) in _stays.ToArray())
        {
            if ((stay.IdleFor += passed) < IdleMax) continue;
            if (stay.Kind is { } kind) EndVisit(topic, kind);
            else if (IsQuiet(topic)) Part(topic);
            else _stays.Remove(topic);
        }
    }

    private void AskIfVisited(string topic)
    {
        if (!_stays.TryGetValue(topic, out var stay) || stay is not { Kind: { } kind, IsAsked: false, State.Answer: VisitAnswer.None }) return;
        if (_joined.Contains(topic) || !_session.Abilities.TakesAttachments || (kind == VisitKind.Transfer && !IsOpen(topic))) return;
        stay.IsAsked = kind == VisitKind.Reminder || MayJoin(topic);
        if (stay.IsAsked) _session.Send(new MuxFrame.Interest(topic));
        else stay.State = stay.State with { Answer = VisitAnswer.Rejected };
    }

    // An accept that comes after the visit has ended was answered by a reject already.
    private bool JoinsOnAccept(string topic)
    {
        bool isVisited = _stays.TryGetValue(topic, out var stay) && stay.IsAsked;
        if (isVisited && stay!.State.Answer == VisitAnswer.None) stay.State = stay.State with { Answer = VisitAnswer.Accepted };
        return !IsQuiet(topic) || _questions.Contains(topic) || (isVisited && stay!.Kind == VisitKind.Transfer);
    }

    private void OnVisitRejected(string topic, bool wasJoined)
    {
        if (!_stays.TryGetValue(topic, out var stay)) return;
        stay.IsAsked = false;
        if (stay.State.Answer == VisitAnswer.NoRoom) return;
        // The peer has ended a visit of its own, perhaps before it has told us that it has all.
        bool isToReturn = wasJoined && stay.State.Told is not null && stay.Returns++ < ReturnsMax;
        stay.State = stay.State with { Answer = isToReturn ? VisitAnswer.None : VisitAnswer.Rejected };
        AskIfVisited(topic);
    }

    // A photo without room is for its caller to report. It must not look like a list that is not synced.
    private bool TryNoRoomForQuiet(string topic)
    {
        if (!_stays.TryGetValue(topic, out var stay)) return IsQuiet(topic);
        stay.State = stay.State with { Answer = VisitAnswer.NoRoom };
        return true;
    }

    private void OnQuietLeft(string topic)
    {
        if (!_stays.TryGetValue(topic, out var stay)) return;
        _session.Quiet.Drop(topic);
        if (stay.Kind is null) _stays.Remove(topic);
        stay.IsAsked = false;
        if (stay.State.Answer == VisitAnswer.Accepted) stay.State = stay.State with { Answer = VisitAnswer.None };
    }

    private bool MayJoin(string topic) =>
        IsOpen(topic) && (!IsQuiet(topic) || _open!.Shares(topic, isVisited: _stays.GetValueOrDefault(topic)?.Kind == VisitKind.Transfer));

    // An object has closed to the peer, perhaps in the middle of a video that it names.
    private void PartUnshared()
    {
        foreach (string topic in _stays.Keys.Where(topic => _joined.Contains(topic) && IsOpen(topic) && !MayJoin(topic)).ToArray()) Part(topic);
    }

    private Stay StayIn(string topic) => _stays.TryGetValue(topic, out var stay) ? stay : _stays[topic] = new();

    private bool IsQuiet(string topic) => _open?.IsQuiet(topic) == true;

    private static Position? FrontierIn(ReadOnlyMemory<byte> message)
    {
        if (!EntriesMessage.IsNews(message.Span))
            return SyncMessage.TryDecode(message.Span, out var said, out _) ? (said as SyncMessage.NewFrontier)?.Frontier : null;
        return EntriesMessage.TryOpen(message, out var news, out _) && news.TryRead(out _, out var frontier, out _) ? frontier : null;
    }

    /// <summary>A quiet topic in which the peer takes part, or for which it is visited.</summary>
    private sealed class Stay
    {
        public Visit State { get; set; } = new();

        /// <summary>Null where only the peer has asked.</summary>
        public VisitKind? Kind { get; set; }

        /// <summary>Whether the peer has our interest, and has not rejected it.</summary>
        public bool IsAsked { get; set; }

        public int Returns { get; set; }

        public TimeSpan IdleFor { get; set; }
    }

    private const int FrontierBytesMax = 256;   // a chain has one tip
    private const int ReturnsMax = 2;
    private static readonly TimeSpan IdleMax = TimeSpan.FromMinutes(5);
}
