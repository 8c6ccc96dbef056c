using System.Net;
using System.Net.Sockets;

namespace Hhs.Hosting.Tests.Stress;

/// <summary>Gives devices one address for a server that restarts. The server's own port could be taken by another test meanwhile.</summary>
internal sealed class PortForwarder : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private volatile int _target;

    public PortForwarder()
    {
        _listener.Start();
        _ = AcceptAsync();
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>Sets the port for new connections. With 0, they are closed at once.</summary>
    public void ForwardTo(int port) => _target = port;

    public void Dispose() => _listener.Dispose();

    // Exceptions only mean that the listener or a connection was closed.
    private async Task AcceptAsync() => await Record.ExceptionAsync(async () =>
    {
        while (true) _ = ForwardAsync(await _listener.AcceptTcpClientAsync(), _target);
    });

    private static async Task ForwardAsync(TcpClient accepted, int port) => await Record.ExceptionAsync(async () =>
    {
        using TcpClient device = accepted, server = new() { NoDelay = true };
        if (port == 0) return;
        device.NoDelay = true;
        await server.ConnectAsync(IPAddress.Loopback, port);
        await Task.WhenAny(CopyAsync(device, server), CopyAsync(server, device));
    });

    private static async Task CopyAsync(TcpClient from, TcpClient to) => await Record.ExceptionAsync(() => from.GetStream().CopyToAsync(to.GetStream()));
}
