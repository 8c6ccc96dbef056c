using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore;

/// <summary>Tries a write with the app's rules and its <c>SaveChanges</c>, in a transaction that is always rolled back.</summary>
internal static class DryRun
{
    /// <summary>Returns the rows that the write would change. There are none if it fails or is refused.</summary>
    /// <param name="batch">The write.</param>
    /// <param name="restartTimeout">Is called before the work on each row.</param>
    public static async Task<List<DeviceWrite>> FindChangedAsync(WriteBatch batch, Action restartTimeout)
    {
        var (family, scope, cancel) = (batch.First.Family, batch.First.Scope, batch.First.Cancel);
        var gate = family.Services.GetRequiredService<DbWriteGate>();
        var session = family.OpenDb();
        await using (session.ConfigureAwait(false))
        {
            // A strategy that retries allows a transaction only within its call.
            return await session.Db.Database.CreateExecutionStrategy().ExecuteAsync(TryOnceAsync).ConfigureAwait(false);
        }

        async Task<List<DeviceWrite>> TryOnceAsync()
        {
            try
            {
                var scopeLock = await ScopeLock.PrepareAsync(batch.First).ConfigureAwait(false);
                return await gate.RunForDeviceAsync(session.Db, scope, WriteIsolatedAsync, cancel).ConfigureAwait(false);

                Task<List<DeviceWrite>> WriteIsolatedAsync() =>
                    WriteIsolation.RunAsync(session.Db, () => WriteAsync(batch, session, scopeLock, restartTimeout), cancel);
            }
            // The write meets the error again at its own turn.
            catch (Exception error) when (error is not OutOfMemoryException)
            {
                return [];
            }
        }
    }

    private static async Task<List<DeviceWrite>> WriteAsync(WriteBatch batch, DbSession session, ScopeLock scopeLock, Action restartTimeout)
    {
        var transaction = await scopeLock.BeginAsync(session.Db, isDeletion: batch.Rows.Any(row => row.Change.IsRemoved)).ConfigureAwait(false);
        await using (transaction.ConfigureAwait(false))
        {
            var rows = await new BatchWriter(batch, session, new(), _ => restartTimeout()).WriteAsync().ConfigureAwait(false);
            // The app's SaveChanges also sees the receipts, and may throw for all of them.
            new BatchReceipts(batch).AddApplied(session.Db, rows);
            await session.Db.SaveChangesAsync(batch.First.Cancel).ConfigureAwait(false);
            return [.. rows.Where(row => row.IsChanged).Select(row => row.Write)];
        }
    }
}
