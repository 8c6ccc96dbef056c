using System.Diagnostics;

namespace Hhs.EntityFrameworkCore;

/// <summary>The state of a comparison between two of its steps. Only <see cref="Ready"/> lets it go on.</summary>
internal enum ComparisonState
{
    Ready,

    /// <summary>The family waits for the operator, because its tables were restored.</summary>
    Paused,

    /// <summary>The Hhs store recovers from its own restore, so devices can still bring back newer items.</summary>
    Recovering,

    /// <summary>Another instance is publishing the scope.</summary>
    Leased,

    /// <summary>A device is sending its backlog. A value that is published now could conflict with its next edit, and hide that for a moment.</summary>
    Backlog,

    /// <summary>Another publication has begun since the first read, or the tables were restored.</summary>
    Overtaken,

    /// <summary><see cref="FeedFollower"/> has not looked for lost writes in the map since the start.</summary>
    Unchecked,
}

/// <summary>The waits of one scope, which last from one attempt to the next. The times are values of <see cref="Moment.Elapsed"/>.</summary>
/// <param name="BacklogSince">When a comparison first met the writes of a device, or null if no backlog is running.</param>
/// <param name="BacklogVersion">The scope's version at the last attempt during that backlog.</param>
/// <param name="UncheckedSince">When a comparison first waited for the follower, or null.</param>
/// <param name="IsChecked">True once a comparison has got past the wait for the follower.</param>
internal sealed record ScopeWaits(TimeSpan? BacklogSince = null, long BacklogVersion = 0, TimeSpan? UncheckedSince = null, bool IsChecked = false);

/// <summary>A time by the clock that instances share, and by this process's steady clock.</summary>
internal readonly record struct Moment(DateTime Utc, TimeSpan Elapsed);

/// <summary>A decision, with the scope's waits after it.</summary>
internal readonly record struct ComparisonStep(ComparisonState State, ScopeWaits Waits);

/// <summary>Decides whether a comparison may go on. It is pure: <see cref="ScopeComparison"/> reads the database and the clocks.</summary>
internal static class ComparisonRules
{
    public static bool IsLeased(HhsScope row, DateTime utcNow) => row.LeaseUntil > utcNow;

    /// <summary>Decides whether to read the map and the rows.</summary>
    public static ComparisonStep BeforeReading(ScopeWaits waits, HhsScope row, bool isPaused, bool isRecovering, Moment now)
    {
        if (isPaused) return new(ComparisonState.Paused, waits);
        if (isRecovering) return new(ComparisonState.Recovering, waits);
        if (IsLeased(row, now.Utc)) return new(ComparisonState.Leased, waits);
        bool backlogGoesOn = waits.BacklogSince is not null && waits.BacklogVersion != row.Version;
        return backlogGoesOn ? WaitForBacklog(waits, row.Version, now) : new(ComparisonState.Ready, waits);
    }

    /// <summary>Returns true if the next reading counts even if devices write meanwhile. It needs a lock then, or could split a transaction.</summary>
    public static bool IsBacklogOverdue(ScopeWaits waits, Moment now) => now.Elapsed - waits.BacklogSince >= BacklogWaitMax;

    /// <summary>Decides whether the differences still hold, from the scope's row before and after the reading, and the time at which that began.</summary>
    public static ComparisonStep AfterReading(ScopeWaits waits, HhsScope before, HhsScope after, bool isPaused, Moment now)
    {
        if (isPaused) return new(ComparisonState.Paused, waits);
        if (after.Version < before.Version || after.LeaseOwner != before.LeaseOwner) return new(ComparisonState.Overtaken, waits);
        return after.Version > before.Version ? WaitForBacklog(waits, after.Version, now) : new(ComparisonState.Ready, waits);
    }

    /// <summary>Returns true if a publication must know whether the follower is at the end of the map.</summary>
    /// <remarks>
    /// The server can stop between a device's write and the next marker. If the tables are then restored, only the missing receipt shows it.
    /// A publication before the pause would take the write from the devices.
    /// </remarks>
    public static bool NeedsFollower(ScopeWaits waits, bool hasDifferences, long mapVersion) => !waits.IsChecked && hasDifferences && mapVersion > 0;

    /// <summary>Decides whether to publish. <paramref name="isFollowerBehind"/> is false unless <see cref="NeedsFollower"/> is true.</summary>
    public static ComparisonStep BeforePublishing(ScopeWaits waits, bool isFollowerBehind, Moment now)
    {
        var since = waits.UncheckedSince ?? now.Elapsed;
        if (isFollowerBehind && now.Elapsed - since < FollowerWaitMax) return new(ComparisonState.Unchecked, waits with { UncheckedSince = since });
        return new(ComparisonState.Ready, waits with { UncheckedSince = null, IsChecked = true });
    }

    /// <summary>Returns the waits after an attempt that has got past <see cref="BeforeReading"/>.</summary>
    public static ScopeWaits AfterAttempt(ScopeWaits waits, ComparisonOutcome outcome) =>
        outcome == ComparisonOutcome.Postponed ? waits : waits with { BacklogSince = null, BacklogVersion = 0 };

    /// <summary>Returns the outcome of an attempt that ends in a state other than <see cref="ComparisonState.Ready"/>.</summary>
    public static ComparisonOutcome OutcomeOf(ComparisonState state) => state switch
    {
        ComparisonState.Paused or ComparisonState.Recovering => ComparisonOutcome.Halted,
        ComparisonState.Leased or ComparisonState.Backlog or ComparisonState.Overtaken or ComparisonState.Unchecked => ComparisonOutcome.Postponed,
        _ => throw new UnreachableException($"{state} does not end an attempt"),
    };

    private static ComparisonStep WaitForBacklog(ScopeWaits waits, long version, Moment now)
    {
        var since = waits.BacklogSince ?? now.Elapsed;
        var state = now.Elapsed - since < BacklogWaitMax ? ComparisonState.Backlog : ComparisonState.Ready;
        return new(state, waits with { BacklogSince = since, BacklogVersion = version });
    }

    // Busy writers must not starve the scope's other devices.
    private static readonly TimeSpan BacklogWaitMax = TimeSpan.FromSeconds(2);

    // Busy writers can keep the follower behind. It reports a lost write also after the publication.
    private static readonly TimeSpan FollowerWaitMax = TimeSpan.FromMinutes(1);
}
