using Hhs.Protocols.Bounds;

namespace Hhs.Protocols.Presence;

/// <summary>The presence state of one connection: its rate limits, its share of the memory, and the objects with unsent changes.</summary>
/// <param name="name">The object by which the driver identifies the connection.</param>
internal sealed class PresenceLink(object name)
{
    private readonly TokenBucket _receiveBudget = new(PresenceLimits.ReceiveCostPerState * PresenceLimits.ReceiveBurstMax);
    private readonly TokenBucket _sendBudget = new(PresenceLimits.SendCostPerState * PresenceLimits.SendBurstMax);
    private readonly Queue<RoomMembership> _pending = new();
    private TimeSpan _nextBatchAt, _chargeAt;

    public object Name => name;

    /// <summary>The number of rooms (objects) that this link has joined.</summary>
    public int RoomCount { get; set; }

    /// <summary>The stored states that this link delivered, oldest first.</summary>
    public LinkedList<KnownState> Share { get; } = new();

    public int ShareBytes { get; set; }

    /// <summary>Whether the last batch of frames is still being sent.</summary>
    public bool IsSending { get; set; }

    /// <summary>Whether the link is queued for its next batch.</summary>
    public bool IsWaiting { get; set; }

    public bool HasPendingChanges => _pending.Count > 0;

    public TimeSpan NextBatchAt => _nextBatchAt > _sendBudget.NextAt ? _nextBatchAt : _sendBudget.NextAt;

    /// <summary>Counts received states against the rate limit. Returns false if the link has exceeded the limit.</summary>
    public bool TryCountReceived(int states, TimeSpan now)
    {
        if (_receiveBudget.IsOverdrawn(now)) return false;
        _receiveBudget.Spend(PresenceLimits.ReceiveCostPerState * states, now);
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
    public void MarkPending(RoomMembership membership)
    {
        if (membership.HasPendingChanges) return;
        membership.HasPendingChanges = true;
        _pending.Enqueue(membership);
    }

    /// <summary>
    /// Returns the next batch of frames. A room with more changes moves to the end of the queue, so that a busy object does not delay the others.
    /// </summary>
    public List<PresenceFrame> TakeBatch(TimeSpan now)
    {
        List<PresenceFrame> frames = [];
        var (bytesLeft, statesLeft) = (PresenceLimits.FrameBytesMax, BatchStatesMax);
        while (_pending.TryDequeue(out var membership))
        {
            membership.HasPendingChanges = false;
            if (membership.HasLeft) continue;
            var states = membership.Room.TakeChanges(membership, bytesLeft - PresenceFrame.HeadBytes, statesLeft, now, out bool hasMore);
            if (states.Count > 0)
            {
                frames.Add(new(membership.Room.Id, states));
                bytesLeft -= PresenceFrame.HeadBytes + states.Sum(state => state.Length);
                statesLeft -= states.Count;
            }
            if (!hasMore) continue;
            MarkPending(membership);
            break;
        }
        if (frames.Count == 0) return frames;
        _sendBudget.Spend(PresenceLimits.SendCostPerState * (BatchStatesMax - statesLeft), now);
        // Round the time up, so that links that are due at about the same time share one timer.
        _nextBatchAt = TimeSpan.FromTicks(((now + PresenceLimits.BatchInterval).Ticks + GrainTicks - 1) / GrainTicks * GrainTicks);
        IsSending = true;
        return frames;
    }

    private const int BatchStatesMax = 256;
    private const long GrainTicks = 10 * TimeSpan.TicksPerMillisecond;
}

/// <summary>The membership of one link in one room.</summary>
internal sealed class RoomMembership(PresenceRoom room, PresenceLink link)
{
    public PresenceRoom Room => room;

    public PresenceLink Link => link;

    /// <summary>The sequence number of the room's last change that was sent to the link. A slow link needs only this cursor, and no queue.</summary>
    public long SentChange { get; set; }

    /// <summary>The number of the room's stored states that this link delivered.</summary>
    public int StateCount { get; set; }

    public bool HasPendingChanges { get; set; }

    public bool HasLeft { get; set; }
}
