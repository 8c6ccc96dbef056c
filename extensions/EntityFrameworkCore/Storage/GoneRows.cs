using System.Text.Json.Nodes;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore;

/// <summary>Keeps an old offline write from reaching another row, when the database gives a deleted row's id out again.</summary>
/// <remarks>
/// <para>
/// A row that is seen gone from its table leaves a <see cref="GoneMark"/>. A later row with its id gets its key only if the synced columns are equal,
/// as after an import that reloads a table. Any other row gets a new key, so edits, deletions and references with the old key are refused.
/// </para>
/// <para>The decision does not depend on a map's history, so it also holds for other scopes, and after a forgetting.</para>
/// </remarks>
internal sealed class GoneRows(RowFamily family, DbContext db, CancellationToken cancel)
{
    private readonly KeyStore _keys = family.Keys;

    private DbWriteGate Gate => family.Services.GetRequiredService<DbWriteGate>();

    /// <summary>Marks a row that a device has deleted, unless the deletion was soft. Call it in the write's transaction, and then save the context.</summary>
    public async Task MarkDeletedAsync(RowTable table, KeyedRow row, JsonObject? item)
    {
        if (NeedsMarks(table)) await AddMarksAsync(await FindUnmarkedAsync([new(table, row, item)]).ConfigureAwait(false)).ConfigureAwait(false);
    }

    /// <summary>Marks those items of a map whose rows are gone. Call it outside of a transaction.</summary>
    public async Task MarkGoneAsync(IEnumerable<KeyValuePair<string, JsonObject>> items)
    {
        var gone = await FindUnmarkedAsync(await IdentifyAsync(items).ConfigureAwait(false)).ConfigureAwait(false);
        foreach (var batch in gone.Chunk(TableQueries.BatchSize))
        {
            await CommitAsync(async () =>
            {
                // The comparison of another scope may have come first.
                await AddMarksAsync(await FindUnmarkedAsync(batch).ConfigureAwait(false)).ConfigureAwait(false);
                return true;
            }).ConfigureAwait(false);
        }
    }

    /// <summary>Gives each marked row of a scope its former key, or a new one. Call it outside of a transaction.</summary>
    /// <param name="scope">The scope.</param>
    /// <param name="earlier">Keys that were read before this call. Only their marks count, because a later mark can be newer than the rows.</param>
    public async Task SettleAsync(string scope, RowKeys earlier)
    {
        var rows = (await RowReader.ReadAsync(family, db, [scope], cancel).ConfigureAwait(false))[scope].Rows;
        rows.RemoveAll(row => earlier.MarkOf(row) is null);
        var found = await _keys.FindAsync(db, rows.SelectMany(RowItems.RowsNamedBy), cancel).ConfigureAwait(false);
        rows.RemoveAll(row => found.MarkOf(row) != earlier.MarkOf(row));
        var replaced = found.FindReplaced(rows);
        foreach (var batch in rows.Chunk(TableQueries.BatchSize))
            await CommitAsync(() => TryReplaceMarksAsync(batch, found, replaced)).ConfigureAwait(false);
    }

    /// <summary>Deletes the marks that are older than <c>KeepReceipts</c>. Call it outside of a transaction.</summary>
    public async Task PruneAsync()
    {
        var (familyId, cutoff) = (family.Id, family.Retention.Cutoff);
        var marks = db.Set<HhsKey>().Where(key => key.FamilyId == familyId && EF.Functions.Like(key.ItemKey, GoneMark.Prefix + "%"));
        List<Guid> old = [];
        await foreach (var mark in marks.Select(key => new { key.Id, key.ItemKey }).AsAsyncEnumerable().WithCancellation(cancel).ConfigureAwait(false))
        {
            if (GoneMark.IsBefore(mark.ItemKey, cutoff)) old.Add(mark.Id);
        }
        foreach (var ids in old.Chunk(TableQueries.BatchSize).Select(batch => batch.ToList()))
            await Gate.RunAsync(db, () => marks.Where(key => ids.Contains(key.Id)).ExecuteDeleteAsync(cancel), cancel).ConfigureAwait(false);
        family.Retention.LogDeletion(old.Count, "marks of deleted rows");
    }

    // A table that no write can name needs no protection.
    private bool NeedsMarks(RowTable table)
    {
        if (!table.CanIdReturn) return false;
        var targets = family.Tables.SelectMany(other => other.SettableColumns).Select(column => column.Target).OfType<RowTable>();
        return table.CanDelete || table.Columns.Any(column => column.CanEdit) || targets.Any(target => target.EntityType.IsAssignableFrom(table.EntityType));
    }

