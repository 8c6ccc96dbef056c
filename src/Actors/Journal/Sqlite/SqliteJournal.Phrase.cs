namespace Hhs.Actors.Journal;

/// <summary>The key file of a recovery phrase, and the erasure of a phrase that was stored whole.</summary>
public sealed partial class SqliteJournal : IKeepsPhrase
{
    IKeyFile? IKeepsPhrase.RecoveryKey
    {
        get => field ??= KeyFile.Beside(_path);
        set;
    }

    // Old values are in free pages, in the gaps of pages in use, and in the log. VACUUM writes all pages anew, through the log.
    void IKeepsPhrase.EraseOldValues()
    {
        lock (_writing)
        {
            BeginWriting();
            long used = (_writer.Number("PRAGMA page_count") - _writer.Number("PRAGMA freelist_count")) * _writer.Number("PRAGMA page_size");
            if (JournalFaults.RoomBeside(_path) < 2 * used)
                throw JournalFaults.Of(JournalFault.Full, _path, $"it has to be written anew, which needs {(2 * used >> 20) + 1} MiB on its disk");
            if (used > TellAboveBytes) _options.Tell?.Invoke("The store is written anew, once, to erase old copies of your recovery phrase");
            _writer.EndRead();
            _writer.Execute("VACUUM");
            if (_writer.Number("PRAGMA wal_checkpoint(TRUNCATE)") != 0)
                throw JournalFaults.Of(JournalFault.Locked, _path, "its log cannot be emptied while somebody reads it");
        }
    }
}
