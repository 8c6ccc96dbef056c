using System.Data.Common;
using Hhs.Actors.Node;

namespace Hhs.Sql.Kept;

/// <summary>Database with tables that show objects, beside whatever else people keep there.</summary>
/// <remarks>After each commit a table is its object at the version in <c>hhs_tables</c>, plus its edits in <c>hhs_edits</c>.</remarks>
internal abstract class TablesDatabase : IDisposable
{
    /// <summary>Our connection to it.</summary>
    public abstract DbConnection Connection { get; }

    /// <summary>What became of edits in the transaction that is under way.</summary>
    public List<Fate> Settled { get; } = [];

    /// <summary>The most edits of a table that are read at once.</summary>
    public int EditsAtOnce { get; set; } = 5_000;

    /// <summary>Told after each step of a round. Tests end the round there.</summary>
    public Action<RoundStep>? Stepped { get; set; }

    /// <summary>Whether its columns have types.</summary>
    public abstract bool HasTypes { get; }

    /// <summary>Connects again where the server was away or the file was deleted, and makes what is missing of our own tables.</summary>
    /// <exception cref="DbException">It is still away.</exception>
    public abstract void Connect();

    /// <summary>Connects a new one, and disposes of it if that fails.</summary>
    protected static T Connected<T>(T database) where T : TablesDatabase
    {
        try
        {
            database.Connect();
            return database;
        }
        catch
        {
            database.Dispose();
            throw;
        }
    }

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

    /// <summary>Gives a typed table that is there the columns of its note. Those that had another type are empty then. Guard it afterwards.</summary>
    public abstract void Declare(TableNote note);

    /// <summary>Makes the triggers that note what others write to a table, or refuse it, in the place of those that it has.</summary>
    public abstract void Guard(TableNote note);

    /// <summary>Whether a table has all of them, and each is enabled.</summary>
    public abstract bool IsGuarded(TableNote note);

    /// <summary>Whether a table has any of them. One without is the user's own.</summary>
    public abstract bool IsOurs(string table);

    /// <summary>Whether a table has triggers or foreign keys of the user.</summary>
    public abstract bool HasOtherTriggers(string table);

    /// <summary>A number that grows by one with each row of a table that our connection writes, also by way of a trigger.</summary>
    public abstract long Touched(string table);

    /// <summary>The number of a table's indexes by which a statement can delete a row without a trigger.</summary>
    public virtual int OtherUniqueIndexes(string table) => 0;

    /// <summary>Has our triggers ignore one table until the commit, or until another one is named. A cascade into another table is an edit there.</summary>
    public abstract void Silence(string table);

    /// <summary>Makes the edits durable that we can see. Else a power cut could take one that the object has already.</summary>
    public virtual void Flush()
    {
    }

    /// <summary>A table with the columns key and value, from a parameter that is a JSON object of texts.</summary>
    public abstract string Pairs(string parameter);

    /// <summary>What an object is to hold that has a value there, or why it cannot.</summary>
    public abstract CellValue Read(TableColumn column, object value);

    /// <summary>Does something that nobody else writes between, all of it or nothing.</summary>
    public abstract Task WriteAsync(Func<Task> work);

    /// <summary>The same for work that waits for nothing.</summary>
    public Task WriteAsync(Action work) => WriteAsync(() =>
    {
        work();
        return Task.CompletedTask;
    });

    /// <summary>Has a program write over a connection of its own, all of it or nothing. It is told what its edits have in common.</summary>
    public abstract Task TransactAsync(Func<DbConnection, string, Task> write, CancellationToken cancel);

    /// <summary>Tells of edits by other programs until it is cancelled.</summary>
    public abstract Task WatchAsync(Action told, CancellationToken end);

    /// <summary>What its complaint means to people; null for one that is none of ours or theirs, such as a full disk.</summary>
    public abstract string? WordsOf(DbException failure);

    /// <summary>Does a part of a transaction, all of it or nothing; answers why it could not be done, or null.</summary>
    public async Task<string?> TryAsync(Func<Task> work)
    {
        Connection.Execute("savepoint one");
        var (settled, why) = (Settled.Count, (string?)null);
        try
        {
            await work().ConfigureAwait(false);
        }
        catch (Exception failure) when ((why = WhyNot(failure)) is not null)
        {
            Connection.Execute("rollback to savepoint one");
            Settled.RemoveRange(settled, Settled.Count - settled);
        }
        Connection.Execute("release savepoint one");
        return why;
    }

