using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Hhs.Cluster;

/// <summary>The certificate that a node shows in mutual TLS, and its rule for the certificates of other nodes.</summary>
internal abstract class TlsCredentials
{
    /// <summary>Returns the TLS options for a new inbound connection.</summary>
    /// <param name="onRefused">Receives the reason if the other node's certificate is refused.</param>
    public SslServerAuthenticationOptions AsServer(Action<string> onRefused)
    {
        var (own, policy) = Current(ClientAuthentication);
        return new()
        {
            ServerCertificateContext = own,
            ClientCertificateRequired = true,
            EnabledSslProtocols = Protocols,
            CertificateChainPolicy = policy,
            RemoteCertificateValidationCallback = (_, certificate, chain, errors) => IsAccepted(certificate as X509Certificate2, chain, errors, onRefused),
            AllowRenegotiation = false,
            // Disable TLS session resumption. A resumed session skips the certificate check, so a node with a revoked certificate could reconnect.
            AllowTlsResume = false,
        };
    }

    /// <summary>Returns the TLS options for a new outbound connection.</summary>
    /// <param name="host">The host to connect to.</param>
    /// <param name="onRefused">Receives the reason if the other node's certificate is refused.</param>
    public SslClientAuthenticationOptions AsClient(string host, Action<string> onRefused)
    {
        var (own, policy) = Current(ServerAuthentication);
        return new()
        {
            TargetHost = host,
            ClientCertificateContext = own,
            EnabledSslProtocols = Protocols,
            CertificateChainPolicy = policy,
            // Accept a certificate whose host name differs from the dialled address, because all cluster nodes have equal rights.
            RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
                IsAccepted(certificate as X509Certificate2, chain, errors & ~SslPolicyErrors.RemoteCertificateNameMismatch, onRefused),
            AllowRenegotiation = false,
            AllowTlsResume = false,
        };
    }

    /// <summary>Returns this node's certificate, and the policy for another node's certificate, which must allow the given use.</summary>
    protected abstract (SslStreamCertificateContext Own, X509ChainPolicy Policy) Current(string use);

    /// <summary>Returns the reason why a certificate is refused, or null if it is accepted.</summary>
    protected abstract string? RefusalReason(X509Certificate2 certificate, X509ChainStatus[] status, SslPolicyErrors errors);

    /// <summary>Returns a policy that trusts no authority yet.</summary>
    protected static X509ChainPolicy EmptyPolicy() => new()
    {
        TrustMode = X509ChainTrustMode.CustomRootTrust,
        // Certificates can contain download URLs, and an untrusted certificate must not make this node send requests.
        DisableCertificateDownloads = true,
        RevocationMode = X509RevocationMode.NoCheck,
    };

    /// <summary>Reloads a certificate as PKCS#12, because Windows cannot use an ephemeral key for TLS.</summary>
    protected static X509Certificate2 WithUsableKey(X509Certificate2 inMemory) =>
        X509CertificateLoader.LoadPkcs12(inMemory.Export(X509ContentType.Pkcs12), null);

    private bool IsAccepted(X509Certificate2? certificate, X509Chain? chain, SslPolicyErrors errors, Action<string> onRefused)
    {
        string? why = certificate is null ? "it shows no certificate" : RefusalReason(certificate, chain?.ChainStatus ?? [], errors);
        if (why is not null) onRefused(why);
        return why is null;
    }

    protected const string ServerAuthentication = "1.3.6.1.5.5.7.3.1", ClientAuthentication = "1.3.6.1.5.5.7.3.2";
    private const SslProtocols Protocols = SslProtocols.Tls12 | SslProtocols.Tls13;
}
