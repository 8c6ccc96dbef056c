using Hhs.Model.Hashing;

namespace Hhs.Peer.Store;

/// <summary>A store that finds damage when it reads, and so can lose entries of an object that is already loaded.</summary>
internal interface IReportsLostEntries
{
    /// <summary>Raised on any thread with the id of an object whose entries were quarantined. The handler must not use the store.</summary>
    event Action<ContentHash>? EntriesLost;
}
