using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Sql;

/// <summary>
/// Writes a table's SQL edits to its object in order. The first edit is based on the version that the table shows.
/// Each later edit is based on the previous edit.
/// </summary>
/// <remarks>
/// <para>Edits are sent in batches. After a refusal the batch size drops to one, to find the refused edit. It then doubles with each success.</para>
/// <para>Each written entry carries a nonce, which identifies the entry's batch of edits.
/// So the object's log shows which edits are already applied, even after a refusal, a crash or a power cut.</para>
/// </remarks>
/// <param name="database">The database that contains the table.</param>
/// <param name="table">The table, which receives the outcome of each edit.</param>
/// <param name="planner">Translates the edits into operations.</param>
/// <param name="source">The object.</param>
/// <param name="shown">The version that the table shows.</param>
internal sealed class EditWriter(TablesDatabase database, TableUpdate table, EditPlanner planner, ObjectHandle source, Position shown)
{
    private readonly Queue<Edit> _pending = [];
    // An earlier attempt may have written edits to the object, and then crashed while they were still listed as pending.
    // This queue holds the ranges of such edits.
    private readonly Queue<(long First, long Last, IReadOnlyList<ContentHash> Entries)> _alreadyWritten = [];
    // The numeric properties that refused edits have written, by row key. Later updates of these properties are refused too.
    // For example, "stock = stock - 1" may have started from the refused value.
    private readonly Dictionary<string, HashSet<string>> _refusedNumbers = new(StringComparer.Ordinal);
    private readonly Position _shown = shown;
    private Position _version = shown, _noncesReadUpTo = table.Definition.Version ?? Position.Empty;
    private long _lastRead, _staleFrom = long.MaxValue;
    private int _batchSize = SentEditsMax;
    private bool _hasRefused;

    /// <summary>Writes some or all pending edits, and returns the resulting version.</summary>
    /// <exception cref="HhsException">The edits cannot be stored now, or the store lacks the version that the table shows.</exception>
    public async Task<Position> WriteAsync(CancellationToken cancel)
    {
        FindAlreadyWritten(await ReadNoncesAsync(cancel).ConfigureAwait(false));
        // Normally only one page of edits is processed.
        // But a row with a refused edit keeps the refused values until none of its edits is pending. So after a refusal, process all pages.
        bool ShouldReadMore() => _lastRead == 0 || _hasRefused || _alreadyWritten.Count > 0 || planner.NeedsAllEdits;
        while (_pending.TryPeek(out var next) || (ShouldReadMore() && await ReadAsync(cancel).ConfigureAwait(false) && _pending.TryPeek(out next)))
        {
            if (_alreadyWritten.TryPeek(out var done) && done.First <= next.Number)
            {
                while (_lastRead < done.Last) await ReadAsync(cancel).ConfigureAwait(false);
                Accept([.. _pending.TakeWhile(edit => edit.Number <= done.Last)], _alreadyWritten.Dequeue().Entries, isBatch: done.First != LegacyBatch);
            }
            else if (RefusalReason(next) is { } reason) Refuse(reason);
            else await SendAsync(cancel).ConfigureAwait(false);
        }
        return _version;
    }

    /// <summary>
    /// Returns the entries written since a version, grouped by their nonce (the identifier that the writer stored in them).
    /// Entries without a nonce are left out. Waits until all these entries are durable.
    /// </summary>
    /// <exception cref="HhsException">The store lacks the version, or has not stored the entries in time.</exception>
    public static async Task<(ILookup<string, ContentHash> Entries, Position At)> ReadNoncesAsync(ObjectHandle source, Position since, CancellationToken cancel)
    {
        for (var delay = TimeSpan.FromMilliseconds(1); delay < StoreTimeout; delay *= 2)
        {
            var (entries, at) = await source.AskAsync<TableMessages.Names>(new TableMessages.NamedSince(since), null, cancel).ConfigureAwait(false);
            if (entries is not null) return (entries.ToLookup(each => each.Name, each => each.Entry, StringComparer.Ordinal), at);
            await Task.Delay(delay, cancel).ConfigureAwait(false);
        }
        throw new HhsException(new(RejectCode.NotStored, "the store has not taken the last edits yet"));
    }

    /// <summary>Returns whether the failure means that the object refused the edit. After a timeout or a storage error, the edit stays pending.</summary>
    public static bool IsRefusal(HhsException failure) => failure.Why.Code is not (RejectCode.TimedOut or RejectCode.NotStored);

    private async Task<ILookup<string, ContentHash>> ReadNoncesAsync(CancellationToken cancel)
    {
        (var entries, _noncesReadUpTo) = await ReadNoncesAsync(source, _noncesReadUpTo, cancel).ConfigureAwait(false);
        return entries;
    }

    private void FindAlreadyWritten(ILookup<string, ContentHash> byNonce)
    {
        if (byNonce.Count == 0) return;
        var edits = EditStore.Ids(database.Connection, table.Definition.Name).ToList();
        var numbers = edits.ToDictionary(edit => edit.Id[..EditBatch.IdDigits], edit => edit.Number, StringComparer.Ordinal);
        // Handle edits that an earlier release was applying when it stopped. That release flagged a batch of edits in the column is_taken.
        // It labelled the batch's entries with an edit's id and a counter: ID.0, ID.1 and so on.
        var marked = edits.Where(edit => edit.IsChosen).ToDictionary(edit => edit.Id, edit => edit.Number, StringComparer.Ordinal);
        ContentHash[] legacyEntries = [.. byNonce.Where(name => marked.ContainsKey(name.Key.Split('.')[0])).SelectMany(entries => entries)];
        if (legacyEntries.Length > 0) _alreadyWritten.Enqueue((LegacyBatch, marked.Values.Max(), legacyEntries));
        foreach (var name in byNonce.Where(name => name.Key.StartsWith(EditBatch.NoncePrefix, StringComparison.Ordinal)))
        {
            if (name.Key.Split('.') is not [_, var from, var to] || !numbers.TryGetValue(from, out long first) || first >= _staleFrom) continue;
            if (numbers.TryGetValue(to, out long last)) _alreadyWritten.Enqueue((first, last, [.. name]));
            else _staleFrom = first;
        }
    }

