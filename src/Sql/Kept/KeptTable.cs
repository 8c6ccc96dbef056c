using System.Data.Common;
using Hhs.Actors.Node;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types.Sequence;

namespace Hhs.Sql.Kept;

/// <summary>A table that shows an object, and how it comes from one version to the next.</summary>
/// <param name="database">Where it is.</param>
/// <param name="note">What is said of it there.</param>
internal sealed class KeptTable(TablesDatabase database, TableNote note)
{
    /// <summary>Number of rows that were written when all were looked at.</summary>
    public int Changed { get; private set; }

    /// <summary>Writes the rows that are not as the object held them at the version that the table shows.</summary>
    public async Task CheckAsync(ObjectHandle source, CancellationToken cancel)
    {
        if (await RowsAsync(source, cancel).ConfigureAwait(false) is { } rows) await CheckAsync(rows, cancel).ConfigureAwait(false);
        else Show(await ObjectRows.ValueOfAsync(source.At(note.Version!), cancel).ConfigureAwait(false), note.Version!);
    }

    /// <summary>The same for a member of a space.</summary>
    public Task CheckAsync(IObjectRows rows, CancellationToken cancel) => ReplaceAsync(rows, note.Version!, cancel);

    /// <summary>Brings in what has changed; answers what is to be said of it from now on.</summary>
    /// <exception cref="HhsException">The object cannot be read, or lacks the version that the table shows.</exception>
    /// <exception cref="DbException">Something that people have added to the table stands against it.</exception>
    public async Task<TableNote> FollowAsync(ObjectHandle source, CancellationToken cancel)
    {
        if (await RowsAsync(source, cancel).ConfigureAwait(false) is not { } rows) return await FollowValueAsync(source, cancel).ConfigureAwait(false);
        if (note.Version is { } shown) return await MoveAsync(rows, shown, null, false, cancel).ConfigureAwait(false);
        return await ReplaceAsync(rows, (await source.StatusAsync(cancel).ConfigureAwait(false)).Frontier, cancel).ConfigureAwait(false);
    }

    /// <summary>The same for a member of a space, from the version that the table shows to another one.</summary>
    public Task<TableNote> FollowAsync(IObjectRows rows, Position at, CancellationToken cancel) =>
        note.Version is { } shown ? MoveAsync(rows, shown, at, false, cancel) : ReplaceAsync(rows, at, cancel);

    /// <summary>Writes what people have edited there to the object; answers what is to be said of the table from now on.</summary>
    /// <exception cref="HhsException">It cannot be stored now.</exception>
    public async Task<TableNote> TakeAsync(ObjectHandle source, CancellationToken cancel)
    {
        var edits = Edits.Of(database, note);
        if (edits.Count == 0) return note;
        var shown = note.Version ?? (await source.StatusAsync(cancel).ConfigureAwait(false)).Frontier;
        if (await RowsAsync(source, cancel).ConfigureAwait(false) is not { } rows)
            return await TakeValueAsync(source, edits, shown, cancel).ConfigureAwait(false);
        bool arePlain = note.Columns.Select(column => column.Property).Except(rows.Columns).SequenceEqual([Value]);
        var (at, refused) = await WriteAsync(source, rows.Kind, arePlain, shown, edits, cancel).ConfigureAwait(false);
        Edits.Settle(database, edits, refused);
        Edits.Finish(database.Connection, note.Name);
        using (var writer = database.Writer(note.Name, note.Columns))
        {
            var provisional = edits.Where(edit => edit.What == "insert" && rows.Kind is RowKind.Log or RowKind.Set);
            foreach (var edit in provisional) writer.Write(new(edit.Key, null));
            writer.Finish();
        }
        return await MoveAsync(rows, shown, at, refused.Count > 0 || note.Version is null, cancel).ConfigureAwait(false);
    }

    private static async Task<(Position At, IReadOnlyList<(Edit Edit, string Why)> Refused)> WriteAsync(
        ObjectHandle source, RowKind kind, bool arePlain, Position shown, IReadOnlyList<Edit> edits, CancellationToken cancel)
    {
        if (source.TypeId == SequenceType.Id)
        {
            var placed = new SequenceEdits(source, arePlain, shown);
            return (await placed.WriteAsync(edits, cancel).ConfigureAwait(false), placed.Refused);
        }
        var taken = new ObjectEdits(source, kind, arePlain, shown);
        return (await taken.WriteAsync(edits, cancel).ConfigureAwait(false), taken.Refused);
    }

    // A sequence was one value in earlier versions, and is still where it was added by one.
    private async Task<IObjectRows?> RowsAsync(ObjectHandle source, CancellationToken cancel) =>
        note.Columns is [{ Property: "name" }, ..] ? null : await ObjectRows.OfAsync(source, cancel).ConfigureAwait(false);

    private async Task<TableNote> MoveAsync(IObjectRows rows, Position from, Position? until, bool isWrong, CancellationToken cancel)
    {
        var (changed, at) = await rows.SinceAsync(from, until, cancel).ConfigureAwait(false);
        if (changed is null || isWrong || IsBegun(rows)) return await ReplaceAsync(rows, at, cancel).ConfigureAwait(false);
        using var writer = database.Writer(note.Name, note.Columns);
        foreach (var row in changed) writer.Write(row);
        writer.Finish();
        await NoteDisputedAsync(rows, [.. changed.Select(row => row.Key)], at, cancel).ConfigureAwait(false);
        return Noted(rows, writer, at);
    }

