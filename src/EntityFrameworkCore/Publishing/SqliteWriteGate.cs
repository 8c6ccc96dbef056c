using System.Diagnostics;
using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>Runs the package's writes to SQLite one at a time, with gaps for the app's own writes. Other databases need no such care.</summary>
/// <remarks>SQLite has one lock for all writers, and no queue: a writer that finds it taken sleeps, and tries again. Calls must not be nested.</remarks>
internal sealed class SqliteWriteGate
{
    private readonly SemaphoreSlim _turn = new(1, 1);

    public async Task<T> RunAsync<T>(DbContext db, Func<Task<T>> write, CancellationToken cancel)
    {
        if (db.Database.ProviderName != "Microsoft.EntityFrameworkCore.Sqlite") return await write().ConfigureAwait(false);
        await _turn.WaitAsync(cancel).ConfigureAwait(false);
        long start = Stopwatch.GetTimestamp();
        try
        {
            return await write().ConfigureAwait(false);
        }
        finally
        {
            _ = ReleaseAfterAsync(Stopwatch.GetElapsedTime(start));
        }
    }

    // The lock is then free at least half of the time, unless single writes are very slow.
    private async Task ReleaseAfterAsync(TimeSpan held)
    {
        await Task.Delay((int)Math.Ceiling(Math.Min(held.TotalMilliseconds, GapMillisecondsMax))).ConfigureAwait(false);
        _turn.Release();
    }

    // Microsoft.Data.Sqlite tries again every 150 ms, so each waiting writer has an attempt within this gap.
    private const int GapMillisecondsMax = 200;
}
