using System.Data;
using System.Data.Common;
using Hhs.Actors.Journal;
using Hhs.Sql.Kept;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace Hhs.Sql.Sqlite;

/// <summary>SQLite file with tables that show objects.</summary>
/// <remarks>
/// It is in WAL mode while we have it open, so readers go on while we write. Afterwards it has the mode that it had before:
/// a user who may only read cannot open a file in WAL mode that nobody else has open.
/// </remarks>
internal sealed class SqliteTables : TablesDatabase
{
    private readonly string _path;
    private readonly SqliteConnection _database;
    private string? _journal;   // the mode that it is to have after us; null for WAL
    private bool _isNew;
    private (string Table, long Rows) _touched = ("", 0);

    private SqliteTables(string path)
    {
        _path = Path.GetFullPath(path);
        _database = new(new SqliteConnectionStringBuilder { DataSource = _path, Pooling = false }.ToString());
    }

    /// <summary>Opens a file, which is made if there is none.</summary>
    /// <exception cref="SqliteException">It is no database, or cannot be written.</exception>
    public static SqliteTables Open(string path) => Connected(new SqliteTables(path));

    /// <inheritdoc/>
    public override DbConnection Connection => _database;

    /// <inheritdoc/>
    public override bool HasTypes => false;

    /// <inheritdoc/>
    public override void Connect()
    {
        if (!File.Exists(_path)) _database.Close();
        if (_database.State != ConnectionState.Open)
        {
            (_isNew, _journal) = (!File.Exists(_path), null);
            _database.Open();
            // What is dropped can be private, and would stay in free pages.
            _database.Execute("pragma busy_timeout = 250; pragma synchronous = normal; pragma secure_delete = on");
            if (Has("hhs_file")) _journal = _database.Texts("select journal from hhs_file") is [var owed, ..] ? owed : null;
            else if (Has("hhs_tables") && _database.Texts(OthersTables).Count == 0) _journal = "delete";   // an earlier release has made the file
        }
        string mode = _database.Texts("pragma journal_mode")[0];
        if (mode == "wal" && IsWhole) return;
        if (mode != "wal") _journal = mode;
        _database.Execute("pragma journal_mode = wal");
        using var all = _database.BeginTransaction(deferred: false);
        bool isWhole = IsWhole;
        _database.Execute(Tables);
        foreach (var (table, column) in LaterColumns)
        {
            if (_database.Texts("select name from pragma_table_info(@p0) where name = @p1", table, column).Count == 0)
                _database.Execute($"alter table {table} add column {column} text");
        }
        if (!isWhole) _database.Execute($"{Together} {CompareAll}");
        _database.Execute("delete from hhs_file; insert into hhs_file select @p0 where @p0 is not null", _journal);
        all.Commit();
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
    public override void Declare(TableNote note) => SqliteTypes.Declare(_database, note.Name, note.Declared);

    /// <inheritdoc/>
    /// <remarks>Its repair writes rows and no note. It turns our triggers off first.</remarks>
    protected override void KeepReleasedOut()
    {
        base.KeepReleasedOut();
        KeepOut("hhs_typed_rows", "before insert on hhs_own", "new.is_writing = 1");
    }

    /// <inheritdoc/>
    protected override void KeepOut(string name, string at, string when) => _database.Execute(
        $"create trigger if not exists {name} {at} when {when} begin select raise(abort, {TableRules.Text(TableRules.NeedsNewerRelease)}); end");

    /// <inheritdoc/>
    public override void Guard(TableNote note) => new SqliteTriggers(_database, note).Make();

    /// <inheritdoc/>
    public override bool IsGuarded(TableNote note) =>
        new SqliteTriggers(_database, note).AreThere && _database.Texts("select 'off' from hhs_own where is_writing = 1").Count == 0;

    /// <inheritdoc/>
    public override bool IsOurs(string table) => SqliteTriggers.Of(_database, table).Count > 0;

    /// <inheritdoc/>
    public override bool HasOtherTriggers(string table) => _database.Texts("select name from sqlite_master where type = 'trigger' "
        + "and tbl_name = @p0 collate nocase and substr(name, 1, 4) <> 'hhs_' union all select 'key' from pragma_foreign_key_list(@p0)", table).Count > 0;

    /// <inheritdoc/>
    public override long Touched(string table)
    {
        _touched.Table = table;
        raw.sqlite3_update_hook(_database.Handle, (object _, int _, string _, string of, long _) => _touched.Rows += of == _touched.Table ? 1 : 0, null);
        return _touched.Rows;
    }

    /// <inheritdoc/>
    public override int OtherUniqueIndexes(string table) =>
        _database.Texts("select name from pragma_index_list(@p0) where \"unique\" and origin <> 'pk'", table).Count;

    /// <inheritdoc/>
    public override void Silence(string table) => _database.Execute("delete from hhs_own; insert into hhs_own values (@p0)", table);

    /// <inheritdoc/>
    /// <remarks>Other programs may commit without a flush. SQLite has no locks on this file, which a second handle would release.</remarks>
    public override void Flush()
    {
        string path = _database.DataSource + "-wal";
        if (!File.Exists(path)) return;   // the file system has no WAL mode, and each commit is flushed
        using (var wal = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete))
            FileFlush.Flush(wal, path);
        Stepped?.Invoke(RoundStep.Flushed);
    }

    /// <inheritdoc/>
    public override string Pairs(string parameter) => $"json_each({parameter})";

