using System.Text;
using Hhs.Actors.Journal;
using SQLitePCL;

namespace Hhs.Sqlite;

/// <summary>One SQLite connection with its prepared statements. It throws every SQLite error as a <see cref="JournalException"/>.</summary>
/// <remarks>
/// It calls SQLite's C interface directly, so binding a span does not allocate or box, and start-up does not load ADO.NET.
/// Closing leaves the write-ahead log unchanged, unless <see cref="EnableCheckpointOnClose"/> was called.
/// </remarks>
internal sealed class SqliteSession : IDisposable
{
    private readonly ISQLite3Provider _library;
    private readonly sqlite3 _handle;
    private readonly Lock _closing = new();
    private readonly Dictionary<string, SqliteStatement> _prepared = new(StringComparer.Ordinal);
    private readonly string _path;
    private bool? _isDeviceStore;

    internal SqliteSession(string path, SessionMode mode, int cacheKibibytes, bool salvage = false, bool immutable = false, StoreCipher? cipher = null)
    {
        _library = cipher is null ? SqliteLibrary.Load() : SqliteLibrary.LoadWithCipher();
        (_path, Cipher) = (path, cipher);
        int flags = mode switch
        {
            SessionMode.ReadOnly => raw.SQLITE_OPEN_READONLY,
            SessionMode.ReadWrite => raw.SQLITE_OPEN_READWRITE,
            _ => raw.SQLITE_OPEN_READWRITE | raw.SQLITE_OPEN_CREATE,
        };
        // Immutable mode lets a database on a read-only medium be opened. Otherwise SQLite must create its -wal and -shm files beside it.
        string name = immutable ? $"{new Uri(path).AbsoluteUri}?immutable=1" : path;
        if (immutable) flags |= raw.SQLITE_OPEN_URI;
        int code = _library.sqlite3_open_v2(utf8z.FromString(name), out nint connection, flags, default);
        _handle = SqliteHandles.Wrap<sqlite3>(connection);
        try
        {
            Check(code);
            Check(_library.sqlite3_busy_timeout(Handle, BusyMilliseconds));
            Check(_library.sqlite3_db_config(Handle, raw.SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, out _));
            // A database in memory takes no key.
            if (path != InMemory) cipher?.Apply(this, readsDamagedPages: salvage);
            // For salvaging, this pragma makes SQLite accept a file that is shorter than its header says. It must be set before the first read.
            if (salvage) Execute("PRAGMA writable_schema = 1");
            // Without these, a commit on macOS reaches only the drive's cache. They have no effect on other systems.
            Execute("PRAGMA fullfsync = 1; PRAGMA checkpoint_fullfsync = 1");
            // Backups and other copies need secure_delete too, because they may become a store.
            Execute($"PRAGMA secure_delete = ON; PRAGMA cache_size = -{cacheKibibytes}");
        }
        catch (JournalException)
        {
            Dispose();
            throw;
        }
    }

    private static utf8z MainSchema => utf8z.FromString("main");

    private sqlite3 Handle => _handle.IsClosed ? throw new ObjectDisposedException(nameof(SqliteSession)) : _handle;

    /// <summary>The key of the database, or null if it is not encrypted.</summary>
    internal StoreCipher? Cipher { get; }

    /// <summary>Whether the store has the tables for devices. The answer is cached, so ask only once the tables exist.</summary>
    internal bool IsDeviceStore => _isDeviceStore ??= SqliteSchema.IsDeviceStore(this);

    /// <summary>Whether the database cannot be written. SQLite opens a read-only file without an error, even for writing.</summary>
    internal bool IsReadOnly => _library.sqlite3_db_readonly(Handle, MainSchema) == 1;

    /// <summary>Whether this SQLite also overwrites the copy that a row leaves when it moves to another page. An app may bring an older one.</summary>
    internal bool WipesMovedRows => _library.sqlite3_libversion_number() >= 3_055_000;

    /// <summary>Gets the cached prepared statement for the SQL text, reset and ready for binding.</summary>
    internal SqliteStatement this[string sql]
    {
        get
        {
            if (!_prepared.TryGetValue(sql, out var statement))
            {
                Check(_library.sqlite3_prepare_v2(Handle, Encoding.UTF8.GetBytes(sql), out nint handle, out _));
                _prepared.Add(sql, statement = new(_library, SqliteHandles.Wrap<sqlite3_stmt>(handle), this));
            }
            statement.Reset();
            return statement;
        }
    }

