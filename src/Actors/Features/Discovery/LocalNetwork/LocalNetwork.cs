using System.Buffers.Binary;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Hhs.Actors.LocalDiscovery;

/// <summary>A local network that this machine is in, derived from one of the machine's addresses.</summary>
/// <param name="Own">This machine's address in the network.</param>
/// <param name="All">The address that reaches all hosts: the broadcast address for IPv4, or the discovery multicast group for IPv6.</param>
/// <param name="Range">The network's address range. Null for IPv6, where all link-local addresses count as local.</param>
internal sealed record LocalNetwork(IPAddress Own, IPAddress All, IPNetwork? Range)
{
    /// <summary>Returns the local networks whose interfaces are currently up.</summary>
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

    /// <summary>Returns whether an address belongs to this network.</summary>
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

    private const int LongestPrefix = 30;   // A network with a longer prefix has no broadcast address.

    // ff12::6868 is an unregistered multicast group with link-local scope.
    private static readonly byte[] Group = [0xff, 0x12, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0x68, 0x68];
}
