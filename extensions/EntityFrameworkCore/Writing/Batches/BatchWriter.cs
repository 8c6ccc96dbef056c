namespace Hhs.EntityFrameworkCore;

/// <summary>Saves the rows of a batch within its database transaction, or throws. It serves one attempt.</summary>
/// <remarks>
/// <para>
/// Before: with several rows, <see cref="Lookahead"/> first notes the rows that the user may change and refer to. So no step opens a door for the next.
/// </para>
/// <para>
/// Steps: the rows are then saved one by one, in the order of <see cref="WriteOrder"/> or of their device. So a table's rule and its <c>create</c>
/// see the earlier rows as they would see earlier writes, and a rule that counts rows cannot be passed by sending many at once.
/// </para>
/// <para>After: the rules for the batch run, and each added or edited row must be in the scope.</para>
/// <para>
/// The device's order can have several parts. Each must pass all checks of a transaction by itself, so the states between them give the user no right.
/// </para>
/// </remarks>
/// <param name="batch">The rows.</param>
/// <param name="session">The context, with an open transaction.</param>
/// <param name="chosen">Gets the values that are saved.</param>
/// <param name="begin">Is called before the work on a row, which is then at fault for an error.</param>
internal sealed class BatchWriter(WriteBatch batch, DbSession session, ChosenValues chosen, Action<DeviceWrite> begin)
{
    private readonly Dictionary<string, DeviceWrite> _writes = batch.Rows.ToDictionary(row => row.Change.Key);
    private readonly OrderedDictionary<string, RowResult> _results = [];   // in the order of saving, in which the rules get the rows
    private readonly DeferredConstraints _constraints = new(session.Db, batch.First.Cancel);
    private readonly BatchRules _rules = new(batch.First, session, begin);

    /// <summary>Returns a result for each row. The context may then still have their keys, which the caller saves with the receipts.</summary>
    public async Task<List<RowResult>> WriteAsync()
    {
        using var context = new BatchContext(batch.First, session, chosen);
        List<RowWriter> confirmed = [];
        if (batch.Trial?.Parts is { Count: > 1 } parts) await WritePartsAsync(context, parts).ConfigureAwait(false);
        else confirmed = await WriteWholeAsync(context, batch.Trial?.Parts?[0] ?? batch.Rows).ConfigureAwait(false);

        begin(batch.First);
        List<RowResult> results = [.. _writes.Keys.Select(ResultOf)];
        if (results.Exists(row => row.IsChanged)) await NoteEffectsAsync(context, confirmed, results[0]).ConfigureAwait(false);
        return results;
    }

    /// <summary>Runs the app's work after the commit, if the batch has changed a row. It never throws.</summary>
    public Task AfterCommitAsync() => _rules.AfterCommitAsync();

    private async Task<List<RowWriter>> WriteWholeAsync(BatchContext context, IReadOnlyList<DeviceWrite> writes)
    {
        if (writes.Count > 1) await _constraints.DeferAsync().ConfigureAwait(false);
        var rows = await SaveAsync(context, writes).ConfigureAwait(false);
        await _rules.RunAsync(context, _results.Values).ConfigureAwait(false);
        await ConfirmAsync(rows, savesKeys: writes.Count > 1).ConfigureAwait(false);
        return rows;
    }

    private async Task WritePartsAsync(BatchContext context, List<List<DeviceWrite>> parts)
    {
        await LookAheadAsync(context, batch.Rows).ConfigureAwait(false);
        await _constraints.DeferAsync().ConfigureAwait(false);
        foreach (var part in parts)
        {
            var rows = await SaveAsync(context, part).ConfigureAwait(false);
            await _rules.CheckPartAsync([.. rows.Select(row => new RowResult(row.Write).Add(row))]).ConfigureAwait(false);
            await ConfirmAsync(rows, savesKeys: true).ConfigureAwait(false);
            await _constraints.RequireAllAsync().ConfigureAwait(false);
            session.Db.ChangeTracker.Clear();
        }
        await _rules.RunAsync(context, _results.Values).ConfigureAwait(false);
    }

    private async Task<List<RowWriter>> SaveAsync(BatchContext context, IReadOnlyList<DeviceWrite> writes)
    {
        var ordered = writes.Count == 1 ? writes : await PlanAsync(context, writes).ConfigureAwait(false);
        List<RowWriter> rows = [.. ordered.Select(write => new RowWriter(write, TableOf(write), context))];
        foreach (var row in rows)
        {
            // The earlier row is at fault for a broken constraint.
            await _constraints.BeforeRowAsync(row.Write, row.Table).ConfigureAwait(false);
            begin(row.Write);
            await row.WriteAsync().ConfigureAwait(false);
            ResultOf(row.Write.Change.Key).Add(row);
            batch.Trial?.SavedKeys.Add(row.Write.Change.Key);
        }
        await ForEachAsync(rows, row => row.LinkAsync()).ConfigureAwait(false);
        return rows;
    }

    private async Task<IReadOnlyList<DeviceWrite>> PlanAsync(BatchContext context, IReadOnlyList<DeviceWrite> writes)
    {
        var lookahead = await LookAheadAsync(context, writes).ConfigureAwait(false);
        await context.Departures.WatchAsync(lookahead.Rows).ConfigureAwait(false);
        var rows = batch.Trial?.Parts is null ? WriteOrder.Of(lookahead.Rows, batch.First.Family.Tables) : lookahead.Rows;
        return [.. rows.Select(row => row.Write with { Lookahead = lookahead })];
    }

    private async Task<Lookahead> LookAheadAsync(BatchContext context, IReadOnlyList<DeviceWrite> writes)
    {
        var lookahead = new Lookahead(writes, context);
        await lookahead.ReadParentsAsync().ConfigureAwait(false);
        foreach (var write in writes)
        {
            begin(write);
            await lookahead.ReadAsync(write, TableOf(write)).ConfigureAwait(false);
        }
        return lookahead;
    }

    private async Task ConfirmAsync(List<RowWriter> rows, bool savesKeys)
    {
        var read = await SavedRowReader.ReadAsync(rows, session.Db).ConfigureAwait(false);
        await ForEachAsync(rows, row => row.ConfirmAsync(read.GetValueOrDefault(row))).ConfigureAwait(false);
        // The comparison of a reference needs the key of its new parent.
        if (savesKeys) await session.Db.SaveChangesAsync(batch.First.Cancel).ConfigureAwait(false);
        await ForEachAsync(rows, row => row.CompareAsync()).ConfigureAwait(false);
        foreach (var row in rows) _results[row.Write.Change.Key].Adjustments.AddRange(row.Adjustments);
    }

    // The first receipt takes the facts about rows that have no receipt in this batch.
    private async Task NoteEffectsAsync(BatchContext context, List<RowWriter> confirmed, RowResult first)
    {
        var saved = confirmed.Where(row => row.Saved is not null).ToDictionary(row => (row.Table, row.Saved!.Id), row => (row.Write.Change.Key, row.Saved!));
        foreach (var words in await context.Effects.FindAsync(saved).ConfigureAwait(false))
            (_results.GetValueOrDefault(words.Key) ?? first).Adjustments.AddRange(words);
        first.Adjustments.AddRange(await context.Departures.FindAsync().ConfigureAwait(false));
    }

    private RowResult ResultOf(string key) => _results.GetValueOrDefault(key) ?? (_results[key] = new(_writes[key]));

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
