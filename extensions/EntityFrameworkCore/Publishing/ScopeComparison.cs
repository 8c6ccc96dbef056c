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

    /// <summary>The differences are published, but their rows or items may have changed meanwhile.</summary>
    Outdated,

    /// <summary>Another instance is publishing, or a device is sending its backlog, or the map is not checked yet, or rows have just got their keys.</summary>
    Postponed,

    /// <summary>The family is paused, or the server recovers from a restore.</summary>
    Halted,
}

/// <summary>Compares some or all of one scope's rows with its map, and publishes the differences.</summary>
/// <remarks>
/// <para>
/// It reads the scope's version, then the map, and then the tables. A device's write reaches the tables first, so they are never older than the map.
/// Without a difference, it writes nothing to the database. Otherwise it takes the lease and raises the version, and writes the marker and the items.
/// </para>
/// <para>A comparison of some rows takes the same steps. <see cref="PartReader"/> decides whether those rows are enough.</para>
/// <para><see cref="ComparisonRules"/> decides between these steps whether it goes on. Calls for different scopes can run at once.</para>
/// </remarks>
internal sealed class ScopeComparison(RowFamily family, OpenScopes open, ComparisonResults results, ScopeLeases leases)
{
    private readonly ConcurrentDictionary<string, ScopeWaits> _waits = new();

    private static Moment Now => new(DateTime.UtcNow, Stopwatch.GetElapsedTime(0));

