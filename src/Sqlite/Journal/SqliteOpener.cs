using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Sqlite;

/// <summary>Locks, checks and opens the files of a <see cref="SqliteJournal"/>.</summary>
internal static class SqliteOpener
{
    /// <summary>Opens or creates a store. A node's store that cannot be written is opened for reading.</summary>
    internal static SqliteJournal Open(string path, SqliteOptions options)
    {
        SqliteLibrary.Load();   // If it fails, no file has been created yet.
        try
        {
            return OpenOnce(path, options);
        }
        catch (JournalException e) when (e.Fault == JournalFault.Full)
        {
            // SQLite needs space for its side files even to read.
            if (!SnapshotFiles.DeleteAll(path) && !options.KeepsReserve) throw;
            if (options.KeepsReserve) DiskReserve.Release(path);
            return OpenOnce(path, options);
        }
    }

    private static SqliteJournal OpenOnce(string path, SqliteOptions options)
    {
        path = Path.GetFullPath(path);
        var lockFile = StoreLock.Take(path);
        SqliteSession? writer = null;
        try
        {
            if (NetworkDrive.Of(path + StoreLock.Suffix) is { } kind)
            {
                options.Log?.Invoke(
                    $"The store {path} is on a network drive ({kind}). If another machine opens it at the same time, both damage it: "
                    + "use it from only one machine, or keep it on a local disk");
            }
            if (options.RefusesEmpty) EmptyStoreGuard.BeforeOpening(path);
            string? logSetAside = SqliteWal.SetAsideIfForeign(path, options.Cipher);
            if (options.IsDevice && !File.Exists(path)) CreateForOwner(path);
            writer = new(path, SessionMode.ReadWriteCreate, SqliteConnections.WriterCacheKibibytes, cipher: options.Cipher);
            if (options.IsDevice && writer.IsReadOnly) throw JournalFaults.Of(JournalFault.Unwritable, path, "the file is read-only");
            int? migratedFrom = SqliteConnections.Prepare(writer, path, options.BytesMax, options.IsDevice);
            if (options.IsDevice && writer.IsDeviceStore) CheckIndexes(writer, path);
            if (options.RefusesEmpty) EmptyStoreGuard.AfterOpening(path);
            if (migratedFrom == 0) FolderFlush.FlushAllAbove(path);
            writer.EnableCheckpointOnClose();
            return new(new SqliteConnections(path, lockFile, writer), migratedFrom, logSetAside, options);
        }
        catch (JournalException e) when (e.Fault == JournalFault.Unwritable && !options.IsDevice && File.Exists(path) && !SqliteJournal.HasLog(path))
        {
            writer?.Dispose();
            return OpenReadOnly(path, lockFile, options);
        }
        catch
        {
            writer?.Dispose();
            lockFile.Dispose();
            throw;
        }
    }

    /// <summary>Opens a store that no process writes to. The journal takes over the lock.</summary>
    internal static SqliteJournal OpenReadOnly(string path, FileStream lockFile, SqliteOptions options)
    {
        SqliteSession? reader = null;
        try
        {
            reader = new(path, SessionMode.ReadOnly, SqliteConnections.WriterCacheKibibytes, immutable: true, cipher: options.Cipher);
            // A read-only store cannot be migrated. But one old schema version can still be read, because it lacks only the compressed
            // blocks. Temporary tables make such a store look current.
            bool predatesBlocks = SqliteSchema.VersionOf(reader, path) == SqliteSchema.BlocksSince - 1;
            if (predatesBlocks) SchemaOverlay.Apply(reader);
            int? migratedFrom = predatesBlocks ? null : SqliteSchema.Migrate(reader, path);
            var connections = new SqliteConnections(path, lockFile, reader) { IsReadOnly = true, NeedsOverlay = predatesBlocks };
            return new(connections, migratedFrom, logSetAside: null, options);
        }
        catch
        {
            reader?.Dispose();
            lockFile.Dispose();
            throw;
        }
    }

    // A damaged index hides an intact row without any error. The app would then replace its key, or the collection behind a name.
    // PRAGMA integrity_check would find this too, but it also reads all values.
    private static void CheckIndexes(SqliteSession session, string path)
    {
        Check("setting", "name");
        Check("object", "hash");

        void Check(string table, string key)
        {
            long hidden = session.QueryNumber(
                $"""
                SELECT COUNT(*) FROM {table} t NOT INDEXED
                WHERE t.rowid IS NOT (SELECT i.rowid FROM {table} i INDEXED BY sqlite_autoindex_{table}_1 WHERE i.{key} = t.{key})
                """);
            if (hidden > 0) throw JournalFaults.Of(JournalFault.Corrupt, path, $"the table {table} does not match its index");
        }
    }

    // The store holds the device's key. SQLite gives its side files the permissions of the database.
    private static void CreateForOwner(string path)
    {
        try
        {
            TempFiles.CreateForOwner(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw JournalFaults.Of(JournalFault.Unwritable, path, e.Message.TrimEnd('.'), e);
        }
    }
}
