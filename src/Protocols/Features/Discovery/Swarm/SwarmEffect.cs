using Hhs.Protocols.Swarm;

namespace Hhs.Protocols;

/// <summary>An action that a <c>TopicSwarm</c>, the state machine that finds peers for one object, asks its owner to perform.</summary>
internal closed record SwarmEffect
{
    /// <summary>Pass <see cref="SwarmInput.TimerFired"/> to the swarm after the given time. This replaces any earlier timer.</summary>
    public sealed record ArmTimer(TimeSpan After) : SwarmEffect;

    /// <summary>Dial the candidate for the topic, or request the topic over an existing connection.</summary>
    /// <remarks>
    /// Report the result as <see cref="SwarmInput.PeerOpened"/>, <see cref="SwarmInput.Declined"/> or <see cref="SwarmInput.DialFailed"/>.
    /// A dial without a result counts as failed after a timeout.
    /// </remarks>
    /// <param name="Candidate">The peer and address to dial.</param>
    /// <param name="Failures">The number of consecutive earlier failures of this candidate.</param>
    public sealed record Dial(SwarmCandidate Candidate, int Failures) : SwarmEffect;

    /// <summary>Stop syncing the topic over this connection.</summary>
    public sealed record Leave(PeerId Peer) : SwarmEffect;

    /// <summary>Ask discovery for candidates. Report any result as <see cref="SwarmInput.CandidatesFound"/>.</summary>
    public sealed record Discover : SwarmEffect;
}
