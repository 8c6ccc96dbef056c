using System.Net;
using System.Net.Sockets;

namespace Hhs.Hosting.Tests.Stress;

/// <summary>Gives devices an address that a test can cut off, and that stays the same when the server restarts on another port.</summary>
internal sealed class PortForwarder : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private Route _route = new(0, new());

    public PortForwarder()
    {
        _listener.Start();
        _ = AcceptAsync();
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>Ends all connections, and sets the port for new ones. With 0, they are closed at once.</summary>
    public void ForwardTo(int port) => Interlocked.Exchange(ref _route, new(port, new())).Ended.SetResult();

    /// <summary>Like <see cref="ForwardTo"/>, but cuts the devices off before they have sent more than so many bytes.</summary>
    public async Task ForwardSomeAsync(int port, long bytes)
    {
        var route = new Route(port, new()) { BytesLeft = bytes };
        Interlocked.Exchange(ref _route, route).Ended.SetResult();
        await route.Spent.Task.WaitAsync(Hang.Wait);
        ForwardTo(0);
    }

    public void Dispose() => _listener.Dispose();

    // Exceptions only mean that the listener or a connection was closed.
    private async Task AcceptAsync() => await Record.ExceptionAsync(async () =>
    {
        while (true) _ = ForwardAsync(await _listener.AcceptTcpClientAsync(), Volatile.Read(ref _route));
    });

    private static async Task ForwardAsync(TcpClient accepted, Route route) => await Record.ExceptionAsync(async () =>
    {
        using TcpClient device = accepted, server = new() { NoDelay = true };
        if (route.Port == 0) return;
        device.NoDelay = true;
        await server.ConnectAsync(IPAddress.Loopback, route.Port);
        await Task.WhenAny(UploadAsync(device, server, route), CopyAsync(server, device), route.Ended.Task);
    });

    private static async Task CopyAsync(TcpClient from, TcpClient to) => await Record.ExceptionAsync(() => from.GetStream().CopyToAsync(to.GetStream()));

    private static async Task UploadAsync(TcpClient device, TcpClient server, Route route) => await Record.ExceptionAsync(async () =>
    {
        byte[] buffer = new byte[80 << 10];
        while (await device.GetStream().ReadAsync(buffer) is > 0 and int count)
        {
            if (Interlocked.Add(ref route.BytesLeft, -count) >= 0) await server.GetStream().WriteAsync(buffer.AsMemory(0, count));
            else route.Spent.TrySetResult();
        }
    });

    private sealed record Route(int Port, TaskCompletionSource Ended)
    {
        public long BytesLeft = long.MaxValue;

        public TaskCompletionSource Spent { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
