using System.Net;
using System.Net.Sockets;
using Hhs.Actors.Transport;

namespace Hhs.Actors;

/// <summary>Resolves the IP address that a listener binds, and explains bind errors.</summary>
internal static class ListenAddress
{
    /// <summary>Returns the IP address to bind.</summary>
    /// <exception cref="TransportException">The host is neither an IP address nor <c>localhost</c>.</exception>
    public static IPAddress Of(Uri address)
    {
        if (IPAddress.TryParse(address.DnsSafeHost, out var ip)) return ip;
        if (address.DnsSafeHost == "localhost") return IPAddress.Loopback;
        throw new TransportException($"cannot listen on {address}: give an IP address, such as {address.Scheme}://127.0.0.1:4000");
    }

    /// <summary>Returns advice for the user when the system refuses to bind an address.</summary>
    public static string Advice(SocketError error, int port) => error switch
    {
        SocketError.AccessDenied => $"This user may not listen on port {port}. Ports below 1024 need privileges: choose another.",
        SocketError.AddressAlreadyInUse => "Choose another port or stop the program that uses it.",
        _ => "The address must be one of this machine's.",
    };
}
