using Hhs.Model.Dag;
using Hhs.Protocols.Mux;
using Hhs.Protocols.Wire;

namespace Hhs.Protocols.Session;

/// <summary>State of the attachment topics of one session.</summary>
/// <remarks>
/// The topic of an attachment is called quiet, because it is not offered to peers as other topics are. It is requested from a peer only
/// during a visit, which lasts until the caller ends it or it times out. Source: docs/protocol/quiet-topics.md.
/// </remarks>
internal sealed class TopicVisits(PeerSession session, SessionTopics topics)
{
    private readonly Dictionary<string, Stay> _stays = new(StringComparer.Ordinal);

    /// <summary>Starts or continues a visit, and returns its state. The visit ends by itself after five minutes without a call or a data transfer.</summary>
    public Visit Visit(string topic, VisitKind kind)
    {
        var stay = StayIn(topic);
        stay.IdleFor = TimeSpan.Zero;
        if (stay.Kind is null || (stay.Kind, kind) is (VisitKind.Reminder, VisitKind.Transfer))
        {
            (stay.Kind, stay.IsAsked, stay.Returns) = (kind, false, 0);
            stay.State = stay.State with { Answer = topics.IsJoined(topic) ? VisitAnswer.Accepted : VisitAnswer.None };
        }
        AskIfVisited(topic);
        return stay.State;
    }

    /// <summary>Ends a visit of the given kind. After a transfer, the topic is left.</summary>
    public void End(string topic, VisitKind kind)
    {
        if (!_stays.TryGetValue(topic, out var stay) || stay.Kind != kind) return;
        stay.Kind = null;
        if (!topics.IsJoined(topic))
        {
            _stays.Remove(topic);
            if (stay.IsAsked) session.Send(new MuxFrame.Reject(topic));   // The peer's accept frame may be in transit.
        }
        else if (kind == VisitKind.Transfer && topics.IsQuiet(topic)) topics.Part(topic);
    }

    /// <summary>Records a received message. A large message resets the idle time, and a small message may carry the peer's frontier.</summary>
    public void OnMessage(string topic, ReadOnlyMemory<byte> message)
    {
        if (!_stays.TryGetValue(topic, out var stay)) return;
        if (message.Length > FrontierBytesMax) stay.IdleFor = TimeSpan.Zero;
        else if (FrontierIn(message) is { } told) stay.State = stay.State with { Told = told };
    }

    /// <summary>
    /// Records an outgoing message on a joined topic. Returns true if the topic belongs to an attachment, so that the message must be throttled.
    /// </summary>
    public bool OnSending(string topic, int bytes)
    {
        if (!_stays.TryGetValue(topic, out var stay)) return false;
        if (bytes > FrontierBytesMax) stay.IdleFor = TimeSpan.Zero;
        stay.State = stay.State with { SentBytes = stay.State.SentBytes + bytes };
        return topics.IsQuiet(topic);
    }

    /// <summary>Ends the visits and leaves the topics that have been idle too long, because the peer or the caller may be gone.</summary>
    public void EndIdle(TimeSpan passed)
    {
        foreach (var (topic, stay) in _stays.ToArray())
        {
            if ((stay.IdleFor += passed) < IdleMax) continue;
            if (stay.Kind is { } kind) End(topic, kind);
            else if (topics.IsQuiet(topic)) topics.Part(topic);
            else _stays.Remove(topic);
        }
    }

    public void AskIfVisited(string topic)
    {
        if (!_stays.TryGetValue(topic, out var stay) || stay is not { Kind: { } kind, IsAsked: false, State.Answer: VisitAnswer.None }) return;
        if (topics.IsJoined(topic) || !session.Abilities.TakesAttachments || (kind == VisitKind.Transfer && !topics.IsOpen(topic))) return;
        stay.IsAsked = kind == VisitKind.Reminder || topics.MayJoin(topic);
        if (stay.IsAsked) session.Send(new MuxFrame.Interest(topic));
        else stay.State = stay.State with { Answer = VisitAnswer.Rejected };
    }

