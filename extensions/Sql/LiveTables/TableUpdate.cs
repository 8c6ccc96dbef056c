using System.Data.Common;
using System.Globalization;
using System.Text.Json;
using Hhs.Actors.Node;

namespace Hhs.Sql;

/// <summary>The state of one table during one sync transaction. Collects the outcomes of the table's edits, and writes its rows.</summary>
/// <param name="database">The database that contains the table.</param>
/// <param name="definition">The table's definition at the start of the transaction.</param>
internal sealed class TableUpdate(TablesDatabase database, TableDefinition definition)
{
    private readonly List<EditOutcome> _outcomes = [];
    private long _lastCompleted;

    /// <summary>The table's current definition, which is saved at the end of the update.</summary>
    public TableDefinition Definition { get; set; } = definition;

    /// <summary>Maps an edited row's key in SQL to its permanent key, which the object assigns.</summary>
    public Dictionary<string, string> FinalKeys { get; } = new(StringComparer.Ordinal);

    /// <summary>The keys of the rows whose edits were applied or refused. If the object has assigned a row a new key, both keys are included.</summary>
    public IEnumerable<string> EditedKeys => _outcomes.Select(outcome => outcome.Edit.Key).Concat(FinalKeys.Values).Distinct();

    /// <summary>Whether the table has pending edits.</summary>
    public bool HasPendingEdits => EditStore.Any(database.Connection, Definition.Name);

    /// <summary>Whether the table's columns are still undetermined, because the table has had no rows to derive them from.</summary>
    public bool IsEmpty => Definition.Kind != RowKind.Value && Definition.ArePlain && Definition.Columns.All(column => column.Role != ColumnRole.Rest)
        && (Definition.Columns.All(column => column.Role != ColumnRole.Item)
            || database.Connection.QueryStrings($"select 'yes' from {Table} limit 1").Count == 0);

    /// <summary>
    /// Returns whether the object is a list, but its typed table lacks the position column.
    /// That happens if the table was created while the list was empty, because an empty list looks like a map.
    /// </summary>
    public bool LacksPositionColumn(IObjectRows rows) =>
        rows.Kind == RowKind.List && Definition.IsTyped && Definition.Columns.All(column => column.Role != ColumnRole.Place);

    private string Table => SqlText.Quoted(Definition.Table);

    private string Key => SqlText.Quoted(Definition.Columns[0].Name);

    /// <summary>Prepares a table that is new, was created by an earlier release, or has lost its definition or a trigger.</summary>
    /// <param name="rows">The object's rows at the version that the table shows.</param>
    /// <param name="at">The version that the table shows.</param>
    /// <param name="lackedTriggers">Whether a trigger was missing. If so, each row that differs from the object is reported in <c>hhs_refused</c>.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">Another program has created a table with this name.</exception>
    public async Task PrepareAsync(IObjectRows rows, Position at, bool lackedTriggers, CancellationToken cancel)
    {
        bool isLegacy = Definition.Columns is [{ Role: not ColumnRole.Key }, ..];
        Definition = Definition with { Kind = rows.Kind };
        bool exists = database.Exists(Definition.Table);
        if (exists && !database.IsLiveTable(Definition.Table)) throw EditPlanner.Refusal(ReplacedError);
        if (rows.Kind == RowKind.Value) Definition = Definition with { Columns = ValueRows.SharedColumns };
        else if (isLegacy || (exists && Definition.Columns.Count == 0))
            Definition = Definition with { Columns = await RecoveredColumns.OfAsync(database, Definition, rows, at, cancel).ConfigureAwait(false) };
        if (!exists)
        {
            Definition = Definition with { PendingWork = PendingWork.Columns };
            return;
        }
        if (lackedTriggers)
            EditStore.RecordOutcomes(database, [.. (await FindDifferingKeysAsync(rows, at, cancel).ConfigureAwait(false)).Select(UnrecordedEdit)]);
        if (!database.HasAllTriggers(Definition)) database.CreateTriggers(Definition);
        // Earlier releases used the position of a sequence's item as its row key. Replace these keys with the stable item ids.
        if (isLegacy && rows is StableKeyRows named)
        {
            var names = await named.ItemIdsAsync(at, cancel).ConfigureAwait(false);
            Rename(names.Index().ToDictionary(each => (each.Index + 1).ToString(CultureInfo.InvariantCulture), each => each.Item));
        }
    }

    /// <summary>Remembers the outcome of an edit. Nothing is written until <see cref="SaveOutcomes"/>.</summary>
    public void RecordOutcome(Edit edit, string? refusal)
    {
        _outcomes.Add(edit.ToOutcome(refusal));
        _lastCompleted = Math.Max(_lastCompleted, edit.Number);
    }

    /// <summary>Deletes the edits that have an outcome, and records the refused edits in <c>hhs_refused</c>.</summary>
    public void SaveOutcomes()
    {
        if (_outcomes.Count == 0) return;
        EditStore.RecordOutcomes(database, _outcomes);
        EditStore.DeleteUpTo(database.Connection, Definition.Name, _lastCompleted);
    }

