using System.Collections.Concurrent;
using Hhs.Actors.Journal;

namespace Hhs.Sqlite;

/// <summary>The open files of a SQLite store: the lock file, one connection for writing, and a pool for reading.</summary>
/// <remarks>
/// Any thread may call <see cref="Rent"/>. Writing, reopening and closing need the journal's write lock.
/// <see cref="Reopen"/> replaces all connections, so do not store <see cref="Writer"/> in a field.
/// </remarks>
internal sealed class SqliteConnections(string path, FileStream lockFile, SqliteSession writer)
{
    private readonly StoreFileIdentity _files = new(path);
    private FileStream _lockFile = lockFile;
    private ConcurrentStack<SqliteSession> _readers = [];
    private int _openingReaders;
    private volatile bool _hasDiskFailed;
    private volatile bool _isClosed;

    /// <summary>The path of the database file.</summary>
    internal string Path => path;

    /// <summary>The only connection that writes.</summary>
    internal SqliteSession Writer { get; private set; } = writer;

    /// <summary>Whether the store was opened as immutable, because it is a backup or its folder is read-only.</summary>
    internal bool IsReadOnly { get; init; }

    /// <summary>
    /// Whether the store is read-only and has the old schema without compressed blocks.
    /// Each reading connection must then emulate the current schema with <see cref="SchemaOverlay"/>.
    /// </summary>
    internal bool NeedsOverlay { get; init; }

    /// <summary>Whether a commit or a read has had an I/O error since the store was last opened.</summary>
    internal bool HasDiskFailed => _hasDiskFailed;

    /// <summary>Whether the journal has been disposed.</summary>
    internal bool IsClosed => _isClosed;

    /// <summary>Whether the store must be reopened before the next write, after an I/O error or a change of its files.</summary>
    internal bool NeedsReopening => _hasDiskFailed || !_files.IsInPlace;

    /// <summary>Throws if the journal has been disposed.</summary>
    internal void ThrowIfClosed() => ObjectDisposedException.ThrowIf(_isClosed, typeof(SqliteJournal));

    /// <summary>Throws if the store's files are no longer the ones that were opened.</summary>
    internal void ThrowIfReplaced()
    {
        if (!_files.IsInPlace) throw _files.MissingError("it was deleted, moved or replaced");
    }

    /// <summary>Runs the work as one transaction. After an I/O error, the next write reopens the store.</summary>
    internal void Commit(Action work)
    {
        try
        {
            bool needsStamp = Writer.IsDeviceStore && !IsReadOnly && WalStamp.IsDue(Writer);
            Writer.InTransaction(() =>
            {
                if (needsStamp) WalStamp.Renew(Writer);
                work();
            });
        }
        catch (JournalException e) when (e.Fault == JournalFault.InputOutput)
        {
            _hasDiskFailed = true;
            throw;
        }
    }

    /// <summary>
    /// Runs work whose commits are not flushed to disk. They become durable with the next normal commit, and a power failure before that can undo them.
    /// </summary>
    internal void WithoutFlush(Action work)
    {
        Writer.Execute("PRAGMA synchronous = NORMAL");
        try
        {
            work();
        }
        finally
        {
            Writer.Execute("PRAGMA synchronous = FULL");
        }
    }

    /// <summary>Takes a reading connection from the pool, or opens one, and begins a read transaction on it.</summary>
    /// <remarks>All of the caller's queries see the same state, even if the writer commits meanwhile.</remarks>
    internal RentedReader Rent()
    {
        var reader = RentForOneQuery();
        reader.Session["BEGIN"].Run();
        return reader;
    }

    /// <summary>Like <see cref="Rent"/>, but begins no transaction, which a single query does not need.</summary>
    internal RentedReader RentForOneQuery()
    {
        ThrowIfClosed();
        var readers = _readers;
        if (!readers.TryPop(out var session)) session = OpenReader();
        return new(this, readers, session);
    }

