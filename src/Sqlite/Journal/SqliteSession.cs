using SQLitePCL;

namespace Hhs.Actors.Journal;

/// <summary>One SQLite connection with its prepared statements. It throws every SQLite error as a <see cref="JournalException"/>.</summary>
/// <remarks>
/// It calls SQLite's C interface directly, so binding a span does not allocate or box, and start-up does not load ADO.NET.
/// Closing leaves the write-ahead log unchanged, unless <see cref="EnableCheckpointOnClose"/> was called.
/// </remarks>
internal sealed class SqliteSession : IDisposable
{
    private readonly sqlite3 _handle;
    private readonly Dictionary<string, SqliteStatement> _prepared = new(StringComparer.Ordinal);
    private readonly string _path;
    private bool? _isDeviceStore;

    internal SqliteSession(string path, SessionMode mode, int cacheKibibytes, bool salvage = false, bool immutable = false, StoreCipher? cipher = null)
    {
        SqliteLibrary.Load();
        (_path, Cipher) = (path, cipher);
        int flags = mode switch
        {
            SessionMode.ReadOnly => raw.SQLITE_OPEN_READONLY,
            SessionMode.ReadWrite => raw.SQLITE_OPEN_READWRITE,
            _ => raw.SQLITE_OPEN_READWRITE | raw.SQLITE_OPEN_CREATE,
        };
        // Immutable mode lets a database on a read-only medium be opened. Otherwise SQLite must create its -wal and -shm files beside it.
        int code = immutable
            ? raw.sqlite3_open_v2($"{new Uri(path).AbsoluteUri}?immutable=1", out _handle, flags | raw.SQLITE_OPEN_URI, null)
            : raw.sqlite3_open_v2(path, out _handle, flags, null);
        try
        {
            Check(code);
            Check(raw.sqlite3_busy_timeout(Handle, BusyMilliseconds));
            Check(raw.sqlite3_db_config(Handle, raw.SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, out _));
            cipher?.Apply(this, readsDamagedPages: salvage);
            // For salvaging, this pragma makes SQLite accept a file that is shorter than its header says. It must be set before the first read.
            if (salvage) Execute("PRAGMA writable_schema = 1");
            // Without these, a commit on macOS reaches only the drive's cache. They have no effect on other systems.
            Execute("PRAGMA fullfsync = 1; PRAGMA checkpoint_fullfsync = 1");
            Execute($"PRAGMA cache_size = -{cacheKibibytes}");
        }
        catch (JournalException)
        {
            Dispose();
            throw;
        }
    }

    private sqlite3 Handle => _handle.IsClosed ? throw new ObjectDisposedException(nameof(SqliteSession)) : _handle;

    /// <summary>The key of the database, or null if it is not encrypted.</summary>
    internal StoreCipher? Cipher { get; }

    /// <summary>Whether the store has the tables for devices. The answer is cached, so ask only once the tables exist.</summary>
    internal bool IsDeviceStore => _isDeviceStore ??= SqliteSchema.IsDeviceStore(this);

    /// <summary>Whether the database cannot be written. SQLite opens a read-only file without an error, even for writing.</summary>
    internal bool IsReadOnly => raw.sqlite3_db_readonly(Handle, "main") == 1;

    /// <summary>Gets the cached prepared statement for the SQL text, reset and ready for binding.</summary>
    internal SqliteStatement this[string sql]
    {
        get
        {
            if (!_prepared.TryGetValue(sql, out var statement))
            {
                Check(raw.sqlite3_prepare_v2(Handle, sql, out var handle));
                _prepared.Add(sql, statement = new(handle, this));
            }
            statement.Reset();
            return statement;
        }
    }

    /// <summary>
    /// Lets SQLite copy the write-ahead log into the database when the last connection closes.
    /// Call it only after checking that the log belongs to this database.
    /// </summary>
    internal void EnableCheckpointOnClose() => Check(raw.sqlite3_db_config(Handle, raw.SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 0, out _));

    /// <summary>Passes the key outside SQL, because SQLite can quote the text of a statement in its errors and logs.</summary>
    internal void SetKey(ReadOnlySpan<byte> key) => Check(raw.sqlite3_key(Handle, key));

