namespace Hhs.EntityFrameworkCore;

/// <summary>Saves the rows of a batch within its database transaction, or throws. It serves one attempt.</summary>
/// <remarks>
/// <para>
/// Before: with several rows, <see cref="Lookahead"/> first notes the rows that the user may change and refer to. So no step opens a door for the next.
/// </para>
/// <para>
/// Steps: the rows are then saved one by one, in the order of <see cref="WriteOrder"/>. So a table's rule and its <c>create</c> see the earlier rows
/// as they would see earlier writes, and a rule that counts rows cannot be passed by sending many at once.
/// </para>
/// <para>After: the rules for the batch run, and each added or edited row must be in the scope.</para>
/// </remarks>
/// <param name="batch">The rows.</param>
/// <param name="session">The context, with an open transaction.</param>
/// <param name="chosen">Gets the values that are saved.</param>
/// <param name="begin">Is called before the work on a row, which is then at fault for an error.</param>
internal sealed class BatchWriter(WriteBatch batch, DbSession session, ChosenValues chosen, Action<DeviceWrite> begin)
{
    private readonly Departures _departures = new(batch.First, session.Db);

    private RowSaver Saver => field ??= new(session.Db, _departures, chosen, batch.First.Cancel);

    /// <summary>Returns the saved rows. The context may then still have their keys, which the caller saves with the receipts.</summary>
    public async Task<List<RowWriter>> WriteAsync()
    {
        var rows = batch.Rows is [var single] ? [WriterOf(single)] : await PlanAsync().ConfigureAwait(false);
        await WriteRowsAsync(rows).ConfigureAwait(false);
        await ForEachAsync(rows, row => row.LinkAsync()).ConfigureAwait(false);
        await new BatchRules(batch, session, Saver, begin).RunAsync(rows).ConfigureAwait(false);

        await ForEachAsync(rows, row => row.ConfirmAsync()).ConfigureAwait(false);
        // The comparison of a reference needs the key of its new parent.
        if (rows.Count > 1) await session.Db.SaveChangesAsync(batch.First.Cancel).ConfigureAwait(false);
        await ForEachAsync(rows, row => row.CompareAsync()).ConfigureAwait(false);
        begin(batch.First);
        rows[0].Adjustments.AddRange(await _departures.FindAsync().ConfigureAwait(false));
        return rows;
    }

    private async Task<List<RowWriter>> PlanAsync()
    {
        var lookahead = new Lookahead(batch, session.Db);
        foreach (var row in batch.Rows)
        {
            begin(row);
            await lookahead.ReadAsync(row, TableOf(row)).ConfigureAwait(false);
        }
        await _departures.WatchAllAsync(onlyAdds: lookahead.Rows.All(row => row.IsAddition)).ConfigureAwait(false);
        await WriteIsolation.DeferConstraintsAsync(session.Db, batch.First.Cancel).ConfigureAwait(false);
        return [.. WriteOrder.Of(lookahead.Rows, batch.First.Family.Tables).Select(row => WriterOf(row.Write with { Lookahead = lookahead }))];
    }

    private async Task WriteRowsAsync(List<RowWriter> rows)
    {
        var keys = new DeferredKeys(session.Db, batch.First.Cancel);
        bool mayHaveFreedKey = false;
        foreach (var row in rows)
        {
            // Deletions take no key, so they may break a cycle of references among themselves.
            bool mustCheck = mayHaveFreedKey && !row.Write.Change.IsRemoved;
            if (mustCheck && await keys.AreViolatedAsync().ConfigureAwait(false)) throw Refuse.InUse();
            begin(row.Write);
            await row.WriteAsync().ConfigureAwait(false);
            mayHaveFreedKey = row.Write.Change.IsRemoved || row.Write.Change.IsEdit;
        }
    }

    private RowWriter WriterOf(DeviceWrite row) => new(row, TableOf(row), session, Saver);

    private async Task ForEachAsync(List<RowWriter> rows, Func<RowWriter, Task> step)
    {
        foreach (var row in rows)
        {
            begin(row.Write);
            await step(row).ConfigureAwait(false);
        }
    }

    private static RowTable TableOf(DeviceWrite row) => row.Family.TableOf(row.Change.Key) ?? throw Refuse.UnknownTable(row.Family, row.Change.Key);
}
