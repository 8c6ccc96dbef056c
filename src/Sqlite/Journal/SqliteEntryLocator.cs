using Hhs.Replicas;

namespace Hhs.Sqlite;

/// <summary>
/// Finds an entry's sequence number within its object, given its hash. Searches a cache of recent entries, the uncompacted rows, and the compressed blocks.
/// </summary>
/// <remarks>
/// Any thread may call <see cref="Contains(SqliteSession, long, ContentHash)"/> and <see cref="FindInBlocks"/> with its own connection.
/// The other instance members need the journal's write lock.
/// </remarks>
internal sealed class SqliteEntryLocator(SqliteConnections connections, SqliteCatalog catalog)
{
    private SqliteBlockIndex _blockIndex = new();

    // The sequence numbers of recently used entries, including those of the open transaction.
    // Most predecessors of a new entry are recent, so this saves a query for each.
    private readonly Dictionary<(long Object, ContentHash Entry), long> _recent = [];

    /// <summary>Returns whether the entry is stored, compacted or not, in the database state that <paramref name="session"/> sees.</summary>
    internal bool Contains(SqliteSession session, long objectNumber, ContentHash entry) =>
        Contains(session, _blockIndex, objectNumber, entry);

    /// <summary>
    /// Returns whether the entry is stored in the database state that <paramref name="session"/> sees.
    /// Compacted entries are looked up in <paramref name="blockIndex"/>.
    /// </summary>
    internal static bool Contains(SqliteSession session, SqliteBlockIndex blockIndex, long objectNumber, ContentHash entry) =>
        (FindInRows(session, objectNumber, entry) ?? blockIndex.Find(session, objectNumber, entry)) is not null;

    /// <summary>Looks for the entry in the object's compressed blocks. Returns its sequence number, or null if it is not there.</summary>
    internal long? FindInBlocks(SqliteSession session, long objectNumber, ContentHash entry) =>
        _blockIndex.Find(session, objectNumber, entry);

    /// <summary>Returns an entry's sequence number within its object, or null if it is not stored. Entries of the open transaction count as stored.</summary>
    internal long? NumberOf(SqliteObject o, ContentHash entry)
    {
        if (_recent.TryGetValue((o.Id, entry), out long cached)) return cached;
        if ((FindInRows(connections.Writer, o.Id, entry) ?? FindInCommittedBlocks(o, entry)) is not { } number) return null;
        _recent[(o.Id, entry)] = number;
        return number;
    }

    /// <summary>
    /// Returns the sequence number of an entry whose hash appears in another entry's payload.
    /// Searches only the cache and the compressed blocks, and returns null if it is in neither.
    /// </summary>
    internal long? NumberOfMentioned(SqliteObject o, ContentHash entry) =>
        _recent.TryGetValue((o.Id, entry), out long number) ? number : FindInCommittedBlocks(o, entry, isRecent: false);

    /// <summary>Checks whether an entry that is being appended is new. If so, caches it under the object's next sequence number and returns true.</summary>
    /// <param name="o">The object, including the entries of the open transaction.</param>
    /// <param name="entry">The hash of the entry that is being appended.</param>
    /// <param name="lastPredecessor">The highest sequence number among its predecessors, or -1 if it has none.</param>
    internal bool TryAddNew(SqliteObject o, ContentHash entry, long lastPredecessor)
    {
        if (!_recent.TryAdd((o.Id, entry), o.Next)) return false;
        // An entry is always stored after its predecessors. Usually one predecessor is the last stored entry.
        // Nothing is stored after that one, so this entry must be new.
        if (lastPredecessor == o.Next - 1) return true;
        long? found = FindInRows(connections.Writer, o.Id, entry);
        bool mayBeInBlock = lastPredecessor < o.CompactedBelow - 1;
        if (found is null && mayBeInBlock) found = FindInCommittedBlocks(o, entry);
        if (found is not { } number) return true;
        _recent[(o.Id, entry)] = number;
        return false;
    }

    /// <summary>Caches an entry's sequence number within its object.</summary>
    internal void AddRecent(SqliteObject o, ContentHash entry, long number) => _recent[(o.Id, entry)] = number;

    /// <summary>
    /// Empties the cache of recent entries if it is full.
    /// Do not call this during a transaction, because some of the transaction's entries can be found only in this cache.
    /// </summary>
    internal void TrimRecent()
    {
        if (_recent.Count >= RecentMax) _recent.Clear();
    }

    /// <summary>Empties the cache, after entries were rolled back or removed.</summary>
    internal void ClearRecent() => _recent.Clear();

    /// <summary>Discards everything that is cached about a dropped object's blocks.</summary>
    internal void Forget(long objectNumber) => _blockIndex.Forget(objectNumber);

    /// <summary>Discards all caches, after the store was reopened.</summary>
    internal void Reset()
    {
        _blockIndex = new();
        _recent.Clear();
    }

    private static long? FindInRows(SqliteSession session, long objectNumber, ContentHash entry)
    {
        Span<byte> hash = stackalloc byte[ContentHash.SizeBytes];
        entry.CopyTo(hash);
        var row = session["SELECT e.place FROM entry_name n JOIN entry e ON e.place = n.place WHERE n.object = ? AND n.prefix = ? AND e.hash = ?"]
            .Bind(objectNumber).Bind(RecordCodec.Prefix(entry)).Bind(hash);
        return row.First() is { } place ? RecordCodec.Number(place) : null;
    }

    // Searches only the committed blocks. Blocks of the open transaction may be rolled back, so they must not enter the index that readers
    // share. Their entries are found in the cache of recent entries instead.
    private long? FindInCommittedBlocks(SqliteObject o, ContentHash entry, bool isRecent = true) =>
        catalog.TryGet(o.Hash, out var committed) && committed.CompactedBelow > 0
            ? _blockIndex.Find(connections.Writer, o.Id, entry, committed.CompactedBelow, isRecent)
            : null;

    private const int RecentMax = 1 << 14;
}
