using Hhs.Actors.Settings;

namespace Hhs.Node;

/// <summary>The options for the TLS certificates of <c>wss://</c>. The configuration supplies any value that is not given.</summary>
internal sealed class TlsOptions
{
    private readonly Option<string?> _certificate = Options.Path("--tls-cert", "FILE",
        "Certificate for listening on wss:// (PEM, followed by its intermediate certificates)");
    private readonly Option<string?> _key = Options.Path("--tls-key", "FILE", "Its private key (PEM, not encrypted). Default: in the same file");
    private readonly Option<string?> _ca = Options.Path("--tls-ca", "FILE", "Certificate authorities to trust for wss://, besides the system's (PEM)");

    public TlsOptions(Command command, bool listens, bool dials = true)
    {
        if (listens) command.Options.Add(_certificate);
        if (listens) command.Options.Add(_key);
        if (dials) command.Options.Add(_ca);
    }

    public HhsSettings ApplyTo(HhsSettings settings, ParseResult parsed)
    {
        string? certificate = parsed.GetValue(_certificate), key = parsed.GetValue(_key);
        if (key is not null && (certificate ?? settings.Tls.Certificate) is null)
            throw CommandException.BadInput("--tls-key needs --tls-cert, the certificate that the key belongs to");
        return settings with
        {
            Tls = new()
            {
                Certificate = certificate ?? settings.Tls.Certificate,
                // Ignore the private key from the configuration if --tls-cert is given, because that key belongs to the configuration's certificate.
                Key = key ?? (certificate is null ? settings.Tls.Key : null),
                Ca = parsed.GetValue(_ca) ?? settings.Tls.Ca,
            },
        };
    }
}
