using System.Net;
using System.Net.Sockets;

namespace Hhs.Bench.Peers;

/// <summary>Passes on the bytes of connections to a port of 127.0.0.1, and counts them in both directions.</summary>
internal sealed class ByteRelay : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private long _bytes, _bytesUp;

    public ByteRelay(int to)
    {
        TargetPort = to;
        _listener.Start();
        _ = AcceptAsync();
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public long Bytes => Interlocked.Read(ref _bytes);

    /// <summary>The part of <see cref="Bytes"/> that went to the target.</summary>
    public long BytesUp => Interlocked.Read(ref _bytesUp);

    public int TargetPort { get; set; }

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync()
    {
        try
        {
            while (true) _ = PassOnAsync(await _listener.AcceptTcpClientAsync());
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // Disposed: nobody else comes.
        }
    }

    private async Task PassOnAsync(TcpClient from)
    {
        using var there = new TcpClient { NoDelay = true };
        using (from)
        {
            from.NoDelay = true;
            await there.ConnectAsync(IPAddress.Loopback, TargetPort);
            await Task.WhenAny(CopyAsync(from.GetStream(), there.GetStream(), isUp: true), CopyAsync(there.GetStream(), from.GetStream(), isUp: false));
        }
    }

    private async Task CopyAsync(NetworkStream from, NetworkStream to, bool isUp)
    {
        byte[] buffer = new byte[65536];
        try
        {
            for (int read; (read = await from.ReadAsync(buffer)) > 0;)
            {
                Interlocked.Add(ref _bytes, read);
                if (isUp) Interlocked.Add(ref _bytesUp, read);
                await to.WriteAsync(buffer.AsMemory(0, read));
            }
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            // One side has hung up.
        }
    }
}
