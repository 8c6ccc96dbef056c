using System.Globalization;

namespace Hhs.Protocols;

/// <summary>Safety rules for addresses in peer exchange: which addresses may be shared, and which reported addresses may be dialled.</summary>
/// <remarks>
/// A peer that reports an address makes other nodes send a WebSocket request there. So an address must not be link-local or lead to this machine,
/// and a private address is dialled only from inside its network. A host name can resolve to anything, so it is dialled only with TLS,
/// where the server must prove the name before it receives a request.
/// </remarks>
internal static class ReportedAddress
{
    /// <summary>Returns true if an address may be passed on to other peers, because they could use it.</summary>
    /// <remarks>
    /// An address with a host name normally requires TLS, but a relay address does not. The receiver need not dial that relay.
    /// It can look for the same peer at its own relays, by the name at the end of the address.
    /// </remarks>
    public static bool MayBeShared(string address) => IsAllowed(address, static uri => uri.Scheme == "wss" || RelayedAddress.IsDoor(uri), static _ => true);

    /// <summary>Returns true if an address that a peer has reported is safe to dial.</summary>
    /// <param name="address">The reported address.</param>
    /// <param name="own">The networks that this machine is in, each given by this machine's own address in it.</param>
    public static bool MayBeDialled(string address, IReadOnlyList<AddressRange> own) => IsAllowed(address, static uri => uri.Scheme == "wss", ip =>
    {
        foreach (var network in own) if (network.Address.Span.SequenceEqual(ip)) return false;   // The address is one of this machine's own.
        return !IsIn(Private, ip) || IsIn(own, ip);
    });

    private static bool IsAllowed(string address, Func<Uri, bool> allowsHostName, Func<byte[], bool> isUsable)
    {
        if (!Uri.TryCreate(address, UriKind.Absolute, out var uri) || !Schemes.Contains(uri.Scheme) || uri.UserInfo.Length + uri.Query.Length > 0) return false;
        // Reject addresses from local network discovery, because they are valid only for minutes, and only on that network.
        if (uri.AbsolutePath.StartsWith(Knock, StringComparison.Ordinal)) return false;
        return uri.HostNameType switch
        {
            UriHostNameType.Dns => allowsHostName(uri) && IsQualifiedName(uri.IdnHost),
            UriHostNameType.IPv4 or UriHostNameType.IPv6 => BytesOf(uri) is var ip && !IsIn(Forbidden, ip) && isUsable(ip),
            _ => false,
        };
    }

    // Requires a dotted name other than localhost. The last label must start with a letter, because some parsers read a name that ends in a
    // number as an IP address.
    private static bool IsQualifiedName(string name) =>
        name.TrimEnd('.').Split('.') is [_, .., { Length: > 0 } last] && char.IsAsciiLetter(last[0]) && last != "localhost";

    private static bool IsIn(IReadOnlyList<AddressRange> ranges, byte[] ip)
    {
        foreach (var range in ranges) if (range.Contains(ip)) return true;
        return false;
    }

    // Returns the bytes of the host's IP address. An IPv4 address embedded in IPv6 is unwrapped, because it leads to the same host.
    private static byte[] BytesOf(Uri uri)
    {
        if (uri.HostNameType == UriHostNameType.IPv4) return ParseIpv4(uri.DnsSafeHost);
        string[] halves = uri.DnsSafeHost.Split('%')[0].Split("::");
        byte[] start = ParseIpv6Groups(halves[0]), end = halves.Length > 1 ? ParseIpv6Groups(halves[1]) : [], ip = new byte[16];
        start.CopyTo(ip, 0);
        end.CopyTo(ip, ip.Length - end.Length);
        return IsIn(EmbeddedIpv4, ip) ? ip[12..] : ip;
    }

    private static byte[] ParseIpv6Groups(string text) => [.. text.Split(':', StringSplitOptions.RemoveEmptyEntries).SelectMany(group =>
        group.Contains('.', StringComparison.Ordinal)
            ? ParseIpv4(group)
            : GroupBytes(ushort.Parse(group, NumberStyles.HexNumber, CultureInfo.InvariantCulture)))];

    private static byte[] ParseIpv4(string text) => [.. text.Split('.').Select(part => byte.Parse(part, CultureInfo.InvariantCulture))];

    private static byte[] GroupBytes(ushort group) => [(byte)(group >> 8), (byte)group];

    private static AddressRange Ipv6Range(int prefixLength, params ReadOnlySpan<byte> start)
    {
        byte[] address = new byte[16];
        start.CopyTo(address);
        return new(address, prefixLength);
    }

    private static readonly AddressRange[] EmbeddedIpv4 =
        [Ipv6Range(96), Ipv6Range(96, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff), Ipv6Range(96, 0, 0x64, 0xff, 0x9b)];

    // The ranges that are never dialled: unspecified, loopback, link-local, multicast and reserved addresses.
    private static readonly AddressRange[] Forbidden =
    [
        new(new byte[] { 0, 0, 0, 0 }, 8), new(new byte[] { 127, 0, 0, 0 }, 8), new(new byte[] { 169, 254, 0, 0 }, 16), new(new byte[] { 224, 0, 0, 0 }, 3),
        Ipv6Range(10, 0xfe, 0x80), Ipv6Range(8, 0xff),
    ];

    private static readonly AddressRange[] Private =
    [
        new(new byte[] { 10, 0, 0, 0 }, 8), new(new byte[] { 100, 64, 0, 0 }, 10), new(new byte[] { 172, 16, 0, 0 }, 12),
        new(new byte[] { 192, 168, 0, 0 }, 16), Ipv6Range(7, 0xfc), Ipv6Range(10, 0xfe, 0xc0),
    ];

    private static readonly string[] Schemes = ["ws", "wss", "tcp"];
    private const string Knock = $"/{Announcement.KnockPath}/";
}
