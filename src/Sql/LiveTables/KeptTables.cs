using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;

namespace Hhs.Sql.Kept;

/// <summary>Updates the tables of one object during one round. First the edits are applied to the object, and then the rows are written.</summary>
/// <param name="database">The database that contains the tables.</param>
/// <param name="notes">The definitions of the tables, which all show the same version.</param>
/// <param name="source">The object.</param>
internal abstract class KeptTables(TablesDatabase database, IReadOnlyList<TableNote> notes, ObjectHandle source)
{
    private Position? _own;   // The version that the tables show plus their applied edits; null if there is no such version.

    /// <summary>The update of each table.</summary>
    public IReadOnlyList<KeptTable> Tables { get; } = [.. notes.Select(note => new KeptTable(database, note))];

    /// <summary>The database that contains the tables.</summary>
    protected TablesDatabase Database => database;

    /// <summary>The object that the tables show.</summary>
    protected ObjectHandle Source => source;

    /// <summary>The version that the tables show at the start of the round; null if they are not filled yet.</summary>
    protected Position? Shown { get; } = notes.FirstOrDefault(note => note.Version is not null)?.Version;

    /// <summary>Applies pending edits to the object. The edited rows and the recorded edits are not changed yet.</summary>
    /// <param name="unguarded">The names of the tables that were missing a trigger.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">The edits cannot be stored now, or the store lacks the version that the tables show.</exception>
    public async Task TakeAsync(IReadOnlySet<string> unguarded, CancellationToken cancel)
    {
        if (await IsStoreOlderAsync(cancel).ConfigureAwait(false)) throw new HhsException(TableMessages.StoreIsOlder);
        foreach (var same in Tables.Where(table => table.Note.Owed != Owed.Nothing).GroupBy(table => table.Note.Version).ToList())
        {
            // A new table uses the latest version, because its object may have been added to the space after the version that the other tables show.
            var at = same.Key ?? await NowAsync(cancel).ConfigureAwait(false);
            foreach (var (table, rows) in await RowsAsync(same.Contains, at, cancel).ConfigureAwait(false))
            {
                await table.PrepareAsync(rows, at, unguarded.Contains(table.Note.Name), cancel).ConfigureAwait(false);
                table.Note.Write(database.Connection);
            }
        }
        _own = await WriteAsync(Shown ?? await NowAsync(cancel).ConfigureAwait(false), cancel).ConfigureAwait(false);
    }

    /// <summary>Deletes the finished edits, and updates the tables to the object's latest version.</summary>
    /// <remarks>While more edits are pending, the tables receive only the results of their own edits, if such a version exists.</remarks>
    /// <param name="keeper">The key id of this node, which is recorded as the owner.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="Exception">Not even the edited rows can be written. All edits then stay pending.</exception>
    public async Task ShowAsync(string keeper, CancellationToken cancel)
    {
        foreach (var table in Tables) table.Finish();
        foreach (var (table, rows) in await RowsAsync(table => table.ReplacedMax > 0, Shown!, cancel).ConfigureAwait(false))
            await table.NoteReplacedAsync(rows.AllAsync(Shown!, cancel), cancel).ConfigureAwait(false);
        var to = _own is not null && Tables.Any(table => table.IsWaiting) ? _own : await NowAsync(cancel).ConfigureAwait(false);
        TableNote[] before = [.. Tables.Select(table => table.Note)];
        string? why = await database.TryAsync(() => MoveAsync(to, doesOwed: true, cancel)).ConfigureAwait(false);
        if (why is not null)
        {
            // The database has rejected a row. Write only the results of the table's own edits, so that editing continues.
            if (_own is null || Shown is null || !Tables.Any(table => table.Edited.Any())) throw EditPlanner.Refusal(why);
            foreach (var (table, note) in Tables.Zip(before)) table.Note = note;
            await MoveAsync(_own, doesOwed: false, cancel).ConfigureAwait(false);
        }
        foreach (var table in Tables) (table.Note with { Trouble = why, Keeper = keeper }).Write(database.Connection);
    }

    /// <summary>Compares all rows with the object at the version that the tables show. Returns the number of differing rows for each table.</summary>
    /// <param name="isRepaired">Whether the differing rows are corrected.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public async Task<IReadOnlyList<(string Table, int Rows)>> CheckAsync(bool isRepaired, CancellationToken cancel)
    {
        var differ = new List<(string, int)>();
        foreach (var (table, rows) in await RowsAsync(table => table.Note.Version is not null, Shown!, cancel).ConfigureAwait(false))
        {
            differ.Add((table.Note.Name, (await table.DifferingAsync(rows, Shown!, cancel).ConfigureAwait(false)).Count));
            if (isRepaired) await table.ShowAsync(rows, Shown!, null, isOpen: false, cancel).ConfigureAwait(false);
            table.Note.Write(database.Connection);
        }
        return differ;
    }

