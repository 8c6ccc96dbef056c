using System.Data.Common;

namespace Hhs.Sql.Kept;

/// <summary>Database with tables that show objects, beside whatever else people keep there.</summary>
/// <remarks>
/// Each table changes together with the note of the version that it shows. So whoever is killed, comes late or works on the same one goes on from there.
/// </remarks>
internal abstract class TablesDatabase : IDisposable
{
    /// <summary>Our connection to it.</summary>
    public abstract DbConnection Connection { get; }

    /// <summary>What became of edits in the transaction that is under way.</summary>
    public List<TableEdit> Settled { get; } = [];

    /// <summary>Connects again where the server was away, or somebody has deleted the file; answers whether that was so.</summary>
    /// <exception cref="DbException">It is still away.</exception>
    public abstract bool Reconnect();

    /// <summary>Another connection to it, for somebody else.</summary>
    public abstract DbConnection Another();

    /// <summary>A name of an object or property as SQL takes it there without quotes.</summary>
    public abstract string NameOf(string name);

    /// <summary>Whether it has something of that name.</summary>
    public abstract bool Has(string table);

    /// <summary>Writer of a table.</summary>
    /// <param name="table">Its name.</param>
    /// <param name="known">Its columns; none where they follow from its rows.</param>
    public abstract IRowWriter Writer(string table, IReadOnlyList<TableColumn> known);

    /// <summary>Makes the triggers that note what others write to a table, or refuse it, in the place of those that it has.</summary>
    public abstract void Guard(TableNote note, RowKind kind);

    /// <summary>Whether a table has any of them.</summary>
    public abstract bool IsGuarded(string table);

    /// <summary>What an object is to hold that has a value there, or why it cannot.</summary>
    public abstract CellValue Read(TableColumn column, object value);

    /// <summary>Does something that nobody else writes between, all of it or nothing.</summary>
    public abstract Task WriteAsync(Func<Task> work);

    /// <summary>Has somebody write over a connection of his own, all of it or nothing; answers what his edits have in common.</summary>
    public abstract Task<string> TransactAsync(Func<DbConnection, Task> write, CancellationToken cancel);

    /// <summary>Tells of edits by other programs until it is cancelled.</summary>
    public abstract Task WatchAsync(Action told, CancellationToken end);

    /// <summary>What its complaint means to people; null for one that is none of ours or theirs, such as a full disk.</summary>
    public abstract string? WordsOf(DbException failure);

    /// <summary>Notes a table that is to show an object.</summary>
    /// <returns>False if the name is another's: people's own, or that of another object.</returns>
    public bool TryAdd(TableNote table)
    {
        if (TableNote.In(Connection).FirstOrDefault(note => note.Name == table.Name) is { } known)
        {
            if ((known.Object, known.Part) != (table.Object, table.Part)) return false;
            var refers = table.Refers.Count > 0 ? table.Refers : known.Refers;
            if (known.IsWritten == table.IsWritten && refers.OrderBy(each => each.Key).SequenceEqual(known.Refers.OrderBy(each => each.Key))) return true;
            string? dangling = Dangling.In(TableNote.In(Connection));
            (known with { Version = null, IsWritten = table.IsWritten, Refers = refers }).Write(Connection);
            ShowDangling(dangling);
            return true;
        }
        if (Has(table.Name)) return false;
        table.Write(Connection);
        return HasShown = true;
    }

    /// <summary>Whether it has been given a table since we opened it.</summary>
    protected bool HasShown { get; private set; }

    /// <summary>Has the view of references that lead nowhere be about the tables that there are now.</summary>
    /// <param name="before">What it was about.</param>
    public void ShowDangling(string? before)
    {
        string? now = Dangling.In(TableNote.In(Connection));
        if (now != before) Connection.Execute($"{NewView} {Dangling.View} as {now ?? Dangling.Nothing}");
    }

    /// <summary>How the statement begins that makes that view, in the place of the one there was.</summary>
    protected abstract string NewView { get; }

    /// <summary>Takes a table away, with what was said of it.</summary>
    public void Drop(string table)
    {
        string? dangling = Dangling.In(TableNote.In(Connection));
        Connection.Execute("delete from hhs_tables where name = @p0", table);
        ShowDangling(dangling);
        Connection.Execute($"drop table if exists {SqlText.Quoted(table)}");
        if (Has(ObjectRows.Values)) Connection.Execute($"delete from {ObjectRows.Values} where name = @p0", table);
        Connection.Execute("delete from hhs_conflicts where source = @p0", table);
        Edits.Finish(Connection, table, all: true);
    }

    /// <summary>Takes away all that we have made there, and leaves the rest as it was, if no object is shown any more.</summary>
    public void Leave()
    {
        using (var all = Connection.BeginTransaction())
        {
            if (TableNote.In(Connection).Count > 0) return;
            foreach (string own in Own) Connection.Execute($"drop {own}");
            all.Commit();
        }
        Restore();
    }

    /// <summary>What we have made there besides the tables of objects.</summary>
    protected virtual IEnumerable<string> Own =>
    [
        $"view if exists {Dangling.View}", $"table if exists {ObjectRows.Values}", "table hhs_tables", "table hhs_edits", "table hhs_cells",
        "table hhs_conflicts", "table hhs_refused",
    ];

    /// <summary>Puts back what else was changed for us.</summary>
    protected virtual void Restore()
    {
    }

    public void Dispose() => Connection.Dispose();
}
