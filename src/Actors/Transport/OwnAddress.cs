using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Hhs.Protocols.PeerExchange;

namespace Hhs.Actors.Transport;

/// <summary>Addresses of this machine.</summary>
internal static class OwnAddress
{
    /// <summary>This machine's end of a connection.</summary>
    public static IPAddress Of(Socket socket) => ((IPEndPoint)socket.LocalEndPoint!).Address;

    /// <summary>The networks that the machine is in at present, each by its own address there.</summary>
    public static IReadOnlyList<AddressRange> Networks() =>
    [
        .. from card in NetworkInterface.GetAllNetworkInterfaces()
           where card.OperationalStatus is OperationalStatus.Up or OperationalStatus.Unknown && card.NetworkInterfaceType != NetworkInterfaceType.Loopback
           let properties = card.GetIPProperties()
           from own in properties.UnicastAddresses
           orderby properties.GatewayAddresses.Count == 0, own.Address.AddressFamily   // those of containers and the like come last
           select new AddressRange(own.Address.GetAddressBytes(), own.PrefixLength),
    ];

    /// <summary>Whether the machine has an address at present. The system is asked: no list of interfaces has all that may be used.</summary>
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