    /// <summary>Writes the note of a table that is new, or has other settings.</summary>
    public void Note(TableNote table)
    {
        string? dangling = Dangling.In(TableNote.In(Connection));
        table.Write(Connection);
        ShowDangling(dangling);
        HasShown = true;
        if (table.IsTyped) KeepReleasedOut();
    }

    /// <summary>Has the database refuse release 3dc5460f, which would store cells as they are spelled, and forget the types.</summary>
    /// <remarks>That release marks edits before it takes them, and deletes a note to write it.</remarks>
    protected virtual void KeepReleasedOut()
    {
        KeepOut("hhs_typed_edits", "before update of is_taken on hhs_edits", "new.is_taken = 1");
        KeepOut("hhs_typed_notes", "before delete on hhs_tables", $"old.columns like '%\"{nameof(TableColumn.Typed)}\":{{%'");
    }

    /// <summary>Makes a trigger on one of our own tables that refuses a statement, if it is not there.</summary>
    protected abstract void KeepOut(string name, string at, string when);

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

    /// <summary>Takes a table away, with what was said of it. A table of the user with that name stays.</summary>
    public void Drop(string table)
    {
        string? dangling = Dangling.In(TableNote.In(Connection));
        Connection.Execute("update hhs_tables set columns = '[]' where name = @p0", table);   // a trigger keeps the note of a typed table
        Connection.Execute("delete from hhs_tables where name = @p0", table);
        ShowDangling(dangling);
        Silence(table);
        if (IsOurs(table)) Connection.Execute($"drop table {SqlText.Quoted(table)}");
        if (IsOurs(ObjectRows.Values)) Connection.Execute($"delete from {ObjectRows.Values} where name = @p0", table);
        Connection.Execute("delete from hhs_conflicts where source = @p0", table);
        Edits.Finish(Connection, table);
    }

    /// <summary>Takes away all that we have made there, and leaves the rest as it was, if no object is shown any more.</summary>
    public void Leave()
    {
        if (TableNote.In(Connection).Count > 0) return;
        using var all = Connection.BeginTransaction();
        if (TableNote.In(Connection).Count > 0) return;
        Connection.Execute($"drop view if exists {Dangling.View}");
        if (IsOurs(ObjectRows.Values)) Connection.Execute($"drop table {ObjectRows.Values}");
        foreach (string own in Own) Connection.Execute($"drop {own}");
        all.Commit();
        HasLeft = true;
    }

    /// <summary>Whether nothing of ours is there any more.</summary>
    protected bool HasLeft { get; private set; }

    /// <summary>Our own tables that every database has.</summary>
    protected static readonly IReadOnlyList<string> OwnTables = ["hhs_edits", "hhs_tables", "hhs_cells", "hhs_conflicts", "hhs_refused"];

    /// <summary>What we have made there besides the tables of objects.</summary>
    protected abstract IEnumerable<string> Own { get; }

    /// <summary>The columns that our own tables lack in databases of earlier releases. All are texts.</summary>
    protected static readonly IReadOnlyList<(string Table, string Column)> LaterColumns =
    [
        ("hhs_edits", "together"), ("hhs_refused", "together"),
        ("hhs_tables", "part"), ("hhs_tables", "refers"), ("hhs_tables", "keeper"), ("hhs_tables", "kind"), ("hhs_tables", "owed"),
    ];

    /// <summary>The statement that follows when one of our own tables was missing: edits may have been lost with it.</summary>
    protected const string CompareAll = "update hhs_tables set owed = 'Rows' where owed = 'Nothing'";

    public virtual void Dispose() => Connection.Dispose();

    // A row of which we make a mistake must not keep all others waiting.
    private string? WhyNot(Exception failure) => failure switch
    {
        DbException sql => WordsOf(sql),
        HhsException => failure.Message,
        OperationCanceledException or ObjectDisposedException => null,   // the node ends
        _ => $"this is a bug in hhs, please report it: {failure.GetType().Name}: {failure.Message}",
    };
}

/// <summary>Step of a round that is done.</summary>
internal enum RoundStep
{
    /// <summary>Nobody else writes.</summary>
    Locked,

    /// <summary>The waiting edits are on the disk.</summary>
    Flushed,

    /// <summary>An object has answered some edits.</summary>
    Written,

    /// <summary>The tables of an object are written.</summary>
    Shown,

    /// <summary>Others can write again.</summary>
    Committed,
}