    private async Task<List<LastCopy>> IdentifyAsync(IEnumerable<KeyValuePair<string, JsonObject>> items)
    {
        var byTable = items.ToLookup(item => family.TableOf(item.Key));
        List<LastCopy> copies = [];
        foreach (var table in family.Tables.Where(table => byTable.Contains(table) && NeedsMarks(table)))
        {
            var deviceKeys = byTable[table].Select(item => item.Key).Where(key => ItemKeys.IsDeviceKey(table, key));
            var mapped = (await _keys.FindMappedAsync(db, deviceKeys, cancel).ConfigureAwait(false)).ToDictionary(row => row.Key, row => row.Id);
            foreach (var (key, item) in byTable[table])
            {
                string? id = ItemKeys.IsHashed(table, key) ? item[RowTable.IdName]?.ToString() : mapped.GetValueOrDefault(key) ?? ItemKeys.IdIn(table, key);
                if (id is not null) copies.Add(new(table, new(key, id), item));
            }
        }
        return copies;
    }

    // Returns the copies whose rows are gone, and whose keys are neither marked nor retired.
    private async Task<List<LastCopy>> FindUnmarkedAsync(IEnumerable<LastCopy> copies)
    {
        List<LastCopy> gone = [];
        foreach (var ofTable in copies.GroupBy(copy => copy.Table))
        {
            var present = await ofTable.Key.Queries.IdsInTableAsync(db, ofTable.Select(copy => copy.Row.Id), cancel).ConfigureAwait(false);
            gone.AddRange(ofTable.Where(copy => !present.Contains(copy.Row.Id)));
        }
        var found = await _keys.FindAsync(db, gone.Select(copy => copy.Name), cancel).ConfigureAwait(false);
        return gone.FindAll(copy => found.Keys[copy.Name] == copy.Row.Key && !found.Marks.ContainsKey(copy.Name));
    }

    private async Task AddMarksAsync(List<LastCopy> gone)
    {
        List<Guid> mapped = [.. gone.Where(copy => ItemKeys.IsDeviceKey(copy.Table, copy.Row.Key)).Select(copy => _keys.KeyHashOf(copy.Row.Key))];
        if (mapped.Count > 0) await db.Set<HhsKey>().Where(key => mapped.Contains(key.Id)).ExecuteDeleteAsync(cancel).ConfigureAwait(false);
        foreach (var (table, row, item) in gone) _keys.Add(db, table, row with { Mark = GoneMark.Create(table, item, family.UtcNow) });
    }

    // Returns false if a device's write or another comparison has replaced one of the marks meanwhile.
    private async Task<bool> TryReplaceMarksAsync(RowData[] rows, RowKeys found, HashSet<(RowTable Table, string Id)> replaced)
    {
        List<Guid> hashes = [.. rows.Select(row => _keys.RowHashOf(row.Table, row.Id))];
        List<string> marks = [.. rows.Select(row => found.MarkOf(row)!)];
        var stored = db.Set<HhsKey>().Where(key => hashes.Contains(key.RowHash) && marks.Contains(key.ItemKey));
        if (await stored.ExecuteDeleteAsync(cancel).ConfigureAwait(false) != rows.Length) return false;
        foreach (var (table, _, id, _) in rows)
        {
            string key = replaced.Contains((table, id)) ? ItemKeys.New(table) : found.Keys[(table, id)];
            if (ItemKeys.IsDeviceKey(table, key)) _keys.Add(db, table, new(key, id));
        }
        return true;
    }

    // Many scopes can lose one row at once. Their comparisons take turns, on all instances, by locking the family's row.
    private async Task CommitAsync(Func<Task<bool>> tryChange)
    {
        await family.Scopes.EnsureAsync(db, ScopeStore.FamilyRow, cancel).ConfigureAwait(false);
        await Gate.RunAsync(db, () => db.Database.CreateExecutionStrategy().ExecuteAsync(async _ =>
        {
            db.ChangeTracker.Clear();
            using var transaction = await db.Database.BeginTransactionAsync(cancel).ConfigureAwait(false);
            await family.Scopes.Query(db, ScopeStore.FamilyRow)
                .ExecuteUpdateAsync(set => set.SetProperty(row => row.Version, row => row.Version), cancel).ConfigureAwait(false);
            if (!await tryChange().ConfigureAwait(false)) return false;
            await db.SaveChangesAsync(cancel).ConfigureAwait(false);
            await transaction.CommitAsync(cancel).ConfigureAwait(false);
            return true;
        }, cancel), cancel).ConfigureAwait(false);
    }

    /// <summary>The item that devices last had of a row, or null if it is unknown.</summary>
    private sealed record LastCopy(RowTable Table, KeyedRow Row, JsonObject? Item)
    {
        public (RowTable Table, string Id) Name => (Table, Row.Id);
    }
}
