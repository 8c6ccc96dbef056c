using System.Data.Common;
using System.Globalization;
using System.Text.Json;
using Hhs.Actors.Node;
using Hhs.Model.Dag;

namespace Hhs.Sql.Kept;

/// <summary>Update of one table during one round. Collects the outcomes of the table's edits, and writes its rows.</summary>
/// <param name="database">The database that contains the table.</param>
/// <param name="note">The table's definition at the start of the round.</param>
internal sealed class KeptTable(TablesDatabase database, TableNote note)
{
    private readonly List<Fate> _fates = [];
    private long _lastSettled;

    /// <summary>The table's current definition, which is saved at the end of the round.</summary>
    public TableNote Note { get; set; } = note;

    /// <summary>Maps the key of an edited row in the table to the final key that the object has assigned.</summary>
    public Dictionary<string, string> Renamed { get; } = new(StringComparer.Ordinal);

    /// <summary>The keys of the rows whose edits were applied or refused, including the final keys of renamed rows.</summary>
    public IEnumerable<string> Edited => _fates.Select(fate => fate.Edit.Key).Concat(Renamed.Values).Distinct();

    /// <summary>Whether the table has pending edits.</summary>
    public bool IsWaiting => Edits.Any(database.Connection, Note.Name);

    /// <summary>Whether the table has had no rows yet from which its columns could be derived.</summary>
    public bool IsEmpty => Note.Kind != RowKind.Value && Note.ArePlain && Note.Columns.All(column => column.Role != ColumnRole.Rest)
        && (Note.Columns.All(column => column.Role != ColumnRole.Item) || database.Connection.Texts($"select 'yes' from {Table} limit 1").Count == 0);

    /// <summary>Returns whether this is the typed table of a list without a position column. That happens because an empty list looks like a map.</summary>
    public bool LacksPlace(IObjectRows rows) => rows.Kind == RowKind.List && Note.IsTyped && Note.Columns.All(column => column.Role != ColumnRole.Place);

    private string Table => SqlText.Quoted(Note.Table);

    private string Key => SqlText.Quoted(Note.Columns[0].Name);

    /// <summary>Prepares a table that is new, was created by an earlier release, or has lost its definition or a trigger.</summary>
    /// <param name="rows">The object's rows at the version that the table shows.</param>
    /// <param name="at">The version that the table shows.</param>
    /// <param name="wasUnguarded">Whether a trigger was missing. If so, each row that differs from the object is reported in <c>hhs_refused</c>.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">Another program has created a table with this name.</exception>
    public async Task PrepareAsync(IObjectRows rows, Position at, bool wasUnguarded, CancellationToken cancel)
    {
        bool isFormer = Note.Columns is [{ Role: not ColumnRole.Key }, ..];
        Note = Note with { Kind = rows.Kind };
        bool isThere = database.Has(Note.Table);
        if (isThere && !database.IsOurs(Note.Table)) throw EditPlanner.Refusal(Replaced);
        if (rows.Kind == RowKind.Value) Note = Note with { Columns = ValueRows.Shared };
        else if (isFormer || (isThere && Note.Columns.Count == 0))
            Note = Note with { Columns = await FoundColumns.OfAsync(database, Note, rows, at, cancel).ConfigureAwait(false) };
        if (!isThere)
        {
            Note = Note with { Owed = Owed.Columns };
            return;
        }
        if (wasUnguarded) Edits.Settle(database, [.. (await DifferingAsync(rows, at, cancel).ConfigureAwait(false)).Select(Unnoticed)]);
        if (!database.IsGuarded(Note)) database.Guard(Note);
        // Earlier releases used the positions of a sequence's items as their keys.
        if (isFormer && rows is NamedRows named)
        {
            var names = await named.NamesAsync(at, cancel).ConfigureAwait(false);
            Rename(names.Index().ToDictionary(each => (each.Index + 1).ToString(CultureInfo.InvariantCulture), each => each.Item));
        }
    }

    /// <summary>Remembers the outcome of an edit. Nothing is written until <see cref="Finish"/>.</summary>
    public void Settle(Edit edit, string? whyNot)
    {
        _fates.Add(edit.Settled(whyNot));
        _lastSettled = Math.Max(_lastSettled, edit.Number);
    }

    /// <summary>Deletes the edits that have an outcome, and records the refused edits in <c>hhs_refused</c>.</summary>
    public void Finish()
    {
        if (_fates.Count == 0) return;
        Edits.Settle(database, _fates);
        Edits.Finish(database.Connection, Note.Name, _lastSettled);
    }