    /// <summary>
    /// The maximum number of rows that the edits may have deleted silently.
    /// SQLite's <c>insert or replace</c> deletes a row that conflicts in a unique index.
    /// No delete trigger runs for that row, so no edit records the deletion.
    /// </summary>
    public long ReplacedMax =>
        _outcomes.Count == 0 || Definition.PendingWork != PendingWork.Nothing || database.CountUniqueIndexes(Definition.Table) is not (> 0 and var indexes) ? 0
        : (long)indexes * (_outcomes.Count(outcome => outcome.Edit is { What: not "delete", Reason: null })
            + EditStore.Count(database.Connection, Definition.Name));

    /// <summary>
    /// Finds the rows that SQLite's <c>or replace</c> has deleted without running a trigger, and records a delete edit for each.
    /// If more rows are missing than the edits can explain, the rows are scheduled to be restored from the object instead.
    /// </summary>
    /// <param name="shown">The rows at the version that the table showed before the edits.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public async Task RecordReplacedRowsAsync(IAsyncEnumerable<Row> shown, CancellationToken cancel)
    {
        var missing = await shown.Select(row => row.Key).ToHashSetAsync(StringComparer.Ordinal, cancel).ConfigureAwait(false);
        foreach (var (edit, _) in _outcomes)
        {
            if (edit.What == "delete") missing.Remove(edit.Key);
            else if (edit is { What: "insert", Reason: null }) missing.Add(edit.Key);
        }
        missing.ExceptWith(Keys());
        missing.ExceptWith(database.Connection.QueryStrings("select key from hhs_edits where source = @p0 and what = 'delete'", Definition.Name));
        if (missing.Count > ReplacedMax) Definition = Definition with { PendingWork = PendingWork.Rows };
        else foreach (string key in missing) database.Connection.Execute(InsertDeleteEdit, Definition.Name, key);
    }

    /// <summary>
    /// Changes the keys of rows with an SQL update. Deleting and reinserting a row would lose its values in the user's own columns.
    /// It would also make another program miss the row, if that program's statement is waiting for the lock.
    /// </summary>
    public void Rename(IReadOnlyDictionary<string, string> keys)
    {
        var renamed = keys.Where(each => each.Key != each.Value).DistinctBy(each => each.Value).ToList();
        if (renamed.Count == 0 || !database.Exists(Definition.Table)) return;
        database.SuspendTriggers(Definition.Name);
        string pairs = $"with hhs_pairs as materialized (select key as was, value as becomes from {database.JsonPairs("@p0")})";
        foreach (string chunk in renamed.Chunk(RenameBatchSize).Select(chunk => JsonSerializer.Serialize(chunk.ToDictionary())))
        {
            database.Connection.Execute($"{pairs} update {Table} set {Key} = hhs_pairs.becomes from hhs_pairs where {Table}.{Key} = hhs_pairs.was "
                + $"and not exists (select 1 from {Table} hhs_other where hhs_other.{Key} = hhs_pairs.becomes)", chunk);
            database.Connection.Execute($"{pairs} update hhs_edits set key = becomes from hhs_pairs where source = @p1 and key = was", chunk, Definition.Name);
        }
    }

    /// <summary>Writes the object's rows to the table, except the rows with pending edits.</summary>
    /// <param name="rows">The object's rows.</param>
    /// <param name="at">The version to show.</param>
    /// <param name="changedRows">The rows that may have changed; null for all rows.</param>
    /// <param name="addsColumns">Whether to add a column for each property. This requires all rows.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="DbException">A user's constraint rejects a row.</exception>
    /// <exception cref="HhsException">A user's trigger alters a row each time that it is written.</exception>
    public async Task UpdateRowsAsync(IObjectRows rows, Position at, IReadOnlyList<Row>? changedRows, bool addsColumns, CancellationToken cancel)
    {
        var before = Definition;
        Definition = Definition with { Kind = rows.Kind, Version = at };
        if (changedRows is [] && Definition.Kind == before.Kind) return;
        database.SuspendTriggers(Definition.Name);
        long? writeCount = database.HasUserTriggers(Definition.Table) ? database.WrittenRowCount(Definition.Table) : null;
        int changed = (await WriteAsync(rows, at, changedRows, addsColumns ? WriteMode.Open : WriteMode.Write, cancel).ConfigureAwait(false)).Count;
        // The user's triggers and foreign keys can alter the written rows, and other rows too. So verify the result.
        var toVerify = writeCount is null || database.WrittenRowCount(Definition.Table) - writeCount == changed ? changedRows : null;
        if (writeCount is not null && await WriteAsync(rows, at, toVerify, WriteMode.Compare, cancel).ConfigureAwait(false) is [_, ..])
        {
            await WriteAsync(rows, at, null, WriteMode.Write, cancel).ConfigureAwait(false);
            if (await FindDifferingKeysAsync(rows, at, cancel).ConfigureAwait(false) is [var key, ..]) throw EditPlanner.Refusal($"{AlteredError} '{key}'");
        }
        await SaveConflictsAsync(rows, rows.Kind == RowKind.Record ? null : changedRows?.Select(row => row.Key).ToList(), at, cancel).ConfigureAwait(false);
        bool isSame = before.PendingWork == PendingWork.Nothing && Definition.Kind == before.Kind && Definition.Columns.SequenceEqual(before.Columns);
        if (!isSame && !database.HasAllTriggers(Definition)) database.CreateTriggers(Definition);
    }

