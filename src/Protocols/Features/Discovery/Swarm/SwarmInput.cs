using Hhs.Protocols.Swarm;

namespace Hhs.Protocols;

/// <summary>An input to a <c>TopicSwarm</c>, the state machine that finds peers for one object (its topic).</summary>
/// <param name="Now">The current time, measured from any fixed start. It must never decrease.</param>
internal closed record SwarmInput(TimeSpan Now)
{
    /// <summary>The peer with this key id may be reachable again, so the back-off of all its addresses is reset.</summary>
    public sealed record Reachable(KeyId KeyId, TimeSpan Now) : SwarmInput(Now);

    /// <summary>The topic is now needed, so the swarm starts to find peers for it.</summary>
    public sealed record Activated(TimeSpan Now) : SwarmInput(Now);

    /// <summary>Discovery has found these candidates. Candidates that are already known keep their back-off.</summary>
    public sealed record CandidatesFound(IReadOnlyList<SwarmCandidate> Candidates, TimeSpan Now) : SwarmInput(Now);

    /// <summary>The swarm stops dialling for the topic. Existing connections stay until they are closed.</summary>
    public sealed record Deactivated(TimeSpan Now) : SwarmInput(Now);

    /// <summary>The peer is connected, but has replied that it does not share the topic.</summary>
    public sealed record Declined(KeyId KeyId, TimeSpan Now) : SwarmInput(Now);

    /// <summary>A dial that <see cref="SwarmEffect.Dial"/> requested has failed.</summary>
    public sealed record DialFailed(SwarmCandidate Candidate, TimeSpan Now) : SwarmInput(Now);

    /// <summary>A connection has started to sync the topic, regardless of which side dialled.</summary>
    /// <param name="Peer">The connection.</param>
    /// <param name="KeyId">The key id that the peer proved in the handshake.</param>
    /// <param name="Now">The current time.</param>
    public sealed record PeerOpened(PeerId Peer, KeyId KeyId, TimeSpan Now) : SwarmInput(Now)
    {
        /// <summary>The address at which this node dialled the peer. Null if the address is unknown or the connection is inbound.</summary>
        internal string? Dialled { get; init; }
    }

    /// <summary>A connection has closed, or has stopped syncing the topic.</summary>
    public sealed record PeerClosed(PeerId Peer, TimeSpan Now) : SwarmInput(Now);

    /// <summary>The timer that <see cref="SwarmEffect.ArmTimer"/> started has fired. A late timer is harmless.</summary>
    public sealed record TimerFired(TimeSpan Now) : SwarmInput(Now);
}
