namespace Hhs.Protocols;

/// <summary>An action that a <see cref="Dialler"/> asks its driver to perform.</summary>
internal closed record DialEffect
{
    /// <summary>The session is accepted. Let it continue.</summary>
    public sealed record Admit(PeerId Session) : DialEffect;

    /// <summary>Call <see cref="Dialler.TimerFired"/> after the given time. This replaces any earlier timer.</summary>
    public sealed record ArmTimer(TimeSpan After) : DialEffect;

    /// <summary>Close the session, and then call <see cref="Dialler.Ended"/>.</summary>
    public sealed record Close(PeerId Session, Reject Why) : DialEffect;

    /// <summary>Connect to the destination, and then call <see cref="Dialler.Connected"/> or <see cref="Dialler.Failed"/>.</summary>
    public sealed record Dial(Destination Where) : DialEffect;

    /// <summary>Ask the peer to sync these topics. Null means all topics, including future ones.</summary>
    public sealed record Offer(PeerId Session, IReadOnlyCollection<string>? Topics) : DialEffect;

    /// <summary>Ping the peer, because the session may be dead.</summary>
    public sealed record Probe(PeerId Session) : DialEffect;

    /// <summary>
    /// Tell peer discovery that it may dial the peer with this key again at once, because the key was unblocked or this machine changed networks.
    /// </summary>
    public sealed record Reachable(KeyId KeyId) : DialEffect;

    /// <summary>Report to the user that a peer that the user configured or named is not connected.</summary>
    public sealed record ReportFailure(Destination Where, Reject? Why, string Detail, bool IsRefusedLocally) : DialEffect
    {
        /// <summary>True if the failure needs no warning. See <see cref="Dialler.IsReplaced"/>.</summary>
        public bool IsReplaced { get; init; }
    }

    /// <summary>Tell peer discovery that its request to sync this topic (an object's id) with this destination has failed.</summary>
    public sealed record TopicUnreachable(Destination Where, string Topic) : DialEffect;
}
