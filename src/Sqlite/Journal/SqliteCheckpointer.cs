namespace Hhs.Actors.Journal;

/// <summary>Copies a store's write-ahead log into its database, and has the copied pages wiped.</summary>
/// <remarks>
/// SQLite's automatic checkpoints are off, because only the log tells which pages the <see cref="PageWiper"/> must visit.
/// The caller holds the journal's write lock, or is still opening the store.
/// </remarks>
/// <param name="path">The database file.</param>
internal sealed class SqliteCheckpointer(string path) : IDisposable
{
    private readonly PageWiper _wiper = new(path);
    private long _loggedPages;

    /// <summary>Makes a checkpoint if the log is long enough. It neither waits nor throws.</summary>
    internal void OnCommitted(SqliteSession writer)
    {
        _loggedPages += writer.TakeWrittenPages();
        if (_loggedPages < LoggedPagesMax) return;
        try
        {
            TryCopy(writer, "PASSIVE");
        }
        catch (JournalException)
        {
            // The commit is safe in the log, and the next one tries again.
        }
    }

    /// <summary>Makes a checkpoint and truncates the log. Returns false if a reader still needs the log.</summary>
    internal bool TryEmptyLog(SqliteSession writer)
    {
        // A cached page has not been wiped, and would bring its old rows back into the log.
        writer.Execute("PRAGMA shrink_memory");
        return TryCopy(writer, "FULL") && writer.Checkpoint("TRUNCATE") == 0;
    }

    /// <summary>Wipes all pages, because others have written them. The log must be empty.</summary>
    internal void WipeAll(SqliteSession writer)
    {
        if (writer.Cipher is null) _wiper.WipeAll();
    }

    /// <summary>Call it after closing the connections.</summary>
    public void Dispose() => _wiper.Dispose();

    // SQLite overwrites the log only after it has copied all of it, so a partial checkpoint needs no wipe.
    private bool TryCopy(SqliteSession writer, string mode)
    {
        if (writer.Checkpoint(mode) is not { } frames) return false;
        if (writer.Cipher is null && frames > 0) _wiper.WipeLogged(frames);
        _loggedPages = 0;
        return true;
    }

    // About 1 MiB. Each erasure empties the log, so a longer one would make it pay for the writes of others.
    private const int LoggedPagesMax = 240;
}
