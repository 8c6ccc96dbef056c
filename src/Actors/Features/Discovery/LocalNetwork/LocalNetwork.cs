using System.Buffers.Binary;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Hhs.Actors;

/// <summary>A local network that this machine is in, derived from one of the machine's addresses.</summary>
/// <param name="LocalAddress">This machine's address in the network.</param>
/// <param name="Broadcast">The address that reaches all hosts: the broadcast address for IPv4, or the discovery multicast group for IPv6.</param>
/// <param name="Range">The network's address range. Null for IPv6, where all link-local addresses count as local.</param>
internal sealed record LocalNetwork(IPAddress LocalAddress, IPAddress Broadcast, IPNetwork? Range)
{
    /// <summary>Returns the local networks whose interfaces are currently up.</summary>
    public static IReadOnlyList<LocalNetwork> Current() =>
    [
        .. from card in NetworkInterface.GetAllNetworkInterfaces()
           where card.OperationalStatus is OperationalStatus.Up or OperationalStatus.Unknown
               && card.NetworkInterfaceType is not (NetworkInterfaceType.Loopback or NetworkInterfaceType.Ppp or NetworkInterfaceType.Tunnel)
           let properties = card.GetIPProperties()
           from unicast in properties.UnicastAddresses
           let network = unicast.Address.AddressFamily == AddressFamily.InterNetwork ? FromIPv4(unicast) : FromIPv6(unicast, properties)
           where network is not null
           select network,
    ];

    /// <summary>Returns whether an address belongs to this network.</summary>
    public bool Contains(IPAddress address) => address.AddressFamily == LocalAddress.AddressFamily && (Range?.Contains(address) ?? address.IsIPv6LinkLocal);

    private static LocalNetwork? FromIPv4(UnicastIPAddressInformation unicast)
    {
        if (unicast.PrefixLength is 0 or > LongestPrefix) return null;
        uint address = BinaryPrimitives.ReadUInt32BigEndian(unicast.Address.GetAddressBytes()), hostMask = uint.MaxValue >> unicast.PrefixLength;
        return new(unicast.Address, Address(address | hostMask), new(Address(address & ~hostMask), unicast.PrefixLength));
    }

    private static LocalNetwork? FromIPv6(UnicastIPAddressInformation unicast, IPInterfaceProperties adapter) =>
        unicast.Address.IsIPv6LinkLocal ? new(unicast.Address, new(MulticastGroup, adapter.GetIPv6Properties().Index), null) : null;

    private static IPAddress Address(uint address)
    {
        byte[] bytes = new byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(bytes, address);
        return new(bytes);
    }

    private const int LongestPrefix = 30;   // A network with a longer prefix has no broadcast address.

    // ff12::6868 is an unregistered multicast group with link-local scope.
    private static readonly byte[] MulticastGroup = [0xff, 0x12, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0x68, 0x68];
}
