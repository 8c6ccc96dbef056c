using Hhs.Actors.Node;

namespace Hhs.Sql;

/// <summary>Synchronizes live tables with their objects, in rounds.</summary>
/// <remarks>
/// A round is one database transaction. It first writes the pending edits of the tables to the objects, and then writes the changes of the objects
/// to the tables. If a set of tables fails, its error is stored in <c>hhs_tables</c>, and the other sets continue.
/// </remarks>
/// <param name="node">The local node.</param>
/// <param name="database">The database that contains the tables.</param>
/// <param name="catalog">The definitions of the tables, and the lock on the connection.</param>
/// <param name="sources">Opens the objects.</param>
/// <param name="names">Detects tables whose name now belongs to another object.</param>
/// <param name="deleted">Handles the tables of deleted collections.</param>
/// <param name="outcomes">Receives the outcomes of the edits after each commit.</param>
/// <param name="signals">Is notified of each commit.</param>
internal sealed class TableSynchronizer(
    HhsNode node, TablesDatabase database, TableCatalog catalog, TableSources sources, FollowedNames names, DeletedCollections deleted,
    EditOutcomes outcomes, TableSignals signals)
{
    // For each failed table, the id of its newest edit at the time of the failure.
    private readonly Dictionary<string, string> _lastTriedEdit = new(StringComparer.Ordinal);

    /// <summary>Runs sync rounds (one database transaction each) until the tables match their objects. Returns true if no table has an error.</summary>
    /// <remarks>The number of rounds is limited, so the call also returns if other programs keep writing, or if triggers fire each other endlessly.</remarks>
    /// <param name="retryFailed">Whether all failed tables are retried. Otherwise a failed table is retried only if it has a new edit.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">Another node owns the tables.</exception>
    public async Task<bool> SyncAsync(bool retryFailed, CancellationToken cancel)
    {
        for (long round = 0, editsLeft = 0, extraRounds = ExtraRoundsMax; ; round++)
        {
            using (await catalog.LockAsync(cancel).ConfigureAwait(false))
            {
                catalog.RequireOwnership();
                if (round == 0) editsLeft = EditStore.Count(database.Connection);
                bool retries = retryFailed && round < 2;
                bool isDue = (await DueGroupsAsync(retries, cancel).ConfigureAwait(false)).Count > 0;
                bool hasMore = isDue && await RunRoundAsync(retries, cancel).ConfigureAwait(false);
                if ((editsLeft -= Math.Max(database.Outcomes.Count, 1)) < 0) extraRounds--;
                if (hasMore && extraRounds == 0) signals.RequestRound();
                if (!hasMore || extraRounds == 0) return catalog.HasNoErrors;
            }
            // Pause after a transaction with many edits, so that other programs can get the database's write lock.
            if (database.Outcomes.Count >= LargeRoundEdits) await Task.Delay(BatchDelay, cancel).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Syncs the tables with their objects in one database transaction, called a round. Returns true if another round could make progress.
    /// The caller must hold the catalog's lock.
    /// </summary>
    public Task<bool> RunRoundAsync(bool retryFailed, CancellationToken cancel) => RunRoundAsync(retryFailed, null, null, cancel);

    /// <summary>
    /// Syncs the tables with their objects in one database transaction, called a round.
    /// <paramref name="first"/> runs at the start of the transaction, and <paramref name="last"/> at its end.
    /// The caller must hold the catalog's lock.
    /// </summary>
    /// <returns>True if another round could make progress.</returns>
    public async Task<bool> RunRoundAsync(bool retryFailed, Action? first, Action? last, CancellationToken cancel)
    {
        bool hasMore = false;
        database.Outcomes.Clear();
        await database.WriteAsync(async () =>
        {
            database.OnStep?.Invoke(RoundStep.Locked);
            catalog.RequireOwnership();
            first?.Invoke();
            var before = catalog.Tables;
            TableDefinition[] withoutTriggers = [.. before.Where(table => table.PendingWork == PendingWork.Nothing && !database.HasAllTriggers(table))];
            foreach (var table in withoutTriggers) (table with { PendingWork = PendingWork.Rows }).Write(database.Connection);
            if (EditStore.Count(database.Connection) > 0) database.Flush();
            // Apply the edits of all tables to their objects before writing any row.
            // Writing a row can fire a user's trigger or cascade, which records a new edit in another table.
            // That edit must not be applied yet, because it is not committed.
            var applied = new List<(TableDefinition[] Group, TableGroupUpdate Update)>();
            var dueGroups = await DueGroupsAsync(retryFailed, cancel).ConfigureAwait(false);
            var deletedGroups = dueGroups.FindAll(group => deleted.IsDeleted(group[0]));
            foreach (var group in dueGroups.Except(deletedGroups))
            {
                await RunIsolatedAsync(group, async () =>
                {
                    if (group.Any(names.HasLostName)) throw EditPlanner.Refusal(FollowedNames.LostNameError);
                    var update = await sources.OpenGroupAsync(group, cancel).ConfigureAwait(false);
                    await update.ApplyEditsAsync(withoutTriggers.Select(table => table.Name).ToHashSet(), cancel).ConfigureAwait(false);
                    applied.Add((group, update));
                }).ConfigureAwait(false);
            }
            foreach (var (group, update) in applied)
            {
                await RunIsolatedAsync(group, () => update.UpdateRowsAsync(node.KeyId.ToString(), cancel)).ConfigureAwait(false);
                database.OnStep?.Invoke(RoundStep.Shown);
            }
            foreach (var group in deletedGroups) await ClearAsync(group).ConfigureAwait(false);
            database.UpdateDanglingView(DanglingReferences.QueryFor(before));
            last?.Invoke();
            var after = catalog.RefreshCache();
            // If a table has just failed, sync once more. A foreign key may have rejected its row only because the referenced table was written later.
            bool hasNewError = applied.Count > 1 && after.Zip(before).Any(pair => pair is ({ Error: not null }, { Error: null }));
            hasMore = hasNewError || TableCatalog.Groups(after).Any(group => group.Any(table => HasNewEdit(table, group[0].Error is not null)));
        }).ConfigureAwait(false);
        outcomes.Publish(database.Outcomes);
        signals.SignalCommit();
        database.OnStep?.Invoke(RoundStep.Committed);
        return hasMore;
    }

    /// <summary>Returns whether the table has a pending edit. For a failed table, only an edit that was made after the failure counts.</summary>
    public bool HasNewEdit(TableDefinition table, bool hasFailed) =>
        EditStore.LastId(database.Connection, table.Name) is { Length: > 0 } last && !(hasFailed && last == _lastTriedEdit.GetValueOrDefault(table.Name));

    /// <summary>Returns whether the tables of a group need no sync. The caller must hold the catalog's lock.</summary>
    public async Task<bool> AreCurrentAsync(TableDefinition[] group, CancellationToken cancel) =>
        group.All(deleted.IsCleared) || await sources.AreCurrentAsync(group, cancel).ConfigureAwait(false);

    private Task ClearAsync(TableDefinition[] group) => RunIsolatedAsync(group, () =>
    {
        foreach (var table in group) deleted.Clear(table);
        return Task.CompletedTask;
    });

    // If the work fails, only its own changes are rolled back, and the error is stored with each table of the group.
    private async Task RunIsolatedAsync(TableDefinition[] group, Func<Task> work)
    {
        string? error = await database.TryAsync(work).ConfigureAwait(false);
        foreach (var table in group)
        {
            if (error is null)
            {
                _lastTriedEdit.Remove(table.Name);
                continue;
            }
            database.Connection.Execute("update hhs_tables set trouble = @p0 where name = @p1", error, table.Name);
            _lastTriedEdit[table.Name] = EditStore.LastId(database.Connection, table.Name);
        }
    }

    private async Task<List<TableDefinition[]>> DueGroupsAsync(bool retryFailed, CancellationToken cancel)
    {
        var due = new List<TableDefinition[]>();
        foreach (var group in TableCatalog.Groups(catalog.Tables))
        {
            bool isDue = group.Any(table => table.Error is not null)
                ? retryFailed || group.Any(table => HasNewEdit(table, hasFailed: true))
                : !await AreCurrentAsync(group, cancel).ConfigureAwait(false);
            if (isDue) due.Add(group);
        }
        return due;
    }

    /// <summary>The short delay before the tables are synced. Meanwhile more changes can arrive, and other programs can write.</summary>
    public static readonly TimeSpan BatchDelay = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// Limits how long <c>SyncAsync</c> runs while new edits keep arriving.
    /// After the edits that were pending at its start, it runs at most this many more rounds (transactions).
    /// </summary>
    public const int ExtraRoundsMax = 8;

    private const int LargeRoundEdits = 100;
}