    /// <summary>Makes one attempt. Unless that is done, <paramref name="changed"/> then has the rows for the next one.</summary>
    public async Task<ComparisonOutcome> RunAsync(string scope, ChangedRows changed, bool evenIfClosed, CancellationToken cancel)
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
        var attempt = new Attempt(session.Db, row, changed, new(family, scope, unpublishable), cancel);
        var outcome = await TryComparePartAsync(attempt).ConfigureAwait(false) ?? await CompareWholeAsync(attempt, recovery.Started).ConfigureAwait(false);
        PublishingMetrics.ComparisonDuration.Record(Stopwatch.GetElapsedTime(start).TotalSeconds, PublishingMetrics.TagOf(family));
        _waits[scope] = ComparisonRules.AfterAttempt(_waits[scope], outcome);
        return outcome;
    }

    // Returns null if the whole scope must be compared.
    private async Task<ComparisonOutcome?> TryComparePartAsync(Attempt attempt)
    {
        var (db, row, changed, update, cancel) = attempt;
        if (changed.IsWhole || results.IsFilling(row.Scope)) return null;
        var began = Now;
        var reader = new PartReader(family, db, changed, new(family, row.Scope, results.PublishedUntil(row.Scope)), cancel);
        if (await reader.FindDifferencesAsync(update, () => ReadRowsAsync(attempt, began)).ConfigureAwait(false) is not { } rows) return null;
        results.AddUnpublishable(row.Scope, update.Unpublishable);
        if (await CheckMarkerAsync(attempt).ConfigureAwait(false) is { } stopped) return stopped;

        var (state, later) = await ReadStateAgainAsync(attempt, began).ConfigureAwait(false);
        // Rows without a difference do not prove that the tables have the map's other items.
        if (state == ComparisonState.Ready && update.HasDifferences) state = await AskFollowerAsync(later, update, cancel).ConfigureAwait(false);
        if (state != ComparisonState.Ready) return ComparisonRules.OutcomeOf(state);
        if (reader.HasTransactions) await update.FindTransactionsAsync(db, cancel).ConfigureAwait(false);
        var outcome = await PublishAsync(attempt, later, rows).ConfigureAwait(false);
        results.AddUnpublishable(row.Scope, update.Unpublishable);
        return outcome;
    }

    private async Task<ComparisonOutcome> CompareWholeAsync(Attempt attempt, DateTimeOffset? recovery)
    {
        var (db, row, changed, update, cancel) = attempt;
        changed.MakeWhole();
        await update.ReadMapAsync(cancel).ConfigureAwait(false);
        if (await CheckMarkerAsync(attempt).ConfigureAwait(false) is { } stopped) return stopped;
        var (began, readAt) = (Now, family.UtcNow);
        var rows = await ReadRowsAsync(attempt, began).ConfigureAwait(false);
        // A new scope stays unpublished, so that no device opens it and takes the table for empty.
        if (update.WasEmpty) rows.RequireReadableTables();
        var keys = await family.Keys.FindAsync(db, rows.Rows.SelectMany(RowItems.RowsNamedBy), cancel).ConfigureAwait(false);
        if (keys.Marks.Count > 0 && rows.Rows.Exists(returned => keys.MarkOf(returned) is not null))
        {
            await new GoneRows(family, db, cancel).SettleAsync(row.Scope, keys).ConfigureAwait(false);
            return ComparisonOutcome.Postponed;
        }
        await update.FindDifferencesAsync(db, rows, keys, cancel).ConfigureAwait(false);

        var (state, later) = await ReadStateAgainAsync(attempt, began).ConfigureAwait(false);
        if (state == ComparisonState.Ready) state = await AskFollowerAsync(later, update, cancel).ConfigureAwait(false);
        if (state != ComparisonState.Ready) return ComparisonRules.OutcomeOf(state);
        await update.FindTransactionsAsync(db, cancel).ConfigureAwait(false);
        var outcome = await PublishAsync(attempt, later, rows).ConfigureAwait(false);
        if (outcome == ComparisonOutcome.Postponed) return outcome;

        bool isCurrent = outcome == ComparisonOutcome.Done && later.Version == row.Version;
        var fingerprint = isCurrent ? new Fingerprint(update.MapVersion, rows.Hash, recovery) : null;
        results.Set(row.Scope, fingerprint, update.IsComplete ? readAt : null, rows.Rows.Count, update.Unpublishable);
        // Each later change has its own request. A second whole comparison would never end in a scope that changes all the time.
        changed.Clear();
        changed.AddKeys(update.DifferingKeys);
        return outcome;
    }

    // Returns null unless the map is newer than the tables.
    private async Task<ComparisonOutcome?> CheckMarkerAsync(Attempt attempt)
    {
        var (db, row, _, update, cancel) = attempt;
        if (RestoreRules.StatusOf(isPaused: false, update.MapVersion, row.Version) != ScopeStatus.Restored) return null;
        // The row may only be outdated, so this reads it again before it pauses the family.
        bool isRunning = await family.Scopes.IsRunningAsync(db, row.Scope, update.MapVersion, cancel).ConfigureAwait(false);
        return ComparisonRules.OutcomeOf(isRunning ? ComparisonState.Overtaken : ComparisonState.Paused);
    }

    private async Task<(ComparisonState State, HhsScope Row)> ReadStateAgainAsync(Attempt attempt, Moment began)
    {
        var (later, isPaused) = await ReadStateAsync(attempt.Db, attempt.Row.Scope, attempt.Cancel).ConfigureAwait(false);
        return (Decide(later.Scope, waits => ComparisonRules.AfterReading(waits, attempt.Row, later, isPaused, began)), later);
    }

    // The row must come from the query that found the family running.
    private async Task<ComparisonState> AskFollowerAsync(HhsScope row, MapUpdate update, CancellationToken cancel)
    {
        bool isBehind = ComparisonRules.NeedsFollower(_waits[row.Scope], update.HasDifferences, update.MapVersion)
            && row.FeedCursor != await family.Maps.CursorAsync(row.Scope, cancel).ConfigureAwait(false);
        return Decide(row.Scope, waits => ComparisonRules.BeforePublishing(waits, isBehind, Now));
    }

    private async Task<ComparisonOutcome> PublishAsync(Attempt attempt, HhsScope row, ScopeRows rows)
    {
        var (db, _, changed, update, cancel) = attempt;
        if (!update.HasDifferences)
        {
            await update.WriteMarkerAsync(row.Version, cancel).ConfigureAwait(false);
            return ComparisonOutcome.Done;
        }
        // The marks come first, because the map has the last copy of a gone row.
        await new GoneRows(family, db, cancel).MarkGoneAsync(update.Removed).ConfigureAwait(false);
        if (update.WasEmpty) results.BeginFilling(row.Scope);
        if (!await leases.TryPublishAsync(db, row, version => update.WriteAsync(version, cancel), cancel).ConfigureAwait(false))
            return ComparisonRules.OutcomeOf(ComparisonState.Overtaken);
        // Before the lease was taken, a change may have been undone, and another instance may have found the old map correct.
        bool isCurrent = update.IsComplete && (await RowReader.ReadAsync(family, db, row.Scope, changed, cancel).ConfigureAwait(false)).Hash == rows.Hash;
        return isCurrent ? ComparisonOutcome.Done : ComparisonOutcome.Outdated;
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

    private Task<ScopeRows> ReadRowsAsync(Attempt attempt, Moment began)
    {
        var (db, row, changed, _, cancel) = attempt;
        return ComparisonRules.IsBacklogOverdue(_waits[row.Scope], began) ? ReadLockedAsync(db, row.Scope, ReadAsync, cancel) : ReadAsync();

        Task<ScopeRows> ReadAsync() => RowReader.ReadAsync(family, db, row.Scope, changed, cancel);
    }

    // Each write of a device locks the scope's row first, so none can commit between the queries of two tables.
    private Task<ScopeRows> ReadLockedAsync(DbContext db, string scope, Func<Task<ScopeRows>> read, CancellationToken cancel) =>
        family.Services.GetRequiredService<DbWriteGate>().RunAsync(db, scope, () => db.Database.CreateExecutionStrategy().ExecuteAsync(async _ =>
        {
            using var transaction = await db.Database.BeginTransactionAsync(cancel).ConfigureAwait(false);
            await family.Scopes.Query(db, scope)
                .ExecuteUpdateAsync(set => set.SetProperty(row => row.Version, row => row.Version), cancel).ConfigureAwait(false);
            return await read().ConfigureAwait(false);
        }, cancel), cancel);

    // One query reads both, because versions are raised during a pause.
    private async Task<(HhsScope Row, bool IsPaused)> ReadStateAsync(DbContext db, string scope, CancellationToken cancel)
    {
        Guid scopeId = family.Scopes.IdOf(scope), familyRowId = family.Scopes.IdOf(ScopeStore.FamilyRow);
        var rows = await db.Set<HhsScope>().AsNoTracking().Where(row => row.Id == scopeId || row.Id == familyRowId).ToListAsync(cancel).ConfigureAwait(false);
        return (rows.Find(row => row.Id == scopeId) ?? new() { Scope = scope }, rows.Exists(row => row.PausedAt is not null));
    }

    // Row is the scope's row as it was before the map was read.
    private sealed record Attempt(DbContext Db, HhsScope Row, ChangedRows Changed, MapUpdate Update, CancellationToken Cancel);
}
