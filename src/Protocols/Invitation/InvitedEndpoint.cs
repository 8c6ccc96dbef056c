using System.Diagnostics.CodeAnalysis;

namespace Hhs.Protocols;

/// <summary>An address in an invitation, in canonical form, such as <c>wss://node.example:443/hhs</c>.</summary>
/// <remarks>It is printable ASCII: the scheme <c>ws</c>, <c>wss</c> or <c>tcp</c>, a host, a port above zero, and an optional path and query.</remarks>
internal sealed record InvitedEndpoint
{
    private InvitedEndpoint(string scheme, string host, int port, string path) => (Scheme, Host, Port, Path) = (scheme, host, port, path);

    /// <summary>The scheme, which is one of <see cref="Schemes"/>.</summary>
    public string Scheme { get; }

    /// <summary>An IPv4 address, an IPv6 address in brackets, or a name in lower case.</summary>
    public string Host { get; }

    /// <summary>The port, from 1 to 65535.</summary>
    public int Port { get; }

    /// <summary>The path and query, including the leading slash. Empty if the address has neither.</summary>
    public string Path { get; }

    /// <summary>The schemes that an invitation supports. The binary format stores a scheme's index in this list.</summary>
    public static IReadOnlyList<string> Schemes { get; } = ["ws", "wss", "tcp"];

    /// <summary>Parses an address. Returns false and an error message if an invitation cannot contain the address.</summary>
    public static bool TryParse(string text, [NotNullWhen(true)] out InvitedEndpoint? endpoint, out string why)
    {
        endpoint = null;
        why = "";
        if (!Uri.TryCreate(text, UriKind.Absolute, out var uri) || !Schemes.Contains(uri.Scheme)) why = "expected ws://HOST:PORT, wss:// or tcp://";
        else if (uri.UserInfo.Length > 0 || uri.Fragment.Length > 0) why = "an address must not contain a user name or a fragment";
        else if (uri.Port is < 1 or > 65_535) why = "the address needs a port from 1 to 65535";
        else if (HostOf(uri) is not { } host) why = "the host name is not valid";
        else
        {
            string path = uri.PathAndQuery == "/" ? "" : uri.PathAndQuery;
            if (host.Length is 0 or > HostCharsMax || path.Length > PathCharsMax)
                why = $"the host has at most {HostCharsMax} characters, the path {PathCharsMax}";
            else if (!(host + path).All(c => c is > ' ' and < '\x7f') || uri.DnsSafeHost.Contains('%', StringComparison.Ordinal))
                why = "an address is printable ASCII, without an IPv6 zone";
            else endpoint = new(uri.Scheme, host, uri.Port, path);
        }
        return endpoint is not null;
    }

    /// <summary>Returns the host in ASCII, or null if <see cref="Uri"/> has accepted a host that it cannot convert to ASCII.</summary>
    internal static string? HostOf(Uri uri)
    {
        try
        {
            return uri.HostNameType == UriHostNameType.IPv6 ? uri.Host : uri.IdnHost.ToLowerInvariant();
        }
        catch (UriFormatException)
        {
            return null;
        }
    }

    /// <summary>Returns the address as a URI to dial.</summary>
    public Uri ToUri() => new(ToString());

    /// <inheritdoc/>
    public override string ToString() => $"{Scheme}://{Host}:{Port}{Path}";

    /// <summary>The maximum length of the host, in characters.</summary>
    public const int HostCharsMax = 253;

    /// <summary>The maximum length of the path and query together, in characters.</summary>
    public const int PathCharsMax = 128;
}
