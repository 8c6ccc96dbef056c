using System.Text.Json.Nodes;
using Hhs.Actors.Collections;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore;

/// <summary>Compares one batch of the feed with the tables, and commits its cursor.</summary>
/// <remarks>
/// <para>
/// The tables get each version and each receipt before the map gets the change. So only a restore explains a map with a higher version,
/// or a saved write without a receipt. Either pauses the family.
/// </para>
/// <para>
/// The cursor's transaction then stores the findings, retires the keys of lost rows, and raises the scope's version above the map's.
/// So nothing is left to do at the end of the pause, and an operator can end it with one <c>UPDATE</c>.
/// </para>
/// </remarks>
internal sealed class BatchCheck(RowFamily family, string scope, FeedBatch<JsonObject> batch)
{
    private readonly DbWriteGate _gate = family.Services.GetRequiredService<DbWriteGate>();

    /// <summary>Returns false if the stored cursor does not fit the batch, because another follower is ahead or the tables were restored.</summary>
    public async Task<bool> RunAsync(CancellationToken cancel)
    {
        // Reading a deleted map would create it again. The map's version must be read before the tables'.
        string end = await family.Maps.CursorAsync(scope, cancel).ConfigureAwait(false);
        long mapVersion = end == "" ? 0 : await ReadMapVersionAsync(cancel).ConfigureAwait(false);

        using var session = family.OpenDb();
        var db = session.Db;
        var row = await ReadScopeAsync(db, mapVersion, cancel).ConfigureAwait(false);
        var cursor = RestoreRules.StateOf(row.FeedCursor, batch.From, batch.To);
        if (cursor != CursorState.AtStart) return cursor == CursorState.AtEnd;

        bool isMapNewer = RestoreRules.StatusOf(isPaused: false, mapVersion, row.Version) == ScopeStatus.Restored;
        var lost = await FindLostWritesAsync(db, isMapNewer, cancel).ConfigureAwait(false);
        var verdict = RestoreRules.VerdictOf(mapVersion, row.Version, lost.Count > 0, batch.MayHaveMissedChanges);
        if (verdict == BatchVerdict.Consistent) return await PassAsync(db, row, cancel).ConfigureAwait(false);

        string reason = verdict == BatchVerdict.ReceiptMissing
            ? $"the tables lack a saved write to '{batch.Name}'"
            : $"the tables are older than the map '{batch.Name}'";
        var passed = family.Scopes.Query(db, scope).Where(stored => (stored.FeedCursor ?? "") != batch.From);
        await FamilyPause.BeginAsync(family, db, reason, passed, cancel).ConfigureAwait(false);
        List<HhsWrite> findings = [.. Findings.OfLostWrites(family, scope, lost)];
        bool isForgotten = verdict == BatchVerdict.HistoryForgotten;
        if (isForgotten) findings.AddRange(await Findings.OfForgottenHistoryAsync(family, db, scope, cancel).ConfigureAwait(false));
        long version = RestoreRules.VersionAfterFindings(mapVersion, row.Version, isLastBatch: batch.To == end);
        if (!await _gate.RunAsync(db, () => StoreFindingsAsync(db, row, findings, version, cancel), cancel).ConfigureAwait(false)) return false;

        if (lost.Count > 0) RestoreLog.LostWrites(family.Log, lost.Count, batch.Name);
        if (isForgotten) RestoreLog.ForgottenHistory(family.Log, batch.Name);
        return true;
    }

    // A device can bring back a higher version than the map shows in the end, if both stores were restored.
    private async Task<long> ReadMapVersionAsync(CancellationToken cancel)
    {
        var present = await family.Maps[scope].GetAsync(VersionMarker.Key, cancel).ConfigureAwait(false);
        var written = batch.Changes.Where(change => change is { Key: VersionMarker.Key, WriteId: null }).Select(change => change.After);
        return written.Append(present).Max(VersionMarker.VersionOf);
    }

    private async Task<HhsScope> ReadScopeAsync(DbContext db, long mapVersion, CancellationToken cancel)
    {
        if (await family.Scopes.Query(db, scope).FirstOrDefaultAsync(cancel).ConfigureAwait(false) is { } row) return row;
        // The instance that opens a new map is inserting its row. EF Core would log a second insert as an error.
        if (mapVersion == 0) await Task.Delay(OpeningDelay, cancel).ConfigureAwait(false);
        await family.Scopes.EnsureAsync(db, scope, cancel).ConfigureAwait(false);
        return await family.Scopes.Query(db, scope).SingleAsync(cancel).ConfigureAwait(false);
    }

