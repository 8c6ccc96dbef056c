using System.Diagnostics;
using static Hhs.Hosting.RecoveryInput;
using static Hhs.Hosting.RecoveryPhase;

namespace Hhs.Hosting;

/// <summary>The phases of a server's recovery. <see cref="RecoveryPolicy"/> says what waits in each.</summary>
internal enum RecoveryPhase
{
    /// <summary>The store has had no recovery.</summary>
    None,

    /// <summary>The server awaits its devices. New checked writes wait, and so does each step that cannot be taken back.</summary>
    HoldingWrites,

    /// <summary>The server still awaits its devices, but checks new writes again.</summary>
    CheckingWrites,

    Ended,
}

/// <summary>The events that can change the phase.</summary>
internal closed record RecoveryInput
{
    /// <summary>The operator, or the mark of <c>hhs backup</c> and <c>hhs restore</c>, says that the store was restored.</summary>
    public sealed record Declared(string Cause) : RecoveryInput;

    /// <summary>The store lacks something that the server has issued at that time: a mark, a decision or a generation.</summary>
    public sealed record DatedProof(string Cause, DateTimeOffset Issued) : RecoveryInput;

    /// <summary>The store lacks the entries of a receipt or a cursor. It has no time, so a user can repeat it.</summary>
    public sealed record UndatedProof(string Cause) : RecoveryInput;

    /// <summary>No device is missing from the recovery with that <see cref="RecoveryState.CoveredUntil"/>.</summary>
    public sealed record AllSynced(DateTimeOffset CoveredUntil) : RecoveryInput;

    /// <summary>A checked write has had to wait since that time.</summary>
    public sealed record WriteHeld(DateTimeOffset Since) : RecoveryInput;

    public sealed record Tick(TimeSpan RecoveryTimeout, TimeSpan WriteTimeout) : RecoveryInput;

    public sealed record EndCalled : RecoveryInput;
}

/// <summary>All transitions of a server's recovery. It has no clock and no store. <see cref="ServerRecovery"/> carries them out.</summary>
internal static class RecoveryMachine
{
    public static RecoveryState Advance(RecoveryState state, RecoveryInput input, DateTimeOffset now)
    {
        var next = (state.Phase, input) switch
        {
            (_, Declared declared) => Start(state, declared.Cause, issued: default, now),
            // An older proof belongs to a restore that has had its recovery, so a user cannot start another one with it.
            (_, DatedProof proof) when proof.Issued <= state.CoveredUntil => state,
            // The recovery starts over. The writes that are paused already are not reported again, so the start of their wait is kept.
            (HoldingWrites, DatedProof proof) => Start(state, proof.Cause, proof.Issued, now) with { FirstWait = state.FirstWait },
            (_, DatedProof proof) => Start(state, proof.Cause, proof.Issued, now),
            (None, UndatedProof proof) => Start(state, proof.Cause, issued: default, now),

            (HoldingWrites or CheckingWrites, AllSynced synced) when synced.CoveredUntil == state.CoveredUntil => End(RecoveryStatus.Completed),
            (HoldingWrites or CheckingWrites, Tick tick) when HasPassed(tick.RecoveryTimeout, state.Started) => End(RecoveryStatus.TimedOut),
            (HoldingWrites or CheckingWrites, EndCalled) => End(RecoveryStatus.EndedByCall),

            (HoldingWrites, WriteHeld held) when state.FirstWait is null => state with { FirstWait = held.Since },
            (HoldingWrites, Tick tick) when HasPassed(tick.WriteTimeout, state.FirstWait) => state with { ChecksResumed = now },
            _ => state,
        };
        RequireInvariants(state, next);
        return next;

        RecoveryState End(RecoveryStatus status) => state with { Ended = now, Status = status };

        bool HasPassed(TimeSpan timeout, DateTimeOffset? since) => timeout != Timeout.InfiniteTimeSpan && now - since >= timeout;
    }

    private static RecoveryState Start(RecoveryState last, string cause, DateTimeOffset issued, DateTimeOffset now) =>
        new(now, new[] { now, issued, last.CoveredUntil.AddTicks(1) }.Max(), cause);

    private static void RequireInvariants(RecoveryState state, RecoveryState next)
    {
        Require((next.Phase == Ended) == next.Ended.HasValue, "a recovery has an end time exactly if it has ended");
        Require(next.ChecksResumed is null || next.FirstWait is not null, "checks resume early only after a write has waited");
        Require(next.CoveredUntil >= state.CoveredUntil, "a covered proof stays covered, even if the clock goes back");
        Require(next.HasStartedSince(state) ? next.Phase == HoldingWrites : next.Phase >= state.Phase, "only a new recovery returns to an earlier phase");
    }

    private static void Require(bool holds, string invariant)
    {
        if (!holds) throw new UnreachableException(invariant);
    }
}
