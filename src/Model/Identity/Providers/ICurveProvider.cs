namespace Hhs.Model;

/// <summary>A library that implements Ed25519 and X25519. Providers differ only in which unusual signatures they refuse.</summary>
/// <remarks>Callers must ensure that keys, seeds and scalars have 32 bytes, and that signatures have 64 bytes.</remarks>
internal interface ICurveProvider
{
    string Name { get; }

    /// <summary>Returns true if the crypto library accepts the Ed25519 signature.</summary>
    /// <remarks>
    /// Replicas follow the validation rules of ZIP-215.
    /// A provider may be stricter than those rules, so false does not prove that the signature is invalid.
    /// A provider must not be more lenient, except where the signature's scalar S is not below the group order L.
    /// </remarks>
    bool Verify(ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature);

    /// <summary>Writes the deterministic signature defined by RFC 8032.</summary>
    /// <remarks>The public key must belong to the seed. Signing one message with two different public keys reveals the secret.</remarks>
    void Sign(ReadOnlySpan<byte> seed, ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> message, Span<byte> signature);

    /// <summary>Writes the public key that belongs to an Ed25519 seed.</summary>
    void DerivePublicKey(ReadOnlySpan<byte> seed, Span<byte> publicKey);

    /// <summary>Computes the X25519 function of RFC 7748. A library may return false for an all-zero result, but callers must not rely on that.</summary>
    bool Multiply(ReadOnlySpan<byte> scalar, ReadOnlySpan<byte> point, Span<byte> product);
}
