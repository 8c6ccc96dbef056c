using System.Collections.Concurrent;
using System.Diagnostics;
using Hhs.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore;

/// <summary>The result of one attempt to compare a scope.</summary>
internal enum ComparisonOutcome
{
    Done,

    /// <summary>The differences are published, but the tables or the map have changed meanwhile.</summary>
    Outdated,

    /// <summary>Another instance is publishing, or a device is sending its backlog, or the map is not checked yet, or rows have just got their keys.</summary>
    Postponed,

    /// <summary>The family is paused, or the server recovers from a restore.</summary>
    Halted,
}

/// <summary>Compares one scope's rows with its map, and publishes the differences.</summary>
/// <remarks>
/// <para>
/// It reads the scope's version, then the map, and then the tables. A device's write reaches the tables first, so they are never older than the map.
/// Without a difference, it writes nothing to the database. Otherwise it takes the lease and raises the version, and writes the marker and the items.
/// </para>
/// <para><see cref="ComparisonRules"/> decides between these steps whether it goes on. Calls for different scopes can run at once.</para>
/// </remarks>
internal sealed class ScopeComparison(RowFamily family, OpenScopes open, ComparisonResults results, ScopeLeases leases)
{
    private readonly ConcurrentDictionary<string, ScopeWaits> _waits = new();

    private static Moment Now => new(DateTime.UtcNow, Stopwatch.GetElapsedTime(0));

    public async Task<ComparisonOutcome> RunAsync(string scope, bool evenIfClosed, CancellationToken cancel)
    {
        var unpublishable = results.Begin(scope);
        await open.AnnounceAsync(scope, cancel).ConfigureAwait(false);
        await using var session = family.OpenDb();
        var (row, isPaused) = await ReadStateAsync(session.Db, scope, cancel).ConfigureAwait(false);
        if (!evenIfClosed && !open.Contains(scope, row)) return ComparisonOutcome.Done;
        var recovery = await family.Services.GetRequiredService<HhsStorage>().RecoveryStatusAsync(cancel).ConfigureAwait(false);
        var state = Decide(scope, waits => ComparisonRules.BeforeReading(waits, row, isPaused, recovery.Status == RecoveryStatus.Running, Now));
        if (state == ComparisonState.Recovering && open.Contains(scope, row)) await MarkGoneRowsAsync(session.Db, scope, cancel).ConfigureAwait(false);
        if (state != ComparisonState.Ready) return ComparisonRules.OutcomeOf(state);

        long start = Stopwatch.GetTimestamp();
        var outcome = await CompareAsync(session.Db, row, new(family, scope, unpublishable), recovery.Started, cancel).ConfigureAwait(false);
        PublishingMetrics.ComparisonDuration.Record(Stopwatch.GetElapsedTime(start).TotalSeconds, PublishingMetrics.TagOf(family));
        _waits[scope] = ComparisonRules.AfterAttempt(_waits[scope], outcome);
        return outcome;
    }

    private async Task<ComparisonOutcome> CompareAsync(DbContext db, HhsScope row, MapUpdate update, DateTimeOffset? recovery, CancellationToken cancel)
    {
        string scope = row.Scope;
        await update.ReadMapAsync(cancel).ConfigureAwait(false);
        if (RestoreRules.StatusOf(isPaused: false, update.MapVersion, row.Version) == ScopeStatus.Restored)
        {
            // The row may only be outdated, so this reads it again before it pauses the family.
            bool isRunning = await family.Scopes.IsRunningAsync(db, scope, update.MapVersion, cancel).ConfigureAwait(false);
            return ComparisonRules.OutcomeOf(isRunning ? ComparisonState.Overtaken : ComparisonState.Paused);
        }
        var began = Now;
        bool needsLock = ComparisonRules.IsBacklogOverdue(_waits[scope], began);
        var rows = await (needsLock ? ReadLockedRowsAsync(db, scope, cancel) : ReadRowsAsync(db, scope, cancel)).ConfigureAwait(false);
        // A new scope stays unpublished, so that no device opens it and takes the table for empty.
        if (update.WasEmpty) rows.RequireReadableTables();
        var keys = await family.Keys.FindAsync(db, rows.Rows.SelectMany(RowItems.RowsNamedBy), cancel).ConfigureAwait(false);
        if (keys.Marks.Count > 0 && rows.Rows.Exists(returned => keys.MarkOf(returned) is not null))
        {
            await new GoneRows(family, db, cancel).SettleAsync(scope, keys).ConfigureAwait(false);
            return ComparisonOutcome.Postponed;
        }
        await update.FindDifferencesAsync(db, rows, keys, cancel).ConfigureAwait(false);

        var (later, isPaused) = await ReadStateAsync(db, scope, cancel).ConfigureAwait(false);
        var state = Decide(scope, waits => ComparisonRules.AfterReading(waits, row, later, isPaused, began));
        if (state == ComparisonState.Ready) state = await AskFollowerAsync(later, update, cancel).ConfigureAwait(false);
        if (state != ComparisonState.Ready) return ComparisonRules.OutcomeOf(state);

        bool isCurrent = later.Version == row.Version;
        if (update.HasDifferences)
        {
            if (!await TryPublishAsync(db, later, update, cancel).ConfigureAwait(false)) return ComparisonRules.OutcomeOf(ComparisonState.Overtaken);
            // Before the lease was taken, a change may have been undone, and another instance may have found the old map correct.
            isCurrent &= update.IsComplete && (await ReadRowsAsync(db, scope, cancel).ConfigureAwait(false)).Hash == rows.Hash;
        }
        else await update.WriteMarkerAsync(later.Version, cancel).ConfigureAwait(false);
        results.Set(scope, isCurrent ? new(update.MapVersion, rows.Hash, recovery) : null, update.Unpublishable);
        return isCurrent ? ComparisonOutcome.Done : ComparisonOutcome.Outdated;
    }

