using System.Data.Common;
using Hhs.Actors.Node;

namespace Hhs.Sql;

/// <summary>Runs an app's SQL transactions on live tables, and waits until the objects have accepted or refused the resulting edits.</summary>
/// <param name="database">The database that contains the tables.</param>
/// <param name="catalog">The definitions of the tables, and the lock on the connection.</param>
/// <param name="synchronizer">Writes the edits to the objects.</param>
/// <param name="outcomes">Records the refusals of each transaction.</param>
/// <param name="signals">Ends the wait when the tables stop.</param>
internal sealed class TableTransactions(
    TablesDatabase database, TableCatalog catalog, TableSynchronizer synchronizer, EditOutcomes outcomes, TableSignals signals)
{
    /// <summary>Runs <paramref name="write"/> in a transaction on its own connection, and waits for the outcome of its edits.</summary>
    /// <exception cref="HhsException">An edit was refused, or the edits remain pending because their table cannot be updated now.</exception>
    public async Task RunAsync(Func<DbConnection, Task> write, CancellationToken cancel)
    {
        string transaction = "";
        try
        {
            await database.TransactAsync((connection, id) =>
            {
                outcomes.Track(transaction = id);
                return write(connection);
            }, cancel).ConfigureAwait(false);
            await WaitForOutcomeAsync(transaction, cancel).ConfigureAwait(false);
        }
        finally
        {
            outcomes.Untrack(transaction);
        }
    }

    // Waits until the objects have accepted or refused the edits of a committed SQL transaction.
    // A database error is retried instead of thrown, because the caller would take an exception to mean that its edits were lost, and would
    // write them again.
    private async Task WaitForOutcomeAsync(string transaction, CancellationToken cancel)
    {
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancel, signals.Stopping);
        for (bool isDone = false; !isDone;)
        {
            try
            {
                await synchronizer.SyncAsync(retryFailed: false, linked.Token).ConfigureAwait(false);
                using var held = await catalog.LockAsync(linked.Token).ConfigureAwait(false);
                var pending = database.Connection.QueryStrings("select distinct source from hhs_edits where together = @p0", transaction);
                bool IsStuck(TableDefinition table) =>
                    pending.Contains(table.Name) && table.Error is not null && !synchronizer.HasNewEdit(table, hasFailed: true);

                if (catalog.Tables.FirstOrDefault(IsStuck) is { } stuck)
                    throw new HhsException(new(RejectCode.TimedOut, $"table {stuck.Name}: {stuck.Error}{StillPending}"));
                isDone = !catalog.Tables.Any(table => pending.Contains(table.Name));
                var refused = database.Connection.QueryStrings("select reason from hhs_refused where together = @p0 order by number", transaction);
                if (isDone && (outcomes.RefusalOf(transaction) ?? (refused is [var first, ..] ? first : null)) is { } reason)
                    throw new HhsException(new(RejectCode.Declined, reason));
            }
            catch (DbException)
            {
                await Task.Delay(signals.MinBackoff, linked.Token).ConfigureAwait(false);
            }
            catch (HhsException notOwner) when (notOwner.Why.Code == RejectCode.InvalidOperation)
            {
                throw new HhsException(new(RejectCode.TimedOut, notOwner.Message + StillPending));
            }
        }
    }

    private const string StillPending = ". The edits are pending, and will be applied later: do not write them again";
}