    /// <summary>
    /// Lets SQLite copy the write-ahead log into the database when the last connection closes.
    /// Call it only after checking that the log belongs to this database.
    /// </summary>
    internal void EnableCheckpointOnClose() => Check(_library.sqlite3_db_config(Handle, raw.SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 0, out _));

    /// <summary>Passes the key outside SQL, because SQLite can quote the text of a statement in its errors and logs.</summary>
    internal void SetKey(ReadOnlySpan<byte> key) => Check(_library.sqlite3_key(Handle, key));

    /// <summary>Aborts the running statement. Another thread may call this.</summary>
    internal void Interrupt()
    {
        lock (_closing) _library.sqlite3_interrupt(Handle);
    }

    /// <summary>Copies the write-ahead log into the database and empties it. It waits a few seconds for readers, and then throws.</summary>
    internal void EmptyLog()
    {
        if (QueryNumber("PRAGMA wal_checkpoint(TRUNCATE)") != 0) throw LogInUseError();
    }

    /// <summary>Creates the error for a write-ahead log that cannot be emptied.</summary>
    internal JournalException LogInUseError() => JournalFaults.Of(JournalFault.Locked, _path, "its log cannot be emptied while somebody reads it");

    /// <summary>Like <see cref="EmptyLog"/>, but waits only briefly, because all writes wait too. Returns false if a reader still needs the log.</summary>
    internal bool TryEmptyLog()
    {
        Check(_library.sqlite3_busy_timeout(Handle, CheckpointBusyMilliseconds));
        try
        {
            return QueryNumber("PRAGMA wal_checkpoint(TRUNCATE)") == 0;
        }
        finally
        {
            _library.sqlite3_busy_timeout(Handle, BusyMilliseconds);
        }
    }

    /// <summary>Runs statements without results, and does not cache them.</summary>
    internal void Execute(string sql) => Check(ExecuteUnchecked(sql));

    /// <summary>Returns the first column of the first row as a number, or 0 if there is no row.</summary>
    internal long QueryNumber(string sql) => this[sql].First() ?? 0;

    /// <summary>Runs the work as one transaction. It is committed when this returns, and rolled back after an exception.</summary>
    internal void InTransaction(Action work)
    {
        this["BEGIN IMMEDIATE"].Run();
        try
        {
            work();
            this["COMMIT"].Run();
        }
        catch
        {
            // Roll back only if the transaction is still open.
            // After some errors, such as a full disk, SQLite has already rolled back, and a failing second rollback would hide the original error.
            foreach (var statement in _prepared.Values) statement.Reset();
            if (_library.sqlite3_get_autocommit(Handle) == 0) ExecuteUnchecked("ROLLBACK");
            throw;
        }
    }

    /// <summary>Replaces all pages of this database with those of another, in one transaction.</summary>
    internal void ReplaceWith(SqliteSession source)
    {
        var backup = _library.sqlite3_backup_init(Handle, MainSchema, source.Handle, MainSchema);
        int code = backup.IsInvalid ? _library.sqlite3_errcode(Handle) : _library.sqlite3_backup_step(backup, -1);
        _library.sqlite3_backup_finish(SqliteHandles.Detach(backup));
        Check(code);   // SQLite sets the error's message only when the backup is closed.
    }

    /// <summary>Resets all statements and ends the open read transaction.</summary>
    internal void EndRead()
    {
        foreach (var statement in _prepared.Values) statement.Reset();
        if (_library.sqlite3_get_autocommit(Handle) == 0) this["COMMIT"].Run();
    }

    /// <summary>Whether this connection has had an I/O error.</summary>
    internal bool HasFailed { get; private set; }

    internal void Check(int code)
    {
        if (code is raw.SQLITE_OK or raw.SQLITE_ROW or raw.SQLITE_DONE) return;
        if (code == raw.SQLITE_IOERR) code = _library.sqlite3_extended_errcode(Handle);   // The extended code says which kind of I/O error it was.
        // StoreHeader has checked the key, so a first page that cannot be decrypted is damaged.
        if (code == raw.SQLITE_NOTADB && Cipher is not null) code = raw.SQLITE_CORRUPT;
        var failure = JournalFaults.FromSqlite(code, _library.sqlite3_errmsg(Handle).utf8_to_string(), _path, null);
        HasFailed |= failure.Fault == JournalFault.InputOutput;
        throw failure;
    }

