using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>Begins a family's pause, which is a column of its row in <see cref="HhsScope"/>, and so holds for all instances.</summary>
internal static class FamilyPause
{
    /// <summary>Pauses the family and logs that, unless it is paused already. Call it outside of a transaction.</summary>
    /// <param name="family">The family.</param>
    /// <param name="db">A context without unsaved changes.</param>
    /// <param name="reason">The finding, for the operator.</param>
    /// <param name="handled">A query that has a row once a follower has handled the finding. After that, a slow caller could undo a resumption.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public static async Task BeginAsync(RowFamily family, DbContext db, string reason, IQueryable<HhsScope> handled, CancellationToken cancel)
    {
        await family.Scopes.EnsureAsync(db, ScopeStore.FamilyRow, cancel).ConfigureAwait(false);
        DateTime? now = family.UtcNow;
        string stored = StorageModel.Fit(reason, StorageModel.ReasonLengthMax);
        bool hasBegun = await db.Database.CreateExecutionStrategy().ExecuteAsync(async _ =>
        {
            using var transaction = await db.Database.BeginTransactionAsync(cancel).ConfigureAwait(false);
            int paused = await family.Scopes.Query(db, ScopeStore.FamilyRow).Where(row => row.PausedAt == null)
                .ExecuteUpdateAsync(set => set.SetProperty(row => row.PausedAt, now).SetProperty(row => row.PauseReason, stored), cancel).ConfigureAwait(false);
            if (paused == 0 || await handled.AnyAsync(cancel).ConfigureAwait(false)) return false;
            await transaction.CommitAsync(cancel).ConfigureAwait(false);
            return true;
        }, cancel).ConfigureAwait(false);
        if (hasBegun) RestoreLog.Paused(family.Log, family.Name, reason);
    }
}
