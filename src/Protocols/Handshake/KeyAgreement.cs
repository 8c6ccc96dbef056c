using System.Security.Cryptography;
using System.Text;

namespace Hhs.Protocols;

/// <summary>
/// A key agreement that handshake message 1 can offer by name. It defines the KEM, the key derivation labels and the strictness of parsing.
/// </summary>
/// <remarks>
/// <para>The key agreement of the TypeScript version has a flaw that one side cannot fix alone. The encrypted identity in message 3 and the
/// initiator's first frame use the same key and nonce. So an eavesdropper who guesses the first frame can read the initiator's identity.</para>
/// <para>The native key agreement uses the same messages, but a separate key for the identity. It is offered first, and the TypeScript version
/// skips unknown names. An attacker cannot remove the offer, because message 1 is part of the transcript that the responder signs.</para>
/// <para>To support another KEM, such as a post-quantum one, add another instance.</para>
/// </remarks>
internal sealed class KeyAgreement
{
    private readonly byte[] _identity, _initiatorToResponder, _responderToInitiator;

    internal KeyAgreement(string name, PeerKind kind, IKem kem, string identity, string initiatorToResponder, string responderToInitiator)
    {
        Name = name;
        Kind = kind;
        Kem = kem;
        _identity = Encoding.ASCII.GetBytes(identity);
        _initiatorToResponder = Encoding.ASCII.GetBytes(initiatorToResponder);
        _responderToInitiator = Encoding.ASCII.GetBytes(responderToInitiator);
    }

    /// <summary>The key agreement of this library. It encrypts the initiator's identity with a separate key, and accepts only canonical messages.</summary>
    public static readonly KeyAgreement Native = new(
        "hhs-actors/x25519-hkdf-v1", PeerKind.Native, new X25519Kem(),
        "hhs-actors-identity-i2r", "hhs-actors-i2r", "hhs-actors-r2i");

    /// <summary>
    /// The key agreement of the TypeScript version. It has a flaw: the initiator's identity and first frame are encrypted with the same key and nonce.
    /// </summary>
    /// <remarks>
    /// The key derivation labels follow the TypeScript code, and not its published specification, which differs.
    /// Source: docs/protocol/handshake.md#transcript.
    /// </remarks>
    public static readonly KeyAgreement Original = new(
        "x25519-hkdf", PeerKind.Original, new X25519Kem(), "hhs3-auth-i2r", "hhs3-auth-i2r", "hhs3-auth-r2i");

    /// <summary>The name that identifies this key agreement in messages 1 and 2.</summary>
    public string Name { get; }

    /// <summary>The kind of software that a peer is assumed to run if this key agreement is chosen.</summary>
    public PeerKind Kind { get; }

    /// <summary>The key encapsulation mechanism.</summary>
    public IKem Kem { get; }

    /// <summary>Whether extra fields, trailing bytes and wrong lengths close the connection. The TypeScript version accepts them.</summary>
    internal bool Strict => Kind == PeerKind.Native;

    internal SessionKeys Derive(ReadOnlySpan<byte> secret, ReadOnlySpan<byte> t3) =>
        new(DeriveKey(secret, t3, _identity), DeriveKey(secret, t3, _initiatorToResponder), DeriveKey(secret, t3, _responderToInitiator));

    private static byte[] DeriveKey(ReadOnlySpan<byte> secret, ReadOnlySpan<byte> salt, ReadOnlySpan<byte> info)
    {
        var key = new byte[ChannelKeys.KeyBytes];
        HKDF.DeriveKey(HashAlgorithmName.SHA256, secret, key, salt, info);
        return key;
    }
}

/// <summary>The three derived keys of a connection: one for the initiator's identity and one for each direction.</summary>
internal readonly record struct SessionKeys(byte[] Identity, byte[] InitiatorToResponder, byte[] ResponderToInitiator)
{
    public ChannelKeys ForInitiator => new(InitiatorToResponder, ResponderToInitiator);

    public ChannelKeys ForResponder => new(ResponderToInitiator, InitiatorToResponder);
}
