using Hhs.Protocols.Swarm;

namespace Hhs.Protocols.Tracker;

/// <summary>Effects of a <see cref="TrackerSchedule"/>.</summary>
[EditorBrowsable(Never)] public abstract record TrackerScheduleEffect
{
    private TrackerScheduleEffect() { }   // closed: whoever carries effects out must know them all

    /// <summary>Answer with <see cref="TrackerScheduleInput.TimerFired"/> after the time given; replaces the timer armed before.</summary>
    public sealed record ArmTimer(TimeSpan After) : TrackerScheduleEffect;

    /// <summary>Send the request over a connection of its own.</summary>
    /// <remarks>Answered by <see cref="TrackerScheduleInput.Answered"/> or <see cref="TrackerScheduleInput.Failed"/>.</remarks>
    public sealed record Exchange(TrackerRequest Request) : TrackerScheduleEffect;

    /// <summary>These were named for the topic; none at all where nobody was. Nothing is proved until a handshake.</summary>
    public sealed record Found(string Topic, IReadOnlyList<SwarmCandidate> Candidates) : TrackerScheduleEffect;

    /// <summary>The tracker carried out no request: it says why.</summary>
    public sealed record Refused(string Message) : TrackerScheduleEffect;
}