    private async Task<bool> ReadAsync(CancellationToken cancel)
    {
        var edits = EditStore.ReadAfter(database, table.Definition, _lastRead);
        if (edits.Count == 0) return false;
        await planner.InspectAsync(edits, source.At(_shown), cancel).ConfigureAwait(false);
        edits.ForEach(_pending.Enqueue);
        _lastRead = edits[^1].Number;
        return true;
    }

    private string? RefusalReason(Edit edit)
    {
        if (edit.Number >= _staleFrom) return "this file is older than what was taken from it: look, and write it again";
        if (edit.Error is not null || edit.Statement != "update" || !_refusedNumbers.TryGetValue(edit.Key, out var refused)) return edit.Error;
        return edit.Cells.FirstOrDefault(cell => IsNumber(cell.Value) && refused.Contains(cell.Key)).Key is { } name
            ? $"{name} was made from a number that was refused: look, and write it again" : null;
    }

    private async Task SendAsync(CancellationToken cancel)
    {
        long bytes = 0, end = _alreadyWritten.TryPeek(out var later) ? later.First : long.MaxValue;
        Edit[] edits = [.. _pending.Take(_batchSize).TakeWhile((edit, i) =>
            edit.Number < end && RefusalReason(edit) is null && ((bytes += edit.Bytes) < SentBytesMax || i == 0))];
        var (current, reason) = (source.At(_version), (string?)null);
        EditBatch[] batches = [];
        try
        {
            batches = [.. await planner.PlanAsync(edits, current, cancel).ConfigureAwait(false)];
            // Edits in one batch can cancel out, such as an insert and a delete of the same row. The batch then writes no entry.
            // After a crash, its edits would look unapplied, and a retry would wrongly refuse them.
            // So throw, which makes this class resend the edits one by one.
            if (batches.Any(batch => batch.Commands is [] && batch.Edits.CountBy(edit => edit.Key).Any(row => row.Value > 1)))
                throw EditPlanner.Refusal("the edits undo each other");
            var commands = batches.SelectMany(batch => batch.MarkedCommands).ToArray();
            // An earlier attempt wrote later edits, but wrote no entry for the current edits.
            // So it refused the current edits, or they changed nothing. Applying them now would be out of order.
            if (commands.Length > 0 && _alreadyWritten.Count > 0) throw EditPlanner.Refusal("it was refused, and the reason was lost when hhs ended");
            if (commands.Length > 0) await current.ApplyAllAsync(commands, cancel).ConfigureAwait(false);
        }
        catch (HhsException refused) when (IsRefusal(refused))
        {
            reason = refused.Message;
        }
        database.OnStep?.Invoke(RoundStep.Written);
        var byNonce = await ReadNoncesAsync(cancel).ConfigureAwait(false);
        int written = reason is null ? batches.Length : Array.FindLastIndex(batches, batch => byNonce.Contains(batch.Nonce)) + 1;
        foreach (var batch in batches[..written]) Accept(batch.Edits, [.. byNonce[batch.Nonce]]);
        if (reason is null) _version = current.Version!;
        else if (edits.Length == 1 && written == 0) Refuse(reason);
        _batchSize = reason is null ? Math.Min(2 * _batchSize, SentEditsMax) : 1;
    }

    private void Accept(IReadOnlyList<Edit> batch, IReadOnlyList<ContentHash> entries, bool isBatch = true)
    {
        if (entries.Count > 0) _version = _version.Count <= Limits.PrevEntryHashesMax ? [entries[^1]] : [.. _version, entries[^1]];
        if (entries.Count > 0 && isBatch) planner.OnWritten(batch, entries[0]);
        foreach (var _ in batch) Complete(null);
    }

    private void Refuse(string reason)
    {
        _hasRefused = true;
        Complete(reason);
    }

    private void Complete(string? refusal)
    {
        var edit = _pending.Dequeue();
        table.RecordOutcome(edit, refusal);
        if (!_hasRefused || planner.AppliesDifferences) return;
        var numbers = _refusedNumbers.Remove(edit.Key, out var before) && edit.Statement == "update" ? before : [];
        numbers.ExceptWith(edit.Cells.Select(cell => cell.Key));
        numbers.UnionWith(edit.Cells.Where(cell => refusal is not null && IsNumber(cell.Value)).Select(cell => cell.Key));
        if (numbers.Count > 0) _refusedNumbers.Add(edit.Key, numbers);
    }

    private static bool IsNumber(Literal value) => value is Literal.Number || (value is Literal.String { Value: var text } && NumberCells.IsStoredNumber(text));

    // Used as the first edit number of a batch that an earlier release wrote. It is lower than the number of any real edit.
    private const long LegacyBatch = 0;
    private const int SentEditsMax = 4_096;
    private const int SentBytesMax = 1 << 20;
    private static readonly TimeSpan StoreTimeout = TimeSpan.FromSeconds(10);
}
