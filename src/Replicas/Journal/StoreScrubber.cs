using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>Overwrites the remains of deleted data in a store's files, after a group has forgotten. Source: docs/protocol/groups.md#forgetting.</summary>
/// <remarks>
/// <para>
/// Some stores, such as PostgreSQL, are rewritten while all other writes wait, and on a relay the owner of any group can cause a scrub.
/// So requests share the next scrub, scrubs take at most a tenth of the time, and a large store of that kind is left to its operator.
/// </para>
/// <para>A setting lets an unfinished request outlive the process. The class is thread-safe.</para>
/// </remarks>
/// <param name="journal">The store.</param>
/// <param name="now">Returns the time since an arbitrary start.</param>
/// <param name="schedule">Runs an action after a delay, on a thread that may wait for the store.</param>
internal sealed class StoreScrubber(IJournal journal, Func<TimeSpan> now, Action<TimeSpan, Action> schedule)
{
    private readonly Lock _lock = new();
    private TaskCompletionSource<string?>? _next;
    private TimeSpan _notBefore;
    private bool _isScheduled;

    /// <summary>The size of the largest store on a database server that is rewritten. SQLite needs no rewrite, and so has no limit.</summary>
    public long RewrittenBytesMax { get; init; } = 512 << 20;

    /// <summary>Scrubs all that was deleted before this call. Returns a sentence about the remains that the store keeps, or null.</summary>
    /// <exception cref="JournalException">Remains may be left, for example because the disk is full. Call it again later.</exception>
    public Task<string?> ScrubAsync()
    {
        using var locked = _lock.EnterScope();
        if (_next is null) journal.PutSetting(StoreKeys.ScrubDue, new byte[] { 1 });
        return Request();
    }

    /// <summary>Begins the scrub that an earlier process has not finished, if there is one.</summary>
    public void Resume()
    {
        if (!journal.TryGetSetting(StoreKeys.ScrubDue, out _)) return;

        // After a failure, the group asks again when it is loaded, and then warns.
        using var locked = _lock.EnterScope();
        _ = Request().ContinueWith(task => task.Exception, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
    }

    private Task<string?> Request()
    {
        var task = (_next ??= new()).Task;
        if (!_isScheduled) Schedule();
        return task;
    }

    private void Schedule()
    {
        _isScheduled = true;
        var pause = _notBefore - now();
        schedule(pause > TimeSpan.Zero ? pause : TimeSpan.Zero, Run);
    }

    private void Run()
    {
        TaskCompletionSource<string?> request;
        lock (_lock) (request, _next) = (_next!, null);
        var started = now();
        try
        {
            string? remains = Scrub();
            lock (_lock) if (_next is null) journal.PutSetting(StoreKeys.ScrubDue, null);
            request.SetResult(remains);
        }
        catch (Exception failure)   // The callers must hear of it, and the thread has nobody else to tell.
        {
            request.TrySetException(failure);
        }
        using var locked = _lock.EnterScope();
        (_notBefore, _isScheduled) = (now() + (PauseFactor * (now() - started)), false);
        if (_next is not null) Schedule();
    }

    private string? Scrub()
    {
        if (journal is IDatabaseJournal and not IReplacingJournal && IsTooLarge()) return TooLarge;
        if (journal.Database is { } database) return database.Scrub() ?? (journal.Batches is null ? null : ServerLog);
        if (journal is not IReplacingJournal store) return $"The store is a {journal.GetType().Name}, which this library cannot rewrite.";
        store.Scrub();
        return null;
    }

    private bool IsTooLarge()
    {
        ContentHash[] ids = [.. journal.Objects.Select(each => each.ObjectId)];
        return (journal.Batches?.GetSizes(ids).Values.Sum() ?? ids.Sum(journal.BytesOf)) > RewrittenBytesMax;
    }

    private const int PauseFactor = 9;

    private const string TooLarge =
        "The database is too large to be rewritten while it serves. Its free space keeps the old bytes until its operator scrubs it, or they are overwritten.";

    private const string ServerLog = "PostgreSQL keeps the old bytes in its write-ahead log until it reuses that, and in its archive.";
}
