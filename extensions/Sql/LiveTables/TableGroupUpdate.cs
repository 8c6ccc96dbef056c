using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Sql;

/// <summary>
/// Syncs the tables that show one object, within one database transaction.
/// First the pending SQL edits are applied to the object, and then the object's rows are written to the tables.
/// </summary>
/// <param name="database">The database that contains the tables.</param>
/// <param name="definitions">The definitions of the tables, which all show the same version.</param>
/// <param name="source">The object.</param>
internal abstract class TableGroupUpdate(TablesDatabase database, IReadOnlyList<TableDefinition> definitions, ObjectHandle source)
{
    // The version that results from applying the SQL edits to the shown version, without any changes of other writers.
    // Null if the edits were written on top of such changes.
    private Position? _versionWithOwnEdits;

    /// <summary>The update of each table.</summary>
    public IReadOnlyList<TableUpdate> Tables { get; } = [.. definitions.Select(definition => new TableUpdate(database, definition))];

    /// <summary>The database that contains the tables.</summary>
    protected TablesDatabase Database => database;

    /// <summary>The object that the tables show.</summary>
    protected ObjectHandle Source => source;

    /// <summary>The version of the object that the tables showed before this update; null if they are not filled yet.</summary>
    protected Position? ShownVersion { get; } = definitions.FirstOrDefault(definition => definition.Version is not null)?.Version;

    /// <summary>
    /// Applies the pending SQL edits to the object. The edits stay in <c>hhs_edits</c>, and the rows stay as they are, until <c>UpdateRowsAsync</c> runs.
    /// </summary>
    /// <param name="withoutTriggers">The names of the tables that were missing a trigger.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">The edits cannot be stored now, or the store lacks the version that the tables show.</exception>
    public async Task ApplyEditsAsync(IReadOnlySet<string> withoutTriggers, CancellationToken cancel)
    {
        if (await IsStoreOlderAsync(cancel).ConfigureAwait(false)) throw new HhsException(TableMessages.StoreIsOlder);
        foreach (var same in Tables.Where(table => table.Definition.PendingWork != PendingWork.Nothing).GroupBy(table => table.Definition.Version).ToList())
        {
            // A new table has no version yet, so use the latest.
            // The other tables in its group may show a version from before the new table's object was created.
            var at = same.Key ?? await LatestVersionAsync(cancel).ConfigureAwait(false);
            foreach (var (table, rows) in await RowsAsync(same.Contains, at, cancel).ConfigureAwait(false))
            {
                await table.PrepareAsync(rows, at, withoutTriggers.Contains(table.Definition.Name), cancel).ConfigureAwait(false);
                table.Definition.Write(database.Connection);
            }
        }
        _versionWithOwnEdits = await WriteEditsAsync(ShownVersion ?? await LatestVersionAsync(cancel).ConfigureAwait(false), cancel).ConfigureAwait(false);
    }

    /// <summary>Deletes the edits that were accepted or refused, and updates the tables to the object's latest version.</summary>
    /// <remarks>
    /// More edits may still be pending, and these were made without seeing the new changes of other writers.
    /// So where possible, the tables show those changes only after all edits are processed.
    /// </remarks>
    /// <param name="owner">The key id of this node, which is recorded as the owner of the tables.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="Exception">The database rejects the new rows, even without the changes of other writers. All edits then stay pending.</exception>
    public async Task UpdateRowsAsync(string owner, CancellationToken cancel)
    {
        foreach (var table in Tables) table.SaveOutcomes();
        foreach (var (table, rows) in await RowsAsync(table => table.ReplacedMax > 0, ShownVersion!, cancel).ConfigureAwait(false))
            await table.RecordReplacedRowsAsync(rows.AllAsync(ShownVersion!, cancel), cancel).ConfigureAwait(false);
        var to = _versionWithOwnEdits is not null && Tables.Any(table => table.HasPendingEdits)
            ? _versionWithOwnEdits
            : await LatestVersionAsync(cancel).ConfigureAwait(false);
        TableDefinition[] before = [.. Tables.Select(table => table.Definition)];
        string? error = await database.TryAsync(() => AdvanceToAsync(to, doesPendingWork: true, cancel)).ConfigureAwait(false);
        if (error is not null)
        {
            // The database has rejected a row, for example through a user's constraint. The row may come from another writer.
            // So retry with only the local edits, to keep local editing working.
            if (_versionWithOwnEdits is null || ShownVersion is null || !Tables.Any(table => table.EditedKeys.Any())) throw EditPlanner.Refusal(error);
            foreach (var (table, definition) in Tables.Zip(before)) table.Definition = definition;
            await AdvanceToAsync(_versionWithOwnEdits, doesPendingWork: false, cancel).ConfigureAwait(false);
        }
        foreach (var table in Tables) (table.Definition with { Error = error, Owner = owner }).Write(database.Connection);
    }

