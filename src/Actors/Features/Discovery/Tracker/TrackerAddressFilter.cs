using System.Net;

namespace Hhs.Actors;

/// <summary>Filter that decides which addresses from a tracker may be dialled. It prevents server-side request forgery.</summary>
/// <remarks>
/// Any peer can announce any address, and dialling sends a WebSocket request to that address.
/// Services on this machine trust loopback requests, and cloud providers serve credentials at link-local addresses.
/// So both kinds are dialled only if the tracker itself has such an address, as in a test.
/// Addresses in private networks are always dialled, because devices in one home connect through them.
/// </remarks>
internal static class TrackerAddressFilter
{
    public static bool MayDial(Uri tracker, string address) =>
        !Uri.TryCreate(address, UriKind.Absolute, out var candidate) || !IsLoopbackOrLinkLocal(candidate) || IsLoopbackOrLinkLocal(tracker);

    private static bool IsLoopbackOrLinkLocal(Uri address)
    {
        string host = address.DnsSafeHost.TrimEnd('.');
        if (!IPAddress.TryParse(host, out var ip)) return address.IsLoopback || host.EndsWith("localhost", StringComparison.OrdinalIgnoreCase);
        if (ip.IsIPv4MappedToIPv6) ip = ip.MapToIPv4();
        byte[] bytes = ip.GetAddressBytes();
        return IPAddress.IsLoopback(ip) || ip.Equals(IPAddress.Any) || ip.Equals(IPAddress.IPv6Any) || ip.IsIPv6LinkLocal || bytes is [169, 254, _, _];
    }
}