    // Rows that stay as they are are not written, so this costs little more than to read them.
    private async Task<TableNote> ReplaceAsync(IObjectRows rows, Position at, CancellationToken cancel)
    {
        using var writer = database.Writer(note.Name, note.Columns);
        writer.Changed = _ => Changed++;
        bool isOpen = note.Version is null || IsBegun(rows);
        if (isOpen) writer.Open(rows.Columns);
        if (isOpen && writer.LooksFirst) await foreach (var row in rows.AllAsync(at, cancel).ConfigureAwait(false)) writer.Look(row);
        var keys = new HashSet<string>(StringComparer.Ordinal);
        await foreach (var row in rows.AllAsync(at, cancel).ConfigureAwait(false))
        {
            writer.Write(row);
            keys.Add(row.Key);
        }
        // Else nobody could write the first row there, and who asks for what is in an empty set would hear of a mistake.
        if (isOpen && (note.IsWritten || rows.Kind == RowKind.Set) && writer.Columns.Count == rows.Columns.Count) writer.Open([Value]);
        writer.Finish();
        var there = database.Connection.Texts($"select {SqlText.Quoted(writer.Columns[0].Name)} from {SqlText.Quoted(note.Name)}");
        foreach (string gone in there.Where(key => !keys.Contains(key))) writer.Write(new(gone, null));
        writer.Finish();
        await NoteDisputedAsync(rows, null, at, cancel).ConfigureAwait(false);
        return Noted(rows, writer, at);
    }

    // One that was empty gets its columns from the first rows that come.
    private bool IsBegun(IObjectRows rows) => note.Columns.Skip(rows.Columns.Count).All(column => column.Property == Value)
        && (note.Columns.Count == rows.Columns.Count || database.Connection.Texts($"select 'yes' from {SqlText.Quoted(note.Name)} limit 1").Count == 0);

    private async Task NoteDisputedAsync(IObjectRows rows, IReadOnlyList<string>? keys, Position at, CancellationToken cancel)
    {
        var known = database.Connection.Texts("select key from hhs_conflicts where source = @p0", note.Name).ToHashSet(StringComparer.Ordinal);
        foreach (string key in keys is null ? known : known.Intersect(keys))
            database.Connection.Execute("delete from hhs_conflicts where source = @p0 and key = @p1", note.Name, key);
        foreach (var (key, property, shown, other, author) in await rows.DisputedAsync(keys, at, cancel).ConfigureAwait(false))
        {
            database.Connection.Execute("insert into hhs_conflicts (source, key, field, shown, other, author) values (@p0, @p1, @p2, @p3, @p4, @p5)",
                note.Name, key, property, shown, other, author);
        }
    }

    private TableNote Noted(IObjectRows rows, IRowWriter writer, Position at)
    {
        var now = note with { Version = at, Columns = writer.Columns, Trouble = null };
        if (note.Version is null || writer.Columns.Count != note.Columns.Count) database.Guard(now, rows.Kind);
        return now;
    }

    private async Task<TableNote> FollowValueAsync(ObjectHandle source, CancellationToken cancel)
    {
        var at = (await source.StatusAsync(cancel).ConfigureAwait(false)).Frontier;
        return Show(await ObjectRows.ValueOfAsync(source, cancel).ConfigureAwait(false), at);
    }

    private async Task<TableNote> TakeValueAsync(ObjectHandle source, IReadOnlyList<Edit> edits, Position shown, CancellationToken cancel)
    {
        var (at, why) = await ValueEdits.WriteAsync(source, shown, edits, cancel).ConfigureAwait(false);
        Edits.Settle(database, edits, why is null ? [] : [.. edits.Select(edit => (edit, why))]);
        Edits.Finish(database.Connection, note.Name);
        // A later edit stands on what was there, until it is taken as well.
        if (Edits.Any(database.Connection, note.Name)) return note with { Version = at };
        return Show(await ObjectRows.ValueOfAsync(source.At(at), cancel).ConfigureAwait(false), at);
    }

    /// <summary>Shows an object that is one value: texts, counters and registers share a table.</summary>
    public TableNote Show(Literal? value, Position at)
    {
        TableColumn[] columns = [new("name", "name", ColumnValues.Texts) { Role = ColumnRole.Key }, new("value", "value") { Role = ColumnRole.Item }];
        bool isThere = database.Has(ObjectRows.Values);
        using var writer = database.Writer(ObjectRows.Values, isThere ? columns : []);
        if (!isThere) writer.Open(["name", "value"]);
        writer.Changed = _ => Changed++;
        writer.Write(RowOf.Single(note.Name, value));
        writer.Finish();
        if (!isThere || note.Version is null || note.Columns.Count == 0) database.Guard(new(ObjectRows.Values, default) { Columns = columns }, RowKind.Value);
        return note with { Version = at, Columns = columns, Trouble = null };
    }

    private const string Value = "value";
}
