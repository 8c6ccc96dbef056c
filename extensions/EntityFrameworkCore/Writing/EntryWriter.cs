using Hhs.Login;

namespace Hhs.EntityFrameworkCore;

/// <summary>Applies the rows of one entry: together if it is a transaction, and otherwise together if that works, or else singly.</summary>
internal static class EntryWriter
{
    /// <summary>Returns the refused rows. For a transaction, that is only the row at fault. It throws if the write must wait.</summary>
    public static async Task<IReadOnlyList<ItemRefusal>> WriteAsync(WriteBatch entry)
    {
        if (entry.IsAtomic) return await DecideAsync(entry).ConfigureAwait(false) is { } whole ? [whole] : [];
        if (await TryTogetherAsync(entry).ConfigureAwait(false)) return [];
        List<ItemRefusal> refusals = [];
        var rows = entry.AtomicParts;
        foreach (var (index, row) in rows.Index())
        {
            var later = rows.Skip(index + 1).Concat(entry.Later);
            if (await DecideAsync(row with { Later = later }).ConfigureAwait(false) is { } refusal) refusals.Add(refusal);
        }
        return refusals;
    }

    // Some rows, such as two that swap a unique value, can only be saved together.
    private static async Task<bool> TryTogetherAsync(WriteBatch entry)
    {
        // A row that hangs would use up the time of each attempt, and never be found.
        if (entry.Rows.Any(row => row.Family.Waiting.Contains(ReceiptId.Of(row.Change)))) return false;
        try
        {
            return await new WriteTransaction(entry).RunAsync().ConfigureAwait(false) is null;
        }
        // The single write of the failing row meets the same error, and handles it.
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return false;
        }
    }

    private static async Task<ItemRefusal?> DecideAsync(WriteBatch batch)
    {
        var refusal = await ApplyOrRefuseAsync(batch).ConfigureAwait(false);
        batch.First.Family.Waiting.Remove(batch.Id);
        return refusal;
    }

    private static async Task<ItemRefusal?> ApplyOrRefuseAsync(WriteBatch batch, RowTable? workingTable = null)
    {
        var trials = new OrderTrials(batch);
        try
        {
            return await trials.RunAsync().ConfigureAwait(false);
        }
        catch (Exception error)
        {
            var transaction = trials.Deciding;
            var row = transaction.Current;
            var failed = new FailedWrite(batch, transaction, error);
            // The write gets another attempt after the dry run, because a fault of all rows may just have ended.
            if (workingTable is null && await failed.FindWorkingTableAsync().ConfigureAwait(false) is { } table)
                return await ApplyOrRefuseAsync(batch, table).ConfigureAwait(false);
            if (await failed.TryRefuseAsync(workingTable).ConfigureAwait(false) is { } refusal) return refusal;
            if (row.Cancel.IsCancellationRequested) throw;
            // The core's message names only the map.
            throw new InvalidOperationException($"A device's write of '{Reject.Excerpt(row.Change.Key)}' could not be applied to the tables.", error);
        }
    }
}