    /// <summary>Returns whether the store lacks the version that the tables show, for example after the store was restored from a backup.</summary>
    public async Task<bool> IsStoreOlderAsync(CancellationToken cancel)
    {
        try
        {
            if (Shown is not null) await source.AskAsync<string>(new ObjectMessages.GetTypeId(), Shown, cancel).ConfigureAwait(false);
            return false;
        }
        catch (HhsException unknown) when (unknown.Why.Code == RejectCode.InvalidOperation)
        {
            return true;
        }
    }

    /// <summary>Writes pending edits to the object, and passes each outcome to its table.</summary>
    /// <returns>The version that has these edits and no new changes from other writers; null if there is no such version.</returns>
    protected abstract Task<Position?> WriteAsync(Position shown, CancellationToken cancel);

    /// <summary>Returns the rows of each given table at a version.</summary>
    protected abstract Task<IReadOnlyList<IObjectRows>> RowsAsync(IReadOnlyList<KeptTable> tables, Position at, CancellationToken cancel);

    /// <summary>Examines the changes up to a version, and returns a predicate for the tables that may be affected.</summary>
    protected virtual Task<Func<KeptTable, bool>> ChangedAsync(Position to, CancellationToken cancel) => Task.FromResult<Func<KeptTable, bool>>(_ => true);

    /// <summary>Prepares a table before its rows at a version are written.</summary>
    protected virtual Task ReadyAsync(KeptTable table, IObjectRows rows, Position to, CancellationToken cancel) => Task.CompletedTask;

    /// <summary>Returns the existing rows that have the given keys.</summary>
    protected virtual async Task<IEnumerable<Row>> FindAsync(IObjectRows rows, HashSet<string> keys, Position at, CancellationToken cancel) =>
        await rows.AllAsync(at, cancel).Where(row => keys.Contains(row.Key)).ToListAsync(cancel).ConfigureAwait(false);

    /// <summary>
    /// Returns whether a sequence's table uses stable item ids as keys, instead of positions. A table that is now read-only can still have pending edits.
    /// </summary>
    protected static bool IsNamed(KeptTable table) => table.Note.IsWritten || table.IsWaiting;

    private async Task MoveAsync(Position to, bool doesOwed, CancellationToken cancel)
    {
        var isChanged = await ChangedAsync(to, cancel).ConfigureAwait(false);
        bool IsDue(KeptTable table) => table.Note.Owed != Owed.Nothing || table.Edited.Any() || isChanged(table);
        foreach (var table in Tables.Where(table => !IsDue(table))) table.Note = table.Note with { Version = to };
        foreach (var (table, rows) in await RowsAsync(IsDue, to, cancel).ConfigureAwait(false))
        {
            await ReadyAsync(table, rows, to, cancel).ConfigureAwait(false);
            table.Rename(table.Renamed);
            var owed = doesOwed ? table.Note.Owed : Owed.Nothing;
            bool isOpen = rows.Kind != RowKind.Value && (owed == Owed.Columns || (doesOwed && (table.IsEmpty || table.LacksPlace(rows))));
            var (some, at) = isOpen || owed != Owed.Nothing || table.Note.Version is not { } from ? (null, to)
                : await rows.SinceAsync(from, to, cancel).ConfigureAwait(false);
            var edited = some is null ? [] : table.Edited.Except(some.Select(row => row.Key)).ToHashSet(StringComparer.Ordinal);
            if (edited.Count > 0)
            {
                Row[] found = [.. await FindAsync(rows, edited, at, cancel).ConfigureAwait(false)];
                some = [.. some!, .. found, .. edited.Except(found.Select(row => row.Key)).Select(key => new Row(key, null))];
            }
            await table.ShowAsync(rows, at, some, isOpen, cancel).ConfigureAwait(false);
            if (doesOwed) table.Note = table.Note with { Owed = Owed.Nothing };
        }
    }

    private async Task<IEnumerable<(KeptTable Table, IObjectRows Rows)>> RowsAsync(Func<KeptTable, bool> isWanted, Position at, CancellationToken cancel) =>
        Tables.Where(isWanted).ToList() is [_, ..] tables ? tables.Zip(await RowsAsync(tables, at, cancel).ConfigureAwait(false)) : [];

    private async Task<Position> NowAsync(CancellationToken cancel) => (await source.StatusAsync(cancel).ConfigureAwait(false)).Frontier;
}
