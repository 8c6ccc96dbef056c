using System.Net;
using System.Net.Sockets;
using Akka.Actor;

namespace Hhs.Actors.Transport;

/// <summary>Plain TCP, a frame after its length: four bytes, big-endian. Addresses: <c>tcp://host:port</c>.</summary>
/// <remarks>
/// For peers of our own kind without a browser or a proxy between: small frames cost less than over WebSocket. The port must be named.
/// A remote that stops in the middle of a frame, or that connects and sends none, is closed after the request timeout.
/// </remarks>
/// <param name="limits">Bounds of each connection.</param>
[EditorBrowsable(Never)] public sealed class TcpTransport(ConnectionLimits limits) : ITransport
{
    /// <summary>The same; the actor system is not needed any more.</summary>
    public TcpTransport(ActorSystem system, ConnectionLimits limits) : this(limits) => ArgumentNullException.ThrowIfNull(system);

    /// <inheritdoc/>
    public string Scheme => "tcp";

    /// <inheritdoc/>
    public Task<ITransportListener> ListenAsync(Uri address, Action<IFrameConnection> accepted)
    {
        if (address.Port < 0) throw new TransportException($"cannot listen on {address}: name the port, such as tcp://127.0.0.1:4001");
        var local = new IPEndPoint(ListenAddress.Of(address), address.Port);
        var socket = new Socket(local.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            ProbeIdle(socket);   // those that are accepted do as it does
            socket.Bind(local);
            socket.Listen(Backlog);
        }
        catch (SocketException failure)
        {
            socket.Dispose();
            string advice = ListenAddress.Advice(failure.SocketErrorCode, address.Port);
            throw new TransportException($"cannot listen on {address}: {failure.Message}. {advice}", failure);
        }
        var bound = new UriBuilder(address) { Port = ((IPEndPoint)socket.LocalEndPoint!).Port }.Uri;
        return Task.FromResult<ITransportListener>(new TcpFrameListener(socket, bound, limits, accepted));
    }

    /// <inheritdoc/>
    public async Task<IFrameConnection> DialAsync(Uri address, CancellationToken cancel)
    {
        if (address.Port < 0) throw new TransportException($"cannot connect to {address}: name the port, such as tcp://192.0.2.7:4001");
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(limits.DialTimeout);
        try
        {
            var socket = await HappyEyeballs.ConnectAsync(address.DnsSafeHost, address.Port, ProbeIdle, deadline.Token).ConfigureAwait(false);
            return new TcpFrameConnection(socket, address.Authority, limits, ended: null) { Local = OwnAddress.Of(socket) };
        }
        catch (Exception failure) when (failure is SocketException or OperationCanceledException)
        {
            string why = failure switch
            {
                _ when cancel.IsCancellationRequested => "the dial was cancelled",
                SocketException => DialFailure.WordsOf(failure, address),
                _ => $"no answer in {limits.DialTimeout.TotalSeconds} s",
            };
            throw new TransportException($"cannot connect to {address}: {why}", failure);
        }
    }

    // Notices a remote that is gone without a word.
    private void ProbeIdle(Socket socket)
    {
        int seconds = Math.Clamp((int)limits.KeepAlive.TotalSeconds, 1, 32_767);   // the most that Linux takes
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, seconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, Math.Max(1, seconds / Probes));
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, Probes);
        socket.NoDelay = true;   // frames go out in batches anyway
    }

    private const int Backlog = 256;
    private const int Probes = 3;
}