    /// <summary>Records that the peer has accepted the topic. Returns true if a transfer was waiting for that answer.</summary>
    public bool OnAccepted(string topic)
    {
        bool isVisited = _stays.TryGetValue(topic, out var stay) && stay.IsAsked;
        if (isVisited && stay!.State.Answer == VisitAnswer.None) stay.State = stay.State with { Answer = VisitAnswer.Accepted };
        return isVisited && stay!.Kind == VisitKind.Transfer;
    }

    public void OnRejected(string topic, bool wasJoined)
    {
        if (!_stays.TryGetValue(topic, out var stay)) return;
        stay.IsAsked = false;
        if (stay.State.Answer == VisitAnswer.NoRoom) return;
        // Request the topic again, because the peer may have ended its own visit before it confirmed that it has the whole attachment.
        bool isToReturn = wasJoined && stay.State.Told is not null && stay.Returns++ < ReturnsMax;
        stay.State = stay.State with { Answer = isToReturn ? VisitAnswer.None : VisitAnswer.Rejected };
        AskIfVisited(topic);
    }

    /// <summary>Records that the peer has no capacity for an attachment. Returns false if the topic is not that of an attachment.</summary>
    /// <remarks>The caller of the visit reports this, so that it does not look like an ordinary object that fails to sync.</remarks>
    public bool TryRecordNoRoom(string topic)
    {
        if (!_stays.TryGetValue(topic, out var stay)) return topics.IsQuiet(topic);
        stay.State = stay.State with { Answer = VisitAnswer.NoRoom };
        return true;
    }

    public void OnLeft(string topic)
    {
        if (!_stays.TryGetValue(topic, out var stay)) return;
        session.Quiet.Drop(topic);
        if (stay.Kind is null) _stays.Remove(topic);
        stay.IsAsked = false;
        if (stay.State.Answer == VisitAnswer.Accepted) stay.State = stay.State with { Answer = VisitAnswer.None };
    }

    /// <summary>Returns whether this node is visiting the peer to transfer the attachment.</summary>
    public bool IsTransfer(string topic) => _stays.GetValueOrDefault(topic)?.Kind == VisitKind.Transfer;

    /// <summary>Starts to track an attachment topic that the peer has joined, so that the topic is left when it becomes idle.</summary>
    public void Track(string topic) => StayIn(topic);

    /// <summary>Leaves the attachments that the peer may no longer have, even during a transfer. Called when an object closes to the peer.</summary>
    public void LeaveUnshared()
    {
        string[] unshared = [.. _stays.Keys.Where(topic => topics.IsJoined(topic) && topics.IsOpen(topic) && !topics.MayJoin(topic))];
        foreach (string topic in unshared) topics.Part(topic);
    }

    private Stay StayIn(string topic) => _stays.TryGetValue(topic, out var stay) ? stay : _stays[topic] = new();

    private static Position? FrontierIn(ReadOnlyMemory<byte> message)
    {
        if (!EntriesMessage.IsNews(message.Span))
            return SyncMessage.TryDecode(message.Span, out var said, out _) ? (said as SyncMessage.NewFrontier)?.Frontier : null;
        return EntriesMessage.TryOpen(message, out var news, out _) && news.TryRead(out _, out var frontier, out _) ? frontier : null;
    }

    /// <summary>The state of an attachment topic that the peer has joined, or that this node is visiting.</summary>
    private sealed class Stay
    {
        public Visit State { get; set; } = new();

        /// <summary>The purpose of this node's visit, or null if this node is not visiting.</summary>
        public VisitKind? Kind { get; set; }

        /// <summary>Whether the topic was requested from the peer, and the peer has not rejected it.</summary>
        public bool IsAsked { get; set; }

        public int Returns { get; set; }

        public TimeSpan IdleFor { get; set; }
    }

    private const int FrontierBytesMax = 256;   // An attachment is a chain of entries, so its frontier has only one head.
    private const int ReturnsMax = 2;
    private static readonly TimeSpan IdleMax = TimeSpan.FromMinutes(5);
}
