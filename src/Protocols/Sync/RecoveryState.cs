using Hhs.Model.Hashing;

namespace Hhs.Protocols.Sync;

/// <summary>The state of the recovery of one stalled TypeScript peer. See <see cref="StalledPeerRecovery"/>.</summary>
internal sealed class RecoveryState
{
    /// <summary>The oldest entry that the peer lacked at the last check, or null if it lacked none.</summary>
    public ContentHash? OldestMissing { get; set; }

    /// <summary>The time since which the peer has made no progress. During a pause, it is the end of the pause.</summary>
    public TimeSpan StalledSince { get; set; }

    public RecoveryStep Step { get; set; }

    /// <summary>The time at which the current step ends.</summary>
    public TimeSpan StepEndsAt { get; set; }

    /// <summary>The number of unsuccessful attempts so far.</summary>
    public int Attempts { get; set; }

    /// <summary>The number of attempts at which the next pause starts.</summary>
    public int PauseAtAttempt { get; set; }

    /// <summary>The number of responses that the peer has received without making progress.</summary>
    public int UselessResponses { get; set; }

    /// <summary>The number of pauses that were started because responses did not help the peer.</summary>
    public int Pauses { get; set; }
}

/// <summary>The steps of a <see cref="RecoveryState"/>.</summary>
internal enum RecoveryStep
{
    /// <summary>No recovery is running, and the peer gets normal announcements.</summary>
    Waiting,
    /// <summary>The announcements omit all entries that the peer lacks, so that the peer stops requesting them.</summary>
    Withdrawn,
    /// <summary>The missing entries were announced again, after decoy hashes that keep the peer's other connections busy.</summary>
    Called,
    /// <summary>The missing entries are not announced for a long time, because the peer refuses them and would request them endlessly.</summary>
    Resting,
}
