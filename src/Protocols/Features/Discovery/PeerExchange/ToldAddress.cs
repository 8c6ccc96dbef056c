using System.Globalization;
using Hhs.Protocols.Doors;
using Hhs.Protocols.LocalDiscovery;

namespace Hhs.Protocols.PeerExchange;

/// <summary>Rule for the addresses that members tell of one another: which are told, and which are dialled.</summary>
/// <remarks>
/// Whoever tells an address has others ask for a WebSocket there. So none may lead to this machine or be link-local, and one in a private network is dialled
/// only from within. A name can lead anywhere. It is taken with TLS alone, where who is there has to prove the name before he is asked for anything.
/// </remarks>
internal static class ToldAddress
{
    /// <summary>Whether it is of use to others.</summary>
    /// <remarks>A door is, also by a name without TLS: others call it at their own relays.</remarks>
    public static bool MayBeTold(string address) => Leads(address, static uri => uri.Scheme == "wss" || RelayedAddress.IsDoor(uri), static _ => true);

    /// <summary>Whether to dial what somebody has told.</summary>
    /// <param name="address">The address.</param>
    /// <param name="own">The networks that this machine is in, each by its own address there.</param>
    public static bool MayBeDialled(string address, IReadOnlyList<AddressRange> own) => Leads(address, static uri => uri.Scheme == "wss", ip =>
    {
        foreach (var network in own) if (network.One.Span.SequenceEqual(ip)) return false;   // this machine, as others call it
        return !IsIn(Private, ip) || IsIn(own, ip);
    });

    private static bool Leads(string address, Func<Uri, bool> takesName, Func<byte[], bool> isUsable)
    {
        if (!Uri.TryCreate(address, UriKind.Absolute, out var uri) || !Schemes.Contains(uri.Scheme) || uri.UserInfo.Length + uri.Query.Length > 0) return false;
        if (uri.AbsolutePath.StartsWith(Knock, StringComparison.Ordinal)) return false;   // good for minutes, and for neighbours alone
        return uri.HostNameType switch
        {
            UriHostNameType.Dns => takesName(uri) && IsWholeName(uri.IdnHost),
            UriHostNameType.IPv4 or UriHostNameType.IPv6 => BytesOf(uri) is var ip && !IsIn(Close, ip) && isUsable(ip),
            _ => false,
        };
    }

    // Some readers take a name that ends in a number for an IP address.
    private static bool IsWholeName(string name) =>
        name.TrimEnd('.').Split('.') is [_, .., { Length: > 0 } last] && char.IsAsciiLetter(last[0]) && last != "localhost";

    private static bool IsIn(IReadOnlyList<AddressRange> ranges, byte[] ip)
    {
        foreach (var range in ranges) if (range.Has(ip)) return true;
        return false;
    }

    // An IPv4 address within one of IPv6 leads where it would alone.
    private static byte[] BytesOf(Uri uri)
    {
        if (uri.HostNameType == UriHostNameType.IPv4) return Dotted(uri.DnsSafeHost);
        string[] halves = uri.DnsSafeHost.Split('%')[0].Split("::");
        byte[] start = Groups(halves[0]), end = halves.Length > 1 ? Groups(halves[1]) : [], ip = new byte[16];
        start.CopyTo(ip, 0);
        end.CopyTo(ip, ip.Length - end.Length);
        return IsIn(AroundVersion4, ip) ? ip[12..] : ip;
    }

    private static byte[] Groups(string text) => [.. text.Split(':', StringSplitOptions.RemoveEmptyEntries).SelectMany(group =>
        group.Contains('.', StringComparison.Ordinal) ? Dotted(group) : Number(ushort.Parse(group, NumberStyles.HexNumber, CultureInfo.InvariantCulture)))];

    private static byte[] Dotted(string text) => [.. text.Split('.').Select(part => byte.Parse(part, CultureInfo.InvariantCulture))];

    private static byte[] Number(ushort group) => [(byte)(group >> 8), (byte)group];

    private static AddressRange Version6(int sharedBits, params ReadOnlySpan<byte> start)
    {
        byte[] one = new byte[16];
        start.CopyTo(one);
        return new(one, sharedBits);
    }

    private static readonly AddressRange[] AroundVersion4 =
        [Version6(96), Version6(96, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff), Version6(96, 0, 0x64, 0xff, 0x9b)];

    // This machine, its link, and what is no address of one machine.
    private static readonly AddressRange[] Close =
    [
        new(new byte[] { 0, 0, 0, 0 }, 8), new(new byte[] { 127, 0, 0, 0 }, 8), new(new byte[] { 169, 254, 0, 0 }, 16), new(new byte[] { 224, 0, 0, 0 }, 3),
        Version6(10, 0xfe, 0x80), Version6(8, 0xff),
    ];

    private static readonly AddressRange[] Private =
    [
        new(new byte[] { 10, 0, 0, 0 }, 8), new(new byte[] { 100, 64, 0, 0 }, 10), new(new byte[] { 172, 16, 0, 0 }, 12),
        new(new byte[] { 192, 168, 0, 0 }, 16), Version6(7, 0xfc), Version6(10, 0xfe, 0xc0),
    ];

    private static readonly string[] Schemes = ["ws", "wss", "tcp"];
    private const string Knock = $"/{Announcement.KnockPath}/";
}
