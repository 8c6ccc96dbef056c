using System.Net;
using System.Net.Sockets;

namespace Hhs.Bench.BlindRelay;

/// <summary>
/// Way to a port of this machine that is as long as one around the world: what is sent takes half of a round trip, and a connection a whole one before that.
/// </summary>
internal sealed class DelayedLink : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly int _to;
    private readonly TimeSpan _roundTrip;

    public DelayedLink(int to, TimeSpan roundTrip)
    {
        (_to, _roundTrip) = (to, roundTrip);
        _listener.Start();
        _ = AcceptAsync();
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync()
    {
        try
        {
            while (true) _ = PassAsync(await _listener.AcceptTcpClientAsync());
        }
        catch (Exception end) when (end is SocketException or ObjectDisposedException)
        {
            // Nobody is measured any more.
        }
    }

    private async Task PassAsync(TcpClient from)
    {
        using (from)
        using (var to = new TcpClient())
        {
            await Task.Delay(_roundTrip);   // the handshake of TCP
            await to.ConnectAsync(IPAddress.Loopback, _to);
            await Task.WhenAny(PassAsync(from.GetStream(), to.GetStream()), PassAsync(to.GetStream(), from.GetStream()));
        }
    }

    // For questions and answers: what comes while something is under way waits for that.
    private async Task PassAsync(NetworkStream from, NetworkStream to)
    {
        byte[] buffer = new byte[64 << 10];
        while (await from.ReadAsync(buffer) is > 0 and var length)
        {
            await Task.Delay(_roundTrip / 2);
            await to.WriteAsync(buffer.AsMemory(0, length));
        }
    }
}
