using Hhs.Protocols.Sync;

namespace Hhs.Replicas;

/// <summary>Tracks whether an object's log has caught up with its peers, by polling the progress of the sync.</summary>
/// <remarks>The result stays valid for a short time, because a guest often disconnects right after the upload of her join.</remarks>
/// <param name="now">Returns the time since an arbitrary start.</param>
/// <param name="carryOut">Carries out each effect.</param>
internal sealed class CatchUpWatch(Func<TimeSpan> now, Action<ObjectEffect> carryOut)
{
    private TimeSpan? _caughtUpAt;
    private TimeSpan _lastReportAt, _stalledSince;
    private bool _isPolling;

    /// <summary>True if the log recently had all entries of the peers, and has received none since.</summary>
    public bool IsCaughtUp => now() - _caughtUpAt < Validity;

    /// <summary>True if entries have arrived since the log last caught up.</summary>
    public bool HasNewEntries { get; private set; }

    /// <summary>Notes that a peer has sent entries. They may be only the beginning of a download.</summary>
    public void OnReceived() => (_caughtUpAt, _stalledSince, HasNewEntries) = (null, now(), true);

    /// <summary>Polls until the log has caught up. Nothing happens while no peer is connected.</summary>
    public void Start()
    {
        if (_isPolling) return;
        _isPolling = true;
        carryOut(ObjectEffect.ReportProgress.Instance);
    }

    /// <summary>Handles the response to <see cref="ObjectEffect.ReportProgress"/>. Returns true if the log has caught up with it.</summary>
    public bool OnProgress(SyncProgress progress)
    {
        if (!_isPolling) return false;
        // Reports pause while no peer is connected, and that time is no stall.
        if (now() - _lastReportAt > ReportGapMax) _stalledSince = now();
        _lastReportAt = now();
        // A hostile peer can announce entries for ever, without sending any.
        bool isStalled = now() - _stalledSince >= StallTimeout;
        if (!progress.IsSynced && !isStalled)
        {
            carryOut(new ObjectEffect.ArmTimer(ObjectTimer.SyncPoll, PollInterval));
            return false;
        }
        (_caughtUpAt, _stalledSince, HasNewEntries, _isPolling) = (now(), now(), false, false);
        return true;
    }

    /// <summary>The time without a new entry after which the announcements of connected peers are ignored.</summary>
    public static readonly TimeSpan StallTimeout = TimeSpan.FromMinutes(5);

    // It is longer than the upkeep's random delay.
    private static readonly TimeSpan Validity = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500), ReportGapMax = TimeSpan.FromSeconds(10);
}
