using Hhs.Actors.Private;
using Microsoft.Data.Sqlite;

namespace Hhs.Actors.Journal;

/// <summary>Copies a store into one file while others read and write it, and puts such a copy in the place of a store.</summary>
internal static class SqliteBackup
{
    /// <summary>Counts of a copy.</summary>
    internal sealed record Report(long Objects, long Entries)
    {
        /// <summary>Whether its recovery phrase is not on paper yet.</summary>
        internal bool IsPhraseUnwritten { get; init; }

        /// <summary>Whether it has all of that phrase, as copies of older releases do.</summary>
        internal bool HasWholePhrase { get; init; }

        /// <summary>Whether an object in it may refer to attachments.</summary>
        internal bool HasReferences { get; init; }
    }

    /// <summary>Writes a copy of the store as it is at one moment. The file is not there before it is complete.</summary>
    /// <exception cref="JournalException">The store cannot be read, or the copy cannot be written; the message names the file.</exception>
    /// <exception cref="OperationCanceledException">It was cancelled; nothing is left of it.</exception>
    internal static Report Write(string storePath, string file, CancellationToken cancel) => Write(storePath, file, check: null, cancel);

    /// <summary>The same with a check of the complete draft. If the check throws, nothing is left of the copy.</summary>
    internal static Report Write(string storePath, string file, Action<string>? check, CancellationToken cancel)
    {
        LookAfterLog(storePath);
        using var store = Open(storePath, out int version);
        if (version == 0) throw JournalFaults.Of(JournalFault.NotADatabase, storePath, "nothing is stored there yet");
        string draft = DraftFile.Beside(file);
        try
        {
            CreateDraft(draft, file);
            using (cancel.Register(store.Interrupt)) store["VACUUM INTO ?"].Bind(draft).Run();
            cancel.ThrowIfCancellationRequested();
            LeaveOutPhrase(draft);
            Flush(draft);
            var report = Count(draft);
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

    private static void CreateDraft(string draft, string file)
    {
        try
        {
            DraftFile.CreateForOwner(draft);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw JournalFaults.Of(JournalFault.Unwritable, file, "the copy cannot be written", e);
        }
    }

    // SQLite cannot open what it cannot write beside, unless it is told that nobody changes it: a store on a medium that can only be read.
    private static SqliteSession Open(string storePath, out int version)
    {
        try
        {
            return Open(storePath, frozen: false, out version);
        }
        catch (JournalException e) when (e.Fault == JournalFault.Unwritable && !SqliteJournal.HasLog(storePath))
        {
            return Open(storePath, frozen: true, out version);
        }
    }

    private static SqliteSession Open(string storePath, bool frozen, out int version)
    {
        var store = new SqliteSession(storePath, frozen ? SqliteOpenMode.ReadOnly : SqliteOpenMode.ReadWrite, CacheKibibytes, frozen: frozen);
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

    /// <summary>Puts a copy in the place of the store, whose log goes with it. Answers what it holds, and where the store is that was there.</summary>
    /// <remarks>The copy is checked whole, and opened as any store is, before anything of the old one is touched. <c>check</c> may then throw.</remarks>
    /// <exception cref="JournalException">Somebody uses the store, or the copy cannot be used: the store is as it was.</exception>
    internal static (Report Report, string? Replaced) Restore(string file, string storePath, Action<string>? tell = null, Action<string>? check = null)
    {
        using var held = StoreLock.Take(storePath);
        string draft = storePath + RestoringSuffix;
        DeleteAll(draft);
        try
        {
            File.Copy(file, draft);
            // Of a folder that was copied as it was.
            if (File.Exists(file + "-wal")) File.Copy(file + "-wal", draft + "-wal");
            if (WhyUnusable(draft, tell) is var (fault, why))
                throw new JournalException(fault, $"{file} {why}: it was not put back, and the store is as it was");
            Flush(draft);
            var report = Count(draft);
            check?.Invoke(draft);
            string? replaced = MoveAway(storePath);
            File.Move(draft, storePath);
            FolderFlush.FlushAllAbove(storePath);
            return (report, replaced);
        }
        finally
        {
            DeleteAll(draft);
        }
    }

    private static (JournalFault Fault, string Why)? WhyUnusable(string draft, Action<string>? tell)
    {
        try
        {
            // What was empty has been made a store by the opening.
            using (var journal = SqliteJournal.Open(draft, new SqliteOptions { Tell = tell }))
            {
                if (journal.Opening.MigratedFrom == 0) return (JournalFault.NotADatabase, "is empty");
            }
            return SqliteLog.IsWhole(draft) ? null : (JournalFault.Corrupt, "is damaged");
        }
        catch (JournalException e) when (e.Fault is JournalFault.Corrupt) { return (e.Fault, "is damaged"); }
        catch (JournalException e) when (e.Fault is JournalFault.ForeignSchema or JournalFault.NotADatabase) { return (e.Fault, "is no copy of a store"); }
        catch (JournalException e) when (e.Fault is JournalFault.NewerSchema) { return (e.Fault, "is of a newer release"); }
    }

    // SQLite would lay a stranger's log over the store. Whoever has the store open has seen to that. Opening it as a journal would migrate it, and
    // then an older release could not read the copy.
    private static void LookAfterLog(string storePath)
    {
        try
        {
            using var held = StoreLock.Take(storePath);
            SqliteLog.SetAsideIfForeign(storePath);
        }
        catch (JournalException e) when (e.Fault == JournalFault.Locked)
        {
            // Then it is in use, and in order.
        }
    }

    private static Report Count(string path)
    {
        using var session = new SqliteSession(path, SqliteOpenMode.ReadWrite, CacheKibibytes);
        byte[]? person = PersonIn(session);
        return new(session.Number("SELECT COUNT(*) FROM object WHERE entries > 0"), session.Number("SELECT COALESCE(SUM(entries), 0) FROM object"))
        {
            IsPhraseUnwritten = PersonSetting.Parse(person) is { } kept && PersonSetting.HasPhrase(kept),
            HasWholePhrase = person is not null && PersonSetting.ForBackup(person) is not null,
            HasReferences = HasSettings(session) && session.Number($"SELECT COUNT(*) FROM setting WHERE name GLOB '{StoreKeys.AttachmentsIn}*'") > 0,
        };
    }

    // A store has the whole phrase until this release has opened it.
    private static void LeaveOutPhrase(string draft)
    {
        using var session = new SqliteSession(draft, SqliteOpenMode.ReadWrite, CacheKibibytes);
        if (PersonIn(session) is not { } person || PersonSetting.ForBackup(person) is not { } half) return;
        session["UPDATE setting SET value = ? WHERE name = ?"].Bind(half).Bind(StoreKeys.Person).Run();
        session.Execute("VACUUM");
    }

    private static bool HasSettings(SqliteSession session) => session.Number("SELECT COUNT(*) FROM sqlite_master WHERE name = 'setting'") > 0;

    private static byte[]? PersonIn(SqliteSession session)
    {
        if (!HasSettings(session)) return null;
        var row = session["SELECT value FROM setting WHERE name = ?"].Bind(StoreKeys.Person);
        byte[]? value = row.Step() ? row.Blob(0).ToArray() : null;
        row.Reset();
        return value;
    }

    private static string? MoveAway(string storePath)
    {
        string? aside = null;
        if (File.Exists(storePath))
        {
            aside = SqliteLog.FreeName(storePath + ".replaced");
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

    // With its log, its lock and what else an opening makes.
    private static void DeleteAll(string draft)
    {
        foreach (string file in Directory.GetFiles(Path.GetDirectoryName(draft)!, Path.GetFileName(draft) + "*")) File.Delete(file);
    }

    /// <summary>Ending of the copy's name while it is checked beside the store.</summary>
    internal const string RestoringSuffix = ".restoring";

    private const int CacheKibibytes = 32 << 10;
}
