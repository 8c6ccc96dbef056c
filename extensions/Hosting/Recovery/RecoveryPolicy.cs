namespace Hhs.Hosting;

/// <summary>The questions that the rest of the server asks about a recovery. Source: docs/protocol/recovery.md#what-waits.</summary>
/// <remarks>
/// A property guards a step that can be corrected. Any thread may read it, and it follows another instance within a second.
/// A method guards a step that cannot be taken back. So it reads a shared store first, and needs a thread that may use the store.
/// </remarks>
internal sealed class RecoveryPolicy(ServerRecovery recovery)
{
    public bool HoldsCheckedWrites => recovery.Current.Phase == RecoveryPhase.HoldingWrites;

    /// <summary>True if a paused write must go on waiting. After the checks have resumed, that still applies to a key whose right is ending.</summary>
    public bool MayPauseWrites => recovery.Current.IsRunning;

    /// <summary>True if a denial, a revocation, a shorter list of <c>Keep</c> or a grant in the log must wait, so that devices keep their copies.</summary>
    public bool HoldsAccessChanges => recovery.Current.IsRunning;

    public bool HoldsFeed => recovery.Current.IsRunning;

    /// <summary>True if a device's decision that is older than a full list counts as pruned, and not as lost.</summary>
    public bool TrustsPrunedDecisions => !recovery.Current.IsRunning;

    /// <summary>False if the store has never had a recovery, so that no record of one needs to be read.</summary>
    public bool MayHaveRecords => recovery.Current.Phase != RecoveryPhase.None;

    /// <summary>Returns the start of the latest recovery, while late devices may bring data back beside their quota. Otherwise it returns null.</summary>
    public DateTimeOffset? ExpectsLostDataSince(DateTimeOffset now)
    {
        var state = recovery.Current;
        return state.IsRunning || now - state.Ended <= LateDevicesPeriod ? state.Started : null;
    }

    /// <summary>Returns true if a recent recovery has not heard from all its devices.</summary>
    public bool MayLackSavedWrites(DateTimeOffset now) => recovery.Current.Status != RecoveryStatus.Completed && ExpectsLostDataSince(now) is not null;

    /// <summary>Returns true if a key may lose its permission. That voids its saved writes that have not come back yet.</summary>
    public bool MayEndRight() => !recovery.Read().IsRunning;

    /// <summary>Returns true if a collection may be deleted, or its history forgotten.</summary>
    public bool MayErase() => !recovery.Read().IsRunning;

    /// <summary>Returns true if an erasure that a device has brought back may be repeated without asking the operator.</summary>
    public bool MayRepeatErasures() => recovery.Read().IsDeclared;

    /// <summary>Returns true if a feed may act on a cursor that is ahead of the store.</summary>
    public bool MayJudgeCursor() => !recovery.Read().IsRunning;

    private static readonly TimeSpan LateDevicesPeriod = TimeSpan.FromDays(7);
}
