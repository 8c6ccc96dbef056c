namespace Hhs.Actors.Transport;

/// <summary>Certificate settings for <c>wss://</c>. HOCON: <c>hhs.transport.tls</c>.</summary>
/// <remarks>
/// Peers do not rely on TLS for authentication. They run their own handshake inside every connection, so a wrong or stolen certificate does
/// not let anyone impersonate a peer. TLS helps connections pass through proxies, and hides metadata from the network, such as which
/// protocol is in use.
/// </remarks>
public sealed record TlsSettings
{
    /// <summary>
    /// The path of a PEM file with the server's certificate, followed by its intermediate certificates.
    /// May be null if the node does not listen on <c>wss://</c>.
    /// </summary>
    /// <remarks>The file is reloaded when it or the key file changes, so a renewal needs no restart.</remarks>
    public string? Certificate { get; init; }

    /// <summary>The path of a PEM file with the certificate's unencrypted private key. Null if the key is in the certificate file.</summary>
    public string? Key { get; init; }

    /// <summary>The path of a PEM file with certificate authorities that outbound connections trust in addition to the system's. Null for none.</summary>
    public string? Ca { get; init; }
}
