using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore;

/// <summary>Deletes a family's rows in <see cref="HhsWrite"/> after <c>KeepReceipts</c>, in small steps that do not hold up writes.</summary>
internal static class ReceiptPruning
{
    public static async Task RunAsync(RowFamily family, DbContext db, CancellationToken cancel)
    {
        var (cutoff, count) = (family.Retention.Cutoff, 0);
        var gate = family.Services.GetRequiredService<DbWriteGate>();
        // The index has the outcome before the time.
        foreach (var outcome in Enum.GetValues<WriteOutcome>())
        {
            var oldest = db.Set<HhsWrite>().Where(write => write.FamilyId == family.Id && write.Outcome == outcome && write.Time < cutoff)
                .OrderBy(write => write.Time).Select(write => new { write.Id, write.Time }).Take(TableQueries.BatchSize);
            while (await oldest.ToListAsync(cancel).ConfigureAwait(false) is [.., var last] batch)
            {
                // The follower must know of the pruning before it can miss a receipt.
                await RaisePrunedUntilAsync(family, db, last.Time, cancel).ConfigureAwait(false);
                List<Guid> ids = [.. batch.Select(write => write.Id)];
                var receipts = db.Set<HhsWrite>().Where(write => ids.Contains(write.Id));
                await gate.RunAsync(db, () => receipts.ExecuteDeleteAsync(cancel), cancel).ConfigureAwait(false);
                count += ids.Count;
            }
        }
        family.Retention.LogDeletion(count, "records of writes");
    }

    private static async Task RaisePrunedUntilAsync(RowFamily family, DbContext db, DateTime? time, CancellationToken cancel)
    {
        await family.Scopes.EnsureAsync(db, ScopeStore.FamilyRow, cancel).ConfigureAwait(false);
        await family.Scopes.Query(db, ScopeStore.FamilyRow).Where(row => row.PrunedUntil == null || row.PrunedUntil < time)
            .ExecuteUpdateAsync(set => set.SetProperty(row => row.PrunedUntil, time), cancel).ConfigureAwait(false);
    }
}
