namespace Hhs.Protocols;

/// <summary>Identifies a timer of a sync state machine by its purpose and, if it applies to one peer, by that peer.</summary>
internal readonly record struct SyncTimer(SyncTimerKind Kind, PeerId? Peer = null);

/// <summary>The purpose of a sync timer.</summary>
internal enum SyncTimerKind
{
    /// <summary>Announces the entries that were added since the last announcement.</summary>
    Announce,
    /// <summary>Checks for requests that have timed out, and for peers whose back-off has ended.</summary>
    Fetch,
    /// <summary>Repeats announcements to peers with different heads, and evicts expired pending entries.</summary>
    KeepAlive,
    /// <summary>Resumes a paused response. Each peer has its own timer.</summary>
    Pace,
    /// <summary>
    /// Sends the delayed announcements that are due.
    /// It also switches a peer from immediate to delayed announcements if the peer did not request the announced entries.
    /// </summary>
    Lazy,
    /// <summary>Announces the next part of a frontier that is too large for one message.</summary>
    Part,
    /// <summary>Announces the whole frontier to TypeScript peers that have announced none.</summary>
    Silent,
    /// <summary>Confirms to peers that their entries have arrived.</summary>
    Receipt,
}
