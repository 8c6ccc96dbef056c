using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;

namespace Hhs.Sql.Kept;

/// <summary>Tables that show one version of one object, in one round: first their edits are taken, then they are written.</summary>
/// <param name="database">Where they are.</param>
/// <param name="notes">What is said of them there.</param>
/// <param name="source">The object.</param>
internal abstract class KeptTables(TablesDatabase database, IReadOnlyList<TableNote> notes, ObjectHandle source)
{
    private Position? _own;   // the version that they show, and their settled edits; null where there is no such version

    /// <summary>The tables.</summary>
    public IReadOnlyList<KeptTable> Tables { get; } = [.. notes.Select(note => new KeptTable(database, note))];

    /// <summary>Where they are.</summary>
    protected TablesDatabase Database => database;

    /// <summary>The object.</summary>
    protected ObjectHandle Source => source;

    /// <summary>The version that they show; null before they are filled.</summary>
    protected Position? Shown { get; } = notes.FirstOrDefault(note => note.Version is not null)?.Version;

    /// <summary>Writes edits to the object. Their rows and the edits themselves stay as they are.</summary>
    /// <param name="unguarded">Names of the tables that have lacked a trigger.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">They cannot be stored now.</exception>
    public async Task TakeAsync(IReadOnlySet<string> unguarded, CancellationToken cancel)
    {
        if (await IsStoreOlderAsync(cancel).ConfigureAwait(false)) throw new HhsException(TableMessages.StoreIsOlder);
        foreach (var same in Tables.Where(table => table.Note.Owed != Owed.Nothing).GroupBy(table => table.Note.Version).ToList())
        {
            // The member of a new table can be newer than the version that the others show.
            var at = same.Key ?? await NowAsync(cancel).ConfigureAwait(false);
            foreach (var (table, rows) in await RowsAsync(same.Contains, at, cancel).ConfigureAwait(false))
            {
                await table.PrepareAsync(rows, at, unguarded.Contains(table.Note.Name), cancel).ConfigureAwait(false);
                table.Note.Write(database.Connection);
            }
        }
        _own = await WriteAsync(Shown ?? await NowAsync(cancel).ConfigureAwait(false), cancel).ConfigureAwait(false);
    }

    /// <summary>Removes the settled edits, and brings the tables to all that the object has. While edits wait, they only get their own.</summary>
    /// <param name="keeper">Key id of this node.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="Exception">Not even the edited rows can be written: nothing is settled then.</exception>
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
            // A row of others is stopped, and edits go on.
            if (_own is null || Shown is null || !Tables.Any(table => table.Edited.Any())) throw EditPlanner.Refusal(why);
            foreach (var (table, note) in Tables.Zip(before)) table.Note = note;
            await MoveAsync(_own, doesOwed: false, cancel).ConfigureAwait(false);
        }
        foreach (var table in Tables) (table.Note with { Trouble = why, Keeper = keeper }).Write(database.Connection);
    }

    /// <summary>Compares all rows with the object at the version that they show; answers how many differ in each table.</summary>
    /// <param name="isRepaired">Whether they are put right.</param>
    /// <param name="cancel">Ends the wait.</param>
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

    /// <summary>Whether the store lacks the version that they show, as one does that was restored from a backup.</summary>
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

    /// <summary>Writes waiting edits to the object, and tells the tables their fates.</summary>
    /// <returns>The version with those edits and nothing new of others; null where there is none.</returns>
    protected abstract Task<Position?> WriteAsync(Position shown, CancellationToken cancel);

    /// <summary>The rows of some tables at a version.</summary>
    protected abstract Task<IReadOnlyList<IObjectRows>> RowsAsync(IReadOnlyList<KeptTable> tables, Position at, CancellationToken cancel);

    /// <summary>Sees what has changed until a version; answers which tables may be concerned.</summary>
    protected virtual Task<Func<KeptTable, bool>> ChangedAsync(Position to, CancellationToken cancel) => Task.FromResult<Func<KeptTable, bool>>(_ => true);

    /// <summary>Readies a table for its rows at a version.</summary>
    protected virtual Task ReadyAsync(KeptTable table, IObjectRows rows, Position to, CancellationToken cancel) => Task.CompletedTask;

    /// <summary>The rows with some keys, of those that are there.</summary>
    protected virtual async Task<IEnumerable<Row>> FindAsync(IObjectRows rows, HashSet<string> keys, Position at, CancellationToken cancel) =>
        await rows.AllAsync(at, cancel).Where(row => keys.Contains(row.Key)).ToListAsync(cancel).ConfigureAwait(false);

    /// <summary>Whether the keys of a sequence's table are the lasting names of its items. Edits can wait in one that takes no more.</summary>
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
