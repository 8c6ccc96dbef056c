namespace Hhs.Actors.Journal.Postgres;

/// <summary>
/// A journal on a database server. While the server is unreachable, each call retries for the time set in <c>give-up-after</c>, and then
/// fails. The journal stays usable for later calls.
/// </summary>
internal interface IServerStore : IMonitoredJournal
{
    /// <summary>Tracks whether the server is unreachable.</summary>
    Outage Outage { get; }

    string? IMonitoredJournal.OutageReason => Outage.Reason;
}
