using Hhs.Protocols.Bounds;

namespace Hhs.Protocols.Presence;

/// <summary>A connection, as presence sees it: its paces, its share of the memory, and the objects that have news for it.</summary>
/// <param name="name">What the driver names it by.</param>
internal sealed class PresenceLink(object name)
{
    private readonly Pace _heard = new(PresenceLimits.HearEach * PresenceLimits.HeardMax);
    private readonly Pace _sent = new(PresenceLimits.SendEach * PresenceLimits.SentMax);
    private readonly Queue<Seat> _behind = new();
    private TimeSpan _turnAt, _chargeAt;

    public object Name => name;

    /// <summary>Number of rooms in which it has a seat.</summary>
    public int Seats { get; set; }

    /// <summary>The states that it has brought, the oldest first.</summary>
    public LinkedList<KnownState> Share { get; } = new();

    public int ShareBytes { get; set; }

    /// <summary>Whether frames have yet to leave.</summary>
    public bool IsSending { get; set; }

    /// <summary>Whether it waits for its turn.</summary>
    public bool IsWaiting { get; set; }

    public bool IsBehind => _behind.Count > 0;

    public TimeSpan TurnAt => _turnAt > _sent.NextAt ? _turnAt : _sent.NextAt;

    /// <summary>Counts states that it brings; false if it has brought too many.</summary>
    public bool TryHear(int states, TimeSpan now)
    {
        if (_heard.IsOverdrawn(now)) return false;
        _heard.Spend(PresenceLimits.HearEach * states, now);
        return true;
    }

    /// <summary>Whether a flood is charged now. Once a second is enough: the frames that an honest link held back come all at once.</summary>
    public bool TryCharge(TimeSpan now)
    {
        if (now < _chargeAt) return false;
        _chargeAt = now + TimeSpan.FromSeconds(1);
        return true;
    }

    /// <summary>A room may have news for it.</summary>
    public void FallBehind(Seat seat)
    {
        if (seat.IsBehind) return;
        seat.IsBehind = true;
        _behind.Enqueue(seat);
    }

    /// <summary>The frames of its turn. A room that has more to say goes to the end of the queue, so that a crowd holds up no other object.</summary>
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
        // Links that are due at about the same time share one timer.
        _turnAt = TimeSpan.FromTicks(((now + PresenceLimits.TurnPause).Ticks + GrainTicks - 1) / GrainTicks * GrainTicks);
        IsSending = true;
        return frames;
    }

    private const int TurnStatesMax = 256;
    private const long GrainTicks = 10 * TimeSpan.TicksPerMillisecond;
}

/// <summary>A link in one room.</summary>
internal sealed class Seat(Room room, PresenceLink link)
{
    public Room Room => room;

    public PresenceLink Link => link;

    /// <summary>Number of the room's last change that the link was sent. That is all that is kept for a slow link: nothing queues.</summary>
    public long Sent { get; set; }

    /// <summary>How many of the room's states it has brought.</summary>
    public int Brought { get; set; }

    public bool IsBehind { get; set; }

    public bool HasLeft { get; set; }
}
