using System.Net;
using System.Net.Sockets;
using Hhs.Protocols.LocalDiscovery;

namespace Hhs.Actors.LocalDiscovery;

/// <summary>Socket that reaches all who are on this machine's networks, and hears them. Several nodes of a machine share its port.</summary>
internal sealed class LanSocket : IDisposable
{
    private readonly Socket _socket;
    private readonly HashSet<long> _joined = [];

    /// <exception cref="SocketException">Another program has the port for itself.</exception>
    /// <exception cref="InvalidOperationException">The environment forbids it.</exception>
    public LanSocket(AddressFamily family)
    {
        if (LanSwitch.IsOff) throw new InvalidOperationException("HHS_LAN is off");
        _socket = new(family, SocketType.Dgram, ProtocolType.Udp) { ExclusiveAddressUse = false };
        _socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
        if (family == AddressFamily.InterNetwork) _socket.EnableBroadcast = true;
        try
        {
            _socket.Bind(Anybody(family));
        }
        catch
        {
            _socket.Dispose();
            throw;
        }
    }

    /// <summary>The next announcement. To be called again when that has been looked at: what comes faster is lost.</summary>
    public Task<(Announcement Said, IPAddress From)> HearAsync() => HearAsync(_socket);

    /// <summary>The next announcement at a socket. Other packets are passed over.</summary>
    /// <exception cref="SocketException">The socket itself has failed.</exception>
    internal static async Task<(Announcement Said, IPAddress From)> HearAsync(Socket socket)
    {
        byte[] buffer = new byte[Announcement.Length + 1];   // a longer packet is seen to be so
        while (true)
        {
            try
            {
                // Yields, so that a flood does not keep the caller's thread.
                var heard = await socket.ReceiveFromAsync(buffer, Anybody(socket.AddressFamily)).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
                if (Announcement.TryRead(buffer.AsSpan(0, heard.ReceivedBytes), out var said, out _)) return (said, ((IPEndPoint)heard.RemoteEndPoint).Address);
            }
            catch (SocketException failure) when (failure.SocketErrorCode is SocketError.MessageSize or SocketError.ConnectionReset or SocketError.NetworkReset)
            {
                // Windows reports a long packet, and an ICMP answer to one of ours, as a failure to receive.
            }
        }
    }

    /// <summary>Says something to all of a network, and hears them from then on; false where it cannot be reached just now.</summary>
    public bool TrySay(LocalNetwork network, ReadOnlySpan<byte> bytes)
    {
        if (network.Own.AddressFamily != _socket.AddressFamily) return true;
        try
        {
            if (network.All.AddressFamily == AddressFamily.InterNetworkV6 && _joined.Add(network.All.ScopeId))
                _socket.SetSocketOption(SocketOptionLevel.IPv6, SocketOptionName.AddMembership, new IPv6MulticastOption(network.All, network.All.ScopeId));
            _socket.SendTo(bytes, new IPEndPoint(network.All, Port));
            return true;
        }
        catch (SocketException)
        {
            return false;   // it has just gone, or has no address yet
        }
    }

    public void Dispose() => _socket.Dispose();

    private static IPEndPoint Anybody(AddressFamily family) => new(family == AddressFamily.InterNetwork ? IPAddress.Any : IPAddress.IPv6Any, Port);

    /// <summary>The port, for UDP; nodes are called at the same one of TCP if it is free.</summary>
    public const int Port = 24843;
}
