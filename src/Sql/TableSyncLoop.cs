using System.Data.Common;
using Hhs.Sql.Kept;

namespace Hhs.Sql;

/// <summary>Background loop of the live tables. Runs rounds when the database or an object changes, and retries with back-off after errors.</summary>
/// <param name="database">The database to watch.</param>
/// <param name="synchronizer">Runs the rounds.</param>
/// <param name="signals">Carries the requests for rounds, and stops the loop.</param>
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
                // Wait briefly, so that changes which arrive close together share one round.
                await Task.Delay(TableSynchronizer.BatchDelay, signals.Stopping).ConfigureAwait(false);
                bool retryFailed = nextRetry.IsCompleted;
                if (await synchronizer.SyncAsync(retryFailed, signals.Stopping).ConfigureAwait(false)) backoff = signals.MinBackoff;
                else if (retryFailed)
                {
                    nextRetry = RequestRoundAfterAsync(backoff);   // The other tables are still updated during this delay.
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
                // For example, the disk is full, or another program holds the write lock. The objects keep syncing, and 'hhs tables' reports the error.
            }
            await RequestRoundAfterAsync(backoff).ConfigureAwait(false);
            backoff = TableSignals.NextBackoff(backoff);
        }
    }

    /// <summary>Requests a round whenever the database may have new edits, until the tables stop.</summary>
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
