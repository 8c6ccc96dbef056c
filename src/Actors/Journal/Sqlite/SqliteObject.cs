using Hhs.Model.Dag;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Journal;

/// <summary>An immutable copy of one row of the SQLite table <c>object</c>.</summary>
/// <param name="Id">The object's number in the tables.</param>
/// <param name="Hash">The object's id.</param>
/// <param name="Entries">The number of stored entries.</param>
/// <param name="Next">The arrival number that the next entry gets.</param>
/// <param name="Frontier">The object's heads, or null if they are unknown or too many to store.</param>
internal sealed record SqliteObject(long Id, ContentHash Hash, long Entries, long Next, Position? Frontier)
{
    /// <summary>The size of the object's entries in bytes, before compression.</summary>
    internal long Bytes { get; init; }

    /// <summary>The column <c>folded</c>. Every entry with a lower arrival number is in a block, or is damaged.</summary>
    internal long CompactedBelow { get; init; }

    /// <summary>The number of arrival numbers that compaction has not reached yet.</summary>
    internal long Uncompacted => Next - CompactedBelow;
}
