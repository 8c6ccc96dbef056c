using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Sql.Kept;

/// <summary>
/// Writes a table's edits to its object in order. The first edit is based on the version that the table shows, and each later edit on the previous one.
/// </summary>
/// <remarks>
/// The nonce of each entry identifies its first and last edit.
/// So the object itself shows which edits are applied, even after a refusal, a crash or a power cut. Edits are sent in batches.
/// After a refusal the batch size drops to one, and then doubles with each success.
/// </remarks>
/// <param name="database">The database that contains the table.</param>
/// <param name="table">The table, which receives the outcome of each edit.</param>
/// <param name="planner">Translates the edits into operations.</param>
/// <param name="source">The object.</param>
/// <param name="shown">The version that the table shows.</param>
internal sealed class EditWriter(TablesDatabase database, KeptTable table, EditPlanner planner, ObjectHandle source, Position shown)
{
    private readonly Queue<Edit> _waiting = [];
    // The ranges of edits that were written to the object before this round.
    private readonly Queue<(long First, long Last, IReadOnlyList<ContentHash> Entries)> _done = [];
    // The cells that contain a refused number, by row key.
    private readonly Dictionary<string, HashSet<string>> _refusedNumbers = new(StringComparer.Ordinal);
    private readonly Position _shown = shown;
    private Position _at = shown, _asked = table.Note.Version ?? Position.Empty;
    private long _read, _copyFrom = long.MaxValue;
    private int _atOnce = SentEditsMax;
    private bool _hasRefused;

    /// <summary>Writes some or all pending edits, and returns the resulting version.</summary>
    /// <exception cref="HhsException">The edits cannot be stored now, or the store lacks the version that the table shows.</exception>
    public async Task<Position> WriteAsync(CancellationToken cancel)
    {
        FindDone(await NamesAsync(cancel).ConfigureAwait(false));
        // A row keeps the values of a refused edit while later edits of that row are pending. So after a refusal, all edits are processed in this round.
        bool GoesOn() => _read == 0 || _hasRefused || _done.Count > 0 || planner.TakesAll;
        while (_waiting.TryPeek(out var next) || (GoesOn() && await ReadAsync(cancel).ConfigureAwait(false) && _waiting.TryPeek(out next)))
        {
            if (_done.TryPeek(out var done) && done.First <= next.Number)
            {
                while (_read < done.Last) await ReadAsync(cancel).ConfigureAwait(false);
                Take([.. _waiting.TakeWhile(edit => edit.Number <= done.Last)], _done.Dequeue().Entries, isRun: done.First != Former);
            }
            else if (WhyNot(next) is { } why) Refuse(why);
            else await SendAsync(cancel).ConfigureAwait(false);
        }
        return _at;
    }

    /// <summary>Returns the entries since a version that have a nonce, grouped by nonce. Waits until all these entries are durable.</summary>
    /// <exception cref="HhsException">The store lacks the version, or has not stored the entries in time.</exception>
    public static async Task<(ILookup<string, ContentHash> Entries, Position At)> NamesAsync(ObjectHandle source, Position since, CancellationToken cancel)
    {
        for (var pause = TimeSpan.FromMilliseconds(1); pause < StoringMax; pause *= 2)
        {
            var (entries, at) = await source.AskAsync<TableMessages.Names>(new TableMessages.NamedSince(since), null, cancel).ConfigureAwait(false);
            if (entries is not null) return (entries.ToLookup(each => each.Name, each => each.Entry, StringComparer.Ordinal), at);
            await Task.Delay(pause, cancel).ConfigureAwait(false);
        }
        throw new HhsException(new(RejectCode.NotStored, "the store has not taken the last edits yet"));
    }

    /// <summary>Returns whether the failure means that the object refused the edit. After a timeout or a storage error, the edit stays pending.</summary>
    public static bool IsRefusal(HhsException failure) => failure.Why.Code is not (RejectCode.TimedOut or RejectCode.NotStored);

    private async Task<ILookup<string, ContentHash>> NamesAsync(CancellationToken cancel)
    {
        (var entries, _asked) = await NamesAsync(source, _asked, cancel).ConfigureAwait(false);
        return entries;
    }

    private void FindDone(ILookup<string, ContentHash> named)
    {
        if (named.Count == 0) return;
        var edits = Edits.Ids(database.Connection, table.Note.Name).ToList();
        var numbers = edits.ToDictionary(edit => edit.Id[..Run.Digits], edit => edit.Number, StringComparer.Ordinal);
        // Earlier releases marked some edits in the column is_taken, and wrote them together with the nonces ID.0, ID.1 and so on.
        var chosen = edits.Where(edit => edit.IsChosen).ToDictionary(edit => edit.Id, edit => edit.Number, StringComparer.Ordinal);
        ContentHash[] former = [.. named.Where(name => chosen.ContainsKey(name.Key.Split('.')[0])).SelectMany(entries => entries)];
        if (former.Length > 0) _done.Enqueue((Former, chosen.Values.Max(), former));
        foreach (var name in named.Where(name => name.Key.StartsWith(Run.Mark, StringComparison.Ordinal)))
        {
            if (name.Key.Split('.') is not [_, var from, var to] || !numbers.TryGetValue(from, out long first) || first >= _copyFrom) continue;
            if (numbers.TryGetValue(to, out long last)) _done.Enqueue((first, last, [.. name]));
            else _copyFrom = first;
        }
    }

