using System.Net;

namespace Hhs.Actors.Tracker;

/// <summary>Filter of the addresses that a tracker names: which are dialled.</summary>
/// <remarks>
/// The announcer chooses an address, and a dial asks for a WebSocket there. This machine's own services trust requests from here.
/// Clouds give out credentials at link-local addresses. So both kinds are dialled only if the tracker is at such an address itself, as in a test.
/// Addresses of a private network are always dialled: devices of one home meet by them.
/// </remarks>
internal static class NamedAddresses
{
    public static bool MayName(Uri tracker, string address) => !Uri.TryCreate(address, UriKind.Absolute, out var named) || !IsClose(named) || IsClose(tracker);

    private static bool IsClose(Uri address)
    {
        string host = address.DnsSafeHost.TrimEnd('.');
        if (!IPAddress.TryParse(host, out var ip)) return address.IsLoopback || host.EndsWith("localhost", StringComparison.OrdinalIgnoreCase);
        if (ip.IsIPv4MappedToIPv6) ip = ip.MapToIPv4();
        byte[] bytes = ip.GetAddressBytes();
        return IPAddress.IsLoopback(ip) || ip.Equals(IPAddress.Any) || ip.Equals(IPAddress.IPv6Any) || ip.IsIPv6LinkLocal || bytes is [169, 254, _, _];
    }
}
