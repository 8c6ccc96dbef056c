using Hhs.Model.Dag;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Journal.Postgres;

/// <summary>The state of an object that this journal has acquired for writing. It is valid while its epoch is the object's latest.</summary>
/// <param name="Id">The object's number in the tables.</param>
/// <param name="Hash">The object's id.</param>
/// <param name="Epoch">The writer epoch under which this state was read.</param>
/// <param name="Entries">The number of stored entries.</param>
/// <param name="Next">The arrival number that the next entry gets.</param>
/// <param name="Frontier">The object's heads, or null if they are unknown or too many to store.</param>
/// <param name="Bytes">The object's size in the store.</param>
/// <param name="AnyQuarantined">Whether the object has quarantined records, which must be deleted when their entries are stored again.</param>
internal sealed record AcquiredObject(long Id, ContentHash Hash, Epoch Epoch, long Entries, long Next, Position? Frontier, long Bytes, bool AnyQuarantined)
{
    /// <summary>The known arrival numbers of the heads. They save a query, because new entries usually build on the heads.</summary>
    internal IReadOnlyDictionary<ContentHash, long> Numbers { get; init; } = new Dictionary<ContentHash, long>();
}
