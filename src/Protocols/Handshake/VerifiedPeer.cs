namespace Hhs.Protocols;

/// <summary>An authenticated peer, which has proved in this connection's handshake that it owns a key. Only a handshake creates one.</summary>
internal sealed class VerifiedPeer
{
    internal VerifiedPeer(PublicKey key, PeerKind kind) => (Key, Kind) = (key, kind);

    /// <summary>The public key of the peer.</summary>
    public PublicKey Key { get; }

    /// <summary>The id of the peer's public key.</summary>
    public KeyId KeyId => Key.KeyId;

    /// <summary>The kind of software that the peer runs, judging by the chosen key agreement.</summary>
    public PeerKind Kind { get; }
}