    public void Dispose()
    {
        lock (_closing)
        {
            foreach (var statement in _prepared.Values) statement.Dispose();
            _prepared.Clear();
            _library.sqlite3_close_v2(SqliteHandles.Detach(_handle));
        }
    }

    private int ExecuteUnchecked(string sql)
    {
        int code = _library.sqlite3_exec(Handle, utf8z.FromString(sql), null, null, out nint message);
        _library.sqlite3_free(message);
        return code;
    }

    /// <summary>The path of a database without a file.</summary>
    internal const string InMemory = ":memory:";

    private const int BusyMilliseconds = 5000, CheckpointBusyMilliseconds = 50;
}

/// <summary>A prepared statement. Bind its parameters in order, step through the rows, and read their columns.</summary>
internal sealed class SqliteStatement(ISQLite3Provider library, sqlite3_stmt handle, SqliteSession session) : IDisposable
{
    private int _bound;
    private bool _isStarted;

    internal int ColumnCount => library.sqlite3_column_count(handle);

    internal SqliteStatement Bind(long value)
    {
        session.Check(library.sqlite3_bind_int64(handle, ++_bound, value));
        return this;
    }

    internal SqliteStatement Bind(string value)
    {
        Span<byte> buffer = stackalloc byte[ShortTextBytes];
        bool isShort = Encoding.UTF8.TryGetBytes(value, buffer, out int length);
        BindText(isShort ? buffer[..length] : Encoding.UTF8.GetBytes(value));
        return this;
    }

    internal SqliteStatement Bind(ReadOnlySpan<byte> value)
    {
        // An empty span has a null pointer, which SQLite would bind as NULL.
        session.Check(value.IsEmpty ? library.sqlite3_bind_zeroblob(handle, ++_bound, 0) : library.sqlite3_bind_blob(handle, ++_bound, value));
        return this;
    }

    /// <summary>Binds all columns of another statement's current row. A store has no floating-point values.</summary>
    internal SqliteStatement BindRow(SqliteStatement row)
    {
        for (int column = 0; column < row.ColumnCount; column++)
        {
            int type = row.TypeOf(column);
            if (type == raw.SQLITE_NULL) session.Check(library.sqlite3_bind_null(handle, ++_bound));
            else if (type == raw.SQLITE_INTEGER) Bind(row.Integer(column));
            else if (type == raw.SQLITE_TEXT) BindText(row.Blob(column));
            else Bind(row.Blob(column));
        }
        return this;
    }

    /// <summary>Moves to the next row. After the last row, it resets the statement and returns false.</summary>
    internal bool Step()
    {
        _isStarted = true;
        int code = library.sqlite3_step(handle);
        if (code == raw.SQLITE_ROW) return true;
        if (code != raw.SQLITE_DONE) session.Check(code);
        Reset();
        return false;
    }

    /// <summary>Runs a statement to its end.</summary>
    internal void Run()
    {
        while (Step()) { }
    }

    /// <summary>Returns the number in the first column of the first row, or null if there is no row.</summary>
    internal long? First()
    {
        if (!Step()) return null;
        long number = Integer(0);
        Reset();
        return number;
    }

    internal long Integer(int column) => library.sqlite3_column_int64(handle, column);

    internal string Text(int column) => library.sqlite3_column_text(handle, column).utf8_to_string();

    internal bool IsNull(int column) => TypeOf(column) == raw.SQLITE_NULL;

    /// <summary>Returns a blob's bytes. They are valid only until the next step or reset.</summary>
    internal ReadOnlySpan<byte> Blob(int column) => library.sqlite3_column_blob(handle, column);

    internal void Reset()
    {
        if (_isStarted) library.sqlite3_reset(handle);
        _isStarted = false;
        _bound = 0;
    }

    public void Dispose() => library.sqlite3_finalize(SqliteHandles.Detach(handle));

    private int TypeOf(int column) => library.sqlite3_column_type(handle, column);

    // An empty span would be bound as NULL.
    private void BindText(ReadOnlySpan<byte> utf8) =>
        session.Check(utf8.IsEmpty ? library.sqlite3_bind_text(handle, ++_bound, utf8z.FromString("")) : library.sqlite3_bind_text(handle, ++_bound, utf8));

    private const int ShortTextBytes = 512;
}
