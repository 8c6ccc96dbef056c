using System.Net;
using System.Net.Sockets;

namespace Hhs.Node.Tests;

/// <summary>A slow way to a server that can move to another port. It can stop after some bytes, so that a test acts in the middle of a transfer.</summary>
internal sealed class ThrottledLine : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stopping = new();
    private readonly int _bytesPerSecond;
    private readonly Task _running;
    private volatile Leg _leg = new(0, long.MaxValue);

    public ThrottledLine(int bytesPerSecond)
    {
        _bytesPerSecond = bytesPerSecond;
        _listener.Start();
        _running = RunAsync();
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>Leads new connections to a port.</summary>
    public void LeadTo(int port) => _leg = new(port, long.MaxValue);

    /// <summary>Drops all bytes after so many more, until the next <see cref="LeadTo"/>. The task ends when they have passed.</summary>
    public Task CutAfterAsync(long bytes)
    {
        Interlocked.Exchange(ref _leg.Left, bytes);
        return _leg.Cut.Task;
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _running);
        _listener.Dispose();
        _stopping.Dispose();
    }

    private async Task RunAsync()
    {
        while (true) _ = ConnectAsync(await _listener.AcceptTcpClientAsync(_stopping.Token), _leg, _stopping.Token);
    }

    private async Task ConnectAsync(TcpClient near, Leg leg, CancellationToken cancel)
    {
        using var far = new TcpClient { NoDelay = true };
        try
        {
            near.NoDelay = true;
            await far.ConnectAsync(IPAddress.Loopback, leg.Port, cancel);
            await await Task.WhenAny(PassAsync(near.GetStream(), far.GetStream(), leg, cancel), PassAsync(far.GetStream(), near.GetStream(), leg, cancel));
        }
        catch (Exception end) when (end is IOException or SocketException or OperationCanceledException)
        {
            // One end has gone: so does the other.
        }
        finally
        {
            near.Dispose();
        }
    }

    private async Task PassAsync(NetworkStream from, NetworkStream to, Leg leg, CancellationToken cancel)
    {
        byte[] buffer = new byte[_bytesPerSecond / 50];
        for (int read; (read = await from.ReadAsync(buffer, cancel)) > 0;)
        {
            var onTheWay = TimeSpan.FromSeconds((double)read / _bytesPerSecond);
            await Task.Delay(onTheWay, cancel);
            if (Interlocked.Add(ref leg.Left, -read) < 0) leg.Cut.TrySetResult();
            else await to.WriteAsync(buffer.AsMemory(0, read), cancel);
        }
    }

    private sealed class Leg(int port, long left)
    {
        public long Left = left;

        public int Port => port;

        public TaskCompletionSource Cut { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
