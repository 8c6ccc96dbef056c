using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Sqlite;

/// <summary>Backs up a SQLite store into one file while it is in use, and restores a store from such a file.</summary>
internal static class SqliteBackup
{
    /// <summary>The numbers of objects and entries in a backup.</summary>
    internal sealed record Report(long Objects, long Entries)
    {
        /// <summary>Whether the backup still holds a recovery phrase that the user has not written down.</summary>
        internal bool IsPhraseUnwritten { get; init; }

        /// <summary>Whether the backup contains the complete recovery phrase, as backups of older releases do.</summary>
        internal bool HasWholePhrase { get; init; }

        /// <summary>Whether an object in the backup may refer to attachments.</summary>
        internal bool HasAttachmentReferences { get; init; }
    }

    /// <summary>Writes a consistent copy of the store. The file appears only when it is complete.</summary>
    /// <exception cref="JournalException">The store cannot be read, or the copy cannot be written. The message names the file.</exception>
    /// <exception cref="OperationCanceledException">The backup was cancelled, and its temporary file was deleted.</exception>
    internal static Report Write(string storePath, string file, CancellationToken cancel) => Write(storePath, file, check: null, cancel);

    /// <summary>Writes a copy, and passes the path of the complete temporary file to the check. If the check throws, the copy is deleted.</summary>
    internal static Report Write(string storePath, string file, Action<string>? check, CancellationToken cancel)
    {
        SetAsideForeignLog(storePath);
        using var store = Open(storePath, out int version);
        if (version == 0) throw JournalFaults.Of(JournalFault.NotADatabase, storePath, "nothing is stored there yet");
        string draft = TempFiles.PathNextTo(file);
        try
        {
            CreateDraft(draft, file);
            using (cancel.Register(store.Interrupt)) store["VACUUM INTO ?"].Bind(draft).Run();
            cancel.ThrowIfCancellationRequested();
            RemoveHalfOfPhrase(draft);
            Flush(draft);
            var report = ReadReport(draft);
            check?.Invoke(draft);
            File.Move(draft, file);
            FolderFlush.FlushFolderOf(file);
            return report;
        }
        catch (JournalException) when (cancel.IsCancellationRequested)
        {
            throw new OperationCanceledException(cancel);
        }
        catch (JournalException e) when (e.Fault is JournalFault.Full or JournalFault.Unwritable)
        {
            throw JournalFaults.Of(e.Fault, file, "the copy cannot be written", e);
        }
        finally
        {
            File.Delete(draft);
        }
    }

    /// <summary>Notes in a copy that it is a backup, so that an app's server that starts with it recovers the newer data from its devices.</summary>
    internal static void MarkAsBackup(string copy)
    {
        using (var session = new SqliteSession(copy, SessionMode.ReadWrite, CacheKibibytes))
        {
            session.EnableCheckpointOnClose();   // The copy is moved without its write-ahead log.
            if (HasSettings(session)) new SqliteSettings(session).Put(session, StoreKeys.Backup, "1"u8.ToArray());
        }
        Flush(copy);
    }

    private static void CreateDraft(string draft, string file)
    {
        try
        {
            TempFiles.CreateForOwner(draft);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw JournalFaults.Of(JournalFault.Unwritable, file, "the copy cannot be written", e);
        }
    }

    // Opens the store for a backup. On a read-only medium, SQLite cannot create its side files (-wal, -shm), so the store is then opened in
    // immutable mode, which needs none.
    private static SqliteSession Open(string storePath, out int version)
    {
        try
        {
            return Open(storePath, immutable: false, out version);
        }
        catch (JournalException e) when (e.Fault == JournalFault.Unwritable && !SqliteJournal.HasLog(storePath))
        {
            return Open(storePath, immutable: true, out version);
        }
    }

    private static SqliteSession Open(string storePath, bool immutable, out int version)
    {
        var store = new SqliteSession(storePath, immutable ? SessionMode.ReadOnly : SessionMode.ReadWrite, CacheKibibytes, immutable: immutable);
        try
        {
            version = SqliteSchema.VersionOf(store, storePath);
            return store;
        }
        catch
        {
            store.Dispose();
            throw;
        }
    }

    /// <summary>Replaces the store with a backup. Returns the backup's counts, and the path to which the old store and its log were moved, if any.</summary>
    /// <remarks>
    /// Before the old store is touched, the backup is opened as a store, checked for integrity, and passed to <c>check</c>, which may throw.
    /// </remarks>
    /// <exception cref="JournalException">The store is in use, or the backup is unusable. The store is unchanged.</exception>
    internal static (Report Report, string? Replaced) Restore(string file, string storePath, Action<string>? log = null, Action<string>? check = null)
    {
        using var lockFile = StoreLock.Take(storePath);
        string draft = storePath + RestoringSuffix;
        DeleteAll(draft);
        try
        {
            File.Copy(file, draft);
            // Copy the write-ahead log too, if there is one. A backup that was made by copying the data folder can have one.
            if (File.Exists(file + "-wal")) File.Copy(file + "-wal", draft + "-wal");
            if (Validate(draft, log) is var (fault, why))
                throw new JournalException(fault, $"{file} {why}: it was not restored, and the store is as it was");
            MarkAsBackup(draft);   // The file can be any copy of a store.
            var report = ReadReport(draft);
            check?.Invoke(draft);
            string? replaced = MoveStoreAside(storePath);
            File.Move(draft, storePath);
            FolderFlush.FlushAllAbove(storePath);
            return (report, replaced);
        }
        finally
        {
            DeleteAll(draft);
        }
    }

