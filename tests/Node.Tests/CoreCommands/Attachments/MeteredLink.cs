using System.Net;
using System.Net.Sockets;

namespace Hhs.Node.Tests.Commands;

/// <summary>A way to a port that passes only so many bytes towards the caller as the test allows. So a transfer is under way on any machine.</summary>
internal sealed class MeteredLink : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly SemaphoreSlim _allowed = new(0);
    private long _passed;

    public MeteredLink()
    {
        _listener.Start();
        _ = AcceptAsync();
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>The port to which new connections go.</summary>
    public int To { get; set; }

    public long Passed => Interlocked.Read(ref _passed);

    public bool IsUsedUp => _allowed.CurrentCount == 0;

    /// <summary>Lets at most so many more bytes pass.</summary>
    public void Allow(long bytes) => _allowed.Release((int)(bytes / Portion));

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync()
    {
        while (true) _ = ConnectAsync(await _listener.AcceptSocketAsync());
    }

    // When one end has gone, so does the other.
    private async Task ConnectAsync(Socket caller)
    {
        using var near = new NetworkStream(caller, ownsSocket: true);
        using var far = new TcpClient();
        await far.ConnectAsync(IPAddress.Loopback, To);
        await Task.WhenAny(near.CopyToAsync(far.GetStream()), PassAsync(far.GetStream(), near));
    }

    private async Task PassAsync(Stream from, Stream to)
    {
        byte[] buffer = new byte[Portion];
        for (int read; (read = await from.ReadAsync(buffer)) > 0; Interlocked.Add(ref _passed, read))
        {
            await _allowed.WaitAsync();
            await to.WriteAsync(buffer.AsMemory(0, read));
        }
    }

    private const int Portion = 16_384;
}
