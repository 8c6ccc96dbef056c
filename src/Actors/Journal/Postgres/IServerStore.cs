using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>
/// A journal on a database server. While the server is unreachable, each call retries for the time set in <c>give-up-after</c>, and then
/// fails. The journal stays usable for later calls.
/// </summary>
internal interface IServerStore : IDatabaseJournal
{
    /// <summary>Tracks whether the server is unreachable.</summary>
    Outage Outage { get; }

    /// <summary>Forgets what was cached of an acquired object, because another node will write it. Later reads ask the server.</summary>
    void Release(ContentHash objectId);

    /// <summary>Asks the server whether an epoch is still the object's latest, so that no other writer has acquired the object since.</summary>
    bool IsLatest(ContentHash objectId, Epoch epoch);

    string? IDatabaseJournal.OutageReason => Outage.Reason;
}
