using System.Net;
using System.Net.Sockets;
using Hhs.Protocols;

namespace Hhs.Actors;

/// <summary>
/// UDP socket that broadcasts and receives announcements on this machine's local networks. Several nodes on one machine can share its port.
/// </summary>
internal sealed class LanSocket : IDisposable
{
    private readonly Socket _socket;
    private readonly HashSet<long> _joinedScopes = [];

    /// <exception cref="SocketException">Another program uses the port exclusively.</exception>
    /// <exception cref="InvalidOperationException">The environment variable <c>HHS_LAN</c> disables local discovery.</exception>
    public LanSocket(AddressFamily family)
    {
        if (LanSwitch.IsOff) throw new InvalidOperationException("HHS_LAN is off");
        _socket = new(family, SocketType.Dgram, ProtocolType.Udp) { ExclusiveAddressUse = false };
        _socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
        if (family == AddressFamily.InterNetwork) _socket.EnableBroadcast = true;
        try
        {
            _socket.Bind(AnyEndpoint(family));
        }
        catch
        {
            _socket.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Receives the next discovery announcement. Call this again only after handling the result.
    /// During a flood, the operating system then drops excess packets, and no queue grows in memory.
    /// </summary>
    public Task<(Announcement Said, IPAddress From)> ReceiveAsync() => ReceiveAsync(_socket);

    /// <summary>Receives the next announcement from a socket, and skips all other packets.</summary>
    /// <exception cref="SocketException">The socket itself has failed.</exception>
    internal static async Task<(Announcement Said, IPAddress From)> ReceiveAsync(Socket socket)
    {
        byte[] buffer = new byte[Announcement.Length + 1];   // The extra byte reveals a packet that is too long.
        while (true)
        {
            try
            {
                // Always yield, so that a flood of packets cannot block the caller's thread.
                var received = await socket.ReceiveFromAsync(buffer, AnyEndpoint(socket.AddressFamily)).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
                if (Announcement.TryRead(buffer.AsSpan(0, received.ReceivedBytes), out var announcement, out _))
                    return (announcement, ((IPEndPoint)received.RemoteEndPoint).Address);
            }
            catch (SocketException failure) when (failure.SocketErrorCode is SocketError.MessageSize or SocketError.ConnectionReset or SocketError.NetworkReset)
            {
                // Ignore the error and keep receiving. Windows raises it for an oversized packet, and when an earlier send has caused an ICMP error reply.
            }
        }
    }

    /// <summary>
    /// Broadcasts a packet on a network. For IPv6, it first joins the discovery multicast group. Returns false if sending fails.
    /// Does nothing and returns true if the network's address family differs from the socket's.
    /// </summary>
    public bool TryBroadcast(LocalNetwork network, ReadOnlySpan<byte> bytes)
    {
        if (network.LocalAddress.AddressFamily != _socket.AddressFamily) return true;
        try
        {
            if (network.Broadcast.AddressFamily == AddressFamily.InterNetworkV6 && _joinedScopes.Add(network.Broadcast.ScopeId))
                _socket.SetSocketOption(SocketOptionLevel.IPv6, SocketOptionName.AddMembership,
                    new IPv6MulticastOption(network.Broadcast, network.Broadcast.ScopeId));
            _socket.SendTo(bytes, new IPEndPoint(network.Broadcast, Port));
            return true;
        }
        catch (SocketException)
        {
            return false;   // The interface has just gone down, or has no address yet.
        }
    }

    public void Dispose() => _socket.Dispose();

    private static IPEndPoint AnyEndpoint(AddressFamily family) => new(family == AddressFamily.InterNetwork ? IPAddress.Any : IPAddress.IPv6Any, Port);

    /// <summary>The UDP port of local discovery. A node also accepts connections on the TCP port with this number, if that port is free.</summary>
    public const int Port = 24843;
}
