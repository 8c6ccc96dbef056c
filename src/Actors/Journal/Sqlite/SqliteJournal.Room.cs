namespace Hhs.Actors.Journal;

/// <summary>Room that is left for the store.</summary>
public sealed partial class SqliteJournal
{
    /// <summary>Free bytes of its disk, and of its own file: that does not shrink when an object is dropped.</summary>
    internal long? FreeBytes
    {
        get
        {
            if (JournalFaults.RoomBeside(_path) is not { } room) return null;
            lock (_writing)
            {
                long unused = _writer.Number("PRAGMA freelist_count") * _writer.Number("PRAGMA page_size");
                return room + unused;
            }
        }
    }
}
