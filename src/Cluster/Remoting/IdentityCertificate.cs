using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Hhs.Cluster;

/// <summary>The default TLS certificate of a node. Its key is derived from the secret identity that all nodes share.</summary>
/// <remarks>
/// Another node is accepted if its certificate has the same key. The TLS handshake proves that the node also has the private key.
/// So no authority is needed, nothing expires, and the nodes' clocks do not matter.
/// </remarks>
internal sealed class IdentityCertificate : TlsCredentials
{
    private readonly SslStreamCertificateContext _own;
    private readonly byte[] _publicKey;

    public IdentityCertificate(SecretKey identity)
    {
        using var key = DeriveKey(identity);
        using var inMemory = new CertificateRequest("CN=hhs cluster", key, HashAlgorithmName.SHA256).CreateSelfSigned(DateTimeOffset.UnixEpoch, NoExpiry);
        _own = SslStreamCertificateContext.Create(WithUsableKey(inMemory), additionalCertificates: null, offline: true);
        _publicKey = inMemory.PublicKey.ExportSubjectPublicKeyInfo();
    }

    protected override (SslStreamCertificateContext Own, X509ChainPolicy Policy) Current(string use) => (_own, EmptyPolicy());

    // The algorithm and the curve are compared too, because the same point can have a known private key on another curve.
    protected override string? RefusalReason(X509Certificate2 certificate, X509ChainStatus[] status, SslPolicyErrors errors) =>
        certificate.PublicKey.ExportSubjectPublicKeyInfo().AsSpan().SequenceEqual(_publicKey) ? null : OtherIdentity.Reason;

    // TLS on Windows and macOS cannot sign with the identity's own Ed25519 key.
    private static ECDsa DeriveKey(SecretKey identity)
    {
        Span<byte> seed = stackalloc byte[SecretKey.SeedBytes];
        byte[] scalar = new byte[ScalarBytes];
        identity.CopySeedTo(seed);
        HKDF.DeriveKey(HashAlgorithmName.SHA256, seed, scalar, salt: [], "hhs-actors/cluster-tls"u8);
        CryptographicOperations.ZeroMemory(seed);
        scalar[0] &= 0x7F;   // The scalar must be below the order of the curve.
        return ECDsa.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = scalar });
    }

    private const int ScalarBytes = 32;
    private static readonly DateTimeOffset NoExpiry = new(9999, 1, 1, 0, 0, 0, TimeSpan.Zero);
}