    private async Task<List<Change<JsonObject>>> FindLostWritesAsync(DbContext db, bool isMapNewer, CancellationToken cancel)
    {
        List<Change<JsonObject>> writes = [.. batch.Changes.Where(change => change.WriteId is not null).DistinctBy(ReceiptId.Of)];
        if (writes.Count == 0) return writes;
        List<Guid> ids = [.. writes.Select(ReceiptId.Of)];
        var known = await db.Set<HhsWrite>().Select(write => write.Id).Where(id => ids.Contains(id)).ToHashSetAsync(cancel).ConfigureAwait(false);
        writes.RemoveAll(write => known.Contains(ReceiptId.Of(write)));
        if (writes.Count == 0 || isMapNewer) return writes;

        var prunedUntil = await family.Scopes.Query(db, ScopeStore.FamilyRow).Select(row => row.PrunedUntil).FirstOrDefaultAsync(cancel).ConfigureAwait(false);
        writes.RemoveAll(write => RestoreRules.MayBePruned(write.Time, prunedUntil));
        return writes;
    }

    private async Task<bool> PassAsync(DbContext db, HhsScope row, CancellationToken cancel)
    {
        string? highestIds = ReusedIds.RaiseHighest(family, row.HighestIds, batch.Changes);
        if (!await _gate.RunAsync(db, scope, () => TryCommitCursorAsync(db, row, highestIds, cancel), cancel).ConfigureAwait(false)) return false;
        // The map commits a write after the tables, so an earlier comparison could not correct its items. They can differ even if no row has changed.
        var writes = batch.Changes.Where(change => change.WriteId is not null);
        var written = batch.IsReset ? ChangedRows.Whole() : ChangedRows.Of(writes.SelectMany(KeysAffectedBy));
        if (batch.To != "" && !written.IsEmpty) family.Comparer.Request(scope, written);
        return true;
    }

    // A trigger often keeps a total in a row's parent, such as an order's sum or a product's stock.
    private IEnumerable<string> KeysAffectedBy(Change<JsonObject> write)
    {
        var references = family.TableOf(write.Key)?.Columns.Where(column => column.Target is not null) ?? [];
        var parents = references.SelectMany(column => new[] { write.Before?[column.JsonName], write.After?[column.JsonName] });
        return parents.Select(key => key?.ToString()).OfType<string>().Append(write.Key);
    }

    private Task<bool> StoreFindingsAsync(DbContext db, HhsScope row, List<HhsWrite> findings, long version, CancellationToken cancel) =>
        db.Database.CreateExecutionStrategy().ExecuteAsync(async _ =>
        {
            db.ChangeTracker.Clear();
            using var transaction = await db.Database.BeginTransactionAsync(cancel).ConfigureAwait(false);
            if (!await TryCommitCursorAsync(db, row, row.HighestIds, cancel).ConfigureAwait(false)) return false;
            await ReusedIds.RetireKeysAsync(family, db, row, batch.Changes, cancel).ConfigureAwait(false);
            await family.Scopes.Query(db, scope).Where(stored => stored.Version < version)
                .ExecuteUpdateAsync(set => set.SetProperty(stored => stored.Version, version), cancel).ConfigureAwait(false);
            db.AddRange(findings);
            await db.SaveChangesAsync(cancel).ConfigureAwait(false);
            await transaction.CommitAsync(cancel).ConfigureAwait(false);
            return true;
        }, cancel);

    // A lower version means that the tables were restored during this check.
    private async Task<bool> TryCommitCursorAsync(DbContext db, HhsScope row, string? highestIds, CancellationToken cancel)
    {
        string? to = batch.To == "" ? null : batch.To;
        DateTime? firstForgetting = HistorySchedule.NextTime(family, row.Id);
        var unchanged = family.Scopes.Query(db, scope).Where(stored => (stored.FeedCursor ?? "") == batch.From && stored.Version >= row.Version);
        return await unchanged.ExecuteUpdateAsync(set => set
            .SetProperty(stored => stored.FeedCursor, to)
            .SetProperty(stored => stored.HighestIds, highestIds)
            .SetProperty(stored => stored.ForgetAt, stored => stored.ForgetAt ?? firstForgetting), cancel).ConfigureAwait(false) > 0;
    }

    private static readonly TimeSpan OpeningDelay = TimeSpan.FromMilliseconds(250);
}