    private static (JournalFault Fault, string Why)? Validate(string draft, Action<string>? log)
    {
        try
        {
            // Open the copy as a store. Opening an empty file does not fail, but creates a new store.
            // So an empty backup is recognized by its migration from version 0.
            using (var journal = SqliteJournal.Open(draft, new SqliteOptions { Log = log }))
            {
                if (journal.Opening.MigratedFrom == 0) return (JournalFault.NotADatabase, "is empty");
            }
            return SqliteWal.IsIntact(draft) ? null : (JournalFault.Corrupt, "is damaged");
        }
        catch (JournalException e) when (e.Fault is JournalFault.Corrupt) { return (e.Fault, "is damaged"); }
        catch (JournalException e) when (e.Fault is JournalFault.ForeignSchema or JournalFault.NotADatabase) { return (e.Fault, "is not a backup of a store"); }
        catch (JournalException e) when (e.Fault is JournalFault.NewerSchema) { return (e.Fault, "is from a newer release"); }
    }

    // The write-ahead log beside the store may belong to another database. SQLite would still apply it, so this method renames such a log.
    // It avoids SqliteJournal.Open, because that would also migrate the store. An older release could then not read the backup.
    private static void SetAsideForeignLog(string storePath)
    {
        try
        {
            using var lockFile = StoreLock.Take(storePath);
            SqliteWal.SetAsideIfForeign(storePath);
        }
        catch (JournalException e) when (e.Fault == JournalFault.Locked)
        {
            // Nothing to do: a running process has the store open, and checked its write-ahead log when opening it.
        }
    }

    private static Report ReadReport(string path)
    {
        using var session = new SqliteSession(path, SessionMode.ReadWrite, CacheKibibytes);
        byte[]? person = ReadPersonSetting(session);
        return new(session.QueryNumber("SELECT COUNT(*) FROM object WHERE entries > 0"), session.QueryNumber("SELECT COALESCE(SUM(entries), 0) FROM object"))
        {
            IsPhraseUnwritten = UserSetting.Parse(person) is { } setting && UserSetting.HasPhrase(setting),
            HasWholePhrase = person is not null && UserSetting.ForBackup(person) is not null,
            HasAttachmentReferences = HasSettings(session)
                && session.QueryNumber($"SELECT COUNT(*) FROM setting WHERE name GLOB '{StoreKeys.AttachmentsIn}*'") > 0,
        };
    }

    // Ensures that the backup holds at most half of the recovery phrase.
    // Older releases stored the whole phrase, and such a store keeps it until a current release opens the store.
    private static void RemoveHalfOfPhrase(string draft)
    {
        using var session = new SqliteSession(draft, SessionMode.ReadWrite, CacheKibibytes);
        if (ReadPersonSetting(session) is not { } person || UserSetting.ForBackup(person) is not { } half) return;
        new SqliteSettings(session).Put(session, StoreKeys.Person, half);
        session.Execute("VACUUM");
    }

    private static bool HasSettings(SqliteSession session) => session.QueryNumber("SELECT COUNT(*) FROM sqlite_master WHERE name = 'setting'") > 0;

    private static byte[]? ReadPersonSetting(SqliteSession session)
    {
        if (!HasSettings(session)) return null;
        var row = session["SELECT value FROM setting WHERE name = ?"].Bind(StoreKeys.Person);
        byte[]? value = row.Step() ? row.Blob(0).ToArray() : null;
        row.Reset();
        return value;
    }

    private static string? MoveStoreAside(string storePath)
    {
        string? aside = null;
        if (File.Exists(storePath))
        {
            aside = SqliteWal.UnusedPath(storePath + ".replaced");
            if (File.Exists(storePath + "-wal")) File.Copy(storePath + "-wal", aside + "-wal");
            File.Move(storePath, aside);
        }
        File.Delete(storePath + "-wal");
        File.Delete(storePath + "-shm");
        return aside;
    }

    private static void Flush(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.ReadWrite);
        FileFlush.Flush(file);
    }

    // Deletes the temporary store with its log, its lock and the other files that opening creates.
    private static void DeleteAll(string draft)
    {
        foreach (string file in Directory.GetFiles(Path.GetDirectoryName(draft)!, Path.GetFileName(draft) + "*")) File.Delete(file);
    }

    /// <summary>The file suffix of the temporary copy that a restore makes of a backup. The copy is validated before it replaces the store.</summary>
    internal const string RestoringSuffix = ".restoring";

    private const int CacheKibibytes = 32 << 10;
}