    /// <summary>Replaces the lock and all connections with new ones to the files that are at the path now.</summary>
    /// <param name="hasAllEntries">Checks that the newly opened store contains every acknowledged entry.</param>
    /// <param name="bytesMax">The size limit of the database file in bytes, or null for no limit.</param>
    /// <exception cref="JournalException">The store is missing, lacks entries or cannot be opened. A later call may succeed.</exception>
    internal void Reopen(Func<SqliteSession, bool> hasAllEntries, long? bytesMax)
    {
        if (!File.Exists(path)) throw _files.MissingError("it was deleted or moved, or its disk was taken away");
        bool isSameFile = _files.IsSameDatabase;
        if (isSameFile) TryRescueLog();
        SqliteSession? reopened = null;
        // Release the old lock before taking the new one. If the lock file is still the same file, the new lock would otherwise fail.
        _lockFile.Dispose();
        try
        {
            _lockFile = StoreLock.Take(path);
            if (!isSameFile)
            {
                StoreHeader.Check(path, Writer.Cipher);
                SqliteWal.SetAsideIfForeign(path, Writer.Cipher);
            }
            reopened = new(path, SessionMode.ReadWrite, WriterCacheKibibytes, cipher: Writer.Cipher);
            bool isComplete = hasAllEntries(reopened);
            reopened.EndRead();
            if (!isComplete) throw _files.MissingError("it was replaced by another store, which lacks some of the stored entries");
            Prepare(reopened, path, bytesMax);
            reopened.EnableCheckpointOnClose();
        }
        catch (JournalException e)
        {
            reopened?.Dispose();
            _lockFile.Dispose();
            throw e.IsTransient ? e : new JournalException(e.Fault, e.Message, e) { Cause = e.Cause, IsTransient = true };
        }
        Writer.Dispose();
        Writer = reopened;
        CloseReaders();
        _readers = [];
    }

    /// <summary>Completes an opening or reopening: records the files that are now in use, and clears an earlier I/O error.</summary>
    internal void MarkOpened()
    {
        _files.Record();
        _hasDiskFailed = false;
    }

    /// <summary>Refuses further calls and closes the idle readers. A rented reader is closed when it is returned.</summary>
    internal void BeginClosing()
    {
        Interlocked.Exchange(ref _isClosed, true);
        // The caller may delete the files next. A connection that is still opening would then fail, or create some of them again.
        SpinWait.SpinUntil(() => Volatile.Read(ref _openingReaders) == 0);
        CloseReaders();
    }

    /// <summary>Closes the writing connection, and then releases the lock file.</summary>
    internal void FinishClosing()
    {
        Writer.Dispose();
        _lockFile.Dispose();
    }

    /// <summary>Migrates the schema, configures a writing connection, and checks that the file is not truncated.</summary>
    /// <remarks>Migration runs first, because it refuses the database of another program before anything is written.</remarks>
    /// <returns>The schema version that was found (0 for a new store), or null if it was already current.</returns>
    internal static int? Prepare(SqliteSession session, string path, long? bytesMax, bool isDevice = false)
    {
        int? migratedFrom = SqliteSchema.Migrate(session, path, isDevice);
        session.QueryNumber("PRAGMA journal_mode = WAL");
        session.Execute("PRAGMA synchronous = FULL");
        session.Execute($"PRAGMA wal_autocheckpoint = {CheckpointPages}");
        session.Execute($"PRAGMA journal_size_limit = {WalBytesMax}");
        if (session.IsDeviceStore) session.Execute(DevicePragmas);
        if (!session.WipesMovedRows && SqliteSchema.IsWiped(session)) session.Execute("DROP VIEW wiped");
        long pageBytes = session.QueryNumber("PRAGMA page_size");
        if (bytesMax is { } max) session.QueryNumber($"PRAGMA max_page_count = {Math.Max(1, max / pageBytes)}");

        // Detect a truncated file now, because SQLite would notice only when it reads a missing page.
        // The file has its full length only after a checkpoint. So skip the check if another reader or a full disk prevents the checkpoint.
        if (!TryCheckpoint(session)) return migratedFrom;
        long expected = session.QueryNumber("PRAGMA page_count") * pageBytes, length = new FileInfo(path).Length;
        if (length < expected) throw JournalFaults.Of(JournalFault.Corrupt, path, $"the file was cut short: {length} bytes of {expected}");
        return migratedFrom;
    }