    /// <summary>Compares all rows with the object at the version that the tables show. Returns the number of differing rows for each table.</summary>
    /// <param name="repair">Whether the differing rows are corrected.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public async Task<IReadOnlyList<(string Table, int Rows)>> CheckAsync(bool repair, CancellationToken cancel)
    {
        var differences = new List<(string, int)>();
        foreach (var (table, rows) in await RowsAsync(table => table.Definition.Version is not null, ShownVersion!, cancel).ConfigureAwait(false))
        {
            differences.Add((table.Definition.Name, (await table.FindDifferingKeysAsync(rows, ShownVersion!, cancel).ConfigureAwait(false)).Count));
            if (repair) await table.UpdateRowsAsync(rows, ShownVersion!, null, addsColumns: false, cancel).ConfigureAwait(false);
            table.Definition.Write(database.Connection);
        }
        return differences;
    }

    /// <summary>Returns whether the store lacks the version that the tables show, for example after the store was restored from a backup.</summary>
    public async Task<bool> IsStoreOlderAsync(CancellationToken cancel)
    {
        try
        {
            if (ShownVersion is not null) await source.AskAsync<string>(new ObjectMessages.GetTypeId(), ShownVersion, cancel).ConfigureAwait(false);
            return false;
        }
        catch (HhsException unknown) when (unknown.Why.Code == RejectCode.InvalidOperation)
        {
            return true;
        }
    }

    /// <summary>Writes pending SQL edits to the object, and records for each edit whether it was accepted.</summary>
    /// <returns>The version <paramref name="shown"/> plus these edits; null if the result can also contain changes of other writers.</returns>
    protected abstract Task<Position?> WriteEditsAsync(Position shown, CancellationToken cancel);

    /// <summary>Returns the rows of each given table at a version.</summary>
    protected abstract Task<IReadOnlyList<IObjectRows>> RowsAsync(IReadOnlyList<TableUpdate> tables, Position at, CancellationToken cancel);

    /// <summary>Examines the changes up to a version, and returns a predicate for the tables that may be affected.</summary>
    protected virtual Task<Func<TableUpdate, bool>> ChangedAsync(Position to, CancellationToken cancel) => Task.FromResult<Func<TableUpdate, bool>>(_ => true);

    /// <summary>Prepares a table before its rows at a version are written.</summary>
    protected virtual Task PrepareForRowsAsync(TableUpdate table, IObjectRows rows, Position to, CancellationToken cancel) => Task.CompletedTask;

    /// <summary>Returns the existing rows that have the given keys.</summary>
    protected virtual async Task<IEnumerable<Row>> FindAsync(IObjectRows rows, HashSet<string> keys, Position at, CancellationToken cancel) =>
        await rows.AllAsync(at, cancel).Where(row => keys.Contains(row.Key)).ToListAsync(cancel).ConfigureAwait(false);

    /// <summary>
    /// Returns whether a sequence's table uses stable item ids as keys, instead of positions. Edits need stable ids.
    /// So this is true for a writable table, and for a table that was made read-only but still has pending edits.
    /// </summary>
    protected static bool UsesStableKeys(TableUpdate table) => table.Definition.IsWritable || table.HasPendingEdits;

    private async Task AdvanceToAsync(Position to, bool doesPendingWork, CancellationToken cancel)
    {
        var isChanged = await ChangedAsync(to, cancel).ConfigureAwait(false);
        bool IsDue(TableUpdate table) => table.Definition.PendingWork != PendingWork.Nothing || table.EditedKeys.Any() || isChanged(table);
        foreach (var table in Tables.Where(table => !IsDue(table))) table.Definition = table.Definition with { Version = to };
        foreach (var (table, rows) in await RowsAsync(IsDue, to, cancel).ConfigureAwait(false))
        {
            await PrepareForRowsAsync(table, rows, to, cancel).ConfigureAwait(false);
            table.Rename(table.FinalKeys);
            var pendingWork = doesPendingWork ? table.Definition.PendingWork : PendingWork.Nothing;
            bool addsColumns = rows.Kind != RowKind.Value
                && (pendingWork == PendingWork.Columns || (doesPendingWork && (table.IsEmpty || table.LacksPositionColumn(rows))));
            var (changedRows, at) = addsColumns || pendingWork != PendingWork.Nothing || table.Definition.Version is not { } from ? (null, to)
                : await rows.ChangedSinceAsync(from, to, cancel).ConfigureAwait(false);
            var edited = changedRows is null ? [] : table.EditedKeys.Except(changedRows.Select(row => row.Key)).ToHashSet(StringComparer.Ordinal);
            if (edited.Count > 0)
            {
                Row[] found = [.. await FindAsync(rows, edited, at, cancel).ConfigureAwait(false)];
                changedRows = [.. changedRows!, .. found, .. edited.Except(found.Select(row => row.Key)).Select(key => new Row(key, null))];
            }
            await table.UpdateRowsAsync(rows, at, changedRows, addsColumns, cancel).ConfigureAwait(false);
            if (doesPendingWork) table.Definition = table.Definition with { PendingWork = PendingWork.Nothing };
        }
    }

    private async Task<IEnumerable<(TableUpdate Table, IObjectRows Rows)>> RowsAsync(Func<TableUpdate, bool> isWanted, Position at, CancellationToken cancel) =>
        Tables.Where(isWanted).ToList() is [_, ..] tables ? tables.Zip(await RowsAsync(tables, at, cancel).ConfigureAwait(false)) : [];

    private async Task<Position> LatestVersionAsync(CancellationToken cancel) => (await source.StatusAsync(cancel).ConfigureAwait(false)).Frontier;
}
