namespace Hhs.Protocols.Handshake;

/// <summary>State of a handshake, by what it awaits. Made by <see cref="IHandshake"/>, kept by the caller, looked into by nobody else.</summary>
[EditorBrowsable(Never)] public abstract record HandshakeState
{
    private HandshakeState() { }   // closed: a state is one of those below

    /// <summary>Responder: nothing has come yet.</summary>
    public sealed record AwaitingMsg1 : HandshakeState;

    /// <summary>Initiator: message 1 is out.</summary>
    public sealed record AwaitingMsg2 : HandshakeState
    {
        internal AwaitingMsg2(byte[] t1) => T1 = t1;

        internal byte[] T1 { get; }
    }

    /// <summary>Responder: message 2 is out.</summary>
    public sealed record AwaitingMsg3 : HandshakeState
    {
        internal AwaitingMsg3(KeyAgreement agreement, KemKeyPair own, byte[] t2) => (Agreement, Own, T2) = (agreement, own, t2);

        internal KeyAgreement Agreement { get; }

        internal KemKeyPair Own { get; }

        internal byte[] T2 { get; }
    }

    /// <summary>Keys are established: frames go to the channel from here on.</summary>
    public sealed record Established : HandshakeState;

    /// <summary>The connection is given up; whatever still arrives changes nothing.</summary>
    public sealed record Closed : HandshakeState;
}
