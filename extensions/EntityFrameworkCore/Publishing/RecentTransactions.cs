using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>Finds the rows of the devices' transactions that a scope's map may lack, so that a comparison of some rows splits none of them.</summary>
/// <param name="family">The family.</param>
/// <param name="scope">The scope.</param>
/// <param name="publishedUntil">A time up to which the map has all of the tables' changes, or null if none is known.</param>
internal sealed class RecentTransactions(RowFamily family, string scope, DateTime? publishedUntil)
{
    /// <summary>Returns the keys of all items of those transactions that have written one of the given items.</summary>
    public async Task<HashSet<string>> FindKeysAsync(DbContext db, IEnumerable<string> keys, CancellationToken cancel)
    {
        var (familyId, name, since) = (family.Id, scope, (publishedUntil - CommitDelayMax) ?? DateTime.UnixEpoch);
        var receipts = db.Set<HhsWrite>().Where(receipt => receipt.Hashes!.Contains(BatchReceipts.TransactionPrefix));
        HashSet<string?> transactions = [];
        HashSet<DateTime> times = [];
        foreach (string[] batch in keys.Chunk(TableQueries.BatchSize))
        {
            List<Guid?> items = [.. batch.Select(key => (Guid?)Receipts.ItemHashOf($"{family.Name}/{scope}", key))];
            var found = await receipts.Where(receipt => items.Contains(receipt.AdjustedItem) && receipt.Time >= since)
                .Select(receipt => new { receipt.Time, receipt.Hashes }).ToListAsync(cancel).ConfigureAwait(false);
            transactions.UnionWith(found.Select(receipt => BatchReceipts.TransactionIn(receipt.Hashes)).OfType<string>());
            times.UnionWith(found.Select(receipt => receipt.Time));
        }

        // The receipts of one transaction have the same time, which is in an index.
        HashSet<string> together = [];
        foreach (var batch in times.Chunk(TableQueries.BatchSize).Select(chunk => chunk.ToList()))
        {
            var found = await receipts
                .Where(receipt => receipt.FamilyId == familyId && receipt.Outcome == WriteOutcome.Applied && batch.Contains(receipt.Time))
                .Where(receipt => receipt.Scope == name)
                .Select(receipt => new { receipt.ItemKey, receipt.Hashes }).ToListAsync(cancel).ConfigureAwait(false);
            together.UnionWith(found.Where(receipt => transactions.Contains(BatchReceipts.TransactionIn(receipt.Hashes))).Select(receipt => receipt.ItemKey));
        }
        return together;
    }

    // A receipt gets its time before its commit, and by the clock of another instance.
    private static readonly TimeSpan CommitDelayMax = TimeSpan.FromMinutes(1);
}
