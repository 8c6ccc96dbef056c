using Akka.Configuration;
using Hhs.Actors;

namespace Hhs.Cluster;

/// <summary>Settings of TLS between the nodes. HOCON: <c>hhs.cluster.tls</c>; cluster.conf explains each key.</summary>
/// <param name="Certificate">The PEM file with the node's certificate, followed by any intermediate certificates.</param>
/// <param name="Key">The PEM file with the unencrypted private key.</param>
/// <param name="Ca">The PEM file with the only certificate authorities that are trusted.</param>
/// <param name="Names">The DNS names and IP addresses of the accepted nodes. If empty, any certificate from the authorities is accepted.</param>
/// <param name="Revoked">The hexadecimal serial numbers of revoked certificates.</param>
internal sealed record ClusterTlsSettings(string Certificate, string Key, string Ca, IReadOnlyList<string> Names, IReadOnlySet<string> Revoked)
{
    /// <summary>Reads the TLS section. Returns null if the section names no file, which means that TLS is off.</summary>
    /// <exception cref="ConfigurationException">A required file is not set, or a serial number is invalid.</exception>
    public static ClusterTlsSettings? FromConfig(Config config)
    {
        var read = new ConfigReader(config);
        string? certificate = read.Path($"{Section}.certificate"), key = read.Path($"{Section}.key"), ca = read.Path($"{Section}.ca");
        var names = config.GetStringList($"{Section}.names", []);
        var revoked = config.GetStringList($"{Section}.revoked", []).Select(Serial).ToHashSet(StringComparer.Ordinal);
        if ((certificate ?? key ?? ca) is null)
        {
            if (names.Count == 0 && revoked.Count == 0) return null;
            throw new ConfigurationException($"{Section}.names and revoked mean nothing without {Section}.certificate and ca");
        }
        if (certificate is null) throw new ConfigurationException($"{Section}.certificate is missing: the PEM file of this node's certificate");
        if (ca is null)
        {
            throw new ConfigurationException(
                $"{Section}.ca is missing: the PEM file of the authority that makes the certificates of this cluster's nodes, and of nobody else");
        }
        // Use absolute paths, because the files are read again later, when the working directory may have changed.
        return new(Path.GetFullPath(certificate), Path.GetFullPath(key ?? certificate), Path.GetFullPath(ca), [.. names], revoked);
    }

    // Converts a certificate's serial number, as OpenSSL prints it with or without colons, to a form for comparing.
    // Leading zeros are removed, because .NET pads serial numbers with zeros to whole bytes.
    private static string Serial(string text)
    {
        string digits = text.Replace(":", "", StringComparison.Ordinal).ToUpperInvariant();
        if (digits.Length == 0 || !digits.All(char.IsAsciiHexDigit))
            throw new ConfigurationException($"{Section}.revoked: '{text}' is not a serial number, as 'openssl x509 -noout -serial -in FILE' prints it");
        return SignificantDigits(digits);
    }

    /// <summary>Removes the leading zeros of a serial number, so that different spellings compare equal.</summary>
    public static string SignificantDigits(string serial) => serial.TrimStart('0') is { Length: > 0 } digits ? digits : "0";

    public const string Section = "hhs.cluster.tls";
}