    /// <summary>Returns the keys of the rows that differ from the object at a version. Rows with pending edits are ignored.</summary>
    public Task<List<string>> FindDifferingKeysAsync(IObjectRows rows, Position at, CancellationToken cancel) =>
        WriteAsync(rows, at, null, WriteMode.Compare, cancel);

    /// <summary>Returns the keys of the table's rows.</summary>
    public IReadOnlyList<string> Keys() => Definition.Kind == RowKind.Value || !database.Exists(Definition.Table) ? []
        : database.Connection.QueryStrings($"select {Key} from {Table} where {Key} is not null");

    // Writes the rows or only compares them, depending on the mode, and returns the keys of the rows that differed.
    // Deletes run first, because a new row may have the same value in a unique index as a deleted row.
    private async Task<List<string>> WriteAsync(IObjectRows rows, Position at, IReadOnlyList<Row>? changedRows, WriteMode mode, CancellationToken cancel)
    {
        var changed = new List<string>();
        using var writer = database.CreateWriter(Definition.Table, Definition.Columns);
        (writer.OnChanged, writer.CompareOnly) = (changed.Add, mode == WriteMode.Compare);
        var existingRows = changedRows?.Where(row => row.Cells is not null).ToAsyncEnumerable() ?? rows.AllAsync(at, cancel);
        var deleted = (changedRows?.Where(row => row.Cells is null).Select(row => row.Key) ?? Keys()).ToHashSet(StringComparer.Ordinal);
        bool examinesFirst = mode == WriteMode.Open && writer.ExaminesRowsFirst;
        if (mode == WriteMode.Open) writer.OpenColumns(rows.BuiltInColumns);
        await foreach (var row in (examinesFirst || deleted.Count > 0 ? existingRows : AsyncEnumerable.Empty<Row>()).ConfigureAwait(false))
        {
            deleted.Remove(row.Key);
            if (examinesFirst) writer.Examine(row);
        }
        var pendingKeys = PendingKeys(changedRows);
        foreach (string key in deleted.Except(pendingKeys)) writer.Write(new(key, null));
        await foreach (var row in existingRows.ConfigureAwait(false)) if (!pendingKeys.Contains(row.Key)) writer.Write(row);
        // An empty object yields only built-in columns such as key.
        // No program could then insert the first row, and a query for the values of an empty set would fail. So add a column named value.
        bool needsValue = (Definition.IsWritable || rows.Kind == RowKind.Set) && writer.Columns.Count == rows.BuiltInColumns.Count;
        if (mode == WriteMode.Open && needsValue) writer.OpenColumns([TableColumns.Value]);
        writer.Finish();
        if (rows.Kind != RowKind.Value) Definition = Definition with { Columns = writer.Columns };
        return changed;
    }

    private HashSet<string> PendingKeys(IReadOnlyList<Row>? among)
    {
        const string All = "select key from hhs_edits where source = @p0 and key is not null";
        if (!HasPendingEdits) return [];
        if (among is null) return [.. database.Connection.QueryStrings(All, Definition.Name)];
        string keys = JsonSerializer.Serialize(among.DistinctBy(row => row.Key).ToDictionary(row => row.Key, _ => ""));
        return [.. database.Connection.QueryStrings($"{All} and key in (select key from {database.JsonPairs("@p1")})", Definition.Name, keys)];
    }

    private async Task SaveConflictsAsync(IObjectRows rows, IReadOnlyList<string>? keys, Position at, CancellationToken cancel)
    {
        var known = database.Connection.QueryStrings("select key from hhs_conflicts where source = @p0", Definition.Name).ToHashSet(StringComparer.Ordinal);
        foreach (string key in keys is null ? known : known.Intersect(keys))
            database.Connection.Execute("delete from hhs_conflicts where source = @p0 and key = @p1", Definition.Name, key);
        foreach (var (key, property, shown, other, author) in await rows.ConflictsAsync(keys, at, cancel).ConfigureAwait(false))
        {
            database.Connection.Execute("insert into hhs_conflicts (source, key, field, shown, other, author) values (@p0, @p1, @p2, @p3, @p4, @p5)",
                Definition.Name, key, property, shown, other, author);
        }
    }

    private EditOutcome UnrecordedEdit(string key) => new(new(Definition.Name, key, "write", EditFate.Refused, TriggersWereOffError), null);

    private enum WriteMode { Write, Open, Compare }

    private const string InsertDeleteEdit = "insert into hhs_edits (source, what, key) values (@p0, 'delete', @p1)";
    private const string ReplacedError = "another program has put a table of its own in this place: rename it, or drop it, and ours comes back";
    private const string AlteredError = "a trigger that is not ours alters what is shown, in the row";
    private const string TriggersWereOffError = "the row was changed while our triggers were missing or off, and is put back: write it again";
    private const int RenameBatchSize = 20_000;
}