    private async Task<bool> ReadAsync(CancellationToken cancel)
    {
        var edits = Edits.After(database, table.Note, _read);
        if (edits.Count == 0) return false;
        await planner.SeeAsync(edits, source.At(_shown), cancel).ConfigureAwait(false);
        edits.ForEach(_waiting.Enqueue);
        _read = edits[^1].Number;
        return true;
    }

    private string? WhyNot(Edit edit)
    {
        if (edit.Number >= _copyFrom) return "this file is older than what was taken from it: look, and write it again";
        if (edit.Trouble is not null || edit.What != "update" || !_refusedNumbers.TryGetValue(edit.Key, out var refused)) return edit.Trouble;
        return edit.Cells.FirstOrDefault(cell => IsNumber(cell.Value) && refused.Contains(cell.Key)).Key is { } name
            ? $"{name} was made from a number that was refused: look, and write it again" : null;
    }

    private async Task SendAsync(CancellationToken cancel)
    {
        long bytes = 0, end = _done.TryPeek(out var later) ? later.First : long.MaxValue;
        Edit[] edits = [.. _waiting.Take(_atOnce).TakeWhile((edit, i) =>
            edit.Number < end && WhyNot(edit) is null && ((bytes += edit.Bytes) < SentBytesMax || i == 0))];
        var (seen, why) = (source.At(_at), (string?)null);
        Run[] runs = [];
        try
        {
            runs = [.. await planner.PlanAsync(edits, seen, cancel).ConfigureAwait(false)];
            // Edits that cancel each other produce no entry, so after a crash each of them would appear to be refused.
            // This error makes the writer send them one by one.
            if (runs.Any(run => run.Commands is [] && run.Edits.CountBy(edit => edit.Key).Any(row => row.Value > 1)))
                throw EditPlanner.Refusal("the edits undo each other");
            var commands = runs.SelectMany(run => run.Named).ToArray();
            // The object already contains later edits, so these edits were refused or changed nothing.
            if (commands.Length > 0 && _done.Count > 0) throw EditPlanner.Refusal("it was refused, and the reason was lost when hhs ended");
            if (commands.Length > 0) await seen.ApplyAllAsync(commands, cancel).ConfigureAwait(false);
        }
        catch (HhsException refused) when (IsRefusal(refused))
        {
            why = refused.Message;
        }
        database.Stepped?.Invoke(RoundStep.Written);
        var named = await NamesAsync(cancel).ConfigureAwait(false);
        int written = why is null ? runs.Length : Array.FindLastIndex(runs, run => named.Contains(run.Name)) + 1;
        foreach (var run in runs[..written]) Take(run.Edits, [.. named[run.Name]]);
        if (why is null) _at = seen.Version!;
        else if (edits.Length == 1 && written == 0) Refuse(why);
        _atOnce = why is null ? Math.Min(2 * _atOnce, SentEditsMax) : 1;
    }

    private void Take(IReadOnlyList<Edit> run, IReadOnlyList<ContentHash> entries, bool isRun = true)
    {
        if (entries.Count > 0) _at = _at.Count <= Limits.PrevEntryHashesMax ? [entries[^1]] : [.. _at, entries[^1]];
        if (entries.Count > 0 && isRun) planner.Written(run, entries[0]);
        foreach (var _ in run) Settle(null);
    }

    private void Refuse(string why)
    {
        _hasRefused = true;
        Settle(why);
    }

    private void Settle(string? whyNot)
    {
        var edit = _waiting.Dequeue();
        table.Settle(edit, whyNot);
        if (!_hasRefused || planner.AddsUp) return;
        var numbers = _refusedNumbers.Remove(edit.Key, out var before) && edit.What == "update" ? before : [];
        numbers.ExceptWith(edit.Cells.Select(cell => cell.Key));
        numbers.UnionWith(edit.Cells.Where(cell => whyNot is not null && IsNumber(cell.Value)).Select(cell => cell.Key));
        if (numbers.Count > 0) _refusedNumbers.Add(edit.Key, numbers);
    }

    private static bool IsNumber(Literal value) => value is Literal.Number || (value is Literal.String { Value: var text } && NumberCells.IsStoredNumber(text));

    private const long Former = 0;   // This value is lower than the number of any edit.
    private const int SentEditsMax = 4_096;
    private const int SentBytesMax = 1 << 20;
    private static readonly TimeSpan StoringMax = TimeSpan.FromSeconds(10);
}