    /// <inheritdoc/>
    public override CellValue Read(TableColumn column, object value) => SqliteCells.Read(column, value);

    /// <inheritdoc/>
    public override string? WordsOf(DbException failure) =>
        failure is SqliteException { SqliteErrorCode: not Full } sqlite ? MemoryTables.WordsOf(sqlite) : null;

    /// <inheritdoc/>
    protected override string NewView => $"drop view if exists {Dangling.View}; create view";

    /// <inheritdoc/>
    protected override IEnumerable<string> Own => OwnTables.Concat(OnlyHere).Select(table => $"table {table}");

    /// <inheritdoc/>
    public override void Dispose()
    {
        // One that has been there for a while is somebody's, who can have put another in its place.
        bool isOpen = _database.State == ConnectionState.Open && File.Exists(_path), isUnused = isOpen && HasLeft && _isNew && !HasShown;
        try
        {
            isUnused = isUnused && _database.Texts("select name from sqlite_master").Count == 0;
            if (isOpen) RestoreMode();
        }
        catch (SqliteException)   // another program has it open, or it is no database: hhs_file keeps the mode for the next time
        {
        }
        base.Dispose();
        if (isUnused) File.Delete(_path);
    }

    private void RestoreMode()
    {
        _database.Execute($"pragma busy_timeout = {(HasLeft ? 1_000 : 0)}");
        // Commands of ADO.NET would wait for 30 seconds.
        bool isRestored = _journal is not null && raw.sqlite3_exec(_database.Handle, $"pragma journal_mode = {SqlText.Quoted(_journal)}") == raw.SQLITE_OK;
        if (HasLeft) return;
        if (isRestored) raw.sqlite3_exec(_database.Handle, "delete from hhs_file");
        // A user who may only read needs the two files beside it.
        else if (raw.sqlite3_exec(_database.Handle, "select * from hhs_file; pragma wal_checkpoint(truncate)") == raw.SQLITE_OK)
            raw.sqlite3_db_config(_database.Handle, NoCheckpointOnClose, 1, out _);
    }

    private bool IsWhole => _database.Texts("select name from sqlite_master where type = 'table' union all select name from pragma_table_info('hhs_tables')")
        .ToHashSet(StringComparer.Ordinal).IsSupersetOf([.. OwnTables, .. OnlyHere, "refers", "owed"]);

    /// <inheritdoc/>
    public override async Task WriteAsync(Func<Task> work)
    {
        using var all = _database.BeginTransaction(deferred: false);
        _database.Execute("delete from hhs_together");
        await work().ConfigureAwait(false);
        _database.Execute("delete from hhs_own");
        await all.CommitAsync().ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public override async Task TransactAsync(Func<DbConnection, string, Task> write, CancellationToken cancel)
    {
        using var other = Another();
        using var all = other.BeginTransaction(deferred: false);
        other.Execute("insert into hhs_together values ('begin')");
        await write(other, other.Texts("select substr(what, 2) from hhs_together")[0]).ConfigureAwait(false);
        other.Execute("insert into hhs_together values ('end')");
        await all.CommitAsync(cancel).ConfigureAwait(false);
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

    private const int Full = 13, NoCheckpointOnClose = 1006;
    private const string OthersTables =
        "select name from sqlite_master where type = 'table' and name not like 'hhs%' and name not in (select name from hhs_tables)";
    private static readonly string[] OnlyHere = ["hhs_own", "hhs_together", "hhs_file"];

    // Triggers cannot see transactions, so people say where one begins and ends: as long as hhs_together has a row, edits have what is in it.
    // Without an end it has '?' in front.
    private const string Together = """
        create trigger if not exists hhs_together_said before insert on hhs_together
            when new.what is not 'begin' and (new.what is not 'end' or not exists (select 1 from hhs_together)) begin
            select raise(abort, 'hhs_together takes ''begin'', and then ''end''');
        end;
        create trigger if not exists hhs_together_begun after insert on hhs_together when new.what = 'begin' begin
            delete from hhs_together where rowid <> new.rowid;
            update hhs_together set what = '?' || lower(hex(randomblob(8)));
        end;
        create trigger if not exists hhs_together_ended after insert on hhs_together when new.what = 'end' begin
            update hhs_edits set together = substr(together, 2) where together = (select what from hhs_together where rowid <> new.rowid);
            delete from hhs_together;
        end;
        create trigger if not exists hhs_together_edited after insert on hhs_edits when exists (select 1 from hhs_together) begin
            update hhs_edits set together = (select what from hhs_together) where number = new.number;
        end;
        """;

    // Values are kept as they are, since SQLite's JSON functions cut numbers. hhs_own names the table that we write, and nobody else sees that.
    // Triggers of earlier releases fill hhs_cells without naming its columns, so it can get no more.
    private const string Tables = """
        create table if not exists hhs_tables
            (name text primary key, object text not null, version text, at text, columns text not null, trouble text, is_written integer not null);
        create table if not exists hhs_edits
            (number integer primary key, id text default (lower(hex(randomblob(16)))), source text, what text, key text, is_taken integer);
        create table if not exists hhs_cells (edit integer, name text, value, primary key (edit, name)) without rowid;
        create table if not exists hhs_conflicts (source text, key text, field text, shown text, other text, author text);
        create table if not exists hhs_refused (number integer primary key, source text, key text, what text, reason text, at text);
        create table if not exists hhs_own (is_writing integer);
        create table if not exists hhs_together (what text);
        create table if not exists hhs_file (journal text);
        """;
}
