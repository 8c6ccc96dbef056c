using System.Buffers.Binary;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Hhs.Actors.LocalDiscovery;

/// <summary>Network that this machine is in, as one of its addresses tells.</summary>
/// <param name="Own">The address.</param>
/// <param name="All">Where all are reached: the broadcast address, and for IPv6 our group.</param>
/// <param name="Range">The addresses that are there; null for IPv6, where those are that no router passes on.</param>
internal sealed record LocalNetwork(IPAddress Own, IPAddress All, IPNetwork? Range)
{
    /// <summary>Those that are up at present.</summary>
    public static IReadOnlyList<LocalNetwork> Now() =>
    [
        .. from card in NetworkInterface.GetAllNetworkInterfaces()
           where card.OperationalStatus is OperationalStatus.Up or OperationalStatus.Unknown
               && card.NetworkInterfaceType is not (NetworkInterfaceType.Loopback or NetworkInterfaceType.Ppp or NetworkInterfaceType.Tunnel)
           let properties = card.GetIPProperties()
           from own in properties.UnicastAddresses
           let network = own.Address.AddressFamily == AddressFamily.InterNetwork ? OfVersion4(own) : OfVersion6(own, properties)
           where network is not null
           select network,
    ];

    /// <summary>Whether an address is there.</summary>
    public bool Has(IPAddress address) => address.AddressFamily == Own.AddressFamily && (Range?.Contains(address) ?? address.IsIPv6LinkLocal);

    private static LocalNetwork? OfVersion4(UnicastIPAddressInformation own)
    {
        if (own.PrefixLength is 0 or > LongestPrefix) return null;
        uint address = BinaryPrimitives.ReadUInt32BigEndian(own.Address.GetAddressBytes()), hosts = uint.MaxValue >> own.PrefixLength;
        return new(own.Address, Address(address | hosts), new(Address(address & ~hosts), own.PrefixLength));
    }

    private static LocalNetwork? OfVersion6(UnicastIPAddressInformation own, IPInterfaceProperties card) =>
        own.Address.IsIPv6LinkLocal ? new(own.Address, new(Group, card.GetIPv6Properties().Index), null) : null;

    private static IPAddress Address(uint address)
    {
        byte[] bytes = new byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(bytes, address);
        return new(bytes);
    }

    private const int LongestPrefix = 30;   // beyond it there is no broadcast address

    // ff12::6868: a group that nobody has registered, for one link.
    private static readonly byte[] Group = [0xff, 0x12, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0x68, 0x68];
}
