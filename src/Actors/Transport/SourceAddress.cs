using System.Net;
using System.Net.Sockets;

namespace Hhs.Actors;

/// <summary>The origin of a connection, as two keys for applying quotas: the remote host and its network.</summary>
/// <remarks>
/// A host is an IPv4 address or an IPv6 /64, because one machine can use a whole /64.
/// A network is an IPv4 /24 or an IPv6 /48, because one customer of a provider can easily get that many addresses.
/// All clients behind a proxy that is not trusted count as one host.
/// </remarks>
/// <param name="Host">The key by which requests are rate-limited.</param>
/// <param name="Network">The key by which scarce capacity is shared fairly.</param>
internal readonly record struct SourceAddress(string Host, string Network)
{
    /// <summary>
    /// Parses a remote address such as <c>127.0.0.1:4000</c>.
    /// If the part before the port is not an IP address, that text becomes both <c>Host</c> and <c>Network</c>.
    /// </summary>
    public static SourceAddress Of(string remote)
    {
        int port = remote.LastIndexOf(':');
        string host = port < 0 ? remote : remote[..port];
        if (!IPAddress.TryParse(host, out var address)) return new(host, host);
        if (address.IsIPv4MappedToIPv6) address = address.MapToIPv4();
        return address.AddressFamily == AddressFamily.InterNetwork
            ? new(address.ToString(), Prefix(address, 3))
            : new(Prefix(address, 8), Prefix(address, 6));
    }

    private static string Prefix(IPAddress address, int bytes)
    {
        byte[] text = address.GetAddressBytes();
        text.AsSpan(bytes).Clear();
        return $"{new IPAddress(text)}/{bytes * 8}";
    }
}
