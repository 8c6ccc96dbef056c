using System.Diagnostics.CodeAnalysis;

namespace Hhs.Protocols;

/// <summary>A key encapsulation mechanism (KEM). One side publishes a public key, and the other side uses that key to send it a shared secret.</summary>
/// <remarks>Invalid data from the peer never causes an exception. Source: docs/protocol/handshake.md#key-agreement.</remarks>
internal interface IKem
{
    /// <summary>Generates a new key pair.</summary>
    KemKeyPair Generate(IRandomSource random);

    /// <summary>Creates a 32-byte secret and its ciphertext for the owner of a public key. Returns false if the key is invalid.</summary>
    bool TryEncapsulate(
        IRandomSource random, ReadOnlySpan<byte> publicKey,
        [NotNullWhen(true)] out byte[]? ciphertext, [NotNullWhen(true)] out byte[]? secret);

    /// <summary>Recovers the shared secret from a ciphertext. Returns false if the ciphertext is invalid.</summary>
    bool TryDecapsulate(KemKeyPair own, ReadOnlySpan<byte> ciphertext, [NotNullWhen(true)] out byte[]? secret);
}

/// <summary>An ephemeral KEM key pair, used for one connection.</summary>
internal sealed class KemKeyPair(byte[] publicKey, byte[] secretKey)
{
    /// <summary>The public key, which is sent to the peer.</summary>
    public ReadOnlyMemory<byte> PublicKey { get; } = publicKey;

    internal ReadOnlyMemory<byte> SecretKey { get; } = secretKey;
}