    /// <summary>Copies the write-ahead log into the database and empties it. Returns false if a reader or a full disk prevents that.</summary>
    internal static bool TryCheckpoint(SqliteSession session)
    {
        try
        {
            return session.QueryNumber("PRAGMA wal_checkpoint(TRUNCATE)") == 0;
        }
        catch (JournalException e) when (e.Fault == JournalFault.Full)
        {
            return false;
        }
    }

    // Tries a checkpoint before the store is reopened, in case a user has deleted the write-ahead log.
    // The writer still has the deleted file open, so the checkpoint can save its commits.
    private void TryRescueLog()
    {
        try
        {
            TryCheckpoint(Writer);
        }
        catch (JournalException)
        {
            // The checkpoint failed, probably because of the disk. Continue, because Reopen then checks whether any entries were lost.
        }
    }

    private SqliteSession OpenReader()
    {
        Interlocked.Increment(ref _openingReaders);
        try
        {
            ThrowIfClosed();
            // Open no new connection if the store's files were deleted, moved or replaced. It would read a different database than the writer has open.
            ThrowIfReplaced();
            var mode = IsReadOnly ? SessionMode.ReadOnly : SessionMode.ReadWrite;
            var session = new SqliteSession(path, mode, ReaderCacheKibibytes, immutable: IsReadOnly, cipher: Writer.Cipher);
            if (NeedsOverlay) SchemaOverlay.Apply(session);
            session.Execute("PRAGMA query_only = 1");
            return session;
        }
        finally
        {
            Interlocked.Decrement(ref _openingReaders);
        }
    }

    private void CloseReaders()
    {
        while (_readers.TryPop(out var reader)) reader.Dispose();
    }

    /// <summary>A reading connection. Dispose it to end its transaction, and to return it to the pool.</summary>
    internal readonly struct RentedReader(SqliteConnections owner, ConcurrentStack<SqliteSession> pool, SqliteSession session) : IDisposable
    {
        internal SqliteSession Session => session;

        public void Dispose()
        {
            try
            {
                session.EndRead();
            }
            catch (JournalException)
            {
                // SQLite refuses the commit after a corrupt page. Close the connection, because Windows cannot move an open file for a repair.
                session.Dispose();
                throw;
            }
            if (session.HasFailed) owner._hasDiskFailed = true;
            // Reuse the connection only if its pool is still the current one.
            // Reopening the store replaces the pool, and older connections still point at the old files.
            bool isReusable = pool == owner._readers && !session.HasFailed && pool.Count < IdleReadersMax;
            if (isReusable) pool.Push(session);
            else session.Dispose();
            if (owner._isClosed) owner.CloseReaders();
        }
    }

    // A device keeps its log at about 1 MiB and its cache at 2 MiB. Temporary tables stay in memory, because a file would keep erased data.
    private const string DevicePragmas = "PRAGMA journal_size_limit = 1048576; PRAGMA cache_size = -2048; PRAGMA temp_store = MEMORY";

    internal const int WriterCacheKibibytes = 32 << 10;
    private const int ReaderCacheKibibytes = 2 << 10;
    private const int IdleReadersMax = 16;
    private const int WalBytesMax = 4 << 20;

    // About 1 MiB. Each erasure empties the log, so a longer one would make it pay for the writes of others.
    private const int CheckpointPages = 240;
}
