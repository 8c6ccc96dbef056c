using System.Data;
using System.Data.Common;
using Hhs.Sql.Kept;
using Microsoft.Data.Sqlite;

namespace Hhs.Sql.Sqlite;

/// <summary>SQLite file with tables that show objects.</summary>
internal sealed class SqliteTables : TablesDatabase
{
    private readonly string _path;
    private readonly SqliteConnection _database;
    private string _journal = "";   // how the file was written before us; empty if there was none

    private SqliteTables(string path)
    {
        _path = Path.GetFullPath(path);
        _database = new(new SqliteConnectionStringBuilder { DataSource = _path, Pooling = false }.ToString());
    }

    /// <summary>Opens a file, which is made if there is none.</summary>
    /// <exception cref="SqliteException">It is no database, or cannot be written.</exception>
    public static SqliteTables Open(string path)
    {
        var file = new SqliteTables(path);
        try
        {
            file.Connect();
            return file;
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    private void Connect()
    {
        bool isNew = !File.Exists(_path);
        _database.Open();
        _journal = isNew ? "" : _database.Texts("pragma journal_mode")[0];
        _database.Execute("pragma journal_mode = wal");   // who reads goes on while we write
        _database.Execute("pragma synchronous = normal");
        _database.Execute("pragma secure_delete = on");   // what is dropped can be private, and would stay in free pages
        _database.Execute(Begin);
        if (_database.Texts("select name from pragma_table_info('hhs_tables') where name = 'part'").Count == 0) _database.Execute(Later);
    }

    /// <inheritdoc/>
    public override DbConnection Connection => _database;

    /// <inheritdoc/>
    public override bool Reconnect()
    {
        if (_database.State == ConnectionState.Open && File.Exists(_path)) return false;
        _database.Close();
        Connect();
        return true;
    }

    /// <inheritdoc/>
    /// <remarks>It makes no file where somebody has deleted ours: an empty one would be taken for it.</remarks>
    public override SqliteConnection Another()
    {
        var other = new SqliteConnection(new SqliteConnectionStringBuilder(_database.ConnectionString) { Mode = SqliteOpenMode.ReadWrite }.ToString());
        other.Open();
        return other;
    }

    /// <inheritdoc/>
    public override string NameOf(string name) => SqliteCells.NameOf(_database, name);

    /// <inheritdoc/>
    public override bool Has(string table) => _database.Texts("select name from sqlite_master where name = @p0 collate nocase", table).Count > 0;

    /// <inheritdoc/>
    public override IRowWriter Writer(string table, IReadOnlyList<TableColumn> known) => new SqliteWriter(_database, table, known);

    /// <inheritdoc/>
    public override void Guard(TableNote note, RowKind kind) => new SqliteTriggers(_database, note, kind).Make();

    /// <inheritdoc/>
    public override bool IsGuarded(string table) => SqliteTriggers.Of(_database, table).Count > 0;

    /// <inheritdoc/>
    public override CellValue Read(TableColumn column, object value) => SqliteCells.Read(column, value);

    /// <inheritdoc/>
    public override string? WordsOf(DbException failure) =>
        failure is SqliteException { SqliteErrorCode: not Full } sqlite ? MemoryTables.WordsOf(sqlite) : null;

    /// <inheritdoc/>
    protected override string NewView => $"drop view if exists {Dangling.View}; create view";

    /// <inheritdoc/>
    protected override IEnumerable<string> Own => [.. base.Own, "table hhs_own", "table hhs_together"];

    /// <inheritdoc/>
    protected override void Restore()
    {
        if (_journal.Length > 0) _database.Execute($"pragma journal_mode = {_journal}");
        // One that has been there for a while is somebody's, who can have put another in its place.
        else if (!HasShown && _database.Texts("select name from sqlite_master").Count == 0)
        {
            _database.Close();
            File.Delete(_path);
        }
    }

    /// <inheritdoc/>
    public override async Task WriteAsync(Func<Task> work)
    {
        using var all = _database.BeginTransaction(deferred: false);
        _database.Execute("insert into hhs_own values (1); delete from hhs_together");
        await work().ConfigureAwait(false);
        _database.Execute("delete from hhs_own");
        await all.CommitAsync().ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public override async Task<string> TransactAsync(Func<DbConnection, Task> write, CancellationToken cancel)
    {
        using var other = Another();
        using var all = other.BeginTransaction(deferred: false);
        other.Execute("insert into hhs_together values ('begin')");
        string together = other.Texts("select substr(what, 2) from hhs_together")[0];
        await write(other).ConfigureAwait(false);
        other.Execute("insert into hhs_together values ('end')");
        await all.CommitAsync(cancel).ConfigureAwait(false);
        return together;
    }

    /// <inheritdoc/>
    /// <remarks>SQLite tells nobody.</remarks>
    public override async Task WatchAsync(Action told, CancellationToken end)
    {
        using var other = Another();
        using var wal = new FileSystemWatcher(Path.GetDirectoryName(_path)!, Path.GetFileName(_path) + "-wal");
        wal.Changed += (_, _) => told();
        try
        {
            wal.EnableRaisingEvents = true;
        }
        catch (IOException)   // the system has no more room for watchers: the look each second is enough
        {
        }
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
        for (string known = ""; await timer.WaitForNextTickAsync(end).ConfigureAwait(false);)
        {
            if (!File.Exists(_path))
            {
                told();
                return;
            }
            string now = other.Texts("select cast(data_version as text) from pragma_data_version")[0];
            if (now != known) told();
            known = now;
        }
    }

    private const int Full = 13;

    // What files of earlier versions lack. Triggers cannot see transactions, so people say where one begins and ends: as long as hhs_together has a row,
    // edits have what is in it. Without an end it has '?' in front.
    private const string Later = """
        alter table hhs_tables add column part text;
        alter table hhs_tables add column refers text;
        alter table hhs_edits add column together text;
        alter table hhs_refused add column together text;
        create table hhs_together (what text);
        create trigger hhs_together_said before insert on hhs_together
            when new.what is not 'begin' and (new.what is not 'end' or not exists (select 1 from hhs_together)) begin
            select raise(abort, 'hhs_together takes ''begin'', and then ''end''');
        end;
        create trigger hhs_together_begun after insert on hhs_together when new.what = 'begin' begin
            delete from hhs_together where rowid <> new.rowid;
            update hhs_together set what = '?' || lower(hex(randomblob(8)));
        end;
        create trigger hhs_together_ended after insert on hhs_together when new.what = 'end' begin
            update hhs_edits set together = substr(together, 2) where together = (select what from hhs_together where rowid <> new.rowid);
            delete from hhs_together;
        end;
        create trigger hhs_together_edited after insert on hhs_edits when exists (select 1 from hhs_together) begin
            update hhs_edits set together = (select what from hhs_together) where number = new.number;
        end;
        """;

    // Values are kept as they are, since SQLite's JSON functions cut numbers. hhs_own has a row while we write, which nobody else sees.
    private const string Begin = """
        create table if not exists hhs_tables
            (name text primary key, object text not null, version text, at text, columns text not null, trouble text, is_written integer not null);
        create table if not exists hhs_edits
            (number integer primary key, id text default (lower(hex(randomblob(16)))), source text, what text, key text, is_taken integer);
        create table if not exists hhs_cells (edit integer, name text, value, primary key (edit, name)) without rowid;
        create table if not exists hhs_conflicts (source text, key text, field text, shown text, other text, author text);
        create table if not exists hhs_refused (number integer primary key, source text, key text, what text, reason text, at text);
        create table if not exists hhs_own (is_writing integer);
        """;
}
