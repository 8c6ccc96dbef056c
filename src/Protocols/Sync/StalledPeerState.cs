namespace Hhs.Protocols;

/// <summary>The state of the recovery of one stalled TypeScript peer. See <see cref="StalledPeerRecovery"/>.</summary>
internal sealed class StalledPeerState
{
    /// <summary>The oldest entry that the peer lacked at the last check, or null if it lacked none.</summary>
    public ContentHash? OldestMissing { get; set; }

    /// <summary>
    /// The start of the period in which the peer has made no progress. While recovery is paused, it holds the future time at which the pause ends.
    /// </summary>
    public TimeSpan StalledSince { get; set; }

    public RecoveryStep Step { get; set; }

    /// <summary>The time at which the current step ends.</summary>
    public TimeSpan StepEndsAt { get; set; }

    /// <summary>The number of unsuccessful attempts so far.</summary>
    public int Attempts { get; set; }

    /// <summary>The value that <c>Attempts</c> must reach for the recovery to pause next.</summary>
    public int PauseAtAttempt { get; set; }

    /// <summary>The number of responses that the peer has received without making progress.</summary>
    public int UselessResponses { get; set; }

    /// <summary>The number of pauses that were started because responses did not help the peer.</summary>
    public int Pauses { get; set; }
}

/// <summary>The steps of a <see cref="StalledPeerState"/>.</summary>
internal enum RecoveryStep
{
    /// <summary>No recovery is running, and the peer gets normal announcements.</summary>
    Waiting,
    /// <summary>This node's announcements omit all entries that the stalled peer lacks, so that the peer stops requesting them.</summary>
    Withdrawn,
    /// <summary>
    /// This node has announced made-up hashes (decoys), and then the missing entries again.
    /// Requests for the decoys occupy the stalled peer's other connections, so that it asks this node for the real entries.
    /// </summary>
    Called,
    /// <summary>
    /// This node has stopped announcing the missing entries for a long pause.
    /// The peer refuses these entries, and would otherwise request them again endlessly.
    /// </summary>
    Resting,
}
