namespace Hhs.Actors.Journal.Postgres;

/// <summary>A journal on a database server, which can be unreachable. A call retries for up to <c>give-up-after</c>, and later calls try again.</summary>
internal interface IServerStore : IMonitoredJournal
{
    /// <summary>Tracks whether the server is unreachable.</summary>
    Outage Outage { get; }

    string? IMonitoredJournal.OutageReason => Outage.Reason;
}
