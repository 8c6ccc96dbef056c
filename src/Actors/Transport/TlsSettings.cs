namespace Hhs.Actors.Transport;

/// <summary>Certificate settings for <c>wss://</c>. HOCON: <c>hhs.transport.tls</c>.</summary>
/// <remarks>
/// The handshake inside every connection authenticates the peer, so a wrong or stolen certificate does not allow impersonating a peer.
/// TLS serves to pass through proxies and to hide metadata from the network, such as the use of the HHS protocol.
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