    /// <summary>
    /// The maximum number of rows that the edits can have deleted unnoticed.
    /// SQLite's <c>or replace</c> runs no trigger for the conflicting row that it deletes.
    /// </summary>
    public long ReplacedMax => _fates.Count == 0 || Note.Owed != Owed.Nothing || database.OtherUniqueIndexes(Note.Table) is not (> 0 and var indexes) ? 0
        : (long)indexes * (_fates.Count(fate => fate.Edit is { What: not "delete", Reason: null }) + Edits.Count(database.Connection, Note.Name));

    /// <summary>Records a delete for each missing row. If more rows are missing than the edits can have replaced, the rows are restored instead.</summary>
    /// <param name="shown">The rows at the version that the table showed before the edits.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public async Task NoteReplacedAsync(IAsyncEnumerable<Row> shown, CancellationToken cancel)
    {
        var missing = await shown.Select(row => row.Key).ToHashSetAsync(StringComparer.Ordinal, cancel).ConfigureAwait(false);
        foreach (var (edit, _) in _fates)
        {
            if (edit.What == "delete") missing.Remove(edit.Key);
            else if (edit is { What: "insert", Reason: null }) missing.Add(edit.Key);
        }
        missing.ExceptWith(Keys());
        missing.ExceptWith(database.Connection.Texts("select key from hhs_edits where source = @p0 and what = 'delete'", Note.Name));
        if (missing.Count > ReplacedMax) Note = Note with { Owed = Owed.Rows };
        else foreach (string key in missing) database.Connection.Execute(Deleted, Note.Name, key);
    }

    /// <summary>
    /// Changes the keys of rows in place. So the user's own columns keep their values, and a statement that waits for the lock still finds its row.
    /// </summary>
    public void Rename(IReadOnlyDictionary<string, string> keys)
    {
        var renamed = keys.Where(each => each.Key != each.Value).DistinctBy(each => each.Value).ToList();
        if (renamed.Count == 0 || !database.Has(Note.Table)) return;
        database.Silence(Note.Name);
        string pairs = $"with hhs_pairs as materialized (select key as was, value as becomes from {database.Pairs("@p0")})";
        foreach (string some in renamed.Chunk(RenamedAtOnce).Select(some => JsonSerializer.Serialize(some.ToDictionary())))
        {
            database.Connection.Execute($"{pairs} update {Table} set {Key} = hhs_pairs.becomes from hhs_pairs where {Table}.{Key} = hhs_pairs.was "
                + $"and not exists (select 1 from {Table} hhs_other where hhs_other.{Key} = hhs_pairs.becomes)", some);
            database.Connection.Execute($"{pairs} update hhs_edits set key = becomes from hhs_pairs where source = @p1 and key = was", some, Note.Name);
        }
    }

    /// <summary>Writes the object's rows to the table, except the rows with pending edits.</summary>
    /// <param name="rows">The object's rows.</param>
    /// <param name="at">The version to show.</param>
    /// <param name="some">The rows that may have changed; null for all rows.</param>
    /// <param name="isOpen">Whether to add a column for each property. This requires all rows.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="DbException">A user's constraint rejects a row.</exception>
    /// <exception cref="HhsException">A user's trigger alters a row each time that it is written.</exception>
    public async Task ShowAsync(IObjectRows rows, Position at, IReadOnlyList<Row>? some, bool isOpen, CancellationToken cancel)
    {
        var before = Note;
        Note = Note with { Kind = rows.Kind, Version = at };
        if (some is [] && Note.Kind == before.Kind) return;
        database.Silence(Note.Name);
        long? touched = database.HasOtherTriggers(Note.Table) ? database.Touched(Note.Table) : null;
        int changed = (await WriteAsync(rows, at, some, isOpen ? Pass.Open : Pass.Write, cancel).ConfigureAwait(false)).Count;
        // The user's triggers and foreign keys can alter the written rows, and other rows too. So verify the result.
        var doubtful = touched is null || database.Touched(Note.Table) - touched == changed ? some : null;
        if (touched is not null && await WriteAsync(rows, at, doubtful, Pass.Compare, cancel).ConfigureAwait(false) is [_, ..])
        {
            await WriteAsync(rows, at, null, Pass.Write, cancel).ConfigureAwait(false);
            if (await DifferingAsync(rows, at, cancel).ConfigureAwait(false) is [var key, ..]) throw EditPlanner.Refusal($"{Altered} '{key}'");
        }
        await NoteDisputedAsync(rows, rows.Kind == RowKind.Record ? null : some?.Select(row => row.Key).ToList(), at, cancel).ConfigureAwait(false);
        bool isSame = before.Owed == Owed.Nothing && Note.Kind == before.Kind && Note.Columns.SequenceEqual(before.Columns);
        if (!isSame && !database.IsGuarded(Note)) database.Guard(Note);
    }

