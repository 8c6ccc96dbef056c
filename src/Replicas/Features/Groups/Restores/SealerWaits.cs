namespace Hhs.Replicas;

/// <summary>Tells the groups of one store whether their sealer must wait. It has no I/O, so a test can drive it by hand.</summary>
/// <remarks>Thread-safe.</remarks>
/// <param name="utcNow">The wall clock.</param>
/// <param name="counted">The time that counts towards a wait, also over restarts. The default is the wall clock.</param>
internal sealed class SealerWaits(Func<DateTimeOffset> utcNow, Func<TimeSpan>? counted = null)
{
    private readonly Lock _lock = new();

    /// <summary>Raised when a wait was declared or ended early.</summary>
    public event Action? Changed;

    /// <summary>The wait of all groups, or null.</summary>
    public SealerWait? Current => State.Wait is { } wait && Left(wait) > TimeSpan.Zero ? wait : null;

    /// <summary>The wait of one group in which a lost seal has proved a restore. That group stores it.</summary>
    public SealerWait Proved => Current switch
    {
        { IsLong: true } wait => wait,
        { } wait => State.Start with { Id = wait.Id },
        null => State.Start,
    };

    /// <summary>All that a store must keep.</summary>
    public Stored State { get; private set; } =
        new(new(Math.Max(1, utcNow().ToUnixTimeMilliseconds()), IsLong: true, utcNow(), Count(utcNow, counted) + AfterRestore), null, 0);

    /// <summary>Returns the rest of a wait, or zero.</summary>
    public TimeSpan Left(SealerWait wait) =>
        wait.Id <= State.ResumedId ? TimeSpan.Zero : TimeSpan.FromTicks(Math.Max(0, (wait.EndsAt - Count(utcNow, counted)).Ticks));

    public void OnStarted() => Change(() => State with { Start = Next(AfterRestore) });

    /// <summary>Handles a start after a crash, which may have been the rollback of a disk.</summary>
    /// <param name="gap">The age of the last heartbeat.</param>
    public void OnCrashed(TimeSpan gap) => Change(() =>
    {
        var started = State with { Start = Next(AfterRestore) };
        if (gap <= HarmlessGapMax) return started;
        var wait = Next(gap < AfterCrashMax ? gap : AfterCrashMax) with { IsLong = false };

        // The devices must show their lines again, but a crash never shortens a wait.
        if (Current is { } former) wait = wait with { IsLong = former.IsLong, EndsAt = former.EndsAt > wait.EndsAt ? former.EndsAt : wait.EndsAt };
        return started with { Wait = wait };
    });

    /// <summary>Begins the wait after a restore.</summary>
    public void Declare() => Change(() =>
    {
        var wait = Next(AfterRestore);
        return State with { Start = wait, Wait = wait };
    });

    /// <summary>Ends all waits that have begun, also those of single groups.</summary>
    public void Resume() => Change(() => State with { Wait = null, ResumedId = State.Start.Id });

    /// <summary>Takes the state from the store.</summary>
    public void Load(Stored state) => Change(() => state);

    // The date keeps the ids apart if a start is not stored, as in a browser.
    private SealerWait Next(TimeSpan length) =>
        new(Math.Max(State.Start.Id + 1, utcNow().ToUnixTimeMilliseconds()), IsLong: true, utcNow(), Count(utcNow, counted) + length);

    private void Change(Func<Stored> next)
    {
        lock (_lock)
        {
            var state = next();
            if (state == State) return;
            State = state;
        }
        Changed?.Invoke();
    }

    private static TimeSpan Count(Func<DateTimeOffset> utcNow, Func<TimeSpan>? counted) => counted?.Invoke() ?? utcNow() - DateTimeOffset.UnixEpoch;

    /// <param name="Start">The wait that a restore before the latest start would need. It has the highest id.</param>
    /// <param name="Wait">The latest wait of all groups, which may be over.</param>
    /// <param name="ResumedId">The highest id of a wait that the operator has ended.</param>
    internal sealed record Stored(SealerWait Start, SealerWait? Wait, long ResumedId);

    public static readonly TimeSpan AfterRestore = TimeSpan.FromDays(3);
    private static readonly TimeSpan HarmlessGapMax = TimeSpan.FromMinutes(10), AfterCrashMax = TimeSpan.FromHours(6);
}
