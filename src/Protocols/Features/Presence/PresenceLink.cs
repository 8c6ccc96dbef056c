namespace Hhs.Protocols;

/// <summary>
/// The presence data of one connection. It tracks the connection's rate limits, the states received over it, and the objects with unsent changes.
/// </summary>
/// <param name="name">The value by which the caller identifies the connection.</param>
internal sealed class PresenceLink(object name)
{
    private readonly TokenBucket _receiveBudget = new(PresenceLimits.ReceiveCostPerState * PresenceLimits.ReceiveBurstMax);
    private readonly TokenBucket _sendBudget = new(PresenceLimits.SendCostPerState * PresenceLimits.SendBurstMax);
    private readonly Queue<RoomMembership> _pending = new();
    private TimeSpan _nextBatchAt, _chargeAt;

    public object Name => name;

    /// <summary>The number of objects whose presence is exchanged over this connection.</summary>
    public int RoomCount { get; set; }

    /// <summary>The stored presence states that this connection delivered, oldest first.</summary>
    public LinkedList<KnownState> Share { get; } = new();

    public int ShareBytes { get; set; }

    /// <summary>Whether the last batch of frames is still being sent.</summary>
    public bool IsSending { get; set; }

    /// <summary>Whether this connection is in the queue of connections that wait to send their next batch of frames.</summary>
    public bool IsWaiting { get; set; }

    public bool HasPendingChanges => _pending.Count > 0;

    public TimeSpan NextBatchAt => _nextBatchAt > _sendBudget.NextAt ? _nextBatchAt : _sendBudget.NextAt;

    /// <summary>Counts received presence states against the rate limit. Returns false if the connection has exceeded the limit.</summary>
    public bool TryCountReceived(int states, TimeSpan now)
    {
        if (_receiveBudget.IsOverdrawn(now)) return false;
        _receiveBudget.Spend(PresenceLimits.ReceiveCostPerState * states, now);
        return true;
    }

    /// <summary>
    /// Returns true if the peer should be penalized now for exceeding the rate limit.
    /// It returns true at most once a second, because an honest peer's delayed frames can arrive all at once.
    /// </summary>
    public bool TryCharge(TimeSpan now)
    {
        if (now < _chargeAt) return false;
        _chargeAt = now + TimeSpan.FromSeconds(1);
        return true;
    }

    /// <summary>Records that an object may have presence changes to send over this connection.</summary>
    public void MarkPending(RoomMembership membership)
    {
        if (membership.HasPendingChanges) return;
        membership.HasPendingChanges = true;
        _pending.Enqueue(membership);
    }

    /// <summary>
    /// Returns the next batch of frames to send. An object whose changes do not all fit moves to the end of the queue, so that a busy
    /// object does not delay the others.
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
        // Round the time up, so that connections that are due at about the same time share one timer tick.
        _nextBatchAt = TimeSpan.FromTicks(((now + PresenceLimits.BatchInterval).Ticks + GrainTicks - 1) / GrainTicks * GrainTicks);
        IsSending = true;
        return frames;
    }

    private const int BatchStatesMax = 256;
    private const long GrainTicks = 10 * TimeSpan.TicksPerMillisecond;
}

/// <summary>
/// The link between one connection and one object's presence. It tracks which of the object's presence changes have been sent over the connection.
/// </summary>
internal sealed class RoomMembership(PresenceRoom room, PresenceLink link)
{
    public PresenceRoom Room => room;

    public PresenceLink Link => link;

    /// <summary>
    /// The sequence number of the object's last presence change that was sent over the connection.
    /// All later changes are still to be sent, so a slow connection needs no queue of its own.
    /// </summary>
    public long SentChange { get; set; }

    /// <summary>The number of the object's stored presence states that this connection delivered.</summary>
    public int StateCount { get; set; }

    public bool HasPendingChanges { get; set; }

    public bool HasLeft { get; set; }
}
