namespace Hhs.Protocols;

/// <summary>The state of a handshake. The caller stores it between steps and passes it back to the <see cref="IHandshake"/> that created it.</summary>
internal closed record HandshakeState
{
    /// <summary>The responder waits for message 1.</summary>
    public sealed record AwaitingMsg1 : HandshakeState;

    /// <summary>The initiator has sent message 1 and waits for message 2.</summary>
    public sealed record AwaitingMsg2 : HandshakeState
    {
        internal AwaitingMsg2(byte[] t1) => T1 = t1;

        internal byte[] T1 { get; }
    }

    /// <summary>The responder has sent message 2 and waits for message 3.</summary>
    public sealed record AwaitingMsg3 : HandshakeState
    {
        internal AwaitingMsg3(KeyAgreement agreement, KemKeyPair own, byte[] t2) => (Agreement, Own, T2) = (agreement, own, t2);

        internal KeyAgreement Agreement { get; }

        internal KemKeyPair Own { get; }

        internal byte[] T2 { get; }
    }

    /// <summary>The handshake has succeeded. Later frames belong to the secure channel.</summary>
    public sealed record Established : HandshakeState;

    /// <summary>The handshake has failed. Later inputs are ignored.</summary>
    public sealed record Closed : HandshakeState;
}
