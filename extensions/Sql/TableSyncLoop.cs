using System.Data.Common;

namespace Hhs.Sql;

/// <summary>
/// Background loop that syncs the live tables with their objects whenever the database or an object changes. It retries with back-off after errors.
/// </summary>
/// <param name="database">The database to watch.</param>
/// <param name="synchronizer">Syncs the tables.</param>
/// <param name="signals">Carries the requests to sync the tables, and stops the loop.</param>
internal sealed class TableSyncLoop(TablesDatabase database, TableSynchronizer synchronizer, TableSignals signals)
{
    /// <summary>Synchronizes the tables after each request, until the tables stop.</summary>
    public async Task RunAsync()
    {
        var backoff = signals.MinBackoff;
        var nextRetry = Task.CompletedTask;
        while (!signals.Stopping.IsCancellationRequested)
        {
            try
            {
                await signals.WaitForRequestAsync().ConfigureAwait(false);
                // Wait briefly, so that changes which arrive close together are synced in one transaction.
                await Task.Delay(TableSynchronizer.BatchDelay, signals.Stopping).ConfigureAwait(false);
                bool retryFailed = nextRetry.IsCompleted;
                if (await synchronizer.SyncAsync(retryFailed, signals.Stopping).ConfigureAwait(false)) backoff = signals.MinBackoff;
                else if (retryFailed)
                {
                    // Retry the failed tables after a delay. The other tables are still updated meanwhile.
                    nextRetry = RequestRoundAfterAsync(backoff);
                    backoff = TableSignals.NextBackoff(backoff);
                }
                continue;
            }
            catch (OperationCanceledException) when (signals.Stopping.IsCancellationRequested)
            {
                return;
            }
            catch (Exception)
            {
                // Retry after the back-off. The cause can be a full disk, or another program that holds the write lock.
                // Syncing with peers is not affected, and 'hhs tables' reports the error.
            }
            await RequestRoundAfterAsync(backoff).ConfigureAwait(false);
            backoff = TableSignals.NextBackoff(backoff);
        }
    }

    /// <summary>Requests a sync of the tables whenever another program may have edited them. Runs until shutdown.</summary>
    public async Task WatchDatabaseAsync()
    {
        while (!signals.Stopping.IsCancellationRequested)
        {
            try
            {
                await database.WatchAsync(signals.RequestRound, signals.Stopping).ConfigureAwait(false);
            }
            catch (Exception failure) when (failure is DbException or OperationCanceledException)   // The database is unavailable, or the tables stop.
            {
                await signals.DelayAsync(signals.MinBackoff).ConfigureAwait(false);
            }
        }
    }

    private async Task RequestRoundAfterAsync(TimeSpan delay)
    {
        await signals.DelayAsync(delay).ConfigureAwait(false);
        signals.RequestRound();
    }
}
