using Hhs.Model.Hashing;

namespace Hhs.Actors.Journal;

/// <summary>Finds the arrival number of an entry by its hash: in a cache of recent entries, in the rows, or in the blocks.</summary>
/// <remarks>
/// Any thread may call <see cref="Contains(SqliteSession, long, ContentHash)"/> and <see cref="FindInBlocks"/> with its own connection.
/// The other instance members need the journal's write lock.
/// </remarks>
internal sealed class SqliteEntryLocator(SqliteConnections connections, SqliteCatalog catalog)
{
    private SqliteBlockIndex _blockIndex = new();

    // Most predecessors are recent entries, so this cache saves a query for each. It includes the entries of the open transaction.
    private readonly Dictionary<(long Object, ContentHash Entry), long> _recent = [];

    /// <summary>Returns whether the connection sees the entry, as a row or in a block.</summary>
    internal bool Contains(SqliteSession session, long objectNumber, ContentHash entry) =>
        Contains(session, _blockIndex, objectNumber, entry);

    /// <summary>Returns whether the connection sees the entry, as a row or through the given index of blocks.</summary>
    internal static bool Contains(SqliteSession session, SqliteBlockIndex blockIndex, long objectNumber, ContentHash entry) =>
        (FindInRows(session, objectNumber, entry) ?? blockIndex.Find(session, objectNumber, entry)) is not null;

    /// <summary>Returns the arrival number of the entry, or null if the connection sees it in no block.</summary>
    internal long? FindInBlocks(SqliteSession session, long objectNumber, ContentHash entry) =>
        _blockIndex.Find(session, objectNumber, entry);

    /// <summary>Returns the arrival number of an entry that is committed or in the open transaction, or else null.</summary>
    internal long? NumberOf(SqliteObject o, ContentHash entry)
    {
        if (_recent.TryGetValue((o.Id, entry), out long cached)) return cached;
        if ((FindInRows(connections.Writer, o.Id, entry) ?? FindInCommittedBlocks(o, entry)) is not { } number) return null;
        _recent[(o.Id, entry)] = number;
        return number;
    }

    /// <summary>Returns the arrival number of an entry that a payload mentions, or null if it is neither cached nor in a block.</summary>
    internal long? NumberOfMentioned(SqliteObject o, ContentHash entry) =>
        _recent.TryGetValue((o.Id, entry), out long number) ? number : FindInCommittedBlocks(o, entry, isRecent: false);

    /// <summary>Caches the entry under the object's next arrival number. Returns false if the entry is already stored.</summary>
    /// <param name="o">The object, including the entries of the open transaction.</param>
    /// <param name="entry">The hash of the entry that is being appended.</param>
    /// <param name="lastPredecessor">The highest arrival number among its predecessors, or -1 if it has none.</param>
    internal bool TryAddNew(SqliteObject o, ContentHash entry, long lastPredecessor)
    {
        if (!_recent.TryAdd((o.Id, entry), o.Next)) return false;
        // An entry is stored after its predecessors. So if it builds on the latest entry, as most do, it must be new.
        if (lastPredecessor == o.Next - 1) return true;
        long? found = FindInRows(connections.Writer, o.Id, entry);
        bool mayBeInBlock = lastPredecessor < o.CompactedBelow - 1;
        if (found is null && mayBeInBlock) found = FindInCommittedBlocks(o, entry);
        if (found is not { } number) return true;
        _recent[(o.Id, entry)] = number;
        return false;
    }

    /// <summary>Caches the arrival number of an entry.</summary>
    internal void AddRecent(SqliteObject o, ContentHash entry, long number) => _recent[(o.Id, entry)] = number;

    /// <summary>Empties the cache if it is full. Call it only between transactions, which must find their own entries in it.</summary>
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

    // Blocks of the open transaction must not get into the shared index, because they may be rolled back. Their entries are in the cache.
    private long? FindInCommittedBlocks(SqliteObject o, ContentHash entry, bool isRecent = true) =>
        catalog.TryGet(o.Hash, out var committed) && committed.CompactedBelow > 0
            ? _blockIndex.Find(connections.Writer, o.Id, entry, committed.CompactedBelow, isRecent)
            : null;

    private const int RecentMax = 1 << 14;
}
