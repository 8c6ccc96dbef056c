using Hhs.Actors.Journal;

namespace Hhs.Actors;

/// <summary>
/// Cached state of an object for which this journal has acquired the exclusive right to write. It becomes outdated when the object is acquired again.
/// </summary>
/// <param name="Id">The object's number in the tables.</param>
/// <param name="Hash">The object's id.</param>
/// <param name="Epoch">The fencing token of this acquisition. Each acquisition gets a new one.</param>
/// <param name="Entries">The number of stored entries.</param>
/// <param name="Next">The sequence number that the next entry gets.</param>
/// <param name="Frontier">The object's heads, or null if they are unknown or too many to store.</param>
/// <param name="Bytes">The object's size in the store.</param>
/// <param name="AnyQuarantined">Whether the object has quarantined records, which must be deleted when their entries are stored again.</param>
internal sealed record AcquiredObject(long Id, ContentHash Hash, Epoch Epoch, long Entries, long Next, Position? Frontier, long Bytes, bool AnyQuarantined)
{
    /// <summary>
    /// The cached sequence numbers of the object's heads.
    /// A new entry stores its predecessors by number, and those are usually the heads, so this saves a query.
    /// </summary>
    internal IReadOnlyDictionary<ContentHash, long> Numbers { get; init; } = new Dictionary<ContentHash, long>();
}
