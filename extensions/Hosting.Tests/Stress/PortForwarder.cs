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
        await Task.WhenAny(CopyAsync(device, server), CopyAsync(server, device), route.Ended.Task);
    });

    private static async Task CopyAsync(TcpClient from, TcpClient to) => await Record.ExceptionAsync(() => from.GetStream().CopyToAsync(to.GetStream()));

    private sealed record Route(int Port, TaskCompletionSource Ended);
}
