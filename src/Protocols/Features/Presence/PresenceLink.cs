using Hhs.Protocols.Bounds;

namespace Hhs.Protocols.Presence;

/// <summary>The presence state of one connection: its rate limits, its share of the memory, and the objects with unsent changes.</summary>
/// <param name="name">The object by which the driver identifies the connection.</param>
internal sealed class PresenceLink(object name)
{
    private readonly Pace _heard = new(PresenceLimits.HearEach * PresenceLimits.HeardMax);
    private readonly Pace _sent = new(PresenceLimits.SendEach * PresenceLimits.SentMax);
    private readonly Queue<Seat> _behind = new();
    private TimeSpan _turnAt, _chargeAt;

    public object Name => name;

    /// <summary>The number of rooms (objects) that this link has joined.</summary>
    public int Seats { get; set; }

    /// <summary>The stored states that this link delivered, oldest first.</summary>
    public LinkedList<KnownState> Share { get; } = new();

    public int ShareBytes { get; set; }

    /// <summary>Whether the last batch of frames is still being sent.</summary>
    public bool IsSending { get; set; }

    /// <summary>Whether the link is queued for its next batch.</summary>
    public bool IsWaiting { get; set; }

    public bool IsBehind => _behind.Count > 0;

    public TimeSpan TurnAt => _turnAt > _sent.NextAt ? _turnAt : _sent.NextAt;

    /// <summary>Counts received states against the rate limit. Returns false if the link has exceeded the limit.</summary>
    public bool TryHear(int states, TimeSpan now)
    {
        if (_heard.IsOverdrawn(now)) return false;
        _heard.Spend(PresenceLimits.HearEach * states, now);
        return true;
    }

    /// <summary>
    /// Returns true if a flood should be penalized now. This happens at most once a second, because an honest link's delayed frames can arrive all at once.
    /// </summary>
    public bool TryCharge(TimeSpan now)
    {
        if (now < _chargeAt) return false;
        _chargeAt = now + TimeSpan.FromSeconds(1);
        return true;
    }

    /// <summary>Records that a room may have changes to send to this link.</summary>
    public void FallBehind(Seat seat)
    {
        if (seat.IsBehind) return;
        seat.IsBehind = true;
        _behind.Enqueue(seat);
    }

    /// <summary>
    /// Returns the next batch of frames. A room with more changes moves to the end of the queue, so that a busy object does not delay the others.
    /// </summary>
    public List<PresenceFrame> TakeTurn(TimeSpan now)
    {
        List<PresenceFrame> frames = [];
        var (bytesLeft, statesLeft) = (PresenceLimits.FrameBytesMax, TurnStatesMax);
        while (_behind.TryDequeue(out var seat))
        {
            seat.IsBehind = false;
            if (seat.HasLeft) continue;
            var states = seat.Room.TakeNews(seat, bytesLeft - PresenceFrame.HeadBytes, statesLeft, now, out bool hasMore);
            if (states.Count > 0)
            {
                frames.Add(new(seat.Room.Id, states));
                bytesLeft -= PresenceFrame.HeadBytes + states.Sum(state => state.Length);
                statesLeft -= states.Count;
            }
            if (!hasMore) continue;
            FallBehind(seat);
            break;
        }
        if (frames.Count == 0) return frames;
        _sent.Spend(PresenceLimits.SendEach * (TurnStatesMax - statesLeft), now);
        // Round the time up, so that links that are due at about the same time share one timer.
        _turnAt = TimeSpan.FromTicks(((now + PresenceLimits.TurnPause).Ticks + GrainTicks - 1) / GrainTicks * GrainTicks);
        IsSending = true;
        return frames;
    }

    private const int TurnStatesMax = 256;
    private const long GrainTicks = 10 * TimeSpan.TicksPerMillisecond;
}

/// <summary>The membership of one link in one room.</summary>
internal sealed class Seat(Room room, PresenceLink link)
{
    public Room Room => room;

    public PresenceLink Link => link;

    /// <summary>The sequence number of the room's last change that was sent to the link. A slow link needs only this cursor, and no queue.</summary>
    public long Sent { get; set; }

    /// <summary>The number of the room's stored states that this link delivered.</summary>
    public int Brought { get; set; }

    public bool IsBehind { get; set; }

    public bool HasLeft { get; set; }
}
