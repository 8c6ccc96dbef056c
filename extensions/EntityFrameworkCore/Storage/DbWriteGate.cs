using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>Lets this instance's writes to the database take turns where they would disturb each other. Calls must not be nested.</summary>
/// <remarks>
/// SQLite has one lock for all writers, and no queue: a writer that finds it taken sleeps, and tries again.
/// So all writes to SQLite run one at a time, with gaps for the app's own writes.
/// </remarks>
internal sealed class DbWriteGate
{
    private readonly SemaphoreSlim _turn = new(1, 1);
    private readonly ConcurrentDictionary<string, SemaphoreSlim> _scopeTurns = new();
    private readonly SemaphoreSlim _deviceWrites = new(DeviceWritesMax);
    private readonly SemaphoreSlim _repeats = new(1, 1);

    /// <summary>Runs a device's write. Only some run at once, so that the backlogs after an outage leave connections for the app's own requests.</summary>
    public async Task<T> RunForDeviceAsync<T>(DbContext db, string scope, Func<Task<T>> write, CancellationToken cancel)
    {
        await _deviceWrites.WaitAsync(cancel).ConfigureAwait(false);
        try
        {
            return await RunAsync(db, scope, write, cancel).ConfigureAwait(false);
        }
        finally
        {
            _deviceWrites.Release();
        }
    }

    /// <summary>Repeats a device's write that has lost against another. Such writes take turns, or else all but one would lose again.</summary>
    /// <remarks>The wait is short, so that a slow write does not hold up other scopes. The write may call the other methods.</remarks>
    public async Task<T> RunRepeatedAsync<T>(Func<Task<T>> write, CancellationToken cancel)
    {
        bool hasTurn = await _repeats.WaitAsync(RepeatWaitMax, cancel).ConfigureAwait(false);
        try
        {
            return await write().ConfigureAwait(false);
        }
        finally
        {
            if (hasTurn) _repeats.Release();
        }
    }

    /// <summary>Runs a write of one scope's row.</summary>
    /// <remarks>PostgreSQL aborts a device's transaction that meets another write of that row. It is repeated, but EF Core logs an error.</remarks>
    public async Task<T> RunAsync<T>(DbContext db, string scope, Func<Task<T>> write, CancellationToken cancel)
    {
        var turn = _scopeTurns.GetOrAdd(scope, _ => new(1, 1));
        await turn.WaitAsync(cancel).ConfigureAwait(false);
        try
        {
            return await RunAsync(db, write, cancel).ConfigureAwait(false);
        }
        finally
        {
            turn.Release();
        }
    }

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

    /// <summary>About a third of the 100 connections that the providers' pools have by default.</summary>
    public const int DeviceWritesMax = 32;

    // Microsoft.Data.Sqlite tries again every 150 ms, so each waiting writer has an attempt within this gap.
    private const int GapMillisecondsMax = 200;

    private static readonly TimeSpan RepeatWaitMax = TimeSpan.FromSeconds(2);
}
