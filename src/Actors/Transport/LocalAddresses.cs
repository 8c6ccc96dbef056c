using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Hhs.Protocols;

namespace Hhs.Actors;

/// <summary>Queries the IP addresses of this machine.</summary>
internal static class LocalAddresses
{
    /// <summary>Returns the local IP address of a connected socket.</summary>
    public static IPAddress Of(Socket socket) => ((IPEndPoint)socket.LocalEndPoint!).Address;

    /// <summary>Returns the networks that this machine is in now, each as the machine's own address and the prefix length. Omits loopback.</summary>
    public static IReadOnlyList<AddressRange> Networks() =>
    [
        .. from card in NetworkInterface.GetAllNetworkInterfaces()
           where card.OperationalStatus is OperationalStatus.Up or OperationalStatus.Unknown && card.NetworkInterfaceType != NetworkInterfaceType.Loopback
           let properties = card.GetIPProperties()
           from unicast in properties.UnicastAddresses
           // Interfaces without a gateway, such as container bridges, come last.
           orderby properties.GatewayAddresses.Count == 0, unicast.Address.AddressFamily
           select new AddressRange(unicast.Address.GetAddressBytes(), unicast.PrefixLength),
    ];

    /// <summary>
    /// Returns whether this machine currently has the address. Tests it by binding a socket, because the interface list omits some usable addresses.
    /// </summary>
    public static bool Has(IPAddress address)
    {
        if (address.IsIPv4MappedToIPv6) address = address.MapToIPv4();
        try
        {
            using var socket = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Bind(new IPEndPoint(address, 0));
            return true;
        }
        catch (SocketException failure)
        {
            return failure.SocketErrorCode != SocketError.AddressNotAvailable;
        }
    }
}
