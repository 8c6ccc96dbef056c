using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Hhs.Actors.Transport;

namespace Hhs.Actors;

/// <summary>TLS certificate of a listener, loaded from PEM files. After a renewal, the next connection uses the new certificate.</summary>
internal sealed class ServerCertificate
{
    private readonly string _certificate, _key;
    private readonly ReloadingFiles<SslServerAuthenticationOptions> _files;

    /// <param name="tls">The settings with the paths of the files.</param>
    /// <param name="warn">Called with a warning if a renewed certificate cannot be used.</param>
    /// <exception cref="TransportException">No certificate is configured, or the certificate cannot be used.</exception>
    public ServerCertificate(TlsSettings tls, Action<string>? warn)
    {
        _certificate = tls.Certificate ?? throw new TransportException(
            "cannot listen on wss:// without a certificate: give --tls-cert FILE and --tls-key FILE (PEM), or set hhs.transport.tls.certificate and key");
        _key = tls.Key ?? _certificate;
        _files = new([_certificate, _key], Read, warn);
    }

    /// <summary>
    /// Returns the DNS names and IP addresses in the certificate, except wildcard names. Returns an empty list if the certificate cannot be read.
    /// </summary>
    public static IReadOnlyList<string> NamesIn(TlsSettings tls)
    {
        if (tls.Certificate is null) return [];
        try
        {
            using var certificate = X509Certificate2.CreateFromPem(File.ReadAllText(tls.Certificate));
            return [.. certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
                .SelectMany(names => names.EnumerateDnsNames().Concat(names.EnumerateIPAddresses().Select(address => $"{address}")))
                .Where(name => Uri.CheckHostName(name) != UriHostNameType.Unknown)];
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            return [];   // Ignore the error here. The listener reads the same certificate, and reports the error.
        }
    }

    /// <summary>Returns the TLS options for a new connection.</summary>
    public SslServerAuthenticationOptions Current() => _files.Current();

    private SslServerAuthenticationOptions Read()
    {
        try
        {
            var certificate = X509Certificate2.CreateFromPemFile(_certificate, _key);
            // On Windows, export and reload the certificate, because TLS there cannot use a private key that exists only in memory.
            if (OperatingSystem.IsWindows()) certificate = X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), null);
            var chain = new X509Certificate2Collection();
            chain.ImportFromPemFile(_certificate);
            return new()
            {
                ServerCertificateContext = SslStreamCertificateContext.Create(certificate, chain, offline: true),
                EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
                ApplicationProtocols = [SslApplicationProtocol.Http11],
            };
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            throw new TransportException(
                $"the certificate for wss:// cannot be used ({_certificate}, key {_key}): {failure.Message} "
                + "Both files must be PEM, and the key must be unencrypted and match the certificate.",
                failure);
        }
    }
}
