using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;

namespace Hhs.Network.Tests;

/// <summary>Proxy on this machine that passes a server's bytes on at 1 Mbit/s. Like a bad router, it takes all that comes and hoards it.</summary>
internal sealed class SlowLine : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _end = new();
    private long _taken, _passed, _hoardedMax;

    public SlowLine(int serverPort)
    {
        _listener.Start();
        _ = AcceptAsync(serverPort);
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public long Passed => Interlocked.Read(ref _passed);

    /// <summary>The most bytes that a change would have had to wait for.</summary>
    public long HoardedMax => Interlocked.Read(ref _hoardedMax);

    public void Dispose()
    {
        _end.Cancel();
        _listener.Dispose();
    }

    private async Task AcceptAsync(int serverPort)
    {
        while (true) _ = PassAsync(await _listener.AcceptTcpClientAsync(_end.Token), serverPort);
    }

    private async Task PassAsync(TcpClient accepted, int serverPort)
    {
        using TcpClient client = accepted, server = new() { NoDelay = true };
        client.NoDelay = true;
        await server.ConnectAsync(IPAddress.Loopback, serverPort, _end.Token);
        var hoard = Channel.CreateUnbounded<byte[]>();
        await Task.WhenAny(client.GetStream().CopyToAsync(server.GetStream(), _end.Token), TakeAsync(server.GetStream(), hoard), GiveAsync(hoard, client.GetStream()));
    }

    private async Task TakeAsync(Stream from, ChannelWriter<byte[]> hoard)
    {
        byte[] buffer = new byte[4096];
        while (await from.ReadAsync(buffer, _end.Token) is > 0 and var count)
        {
            Interlocked.Exchange(ref _hoardedMax, Math.Max(HoardedMax, Interlocked.Add(ref _taken, count) - Passed));
            hoard.TryWrite(buffer[..count]);
        }
    }

    private async Task GiveAsync(ChannelReader<byte[]> hoard, Stream to)
    {
        await foreach (byte[] bytes in hoard.ReadAllAsync(_end.Token))
        {
            await Task.Delay(bytes.Length / BytesPerMillisecond, _end.Token);
            await to.WriteAsync(bytes, _end.Token);
            Interlocked.Add(ref _passed, bytes.Length);
        }
    }

    private const int BytesPerMillisecond = 125;
}
