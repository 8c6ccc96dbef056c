using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using Hhs.Actors;

namespace Hhs.Cluster;

/// <summary>A node's TLS certificate and trusted authorities, loaded from PEM files. Renewed files take effect with the next connection.</summary>
/// <remarks>
/// Another node is accepted if its certificate chains to an authority in the CA file, allows the required use, has a listed name (if names
/// are configured), and is not revoked.
/// A node's certificate must allow both client and server authentication. The system's trust store is ignored, and URLs in certificates are never fetched.
/// </remarks>
internal sealed class NodeCertificate : TlsCredentials
{
    private readonly ClusterTlsSettings _tls;
    private readonly TimeProvider _clock;
    private readonly ReloadingFiles<CertificateFiles> _files;

    /// <param name="tls">The settings that name the files.</param>
    /// <param name="clock">The clock for checking the validity of the node's own certificate.</param>
    /// <param name="warn">Receives a warning if renewed files cannot be used.</param>
    /// <exception cref="ConfigurationException">A file is missing or invalid. The message names the file and the reason.</exception>
    public NodeCertificate(ClusterTlsSettings tls, TimeProvider? clock = null, Action<string>? warn = null)
    {
        (_tls, _clock) = (tls, clock ?? TimeProvider.System);
        _files = new([tls.Certificate, tls.Key, tls.Ca], Read, warn);
    }

    /// <summary>The expiry time of the current certificate.</summary>
    public DateTimeOffset NotAfter => _files.Current().Own.TargetCertificate.NotAfter;

    protected override (SslStreamCertificateContext Own, X509ChainPolicy Policy) Current(string use)
    {
        var files = _files.Current();
        return (files.Own, PolicyFor(files, use));
    }

    protected override string? RefusalReason(X509Certificate2 certificate, X509ChainStatus[] status, SslPolicyErrors errors)
    {
        string description = $"its certificate ({WithoutControlCharacters(Reject.Excerpt(certificate.Subject))}, serial {certificate.SerialNumber})";
        if (status.Any(s => s.Status == X509ChainStatusFlags.NotTimeValid))
            return $"{description} has expired or is not valid yet ({certificate.NotBefore:u} to {certificate.NotAfter:u}), or a clock is wrong";
        if (errors != SslPolicyErrors.None) return $"{description} was not issued for this use by a trusted authority: {Describe(status)}";
        if (_tls.Revoked.Contains(ClusterTlsSettings.SignificantDigits(certificate.SerialNumber)))
            return $"{description} is revoked by {ClusterTlsSettings.Section}.revoked";
        return HasAllowedName(certificate) ? null : $"{description} has none of the names of {ClusterTlsSettings.Section}.names";
    }

    private bool HasAllowedName(X509Certificate2 certificate)
    {
        if (_tls.Names.Count == 0) return true;
        var names = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().FirstOrDefault();
        if (names is null) return false;
        if (names.EnumerateDnsNames().Any(name => _tls.Names.Contains(name, StringComparer.OrdinalIgnoreCase))) return true;
        return names.EnumerateIPAddresses().Any(address => _tls.Names.Any(name => IPAddress.TryParse(name, out var allowed) && allowed.Equals(address)));
    }

    private CertificateFiles Read()
    {
        var authorities = Import(_tls.Ca, "ca");
        if (authorities.FirstOrDefault(a => !IsAuthority(a)) is { } authority)
        {
            throw new ConfigurationException(
                $"{ClusterTlsSettings.Section}.ca: {_tls.Ca} holds {authority.Subject}, which is not an authority (basicConstraints CA:TRUE): "
                + $"a node's certificate belongs in {ClusterTlsSettings.Section}.certificate");
        }
        X509Certificate2[] roots = [.. authorities.Where(a => a.SubjectName.RawData.AsSpan().SequenceEqual(a.IssuerName.RawData))];
        if (roots.Length == 0)
            throw new ConfigurationException($"{ClusterTlsSettings.Section}.ca: {_tls.Ca} has only intermediate authorities, and no self-signed root");

        var presentedChain = Import(_tls.Certificate, "certificate");
        var own = OwnCertificate();
        var files = new CertificateFiles(SslStreamCertificateContext.Create(own, presentedChain, offline: true), [.. roots], [.. authorities.Except(roots)]);
        foreach (string use in new[] { ServerAuthentication, ClientAuthentication }) ValidateOwnCertificate(own, presentedChain, files, use);
        return files;
    }

    // Checks this node's own certificate as the other nodes will, and throws if they would refuse it.
    // The operator then sees the error on the node that has the bad certificate.
    private void ValidateOwnCertificate(X509Certificate2 own, X509Certificate2Collection presentedChain, CertificateFiles files, string use)
    {
        using var chain = new X509Chain { ChainPolicy = PolicyFor(files, use) };
        chain.ChainPolicy.ExtraStore.AddRange(presentedChain);
        chain.ChainPolicy.VerificationTime = _clock.GetUtcNow().UtcDateTime;
        bool isValid = chain.Build(own);
        if (RefusalReason(own, chain.ChainStatus, isValid ? SslPolicyErrors.None : SslPolicyErrors.RemoteCertificateChainErrors) is { } why)
            throw new ConfigurationException($"{ClusterTlsSettings.Section}: no node would accept this one ({_tls.Certificate}, by {_tls.Ca}): {why}");
    }

    private X509Certificate2 OwnCertificate()
    {
        try
        {
            using var inMemory = X509Certificate2.CreateFromPemFile(_tls.Certificate, _tls.Key);
            return WithUsableKey(inMemory);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            throw new ConfigurationException(
                $"{ClusterTlsSettings.Section}.key: {_tls.Key} cannot be used with {_tls.Certificate}: {failure.Message} "
                    + "It must be PEM, not encrypted, and the certificate's key.",
                failure);
        }
    }

    private static X509Certificate2Collection Import(string file, string key)
    {
        var found = new X509Certificate2Collection();
        try
        {
            found.ImportFromPemFile(file);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            throw new ConfigurationException($"{ClusterTlsSettings.Section}.{key}: {file} cannot be read: {failure.Message}", failure);
        }
        return found.Count > 0 ? found : throw new ConfigurationException($"{ClusterTlsSettings.Section}.{key}: {file} has no certificate in PEM");
    }

    private static bool IsAuthority(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509BasicConstraintsExtension>().Any(e => e.CertificateAuthority)
        && certificate.Extensions.OfType<X509KeyUsageExtension>().All(e => e.KeyUsages.HasFlag(X509KeyUsageFlags.KeyCertSign));

    private static X509ChainPolicy PolicyFor(CertificateFiles files, string use)
    {
        var policy = EmptyPolicy();
        policy.CustomTrustStore.AddRange(files.Roots);
        policy.ExtraStore.AddRange(files.Intermediates);
        policy.ApplicationPolicy.Add(new Oid(use));
        return policy;
    }

    // Replaces control characters, so that an untrusted certificate cannot inject lines into the log.
    private static string WithoutControlCharacters(string text) => string.Concat(text.Select(c => char.IsControl(c) ? '?' : c));

    private static string Describe(X509ChainStatus[] status) =>
        status.Length == 0
            ? "not accepted"
            : string.Join("; ", status.Select(s => $"{s.Status}: {s.StatusInformation.Trim()}").Distinct(StringComparer.Ordinal));

    private sealed record CertificateFiles(SslStreamCertificateContext Own, X509Certificate2[] Roots, X509Certificate2[] Intermediates);
}
