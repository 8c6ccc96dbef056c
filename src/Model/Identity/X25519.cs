namespace Hhs.Model;

/// <summary>X25519 key agreement (RFC 7748). It uses the same library as Ed25519.</summary>
/// <remarks>Scalars and points must have 32 bytes. Other lengths cause an <see cref="ArgumentException"/>.</remarks>
internal static class X25519
{
    /// <summary>The length of scalars, public keys and shared secrets, in bytes.</summary>
    public const int SizeBytes = 32;

    /// <summary>Returns the public key that belongs to a secret scalar.</summary>
    public static byte[] PublicKeyOf(ReadOnlySpan<byte> scalar)
    {
        var key = new byte[SizeBytes];
        if (!TryAgree(scalar, BasePoint, key)) throw new ArgumentException("the scalar gives no valid public key", nameof(scalar));
        return key;
    }

    /// <summary>
    /// Computes the secret shared with the owner of a public key. Returns false if the secret is all zero, which happens for a public key of low order.
    /// </summary>
    /// <remarks>Source: RFC 7748 section 6.1; docs/protocol/handshake.md#key-agreement.</remarks>
    public static bool TryAgree(ReadOnlySpan<byte> scalar, ReadOnlySpan<byte> publicKey, Span<byte> shared)
    {
        if (scalar.Length != SizeBytes) throw new ArgumentException("an X25519 scalar has 32 bytes", nameof(scalar));
        if (publicKey.Length != SizeBytes) throw new ArgumentException("an X25519 key has 32 bytes", nameof(publicKey));
        if (shared.Length != SizeBytes) throw new ArgumentException("an X25519 secret has 32 bytes", nameof(shared));
        return CurveProviders.Best.Multiply(scalar, publicKey, shared) && shared.ContainsAnyExcept((byte)0);
    }

    internal static ReadOnlySpan<byte> BasePoint =>
        [9, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0];
}
