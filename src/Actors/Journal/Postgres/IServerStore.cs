namespace Hhs.Actors.Journal.Postgres;

/// <summary>A journal in a database whose server can be away. A call waits for it up to <c>give-up-after</c>, and later calls try again.</summary>
internal interface IServerStore : ILookedAfter
{
    /// <summary>Whether the server is away.</summary>
    Outage Outage { get; }

    string? ILookedAfter.WhyAway => Outage.Why;
}