    /// <summary>Aborts the running statement. Another thread may call this.</summary>
    internal void Interrupt() => raw.sqlite3_interrupt(Handle);

    /// <summary>Runs statements without results, and does not cache them.</summary>
    internal void Execute(string sql) => Check(raw.sqlite3_exec(Handle, sql));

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
            if (raw.sqlite3_get_autocommit(Handle) == 0) raw.sqlite3_exec(Handle, "ROLLBACK");
            throw;
        }
    }

    /// <summary>Replaces all pages of this database with those of another, in one transaction.</summary>
    internal void ReplaceWith(SqliteSession source)
    {
        int code;
        using (var backup = raw.sqlite3_backup_init(Handle, "main", source.Handle, "main"))
        {
            code = backup.IsInvalid ? raw.sqlite3_errcode(Handle) : raw.sqlite3_backup_step(backup, -1);
        }
        Check(code);   // SQLite sets the error's message only when the backup is closed.
    }

    /// <summary>Resets all statements and ends the open read transaction.</summary>
    internal void EndRead()
    {
        foreach (var statement in _prepared.Values) statement.Reset();
        if (raw.sqlite3_get_autocommit(Handle) == 0) this["COMMIT"].Run();
    }

    /// <summary>Whether this connection has had an I/O error.</summary>
    internal bool HasFailed { get; private set; }

    internal void Check(int code)
    {
        if (code is raw.SQLITE_OK or raw.SQLITE_ROW or raw.SQLITE_DONE) return;
        if (code == raw.SQLITE_IOERR) code = raw.sqlite3_extended_errcode(Handle);   // The extended code says which kind of I/O error it was.
        // StoreHeader has checked the key, so a first page that cannot be decrypted is damaged.
        if (code == raw.SQLITE_NOTADB && Cipher is not null) code = raw.SQLITE_CORRUPT;
        var failure = JournalFaults.FromSqlite(code, raw.sqlite3_errmsg(Handle).utf8_to_string(), _path, null);
        HasFailed |= failure.Fault == JournalFault.InputOutput;
        throw failure;
    }

    public void Dispose()
    {
        foreach (var statement in _prepared.Values) statement.Dispose();
        _prepared.Clear();
        _handle.Dispose();
    }

    private const int BusyMilliseconds = 5000;
}

/// <summary>A prepared statement. Bind its parameters in order, step through the rows, and read their columns.</summary>
internal sealed class SqliteStatement(sqlite3_stmt handle, SqliteSession session) : IDisposable
{
    private int _bound;
    private bool _isStarted;

    internal SqliteStatement Bind(long value)
    {
        session.Check(raw.sqlite3_bind_int64(handle, ++_bound, value));
        return this;
    }

    internal SqliteStatement Bind(string value)
    {
        session.Check(raw.sqlite3_bind_text(handle, ++_bound, value));
        return this;
    }

    internal SqliteStatement Bind(ReadOnlySpan<byte> value)
    {
        // An empty span has a null pointer, which SQLite would bind as NULL.
        session.Check(value.IsEmpty ? raw.sqlite3_bind_zeroblob(handle, ++_bound, 0) : raw.sqlite3_bind_blob(handle, ++_bound, value));
        return this;
    }

    /// <summary>Moves to the next row. After the last row, it resets the statement and returns false.</summary>
    internal bool Step()
    {
        _isStarted = true;
        int code = raw.sqlite3_step(handle);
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

    internal long Integer(int column) => raw.sqlite3_column_int64(handle, column);

    internal string Text(int column) => raw.sqlite3_column_text(handle, column).utf8_to_string();

    internal bool IsNull(int column) => raw.sqlite3_column_type(handle, column) == raw.SQLITE_NULL;

    /// <summary>Returns a blob's bytes. They are valid only until the next step or reset.</summary>
    internal ReadOnlySpan<byte> Blob(int column) => raw.sqlite3_column_blob(handle, column);

    internal void Reset()
    {
        if (_isStarted) raw.sqlite3_reset(handle);
        _isStarted = false;
        _bound = 0;
    }

    public void Dispose() => handle.Dispose();
}
