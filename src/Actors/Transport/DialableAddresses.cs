using System.Net;
using System.Net.Sockets;
using Hhs.Protocols.Invitation;
using Hhs.Protocols.PeerExchange;

namespace Hhs.Actors.Transport;

/// <summary>Addresses to hand to others. A listener may take <c>0.0.0.0</c> or <c>[::]</c>, and nobody can dial those.</summary>
internal static class DialableAddresses
{
    /// <summary>Whether it stands for all addresses of a machine.</summary>
    public static bool IsUnspecified(Uri address) =>
        IPAddress.TryParse(address.DnsSafeHost, out var ip) && (ip.Equals(IPAddress.Any) || ip.Equals(IPAddress.IPv6Any));

    /// <summary>The addresses of one listener, the best first, and at least one.</summary>
    /// <param name="listening">The address that is bound.</param>
    /// <param name="announce">The setting <c>hhs.announce</c>, which stands in for an unspecified address.</param>
    /// <param name="tls">The certificate: a caller has to use one of its names.</param>
    public static IReadOnlyList<Uri> Of(Uri listening, IReadOnlyList<Uri> announce, TlsSettings tls)
    {
        if (!IsUnspecified(listening)) return [listening];
        if (announce.Count > 0) return [.. announce.SelectMany(address => Of(address, [], tls))];
        if (listening.Scheme == "wss" && ServerCertificate.NamesIn(tls) is { Count: > 0 } names) return [.. names.Select(name => At(listening, name))];
        if (InNetworks(listening, OwnAddress.Networks()) is { Count: > 0 } own) return own;
        return [At(listening, listening.HostNameType == UriHostNameType.IPv6 ? "::1" : "127.0.0.1")];
    }

    /// <summary>The addresses that an invitation names: as many as it has room for, with all doors.</summary>
    /// <param name="listening">The addresses that are bound.</param>
    /// <param name="announce">The setting <c>hhs.announce</c>, which replaces them.</param>
    /// <param name="tls">The certificate.</param>
    /// <param name="doors">The addresses at which relays pass callers on.</param>
    public static IReadOnlyList<Uri> ToInvite(IReadOnlyList<Uri> listening, IReadOnlyList<Uri> announce, TlsSettings tls, IReadOnlyList<Uri> doors)
    {
        var given = announce.Count > 0 ? announce : listening.Where(address => address.Port > 0);
        // Each listener's best address comes before any listener's second.
        var direct = given.SelectMany(address => Of(address, [], tls).Index()).OrderBy(one => one.Index).Select(one => one.Item).Distinct();
        return [.. direct.Take(InvitationCodec.EndpointsMax - doors.Count).Concat(doors).Take(InvitationCodec.EndpointsMax)];
    }

    /// <summary>An unspecified address in each of the networks that it listens in. Link-local addresses are left out.</summary>
    public static IReadOnlyList<Uri> InNetworks(Uri listening, IReadOnlyList<AddressRange> networks)
    {
        bool takesVersion6 = listening.HostNameType == UriHostNameType.IPv6;
        bool takesVersion4 = !takesVersion6 || listening.Scheme != "tcp";   // a web server on [::] takes both
        return [.. from network in networks
                   let own = new IPAddress(network.One.Span)
                   where own.AddressFamily == AddressFamily.InterNetwork ? takesVersion4 : takesVersion6
                   where !own.IsIPv6LinkLocal && network.One.ToArray() is not [169, 254, _, _]
                   select At(listening, $"{own}")];
    }

    private static Uri At(Uri address, string host)
    {
        string bracketed = host.Contains(':', StringComparison.Ordinal) ? $"[{host}]" : host;
        string port = address.Port < 0 ? "" : $":{address.Port}";
        return new($"{address.Scheme}://{bracketed}{port}{address.AbsolutePath.TrimEnd('/')}");
    }
}
