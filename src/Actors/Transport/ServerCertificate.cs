using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Hhs.Actors.Transport;

/// <summary>The certificate that a listener shows, from PEM files; a renewal is taken up by the next connection.</summary>
internal sealed class ServerCertificate
{
    private readonly string _certificate, _key;
    private readonly RenewedFiles<SslServerAuthenticationOptions> _files;

    /// <param name="tls">Names the files.</param>
    /// <param name="warn">Told of a renewal that cannot be used.</param>
    /// <exception cref="TransportException">There is no certificate, or it cannot be used.</exception>
    public ServerCertificate(TlsSettings tls, Action<string>? warn)
    {
        _certificate = tls.Certificate ?? throw new TransportException(
            "cannot listen on wss:// without a certificate: give --tls-cert FILE and --tls-key FILE (PEM), or set hhs.transport.tls.certificate and key");
        _key = tls.Key ?? _certificate;
        _files = new([_certificate, _key], Read, warn);
    }

    /// <summary>The names and IP addresses that the certificate is for, without wildcards; none if it cannot be read.</summary>
    public static IReadOnlyList<string> NamesIn(TlsSettings tls)
    {
        if (tls.Certificate is null) return [];
        try
        {
            using var own = X509Certificate2.CreateFromPem(File.ReadAllText(tls.Certificate));
            return [.. own.Extensions.OfType<X509SubjectAlternativeNameExtension>()
                .SelectMany(names => names.EnumerateDnsNames().Concat(names.EnumerateIPAddresses().Select(address => $"{address}")))
                .Where(name => Uri.CheckHostName(name) != UriHostNameType.Unknown)];
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            return [];   // the listener says why
        }
    }

    /// <summary>What TLS needs for a connection that begins now.</summary>
    public SslServerAuthenticationOptions Current() => _files.Current();

    private SslServerAuthenticationOptions Read()
    {
        try
        {
            var own = X509Certificate2.CreateFromPemFile(_certificate, _key);
            // Windows cannot use a key that lives in memory only.
            if (OperatingSystem.IsWindows()) own = X509CertificateLoader.LoadPkcs12(own.Export(X509ContentType.Pkcs12), null);
            var chain = new X509Certificate2Collection();
            chain.ImportFromPemFile(_certificate);
            return new()
            {
                ServerCertificateContext = SslStreamCertificateContext.Create(own, chain, offline: true),
                EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
                ApplicationProtocols = [SslApplicationProtocol.Http11],
            };
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            throw new TransportException(
                $"the certificate for wss:// cannot be used ({_certificate}, key {_key}): {failure.Message} "
                + "Both must be PEM, the key not encrypted, and belong together.",
                failure);
        }
    }
}
