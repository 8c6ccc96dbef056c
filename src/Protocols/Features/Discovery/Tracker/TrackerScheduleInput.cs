namespace Hhs.Protocols.Tracker;

/// <summary>Inputs of a <see cref="TrackerSchedule"/>.</summary>
/// <param name="Now">Time since any fixed start; never goes back between two inputs.</param>
[EditorBrowsable(Never)] public abstract record TrackerScheduleInput(TimeSpan Now)
{
    /// <summary>The addresses to announce from now on; without any nothing is announced, and what was is left.</summary>
    public sealed record Addresses(IReadOnlyList<string> Announce, TimeSpan Now) : TrackerScheduleInput(Now);

    /// <summary>The tracker answered the request that was out.</summary>
    public sealed record Answered(TrackerResponse Response, TimeSpan Now) : TrackerScheduleInput(Now);

    /// <summary>All topics that are carried from now on.</summary>
    public sealed record Carried(IReadOnlyCollection<string> Topics, TimeSpan Now) : TrackerScheduleInput(Now);

    /// <summary>The request that was out came to nothing.</summary>
    public sealed record Failed(TimeSpan Now) : TrackerScheduleInput(Now);

    /// <summary>Peers of a topic are wanted, with an address of one of the schemes.</summary>
    public sealed record Find(string Topic, IReadOnlyCollection<string> Schemes, TimeSpan Now) : TrackerScheduleInput(Now);

    /// <summary>The timer of <see cref="TrackerScheduleEffect.ArmTimer"/> has run out. A late one is harmless.</summary>
    public sealed record TimerFired(TimeSpan Now) : TrackerScheduleInput(Now);
}
