namespace Hhs.Protocols;

/// <summary>An event that drives a <see cref="TrackerSchedule"/>.</summary>
/// <param name="Now">The current time, measured from any fixed start. It must never decrease.</param>
internal closed record TrackerScheduleInput(TimeSpan Now)
{
    /// <summary>Sets the addresses to announce. An empty list stops announcing and withdraws the existing announcements.</summary>
    public sealed record Addresses(IReadOnlyList<string> Announce, TimeSpan Now) : TrackerScheduleInput(Now);

    /// <summary>The tracker has responded to the request in flight.</summary>
    public sealed record Answered(TrackerResponse Response, TimeSpan Now) : TrackerScheduleInput(Now);

    /// <summary>Sets the complete list of topics that this node syncs and announces.</summary>
    public sealed record Carried(IReadOnlyCollection<string> Topics, TimeSpan Now) : TrackerScheduleInput(Now);

    /// <summary>The request in flight has failed without a response.</summary>
    public sealed record Failed(TimeSpan Now) : TrackerScheduleInput(Now);

    /// <summary>Requests a lookup of a topic's peers that have an address with one of the schemes.</summary>
    public sealed record Find(string Topic, IReadOnlyCollection<string> Schemes, TimeSpan Now) : TrackerScheduleInput(Now);

    /// <summary>The timer that <see cref="TrackerScheduleEffect.ArmTimer"/> started has fired. A late timer is harmless.</summary>
    public sealed record TimerFired(TimeSpan Now) : TrackerScheduleInput(Now);
}