    // The row must come from the query that found the family running.
    private async Task<ComparisonState> AskFollowerAsync(HhsScope row, MapUpdate update, CancellationToken cancel)
    {
        bool isBehind = ComparisonRules.NeedsFollower(_waits[row.Scope], update.HasDifferences, update.MapVersion)
            && row.FeedCursor != await family.Maps.CursorAsync(row.Scope, cancel).ConfigureAwait(false);
        return Decide(row.Scope, waits => ComparisonRules.BeforePublishing(waits, isBehind, Now));
    }

    private async Task<bool> TryPublishAsync(DbContext db, HhsScope row, MapUpdate update, CancellationToken cancel)
    {
        // The marks come first, because the map has the last copy of a gone row.
        await new GoneRows(family, db, cancel).MarkGoneAsync(update.Removed).ConfigureAwait(false);
        await update.FindTransactionsAsync(db, row.Version, cancel).ConfigureAwait(false);
        if (update.WasEmpty) results.BeginFilling(row.Scope);
        return await leases.TryPublishAsync(db, row, version => update.WriteAsync(version, cancel), cancel).ConfigureAwait(false);
    }

    // A recovery can halt the publishing for hours, while devices' writes already reach the tables.
    private async Task MarkGoneRowsAsync(DbContext db, string scope, CancellationToken cancel)
    {
        var items = await family.Maps[scope].ToDictionaryAsync(cancel).ConfigureAwait(false);
        await new GoneRows(family, db, cancel).MarkGoneAsync(items).ConfigureAwait(false);
    }

    private ComparisonState Decide(string scope, Func<ScopeWaits, ComparisonStep> rule)
    {
        var step = rule(_waits.GetValueOrDefault(scope) ?? new());
        _waits[scope] = step.Waits;
        return step.State;
    }

    private async Task<ScopeRows> ReadRowsAsync(DbContext db, string scope, CancellationToken cancel) =>
        (await RowReader.ReadAsync(family, db, [scope], cancel).ConfigureAwait(false))[scope];

    // Each write of a device locks the scope's row first, so none can commit between the queries of two tables.
    private Task<ScopeRows> ReadLockedRowsAsync(DbContext db, string scope, CancellationToken cancel) =>
        family.Services.GetRequiredService<DbWriteGate>().RunAsync(db, scope, () => db.Database.CreateExecutionStrategy().ExecuteAsync(async _ =>
        {
            using var transaction = await db.Database.BeginTransactionAsync(cancel).ConfigureAwait(false);
            await family.Scopes.Query(db, scope)
                .ExecuteUpdateAsync(set => set.SetProperty(row => row.Version, row => row.Version), cancel).ConfigureAwait(false);
            return await ReadRowsAsync(db, scope, cancel).ConfigureAwait(false);
        }, cancel), cancel);

    // One query reads both, because versions are raised during a pause.
    private async Task<(HhsScope Row, bool IsPaused)> ReadStateAsync(DbContext db, string scope, CancellationToken cancel)
    {
        Guid scopeId = family.Scopes.IdOf(scope), familyRowId = family.Scopes.IdOf(ScopeStore.FamilyRow);
        var rows = await db.Set<HhsScope>().AsNoTracking().Where(row => row.Id == scopeId || row.Id == familyRowId).ToListAsync(cancel).ConfigureAwait(false);
        return (rows.Find(row => row.Id == scopeId) ?? new() { Scope = scope }, rows.Exists(row => row.PausedAt is not null));
    }
}
