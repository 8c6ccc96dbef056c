using Hhs.Protocols.Swarm;

namespace Hhs.Protocols;

/// <summary>An action that a <see cref="TrackerSchedule"/> asks its driver to perform.</summary>
internal closed record TrackerScheduleEffect
{
    /// <summary>Pass <see cref="TrackerScheduleInput.TimerFired"/> to the schedule after the given time. This replaces any earlier timer.</summary>
    public sealed record ArmTimer(TimeSpan After) : TrackerScheduleEffect;

    /// <summary>Send the request to the tracker over a new connection.</summary>
    /// <remarks>Report the result as <see cref="TrackerScheduleInput.Answered"/> or <see cref="TrackerScheduleInput.Failed"/>.</remarks>
    public sealed record Exchange(TrackerRequest Request) : TrackerScheduleEffect;

    /// <summary>The tracker returned these candidates for the topic, possibly none. They are unverified until a handshake succeeds.</summary>
    public sealed record Found(string Topic, IReadOnlyList<SwarmCandidate> Candidates) : TrackerScheduleEffect;

    /// <summary>The tracker rejected a request with this error message.</summary>
    public sealed record Refused(string Message) : TrackerScheduleEffect;
}
