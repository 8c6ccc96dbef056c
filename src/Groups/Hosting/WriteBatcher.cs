using Hhs.Protocols;

namespace Hhs.Groups;

/// <summary>Decides how long peers' writes wait for each other, so that they share one seal, one commit, and one message to each peer.</summary>
/// <remarks>
/// Passing a block on costs as much for one write as for fifty, and that cost grows with the peers. So the pause between two batches does too.
/// A write does not wait in a small group, after a quiet moment, or while its device is the only one that writes.
/// </remarks>
/// <param name="now">Returns the time since an arbitrary start.</param>
internal sealed class WriteBatcher(Func<TimeSpan> now)
{
    private TimeSpan? _lastBatchAt;
    private PeerId? _lastSender;
    private int _writes, _bytes;

    /// <summary>The time at which the waiting writes must be delivered, or null if none wait.</summary>
    public TimeSpan? DueAt { get; private set; }

    /// <summary>Counts a message with writes. Returns false if the batch must be delivered now.</summary>
    /// <param name="sender">The peer that sent it.</param>
    /// <param name="length">Its length in bytes.</param>
    /// <param name="peers">The number of connected peers.</param>
    public bool TryHoldWrites(PeerId sender, int length, int peers)
    {
        var due = _lastBatchAt + (PausePerPeer * Math.Min(peers, PausingPeersMax));
        bool isOnlyWriter = DueAt is null && sender == _lastSender;
        (_lastSender, _writes, _bytes) = (sender, _writes + 1, _bytes + length);

        bool isBusy = peers >= PeersMin && !isOnlyWriter && now() < due;
        bool isFull = _writes >= peers || _bytes >= BytesMax;
        DueAt = isBusy && !isFull ? due : null;
        return DueAt is not null;
    }

    /// <summary>Counts any other message. It waits while writes do, because the peers' statuses and requests would otherwise end each batch early.</summary>
    public bool TryHoldOther(int length)
    {
        _bytes += length + OverheadBytes;
        return DueAt is not null && _bytes < BytesMax;
    }

    /// <summary>Ends the batch. Call it whenever the peers' messages are delivered.</summary>
    public void OnDelivered()
    {
        if (_writes > 0) _lastBatchAt = now();
        (_writes, _bytes, DueAt) = (0, 0, null);
    }

    private const int PeersMin = 8, PausingPeersMax = 50, BytesMax = 1 << 20, OverheadBytes = 256;

    private static readonly TimeSpan PausePerPeer = TimeSpan.FromMilliseconds(4);
}
