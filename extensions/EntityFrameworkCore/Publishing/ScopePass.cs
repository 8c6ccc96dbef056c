using System.Diagnostics;
using Hhs.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore;

/// <summary>Reads the rows of all open scopes in batches, and has those scopes compared that have changed. This finds raw SQL and other programs.</summary>
/// <remarks>
/// A regular pass covers the scopes of this instance. A requested pass covers those of all instances, and begins after its request.
/// An unchanged scope costs no access to its map, and no write. Any thread may call this class.
/// </remarks>
internal sealed class ScopePass(RowFamily family, OpenScopes open, ComparisonResults results, ComparisonQueue queue, FailureLog failures)
{
    private readonly Lock _lock = new();
    private readonly Signal _isDue = new();
    private readonly List<TaskCompletionSource> _waiters = [];
    private bool _isRequested, _isStopped;

    public void Request()
    {
        lock (_lock) _isRequested = true;
        _isDue.Set();
    }

    /// <summary>Requests a pass, and completes when its differences are published.</summary>
    public Task RunSoonAsync()
    {
        var waiter = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            if (_isStopped) return Task.FromCanceled(new(canceled: true));
            _waiters.Add(waiter);
            Request();
        }
        return waiter.Task;
    }

    public async Task RunAsync(CancellationToken stop)
    {
        var interval = TimeSpan.FromMilliseconds(Math.Clamp(family.Definition.CompareEvery.TotalMilliseconds, 1, int.MaxValue));
        using var timer = family.Clock.CreateTimer(_ => _isDue.Set(), null, interval, interval);
        try
        {
            while (true)
            {
                await _isDue.WaitAsync(stop).ConfigureAwait(false);
                for (var backOff = new BackOff(); !await TryPassAsync(stop).ConfigureAwait(false);) await backOff.WaitAsync(stop).ConfigureAwait(false);
            }
        }
        finally
        {
            lock (_lock)
            {
                _isStopped = true;
                foreach (var waiter in _waiters) waiter.TrySetCanceled(stop);
            }
        }
    }

    private async Task<bool> TryPassAsync(CancellationToken stop)
    {
        var (isRequested, waiters) = TakeRequests();
        long start = Stopwatch.GetTimestamp();
        try
        {
            var comparisons = Task.WhenAll(await FindChangedAsync(isRequested, stop).ConfigureAwait(false));
            failures.Clear(this);
            _ = FinishAsync(comparisons, waiters, start);
        }
        catch (Exception error)
        {
            foreach (var waiter in waiters) waiter.SetException(error);
            if (stop.IsCancellationRequested) throw;
            failures.Report(this, error);
            lock (_lock) _isRequested |= isRequested;
            return false;
        }
        // Passes that follow each other thus take at most half of a core.
        await Task.Delay(Stopwatch.GetElapsedTime(start), stop).ConfigureAwait(false);
        return true;
    }

    private (bool IsRequested, TaskCompletionSource[] Waiters) TakeRequests()
    {
        lock (_lock)
        {
            (bool, TaskCompletionSource[]) taken = (_isRequested, [.. _waiters]);
            _isRequested = false;
            _waiters.Clear();
            return taken;
        }
    }

    // The queue repeats a failed comparison, so the next pass need not wait for it.
    private async Task FinishAsync(Task comparisons, TaskCompletionSource[] waiters, long start)
    {
        await comparisons.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        PublishingMetrics.PassDuration.Record(Stopwatch.GetElapsedTime(start).TotalSeconds, PublishingMetrics.TagOf(family));
        foreach (var waiter in waiters) waiter.SetFromTask(comparisons);
    }

    // Returns the comparisons that it has queued.
    private async Task<List<Task>> FindChangedAsync(bool ofAllInstances, CancellationToken cancel)
    {
        results.RemoveExpired();
        await using var session = family.OpenDb();
        string[] scopes = ofAllInstances ? await open.AllAsync(session.Db, cancel).ConfigureAwait(false) : open.Local;
        var recovery = await family.Services.GetRequiredService<HhsStorage>().RecoveryStatusAsync(cancel).ConfigureAwait(false);
        List<Task> comparisons = [];
        foreach (string[] batch in scopes.Chunk(ScopesPerBatch))
        {
            var rows = await RowReader.ReadAsync(family, session.Db, batch, cancel).ConfigureAwait(false);
            var versions = await ReadVersionsAsync(session.Db, batch, cancel).ConfigureAwait(false);
            var changed = batch.Where(scope => !results.IsCurrent(scope, new(versions.GetValueOrDefault(scope), rows[scope].Hash, recovery.Started)));
            comparisons.AddRange(changed.Select(scope => queue.CompareAsync(scope, Lane.Bulk, ChangedRows.Whole(), evenIfClosed: false)));
            await Task.Yield();   // With SQLite, no call is really asynchronous.
        }
        return comparisons;
    }

    private Task<Dictionary<string, long>> ReadVersionsAsync(DbContext db, string[] scopes, CancellationToken cancel)
    {
        List<Guid> ids = [.. scopes.Select(family.Scopes.IdOf)];
        return db.Set<HhsScope>().Where(row => ids.Contains(row.Id)).Select(row => new { row.Scope, row.Version })
            .ToDictionaryAsync(row => row.Scope, row => row.Version, cancel);
    }

    // A batch's rows are in memory together, and with SQLite its queries block a thread.
    private const int ScopesPerBatch = 50;
}
