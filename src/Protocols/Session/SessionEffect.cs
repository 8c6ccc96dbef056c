using Hhs.Protocols.Relay;

namespace Hhs.Protocols;

/// <summary>An action that a session asks its caller to carry out.</summary>
internal closed record SessionEffect
{
    /// <summary>Asks whether to keep the connection. If so, call <see cref="PeerSession.OnAdmitted"/>. Pass in no frames until then.</summary>
    /// <param name="Instance">The id of the peer's node instance, or null for a TypeScript peer, which sends none.</param>
    public sealed record Admit(NodeInstance? Instance) : SessionEffect;

    /// <summary>Sets a timer, replacing any earlier setting of the same timer.</summary>
    public sealed record ArmTimer(SessionTimer Timer, TimeSpan After) : SessionEffect;

    /// <summary>Asks the local relay to fetch a topic that does not exist on this node. Report the result with <see cref="PeerSession.OnRelayDone"/>.</summary>
    public sealed record AskRelay(string Topic) : SessionEffect;

    /// <summary>Closes the connection after the earlier frames have been sent.</summary>
    /// <param name="Why">The reason.</param>
    /// <param name="IsFault">Whether the peer caused the failure.</param>
    public sealed record Close(Reject Why, bool IsFault) : SessionEffect;

    /// <summary>Reports that the peer has declined a requested topic.</summary>
    /// <param name="Topic">The topic.</param>
    /// <param name="IsAll">True if no request remains open and no topic is being synced. It is true at most once per session.</param>
    public sealed record Declined(string Topic, bool IsAll) : SessionEffect;

    /// <summary>Reports, for metrics, that a frame from the peer was dropped.</summary>
    public sealed record Dropped(string Reason) : SessionEffect;

    /// <summary>Reports that the session has entered a new phase.</summary>
    public sealed record Entered(SessionPhase Phase) : SessionEffect;

    /// <summary>Delivers an introduction to another peer (peer exchange).</summary>
    public sealed record Introduced(Introduction Whom) : SessionEffect;

    /// <summary>Reports a problem with the peer to the operator.</summary>
    public sealed record Issue(string Detail) : SessionEffect;

    /// <summary>Reports that the peer has joined the topic.</summary>
    public sealed record Joined(string Topic) : SessionEffect
    {
        /// <summary>The heads that the peer has named in its join frame, or null.</summary>
        public Position? PeerHeads { get; init; }

        /// <summary>The heads of the whole log that the session is about to send to the peer, or null.</summary>
        public Position? SentHeads { get; init; }

        /// <summary>The whole log with which the peer has accepted the topic, or null.</summary>
        public ReadOnlyMemory<byte>? ReceivedLog { get; init; }
    }

    /// <summary>Reports that the peer has left the topic.</summary>
    public sealed record Left(string Topic) : SessionEffect;

    /// <summary>Reports the round-trip time of a ping.</summary>
    public sealed record Measured(TimeSpan RoundTrip) : SessionEffect;

    /// <summary>Delivers a message of a joined topic.</summary>
    /// <param name="Topic">The topic.</param>
    /// <param name="Payload">The message, as a slice of the received frame.</param>
    /// <param name="FrameBytes">The length of the received frame.</param>
    public sealed record Message(string Topic, ReadOnlyMemory<byte> Payload, int FrameBytes) : SessionEffect
    {
        /// <summary>Whether the message came in a bundle. <see cref="Unbundled"/> then accounts for the received frame, except for these bytes.</summary>
        public bool IsBundled { get; init; }
    }

    /// <summary>
    /// Reports that the peer is a relay that has no capacity for the object.
    /// A null <paramref name="Limit"/> withdraws an earlier report, because the peer now syncs the object or this node has closed it.
    /// </summary>
    public sealed record NoRoom(string Topic, RelayLimit? Limit) : SessionEffect;

    /// <summary>Delivers presence data for an object whose topic the peer has joined.</summary>
    /// <param name="Frame">The presence data, which refers to the memory of the received frame.</param>
    /// <param name="FrameBytes">The length of the received frame.</param>
    public sealed record Presence(PresenceFrame Frame, int FrameBytes) : SessionEffect;

    /// <summary>Reads the logs of small objects from the store. Report the result with <see cref="JoinResponder.OnLogsRead"/>.</summary>
    public sealed record ReadLogs(IReadOnlyList<string> Topics) : SessionEffect;

    /// <summary>Asks for a call of <see cref="PeerSession.Flush"/> after the work that is already queued for the session.</summary>
    public sealed record ScheduleFlush : SessionEffect;

    /// <summary>Sends a frame.</summary>
    /// <param name="Frame">The bytes to send, which need no further encoding.</param>
    /// <param name="MessageBytes">
    /// The length of the sync message in the frame, or 0 if there is none. It is reported to the message's sender for flow control.
    /// </param>
    /// <param name="From">Identifies the message's sender. The session passes this value through unchanged.</param>
    public sealed record Send(ReadOnlyMemory<byte> Frame, int MessageBytes = 0, object? From = null) : SessionEffect
    {
        /// <summary>The length and the sender of each bundled message in the frame. Report each to its sender, like <see cref="MessageBytes"/>.</summary>
        public IReadOnlyList<(int MessageBytes, object From)> Bundled { get; init; } = [];
    }

    /// <summary>Reports that a received bundle is handled. <paramref name="Bytes"/> is its length without the delivered messages.</summary>
    public sealed record Unbundled(int Bytes) : SessionEffect;

    /// <summary>
    /// Reports that the peer has requested an attachment.
    /// It is also reported for an object that is not available here, because that object may be an attachment.
    /// </summary>
    public sealed record AttachmentRequested(ContentHash Id) : SessionEffect;
}

/// <summary>The phase of a session. <see cref="PeerSession"/> describes the phases.</summary>
internal enum SessionPhase
{
    Handshaking,
    Greeting,
    Admitting,
    Negotiating,
    Open,
    Closed,
}

/// <summary>The timers of a session.</summary>
internal enum SessionTimer
{
    /// <summary>The current phase has timed out.</summary>
    Deadline,
    /// <summary>Delayed frames can now be sent.</summary>
    Hold,
    /// <summary>The periodic check is due, which sends pings and repeats topic requests.</summary>
    Check,
    /// <summary>The time for the peer to answer a probing ping is over.</summary>
    Probe,
}