    /// <summary>Returns the keys of the rows that differ from the object at a version. Rows with pending edits are ignored.</summary>
    public Task<List<string>> DifferingAsync(IObjectRows rows, Position at, CancellationToken cancel) => WriteAsync(rows, at, null, Pass.Compare, cancel);

    /// <summary>Returns the keys of the table's rows.</summary>
    public IReadOnlyList<string> Keys() => Note.Kind == RowKind.Value || !database.Has(Note.Table) ? []
        : database.Connection.Texts($"select {Key} from {Table} where {Key} is not null");

    // Unchanged rows are not written. Deletes run first, because a new row may have the same value in a unique index as a deleted row.
    private async Task<List<string>> WriteAsync(IObjectRows rows, Position at, IReadOnlyList<Row>? some, Pass pass, CancellationToken cancel)
    {
        var changed = new List<string>();
        using var writer = database.Writer(Note.Table, Note.Columns);
        (writer.Changed, writer.OnlyCompares) = (changed.Add, pass == Pass.Compare);
        var there = some?.Where(row => row.Cells is not null).ToAsyncEnumerable() ?? rows.AllAsync(at, cancel);
        var gone = (some?.Where(row => row.Cells is null).Select(row => row.Key) ?? Keys()).ToHashSet(StringComparer.Ordinal);
        bool looks = pass == Pass.Open && writer.LooksFirst;
        if (pass == Pass.Open) writer.Open(rows.Columns);
        await foreach (var row in (looks || gone.Count > 0 ? there : AsyncEnumerable.Empty<Row>()).ConfigureAwait(false))
        {
            gone.Remove(row.Key);
            if (looks) writer.Look(row);
        }
        var waiting = Waiting(some);
        foreach (string key in gone.Except(waiting)) writer.Write(new(key, null));
        await foreach (var row in there.ConfigureAwait(false)) if (!waiting.Contains(row.Key)) writer.Write(row);
        // Without a value column, no program could insert the first row, and a query of an empty set would fail.
        bool needsValue = (Note.IsWritten || rows.Kind == RowKind.Set) && writer.Columns.Count == rows.Columns.Count;
        if (pass == Pass.Open && needsValue) writer.Open([TableColumns.Value]);
        writer.Finish();
        if (rows.Kind != RowKind.Value) Note = Note with { Columns = writer.Columns };
        return changed;
    }

    private HashSet<string> Waiting(IReadOnlyList<Row>? among)
    {
        const string All = "select key from hhs_edits where source = @p0 and key is not null";
        if (!IsWaiting) return [];
        if (among is null) return [.. database.Connection.Texts(All, Note.Name)];
        string keys = JsonSerializer.Serialize(among.DistinctBy(row => row.Key).ToDictionary(row => row.Key, _ => ""));
        return [.. database.Connection.Texts($"{All} and key in (select key from {database.Pairs("@p1")})", Note.Name, keys)];
    }

    private async Task NoteDisputedAsync(IObjectRows rows, IReadOnlyList<string>? keys, Position at, CancellationToken cancel)
    {
        var known = database.Connection.Texts("select key from hhs_conflicts where source = @p0", Note.Name).ToHashSet(StringComparer.Ordinal);
        foreach (string key in keys is null ? known : known.Intersect(keys))
            database.Connection.Execute("delete from hhs_conflicts where source = @p0 and key = @p1", Note.Name, key);
        foreach (var (key, property, shown, other, author) in await rows.DisputedAsync(keys, at, cancel).ConfigureAwait(false))
        {
            database.Connection.Execute("insert into hhs_conflicts (source, key, field, shown, other, author) values (@p0, @p1, @p2, @p3, @p4, @p5)",
                Note.Name, key, property, shown, other, author);
        }
    }

    private Fate Unnoticed(string key) => new(new(Note.Name, key, "write", EditFate.Refused, TriggersWereOff), null);

    private enum Pass { Write, Open, Compare }

    private const string Deleted = "insert into hhs_edits (source, what, key) values (@p0, 'delete', @p1)";
    private const string Replaced = "another program has put a table of its own in this place: rename it, or drop it, and ours comes back";
    private const string Altered = "a trigger that is not ours alters what is shown, in the row";
    private const string TriggersWereOff = "the row was changed while our triggers were missing or off, and is put back: write it again";
    private const int RenamedAtOnce = 20_000;
}
