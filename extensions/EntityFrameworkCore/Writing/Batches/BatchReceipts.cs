using Hhs.Login;
using Hhs.Replicas;
using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>Finds and creates the receipts of a batch, one for each row. They are committed together, so a repeated batch finds all of them.</summary>
/// <remarks>
/// If any row has a receipt, nothing is applied. So a device gains nothing by reusing a transaction's id for more, fewer or other rows.
/// Fewer rows count as a repetition, because a replay leaves out the changes that a comparison has published meanwhile.
/// </remarks>
internal sealed class BatchReceipts(WriteBatch batch)
{
    private readonly Dictionary<Guid, DeviceWrite> _rows = batch.Rows.ToDictionary(row => ReceiptId.Of(row.Change));
    private readonly string? _transaction = batch.First.Change is { IsInTransaction: true } change ? WordOf(change.WriteId) : null;

    /// <summary>Returns the word in <see cref="HhsWrite.Hashes"/> that the receipts of one transaction share, or null.</summary>
    public static string? TransactionIn(string? hashes) =>
        hashes?.Split(' ').FirstOrDefault(word => word.StartsWith(TransactionPrefix, StringComparison.Ordinal));

    public async Task<List<HhsWrite>> FindAsync(DbContext db)
    {
        List<HhsWrite> found = [];
        foreach (var ids in _rows.Keys.Chunk(TableQueries.BatchSize))
            found.AddRange(await db.Set<HhsWrite>().AsNoTracking().WhereIn(receipt => receipt.Id, ids).ToListAsync(batch.First.Cancel).ConfigureAwait(false));
        return found;
    }

    /// <summary>Returns the answer to a batch that has at least one receipt: null to accept it, or else the refusal.</summary>
    public ItemRefusal? RepeatAnswer(List<HhsWrite> earlier)
    {
        if (earlier.Where(receipt => receipt.Outcome == WriteOutcome.Refused).MaxBy(receipt => receipt.Hashes is not null) is { } refused)
            return AnswerIn(refused);
        bool isSame = earlier.Count == _rows.Count && earlier.Where(receipt => receipt.Outcome == WriteOutcome.Applied).All(IsRepeated);
        return isSame ? null : Refuse.UsedWriteId().For(batch.First);
    }

    /// <summary>Adds the receipts of saved rows to the context.</summary>
    public void AddApplied(DbContext db, IEnumerable<RowResult> rows)
    {
        var now = batch.First.Family.UtcNow;
        foreach (var row in rows)
        {
            var receipts = new Receipts(row.Write);
            var receipt = receipts.Applied(row.Adjustments);
            receipt.Time = now;
            if (!row.IsChanged) receipt.Hashes += $" {FailedWrite.UnchangedMark}";
            // A comparison finds the rows of a transaction by the index of the items.
            if (_transaction is not null) (receipt.Hashes, receipt.AdjustedItem) = ($"{receipt.Hashes} {_transaction}", receipts.ItemHash);
            db.Add(receipt);
        }
    }

    /// <summary>Stores a refusal with the values of all rows, and returns the answer. Call it after the batch's transaction was rolled back.</summary>
    public async Task<ItemRefusal?> RefuseAsync(DbContext db, ItemRefusal refusal)
    {
        // A call that has timed out can still be running, and may have decided first.
        if (await FindAsync(db).ConfigureAwait(false) is [_, ..] earlier) return RepeatAnswer(earlier);
        var receipts = batch.Rows.ToDictionary(row => row.Change.Key, row => new Receipts(row).Refused(refusal.Reason));
        var atFault = receipts[refusal.Key];
        atFault.Hashes = refusal.Detail?.ToString();
        db.AddRange(receipts.Values);
        await db.SaveChangesAsync(batch.First.Cancel).ConfigureAwait(false);
        return AnswerIn(atFault);
    }

    private ItemRefusal AnswerIn(HhsWrite refused) => new(_rows[refused.Id].Change.Key, refused.Reason!) { Detail = RefusalDetail.In(refused.Hashes) };

    private bool IsRepeated(HhsWrite applied) =>
        TransactionIn(applied.Hashes) == _transaction && new Receipts(_rows[applied.Id]).IsRepetition(applied.Hashes ?? "");

    private static string WordOf(string? writeId) => $"{TransactionPrefix}{Hashes.Of(writeId):N}";

    public const string TransactionPrefix = "transaction:";
}
