namespace Hhs.Sqlite;

/// <summary>An immutable copy of one row of the SQLite table <c>object</c>.</summary>
/// <param name="Id">The object's number in the tables.</param>
/// <param name="Hash">The object's id.</param>
/// <param name="Entries">The number of stored entries.</param>
/// <param name="Next">The sequence number that the next entry gets.</param>
/// <param name="Frontier">The object's heads, or null if they are unknown or too many to store.</param>
internal sealed record SqliteObject(long Id, ContentHash Hash, long Entries, long Next, Position? Frontier)
{
    /// <summary>The size of the object's entries in bytes, before compression.</summary>
    internal long Bytes { get; init; }

    /// <summary>
    /// The sequence number up to which the object is compacted. Every entry with a lower number is in a compressed block, or is damaged.
    /// Stored in the column <c>folded</c>.
    /// </summary>
    internal long CompactedBelow { get; init; }

    /// <summary>The number of entries that still await compaction. Gaps left by removed entries are counted too.</summary>
    internal long Uncompacted => Next - CompactedBelow;
}
