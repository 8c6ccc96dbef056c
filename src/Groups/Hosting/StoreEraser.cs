using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Finishes the work of <see cref="Dropper"/> after a base with <c>now</c>: it deletes the snapshot, and has the store scrubbed.</summary>
/// <remarks>The group goes on meanwhile. Its diary asks for the scrub until that has succeeded, so the work is repeated after a crash.</remarks>
/// <param name="context">The group.</param>
/// <param name="snapshots">The group's snapshot.</param>
/// <param name="resume">Advances the replica.</param>
internal sealed class StoreEraser(GroupContext context, SnapshotKeeper snapshots, Action resume)
{
    private TimeSpan _retryDelay = RetryDelayMin;

    public bool IsRunning { get; private set; }

    /// <summary>The time at which a failed scrub is repeated, or null.</summary>
    public TimeSpan? RetryAt { get; private set; }

    /// <summary>The reason why the last scrub has failed, or null.</summary>
    public string? Failure { get; private set; }

    /// <summary>Call it after each step of the replica.</summary>
    public void Check()
    {
        if (RetryAt <= Host.Setup.Now()) RetryAt = null;
        if (IsRunning || RetryAt is not null || !Dropper.NeedsScrub) return;
        IsRunning = true;
        if (context.View.IsReady) context.View.Forget();

        // The effect waits for the commit, after which the store deletes the dropped logs.
        int drops = Dropper.Count;
        context.Emit(new ObjectEffect.Await(Task.CompletedTask, () => Begin(drops)));
    }

    private IGroupHost Host => context.Host;

    private Dropper Dropper => context.Replica.Parts.Dropper;

    private void Begin(int drops)
    {
        Task<string?> scrub;
        try
        {
            snapshots.Discard();
            scrub = Host.ScrubAsync();
        }
        catch (JournalException failure)
        {
            scrub = Task.FromException<string?>(failure);
        }
        Host.Do(new ObjectEffect.Await(scrub, () => End(scrub, drops)));
    }

    private void End(Task<string?> scrub, int drops)
    {
        (IsRunning, Failure) = (false, scrub.Exception?.InnerException!.Message);
        if (Failure is not null) RetryLater();
        else if (drops == Dropper.Count) OnScrubbed(scrub.Result);   // The scrub may have missed a later drop.
        resume();
    }

    private void RetryLater()
    {
        context.Emit(new ObjectEffect.Warn($"the group has forgotten, but the store still has the old bytes, and is scrubbed again later: {Failure}"));
        RetryAt = Host.Setup.Now() + _retryDelay;
        if (_retryDelay < RetryDelayMax) _retryDelay *= 2;
    }

    private void OnScrubbed(string? remains)
    {
        _retryDelay = RetryDelayMin;
        if (context.Replica.Parts.Logs.Diary.HasOthers) remains = $"{remains} {OtherDiary}".TrimStart();
        if (remains is not null) context.Emit(new ObjectEffect.Warn($"the group has forgotten, but some old bytes stay. {remains}"));
        Dropper.OnScrubbed(remains);
    }

    // That diary may have the only copy of unsent writes.
    private const string OtherDiary = "The store was once opened with another key, and keeps the notes that only that key can read.";

    private static readonly TimeSpan RetryDelayMin = TimeSpan.FromSeconds(2), RetryDelayMax = TimeSpan.FromHours(1);
}
