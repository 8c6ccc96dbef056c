using Curve = Org.BouncyCastle.Math.EC.Rfc8032.Ed25519;
using Exchange = Org.BouncyCastle.Math.EC.Rfc7748.X25519;

namespace Hhs.Model;

/// <summary>Ed25519 and X25519 from BouncyCastle. It is slower than libsodium, but as managed code it runs on every platform.</summary>
internal sealed class BouncyCastleProvider : ICurveProvider
{
    public string Name => "BouncyCastle";

    // Every signature that BouncyCastle accepts is also valid under ZIP-215, the Ed25519 validation rules that all replicas follow.
    // Both hash R and A as received, and both test the point P = [S]B - [k]A - R.
    // BouncyCastle requires [v]P to have small order, where v is not a multiple of the group order L.
    // Then P has small order too, so [8]P is zero, as ZIP-215 requires. BouncyCastle's other checks only refuse more signatures.
    public bool Verify(ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature) =>
        Curve.Verify(signature, publicKey, message);

    public void Sign(ReadOnlySpan<byte> seed, ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> message, Span<byte> signature) =>
        Curve.Sign(seed, publicKey, message, signature);

    public void DerivePublicKey(ReadOnlySpan<byte> seed, Span<byte> publicKey) => Curve.GeneratePublicKey(seed, publicKey);

    public bool Multiply(ReadOnlySpan<byte> scalar, ReadOnlySpan<byte> point, Span<byte> product) =>
        Exchange.CalculateAgreement(scalar, point, product);
}
