using System.Data.Common;
using System.Globalization;
using System.Text.Json;
using Hhs.Actors.Node;
using Hhs.Model.Dag;

namespace Hhs.Sql.Kept;

/// <summary>One table in one round: the edits that were settled, and the rows that are written.</summary>
/// <param name="database">Where it is.</param>
/// <param name="note">What is said of it there.</param>
internal sealed class KeptTable(TablesDatabase database, TableNote note)
{
    private readonly List<Fate> _fates = [];
    private long _lastSettled;

    /// <summary>What is to be said of it from now on.</summary>
    public TableNote Note { get; set; } = note;

    /// <summary>The keys that the object has given to edited rows, by the keys that these have here.</summary>
    public Dictionary<string, string> Renamed { get; } = new(StringComparer.Ordinal);

    /// <summary>The keys of the rows whose edits were settled, before and after they were renamed.</summary>
    public IEnumerable<string> Edited => _fates.Select(fate => fate.Edit.Key).Concat(Renamed.Values).Distinct();

    /// <summary>Whether edits of it wait.</summary>
    public bool IsWaiting => Edits.Any(database.Connection, Note.Name);

    /// <summary>Whether it has no rows to take its columns from yet.</summary>
    public bool IsEmpty => Note.Kind != RowKind.Value && Note.ArePlain && Note.Columns.All(column => column.Role != ColumnRole.Rest)
        && (Note.Columns.All(column => column.Role != ColumnRole.Item) || database.Connection.Texts($"select 'yes' from {Table} limit 1").Count == 0);

    /// <summary>Whether it is the typed table of a list that was empty, and so looked like a map.</summary>
    public bool LacksPlace(IObjectRows rows) => rows.Kind == RowKind.List && Note.IsTyped && Note.Columns.All(column => column.Role != ColumnRole.Place);

    private string Table => SqlText.Quoted(Note.Table);

    private string Key => SqlText.Quoted(Note.Columns[0].Name);

    /// <summary>Makes it fit for a round: it is new, of an earlier release, or has lost its note or a trigger.</summary>
    /// <param name="rows">Its object's rows at the version that it shows.</param>
    /// <param name="at">That version.</param>
    /// <param name="wasUnguarded">Whether a trigger was missing. Each row that differs is named in <c>hhs_refused</c> then.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The table of its name is not ours.</exception>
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
        // Earlier releases knew the items of a sequence by their places.
        if (isFormer && rows is NamedRows named)
        {
            var names = await named.NamesAsync(at, cancel).ConfigureAwait(false);
            Rename(names.Index().ToDictionary(each => (each.Index + 1).ToString(CultureInfo.InvariantCulture), each => each.Item));
        }
    }

    /// <summary>Takes note of what became of an edit. Nothing is written until <see cref="Finish"/>.</summary>
    public void Settle(Edit edit, string? whyNot)
    {
        _fates.Add(edit.Settled(whyNot));
        _lastSettled = Math.Max(_lastSettled, edit.Number);
    }

    /// <summary>Removes the settled edits, and notes those that were refused.</summary>
    public void Finish()
    {
        if (_fates.Count == 0) return;
        Edits.Settle(database, _fates);
        Edits.Finish(database.Connection, Note.Name, _lastSettled);
    }

    /// <summary>The most rows that its edits can have deleted unnoticed: <c>or replace</c> runs no trigger for a row that is in the way.</summary>
    public long ReplacedMax => _fates.Count == 0 || Note.Owed != Owed.Nothing || database.OtherUniqueIndexes(Note.Table) is not (> 0 and var indexes) ? 0
        : (long)indexes * (_fates.Count(fate => fate.Edit is { What: not "delete", Reason: null }) + Edits.Count(database.Connection, Note.Name));

    /// <summary>Notes a delete for each row that is missing. If edits cannot have replaced so many, the rows are put back instead.</summary>
    /// <param name="shown">The rows at the version that it showed before the edits.</param>
    /// <param name="cancel">Ends the wait.</param>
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

    /// <summary>Gives rows other keys in place. People's own columns stay, and a statement that waits for us still finds its row.</summary>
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

    /// <summary>Writes rows, except those with waiting edits.</summary>
    /// <param name="rows">Its object's rows.</param>
    /// <param name="at">The version that it is to show.</param>
    /// <param name="some">The rows that may differ; null for all.</param>
    /// <param name="isOpen">Whether it gets a column for each property. This takes all rows.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="DbException">A constraint of the user stops a row.</exception>
    /// <exception cref="HhsException">A trigger of the user changes a row each time.</exception>
    public async Task ShowAsync(IObjectRows rows, Position at, IReadOnlyList<Row>? some, bool isOpen, CancellationToken cancel)
    {
        var before = Note;
        Note = Note with { Kind = rows.Kind, Version = at };
        if (some is [] && Note.Kind == before.Kind) return;
        database.Silence(Note.Name);
        long? touched = database.HasOtherTriggers(Note.Table) ? database.Touched(Note.Table) : null;
        int changed = (await WriteAsync(rows, at, some, isOpen ? Pass.Open : Pass.Write, cancel).ConfigureAwait(false)).Count;
        // The user's triggers and foreign keys can change what we write, and other rows, too.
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

    /// <summary>The keys of the rows that are not as the object has them at a version, except those with waiting edits.</summary>
    public Task<List<string>> DifferingAsync(IObjectRows rows, Position at, CancellationToken cancel) => WriteAsync(rows, at, null, Pass.Compare, cancel);

    /// <summary>The keys of its rows.</summary>
    public IReadOnlyList<string> Keys() => Note.Kind == RowKind.Value || !database.Has(Note.Table) ? []
        : database.Connection.Texts($"select {Key} from {Table} where {Key} is not null");

    // Rows that stay as they are are not written. Rows go before others come, which may have the same value in a unique index.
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
        // Else nobody could write the first row there, and a query of an empty set would fail.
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
