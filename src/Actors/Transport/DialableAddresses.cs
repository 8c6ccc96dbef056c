using System.Net;
using System.Net.Sockets;
using Hhs.Actors.Transport;
using Hhs.Protocols;

namespace Hhs.Actors;

/// <summary>
/// Computes the addresses that other nodes can dial. A listener may bind <c>0.0.0.0</c> or <c>[::]</c>, but these wildcard addresses cannot be dialled.
/// </summary>
internal static class DialableAddresses
{
    /// <summary>Returns true if the host is a wildcard address: <c>0.0.0.0</c> or <c>[::]</c>.</summary>
    public static bool IsUnspecified(Uri address) =>
        IPAddress.TryParse(address.DnsSafeHost, out var ip) && (ip.Equals(IPAddress.Any) || ip.Equals(IPAddress.IPv6Any));

    /// <summary>Returns at least one dialable address for a listener, with the best address first.</summary>
    /// <param name="listening">The address that the listener has bound.</param>
    /// <param name="announce">The setting <c>hhs.announce</c>, which replaces a wildcard address.</param>
    /// <param name="tls">The TLS settings. A client must dial one of the names in the certificate.</param>
    public static IReadOnlyList<Uri> Of(Uri listening, IReadOnlyList<Uri> announce, TlsSettings tls)
    {
        if (!IsUnspecified(listening)) return [listening];
        if (announce.Count > 0) return [.. announce.SelectMany(address => Of(address, [], tls))];
        if (listening.Scheme == "wss" && ServerCertificate.NamesIn(tls) is { Count: > 0 } names) return [.. names.Select(name => At(listening, name))];
        if (ExpandWildcard(listening, LocalAddresses.Networks()) is { Count: > 0 } own) return own;
        return [At(listening, listening.HostNameType == UriHostNameType.IPv6 ? "::1" : "127.0.0.1")];
    }

    /// <summary>
    /// Returns the addresses to put into an invitation, which holds only a limited number.
    /// Direct addresses come first, followed by addresses at relays. If there are too many, direct addresses are dropped first.
    /// </summary>
    /// <param name="listening">The addresses that the listeners have bound.</param>
    /// <param name="announce">The setting <c>hhs.announce</c>, which replaces the bound addresses.</param>
    /// <param name="tls">The TLS settings, whose certificate supplies the names for <c>wss://</c>.</param>
    /// <param name="relayed">This node's addresses at blind relays.</param>
    public static IReadOnlyList<Uri> ForInvitation(IReadOnlyList<Uri> listening, IReadOnlyList<Uri> announce, TlsSettings tls, IReadOnlyList<Uri> relayed)
    {
        var configured = announce.Count > 0 ? announce : listening.Where(address => address.Port > 0);
        // Each listener can have several addresses, with the best first.
        // Take the first address of every listener, then the second of every listener, and so on.
        var direct = configured.SelectMany(address => Of(address, [], tls).Index()).OrderBy(indexed =>
            indexed.Index).Select(indexed => indexed.Item).Distinct();
        return [.. direct.Take(InvitationCodec.EndpointsMax - relayed.Count).Concat(relayed).Take(InvitationCodec.EndpointsMax)];
    }

    /// <summary>
    /// Turns a wildcard address such as <c>0.0.0.0</c> into this machine's real addresses, one for each network.
    /// Omits link-local addresses, and IP versions that the listener does not accept.
    /// </summary>
    public static IReadOnlyList<Uri> ExpandWildcard(Uri listening, IReadOnlyList<AddressRange> networks)
    {
        bool acceptsIPv6 = listening.HostNameType == UriHostNameType.IPv6;
        // A WebSocket listener on [::] accepts both IPv4 and IPv6. A tcp:// listener on [::] accepts only IPv6.
        bool acceptsIPv4 = !acceptsIPv6 || listening.Scheme != "tcp";
        return [.. from network in networks
                   let own = new IPAddress(network.Address.Span)
                   where own.AddressFamily == AddressFamily.InterNetwork ? acceptsIPv4 : acceptsIPv6
                   where !own.IsIPv6LinkLocal && network.Address.ToArray() is not [169, 254, _, _]
                   select At(listening, $"{own}")];
    }

    private static Uri At(Uri address, string host)
    {
        string bracketed = host.Contains(':', StringComparison.Ordinal) ? $"[{host}]" : host;
        string port = address.Port < 0 ? "" : $":{address.Port}";
        return new($"{address.Scheme}://{bracketed}{port}{address.AbsolutePath.TrimEnd('/')}");
    }
}
