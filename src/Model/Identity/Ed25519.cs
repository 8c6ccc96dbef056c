namespace Hhs.Model;

/// <summary>Ed25519 signatures, verified by the rules of ZIP-215.</summary>
/// <remarks>
/// All replicas must accept exactly the same signatures, or they would diverge. This class first checks that S is below the group order L,
/// because a library built for legacy signatures may skip that check. Then the fast library check runs. If it accepts, ZIP-215 accepts too,
/// as each provider's comments explain. If it refuses, the exact ZIP-215 check decides.
/// Source: docs/protocol/identities.md#verification.
/// </remarks>
internal sealed class Ed25519 : ISignatureSuite
{
    private Ed25519() { }

    /// <summary>The only instance, which <see cref="SignatureSuites"/> returns.</summary>
    public static readonly Ed25519 Suite = new();

    /// <inheritdoc/>
    public string Name => "ed25519";

    /// <summary>The name of the library that signs and does the fast verification: libsodium or BouncyCastle. Use it in logs and reports.</summary>
    public static string Library => CurveProviders.Best.Name;

    /// <inheritdoc/>
    public bool Verify(ReadOnlySpan<byte> key, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature) =>
        key.Length == 32 && signature.Length == 64 && Zip215.IsScalar(signature[32..])
        && (CurveProviders.Best.Verify(key, message, signature) || Zip215.Verify(key, message, signature));

    /// <summary>Returns whether an unknown library, such as a browser's, may be asked about a signature, and be believed if it accepts.</summary>
    /// <remarks>WebKitGTK's libgcrypt accepts an S above the group order, and ends the process for some keys of small order.</remarks>
    internal static bool MayDelegate(PublicKey key, ReadOnlySpan<byte> signature)
    {
        if (key.Suite != Suite.Name || key.Key.Length != 32 || signature.Length != 64) return false;
        return Zip215.IsScalar(signature[32..]) && !WeakSignature.IsWeak(key.Key.Span, signature);
    }

    internal static byte[] PublicKeyOf(ReadOnlySpan<byte> seed)
    {
        var key = new byte[32];
        CurveProviders.Best.DerivePublicKey(seed, key);
        return key;
    }

    internal static byte[] Sign(ReadOnlySpan<byte> seed, ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> message)
    {
        var signature = new byte[64];
        CurveProviders.Best.Sign(seed, publicKey, message, signature);
        return signature;
    }
}
